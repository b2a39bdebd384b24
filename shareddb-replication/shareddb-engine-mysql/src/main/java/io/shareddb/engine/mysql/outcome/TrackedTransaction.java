package io.shareddb.engine.mysql.outcome;

import io.shareddb.log.archive.LogArchive;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that has a commit token and may still reach the log. Thread-safe: its lock decides the race between the
 * session that commits it and a client that requests its outcome.
 */
public final class TrackedTransaction {
    private final TransactionToken token;
    private final LogArchive archive;
    private final Consumer<TrackedTransaction> rollBack;
    private final Runnable forget;
    private boolean ended;
    private @Nullable Opening committingIn;

    TrackedTransaction(
            TransactionToken token, LogArchive archive, Consumer<TrackedTransaction> rollBack, Runnable forget) {
        this.token = token;
        this.archive = archive;
        this.rollBack = rollBack;
        this.forget = forget;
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
            committingIn = Opening.now(archive);
        }
        return !ended;
    }

    /** Returns whether {@code COMMIT} was sent and its result is still unknown. */
    public synchronized boolean isCommitting() {
        return committingIn != null;
    }

    /**
     * Records that the engine has rejected the {@code COMMIT}, or that the log contains everything that it committed.
     */
    public synchronized void commitAnswered() {
        committingIn = null;
    }

    /**
     * Records that the session will not commit the transaction. If a {@code COMMIT} is still unanswered, the outcome
     * stays undecided.
     */
    public synchronized void release() {
        if (committingIn == null) {
            ended = true;
            forget.run();
        }
    }

    /** Prevents the transaction from reaching the log from now on. Returns false if its {@code COMMIT} is in flight. */
    synchronized boolean revoke() {
        if (committingIn == null && !ended) {
            release();
            rollBack.accept(this);
        }
        return ended;
    }

    /**
     * Ends the transaction if its {@code COMMIT} was sent before the generation {@code writable}, provided that this
     * generation accepts writes and is still the latest.
     */
    synchronized void expire(Opening writable) {
        if (committingIn != null && !committingIn.equals(writable) && writable.equals(Opening.now(archive))) {
            committingIn = null;
            release();
        }
    }
}
