package io.shareddb.engine.mysql.relay;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Holds transactions back from a follower's engine for a moment, so that it stops at an exact sequence number. The gate
 * opens by itself when its holder stays away. Thread-safe.
 */
public final class RelayGate {
    private static final long OPEN = Long.MAX_VALUE;

    private final LongSupplier nanoTime;
    private long limit = OPEN; // guarded by this
    private long deadlineNanos; // guarded by this

    public RelayGate(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Lets no further transaction pass for {@code lease}. */
    public synchronized void hold(Duration lease) {
        limit = 0;
        deadlineNanos = nanoTime.getAsLong() + lease.toNanos();
    }

    /**
     * Lets the transactions up to {@code seq} pass, and renews the lease.
     *
     * @return false if the gate has opened since {@link #hold}; it stays open then
     */
    public synchronized boolean advance(long seq, Duration lease) {
        if (passes(OPEN)) {
            return false;
        }
        hold(lease);
        limit = seq;
        notifyAll();
        return true;
    }

    /** Lets everything pass. */
    public synchronized void open() {
        limit = OPEN;
        notifyAll();
    }

    /** Whether transaction {@code seq} may pass. Waits for that up to {@code timeout}, which may be zero. */
    public synchronized boolean await(long seq, Duration timeout) throws InterruptedException {
        if (!passes(seq)) {
            TimeUnit.NANOSECONDS.timedWait(this, timeout.toNanos());
        }
        return passes(seq);
    }

    private boolean passes(long seq) {
        return seq <= limit || nanoTime.getAsLong() - deadlineNanos >= 0;
    }
}
