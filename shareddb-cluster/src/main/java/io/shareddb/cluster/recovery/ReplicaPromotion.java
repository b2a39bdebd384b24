package io.shareddb.cluster.recovery;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.member.RecoveryPlan;
import io.shareddb.cluster.member.StateStore;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Plans a recovery of running replicas that have lost all voters. Immutable.
 *
 * <p>The replica with the most advanced log applies the plan first, and then publishes it in its reports. The other
 * replicas apply it when they see it. They all become voters, so the new cluster commits nothing until a majority of
 * them has left the former one. Two plans for the same replicas therefore cannot both succeed.
 *
 * @param promoted the names of the future voters
 * @param leftOut the names of the other replicas and of nodes that may be running, each with the reason
 */
public record ReplicaPromotion(RecoveryPlan plan, List<String> promoted, Map<String, String> leftOut) {
    /** The end of a refusal that names a running voter. */
    public static final String VOTER_ADVICE =
            ". A voter can have more commits than the replicas: run 'shareddb cluster recover' there, or stop it";

    private static final String DOCUMENT_NAME = "promoted";
    private static final Comparator<Candidate> MOST_ADVANCED = Comparator.comparingLong(
                    (Candidate candidate) -> candidate.fork().end().term())
            .thenComparingLong(candidate -> candidate.fork().end().index())
            .thenComparing(candidate -> candidate.member().id(), Comparator.reverseOrder());

    /**
     * The log of a running replica that has a complete copy of the data.
     *
     * @param term the highest term that the replica has seen
     * @param firstIndex the first entry that it can send to another node
     * @param fork the end of its data
     */
    public record Candidate(Member member, long term, long firstIndex, RecoveryPlan.Fork fork) {}

    private record Document(boolean overridesKind) {}

    /**
     * Chooses a log, and the replicas that can continue it.
     *
     * @param candidates at least one replica of the cluster {@code former}
     * @param unavailable the nodes that are already known to be left out
     * @param successor a random id for the new cluster
     * @param startTime the current time in human-readable form
     */
    public static ReplicaPromotion of(
            List<Candidate> candidates,
            Map<String, String> unavailable,
            String former,
            String successor,
            String startTime) {
        // Engines that replicate by themselves could elect a lagging member, and roll the other members back.
        Predicate<Candidate> lags = candidate -> candidates.stream()
                .anyMatch(other ->
                        other.fork().lastWrite().isAfter(candidate.fork().lastWrite()));
        Candidate chosen =
                candidates.stream().filter(lags.negate()).max(MOST_ADVANCED).orElseThrow();
        Map<String, String> leftOut = new TreeMap<>(unavailable);
        Map<NodeId, String> voters = new TreeMap<>();
        for (Candidate candidate : candidates) {
            Position last = candidate.fork().end();
            if (lags.test(candidate)) {
                leftOut.put(candidate.member().name(), "its engine is still catching up with another replica");
            } else if (chosen.fork().covers(last, candidate.term()) && last.index() >= chosen.firstIndex() - 1) {
                voters.put(candidate.member().id(), candidate.member().name());
            } else {
                leftOut.put(candidate.member().name(), "its Raft log is too far behind");
            }
        }
        long term = candidates.stream().mapToLong(Candidate::term).max().orElseThrow() + 1;
        return new ReplicaPromotion(
                new RecoveryPlan(
                        former,
                        successor,
                        chosen.member().id(),
                        List.copyOf(voters.keySet()),
                        term,
                        startTime,
                        false,
                        null,
                        chosen.fork()),
                List.copyOf(voters.values()),
                Collections.unmodifiableMap(leftOut));
    }

    /**
     * Returns why the replica with this status cannot be promoted, or empty if it can.
     *
     * @param replicaSet whether the engines replicate by themselves, so that the log cannot complete their data
     */
    public static Optional<String> findObstacle(NodeStatus status, boolean replicaSet) {
        boolean usable = switch (status.state()) {
            case FOLLOWING, STALLED, DRAINING -> !status.conditions().contains(NodeStatus.Condition.HALTED);
            // After a restart without a leader, the engine can be ahead of the commits that the node knows of.
            case STARTING ->
                !replicaSet
                        && status.engine() != null
                        && status.conditions().stream().allMatch(NodeStatus.Condition.WARNING::equals);
            case LEADING, RESEEDING, STOPPED, FAILED -> false;
        };
        return usable ? Optional.empty() : Optional.of("it is " + status.state() + ": " + status.reason());
    }

    static void markPromoted(StateStore store) {
        store.writeRecord(DOCUMENT_NAME, new Document(true));
    }

    /**
     * Returns the kind with which a node starts. A promoted replica is a full node although its settings still name a
     * replica. After one start with another kind, the settings decide again.
     */
    public static NodeKind resolveKind(StateStore store, NodeKind configured) {
        if (store.readRecord(DOCUMENT_NAME, Document.class, "delete the file, and set NODE_KIND=full")
                .filter(Document::overridesKind)
                .isPresent()) {
            if (configured == NodeKind.REPLICA) {
                return NodeKind.FULL;
            }
            store.writeRecord(DOCUMENT_NAME, new Document(false));
        }
        return configured;
    }
}
