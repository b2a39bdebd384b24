package io.shareddb.cluster.role;

import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decides whether a node serves reads while it knows no leader, and describes that condition. Thread-safe and
 * non-blocking.
 */
public final class StaleReadPolicy {
    /** A shorter absence of a leader is a normal election and is not reported. */
    private static final Duration WORTH_A_WORD = Duration.ofSeconds(3);

    private final NodeId own;
    private final LeaderAbsence absence;
    private final Optional<Duration> readsEnd;
    private final Supplier<Optional<Members>> members;
    private final Supplier<List<PeerStatus>> peers;

    /**
     * Creates the policy for node {@code own}.
     *
     * @param readsEnd how long the node serves reads without a leader, or empty for no limit
     * @param members supplies the members of the Raft log, or empty while they are unknown
     */
    public StaleReadPolicy(
            NodeId own,
            LeaderAbsence absence,
            Optional<Duration> readsEnd,
            Supplier<Optional<Members>> members,
            Supplier<List<PeerStatus>> peers) {
        this.own = own;
        this.absence = absence;
        this.readsEnd = readsEnd;
        this.members = members;
        this.peers = peers;
    }

    /**
     * Returns how long the node has had no leader if it now refuses reads, or empty if it still serves them. Reads that
     * accept stale data are never refused.
     */
    public Optional<Duration> refusesReads() {
        return absence.duration().filter(lasts -> readsEnd.filter(end -> lasts.compareTo(end) >= 0)
                .isPresent());
    }

    /**
     * Returns a human-readable description of the leader's absence, or an empty string if there is nothing to report.
     */
    public String describe() {
        Optional<Duration> lasts = absence.duration().filter(time -> time.compareTo(WORTH_A_WORD) >= 0);
        if (lasts.isEmpty()) {
            return "";
        }
        String reads = refusesReads().isPresent()
                ? "writes are refused, and so are reads unless their consistency is eventual" + " (STALE_READS=refuse)"
                : "writes are refused, and reads may return stale data";
        return "no leader for " + lasts.get().toSeconds() + " s"
                + members.get().map(this::voters).orElse("") + ": " + reads;
    }

    private String voters(Members known) {
        List<PeerStatus> statuses = peers.get();
        long inSight = known.voters().stream()
                .filter(voter -> voter.equals(own)
                        || statuses.stream()
                                .anyMatch(peer ->
                                        peer.reachable() && peer.member().id().equals(voter)))
                .count();
        int all = known.voters().size();
        return ", " + inSight + " of " + all + " voters reachable (a quorum is " + (all / 2 + 1) + ")";
    }
}
