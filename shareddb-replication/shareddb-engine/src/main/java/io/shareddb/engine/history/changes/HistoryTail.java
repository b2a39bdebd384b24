package io.shareddb.engine.history.changes;

import io.shareddb.log.history.ReadableHistory;
import io.shareddb.log.history.TransactionCursor;
import io.shareddb.log.history.TransactionRecord;
import java.io.Flushable;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Tails the transaction history for one reader. Confined to one thread, which must never be interrupted. */
public final class HistoryTail implements AutoCloseable {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);

    private final TransactionCursor cursor;

    public HistoryTail(ReadableHistory history, long fromSeq) {
        this.cursor = history.read(fromSeq);
    }

    /**
     * Waits until this node has transaction {@code seq}, whose number a reader may have obtained from another node.
     * This method polls, because a registered waiter for a number that is never reached would stay in the history
     * forever.
     *
     * @return false on timeout
     */
    public static boolean await(ReadableHistory history, long seq, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (history.committed().seq() < seq) {
            if (System.nanoTime() - deadline >= 0) {
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(20);
        }
        return true;
    }

    /**
     * Returns the next transaction, or null if none arrives within a short timeout.
     *
     * @param output the reader's output, which is flushed before waiting
     * @throws IOException if the log was closed
     */
    public @Nullable TransactionRecord next(Flushable output) throws IOException, InterruptedException {
        TransactionRecord next = cursor.next(Duration.ZERO);
        if (next != null) {
            return next;
        }
        output.flush();
        long startNanos = System.nanoTime();
        next = cursor.next(POLL_TIMEOUT);
        if (next == null && System.nanoTime() - startNanos < POLL_TIMEOUT.toNanos() / 2) {
            throw new IOException("the Raft log was closed");
        }
        return next;
    }

    @Override
    public void close() {
        cursor.close();
    }
}
