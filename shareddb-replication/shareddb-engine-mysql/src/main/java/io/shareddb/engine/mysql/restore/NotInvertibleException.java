package io.shareddb.engine.mysql.restore;

/** The log alone does not tell the earlier state exactly. Nothing was changed; a scratch engine can tell it. */
public final class NotInvertibleException extends RuntimeException {
    private static final long serialVersionUID = 1;

    NotInvertibleException(String reason) {
        super(reason);
    }

    NotInvertibleException(Throwable cause) {
        super(cause.getMessage(), cause);
    }
}
