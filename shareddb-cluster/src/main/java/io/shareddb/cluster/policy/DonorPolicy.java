package io.shareddb.cluster.policy;

import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.repair.SnapshotInstaller;
import io.shareddb.engine.EngineKind;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Decides which peers may provide a snapshot to this node. {@link SnapshotInstaller} ranks them. Thread-safe. */
public final class DonorPolicy {
    private final Supplier<List<PeerStatus>> peers;
    private final Supplier<Optional<EngineKind>> engineKind;
    private volatile Set<String> allowed = Set.of();

    /**
     * Creates a policy that allows all members.
     *
     * @param engineKind supplies the kind of this node's engine, or empty before its first start
     */
    public DonorPolicy(Supplier<List<PeerStatus>> peers, Supplier<Optional<EngineKind>> engineKind) {
        this.peers = peers;
        this.engineKind = engineKind;
    }

    /** Allows only the members with these IDs, whose data a self-check has confirmed. An empty set allows all. */
    public void restrictTo(Set<String> memberIds) {
        allowed = Set.copyOf(memberIds);
    }

    /** Returns the allowed peers whose snapshots this node's engine can load. */
    public List<PeerStatus> donors() {
        Set<String> ids = allowed;
        return peers.get().stream()
                .filter(peer -> ids.isEmpty() || ids.contains(peer.member().id().value()))
                .filter(this::hasSameSeries)
                .toList();
    }

    /** Returns false for a peer whose copy this engine would refuse, after it has deleted its own data. */
    private boolean hasSameSeries(PeerStatus peer) {
        return Optional.ofNullable(peer.lastKnown())
                .map(NodeStatus::engine)
                .flatMap(other -> engineKind.get().map(other.kind()::isCompatibleWith))
                .orElse(true);
    }
}
