package io.shareddb.cluster.role;

import io.shareddb.cluster.restart.EngineRestart;
import io.shareddb.cluster.role.loop.BackOff;
import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.cluster.role.loop.RoleInputs;
import io.shareddb.cluster.role.loop.StatusReason;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.RelayEngine;
import io.shareddb.engine.snapshot.PhysicalReplica;
import io.shareddb.log.NodeId;
import io.shareddb.log.history.ReadableHistory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state and services that the components of one role share.
 *
 * @param statusReason the human-readable status reason from the last step
 * @param wake schedules the role's next step; may be called from any thread
 * @param publish publishes the current role; role thread only
 */
record RoleContext(
        RoleDependencies dependencies,
        RoleSettings settings,
        RoleExecutor executor,
        RoleInputs inputs,
        EngineSupervisor supervisor,
        StatusReason statusReason,
        Runnable wake,
        Runnable publish) {
    private static final Logger log = LoggerFactory.getLogger(RoleContext.class);

    NodeId selfId() {
        return dependencies.selfId();
    }

    ReadableHistory history() {
        return dependencies.history();
    }

    long nanoTime() {
        return executor.nanoTime();
    }

    /** Schedules the role's next step after {@code delay}. */
    void wakeAfter(Duration delay) {
        executor.schedule(delay, wake);
    }

    /** Starts the Raft log. A failure becomes the role's fatal error. */
    void startLog() {
        try {
            dependencies.startLog().run();
        } catch (RuntimeException e) {
            log.error("{}: the Raft log failed to start", selfId(), e);
            inputs.onFatal(e);
        }
    }

    /** Runs {@code job} on a worker thread, and then {@code callback} on the role thread. */
    void runBlocking(Runnable job, EngineSupervisor.JobCallback callback) {
        executor.runBlocking(Executors.callable(job), (_, failure) -> callback.onComplete(failure));
    }

    /**
     * Creates the planned restart of this role's engine.
     *
     * @param isWritable tells whether the role has published a writable view
     */
    EngineRestart newEngineRestart(BooleanSupplier isWritable) {
        EngineRestart.Host host = new EngineRestart.Host() {
            @Override
            public boolean isServing(boolean asLeader) {
                RoleInputs.Snapshot current = inputs.snapshot();
                return supervisor.isReady()
                        && !current.stopping()
                        && (asLeader ? isWritable.getAsBoolean() : !current.isLeader());
            }

            @Override
            public void publish() {
                publish.run();
            }

            @Override
            public void stopEngine(Runnable onStopped) {
                // A commit that waits for the log must not be released by the shutdown.
                if (isWritable.getAsBoolean() && supervisor.engine() instanceof RelayEngine && !tryCloseForWrites()) {
                    dependencies.engine().kill();
                }
                supervisor.stopForRestart(onStopped);
            }
        };
        return new EngineRestart(
                dependencies.engine(), dependencies.clients(), executor, settings.switchoverWait(), host);
    }

    /** Makes the leader's engine read-only, and returns whether its pending commits have finished in time. */
    boolean tryCloseForWrites() {
        try {
            return supervisor.engine().closeForWrites(settings.fenceTimeout());
        } catch (EngineException e) {
            return false;
        }
    }

    BackOff newBackOff() {
        return new BackOff(executor, settings.firstBackOff(), settings.maxBackOff());
    }

    long millisSince(long startNanos) {
        return (executor.nanoTime() - startNanos) / 1_000_000;
    }

    /** Returns the engine's data if the engine replicates changes of files. */
    Optional<PhysicalReplica> physicalReplica() {
        return dependencies.engine().physicalReplica();
    }
}
