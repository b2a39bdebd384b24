package io.shareddb.launcher;

import io.shareddb.api.peer.HttpPeerClient;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PeerException;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.cluster.recovery.RecoveryException;
import io.shareddb.cluster.recovery.Survivor;
import io.shareddb.log.NodeId;
import io.shareddb.node.config.NodeConfig;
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
import org.jspecify.annotations.Nullable;

/** Probes the members whose directories were not given to the recovery. Not thread-safe. */
final class RemainingNodes implements AutoCloseable {
    /**
     * The result of probing one member.
     *
     * @param member the member's identity and address; null if unknown
     * @param status the status that the member reported; null if it did not respond as a member of this cluster
     * @param problem the reason for a missing status; otherwise empty
     * @param unclear whether the member may be running despite the missing status, because it was not contacted or did
     *     not accept the caller as a node
     */
    record Answer(@Nullable Member member, @Nullable NodeStatus status, String problem, boolean unclear) {}

    private final @Nullable HttpPeerClient client;
    private final String notAsked;
    private final Map<NodeId, Answer> answers = new TreeMap<>();
    private final Set<NodeId> voters = new HashSet<>();

    private RemainingNodes(@Nullable HttpPeerClient client, String notAsked) {
        this.client = client;
        this.notAsked = notAsked;
    }

    /** Returns an instance that contacts the members in the same way as a node with {@code config}. */
    static RemainingNodes of(NodeConfig config) throws IOException {
        if (config.trust().secret().isEmpty()) {
            return notAsked("CLUSTER_SECRET: not set (expected: the secret of the cluster)");
        }
        return new RemainingNodes(
                new HttpPeerClient(new NodeId("recover"), NodeTrust.of(config).tls()), "");
    }

    /** Returns an instance that contacts no node, for the reason {@code why}. */
    static RemainingNodes notAsked(String why) {
        return new RemainingNodes(null, why);
    }

    /** Probes all remaining members in parallel. Blocks for at most a few seconds. */
    void ask(List<Survivor> survivors) {
        Set<NodeId> here = new HashSet<>();
        Set<NodeId> members = new TreeSet<>();
        Map<NodeId, Member> places = new TreeMap<>();
        for (Survivor survivor : survivors) {
            here.add(survivor.id());
            members.addAll(survivor.members().all());
            voters.addAll(survivor.members().voters());
            survivor.known().forEach(member -> places.put(member.id(), member));
        }
        members.removeAll(here);
        String cluster = survivors.get(0).membership().clusterId();
        Map<NodeId, CompletableFuture<PeerReport>> questions = new TreeMap<>();
        for (NodeId id : members) {
            Member member = places.get(id);
            if (client == null || member == null) {
                String why = client == null ? "not contacted" : "its address is unknown";
                answers.put(id, new Answer(member, null, why, true));
            } else {
                questions.put(id, client.report(member.api()).toCompletableFuture());
            }
        }
        questions.forEach((id, question) -> answers.put(id, answer(id, places.get(id), cluster, question)));
    }

    private static Answer answer(
            NodeId id, @Nullable Member member, String cluster, CompletableFuture<PeerReport> question) {
        try {
            PeerReport report = question.join();
            boolean same = report.member().id().equals(id)
                    && report.agreed() != null
                    && report.agreed().clusterId().equals(cluster);
            return same
                    ? new Answer(member, report.status(), "", false)
                    : new Answer(
                            member,
                            null,
                            "another node has its address: " + report.member().describe(),
                            false);
        } catch (CompletionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            boolean silent = cause instanceof PeerException peer && peer.reason() == PeerException.Reason.UNREACHABLE;
            return new Answer(member, null, String.valueOf(cause.getMessage()), !silent);
        }
    }

    /** Returns the probe result of each member. */
    Map<NodeId, Answer> answers() {
        return answers;
    }

    /** Returns the reason why no member was contacted, or an empty string if the members were contacted. */
    String notAsked() {
        return notAsked;
    }

    /**
     * Explains why a quorum may still be running, and how to resolve the uncertainty. Returns empty if the state of
     * every member is known.
     */
    Optional<String> unclear() {
        List<String> some = answers.entrySet().stream()
                .filter(entry -> entry.getValue().unclear())
                .map(entry -> entry.getKey() + " (" + entry.getValue().problem() + ")")
                .toList();
        if (some.isEmpty()) {
            return Optional.empty();
        }
        String what = notAsked.isEmpty()
                ? "the state of these nodes is unknown: " + String.join(", ", some)
                : "the other nodes cannot be contacted: " + notAsked;
        return Optional.of(what + ". Provide this node's settings: DB_INIT_PASS or DB_INIT_PASS_FILE, CLUSTER_SECRET or"
                + " CLUSTER_SECRET_FILE, and any CLUSTER_NAME and CLUSTER_TLS settings. If you are"
                + " certain that the other nodes are lost, add --without-asking.");
    }

    /** Returns the voters that responded. */
    Set<NodeId> aliveVoters() {
        Set<NodeId> alive = new HashSet<>();
        answers.forEach((id, answer) -> {
            if (answer.status() != null && voters.contains(id)) {
                alive.add(id);
            }
        });
        return alive;
    }

    /**
     * Verifies that no running member has more committed transactions than {@code chosen}.
     *
     * @throws RecoveryException if such a member exists; the message names it
     */
    void checkNoneKnowsMore(Survivor chosen) {
        Optional<Map.Entry<NodeId, Answer>> better = answers.entrySet().stream()
                .filter(entry -> entry.getValue().status() != null
                        && entry.getValue().status().committedSeq() > chosen.seq())
                .findFirst();
        if (better.isPresent()) {
            NodeStatus status = better.get().getValue().status();
            throw new RecoveryException(better.get().getKey() + " is running and has transactions up to "
                    + (status == null ? 0 : status.committedSeq()) + ", but " + chosen.place() + " ends at transaction "
                    + chosen.seq() + ". Stop that node, and recover from its directory instead.");
        }
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
    }
}
