package io.shareddb.proxy.core;

import java.util.LinkedHashSet;
import java.util.Set;

/** A memory budget from which sessions reserve bytes in order of arrival. Thread-safe. */
public final class ByteBudget {
    private final long maxBytes;
    private final Set<Reservation> waiting = new LinkedHashSet<>(); // guarded by this
    private long usedBytes; // guarded by this

    ByteBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    public long maxBytes() {
        return maxBytes;
    }

    /**
     * Requests a reservation. The caller must release the result, whether or not it was granted.
     *
     * @param urgent whether the session may hold locks that block other sessions with a reservation. An urgent request
     *     bypasses the queue and may use up to twice the budget
     * @param onGranted runs on any thread if the reservation is granted later; must not block
     */
    public synchronized Reservation reserve(long bytes, boolean urgent, Runnable onGranted) {
        Reservation reservation = new Reservation(bytes, urgent, onGranted);
        if ((urgent || waiting.isEmpty()) && fits(reservation)) {
            usedBytes += bytes;
        } else {
            waiting.add(reservation);
        }
        return reservation;
    }

    private boolean fits(Reservation reservation) {
        return usedBytes == 0 || usedBytes + reservation.bytes <= maxBytes * (reservation.urgent ? 2 : 1);
    }

    private synchronized void release(Reservation reservation) {
        if (!waiting.remove(reservation)) {
            usedBytes -= reservation.bytes;
        }
        boolean blocked = false;
        for (var queue = waiting.iterator(); queue.hasNext(); ) {
            Reservation next = queue.next();
            if ((next.urgent || !blocked) && fits(next)) {
                queue.remove();
                usedBytes += next.bytes;
                next.onGranted.run();
            } else {
                blocked = true;
            }
        }
    }

    private synchronized boolean isWaiting(Reservation reservation) {
        return waiting.contains(reservation);
    }

    private synchronized boolean hasWaiters() {
        return !waiting.isEmpty();
    }

    /** The bytes reserved for one command. */
    public final class Reservation {
        private final long bytes;
        private final boolean urgent;
        private final Runnable onGranted;

        private Reservation(long bytes, boolean urgent, Runnable onGranted) {
            this.urgent = urgent;
            this.bytes = bytes;
            this.onGranted = onGranted;
        }

        public boolean isGranted() {
            return !isWaiting(this);
        }

        /** Returns whether any session is waiting for this budget. */
        public boolean isContended() {
            return hasWaiters();
        }

        /** Returns the bytes to the budget, or cancels the request if it is still queued. Call this exactly once. */
        public void release() {
            ByteBudget.this.release(this);
        }
    }
}
