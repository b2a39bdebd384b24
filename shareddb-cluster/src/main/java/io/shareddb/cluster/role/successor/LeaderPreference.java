package io.shareddb.cluster.role.successor;

import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.log.LogState;
import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides when a leader hands over to a voter with an older engine series, or with the same series and a higher
 * priority. That voter must have been able to lead for a while. The delay doubles with each attempt, so a voter that
 * fails as the leader causes ever fewer interruptions. Not thread-safe.
 */
public final class LeaderPreference {
    private static final int MAX_DOUBLINGS = 6;

    /** The multiple of the longest delay after which earlier attempts are forgotten. */
    private static final int MEMORY_FACTOR = 2;

    private final NodeId selfId;
    private final Duration delay;
    private Optional<NodeId> preferred = Optional.empty();
    private long preferredSinceNanos;
    private long lastAttemptNanos;
    private int attempts;

    public LeaderPreference(NodeId selfId, Duration delay) {
        this.selfId = selfId;
        this.delay = delay;
    }

    /** Returns whether a switchover becomes due unless the cluster changes, so that polls must continue. */
    public boolean isWaiting() {
        return preferred.isPresent();
    }

    /**
     * Returns the node to which the caller must now try a switchover. Call this method periodically.
     *
     * @param log the state of the log if this node accepts writes, and otherwise empty
     * @param self the status of this node
     */
    public Optional<NodeId> poll(long nowNanos, Optional<LogState> log, NodeStatus self, List<PeerStatus> peers) {
        Optional<NodeId> best = log.flatMap(state -> SuccessorSelector.candidates(selfId, state, peers).stream()
                .filter(node -> SuccessorSelector.isReady(node, peers) && !SuccessorSelector.isLagging(node, peers))
                .filter(node -> SuccessorSelector.outranks(node, self, peers))
                .min(Comparator.comparingInt((NodeId node) -> -SuccessorSelector.priority(node, peers))
                        .thenComparing(Comparator.naturalOrder())));
        if (!best.equals(preferred)) {
            preferred = best;
            preferredSinceNanos = nowNanos;
        }
        if (nowNanos - lastAttemptNanos > MEMORY_FACTOR * (delay.toNanos() << MAX_DOUBLINGS)) {
            attempts = 0;
        }
        if (best.isEmpty() || nowNanos - preferredSinceNanos < delay.toNanos() << Math.min(attempts, MAX_DOUBLINGS)) {
            return Optional.empty();
        }
        attempts++;
        lastAttemptNanos = nowNanos;
        preferredSinceNanos = nowNanos;
        return best;
    }
}
