package io.shareddb.cluster.policy;

import io.shareddb.cluster.storage.DiskProbe;
import io.shareddb.cluster.storage.StorageManager;
import io.shareddb.log.LogState;
import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Moves the leadership away from a bad disk. The leadership stays here unless another node can take it, so a fault that
 * all nodes share does not move it.
 *
 * <ul>
 *   <li>A full disk leaves the role thread working, so the node makes a {@link ForcedSwitchover}.
 *   <li>A failed or hung disk may block the role thread, so the watchdog asks the log directly for a transfer.
 * </ul>
 *
 * <p>The two methods share no state, and each is confined to one thread. Neither blocks or touches a disk.
 */
public final class BadDiskPolicy {
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(2);

    private final PolicyContext node;
    private final DiskProbe disk;
    private final BooleanSupplier lacksSpace;
    private final ForcedSwitchover switchover;

    private CompletableFuture<Void> transfer = CompletableFuture.completedFuture(null);
    private int transferAttempts;

    /**
     * Creates the policy.
     *
     * @param lacksSpace see {@link StorageManager#shouldSwitchOver}
     */
    public BadDiskPolicy(PolicyContext node, DiskProbe disk, BooleanSupplier lacksSpace, ForcedSwitchover switchover) {
        this.node = node;
        this.disk = disk;
        this.lacksSpace = lacksSpace;
        this.switchover = switchover;
    }

    /** Switches over if the disk is full. Poll thread only. */
    void switchOverIfFull() {
        if (lacksSpace.getAsBoolean()) {
            switchover.attempt();
        }
    }

    /**
     * Transfers the leadership if the disk has failed, or if it hangs and the node is fenced. Watchdog thread only.
     *
     * @param state the state of the log of a node that no other leader is known to have replaced
     * @return the node that was asked to take over
     */
    public Optional<NodeId> stepDownIfFailed(LogState state, boolean fenced) {
        boolean failed = disk.failure().isPresent() || (fenced && disk.isHung());
        if (!failed || !state.ready() || !transfer.isDone()) {
            return Optional.empty();
        }
        List<NodeId> ready = node.readySuccessors(state);
        if (ready.isEmpty()) {
            return Optional.empty();
        }
        transferAttempts = transfer.isCompletedExceptionally() ? transferAttempts + 1 : 0;
        NodeId successor = ready.get(transferAttempts % ready.size());
        transfer = node.log().transferLeadership(successor, TRANSFER_TIMEOUT).toCompletableFuture();
        return Optional.of(successor);
    }
}
