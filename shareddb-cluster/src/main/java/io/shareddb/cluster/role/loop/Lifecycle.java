package io.shareddb.cluster.role.loop;

/** The progress of a role from its construction to its stop. A role may skip stages, but never goes back. */
public enum Lifecycle {
    /** The control loop does not run yet. */
    NEW,
    /** The control loop runs, and the Raft log waits for the engine's first start. A witness skips this stage. */
    AWAITING_ENGINE,
    /** The control loop runs, and the role has started the Raft log or tried to. */
    RUNNING,
    /** The role takes no more steps. */
    STOPPED
}
