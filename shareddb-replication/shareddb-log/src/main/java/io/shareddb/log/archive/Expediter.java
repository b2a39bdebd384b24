package io.shareddb.log.archive;

import io.shareddb.log.ReplicatedLog;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Tracks whether a read has recently waited for commits on this node, which suspends all batching. Thread-safe. */
final class Expediter {
    private static final long PERIOD_NANOS = ReplicatedLog.EXPEDITE_PERIOD.toNanos();
    private static final long RENEWAL_NANOS = PERIOD_NANOS / 4;

    private final Runnable expediteLog;
    private volatile long requestedNanos = System.nanoTime() - PERIOD_NANOS;

    Expediter(Runnable expediteLog) {
        this.expediteLog = expediteLog;
    }

    /** Starts or renews the period without batching. Most calls only read the clock. */
    void request() {
        long now = System.nanoTime();
        if (now - requestedNanos >= RENEWAL_NANOS) {
            synchronized (this) {
                requestedNanos = now;
                notifyAll();
            }
            expediteLog.run();
        }
    }

    /** Waits until {@code timeout} has elapsed or a request arrives. Does not wait while a request is in effect. */
    synchronized void await(Duration timeout) throws InterruptedException {
        long requestedBefore = requestedNanos;
        long now = System.nanoTime();
        long deadline = now - requestedBefore < PERIOD_NANOS ? now : now + timeout.toNanos();
        for (; deadline - now > 0 && requestedNanos == requestedBefore; now = System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - now);
        }
    }
}
