package io.shareddb.proxy.mysql.execution;

import io.netty.channel.EventLoop;
import io.shareddb.protocol.packet.ErrPacket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The result of one of the {@link ExecutionSteps}. A step never calls back. If it has to wait, it returns a stage, in
 * which each path must compute one {@link Outcome}.
 */
sealed interface StepResult {
    StepResult NEXT = new Next();
    StepResult WAIT = new Wait();
    Outcome RESTART = new Restart();

    /** The step has nothing left to do, so the next one runs. */
    record Next() implements StepResult {}

    /** No backend can take the command now. The steps start again after a change of role or the next poll. */
    record Wait() implements StepResult {}

    /**
     * The step has begun its work. No other step of the session runs until that has ended.
     *
     * @param outcome completes on the session's event loop; its failure closes the session
     */
    record Pending(CompletionStage<Outcome> outcome) implements StepResult {}

    /**
     * The end of a step's work. {@link Next} is no outcome, because the node's role may have changed meanwhile. An
     * outcome is dropped if its command has been killed or has timed out.
     */
    sealed interface Outcome extends StepResult {}

    /** The steps start again with the first one. */
    record Restart() implements Outcome {}

    /** The command fails without having been sent. */
    record Fail(ErrPacket error) implements Outcome {}

    /** The steps are over. {@code action} sends the command, answers it or suspends it. */
    record End(Runnable action) implements Outcome {}

    /** Restarts the steps after {@code work}, which must complete on the session's event loop. */
    static Pending restartAfter(CompletionStage<?> work) {
        return new Pending(work.thenApply(done -> RESTART));
    }

    /** Restarts the steps after {@code work}, which may complete on any thread. */
    static Pending restartAfter(CompletionStage<?> work, EventLoop loop) {
        return new Pending(work.thenApplyAsync(done -> RESTART, loop));
    }

    /** Returns a future that completes with {@link #RESTART} after {@code delay}. Its owner may complete it sooner. */
    static CompletableFuture<Outcome> delayedRestart(Duration delay, EventLoop loop) {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        var timer = loop.schedule(() -> outcome.complete(RESTART), delay.toNanos(), TimeUnit.NANOSECONDS);
        var _ = outcome.thenRun(() -> timer.cancel(false));
        return outcome;
    }

    /** Returns a stage for an outcome that is known at once. */
    static CompletionStage<Outcome> completed(Outcome outcome) {
        return CompletableFuture.completedFuture(outcome);
    }
}
