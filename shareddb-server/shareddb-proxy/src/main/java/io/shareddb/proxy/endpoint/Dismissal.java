package io.shareddb.proxy.endpoint;

import io.netty.channel.EventLoop;
import io.shareddb.proxy.stats.SessionActivity;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Ends the sessions of a node that stops. A session ends when its pool validates it, or is sure to do so before the
 * next use, because the application then sees no error. Other sessions end later, between transactions. Thread-safe.
 */
public final class Dismissal {
    private static final long POLL_MILLIS = 50;

    /** HikariCP validates a connection that has been idle for 500 ms. */
    private static final long IDLE_MILLIS = 1_000;

    private enum Stage {
        NONE,
        AT_VALIDATION,
        AT_NEXT_WORK
    }

    private volatile Stage stage = Stage.NONE;

    /** Returns whether a client's session without a transaction must end instead of running its next command. */
    public boolean refuses(boolean isValidation) {
        return stage == Stage.AT_NEXT_WORK || (stage == Stage.AT_VALIDATION && isValidation);
    }

    /** Allows {@code wait} for each stage, and completes earlier if no client is left. */
    CompletionStage<Void> start(Duration wait, SessionTable<?> sessions, EventLoop loop) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        long startNanos = System.nanoTime();
        Runnable poll = () -> {
            long elapsedNanos = System.nanoTime() - startNanos;
            stage = elapsedNanos < wait.toNanos() ? Stage.AT_VALIDATION : Stage.AT_NEXT_WORK;
            if (sessions.clientCount() == 0 || elapsedNanos > 2 * wait.toNanos()) {
                done.complete(null);
            } else {
                sessions.forEach(Dismissal::endIfIdle);
            }
        };
        Future<?> polling = loop.scheduleWithFixedDelay(poll, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
        return done.thenRun(() -> polling.cancel(false));
    }

    private static void endIfIdle(ManagedSession session) {
        session.activity()
                .filter(activity -> activity.phase() == SessionActivity.Phase.IDLE && activity.millis() > IDLE_MILLIS)
                .filter(activity -> activity.transactionMillis() < 0)
                .ifPresent(idle -> session.shutDown());
    }
}
