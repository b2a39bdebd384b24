package io.shareddb.cluster.repair;

/**
 * Signals that a node has discarded its log and its id. The node only needs to be closed and restarted, and then
 * rejoins as a new member.
 */
public final class LogReplacedException extends RuntimeException {
    public LogReplacedException(String message) {
        super(message);
    }
}
