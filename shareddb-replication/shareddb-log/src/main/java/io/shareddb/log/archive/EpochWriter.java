package io.shareddb.log.archive;

import io.shareddb.log.AppendException;
import io.shareddb.log.Position;
import io.shareddb.log.ReplicatedLog;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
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
     * make the log faster. Its contents would survive a young collection and fill the old generation of a small heap.
     */
    public static final int DEFAULT_MAX_QUEUED_BYTES = 4 << 20;

    /** The size of two log messages: the one that a follower is syncing, and the next one. */
    static final int MAX_BYTES_IN_FLIGHT = 2 << 20;

    private final ReplicatedLog log;
    private final LogArchive archive;
    private final Listener<T> listener;
    private final int maxInFlight;
    private final long maxQueuedBytes;

    // Guarded by this. The adding thread and the log thread both form batches, which must keep the order of the queue.
    private final Deque<Item<T>> queue = new ArrayDeque<>();
    private State state = State.NEW;
    private long term;
    private long opening;
    private long nextNumber = 1;
    private long queuedBytes; // Includes the bytes in flight.
    private long bytesInFlight;
    private boolean full;
    private boolean sending;
    private int inFlight;

    private enum State {
        NEW,
        OPENING,
        OPEN,
        ENDED
    }

    private record Item<T>(Fragment fragment, @Nullable T ticket) {
        int bytes() {
            return fragment.stored().remaining();
        }
    }

    /** A batch that was appended but is not committed yet. */
    private record Sent<T>(long number, long bytes, List<T> tickets, long appendedNanos) {}

    /**
     * Receives the writer's notifications. Unless stated otherwise, the methods run on the log thread. They must not
     * block.
     */
    public interface Listener<T> {
        /**
         * Called when transactions are durable on a quorum and visible in the archive. The tickets are in the order in
         * which they were added.
         *
         * @param appendedNanos the {@link System#nanoTime} at which the batch was passed to the log
         */
        void onCommitted(List<T> tickets, long appendedNanos);

        /** Called when the queue has drained to half its limit, after {@link EpochWriter#add} reported it as full. */
        void onRoom();

        /**
         * Called once when the writer can commit nothing more. The outcome of transactions that were added but not
         * reported as committed is unknown.
         */
        void onEnded(Throwable cause);
    }

    public EpochWriter(ReplicatedLog log, LogArchive archive, Listener<T> listener) {
        this(log, archive, listener, 2, DEFAULT_MAX_QUEUED_BYTES);
    }

    /**
     * Creates a writer with explicit limits.
     *
     * @param maxInFlight the maximum number of batches in flight, at least 1
     * @param maxQueuedBytes the number of queued and in-flight bytes at which {@link #add} reports a full queue
     */
    public EpochWriter(
            ReplicatedLog log, LogArchive archive, Listener<T> listener, int maxInFlight, long maxQueuedBytes) {
        this.log = log;
        this.archive = archive;
        this.listener = listener;
        this.maxInFlight = maxInFlight;
        this.maxQueuedBytes = maxQueuedBytes;
    }

    /**
     * Opens the epoch. Fragments that were added earlier are sent first once the epoch is open.
     *
     * @param opened the epoch's parameters, whose base must be the end of the committed history
     * @return the log position of the epoch header; fails with {@link AppendException}, or with
     *     {@link IllegalStateException} if the archive rejected the header
     */
    public CompletionStage<Position> open(EpochOpening opened) {
        EpochHeader header;
        synchronized (this) {
            if (state != State.NEW) {
                return CompletableFuture.failedFuture(new IllegalStateException("epoch writer is " + state));
            }
            state = State.OPENING;
            LogArchive.OpenEpoch before = archive.openEpoch();
            term = opened.term();
            opening = before.epoch() == term ? before.opening() + 1 : 1;
            header = opened.header(opening);
        }
        return log.append(term, header.encode()).whenComplete((position, failure) -> endIfFails(() -> opened(failure)));
    }

    /**
     * Runs {@code step}, and ends the epoch if it throws. Futures swallow exceptions from callbacks, so commits would
     * otherwise hang.
     */
    private void endIfFails(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | Error e) {
            end(e);
            throw e;
        }
    }

    private void opened(@Nullable Throwable failure) {
        if (failure != null) {
            end(failure);
            return;
        }
        LogArchive.OpenEpoch open = archive.openEpoch();
        if (open.epoch() != term || open.opening() != opening) {
            IllegalStateException refused =
                    new IllegalStateException("epoch " + term + " did not open: the transaction history is at "
                            + archive.committed() + ", and the open epoch is " + open.epoch());
            end(refused);
            throw refused;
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
     * @return false if the caller should pause until {@link Listener#onRoom}; a full queue still accepts this fragment
     */
    public boolean add(Fragment fragment, @Nullable T ticket) {
        boolean enough;
        boolean room;
        synchronized (this) {
            if (state == State.ENDED) {
                return false;
            }
            Item<T> item = new Item<>(fragment, ticket);
            queue.add(item);
            queuedBytes += item.bytes();
            full |= queuedBytes >= maxQueuedBytes;
            room = !full;
            enough = queuedBytes >= Batch.MAX_BYTES || queue.size() >= Batch.MAX_TRANSACTIONS;
        }
        if (enough) {
            flush();
        }
        return room;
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
                while (state == State.OPEN && !queue.isEmpty() && maySend()) {
                    sendNext();
                }
            } catch (RuntimeException | Error e) {
                failure = e;
            } finally {
                sending = false;
            }
        }
        if (failure != null) {
            end(failure);
        }
    }

    private synchronized boolean maySend() {
        boolean fullBatch = queuedBytes - bytesInFlight >= Batch.MAX_BYTES;
        return inFlight < maxInFlight || (fullBatch && bytesInFlight + Batch.MAX_BYTES <= MAX_BYTES_IN_FLIGHT);
    }

    private synchronized void sendNext() {
        List<Fragment> fragments = new ArrayList<>();
        List<T> tickets = new ArrayList<>();
        long bytes = 0;
        while (!queue.isEmpty() && (fragments.isEmpty() || fits(queue.element(), bytes, tickets.size()))) {
            Item<T> item = queue.remove();
            fragments.add(item.fragment());
            bytes += item.bytes();
            if (item.ticket() != null) {
                tickets.add(item.ticket());
            }
        }
        Sent<T> sent = new Sent<>(nextNumber++, bytes, tickets, System.nanoTime());
        ByteBuffer payload = new Batch(term, opening, sent.number(), fragments).encode();
        inFlight++;
        bytesInFlight += bytes;
        log.append(term, payload).whenComplete((position, failure) -> endIfFails(() -> completed(sent, failure)));
    }

    private static boolean fits(Item<?> item, long bytes, int transactions) {
        return transactions < Batch.MAX_TRANSACTIONS && bytes + item.bytes() <= Batch.MAX_BYTES;
    }

    private void completed(Sent<T> sent, @Nullable Throwable failure) {
        if (failure != null) {
            end(failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure);
            return;
        }
        LogArchive.OpenEpoch open = archive.openEpoch();
        if (open.epoch() != term || open.opening() != opening || open.batches() < sent.number()) {
            end(new IllegalStateException(
                    "batch " + sent.number() + " of epoch " + term + " was rejected: the open epoch is " + open));
            return;
        }
        boolean room;
        synchronized (this) {
            if (state == State.ENDED) {
                return;
            }
            inFlight--;
            bytesInFlight -= sent.bytes();
            queuedBytes -= sent.bytes();
            room = full && queuedBytes <= maxQueuedBytes / 2;
            full &= !room;
        }
        if (!sent.tickets().isEmpty()) {
            listener.onCommitted(sent.tickets(), sent.appendedNanos());
        }
        flush();
        if (room) {
            listener.onRoom();
        }
    }

    private void end(Throwable cause) {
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
     * {@link Listener#onRoom} may have been called before the pause.
     */
    public synchronized boolean hasRoom() {
        return state != State.ENDED && !full;
    }

    /** Returns whether all added fragments are committed. */
    public synchronized boolean isIdle() {
        return queue.isEmpty() && inFlight == 0;
    }

    /** Stops sending and notifying the listener. Batches in flight may still commit. */
    @Override
    public synchronized void close() {
        state = State.ENDED;
        queue.clear();
    }
}
