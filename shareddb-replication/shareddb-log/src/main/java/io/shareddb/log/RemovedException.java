package io.shareddb.log;

/** Signals that this node has been permanently removed from the log's membership. */
public final class RemovedException extends RuntimeException {
    private final String reason;

    /** Creates an exception for a node that was removed by a regular membership change. */
    public RemovedException(NodeId node) {
        this(node, "was removed from the cluster");
    }

    /**
     * Creates an exception with a specific reason.
     *
     * @param reason the text that follows the node's id in the message
     */
    public RemovedException(NodeId node, String reason) {
        super(node + " " + reason + " (to rejoin as a new node: stop it, empty its data directory, and start it)");
        this.reason = reason;
    }

    /** Returns the reason for the removal, without the node's id. */
    public String reason() {
        return reason;
    }
}
