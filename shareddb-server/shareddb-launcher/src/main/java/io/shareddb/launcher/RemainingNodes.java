package io.shareddb.launcher;

import io.shareddb.api.peer.HttpPeerClient;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PeerException;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.cluster.recovery.RecoveryException;
import io.shareddb.cluster.recovery.Survivor;
import io.shareddb.log.NodeId;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.tls.NodeTrust;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Probes the members whose directories were not given to the recovery. Not thread-safe. */
final class RemainingNodes implements AutoCloseable {
    /**
     * The result of probing one member.
     *
     * @param status the status that the member reported; null if it did not respond as a member of this cluster
     * @param problem the reason for a missing status; otherwise empty
     * @param mayBeRunning whether the member may be running despite the missing status, because it was not contacted or
     *     rejected the caller's credentials
     */
    record ProbeResult(@Nullable NodeStatus status, String problem, boolean mayBeRunning) {}

    private final @Nullable HttpPeerClient client;
    private final String notContactedReason;
    private final Map<NodeId, ProbeResult> results = new TreeMap<>();
    private final Set<NodeId> voters = new HashSet<>();
    private final Set<String> recoveredNodes = new TreeSet<>();

    private RemainingNodes(@Nullable HttpPeerClient client, String notContactedReason) {
        this.client = client;
        this.notContactedReason = notContactedReason;
    }

    /** Returns an instance that contacts the members in the same way as a node with {@code config}. */
    static RemainingNodes of(NodeConfig config) throws IOException {
        if (config.trust().secret().isEmpty()) {
            return notContacted("CLUSTER_SECRET: not set (expected: the secret of the cluster)");
        }
        return new RemainingNodes(
                new HttpPeerClient(new NodeId("recover"), NodeTrust.of(config).tls()), "");
    }

    /** Returns an instance that contacts no node and reports {@code reason} as the cause. */
    static RemainingNodes notContacted(String reason) {
        return new RemainingNodes(null, reason);
    }

    /** Probes all remaining members in parallel. Blocks for at most a few seconds. */
    void probeAll(List<Survivor> survivors) {
        Set<NodeId> survivorIds = new HashSet<>();
        Set<NodeId> members = new TreeSet<>();
        Map<NodeId, Member> membersById = new TreeMap<>();
        for (Survivor survivor : survivors) {
            survivorIds.add(survivor.id());
            members.addAll(survivor.members().all());
            voters.addAll(survivor.members().voters());
            survivor.knownMembers().forEach(member -> membersById.put(member.id(), member));
        }
        members.removeAll(survivorIds);
        String clusterId = survivors.get(0).membership().clusterId();
        Map<NodeId, CompletableFuture<PeerReport>> requests = new TreeMap<>();
        for (NodeId id : members) {
            Member member = membersById.get(id);
            if (client == null || member == null) {
                String reason = client == null ? "not contacted" : "its address is unknown";
                results.put(id, new ProbeResult(null, reason, true));
            } else {
                requests.put(id, client.fetchReport(member.clusterAddress()).toCompletableFuture());
            }
        }
        requests.forEach((id, request) -> results.put(id, awaitResult(id, clusterId, request)));
    }

    private ProbeResult awaitResult(NodeId id, String clusterId, CompletableFuture<PeerReport> request) {
        try {
            PeerReport report = request.join();
            if (report.agreed() != null && report.agreed().replaces().contains(clusterId)) {
                recoveredNodes.add(report.member().describe());
                return new ProbeResult(null, "it belongs to a recovered cluster", true);
            }
            boolean isExpectedMember = report.member().id().equals(id)
                    && report.agreed() != null
                    && report.agreed().clusterId().equals(clusterId);
            return isExpectedMember
                    ? new ProbeResult(report.status(), "", false)
                    : new ProbeResult(
                            null,
                            "another node has its address: " + report.member().describe(),
                            false);
        } catch (CompletionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            boolean unreachable =
                    cause instanceof PeerException peer && peer.reason() == PeerException.Reason.UNREACHABLE;
            return new ProbeResult(null, String.valueOf(cause.getMessage()), !unreachable);
        }
    }

    /** Returns the probe result of each member. */
    Map<NodeId, ProbeResult> results() {
        return results;
    }

    /** Returns the reason why no member was contacted, or an empty string if the members were contacted. */
    String notContactedReason() {
        return notContactedReason;
    }

    /**
     * Explains why a quorum may still be running, and how to resolve the uncertainty. Returns empty if the state of
     * every member is known.
     */
    Optional<String> describeUncertainty() {
        List<String> unknownNodes = results.entrySet().stream()
                .filter(entry -> entry.getValue().mayBeRunning())
                .map(entry -> entry.getKey() + " (" + entry.getValue().problem() + ")")
                .toList();
        if (unknownNodes.isEmpty()) {
            return Optional.empty();
        }
        String description = notContactedReason.isEmpty()
                ? "the state of these nodes is unknown: " + String.join(", ", unknownNodes)
                : "the other nodes cannot be contacted: " + notContactedReason;
        return Optional.of(
                description + ". Provide this node's settings: DB_INIT_PASS or DB_INIT_PASS_FILE, CLUSTER_SECRET or"
                        + " CLUSTER_SECRET_FILE, and any CLUSTER_NAME and CLUSTER_TLS settings. If you are"
                        + " certain that the other nodes are lost, add --without-asking.");
    }

    /** Returns the voters that responded. */
    Set<NodeId> runningVoters() {
        return results.entrySet().stream()
                .filter(entry -> entry.getValue().status() != null && voters.contains(entry.getKey()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /**
     * Verifies that no running member has more committed transactions than {@code chosen}, or is already recovered.
     *
     * @throws RecoveryException if such a member exists; the message names it
     */
    void checkNoneIsAhead(Survivor chosen) {
        if (!recoveredNodes.isEmpty()) {
            throw new RecoveryException("the cluster was already recovered, and runs on "
                    + String.join(", ", recoveredNodes) + ". Join it with an empty data directory.");
        }
        results.forEach((id, result) -> {
            NodeStatus status = result.status();
            if (status != null && status.committedSeq() > chosen.lastSeq()) {
                throw new RecoveryException(id + " is running and has transactions up to " + status.committedSeq()
                        + ", but " + chosen.location() + " ends at transaction " + chosen.lastSeq()
                        + ". Stop that node, and recover from its directory instead.");
            }
        });
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
    }
}
