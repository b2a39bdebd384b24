package io.shareddb.proxy.mysql.client;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The threads that read the log for a node's binlog readers. Nobody interrupts them. Thread-safe. */
public final class BinlogReaders {
    /** Each holds some entries of the log in a small heap. */
    public static final int MAX = 8;

    private final Semaphore free = new Semaphore(MAX);
    private final ThreadFactory threads = new DefaultThreadFactory("binlog-reader", true);
    private final Executor lookups =
            new ThreadPoolExecutor(0, 1, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(1000), threads);

    /** Runs {@code dump} on a thread of its own; false if there are too many. */
    public boolean start(Runnable dump) {
        if (!free.tryAcquire()) {
            return false;
        }
        threads.newThread(() -> {
                    try {
                        dump.run();
                    } finally {
                        free.release();
                    }
                })
                .start();
        return true;
    }

    /** For short questions to the log. */
    public Executor lookups() {
        return lookups;
    }
}
