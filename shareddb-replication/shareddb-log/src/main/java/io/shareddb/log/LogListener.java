package io.shareddb.log;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Receives the log's events on behalf of the application. All methods are called sequentially on the log thread and
 * must not block.
 */
public interface LogListener {
    /**
     * Delivers the next committed entry. Every node receives the entries in index order. Delivery is at least once: a
     * restart may deliver an entry again.
     */
    void onCommitted(LogEntry entry);

    /**
     * Returns a snapshot of the application's state after the last {@link #onCommitted}. The log stores the snapshot
     * and resumes from it after a restart.
     *
     * @return the snapshot, of at most 64 KB
     */
    ByteBuffer takeSnapshot();

    /**
     * Restores the application's state from a snapshot, so that delivery resumes after {@code position}. This happens
     * only when the log starts, after a restart or a reseed. {@link ReplicatedLog#read} can still read the entries from
     * {@code firstIndex} up to {@code position}.
     */
    void onSnapshot(Position position, ByteBuffer snapshot, long firstIndex);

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
