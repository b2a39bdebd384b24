package io.shareddb.engine.managed;

import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for work whose duration has no bound. Stateless. */
public final class Tasks {
    private Tasks() {}

    /**
     * Returns the result of a task that runs on another thread.
     *
     * @param whileWaiting called once per {@code interval}; an exception ends the wait, but not the task
     * @throws InterruptedIOException if the calling thread is interrupted
     */
    public static <T> T await(Future<T> result, Duration interval, EngineFiles.IoRunnable whileWaiting)
            throws IOException {
        while (true) {
            try {
                return result.get(interval.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                whileWaiting.run();
            } catch (ExecutionException e) {
                throw new IOException(FailureText.of(e.getCause()), e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the operation was cancelled");
            }
        }
    }
}
