package io.shareddb.log;

/** Signals that this node has been permanently removed from the log's membership. */
public final class RemovedException extends RuntimeException {
    private final String why;

    /** Creates an exception for a node that was removed by a regular membership change. */
    public RemovedException(NodeId node) {
        this(node, "was removed from the cluster");
    }

    /**
     * Creates an exception with a specific reason.
     *
     * @param why the text that follows the node's id in the message
     */
    public RemovedException(NodeId node, String why) {
        super(node + " " + why + " (to rejoin as a new node: stop it, empty its data directory, and start it)");
        this.why = why;
    }

    /** Returns the reason for the removal, without the node's id. */
    public String why() {
        return why;
    }
}
