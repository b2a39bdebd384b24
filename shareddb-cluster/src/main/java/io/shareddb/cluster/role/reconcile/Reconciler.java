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
    private final RolePlan plan;
    private final CommitHorizonCheck horizon;
    private final Adoption adoption;
    private final PositionCheck positions;

    /**
     * Creates a reconciler for the engine of node {@code own}.
     *
     * @param replayLimit the number of transactions that an empty engine may replay instead of loading a snapshot
     */
    public Reconciler(
            NodeId own,
            EngineProcess engine,
            TransactionArchive archive,
            long replayLimit,
            RolePlan plan,
            CommitHorizonCheck horizon,
            Adoption adoption) {
        this.engine = engine;
        this.plan = plan;
        this.horizon = horizon;
        this.adoption = adoption;
        this.positions = new PositionCheck(own, archive, replayLimit);
    }

    /**
     * Compares the engine's state with the history. Reads archive files, and may request a read barrier.
     *
     * @param startedEmpty whether the engine started with an empty data directory and has not followed since
     * @param leads whether this node is the Raft leader
     */
    public Verdict reconcile(EngineState state, boolean startedEmpty, boolean leads) {
        boolean settled = horizon.settled(leads);
        return adoption.judge(state, settled)
                .orElseGet(() -> positions.judge(
                        engine.family(), state, startedEmpty, plan.verified(), plan.ahead(), settled, leads));
    }
}
