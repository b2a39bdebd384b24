package io.shareddb.cluster.role;

import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node serves reads while it knows no leader, and describes that condition. Thread-safe and
 * non-blocking.
 */
public final class StaleReadPolicy {
    /** A shorter absence of a leader is a normal election and is not reported. */
    private static final Duration REPORT_THRESHOLD = Duration.ofSeconds(3);

    private final NodeId localId;
    private final LeaderlessTimer leaderlessTimer;
    private final Optional<Duration> staleReadLimit;
    private final Supplier<Optional<Members>> members;
    private final Supplier<List<PeerStatus>> peers;

    /**
     * Creates the policy for node {@code localId}.
     *
     * @param staleReadLimit how long the node serves reads without a leader, or empty for no limit
     * @param members supplies the members of the Raft log, or empty while they are unknown
     */
    public StaleReadPolicy(
            NodeId localId,
            LeaderlessTimer leaderlessTimer,
            Optional<Duration> staleReadLimit,
            Supplier<Optional<Members>> members,
            Supplier<List<PeerStatus>> peers) {
        this.localId = localId;
        this.leaderlessTimer = leaderlessTimer;
        this.staleReadLimit = staleReadLimit;
        this.members = members;
        this.peers = peers;
    }

    /**
     * Returns the time without a leader if that time has reached the limit, so that reads are refused. Returns empty
     * while the node serves reads. Reads that accept stale data are never refused.
     */
    public Optional<Duration> refusesReads() {
        return leaderlessTimer
                .duration()
                .filter(elapsed -> staleReadLimit
                        .filter(limit -> elapsed.compareTo(limit) >= 0)
                        .isPresent());
    }

    /** Returns whether the node serves reads without a leader for any length of time. */
    public boolean allowsStaleReads() {
        return staleReadLimit.isEmpty();
    }

    /**
     * Returns a human-readable description of the leader's absence, or an empty string if there is nothing to report.
     */
    public String describe() {
        return describe(
                refusesReads().isPresent()
                        ? "writes are refused, and so are reads unless their consistency is eventual"
                                + " (STALE_READS=refuse)"
                        : "writes are refused, and reads may return stale data");
    }

    String describe(String consequence) {
        Optional<Duration> elapsed = leaderlessTimer.duration().filter(time -> time.compareTo(REPORT_THRESHOLD) >= 0);
        if (elapsed.isEmpty()) {
            return "";
        }

        return "no leader for " + elapsed.get().toSeconds() + " s"
                + members.get().map(this::describeVoters).orElse("") + ": " + consequence;
    }

    private String describeVoters(Members currentMembers) {
        List<PeerStatus> statuses = peers.get();
        long reachableVoters = currentMembers.voters().stream()
                .filter(voter -> voter.equals(localId)
                        || statuses.stream()
                                .anyMatch(peer ->
                                        peer.reachable() && peer.member().id().equals(voter)))
                .count();
        int voterCount = currentMembers.voters().size();
        return ", " + reachableVoters + " of " + voterCount + " voters reachable (a quorum is " + (voterCount / 2 + 1)
                + ")";
    }

    /** Tracks how long this node has been without a known leader, based on its role updates. Thread-safe. */
    public static final class LeaderlessTimer implements Consumer<RoleView> {
        private final LongSupplier nanoTime;
        private volatile @Nullable Long sinceNanos;

        /**
         * Creates a timer that starts without a known leader.
         *
         * @param nanoTime a monotonic clock, in nanoseconds
         */
        public LeaderlessTimer(LongSupplier nanoTime) {
            this.nanoTime = nanoTime;
            this.sinceNanos = nanoTime.getAsLong();
        }

        /** Handles a role update. Must be called from a single thread. */
        @Override
        public void accept(RoleView view) {
            if (view.leader().isPresent()) {
                sinceNanos = null;
            } else if (sinceNanos == null) {
                sinceNanos = nanoTime.getAsLong();
            }
        }

        /** Returns how long no leader has been known, or empty while one is known. */
        public Optional<Duration> duration() {
            Long since = sinceNanos;
            return since == null ? Optional.empty() : Optional.of(Duration.ofNanos(nanoTime.getAsLong() - since));
        }
    }
}
