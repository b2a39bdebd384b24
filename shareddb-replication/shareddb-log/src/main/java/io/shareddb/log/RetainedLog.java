package io.shareddb.log;

/** The committed entries that a log still retains. Thread-safe. */
public interface RetainedLog {
    /** Returns the index of the first entry that can still be read. */
    long firstIndex();

    /**
     * Returns a cursor over the committed entries, starting at {@code fromIndex}. The cursor reads old entries from
     * their segment files and then follows new commits.
     */
    LogCursor read(long fromIndex);

    /**
     * Asks for new commits to reach this node as promptly as {@code demand} requires, during its {@linkplain
     * ReadDemand#period period}. Under load, a follower otherwise learns of them up to {@link
     * ReadDemand#STANDBY_INTERVAL} late. On the leader, {@link ReadDemand#WAITING} applies to all followers. This is
     * only a hint, which may be lost. Does not block.
     */
    default void expedite(ReadDemand demand) {}

    /** Allows the log to delete the segments that end at or before {@code index}. */
    void compact(long index);
}
