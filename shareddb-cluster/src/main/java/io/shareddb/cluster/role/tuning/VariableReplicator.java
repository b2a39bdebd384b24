package io.shareddb.cluster.role.tuning;

import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.engine.RelayEngine;
import io.shareddb.log.position.EnginePosition;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the global variables that clients set. Role thread only. The engine is called on another thread, so that
 * waiting for a quorum does not block the role.
 */
public final class VariableReplicator {
    private static final Logger log = LoggerFactory.getLogger(VariableReplicator.class);

    /** Clients set variables through the proxy, which records them at once. An idle engine thus needs few checks. */
    private static final int IDLE_POLLS_PER_SYNC = 5;

    private final RoleExecutor executor;
    private boolean syncInFlight;
    private int skippedPolls;

    public VariableReplicator(RoleExecutor executor) {
        this.executor = executor;
    }

    /**
     * Synchronizes the variables in the background, unless that is already in progress. Call this method on each engine
     * poll.
     */
    public void poll(RelayEngine engine, boolean idle) {
        if (syncInFlight || (idle && ++skippedPolls < IDLE_POLLS_PER_SYNC)) {
            return;
        }
        skippedPolls = 0;
        syncInFlight = true;
        executor.runBlocking(
                () -> {
                    engine.replicateVariables();
                    return engine;
                },
                (_, failure) -> {
                    syncInFlight = false;
                    if (failure != null) {
                        log.debug("cannot replicate the global variables: {}", failure.toString());
                    }
                });
    }

    /**
     * Records the variables that a client has just set on the leader's engine. The result completes when a quorum has
     * them.
     */
    public CompletionStage<Void> record(RelayEngine engine) {
        return runAsync(engine::recordVariables);
    }

    /**
     * Applies the variables that the leader has just recorded to a follower's engine. The result completes when the
     * engine has them.
     */
    public CompletionStage<Void> apply(RelayEngine engine, EnginePosition position, Duration timeout) {
        return runAsync(() -> {
            engine.awaitApplied(position, timeout);
            engine.replicateVariables();
        });
    }

    private CompletionStage<Void> runAsync(Runnable job) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        executor.runBlocking(
                () -> {
                    job.run();
                    return job;
                },
                (_, failure) -> {
                    if (failure == null) {
                        result.complete(null);
                    } else {
                        result.completeExceptionally(failure);
                    }
                });
        return result;
    }
}
