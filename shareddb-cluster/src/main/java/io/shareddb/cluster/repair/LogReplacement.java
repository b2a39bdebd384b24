package io.shareddb.cluster.repair;

import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.cluster.member.StateException;
import io.shareddb.cluster.peer.OperationService.RemoveRequest;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.Failures;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a Raft log that is damaged, is missing, or lacks entries that no node retains any longer. Thread-safe.
 *
 * <pre>
 * request stored ──► leader asked to remove this id ──committed──► new id stored ──► node restarts and joins
 *                      └─ no leader, or too few voters would remain: waits and reports the reason
 * </pre>
 *
 * <p>A node that has lost its log has forgotten its votes and acknowledgements, so it must never use its id again. A
 * quorum that does not include the node removes that id first. Therefore a node that is needed for a quorum never
 * discards its log, and no two nodes do so at the same time.
 *
 * <p>Every step can be repeated after a crash. A node that has a pending request and learns of its removal treats the
 * request as successful.
 */
public final class LogReplacement {
    private static final Logger log = LoggerFactory.getLogger(LogReplacement.class);

    /** Asks the leader to remove a node. Never blocks, and completes within a timeout. */
    public interface RemovalClient {
        /** Sends the request. The stage fails if the removal is refused or its outcome is unknown. */
        CompletionStage<RemoveRequest> remove(PeerAddress leader, RemoveRequest request);
    }

    private final LocalNode localNode;
    private final Supplier<List<PeerStatus>> peers;
    private final RemovalClient removalClient;
    private final Runnable stepDown;
    private final Consumer<RestartRequiredException> onReplaced;
    private final AtomicBoolean requestInFlight = new AtomicBoolean();
    private final AtomicBoolean completed = new AtomicBoolean();
    private volatile Optional<String> requestReason;
    private volatile String waitReason = "looking for the leader";

    /**
     * Creates an instance that resumes any replacement requested before the last restart.
     *
     * @param peers supplies the last known status of the other members
     * @param stepDown transfers leadership if this node is the leader; must not block
     * @param onReplaced called once, on any thread, when the new id is durable; must not block
     */
    public LogReplacement(
            LocalNode localNode,
            Supplier<List<PeerStatus>> peers,
            RemovalClient removalClient,
            Runnable stepDown,
            Consumer<RestartRequiredException> onReplaced) {
        this.localNode = localNode;
        this.peers = peers;
        this.removalClient = removalClient;
        this.stepDown = stepDown;
        this.onReplaced = onReplaced;
        this.requestReason = localNode.replacementReason();
    }

    /**
     * Requests the replacement of an unusable log, and writes the request to disk. Repeated calls keep the first
     * reason.
     */
    public void request(String reason) {
        if (requestReason.isPresent()) {
            return;
        }
        log.warn("{} will rejoin the cluster under a new id: {}", localNode.id(), reason);
        requestReason = Optional.of(reason);
        persistRequest(reason);
    }

    private boolean persistRequest(String reason) {
        try {
            localNode.requestReplacement(reason);
            return true;
        } catch (StateException e) {
            setWaitReason(String.valueOf(e.getMessage()));
            return false;
        }
    }

    /** Returns whether a replacement is in progress. */
    public boolean isRequested() {
        return requestReason.isPresent();
    }

    /** Returns a human-readable status of the replacement, or empty if none is in progress. */
    public Optional<String> status() {
        return requestReason.map(
                reason -> "rejoining with a new id and an empty Raft log, because " + reason + ": " + waitReason);
    }

    /** Performs the next step. Must be called periodically from a single thread. */
    public void tick() {
        Optional<String> reason = requestReason;
        if (reason.isEmpty() || completed.get() || !persistRequest(reason.get())) {
            return;
        }
        stepDown.run();
        Optional<PeerStatus> leader =
                peers.get().stream().filter(PeerStatus::isWritableLeader).findFirst();
        if (leader.isEmpty()) {
            setWaitReason("waiting for a leader; none is reachable, and the other nodes need a quorum to elect one");
            return;
        }
        if (!requestInFlight.compareAndSet(false, true)) {
            return;
        }
        NodeId selfId = localNode.id();
        removalClient
                .remove(leader.get().member().clusterAddress(), new RemoveRequest(selfId.value(), false, reason.get()))
                .whenComplete((_, failure) -> {
                    requestInFlight.set(false);
                    if (failure == null) {
                        onRemoved();
                    } else {
                        setWaitReason(leader.get().member().name() + " has not removed the old id yet: "
                                + Failures.unwrap(failure).getMessage());
                    }
                });
    }

    private void setWaitReason(String reason) {
        if (!reason.equals(waitReason)) {
            log.info("{} {}", localNode.id(), reason);
            waitReason = reason;
        }
    }

    /** Handles the requested removal of this node's id by writing a new id to disk. Idempotent. */
    public void onRemoved() {
        if (!isRequested() || !completed.compareAndSet(false, true)) {
            return;
        }
        try {
            NodeId newId = localNode.rotateId();
            onReplaced.accept(new RestartRequiredException(
                    localNode.id() + " was removed and rejoins as " + newId + ": " + requestReason.orElse("")));
        } catch (StateException e) {
            completed.set(false); // The disk write failed, so retry later.
            setWaitReason(String.valueOf(e.getMessage()));
        }
    }
}
