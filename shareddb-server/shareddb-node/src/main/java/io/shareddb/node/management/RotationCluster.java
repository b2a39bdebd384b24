package io.shareddb.node.management;

import io.shareddb.api.admin.audit.AuditLog;
import io.shareddb.api.admin.cluster.ManagementService;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.api.admin.secret.SecretStore;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.PeerClient;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.cluster.secret.RotationView;
import io.shareddb.cluster.secret.SecretState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Connects a rotation of the cluster secret to the node's peers and stored data. Thread-safe. */
record RotationCluster(
        ManagementService service,
        Supplier<List<Member>> currentMembers,
        PeerClient peerClient,
        SecretStore secrets,
        AuditLog audit,
        ClusterMonitor monitor)
        implements SecretRotation.Cluster {
    @Override
    public Optional<RotationView> view(SecretState own) {
        Member self = service.member();
        List<Member> members = currentMembers.get();
        if (members.stream().noneMatch(member -> member.id().equals(self.id()))) {
            return Optional.empty();
        }
        List<Member> peers = members.stream()
                .filter(member -> !member.id().equals(self.id()))
                .toList();
        List<CompletableFuture<Optional<SecretState>>> replies =
                peers.stream().map(this::ask).toList();
        Map<String, SecretState> reachable = new HashMap<>(Map.of(self.name(), own));
        List<String> unreachable = new ArrayList<>();
        for (int i = 0; i < peers.size(); i++) {
            Member peer = peers.get(i);
            Optional<SecretState> reply = replies.get(i).join();
            if (reply.isEmpty()) {
                unreachable.add(peer.name());
            } else { // A replacement may have the name of a member that has not been removed yet.
                reachable.put(reachable.containsKey(peer.name()) ? peer.describe() : peer.name(), reply.get());
            }
        }
        return Optional.of(new RotationView(own, reachable, unreachable));
    }

    /** Treats a member as unreachable if another node responds at its address. */
    private CompletableFuture<Optional<SecretState>> ask(Member peer) {
        return peerClient
                .fetchReport(peer.clusterAddress())
                .thenApply(
                        report -> state(report).filter(_ -> report.member().id().equals(peer.id())))
                .exceptionally(_ -> Optional.empty())
                .toCompletableFuture();
    }

    /** An earlier version reports only the secret that it uses. It may accept a second one, which has no name here. */
    private static Optional<SecretState> state(PeerReport report) {
        return Optional.ofNullable(report.secrets())
                .or(() -> Optional.ofNullable(report.secretFingerprint())
                        .map(inUse -> SecretState.single(inUse).withSecrets(inUse, "")));
    }

    @Override
    public boolean isLeader() {
        return service.status().writable();
    }

    @Override
    public void reencrypt() {
        requireLeader();
        secrets.reencrypt();
        audit.reencryptHead();
        requireLeader();
    }

    /** Without a leader, the stores read this node's data, which may lack a value with the previous secret. */
    private void requireLeader() {
        if (service.status().leader() == null) {
            throw new IllegalStateException("the stored secrets cannot be encrypted again without a leader");
        }
    }

    @Override
    public void announce(String text, String detail) {
        monitor.recordEvent("settings", "info", null, text, detail);
    }
}
