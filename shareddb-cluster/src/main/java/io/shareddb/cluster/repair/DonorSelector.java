package io.shareddb.cluster.repair;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PeerStatus;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** Selects the nodes that can provide a snapshot. Stateless. */
final class DonorSelector {
    private DonorSelector() {}

    /**
     * Returns the possible donors, best first. Followers come first, ordered by lag, to keep the load off the leader.
     *
     * @param seq the sequence number of a transaction that a donor must have applied, so that this node can continue
     *     from the snapshot
     */
    static List<Member> candidates(List<PeerStatus> peers, long seq) {

        ToDoubleFunction<PeerStatus> lag = peer -> {
            NodeStatus status = peer.lastKnown();
            return status == null ? Double.MAX_VALUE : status.lagSeconds();
        };
        return peers.stream()
                .filter(peer -> peer.reachable() && rank(peer) <= 1 && hasApplied(peer, seq))
                .sorted(Comparator.comparingInt(DonorSelector::rank).thenComparingDouble(lag))
                .map(PeerStatus::member)
                .toList();
    }

    private static boolean hasApplied(PeerStatus peer, long seq) {
        NodeStatus status = peer.lastKnown();
        return status != null && status.appliedSeq() >= seq;
    }

    /** Ranks a peer: 0 for a follower, 1 for the leader, and 2 if it cannot provide a snapshot. */
    private static int rank(PeerStatus peer) {
        NodeStatus status = peer.lastKnown();
        if (status == null || !status.readable()) {
            return 2;
        }
        return switch (status.state()) {
            case FOLLOWING -> 0;
            case LEADING -> 1;
            case STARTING, STALLED, RESEEDING, DRAINING, STOPPED, FAILED -> 2;
        };
    }
}
