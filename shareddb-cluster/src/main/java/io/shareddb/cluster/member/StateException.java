package io.shareddb.cluster.member;

/**
 * Thrown when a node's persistent state cannot be read or written, or is invalid. The message names the file and the
 * remedy.
 */
public final class StateException extends RuntimeException {
    public StateException(String message) {
        super(message);
    }

    public StateException(String message, Throwable cause) {
        super(message, cause);
    }
}
