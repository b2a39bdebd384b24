package io.shareddb.log;

import java.util.Optional;

/**
 * Receives the log's notifications about this node's role. All methods run on the log thread and must not block. A
 * history passes each one on after it has processed the change, and also reports its own failure as fatal.
 */
public interface LeadershipListener {

    /**
     * Called when this node is the leader in {@code term} and all entries of earlier terms have been delivered. The
     * application may now accept writes.
     */
    void onLeader(long term);

    /**
     * Called when this node is no longer the leader in {@code term}. The application must stop accepting writes.
     * Pending appends fail with {@code UNKNOWN}.
     */
    void onNotLeader(long term);

    /** Called when the term or the leader known to this node changes. */
    void onLeaderChanged(Optional<NodeId> leader, long term);

    /**
     * Called when this node needs entries that no node retains. The database must be reseeded from another node.
     *
     * @param firstAvailable the index of the oldest entry that is still available
     */
    void onReseedRequired(long firstAvailable);

    /**
     * Called, possibly more than once, when old entries on this node's disk are unreadable. The log keeps running,
     * because replication depends only on newer entries. However, this node cannot serve the damaged entries.
     */
    default void onDamaged(LogCorruptException cause) {}

    /**
     * Called when the log has failed permanently, for example after a disk failure or a broken invariant. The
     * application must fence this node, report the failure and stop.
     */
    void onFatal(Throwable cause);
}
