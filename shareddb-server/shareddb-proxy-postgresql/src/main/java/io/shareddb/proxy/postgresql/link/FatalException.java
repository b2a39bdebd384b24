package io.shareddb.proxy.postgresql.link;

import io.shareddb.engine.postgresql.wire.ErrorResponse;

/** Ends a connection with an error for its client. */
public final class FatalException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String sqlState;

    public FatalException(ErrorResponse error) {
        super(error.message(), null, false, false);
        this.sqlState = error.sqlState();
    }

    /** Returns the error with the severity {@code FATAL}. */
    public ErrorResponse error() {
        return ErrorResponse.fatal(sqlState, String.valueOf(getMessage()));
    }
}
