package io.shareddb.engine.history;

import io.shareddb.engine.history.changes.ChangeDecoder;
import io.shareddb.engine.history.origin.Origin;
import io.shareddb.engine.history.origin.OriginJournal;
import io.shareddb.engine.history.search.HistoryIndex;
import io.shareddb.engine.history.search.TransactionHistory;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.IdleDetector;
import io.shareddb.log.io.RepeatedTask;
import io.shareddb.log.position.TransactionId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the transaction history components of one node and their threads. The threads read the log and are never
 * interrupted. Thread-safe.
 */
public final class NodeHistory implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NodeHistory.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration MAINTENANCE_INTERVAL = Duration.ofSeconds(1);
    private static final int SHUTDOWN_TIMEOUT_SECONDS = 5;

    private final LogHistory history;
    private final boolean recordsStatements;
    private final HistoryIndex index;
    private final TransactionHistory transactions;
    private final OriginJournal origins;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final ScheduledThreadPoolExecutor maintenanceExecutor =
            new ScheduledThreadPoolExecutor(2, DaemonThreads.factory("history"));

    /**
     * Creates the components. No task runs before {@link #start}. The caller must delete {@code directory} whenever the
     * log is replaced.
     */
    public NodeHistory(Path directory, LogHistory history, ChangeDecoder decoder, boolean recordsStatements)
            throws IOException {
        this.history = history;
        this.recordsStatements = recordsStatements;
        index = new HistoryIndex(directory.resolve("search"), history, decoder);
        transactions = new TransactionHistory(history, decoder, index, TIMEOUT);
        origins = new OriginJournal(directory.resolve("origins"));
        maintenanceExecutor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Starts the tasks that keep the index and the origins up to date. The log must already be started. */
    public void start(IdleDetector idleDetector) {
        RepeatedTask.schedule(maintenanceExecutor, idleDetector, MAINTENANCE_INTERVAL, "index the history", () -> {
            Throttle throttle = new Throttle(() -> history.committed().logIndex(), closed);
            while (index.update(throttle)) {
                throttle.run();
            }
        });
        RepeatedTask.schedule(
                maintenanceExecutor, idleDetector, MAINTENANCE_INTERVAL, "store the origins of transactions", () -> {
                    origins.deleteBefore(history.firstSeq());
                    origins.flush();
                });
    }

    public TransactionHistory transactions() {
        return transactions;
    }

    public ChangeDecoder decoder() {
        return transactions.decoder();
    }

    public OriginJournal origins() {
        return origins;
    }

    /** Returns whether origins include the text of statements. */
    public boolean recordsStatements() {
        return recordsStatements;
    }

    /**
     * Records the origin of {@code transaction}, which a client of the local engine has just committed and which is in
     * the log. Does not block.
     */
    public void recordOrigin(TransactionId transaction, Origin origin) {
        long seq = history.recentSeq(transaction);
        if (seq > 0) {
            origins.record(seq, origin);
        }
    }

    /** Stops the threads and flushes the origins. Must be called before the log is closed. */
    @Override
    public void close() {
        maintenanceExecutor.shutdown();
        closed.countDown();
        try {
            if (maintenanceExecutor.awaitTermination(SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                origins.flush();
            }
        } catch (IOException e) {
            log.warn("the origins of the last transactions are lost: {}", FailureText.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Limits the calling thread to 2% of a core while the log is growing, and to half a core otherwise. Throws
     * {@link CancellationException} when the node stops. Not thread-safe.
     */
    private static final class Throttle implements Runnable {
        private static final long SLICE_NANOS = Duration.ofMillis(10).toNanos();
        private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(3).toNanos();
        private static final int BUSY_PAUSE_FACTOR = 48;

        private final LongSupplier logIndex;
        private final CountDownLatch closed;
        private long sliceStartNanos = System.nanoTime();
        private long lastLogIndex;

        Throttle(LongSupplier logIndex, CountDownLatch closed) {
            this.logIndex = logIndex;
            this.closed = closed;
            this.lastLogIndex = logIndex.getAsLong();
        }

        @Override
        public void run() {
            long workedNanos = System.nanoTime() - sliceStartNanos;
            if (workedNanos < SLICE_NANOS) {
                return;
            }
            pause(workedNanos);
            if (logIndex.getAsLong() != lastLogIndex) {
                pause(workedNanos * BUSY_PAUSE_FACTOR);
            }
            lastLogIndex = logIndex.getAsLong();
            sliceStartNanos = System.nanoTime();
        }

        private void pause(long nanos) {
            try {
                if (!closed.await(Math.min(nanos, MAX_PAUSE_NANOS), TimeUnit.NANOSECONDS)) {
                    return;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            throw new CancellationException("the node is stopping");
        }
    }
}
