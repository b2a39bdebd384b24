package io.shareddb.log.history;

import java.util.Comparator;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * A set of futures that complete when an increasing value reaches their thresholds. Thread-safe, but only one thread
 * may call {@link #advanceTo}.
 */
final class ThresholdWaiters {
    private record Waiter(long threshold, long id, CompletableFuture<Void> future) {}

    /** Guarded by this. {@link #lowestThreshold} allows a lock-free check for whether any waiter is due. */
    private final TreeSet<Waiter> waiters =
            new TreeSet<>(Comparator.comparingLong(Waiter::threshold).thenComparingLong(Waiter::id));

    private long nextWaiterId; // Guarded by this.
    private volatile long lowestThreshold = Long.MAX_VALUE;
    private volatile long value;

    /**
     * Returns a future that completes when the value reaches {@code threshold}. A caller that stops waiting should
     * cancel the future, which removes the waiter.
     */
    CompletableFuture<Void> whenReached(long threshold) {
        CompletableFuture<Void> future = new CompletableFuture<>();
        Waiter waiter = add(threshold, future);
        var _ = future.whenComplete((reached, failure) -> remove(waiter));
        if (value >= threshold) {
            future.complete(null); // The value may have reached the threshold while the waiter was being added.
        }
        return future;
    }

    private synchronized Waiter add(long threshold, CompletableFuture<Void> future) {
        Waiter waiter = new Waiter(threshold, nextWaiterId++, future);
        waiters.add(waiter);
        lowestThreshold = Math.min(lowestThreshold, threshold);
        return waiter;
    }

    private synchronized void remove(Waiter waiter) {
        waiters.remove(waiter);
        lowestThreshold = waiters.isEmpty() ? Long.MAX_VALUE : waiters.first().threshold();
    }

    void advanceTo(long newValue) {
        value = newValue;
        while (lowestThreshold <= newValue) {
            pollDue(newValue).ifPresent(waiter -> waiter.future().complete(null));
        }
    }

    private synchronized Optional<Waiter> pollDue(long limit) {
        Optional<Waiter> due = waiters.stream().findFirst().filter(first -> first.threshold() <= limit);
        due.ifPresent(this::remove);
        return due;
    }

    synchronized int size() {
        return waiters.size();
    }
}
