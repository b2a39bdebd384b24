package io.shareddb.proxy.endpoint;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.shareddb.log.io.EventLoops;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the work of one connection after each event, never reentrantly, and tracks the one result that the work waits
 * for. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Each callback handles failures itself.
public final class Pump {
    private final EventLoop loop;
    private final Runnable work;
    private boolean running;
    private boolean requested;
    private @Nullable Future<?> waitTimer; // Identifies the current wait.

    public Pump(EventLoop loop, Runnable work) {
        this.loop = loop;
        this.work = work;
    }

    /** Runs the work now, or again after the current run. */
    public void run() {
        requested = true;
        if (running) {
            return;
        }
        running = true;
        try {
            while (requested) {
                requested = false;
                work.run();
            }
        } finally {
            running = false;
        }
    }

    /** Runs the work on the event loop. May be called from any thread. */
    public void runLater() {
        if (!loop.isShuttingDown()) {
            EventLoops.tryExecute(loop, this::run);
        }
    }

    public boolean isWaiting() {
        return waitTimer != null;
    }

    /**
     * Waits for {@code stage}, and then runs {@code action} and the work.
     *
     * @param action receives the result, which is empty after a failure or a timeout
     */
    public <T> void await(CompletionStage<T> stage, Duration timeout, Consumer<Optional<T>> action) {
        abandonWait();
        Future<?> timer =
                loop.schedule(() -> resume(action, Optional.empty()), timeout.toNanos(), TimeUnit.NANOSECONDS);
        waitTimer = timer;
        stage.whenCompleteAsync(
                (result, failure) -> {
                    if (timer.equals(waitTimer)) {
                        resume(action, Optional.ofNullable(result));
                    }
                },
                loop);
    }

    /** Waits for {@code delay}, and then runs the work. */
    public void pause(Duration delay) {
        await(new CompletableFuture<>(), delay, none -> {});
    }

    /** Ends the current wait without running its action. */
    public void abandonWait() {
        if (waitTimer != null) {
            waitTimer.cancel(false);
            waitTimer = null;
        }
    }

    private <T> void resume(Consumer<Optional<T>> action, Optional<T> result) {
        abandonWait();
        action.accept(result);
        run();
    }
}
