package io.shareddb.junit.internal;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Waits for conditions with a deadline. Stateless. */
public final class Poll {
    /** The pause between attempts doubles, so that polling does not starve the nodes during a long wait. */
    private static final Duration FIRST_PAUSE = Duration.ofMillis(10);

    private static final Duration MAX_PAUSE = Duration.ofMillis(160);

    private Poll() {}

    /**
     * Waits until {@code condition} is true. An exception from the condition counts as false.
     *
     * @throws AssertionError on timeout, with the exception of the last attempt as its cause
     */
    public static void until(String description, Duration timeout, Callable<Boolean> condition) {
        until(() -> description, timeout, condition);
    }

    /** Waits until {@code condition} is true, and computes the description only if the wait fails. */
    public static void until(Supplier<String> description, Duration timeout, Callable<Boolean> condition) {
        value(description, timeout, () -> condition.call() ? Optional.of(true) : Optional.empty());
    }

    /**
     * Polls {@code query} until it returns a value, and returns that value.
     *
     * @throws AssertionError on timeout or interruption
     */
    public static <T> T value(Supplier<String> description, Duration timeout, Callable<Optional<T>> query) {
        long deadline = System.nanoTime() + timeout.toNanos();
        long pauseNanos = FIRST_PAUSE.toNanos();
        Exception lastFailure = null;
        do {
            try {
                Optional<T> result = query.call();
                if (result.isPresent()) {
                    return result.get();
                }
                lastFailure = null;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError("interrupted while waiting: " + description.get(), e);
            } catch (Exception e) {
                lastFailure = e;
            }
            LockSupport.parkNanos(pauseNanos);
            pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE.toNanos());
        } while (System.nanoTime() < deadline && !Thread.currentThread().isInterrupted());
        throw new AssertionError(
                "condition not met within " + timeout.toMillis() + " ms: " + description.get(), lastFailure);
    }
}
