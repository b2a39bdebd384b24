package io.shareddb.cluster.role;

import io.shareddb.cluster.role.loop.RoleInputs;
import io.shareddb.engine.EngineException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Shuts a node down gracefully: transfers leadership, finishes pending client work, and stops the engine. Role thread
 * only.
 */
final class PlannedStop {
    private final RoleContext role;
    private final LeadershipTransfer handOver;
    private final LeaderState leading;
    private final LeaderSync sync;

    PlannedStop(RoleContext role, LeadershipTransfer handOver, LeaderState leading, LeaderSync sync) {
        this.role = role;
        this.handOver = handOver;
        this.leading = leading;
        this.sync = sync;
    }

    /**
     * Advances the shutdown.
     *
     * @param logStarted whether the Raft log has started, so that there may be leadership to transfer
     * @return whether the shutdown is complete
     */
    boolean advance(RoleInputs.Snapshot now, boolean logStarted) {
        boolean leads = now.leads() && logStarted && now.fatal() == null;
        if (leads && !handOver.gone()) {
            handOver.begin(Optional.empty(), LeadershipTransfer.Mode.LEAVE, new CompletableFuture<>());
            handOver.advance(leading.isOpen());
            return false;
        }
        boolean clean = !leading.isOpen() || (handOver.gone() ? handOver.clean() : closesForWrites());
        leading.drop();
        role.parts().reseed().cancel();
        if (clean) {
            role.runner().stop(role.settings().stop());
        } else {
            role.runner().kill();
        }
        sync.tryToMakeUp();
        return true;
    }

    private boolean closesForWrites() {
        try {
            return role.runner().engine().closeForWrites(role.settings().close());
        } catch (EngineException e) {
            return false;
        }
    }
}
