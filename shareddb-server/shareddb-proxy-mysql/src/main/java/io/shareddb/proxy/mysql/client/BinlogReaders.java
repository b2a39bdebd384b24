package io.shareddb.proxy.mysql.client;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.shareddb.log.io.WorkerPools;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;

/** The threads that read the Raft log for a node's binlog readers. They are never interrupted. Thread-safe. */
public final class BinlogReaders {
    /** The maximum number of readers. Each one holds several log entries in memory, and the heap is small. */
    public static final int MAX_READERS = 8;

    private final Semaphore permits = new Semaphore(MAX_READERS);
    private final ThreadFactory threadFactory = new DefaultThreadFactory("binlog-reader", true);
    private final Executor lookups = WorkerPools.create(1, 1000, threadFactory);

    /** Runs {@code dump} on a new thread. Returns false if the maximum number of readers is already running. */
    public boolean start(Runnable dump) {
        if (!permits.tryAcquire()) {
            return false;
        }
        threadFactory
                .newThread(() -> {
                    try {
                        dump.run();
                    } finally {
                        permits.release();
                    }
                })
                .start();
        return true;
    }

    /** Returns the executor for short lookups in the log. */
    public Executor lookups() {
        return lookups;
    }
}
