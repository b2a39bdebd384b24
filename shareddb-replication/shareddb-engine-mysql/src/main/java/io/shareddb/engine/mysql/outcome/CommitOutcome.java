package io.shareddb.engine.mysql.outcome;

import java.util.Locale;

/**
 * What became of a transaction.
 *
 * @param seq its sequence number if it is committed, else 0
 * @param reason why it is pending or unknown, else empty
 */
public record CommitOutcome(State state, long seq, String reason) {
    static final CommitOutcome ROLLED_BACK = new CommitOutcome(State.ROLLED_BACK, 0, "");

    /** The first two are final. */
    public enum State {
        COMMITTED,
        /** It has changed nothing, and never will. */
        ROLLED_BACK,
        /** Not decided yet: ask again. */
        PENDING,
        /** The log cannot tell. */
        UNKNOWN;

        /** As clients read it. */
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
