package io.shareddb.log.history;

import io.shareddb.log.LogCursor;
import io.shareddb.log.LogEntry;
import io.shareddb.log.RetainedLog;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Reads transactions from the log, and numbers them with its own {@link TransactionSequencer}. Not thread-safe. */
final class HistoryCursor implements TransactionCursor {
    private final LogHistory history;
    private final RetainedLog log;
    private final TransactionSequencer sequencer;
    private final LogCursor entries;
    private final long fromSeq;
    private final Queue<LoggedTransaction> pending = new ArrayDeque<>();
    private @Nullable EpochHeader lastHeader;

    /**
     * Creates a cursor that starts at the transaction {@code fromSeq}.
     *
     * @param sequencer a sequencer that is positioned before {@code fromSeq}
     */
    HistoryCursor(LogHistory history, RetainedLog log, TransactionSequencer sequencer, long fromSeq) {
        this.history = history;
        this.log = log;
        this.sequencer = sequencer;
        this.fromSeq = fromSeq;
        this.entries = log.read(sequencer.nextIndex());
    }

    @Override
    public @Nullable TransactionRecord next(Duration timeout) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (pending.isEmpty()) {
            LogEntry entry = entries.next(remaining(deadlineNanos));
            if (entry == null) {
                return null;
            }
            sequencer.apply(entry, transaction -> {
                if (transaction.seq() >= fromSeq) {
                    pending.add(transaction);
                }
            });
            EpochHeader header = sequencer.header();
            if (header != null && !header.equals(lastHeader)) {
                history.cacheHeader(header);
                lastHeader = header;
            }
        }
        LoggedTransaction first = pending.element();
        if (!awaitSeq(first.seq(), remaining(deadlineNanos))) {
            return null;
        }
        pending.remove();
        return new StoredTransaction(log, first);
    }

    /**
     * Waits until the history has processed the transaction {@code seq}, and returns false on timeout. The log may
     * deliver an entry to this cursor slightly before it delivers the entry to the history.
     */
    private boolean awaitSeq(long seq, Duration timeout) throws InterruptedException {
        CompletableFuture<Void> future = history.whenSeq(seq).toCompletableFuture();
        try {
            if (!future.isDone()) {
                future.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            }
            return true;
        } catch (TimeoutException e) {
            future.cancel(false);
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException("cannot wait for transaction " + seq, e.getCause());
        }
    }

    private static Duration remaining(long deadlineNanos) {
        return Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime()));
    }

    @Override
    public void close() {
        entries.close();
    }
}
