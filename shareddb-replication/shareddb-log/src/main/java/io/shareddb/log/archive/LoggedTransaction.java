package io.shareddb.log.archive;

import io.shareddb.log.position.Gtid;
import org.jspecify.annotations.Nullable;

/** A transaction that {@link History} has found in the log. Immutable. */
final class LoggedTransaction {
    private final long seq;
    private final long epoch;
    private final Gtid gtid;
    private final long timestampMillis;
    private final long eventBytes;
    private final long[] entries;
    private final @Nullable Fragment whole;

    /**
     * Creates a transaction.
     *
     * @param entries the indexes of the log entries that contain its fragments, ascending; owned by this object
     * @param whole the only fragment, or null if the transaction has several
     */
    LoggedTransaction(
            long seq,
            long epoch,
            Gtid gtid,
            long timestampMillis,
            long eventBytes,
            long[] entries,
            @Nullable Fragment whole) {
        this.seq = seq;
        this.epoch = epoch;
        this.gtid = gtid;
        this.timestampMillis = timestampMillis;
        this.eventBytes = eventBytes;
        this.entries = entries;
        this.whole = whole;
    }

    long seq() {
        return seq;
    }

    long epoch() {
        return epoch;
    }

    Gtid gtid() {
        return gtid;
    }

    long timestampMillis() {
        return timestampMillis;
    }

    long eventBytes() {
        return eventBytes;
    }

    int entryCount() {
        return entries.length;
    }

    long entry(int number) {
        return entries[number];
    }

    @Nullable
    Fragment whole() {
        return whole;
    }
}
