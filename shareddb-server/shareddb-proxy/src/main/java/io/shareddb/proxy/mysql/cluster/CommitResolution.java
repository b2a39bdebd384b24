package io.shareddb.proxy.mysql.cluster;

import io.netty.channel.EventLoop;
import io.shareddb.log.position.TransactionId;
import io.shareddb.proxy.CommitGate;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Determines the outcome of a commit whose OK was still held when its epoch ended. The outcome is certain once the log
 * contains the transaction, or once a later epoch has decided without it. In the second case, every node discards the
 * transaction. Event loop only.
 */
public final class CommitResolution {
    private static final long POLL_MILLIS = 20;

    private final CommitGate gate;
    private final EventLoop loop;
    private final TransactionId gtid;
    private final long epoch;
    private final long deadlineNanos;
    private final Consumer<Result> callback;

    /** The outcome of the commit according to the log. */
    public enum Result {
        COMMITTED,
        /** The transaction is not in the history and never will be. */
        DROPPED,
        /** No later epoch decided the transaction before the timeout. */
        UNKNOWN
    }

    /**
     * Creates a resolution, which {@link #poll} starts.
     *
     * @param epoch the epoch in which the engine reported {@code gtid}
     * @param callback receives the result once, on {@code loop}
     */
    public CommitResolution(
            CommitGate gate,
            EventLoop loop,
            TransactionId gtid,
            long epoch,
            Duration timeout,
            Consumer<Result> callback) {
        this.gate = gate;
        this.loop = loop;
        this.gtid = gtid;
        this.epoch = epoch;
        this.deadlineNanos = System.nanoTime() + timeout.toNanos();
        this.callback = callback;
    }

    /** Checks the outcome now, and polls until there is a result. */
    @SuppressWarnings("FutureReturnValueIgnored") // The event loop runs as long as the session.
    public void poll() {
        long decidingEpoch = gate.decidingEpoch(); // Read the epoch first, so that a negative isCommitted is final.
        if (gate.isCommitted(gtid)) {
            callback.accept(Result.COMMITTED);
        } else if (decidingEpoch > epoch) {
            callback.accept(Result.DROPPED);
        } else if (System.nanoTime() - deadlineNanos >= 0) {
            callback.accept(Result.UNKNOWN);
        } else {
            loop.schedule(this::poll, POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
