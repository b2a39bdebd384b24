package io.shareddb.engine.backup;

import java.io.IOException;

/** Signals that a restore failed. The message describes the resulting state of the data. */
public final class RestoreException extends IOException {
    private static final long serialVersionUID = 1;

    /** The state of the data after the failure. */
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

    public RestoreException(Outcome outcome, Exception cause) {
        super(String.valueOf(cause.getMessage()).replaceFirst("\\.?$", ". ") + outcome.sentence, cause);
        this.outcome = outcome;
    }

    public Outcome outcome() {
        return outcome;
    }
}
