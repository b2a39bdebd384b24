package io.shareddb.cluster.role.loop;

import io.shareddb.log.io.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A role executor with a dedicated role thread and the system clock. Threads for blocking jobs are created on demand.
 * Thread-safe.
 */
public final class SingleThreadRoleExecutor implements RoleExecutor {
    private static final Logger log = LoggerFactory.getLogger(SingleThreadRoleExecutor.class);

    private final ScheduledThreadPoolExecutor roleThread;
    private final ExecutorService jobThreads;

    /**
     * Creates an executor whose threads start on first use.
     *
     * @param name the name of the node, used in the thread names
     */
    public SingleThreadRoleExecutor(String name) {
        roleThread = new ScheduledThreadPoolExecutor(1, DaemonThreads.factory(name + "-role"));
        roleThread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        roleThread.setRemoveOnCancelPolicy(true);
        jobThreads = new ThreadPoolExecutor(
                0, 5, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), DaemonThreads.factory(name + "-role-job"));
    }

    @Override
    public void execute(Runnable task) {
        try {
            roleThread.execute(withErrorLogging(task));
        } catch (RejectedExecutionException e) {
            log.debug("dropped a role task, because the executor is closed");
        }
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        try {
            var _ = roleThread.schedule(withErrorLogging(task), delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            log.debug("dropped a role task, because the executor is closed");
        }
    }

    @Override
    public <T> void runBlocking(Callable<T> job, BiConsumer<@Nullable T, @Nullable Throwable> callback) {
        try {
            jobThreads.execute(() -> {
                try {
                    T result = job.call();
                    execute(() -> callback.accept(result, null));
                } catch (Throwable failure) { // The role must be notified of every failure, including errors.
                    execute(() -> callback.accept(null, failure));
                }
            });
        } catch (RejectedExecutionException e) {
            execute(() -> callback.accept(null, e));
        }
    }

    private static Runnable withErrorLogging(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                log.error("a role task failed; continuing with the next task", e);
            }
        };
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void close() {
        roleThread.shutdown();
        jobThreads.shutdownNow();
    }
}
