package io.shareddb.cluster.repair;

/**
 * Signals that a node continues under a new identity, because it has discarded its log or takes part in a promotion.
 * The node only needs to be closed and restarted.
 */
public final class RestartRequiredException extends RuntimeException {
    public RestartRequiredException(String message) {
        super(message);
    }
}
