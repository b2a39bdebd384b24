package io.shareddb.log.io;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a background task periodically, and less often while the node is {@linkplain IdleDetector idle}. Two runs never
 * overlap. A failure that repeats is logged once, not at each attempt. Thread-safe.
 */
public final class RepeatedTask {
    private static final Logger log = LoggerFactory.getLogger(RepeatedTask.class);

    private final ScheduledExecutorService executor;
    private final IdleDetector idleDetector;
    private final Duration delay;
    private final String purpose;
    private final Action action;
    private final Runnable wake = this::wake; // One instance, so that the detector registers it only once.

    private String lastFailure = ""; // Needs no lock, because the runs do not overlap.
    private @Nullable Future<?> idleRun; // guarded by this; the pending run, if it has the idle delay
    private long nextRun; // guarded by this; identifies the only pending run that may start

    /** One run of the task, which may block. */
    @FunctionalInterface
    public interface Action {
        void run() throws IOException, InterruptedException;
    }

    private RepeatedTask(
            ScheduledExecutorService executor,
            IdleDetector idleDetector,
            Duration delay,
            String purpose,
            Action action) {
        this.executor = executor;
        this.idleDetector = idleDetector;
        this.delay = delay;
        this.purpose = purpose;
        this.action = action;
    }

    /**
     * Runs {@code action} now and then repeatedly, until {@code executor} is shut down.
     *
     * @param delay the pause between two runs while the node is active
     * @param purpose the words that follow "cannot" in the warning about a failure
     */
    public static void schedule(
            ScheduledExecutorService executor,
            IdleDetector idleDetector,
            Duration delay,
            String purpose,
            Action action) {
        new RepeatedTask(executor, idleDetector, delay, purpose, action).scheduleRun(Duration.ZERO, false);
    }

    private synchronized void scheduleRun(Duration after, boolean idle) {
        long number = ++nextRun;
        idleRun = null;
        try {
            Future<?> scheduled = executor.schedule(() -> run(number), after.toNanos(), TimeUnit.NANOSECONDS);
            idleRun = idle ? scheduled : null;
        } catch (RejectedExecutionException e) {
            log.debug("no longer trying to {}, because the executor is shut down", purpose);
        }
    }

    private synchronized void wake() {
        if (idleRun != null) {
            idleRun.cancel(false);
            scheduleRun(Duration.ZERO, false);
        }
    }

    private void run(long number) {
        synchronized (this) {
            if (number != nextRun || executor.isShutdown()) {
                return;
            }
            idleRun = null;
        }
        attempt();
        synchronized (this) {
            boolean idle = lastFailure.isEmpty() && idleDetector.trySleep(wake);
            scheduleRun(idle ? idleDetector.idleDelay() : delay, idle);
        }
    }

    private void attempt() {
        try {
            action.run();
            lastFailure = "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException e) {
            if (!executor.isShutdown() && !e.toString().equals(lastFailure)) {
                log.warn("cannot {}, will retry: {}", purpose, FailureText.of(e));
            }
            lastFailure = e.toString();
        }
    }
}
