package io.shareddb.log.history;

import io.shareddb.log.ReadDemand;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Tracks the demand of this node's readers, and passes it on to the log and to waiting threads. Thread-safe. */
final class Expediter {
    private static final long RENEWAL_NANOS = ReadDemand.WAITING.period().toNanos() / 4;

    private final Consumer<ReadDemand> expediteLog;
    private final ReadDemand.Tracker demands = new ReadDemand.Tracker(System.nanoTime());

    Expediter(Consumer<ReadDemand> expediteLog) {
        this.expediteLog = expediteLog;
    }

    /** Starts or renews the period of {@code demand}. Most calls only read the clock. */
    void request(ReadDemand demand) {
        long now = System.nanoTime();
        if (demands.ageNanos(demand, now) >= RENEWAL_NANOS) {
            synchronized (this) {
                demands.record(demand, now);
                notifyAll();
            }
            expediteLog.accept(demand);
        }
    }

    Duration batchInterval() {
        return demands.batchInterval(System.nanoTime());
    }

    /** Waits until {@code timeout} has elapsed, but no longer than the demand allows, which may rise meanwhile. */
    synchronized void await(Duration timeout) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            long now = System.nanoTime();
            long limitNanos =
                    Math.min(timeout.toNanos(), demands.batchInterval(now).toNanos());
            long remainingNanos = startNanos + limitNanos - now;
            if (remainingNanos <= 0) {
                return;
            }
            TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
        }
    }
}
