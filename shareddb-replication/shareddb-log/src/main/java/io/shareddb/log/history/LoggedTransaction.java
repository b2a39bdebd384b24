package io.shareddb.log.history;

import io.shareddb.log.position.TransactionId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that {@link TransactionSequencer} has found in the log.
 *
 * @param seq the sequence number
 * @param epoch the epoch in which the transaction was captured
 * @param transactionId the engine's identifier of the transaction
 * @param timestampMillis the capture time, in milliseconds since 1970
 * @param eventBytes the uncompressed size of all events
 * @param entryIndexes the indexes of the log entries that contain the fragments, ascending
 * @param onlyFragment the only fragment, or null if the transaction has several
 */
record LoggedTransaction(
        long seq,
        long epoch,
        TransactionId transactionId,
        long timestampMillis,
        long eventBytes,
        List<Long> entryIndexes,
        @Nullable Fragment onlyFragment) {}
