package io.shareddb.server.session;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The byte budgets that all sessions of a proxy share. Thread-safe.
 *
 * <p>Commands in progress have one budget, and wait for it in order of arrival. Retained state, such as prepared
 * statements, has another one. A client gets an error at that limit, because waiting would not free anything.
 */
public final class NodeMemory {
    private final long maxCommandBytes;
    private final long maxRetainedBytes;
    private final AtomicLong retainedBytes = new AtomicLong();
    private final Set<Reservation> waiting = new LinkedHashSet<>(); // guarded by this
    private long commandBytes; // guarded by this

    /** Gives commands an eighth of {@code heapBytes}, and retained state a quarter. */
    public NodeMemory(long heapBytes) {
        this.maxCommandBytes = heapBytes / 8;
        this.maxRetainedBytes = heapBytes / 4;
    }

    long maxRetainedBytes() {
        return maxRetainedBytes;
    }

    boolean canRetain(long bytes) {
        return retainedBytes.get() + bytes <= maxRetainedBytes;
    }

    /** Counts retained state; {@code bytes} is negative for state that was freed. */
    void retain(long bytes) {
        retainedBytes.addAndGet(bytes);
    }

    /**
     * Requests room for a command. The caller releases the result, whether or not it was granted.
     *
     * @param urgent whether the session may hold locks for which admitted commands wait. It then passes the queue, and
     *     may use twice the budget
     * @param granted runs on any thread if the room is granted later; must not block
     */
    synchronized Reservation reserve(int bytes, boolean urgent, Runnable granted) {
        Reservation reservation = new Reservation(bytes, urgent, granted);
        if ((urgent || waiting.isEmpty()) && fits(reservation)) {
            commandBytes += bytes;
        } else {
            waiting.add(reservation);
        }
        return reservation;
    }

    synchronized boolean hasWaitingCommands() {
        return !waiting.isEmpty();
    }

    private boolean fits(Reservation reservation) {
        return commandBytes == 0 || commandBytes + reservation.bytes <= maxCommandBytes * (reservation.urgent ? 2 : 1);
    }

    private synchronized void release(Reservation reservation) {
        if (!waiting.remove(reservation)) {
            commandBytes -= reservation.bytes;
        }
        boolean blocked = false;
        for (var queue = waiting.iterator(); queue.hasNext(); ) {
            Reservation next = queue.next();
            if ((next.urgent || !blocked) && fits(next)) {
                queue.remove();
                commandBytes += next.bytes;
                next.granted.run();
            } else {
                blocked = true;
            }
        }
    }

    private synchronized boolean waits(Reservation reservation) {
        return waiting.contains(reservation);
    }

    /** The room for one command. */
    final class Reservation {
        private final int bytes;
        private final boolean urgent;
        private final Runnable granted;

        private Reservation(int bytes, boolean urgent, Runnable granted) {
            this.urgent = urgent;
            this.bytes = bytes;
            this.granted = granted;
        }

        boolean isGranted() {
            return !waits(this);
        }

        /** Frees the room or leaves the queue. The caller does this once. */
        void release() {
            NodeMemory.this.release(this);
        }
    }
}
