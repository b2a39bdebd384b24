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
    public static void until(String what, Duration limit, Callable<Boolean> condition) {
        until(() -> what, limit, condition);
    }

    /** Waits until {@code condition} is true, and computes the description only if the wait fails. */
    public static void until(Supplier<String> what, Duration limit, Callable<Boolean> condition) {
        value(what, limit, () -> condition.call() ? Optional.of(true) : Optional.empty());
    }

    /**
     * Polls {@code question} until it returns a value, and returns that value.
     *
     * @throws AssertionError on timeout or interruption
     */
    public static <T> T value(Supplier<String> what, Duration limit, Callable<Optional<T>> question) {
        long deadline = System.nanoTime() + limit.toNanos();
        long pause = FIRST_PAUSE.toNanos();
        Exception last = null;
        do {
            try {
                Optional<T> answer = question.call();
                if (answer.isPresent()) {
                    return answer.get();
                }
                last = null;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError("interrupted while waiting: " + what.get(), e);
            } catch (Exception e) {
                last = e;
            }
            LockSupport.parkNanos(pause);
            pause = Math.min(2 * pause, MAX_PAUSE.toNanos());
        } while (System.nanoTime() < deadline && !Thread.currentThread().isInterrupted());
        throw new AssertionError("not within " + limit.toMillis() + " ms: " + what.get(), last);
    }
}
