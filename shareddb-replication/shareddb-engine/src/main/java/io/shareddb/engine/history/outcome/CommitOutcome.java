package io.shareddb.engine.history.outcome;

import java.util.Locale;

/**
 * The outcome of a transaction.
 *
 * @param seq the sequence number if the transaction is committed, otherwise 0
 * @param reason why the outcome is pending or unknown, otherwise empty
 */
public record CommitOutcome(State state, long seq, String reason) {
    static final CommitOutcome ROLLED_BACK = new CommitOutcome(State.ROLLED_BACK, 0, "");

    /** The possible outcomes. {@code COMMITTED} and {@code ROLLED_BACK} are final. */
    public enum State {
        COMMITTED,
        /** The transaction has changed nothing, and never will. */
        ROLLED_BACK,
        /** The outcome is not decided yet. The client should retry. */
        PENDING,
        /** The outcome cannot be determined from the log. */
        UNKNOWN;

        /** Returns the text that clients receive. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    static CommitOutcome committed(long seq) {
        return new CommitOutcome(State.COMMITTED, seq, "");
    }

    static CommitOutcome pending(String reason) {
        return new CommitOutcome(State.PENDING, 0, reason);
    }

    static CommitOutcome unknown(String reason) {
        return new CommitOutcome(State.UNKNOWN, 0, reason);
    }
}
