package io.shareddb.cluster.role;

import io.shareddb.cluster.role.loop.RoleExecutor;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A role executor with a manual clock. All tasks run on the test's thread. */
final class ManualRoleExecutor implements RoleExecutor {
    private record Task(long dueNanos, long sequence, Runnable action) {}

    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::dueNanos).thenComparingLong(Task::sequence));
    private long nowNanos = 1_000_000_000L;
    private long nextSequence;

    /** The number of tasks and jobs that were scheduled with a delay. */
    int timerCount;

    /** The time that passes before each blocking job runs. */
    Duration jobDelay = Duration.ZERO;

    @Override
    public void execute(Runnable task) {
        tasks.add(new Task(nowNanos, nextSequence++, task));
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        timerCount += delay.isZero() ? 0 : 1;
        tasks.add(new Task(nowNanos + delay.toNanos(), nextSequence++, task));
    }

    @Override
    public <T> void runBlocking(Callable<T> job, BiConsumer<@Nullable T, @Nullable Throwable> callback) {
        schedule(jobDelay, () -> {
            T result;
            try {
                result = job.call();
            } catch (Exception e) {
                execute(() -> callback.accept(null, e));
                return;
            }
            execute(() -> callback.accept(result, null));
        });
    }

    /** Advances the clock without running tasks, as if this thread had blocked for {@code time}. */
    void simulateBlocking(Duration time) {
        nowNanos += time.toNanos();
    }

    /** Advances the clock by {@code time} and runs the tasks that become due. */
    void advance(Duration time) {
        advanceUntil(() -> false, time);
    }

    /**
     * Advances the clock and runs due tasks until {@code condition} holds.
     *
     * @return whether the condition held within {@code timeout}
     */
    boolean advanceUntil(BooleanSupplier condition, Duration timeout) {
        long deadlineNanos = nowNanos + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            Task next = tasks.peek();
            if (next == null || next.dueNanos() > deadlineNanos) {
                nowNanos = deadlineNanos;
                return condition.getAsBoolean();
            }
            tasks.remove();
            nowNanos = Math.max(nowNanos, next.dueNanos());
            next.action().run();
        }
        return true;
    }

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    @Override
    public void close() {
        tasks.clear();
    }
}
