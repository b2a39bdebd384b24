package io.shareddb.engine.backup;

/**
 * Signals that the earlier state cannot be derived exactly from the log alone. Nothing was changed, and a restore with
 * a scratch engine is still possible.
 */
public final class NotInvertibleException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public NotInvertibleException(String reason) {
        super(reason);
    }

    public NotInvertibleException(Throwable cause) {
        super(cause.getMessage(), cause);
    }
}
