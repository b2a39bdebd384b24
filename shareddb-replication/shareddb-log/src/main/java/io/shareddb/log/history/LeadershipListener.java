package io.shareddb.log.history;

import io.shareddb.log.LogCorruptException;
import io.shareddb.log.NodeId;
import java.util.Optional;

/**
 * Receives the log's notifications about this node's role. All methods run on the log thread, after the history has
 * processed the change, and must not block.
 */
public interface LeadershipListener {
    /**
     * Called when this node is the leader in {@code term} and the history has all entries of earlier terms. The node
     * may now open an epoch.
     */
    void onLeader(long term);

    /** Called when this node is no longer the leader in {@code term}. */
    void onNotLeader(long term);

    /** Called when the leader known to this node changes. */
    void onLeaderChanged(Optional<NodeId> leader, long term);

    /** Called when this node lacks entries before {@code firstAvailable} that no node retains. */
    void onReseedRequired(long firstAvailable);

    /** Called when old entries on this node's disk are unreadable. May be called more than once. */
    default void onDamaged(LogCorruptException cause) {}

    /** Called when the log or the history has failed permanently. */
    void onFatal(Throwable cause);
}
