package io.shareddb.engine.mongodb.wire;

/** Reports bytes that violate the wire protocol. The connection cannot be used afterwards. */
public final class MalformedMessageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public MalformedMessageException(String message) {
        super(message);
    }
}
