package io.shareddb.log.archive;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Derives state from the bytes of committed transactions, which the archive itself does not interpret. */
@FunctionalInterface
public interface CommitObserver {
    /**
     * Receives each transaction in log order, before the archive publishes the commit. Runs on the log thread and must
     * not block. An exception stops the archive. Transactions that a snapshot covers are not reported.
     *
     * @param seq the transaction's sequence number
     * @param events all events of the transaction, which must not be modified; null if it has more than one
     *     {@link Fragment}
     */
    void onCommitted(long seq, @Nullable ByteBuffer events);
}
