package io.shareddb.log.io;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a background task periodically. A failure that repeats is logged once, not at each attempt. */
public final class RepeatedTask {
    private static final Logger log = LoggerFactory.getLogger(RepeatedTask.class);

    private final ScheduledExecutorService executor;
    private final String purpose;
    private final Action action;
    private String lastFailure = ""; // Needs no lock: the executor serializes the attempts.

    /** One run of the task, which may block. */
    @FunctionalInterface
    public interface Action {
        void run() throws IOException, InterruptedException;
    }

    private RepeatedTask(ScheduledExecutorService executor, String purpose, Action action) {
        this.executor = executor;
        this.purpose = purpose;
        this.action = action;
    }

    /**
     * Runs {@code action} repeatedly, waiting {@code delay} before each run, until {@code executor} is shut down.
     *
     * @param purpose the words that follow "cannot" in the warning about a failure
     */
    public static void schedule(ScheduledExecutorService executor, Duration delay, String purpose, Action action) {
        RepeatedTask task = new RepeatedTask(executor, purpose, action);
        var unused =
                executor.scheduleWithFixedDelay(task::attempt, delay.toNanos(), delay.toNanos(), TimeUnit.NANOSECONDS);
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
