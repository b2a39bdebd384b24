package io.shareddb.engine.history.outcome;

import io.shareddb.log.history.LogHistory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that has a commit token and may still reach the log. Thread-safe: its lock decides the race between the
 * session that commits it and a client that requests its outcome.
 */
public final class TrackedTransaction {
    private final TransactionToken token;
    private final LogHistory history;
    private final Consumer<TrackedTransaction> rollBack;
    private final Runnable untrack;
    private boolean ended;
    private @Nullable EpochGeneration commitGeneration;

    TrackedTransaction(
            TransactionToken token, LogHistory history, Consumer<TrackedTransaction> rollBack, Runnable untrack) {
        this.token = token;
        this.history = history;
        this.rollBack = rollBack;
        this.untrack = untrack;
    }

    public TransactionToken token() {
        return token;
    }

    /**
     * Starts the commit, and returns whether {@code COMMIT} may be sent. Returns false if the transaction has been
     * reported as rolled back.
     */
    public synchronized boolean beginCommit() {
        if (!ended) {
            commitGeneration = EpochGeneration.current(history);
        }
        return !ended;
    }

    /** Returns whether {@code COMMIT} was sent and its result is still unknown. */
    public synchronized boolean isCommitting() {
        return commitGeneration != null;
    }

    /**
     * Records the response to the {@code COMMIT}: either the engine rejected it, or the log already contains the
     * committed changes.
     */
    public synchronized void onCommitResponse() {
        commitGeneration = null;
    }

    /**
     * Records that the session will not commit the transaction. If a {@code COMMIT} is still unanswered, the outcome
     * stays undecided.
     */
    public synchronized void release() {
        if (commitGeneration == null) {
            ended = true;
            untrack.run();
        }
    }

    /** Prevents the transaction from reaching the log from now on. Returns false if its {@code COMMIT} is in flight. */
    synchronized boolean revoke() {
        if (commitGeneration == null && !ended) {
            release();
            rollBack.accept(this);
        }
        return ended;
    }

    /**
     * Ends the transaction if its {@code COMMIT} was sent before the generation {@code writableGeneration}, provided
     * that this generation accepts writes and is still the latest.
     */
    synchronized void expire(EpochGeneration writableGeneration) {
        if (commitGeneration != null
                && !commitGeneration.equals(writableGeneration)
                && writableGeneration.equals(EpochGeneration.current(history))) {
            commitGeneration = null;
            release();
        }
    }
}
