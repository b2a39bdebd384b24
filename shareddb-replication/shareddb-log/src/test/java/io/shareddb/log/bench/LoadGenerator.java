package io.shareddb.log.bench;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Keeps a fixed number of operations in flight from one thread, and records their latencies. */
final class LoadGenerator {
    /** Starts one operation. */
    interface Operation {
        /** Starts the operation, which must run {@code onComplete} exactly once, on any thread. */
        void start(Runnable onComplete);
    }

    /** The measured throughput and latencies. Latencies are in microseconds. */
    record Result(double perSecond, Histogram latency) {}

    private LoadGenerator() {}

    static Result run(int outstanding, int seconds, Operation operation) throws InterruptedException {
        Histogram latency = new ConcurrentHistogram(TimeUnit.MINUTES.toMicros(1), 3);
        Semaphore permits = new Semaphore(outstanding);
        long start = System.nanoTime();
        long end = start + TimeUnit.SECONDS.toNanos(seconds);
        while (System.nanoTime() < end) {
            permits.acquire();
            long begin = System.nanoTime();
            operation.start(() -> {
                latency.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - begin));
                permits.release();
            });
        }
        permits.acquire(outstanding);
        double elapsedSeconds = (System.nanoTime() - start) / 1e9;
        return new Result(latency.getTotalCount() / elapsedSeconds, latency);
    }
}
