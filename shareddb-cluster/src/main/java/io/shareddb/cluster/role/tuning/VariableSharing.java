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
 * Lets the engine share the global variables that clients set. Role thread only; the engine works on another one, so
 * that one that waits for a majority holds nothing up.
 */
public final class VariableSharing {
    private static final Logger log = LoggerFactory.getLogger(VariableSharing.class);

    private final RoleExecutor thread;
    private boolean sharing;

    public VariableSharing(RoleExecutor thread) {
        this.thread = thread;
    }

    /** At each look at the engine. */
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

    /** The engine leads, and a client has just set some. Completes when a majority has them. */
    public CompletionStage<Void> record(Engine engine) {
        return work(engine::recordVariables);
    }

    /** The engine follows, and the leader has just recorded some. Completes when the engine has them. */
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
