package io.shareddb.engine.history;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the calling thread to 2% of a core while the log is growing, and to half a core otherwise. Throws
 * {@link CancellationException} when the node stops. Not thread-safe.
 */
final class Throttle implements Runnable {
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
