package io.shareddb.launcher.client;

/** Thrown when no node responds to a request. */
public final class UnreachableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean possiblyDelivered;

    UnreachableException(String message, boolean possiblyDelivered) {
        super(message);
        this.possiblyDelivered = possiblyDelivered;
    }

    /** Returns whether a node may have received the request, in which case a change may still take effect. */
    public boolean possiblyDelivered() {
        return possiblyDelivered;
    }
}
