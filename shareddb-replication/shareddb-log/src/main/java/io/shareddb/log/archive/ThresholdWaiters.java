package io.shareddb.log.archive;

import java.util.Comparator;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Futures that complete when a growing number reaches their value. Thread-safe; one thread calls {@link #reached}. */
final class ThresholdWaiters {
    private record Waiter(long threshold, long number, CompletableFuture<Void> future) {}

    /** Guarded by this. {@link #lowest} tells without the lock whether a waiter is due. */
    private final TreeSet<Waiter> waiters =
            new TreeSet<>(Comparator.comparingLong(Waiter::threshold).thenComparingLong(Waiter::number));

    private long added; // guarded by this
    private volatile long lowest = Long.MAX_VALUE;
    private volatile long value;

    /** Returns a future that a caller cancels when it stops waiting, which frees the entry. */
    CompletableFuture<Void> whenReached(long threshold) {
        CompletableFuture<Void> future = new CompletableFuture<>();
        Waiter waiter = add(threshold, future);
        var unused = future.whenComplete((reached, failure) -> remove(waiter));
        if (value >= threshold) {
            future.complete(null); // the value arrived while the waiter was added
        }
        return future;
    }

    private synchronized Waiter add(long threshold, CompletableFuture<Void> future) {
        Waiter waiter = new Waiter(threshold, added++, future);
        waiters.add(waiter);
        lowest = Math.min(lowest, threshold);
        return waiter;
    }

    private synchronized void remove(Waiter waiter) {
        waiters.remove(waiter);
        lowest = waiters.isEmpty() ? Long.MAX_VALUE : waiters.first().threshold();
    }

    void reached(long newValue) {
        value = newValue;
        while (lowest <= newValue) {
            takeDue(newValue).ifPresent(waiter -> waiter.future().complete(null));
        }
    }

    private synchronized Optional<Waiter> takeDue(long limit) {
        Optional<Waiter> due = waiters.stream().findFirst().filter(first -> first.threshold() <= limit);
        due.ifPresent(this::remove);
        return due;
    }

    synchronized int size() {
        return waiters.size();
    }
}
