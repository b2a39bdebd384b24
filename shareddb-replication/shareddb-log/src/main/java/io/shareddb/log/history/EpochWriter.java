package io.shareddb.log.history;

import io.shareddb.log.AppendException;
import io.shareddb.log.Position;
import io.shareddb.log.ReplicatedLog;
import io.shareddb.log.io.Failures;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Appends the transactions of one epoch to the log. Thread-safe: one thread adds fragments, and the log thread
 * completes the appends.
 *
 * <p>Up to {@code maxInFlight} batches are in flight, and fragments that are added meanwhile form the next batch. A
 * full batch gains nothing by waiting, so full batches are sent until {@value #MAX_BYTES_IN_FLIGHT} bytes are in
 * flight. This lets a large transaction keep the network and the disks busy.
 *
 * <p>Batches are numbered, and every node drops a batch that is out of order, so nothing can commit after a lost batch.
 * A failed append or any exception ends the epoch for this writer, and its owner must then step down.
 *
 * @param <T> the type of the ticket that the listener receives when a transaction commits
 */
public final class EpochWriter<T> implements AutoCloseable {
    /**
     * The default number of bytes that may be queued before {@link #add} reports a full queue. A larger queue does not
     * make the log faster. The queued bytes would survive a young garbage collection and fill the old generation of a
     * small heap.
     */
    public static final int DEFAULT_MAX_QUEUED_BYTES = 4 << 20;

    /** The size of two log messages: the one that a follower is syncing, and the next one. */
    static final int MAX_BYTES_IN_FLIGHT = 2 << 20;

    private final ReplicatedLog log;
    private final LogHistory history;
    private final Listener<T> listener;
    private final int maxInFlight;
    private final long maxQueuedBytes;

    // Guarded by this. The adding thread and the log thread both form batches, which must keep the order of the queue.
    private final Deque<QueuedFragment<T>> queue = new ArrayDeque<>();
    private State state = State.NEW;
    private long term;
    private long generation;
    private long nextBatchNumber = 1;
    private long queuedBytes; // Includes the bytes in flight.
    private long bytesInFlight;
    private boolean full;
    private boolean sending;
    private int batchesInFlight;

    private enum State {
        NEW,
        OPENING,
        OPEN,
        ENDED
    }

    private record QueuedFragment<T>(
            Fragment fragment, @Nullable T ticket) {
        int bytes() {
            return fragment.stored().remaining();
        }
    }

    /** A batch that was appended but is not committed yet. */
    private record InFlightBatch<T>(long number, long bytes, List<T> tickets, long appendedNanos) {}

    /**
     * Receives the writer's notifications. Unless stated otherwise, the methods run on the log thread. They must not
     * block.
     */
    public interface Listener<T> {
        /**
         * Called when transactions are durable on a quorum and visible in the history. The tickets are in the order in
         * which they were added.
         *
         * @param appendedNanos the {@link System#nanoTime} at which the batch was passed to the log
         */
        void onCommitted(List<T> tickets, long appendedNanos);

        /** Called when the queue has drained to half its limit, after {@link EpochWriter#add} reported it as full. */
        void onWritable();

        /**
         * Called once when the writer can commit nothing more. The outcome of transactions that were added but not
         * reported as committed is unknown.
         */
        void onEnded(Throwable cause);
    }

    public EpochWriter(ReplicatedLog log, LogHistory history, Listener<T> listener) {
        this(log, history, listener, 2, DEFAULT_MAX_QUEUED_BYTES);
    }

    /**
     * Creates a writer with explicit limits.
     *
     * @param maxInFlight the maximum number of batches in flight, at least 1
     * @param maxQueuedBytes the number of queued and in-flight bytes at which {@link #add} reports a full queue
     */
    public EpochWriter(
            ReplicatedLog log, LogHistory history, Listener<T> listener, int maxInFlight, long maxQueuedBytes) {
        this.log = log;
        this.history = history;
        this.listener = listener;
        this.maxInFlight = maxInFlight;
        this.maxQueuedBytes = maxQueuedBytes;
    }

    /**
     * Opens the epoch. Fragments that were added earlier are sent first once the epoch is open.
     *
     * @param request the epoch's parameters, whose base must be the end of the committed history
     * @return the log position of the epoch header; fails with {@link AppendException}, or with
     *     {@link IllegalStateException} if the history rejected the header
     */
    public CompletionStage<Position> open(OpenEpochRequest request) {
        EpochHeader header;
        synchronized (this) {
            if (state != State.NEW) {
                return CompletableFuture.failedFuture(new IllegalStateException("epoch writer is " + state));
            }
            state = State.OPENING;
            LogHistory.OpenEpoch previous = history.openEpoch();
            term = request.term();
            generation = previous.epoch() == term ? previous.generation() + 1 : 1;
            header = request.toHeader(generation);
        }
        return log.append(term, header.encode())
                .whenComplete((position, failure) -> runOrEndEpoch(() -> onHeaderAppended(failure)));
    }

    /**
     * Runs {@code step}, and ends the epoch if it throws. Futures swallow exceptions from callbacks, so commits would
     * otherwise hang.
     */
    private void runOrEndEpoch(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | Error e) {
            endEpoch(e);
            throw e;
        }
    }

    private void onHeaderAppended(@Nullable Throwable failure) {
        if (failure != null) {
            endEpoch(failure);
            return;
        }
        LogHistory.OpenEpoch current = history.openEpoch();
        if (current.epoch() != term || current.generation() != generation) {
            IllegalStateException rejection =
                    new IllegalStateException("epoch " + term + " did not open: the transaction history is at "
                            + history.committed() + ", and the open epoch is " + current.epoch());
            endEpoch(rejection);
            throw rejection;
        }
        synchronized (this) {
            if (state == State.OPENING) {
                state = State.OPEN;
            }
        }
        flush();
    }

    /**
     * Queues a fragment. The fragment is sent by the next {@link #flush}, or automatically when a batch is full.
     *
     * @param ticket for the last fragment of a transaction, the value that the listener receives when it commits
     * @return false if the caller should pause until {@link Listener#onWritable}; a full queue still accepts this
     *     fragment
     */
    public boolean add(Fragment fragment, @Nullable T ticket) {
        boolean batchReady;
        boolean writable;
        synchronized (this) {
            if (state == State.ENDED) {
                return false;
            }
            QueuedFragment<T> item = new QueuedFragment<>(fragment, ticket);
            queue.add(item);
            queuedBytes += item.bytes();
            full |= queuedBytes >= maxQueuedBytes;
            writable = !full;
            batchReady = queuedBytes >= Batch.MAX_BYTES || queue.size() >= Batch.MAX_TRANSACTIONS;
        }
        if (batchReady) {
            flush();
        }
        return writable;
    }

    /** Sends the queued fragments, as far as the in-flight limits allow. */
    public void flush() {
        Throwable failure = null;
        synchronized (this) {
            if (sending) {
                return; // This is a reentrant call from an append that completed immediately. The outer loop continues.
            }
            sending = true;
            try {
                while (state == State.OPEN && !queue.isEmpty() && canSend()) {
                    sendNextBatch();
                }
            } catch (RuntimeException | Error e) {
                failure = e;
            } finally {
                sending = false;
            }
        }
        if (failure != null) {
            endEpoch(failure);
        }
    }

    private synchronized boolean canSend() {
        boolean fullBatch = queuedBytes - bytesInFlight >= Batch.MAX_BYTES;
        return batchesInFlight < maxInFlight || (fullBatch && bytesInFlight + Batch.MAX_BYTES <= MAX_BYTES_IN_FLIGHT);
    }

    private synchronized void sendNextBatch() {
        List<Fragment> fragments = new ArrayList<>();
        List<T> tickets = new ArrayList<>();
        long bytes = 0;
        while (!queue.isEmpty() && (fragments.isEmpty() || fits(queue.element(), bytes, tickets.size()))) {
            QueuedFragment<T> item = queue.remove();
            fragments.add(item.fragment());
            bytes += item.bytes();
            if (item.ticket() != null) {
                tickets.add(item.ticket());
            }
        }
        InFlightBatch<T> batch = new InFlightBatch<>(nextBatchNumber++, bytes, tickets, System.nanoTime());
        ByteBuffer payload = new Batch(term, generation, batch.number(), fragments).encode();
        batchesInFlight++;
        bytesInFlight += bytes;
        log.append(term, payload)
                .whenComplete((position, failure) -> runOrEndEpoch(() -> onBatchAppended(batch, failure)));
    }

    private static boolean fits(QueuedFragment<?> item, long bytes, int transactions) {
        return transactions < Batch.MAX_TRANSACTIONS && bytes + item.bytes() <= Batch.MAX_BYTES;
    }

    private void onBatchAppended(InFlightBatch<T> batch, @Nullable Throwable failure) {
        if (failure != null) {
            endEpoch(Failures.unwrap(failure));
            return;
        }
        LogHistory.OpenEpoch current = history.openEpoch();
        if (current.epoch() != term || current.generation() != generation || current.batchCount() < batch.number()) {
            endEpoch(new IllegalStateException(
                    "batch " + batch.number() + " of epoch " + term + " was rejected: the open epoch is " + current));
            return;
        }
        boolean writable;
        synchronized (this) {
            if (state == State.ENDED) {
                return;
            }
            batchesInFlight--;
            bytesInFlight -= batch.bytes();
            queuedBytes -= batch.bytes();
            writable = full && queuedBytes <= maxQueuedBytes / 2;
            full &= !writable;
        }
        if (!batch.tickets().isEmpty()) {
            listener.onCommitted(batch.tickets(), batch.appendedNanos());
        }
        flush();
        if (writable) {
            listener.onWritable();
        }
    }

    private void endEpoch(Throwable cause) {
        synchronized (this) {
            if (state == State.ENDED) {
                return;
            }
            state = State.ENDED;
            queue.clear();
        }
        listener.onEnded(cause);
    }

    /**
     * Returns whether the caller may add more fragments. Check this after pausing reads, because
     * {@link Listener#onWritable} may have been called before the pause.
     */
    public synchronized boolean isWritable() {
        return state != State.ENDED && !full;
    }

    /** Returns whether all added fragments are committed. */
    public synchronized boolean isIdle() {
        return queue.isEmpty() && batchesInFlight == 0;
    }

    /** Stops sending and notifying the listener. Batches in flight may still commit. */
    @Override
    public synchronized void close() {
        state = State.ENDED;
        queue.clear();
    }
}
