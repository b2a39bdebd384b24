package io.shareddb.engine.mysql.relay;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Briefly holds back transactions from a follower's engine, so that the engine stops at an exact sequence number. The
 * gate opens automatically when its lease expires. Thread-safe.
 */
public final class RelayGate {
    private static final long OPEN = Long.MAX_VALUE;

    private final LongSupplier nanoTime;
    private long limitSeq = OPEN; // guarded by this
    private long deadlineNanos; // guarded by this

    public RelayGate(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Blocks all further transactions for the duration of {@code lease}. */
    public synchronized void hold(Duration lease) {
        limitSeq = 0;
        deadlineNanos = nanoTime.getAsLong() + lease.toNanos();
    }

    /**
     * Admits the transactions up to {@code seq}, and renews the lease.
     *
     * @return false if the gate has opened since {@link #hold}, in which case it stays open
     */
    public synchronized boolean advance(long seq, Duration lease) {
        if (admits(OPEN)) { // The gate is open, or its lease has expired.
            return false;
        }
        hold(lease);
        limitSeq = seq;
        notifyAll();
        return true;
    }

    /** Admits all transactions. */
    public synchronized void open() {
        limitSeq = OPEN;
        notifyAll();
    }

    /** Waits up to {@code timeout}, which may be zero, and returns whether transaction {@code seq} is admitted. */
    public synchronized boolean await(long seq, Duration timeout) throws InterruptedException {
        if (!admits(seq)) {
            TimeUnit.NANOSECONDS.timedWait(this, timeout.toNanos());
        }
        return admits(seq);
    }

    private boolean admits(long seq) {
        return seq <= limitSeq || nanoTime.getAsLong() - deadlineNanos >= 0;
    }
}
