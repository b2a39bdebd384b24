package io.shareddb.launcher.client;

/** No node answered. */
public final class UnreachableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean sent;

    UnreachableException(String message, boolean sent) {
        super(message);
        this.sent = sent;
    }

    /** Whether a node may have got the request: a change may still happen. */
    public boolean sent() {
        return sent;
    }
}
