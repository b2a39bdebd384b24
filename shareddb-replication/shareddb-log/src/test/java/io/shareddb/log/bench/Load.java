package io.shareddb.log.bench;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Keeps a fixed number of operations in flight from one thread, and records their latencies. */
final class Load {
    /** Starts one operation. */
    interface Operation {
        /** Starts the operation, which must run {@code done} exactly once, on any thread. */
        void start(Runnable done);
    }

    /** The measured throughput and latencies. Latencies are in microseconds. */
    record Result(double perSecond, Histogram latency) {}

    private Load() {}

    static Result run(int outstanding, int seconds, Operation operation) throws InterruptedException {
        Histogram latency = new ConcurrentHistogram(TimeUnit.MINUTES.toMicros(1), 3);
        Semaphore free = new Semaphore(outstanding);
        long start = System.nanoTime();
        long end = start + TimeUnit.SECONDS.toNanos(seconds);
        while (System.nanoTime() < end) {
            free.acquire();
            long begin = System.nanoTime();
            operation.start(() -> {
                latency.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - begin));
                free.release();
            });
        }
        free.acquire(outstanding);
        double elapsed = (System.nanoTime() - start) / 1e9;
        return new Result(latency.getTotalCount() / elapsed, latency);
    }
}
