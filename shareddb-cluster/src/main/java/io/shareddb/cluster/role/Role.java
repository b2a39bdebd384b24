package io.shareddb.cluster.role;

import io.shareddb.cluster.peer.OperationException;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import io.shareddb.log.archive.LeadershipListener;
import io.shareddb.log.position.EnginePosition;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** What a node does, from start to stop. Thread-safe. */
public interface Role extends AutoCloseable {
    /** Starts what it needs, then does what the log says. Returns at once; once. */
    void start();

    /** Whom the log tells who leads; also before {@link #start}. */
    LeadershipListener leadership();

    /** The role now. */
    RoleView view();

    /** {@code listener} gets the present view at once, then each change in order; it must not block. */
    void addListener(Consumer<RoleView> listener);

    /**
     * Lets another node lead, in order: clients that are connected to any node wait for a moment, and notice nothing
     * else where their sessions hold nothing that only this node's engine has.
     *
     * @param to who should lead; empty: whoever is best
     * @param insist cut off what clients are at if they are at work without a break
     * @return completes with the new leader, which may not take writes yet; fails with {@link OperationException}
     */
    CompletionStage<NodeId> handOver(Optional<NodeId> to, boolean insist);

    /**
     * Clients have set global variables on this node's engine, which leads: makes them the cluster's.
     *
     * @return completes when a majority has them; at once on a node without an engine
     */
    default CompletionStage<Void> recordVariables() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Makes this node's engine, which follows, take the cluster's global variables as soon as it has applied
     * {@code position}, or after {@code limit}.
     *
     * @return completes when it has them; at once where no engine serves
     */
    default CompletionStage<Void> adoptVariables(EnginePosition position, Duration limit) {
        return CompletableFuture.completedFuture(null);
    }

    /** Completes when this node, which leads, no longer relies on other nodes' engines to survive a loss of power. */
    default CompletionStage<Void> prepareRemoval() {
        return CompletableFuture.completedFuture(null);
    }

    /** Leaves leadership to others as long as there are any, until this is taken back or the process ends. */
    void drain(boolean on);

    /**
     * Replaces what this node's engine holds by a copy of another node's, or by the whole history.
     *
     * @param reason for people
     * @return completes when that is due, which the view says from then on; fails with {@link OperationException} if it
     *     cannot be done now
     */
    default CompletionStage<Void> reseed(String reason) {
        return CompletableFuture.failedFuture(new OperationException("this node has no data"));
    }

    /**
     * Hands over and stops in order.
     *
     * @return completes when this node does nothing any more
     */
    CompletionStage<Void> stop();

    /** {@link #stop}, waits for it, and ends the threads. */
    @Override
    void close();
}
