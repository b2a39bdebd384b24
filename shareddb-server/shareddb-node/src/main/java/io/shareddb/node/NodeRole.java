package io.shareddb.node;

/** The part that a node currently plays for its clients. */
public enum NodeRole {
    /** The node's engine executes the cluster's writes. */
    LEADER,
    /** The node follows a leader and forwards its clients' writes there. A witness has this role too. */
    FOLLOWER,
    /** The node is starting, changing its role, repairing its engine or waiting for a leader, or it is closed. */
    NONE
}
