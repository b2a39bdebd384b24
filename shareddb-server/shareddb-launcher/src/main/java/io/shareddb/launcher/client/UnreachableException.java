package io.shareddb.launcher.client;

/** Thrown when no node responds to a request. */
public final class UnreachableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean sent;

    UnreachableException(String message, boolean sent) {
        super(message);
        this.sent = sent;
    }

    /** Returns whether a node may have received the request, in which case a change may still take effect. */
    public boolean sent() {
        return sent;
    }
}
