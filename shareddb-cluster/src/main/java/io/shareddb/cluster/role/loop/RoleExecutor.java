package io.shareddb.cluster.role.loop;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs all role changes of a node on one thread, the role thread, and runs blocking jobs on other threads. Thread-safe.
 */
public interface RoleExecutor extends AutoCloseable {
    /** Runs {@code task} on the role thread, after all previously submitted tasks. */
    void execute(Runnable task);

    /** Runs {@code task} on the role thread after {@code delay}. */
    void schedule(Duration delay, Runnable task);

    /**
     * Runs {@code job} on another thread, then passes its result or failure to {@code callback} on the role thread.
     *
     * @param job may block for a long time; {@link #close} interrupts it
     */
    <T> void runBlocking(Callable<T> job, BiConsumer<@Nullable T, @Nullable Throwable> callback);

    /** Returns the monotonic time in nanoseconds. */
    long nanoTime();

    /** Shuts down the threads and drops tasks that have not started. */
    @Override
    void close();
}
