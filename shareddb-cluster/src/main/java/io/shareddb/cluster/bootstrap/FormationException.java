package io.shareddb.cluster.bootstrap;

/**
 * Thrown when this node cannot become a cluster member without manual intervention. The message states the problem and
 * the remedy.
 */
public final class FormationException extends RuntimeException {
    public FormationException(String message) {
        super(message);
    }
}
