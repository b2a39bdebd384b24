package io.shareddb.cluster.bootstrap;

/**
 * Thrown when this node cannot become a cluster member without manual intervention. The message states the problem and
 * the remedy.
 */
public final class BootstrapException extends RuntimeException {
    public BootstrapException(String message) {
        super(message);
    }
}
