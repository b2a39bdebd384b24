package io.shareddb.cluster.role;

import io.shareddb.cluster.role.loop.RoleInputs;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shuts a node down gracefully: transfers leadership, finishes pending client work, and stops the engine. Role thread
 * only.
 */
final class GracefulShutdown {
    private static final Logger log = LoggerFactory.getLogger(GracefulShutdown.class);

    private final RoleContext context;
    private final LeadershipTransfer transfer;
    private final Switchover switchover;
    private final LeaderState leader;
    private final DurabilityPolicy durability;
    private @Nullable CompletableFuture<Void> dismissal; // Null until this node has given up its leadership.

    GracefulShutdown(
            RoleContext context,
            LeadershipTransfer transfer,
            Switchover switchover,
            LeaderState leader,
            DurabilityPolicy durability) {
        this.context = context;
        this.transfer = transfer;
        this.switchover = switchover;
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
        boolean hasLog = logStarted && inputs.fatalError() == null;
        if (dismissal == null) {
            if (hasLog && inputs.isLeader() && !switchover.isFinished()) {
                handOver(inputs);
                return false;
            }
            stopWriting(inputs);
            dismissal = context.dependencies()
                    .clients()
                    .dismiss(context.settings().switchoverWait())
                    .toCompletableFuture();
            var _ = dismissal.thenRun(context.wake());
        }
        if (hasLog && !dismissal.isDone() && !leadsTheLog()) {
            return false; // The proxy forwards the last statements of its clients to the leader.
        }
        context.supervisor().stop(context.settings().stopTimeout());
        durability.trySyncPending();
        return true;
    }

    /** Advances the switchover. A leader that has failed steps down first, so that nothing waits for its engine. */
    private void handOver(RoleInputs.Snapshot inputs) {
        String failure = leader.demotionReason(inputs);
        if (failure != null && !switchover.isClosedForWrites()) {
            leader.demote(inputs, failure);
        }
        if (switchover.isActive() || !transfer.isPending()) {
            switchover.leave(leader.isWritable());
            switchover.advance(leader.isWritable());
        }
    }

    private boolean leadsTheLog() {
        return context.dependencies()
                .log()
                .state()
                .leader()
                .equals(Optional.of(context.dependencies().selfId()));
    }

    private void stopWriting(RoleInputs.Snapshot inputs) {
        boolean closedCleanly = !leader.isWritable()
                || (switchover.isFinished() ? switchover.closedCleanly() : context.tryCloseForWrites());
        switchover.onLeadershipLost(inputs, "the node has stopped");
        leader.shutDown();
        context.dependencies().snapshotInstaller().cancel();
        if (!closedCleanly) {
            context.supervisor().kill();
        }
    }

    /** Waits for a role to stop, kills its engine if that takes too long, and ends its threads. Thread-safe. */
    static void await(RoleContext context, CompletionStage<Void> stopped, Duration patience) {
        RoleSettings settings = context.settings();
        RoleDependencies dependencies = context.dependencies();
        Duration timeout = patience.plus(settings.drainTimeout())
                .plus(settings.switchoverWait().multipliedBy(3))
                .plus(settings.transferTimeout())
                .plus(settings.transferTimeout())
                .plus(settings.stopTimeout())
                .plus(settings.stopTimeout());
        try {
            stopped.toCompletableFuture().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            log.warn(
                    "{} did not stop gracefully within {}ms; killing its engine",
                    dependencies.selfId(),
                    timeout.toMillis());
            dependencies.engine().kill();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            dependencies.engine().kill();
        }
        context.executor().close();
    }
}
