package io.shareddb.cluster.role.tuning;

import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.engine.Engine;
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
public final class VariableSharing {
    private static final Logger log = LoggerFactory.getLogger(VariableSharing.class);

    private final RoleExecutor thread;
    private boolean sharing;

    public VariableSharing(RoleExecutor thread) {
        this.thread = thread;
    }

    /**
     * Synchronizes the variables in the background, unless that is already in progress. Call this method on each engine
     * poll.
     */
    public void look(Engine engine) {
        if (sharing) {
            return;
        }
        sharing = true;
        thread.work(
                () -> {
                    engine.shareVariables();
                    return engine;
                },
                (done, failure) -> {
                    sharing = false;
                    if (failure != null) {
                        log.debug("global variables are not shared: {}", failure.toString());
                    }
                });
    }

    /**
     * Records the variables that a client has just set on the leader's engine. The result completes when a quorum has
     * them.
     */
    public CompletionStage<Void> record(Engine engine) {
        return work(engine::recordVariables);
    }

    /**
     * Applies the variables that the leader has just recorded to a follower's engine. The result completes when the
     * engine has them.
     */
    public CompletionStage<Void> adopt(Engine engine, EnginePosition position, Duration limit) {
        return work(() -> {
            engine.awaitApplied(position, limit);
            engine.shareVariables();
        });
    }

    private CompletionStage<Void> work(Runnable job) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        thread.work(
                () -> {
                    job.run();
                    return job;
                },
                (done, failure) -> {
                    if (failure == null) {
                        result.complete(null);
                    } else {
                        result.completeExceptionally(failure);
                    }
                });
        return result;
    }
}
