package io.shareddb.cluster.role;

/**
 * The states of a data node's role. Each pass of the control loop derives the current state from its inputs and takes
 * that state's step. If the conditions of several states hold, the state that is declared first applies.
 *
 * <p>The package description has the diagram. Users and peers see the coarser {@link
 * io.shareddb.engine.role.NodeState}.
 */
enum RoleState {
    /** The node has stopped. This state is final. */
    STOPPED,
    /** A stop was requested. The step transfers leadership and then stops the engine. */
    STOPPING,
    /** A promotion or a term as leader cannot continue. The step fences the engine. */
    STEPPING_DOWN,
    /** The Raft log has failed. Only a stop leaves this state. */
    LOG_FAILED,
    /** The first engine start has finished or is overdue. The step starts the Raft log. */
    STARTING_LOG,
    /** Another thread is starting the engine or loading a snapshot into it. */
    ENGINE_BUSY,
    /** A managed engine is down and a reseed is pending. The step reseeds without starting the old data. */
    RESEEDING_STOPPED_ENGINE,
    /** The engine is down. The step starts it, or requests a reseed if its data is broken. */
    ENGINE_DOWN,
    /** The engine has not responded for too long. The step kills it. */
    ENGINE_HUNG,
    /** The engine runs and a reseed is pending. The step begins the reseed. */
    RESEEDING,
    /** The engine holds a partly loaded snapshot. The step requests a reseed and begins it. */
    SNAPSHOT_INCOMPLETE,
    /**
     * A power loss may have damaged the data. The step requests a reseed, or keeps the data if no other node has better
     * data.
     */
    DATA_DISTRUSTED,
    /** The engine's data is unverified. The step compares it with the history. */
    RECONCILING,
    /** The engine is being made writable. The step is the next {@link Promotion.Step}. */
    PROMOTING,
    /** The leader is transferring leadership. The step advances the {@link Switchover}. */
    TRANSFERRING,
    /** The engine accepts writes. The step begins a transfer if the node is drained. */
    LEADING,
    /** The engine is ahead of the history, and this node no longer leads. The step marks the data as unverified. */
    DEPOSED_WHILE_AHEAD,
    /** The applier fails at one transaction. The step requests a reseed once that is safe, or tries again. */
    HALTED,
    /** The applier has stopped. The step restarts the applier or the engine, or halts. */
    APPLIER_STOPPED,
    /** A table may differ from the leader's. The step leaves the leadership to a node that has the original rows. */
    UNCONFIRMED,
    /** This node is the Raft leader. The step begins a promotion, unless another node should lead. */
    ELECTED,
    /** The engine applies the history. There is no step to take. */
    FOLLOWING
}
