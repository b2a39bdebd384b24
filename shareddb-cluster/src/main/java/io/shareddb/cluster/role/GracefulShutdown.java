package io.shareddb.cluster.role;

import io.shareddb.cluster.role.loop.RoleInputs;
import io.shareddb.engine.EngineException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Shuts a node down gracefully: transfers leadership, finishes pending client work, and stops the engine. Role thread
 * only.
 */
final class GracefulShutdown {
    private final RoleContext context;
    private final LeadershipTransfer transfer;
    private final LeaderState leader;
    private final DurabilityPolicy durability;

    GracefulShutdown(
            RoleContext context, LeadershipTransfer transfer, LeaderState leader, DurabilityPolicy durability) {
        this.context = context;
        this.transfer = transfer;
        this.leader = leader;
        this.durability = durability;
    }

    /**
     * Advances the shutdown.
     *
     * @param logStarted whether the Raft log has started, without which this node cannot be the leader
     * @return whether the shutdown is complete
     */
    boolean advance(RoleInputs.Snapshot inputs, boolean logStarted) {
        boolean isLeader = inputs.isLeader() && logStarted && inputs.fatalError() == null;
        if (isLeader && !transfer.isFinished()) {
            transfer.startSwitchover(Optional.empty(), LeadershipTransfer.Mode.LEAVE, new CompletableFuture<>());
            transfer.advance(leader.isWritable());
            return false;
        }
        boolean closedCleanly =
                !leader.isWritable() || (transfer.isFinished() ? transfer.closedCleanly() : tryCloseForWrites());
        leader.shutDown();
        context.dependencies().snapshotInstaller().cancel();
        if (closedCleanly) {
            context.supervisor().stop(context.settings().stopTimeout());
        } else {
            context.supervisor().kill();
        }
        durability.trySyncPending();
        return true;
    }

    private boolean tryCloseForWrites() {
        try {
            return context.supervisor()
                    .engine()
                    .closeForWrites(context.settings().fenceTimeout());
        } catch (EngineException e) {
            return false;
        }
    }
}
