package io.shareddb.engine.mysql.outcome;

import io.shareddb.log.archive.LogArchive;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A transaction with a token that may still enter the log. Thread-safe: its lock decides between the session that
 * commits it and whoever asks for its outcome.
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

    /** Whether {@code COMMIT} may be sent. It may not if somebody was told that the transaction is rolled back. */
    public synchronized boolean beginCommit() {
        if (!ended) {
            committingIn = Opening.now(archive);
        }
        return !ended;
    }

    /** Whether {@code COMMIT} was sent, and what it did is not known. */
    public synchronized boolean isCommitting() {
        return committingIn != null;
    }

    /** The engine has refused the {@code COMMIT}, or the log has all that it committed. */
    public synchronized void commitAnswered() {
        committingIn = null;
    }

    /** Its session will not commit it. With an unanswered {@code COMMIT}, it stays undecided. */
    public synchronized void release() {
        if (committingIn == null) {
            ended = true;
            forget.run();
        }
    }

    /** Makes sure that it does not enter the log from now on; false if its {@code COMMIT} is under way. */
    synchronized boolean revoke() {
        if (committingIn == null && !ended) {
            release();
            rollBack.accept(this);
        }
        return ended;
    }

    /** Ends it if its {@code COMMIT} was sent before {@code writable}, which takes writes and is still the newest. */
    synchronized void expire(Opening writable) {
        if (committingIn != null && !committingIn.equals(writable) && writable.equals(Opening.now(archive))) {
            committingIn = null;
            release();
        }
    }
}
