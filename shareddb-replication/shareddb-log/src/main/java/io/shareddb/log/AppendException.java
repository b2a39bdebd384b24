package io.shareddb.log;

/** Signals that an append was not confirmed. The {@link #reason} indicates whether the entry may still commit. */
public final class AppendException extends RuntimeException {
    /** The cause of the failure, which determines the outcome for the entry. */
    public enum Reason {
        /** The entry was not appended, because this node is not the leader in the given term. */
        NOT_LEADER,
        /** The entry was not appended, because too many entries or bytes are already pending. */
        OVERLOADED,
        /** The entry may still commit. The caller learns the outcome from the applied log. */
        UNKNOWN,
        /** The log is closed or its disk has failed. The outcome for the entry is unknown. */
        CLOSED
    }

    private final Reason reason;

    public AppendException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
