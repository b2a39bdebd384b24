package io.shareddb.log.history;

import io.shareddb.log.position.TransactionId;
import java.nio.ByteBuffer;
import java.util.Iterator;

/**
 * A committed transaction with its raw events in order. A large transaction is read one fragment at a time.
 * Immutable.
 */
public interface TransactionRecord {
    /** Returns the sequence number. Sequence numbers start at 1, have no gaps, and are the same on all nodes. */
    long seq();

    long epoch();

    TransactionId transactionId();

    /** Returns the time at which the leader captured the transaction, in milliseconds since 1970. */
    long timestampMillis();

    /** Returns the total size of the events in bytes. */
    long eventBytes();

    /**
     * Returns the events in one or more buffers, which may be split at any byte. The iterator reads them from the log
     * on demand.
     */
    Iterator<ByteBuffer> events();
}
