package io.shareddb.log.history;

import io.shareddb.log.history.encoding.FieldWriter;
import io.shareddb.log.position.TransactionId;
import java.util.ArrayList;
import java.util.List;

/** A transaction whose last fragment has not arrived yet. Not thread-safe. */
final class PartialTransaction {
    private final TransactionId transactionId;
    private final long timestampMillis;
    private long eventBytes;
    private final List<Long> entryIndexes = new ArrayList<>(1);

    PartialTransaction(TransactionId transactionId, long timestampMillis) {
        this.transactionId = transactionId;
        this.timestampMillis = timestampMillis;
    }

    /**
     * Restores a transaction from snapshot metadata. Its {@link #entryIndexes} lack the entries before the snapshot.
     */
    PartialTransaction(TransactionId transactionId, long timestampMillis, long eventBytes) {
        this(transactionId, timestampMillis);
        this.eventBytes = eventBytes;
    }

    void addFragment(long index, int bytes) {
        if (entryIndexes.isEmpty() || entryIndexes.get(entryIndexes.size() - 1) != index) {
            entryIndexes.add(index);
        }
        eventBytes += bytes;
    }

    TransactionId transactionId() {
        return transactionId;
    }

    long timestampMillis() {
        return timestampMillis;
    }

    long eventBytes() {
        return eventBytes;
    }

    /** Returns the indexes of the log entries that contain the fragments so far, in ascending order. */
    List<Long> entryIndexes() {
        return List.copyOf(entryIndexes);
    }

    void write(FieldWriter writer) {
        writer.text(transactionId.text()).int8(timestampMillis).int8(eventBytes);
    }
}
