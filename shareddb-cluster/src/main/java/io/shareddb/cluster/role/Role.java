package io.shareddb.cluster.role;

import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.restart.EngineRestart;
import io.shareddb.cluster.role.health.Fence;
import io.shareddb.cluster.role.loop.RoleInputs;
import io.shareddb.engine.EngineInfo;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.LeadershipListener;
import io.shareddb.log.NodeId;
import io.shareddb.log.position.EnginePosition;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The life cycle of a node, from start to stop. Thread-safe. */
public abstract class Role implements AutoCloseable {
    final RoleInputs inputs = new RoleInputs(this::wake);
    final RolePublisher publisher;
    volatile boolean engineExcused;

    Role(NodeId localId) {
        this.publisher = new RolePublisher(localId.value());
    }

    /** Schedules a step of the control loop. May be called from any thread. */
    abstract void wake();

    /**
     * Starts the node's components and follows the Raft log's leadership events. Returns immediately. May be called
     * only once.
     */
    public abstract void start();

    /** Returns the listener for the Raft log's leadership events. May be called before {@link #start}. */
    public LeadershipListener leadershipListener() {
        return inputs;
    }

    /** Returns the current state of the role. */
    public RoleView view() {
        return publisher.view();
    }

    /** Returns the view that the role thread has published last. It is outdated if that thread or the log hangs. */
    public RoleView publishedView() {
        return publisher.published();
    }

    /** Raises, replaces or lifts the fence, without the role thread. Only one thread may call this method. */
    public void setFence(Optional<Fence> fence) {
        publisher.setFence(fence);
    }

    /** Sets whether the engine's silence has another known cause, such as a hung disk, which no restart can remove. */
    public void excuseEngine(boolean excused) {
        engineExcused = excused;
    }

    /**
     * Adds a listener, which receives the current view immediately and then each change in order. The listener must not
     * block.
     */
    public void addListener(Consumer<RoleView> listener) {
        publisher.addListener(listener);
    }

    /**
     * Performs a switchover. Clients on all nodes notice only a short pause, unless their session has state that exists
     * only on this node's engine. The switchover fails if no successor catches up within ten seconds.
     *
     * @param to the new leader, or empty for the best candidate
     * @param force whether to abort client work that does not finish in time
     * @return a stage that completes with the new leader, which may not accept writes yet, or fails with
     *     {@link OperationException}
     */
    public abstract CompletionStage<NodeId> transferLeadership(Optional<NodeId> to, boolean force);

    /**
     * Waits up to a second until this follower's engine has applied a position, for a leader that wants to hand over.
     *
     * @param position an {@link EnginePosition#text}
     * @return a stage that completes with whether the engine has reached the position and could lead
     */
    public CompletionStage<Boolean> confirmApplied(String position) {
        return CompletableFuture.completedFuture(false);
    }

    /**
     * Replicates the global variables that clients have set on this leader's engine.
     *
     * @return a stage that completes when a quorum has the variables, or immediately on a node without an engine
     */
    public CompletionStage<Void> recordVariables() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Applies the cluster's global variables to this follower's engine, as soon as it has applied {@code position} or
     * {@code timeout} has elapsed.
     *
     * @return a stage that completes when the variables are set, or immediately if no engine is available
     */
    public CompletionStage<Void> adoptVariables(EnginePosition position, Duration timeout) {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Prepares this leader for the removal of a node. The stage completes when the leader no longer relies on other
     * nodes' engines to survive a power loss.
     */
    public CompletionStage<Void> prepareRemoval() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Called on the leader after all checks, immediately before the log removes {@code node} for any reason.
     *
     * @return a stage that completes when no engine needs that node's vote, or fails with {@link OperationException}
     */
    public CompletionStage<Void> releaseMember(NodeId node) {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Starts or cancels a drain. A drained node yields leadership to any other node that can lead. The drain also ends
     * when the process exits.
     */
    public void drain(boolean enabled) {
        inputs.setDraining(enabled);
    }

    /**
     * Replaces the data of this node's engine with a snapshot from another node, or by replaying the entire history.
     *
     * @param reason the human-readable reason
     * @return a stage that completes once the reseed is pending and visible in the view, or fails with
     *     {@link OperationException} if a reseed is not possible now
     */
    public CompletionStage<Void> reseed(String reason) {
        return CompletableFuture.failedFuture(new OperationException("this node has no data"));
    }

    /** Returns the means to restart this node's engine, or empty on a witness. */
    public Optional<EngineRestart> engineRestart() {
        return Optional.empty();
    }

    /**
     * Commits a marker on the primary of a replica set, for a node that is about to delete its data.
     *
     * @return a stage that completes with a sequence number that covers every write committed before this call, or
     *     fails with {@link OperationException}
     */
    public CompletionStage<Long> captureMarker() {
        return CompletableFuture.failedFuture(new OperationException("this node has no primary of a replica set"));
    }

    /** Transfers leadership, waits for a graceful shutdown, and terminates the threads. */
    @Override
    public final void close() {
        close(Duration.ZERO);
    }

    /** Acts like {@link #close()}, but a leader first serves for up to {@code patience} until a successor is ready. */
    public abstract void close(Duration patience);

    /** Returns the description of an engine that follows the log, or empty before its first start. */
    public Optional<EngineInfo> engineInfo() {
        return Optional.empty();
    }

    /**
     * Returns whether this node's engine can form a quorum with the engine of {@code member}. Only engines that
     * replicate by themselves need a connection of their own. Does not block.
     */
    public boolean isEngineConnectedTo(NodeId member) {
        return true;
    }
}
