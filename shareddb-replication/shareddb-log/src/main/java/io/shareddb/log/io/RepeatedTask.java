package io.shareddb.log.io;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Background work that is tried again and again. It warns of a failure once, not at each attempt. */
public final class RepeatedTask {
    private static final Logger log = LoggerFactory.getLogger(RepeatedTask.class);

    private final ScheduledExecutorService executor;
    private final String purpose;
    private final Work work;
    private String lastFailure = ""; // the executor orders the attempts

    /** One attempt; may block. */
    @FunctionalInterface
    public interface Work {
        void run() throws IOException, InterruptedException;
    }

    private RepeatedTask(ScheduledExecutorService executor, String purpose, Work work) {
        this.executor = executor;
        this.purpose = purpose;
        this.work = work;
    }

    /**
     * Runs {@code work} after each {@code pause} until {@code executor} is shut down.
     *
     * @param purpose follows "cannot" in the warning
     */
    public static void schedule(ScheduledExecutorService executor, Duration pause, String purpose, Work work) {
        RepeatedTask task = new RepeatedTask(executor, purpose, work);
        var unused =
                executor.scheduleWithFixedDelay(task::attempt, pause.toNanos(), pause.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void attempt() {
        try {
            work.run();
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
