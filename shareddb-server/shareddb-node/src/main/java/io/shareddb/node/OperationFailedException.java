package io.shareddb.node;

/** Thrown if the cluster refuses an operation, or cannot complete it. The message gives the reason. */
public final class OperationFailedException extends Exception {
    private static final long serialVersionUID = 1;

    private final String code;

    OperationFailedException(String code, String message, Throwable cause) {
        super(message, cause);
        this.code = code;
    }

    /** Returns the error code of the management API, such as {@code no-such-node}. */
    public String code() {
        return code;
    }
}
