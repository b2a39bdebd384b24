package io.shareddb.api.peer;

import io.shareddb.cluster.peer.PeerReport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads the lines that a peer's {@link ReportStreams} sends, and detects when they stop. Thread-safe. */
final class ReportWatch implements Flow.Subscriber<String> {
    /** The delay of a second check after a timeout. If this process was paused, the lines may still be unread. */
    private static final Duration RECHECK_DELAY = Duration.ofMillis(500);

    private final Function<String, PeerReport> parser;
    private final Predicate<PeerReport> listener;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile @Nullable PeerReport lastReport;
    private volatile boolean responseComplete;
    private volatile long lastLineNanos = System.nanoTime();

    /** @param listener receives the current report for each line, and returns false to end the watch */
    ReportWatch(Function<String, PeerReport> parser, Predicate<PeerReport> listener) {
        this.parser = parser;
        this.listener = listener;
    }

    /** Returns the outcome of the watch. Completing it ends the watch. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    /** Returns whether the peer has completed its response, so that the connection can be reused. */
    boolean isResponseComplete() {
        return responseComplete;
    }

    boolean hasReceivedReport() {
        return lastReport != null;
    }

    /** Fails the watch with {@code failure} once no line has arrived for {@code timeout} plus half a second. */
    void failWhenSilent(Duration timeout, ScheduledExecutorService timer, Supplier<RuntimeException> failure) {
        long sinceNanos = lastLineNanos;
        long remainingNanos = sinceNanos + timeout.toNanos() - System.nanoTime();
        boolean expired = remainingNanos <= 0;
        Runnable check = () -> {
            if (expired && lastLineNanos == sinceNanos) {
                ended.completeExceptionally(failure.get());
            } else if (!ended.isDone()) {
                failWhenSilent(timeout, timer, failure);
            }
        };
        try {
            var unused =
                    timer.schedule(check, expired ? RECHECK_DELAY.toNanos() : remainingNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) { // The client is closed.
            ended.complete(null);
        }
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {

        subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(String line) {
        if (ended.isDone()) {
            return;
        }
        lastLineNanos = System.nanoTime();
        try {
            PeerReport report = line.isEmpty() ? lastReport : parser.apply(line);
            lastReport = report;
            if (report != null && !listener.test(report)) {
                ended.complete(null);
            }
        } catch (RuntimeException e) {
            ended.completeExceptionally(e);
        }
    }

    @Override
    public void onError(Throwable failure) {
        // The response reports the same failure.
    }

    @Override
    public void onComplete() {
        responseComplete = true;
        if (hasReceivedReport()) {
            ended.complete(null);
        }
    }
}
