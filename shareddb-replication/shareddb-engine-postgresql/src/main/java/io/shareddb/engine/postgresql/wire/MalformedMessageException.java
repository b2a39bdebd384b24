package io.shareddb.engine.postgresql.wire;

/** Reports bytes that violate the protocol. The connection cannot continue. */
public final class MalformedMessageException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public MalformedMessageException(String message) {
        super(message);
    }
}
