package io.shareddb.log.archive;

import io.shareddb.log.position.TransactionId;
import org.jspecify.annotations.Nullable;

/** A transaction that {@link TransactionSequencer} has found in the log. Immutable. */
final class LoggedTransaction {
    private final long seq;
    private final long epoch;
    private final TransactionId gtid;
    private final long timestampMillis;
    private final long eventBytes;
    private final long[] entryIndexes;
    private final @Nullable Fragment onlyFragment;

    /**
     * Creates a transaction.
     *
     * @param entryIndexes the indexes of the log entries that contain its fragments, ascending; owned by this object
     * @param onlyFragment the only fragment, or null if the transaction has several
     */
    LoggedTransaction(
            long seq,
            long epoch,
            TransactionId gtid,
            long timestampMillis,
            long eventBytes,
            long[] entryIndexes,
            @Nullable Fragment onlyFragment) {
        this.seq = seq;
        this.epoch = epoch;
        this.gtid = gtid;
        this.timestampMillis = timestampMillis;
        this.eventBytes = eventBytes;
        this.entryIndexes = entryIndexes;
        this.onlyFragment = onlyFragment;
    }

    long seq() {
        return seq;
    }

    long epoch() {
        return epoch;
    }

    TransactionId gtid() {
        return gtid;
    }

    long timestampMillis() {
        return timestampMillis;
    }

    long eventBytes() {
        return eventBytes;
    }

    int entryCount() {
        return entryIndexes.length;
    }

    long entryIndex(int number) {
        return entryIndexes[number];
    }

    @Nullable
    Fragment onlyFragment() {
        return onlyFragment;
    }
}
