package io.shareddb.cluster.recovery;

/** Thrown when a recovery is refused. Nothing was changed. The message states the problem and the remedy. */
public final class RecoveryException extends RuntimeException {
    public RecoveryException(String message) {
        super(message);
    }
}
