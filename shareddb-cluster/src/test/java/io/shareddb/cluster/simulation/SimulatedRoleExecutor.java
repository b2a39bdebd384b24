package io.shareddb.cluster.simulation;

import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.log.simulation.VirtualTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A role executor on virtual time. Tasks run one at a time and may block. Each task starts after a random delay, which
 * is occasionally a long stall.
 */
final class SimulatedRoleExecutor implements RoleExecutor {
    private static final int TASKS_PER_STALL = 2_000;

    private final SimulatedProcess process;
    private final VirtualTime time;
    private final Random random;
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private boolean running;
    private boolean closed;

    SimulatedRoleExecutor(SimulatedProcess process, VirtualTime time, Random random) {
        this.process = process;
        this.time = time;
        this.random = random;
    }

    private Duration randomDelay() {
        return random.nextInt(TASKS_PER_STALL) == 0
                ? Duration.ofMillis(random.nextInt(1_500))
                : Duration.ofNanos(random.nextInt(100_000));
    }

    @Override
    public void execute(Runnable task) {
        if (closed) {
            return;
        }
        tasks.add(task);
        if (!running) {
            running = true;
            process.schedule(randomDelay(), this::runNext);
        }
    }

    private void runNext() {
        Runnable task = tasks.poll();
        if (task != null) {
            task.run();
        }
        if (tasks.isEmpty()) {
            running = false;
        } else {
            process.schedule(randomDelay(), this::runNext);
        }
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        process.schedule(delay, () -> execute(task));
    }

    @Override
    public <T> void runBlocking(Callable<T> job, BiConsumer<@Nullable T, @Nullable Throwable> callback) {
        process.schedule(randomDelay(), () -> {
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

    @Override
    public long nanoTime() {
        return time.nanos();
    }

    @Override
    public void close() {
        closed = true;
        tasks.clear();
    }
}
