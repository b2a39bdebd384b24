package io.shareddb.engine.role;

/** What a node is doing. */
public enum NodeState {
    /** Recovering, forming or joining. */
    STARTING,
    /** Applies what the leader writes. */
    FOLLOWING,
    /** Follows, but its applier makes no progress. The node is not ready, and does not become the leader. */
    STALLED,
    /** Takes writes. */
    LEADING,
    /** Its engine's content is being replaced. */
    RESEEDING,
    /** Hands over before it stops. */
    DRAINING,
    STOPPED,
    /** Needs help; the reason says which. */
    FAILED
}
