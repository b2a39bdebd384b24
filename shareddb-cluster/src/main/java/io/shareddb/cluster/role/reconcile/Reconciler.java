package io.shareddb.cluster.role.reconcile;

import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.EngineState;
import io.shareddb.log.NodeId;
import io.shareddb.log.archive.TransactionArchive;

/**
 * Decides how an engine that neither follows nor leads can join the committed history. Before the first epoch of an
 * adopted database, {@link Adoption} decides. Afterwards {@link PositionCheck} does. Role thread only.
 */
public final class Reconciler {
    private final EngineProcess engine;
    private final PersistentRoleState persistentState;
    private final CommitHorizonCheck horizon;
    private final Adoption adoption;
    private final PositionCheck positions;

    /**
     * Creates a reconciler for the engine of node {@code localId}.
     *
     * @param replayLimit the number of transactions that an empty engine may replay instead of loading a snapshot
     */
    public Reconciler(
            NodeId localId,
            EngineProcess engine,
            TransactionArchive archive,
            long replayLimit,
            PersistentRoleState persistentState,
            CommitHorizonCheck horizon,
            Adoption adoption) {
        this.engine = engine;
        this.persistentState = persistentState;
        this.horizon = horizon;
        this.adoption = adoption;
        this.positions = new PositionCheck(localId, archive, replayLimit);
    }

    /**
     * Compares the engine's state with the history. Reads archive files, and may request a read barrier.
     *
     * @param startedEmpty whether the engine started with an empty data directory and has not followed since
     * @param isLeader whether this node is the Raft leader
     */
    public Reconciliation reconcile(EngineState state, boolean startedEmpty, boolean isLeader) {
        boolean settled = horizon.isSettled(isLeader);
        return adoption.reconcile(state, settled)
                .orElseGet(() -> positions.reconcile(
                        engine.family(),
                        state,
                        startedEmpty,
                        persistentState.lastVerifiedGtid(),
                        persistentState.aheadGtid(),
                        settled,
                        isLeader));
    }
}
