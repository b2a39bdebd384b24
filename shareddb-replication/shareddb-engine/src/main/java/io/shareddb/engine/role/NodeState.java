package io.shareddb.engine.role;

/** The current activity of a node. */
public enum NodeState {
    /** The node is recovering, bootstrapping a cluster or joining one. */
    STARTING,
    /** The node applies the leader's transactions. */
    FOLLOWING,
    /** The node is a follower whose applier makes no progress. It could not take over promptly. */
    STALLED,
    /** The node is the leader and accepts writes. */
    LEADING,
    /** The data of the node's engine is being replaced. */
    RESEEDING,
    /** The node is handing over its work before it stops. */
    DRAINING,
    STOPPED,
    /** The node needs intervention, or makes no progress. {@link RoleView#reason} explains why. */
    FAILED
}
