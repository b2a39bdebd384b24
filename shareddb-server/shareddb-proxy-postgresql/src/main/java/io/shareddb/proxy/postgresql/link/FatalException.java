package io.shareddb.proxy.postgresql.link;

import io.shareddb.engine.postgresql.wire.ErrorResponse;

/** Ends a connection with an error for its client. */
public final class FatalException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String sqlState;
    private final String routine;

    public FatalException(ErrorResponse error) {
        super(error.message(), null, false, false);
        this.sqlState = error.sqlState();
        this.routine = error.routine();
    }

    /** Returns the error with the severity {@code FATAL}. */
    public ErrorResponse error() {
        return new ErrorResponse("FATAL", sqlState, String.valueOf(getMessage()), routine);
    }
}
