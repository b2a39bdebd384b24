package io.shareddb.engine.mysql.restore;

import java.io.IOException;

/** A restore did not end as planned. The message says what became of the data. */
public final class RestoreException extends IOException {
    private static final long serialVersionUID = 1;

    /** What became of the data. */
    public enum Outcome {
        NOT_APPLIED("Nothing was changed."),
        UNKNOWN("The restore was applied either completely or not at all; a new dry run shows which."),
        APPLIED("The restore is committed, and the leader will complete it."),
        INCOMPLETE("Everything else is restored.");

        private final String sentence;

        Outcome(String sentence) {
            this.sentence = sentence;
        }
    }

    private final Outcome outcome;

    RestoreException(Outcome outcome, Exception cause) {
        super(String.valueOf(cause.getMessage()).replaceFirst("\\.?$", ". ") + outcome.sentence, cause);
        this.outcome = outcome;
    }

    public Outcome outcome() {
        return outcome;
    }
}
