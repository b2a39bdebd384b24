package io.shareddb.log.history;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Reads transactions from the log files in sequence order. Only one thread at a time may use a cursor. */
public interface TransactionCursor extends AutoCloseable {
    /** Returns the next transaction, or null if the timeout elapses or the history is closed. */
    @Nullable
    TransactionRecord next(Duration timeout) throws InterruptedException;

    @Override
    void close();
}
