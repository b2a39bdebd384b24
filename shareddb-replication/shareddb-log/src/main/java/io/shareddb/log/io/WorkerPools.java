package io.shareddb.log.io;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates executors for occasional blocking work. Their threads end after ten idle seconds. */
public final class WorkerPools {
    /** The queue length for callers that limit their tasks in another way. */
    public static final int UNBOUNDED = Integer.MAX_VALUE;

    private WorkerPools() {}

    /**
     * Creates an executor that rejects a task while its threads are busy and its queue is full.
     *
     * @param maxQueued the number of tasks that may wait for a thread, at least 1
     */
    public static ThreadPoolExecutor create(int threads, int maxQueued, ThreadFactory factory) {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                threads, threads, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(maxQueued), factory);
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /** Creates such an executor with Netty's daemon threads, whose names start with {@code name}. */
    public static ThreadPoolExecutor create(int threads, int maxQueued, String name) {
        return create(threads, maxQueued, new DefaultThreadFactory(name, true));
    }
}
