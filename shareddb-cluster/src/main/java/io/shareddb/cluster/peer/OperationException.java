package io.shareddb.cluster.peer;

/**
 * Thrown when a cluster operation was not performed and nothing was changed. The message states the reason and the
 * remedy.
 */
public final class OperationException extends RuntimeException {
    public OperationException(String message) {
        super(message);
    }
}
