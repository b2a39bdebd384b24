package io.shareddb.cluster.role;

import io.shareddb.cluster.repair.ReseedException;
import io.shareddb.cluster.role.health.EngineFailures;
import io.shareddb.cluster.role.loop.BackOff;
import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.engine.DataDirectory;
import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineInfo;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.IncompleteSnapshotException;
import io.shareddb.engine.RelayEngine;
import io.shareddb.engine.role.Clients;
import io.shareddb.engine.snapshot.FileSnapshots;
import io.shareddb.log.io.FailureText;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the engine's process running. Role thread only; the engine is started on a worker thread. */
final class EngineSupervisor {
    private static final Logger log = LoggerFactory.getLogger(EngineSupervisor.class);

    /** The time that client sessions need after an engine exit to detect that their statements were lost. */
    private static final Duration LOST_STATEMENT_DETECTION_DELAY = Duration.ofMillis(100);

    /** The time allowed for the shutdown of a planned restart. No client waits for it, and a kill costs a recovery. */
    private static final Duration RESTART_GRACE = Duration.ofMinutes(5);

    /** The availability of the engine. */
    enum Condition {
        /** The engine is not running. */
        DOWN,
        /** The engine is being started or loaded. */
        BUSY,
        /** The engine is running and responds. */
        READY
    }

    /** The state of the engine's process. */
    private sealed interface State {}

    private record Down() implements State {}

    private record Busy() implements State {}

    /**
     * An engine that has started and responds.
     *
     * @param startedEmpty whether the engine started with an empty data directory and has not followed since
     * @param incompleteReason the reason why its data must be replaced, or null
     */
    private record Running(
            Engine engine,
            EngineInfo info,
            boolean startedEmpty,
            @Nullable String incompleteReason) implements State {}

    private final EngineProcess process;
    private final RoleExecutor executor;
    private final Clients clients;
    private final BackOff backOff;
    private final EngineFailures engineFailures;
    private final Runnable wake;
    private State state = new Down();
    private boolean startAttempted;
    private int generation; // Used to ignore results from earlier processes and jobs.
    private int exitCount;
    private String failureReason = "";
    private volatile Optional<EngineInfo> info = Optional.empty();

    EngineSupervisor(
            EngineProcess process, Clients clients, RoleExecutor executor, RoleSettings settings, Runnable wake) {
        this.process = process;
        this.clients = clients;
        this.executor = executor;
        this.backOff = new BackOff(executor, settings.firstBackOff(), settings.maxBackOff());
        this.engineFailures = new EngineFailures(executor);
        this.wake = wake;
    }

    Condition condition() {
        if (state instanceof Running) {
            return Condition.READY;
        }
        return state instanceof Busy ? Condition.BUSY : Condition.DOWN;
    }

    boolean isReady() {
        return state instanceof Running;
    }

    /** Returns the running engine. May be called only while {@link #isReady} returns true. */
    Engine engine() {
        if (!(state instanceof Running running)) {
            throw new EngineException("the engine is not running");
        }
        return running.engine();
    }

    /** Returns the running engine of a {@link NodeRole}. */
    RelayEngine relayEngine() {
        return (RelayEngine) engine();
    }

    /** Returns whether the engine started empty and has not followed since. */
    boolean startedEmpty() {
        return state instanceof Running running && running.startedEmpty();
    }

    /** Returns why the engine's data must be replaced before any other step, or null if the data is complete. */
    @Nullable
    String incompleteReason() {
        return state instanceof Running running ? running.incompleteReason() : null;
    }

    /** Returns whether at least one start attempt has finished, successfully or not. */
    boolean startAttempted() {
        return startAttempted;
    }

    /** Returns the number of consecutive failed starts. */
    int failureCount() {
        return backOff.failures();
    }

    /** Returns why the engine's data is considered corrupt, or empty if it is not. */
    Optional<String> corruptionReason() {
        return engineFailures.corruptionReason();
    }

    /** Returns why the engine is not running, or an empty string if nothing failed. */
    String failureReason() {
        return failureReason;
    }

    /** Returns the engine's description from its last start. Thread-safe. */
    Optional<EngineInfo> info() {
        return info;
    }

    /** Returns a counter that increases whenever the engine starts or stops. */
    int generation() {
        return generation;
    }

    /** Returns the number of unexpected exits of the engine. */
    int exitCount() {
        return exitCount;
    }

    /** Starts the engine on a worker thread, unless the back-off has not elapsed yet. */
    void start() {
        if (!backOff.isDue(wake)) {
            return;
        }
        runJob(
                () -> {
                    boolean wasEmpty = process.start();
                    Engine engine = process.administer();
                    String incomplete = engine instanceof RelayEngine relayed ? prepare(relayed) : null;
                    return new Running(engine, engine.info(), wasEmpty, incomplete);
                },
                null);
    }

    /**
     * Runs a job that replaces the engine's data.
     *
     * @param job the job, which must leave the engine running and prepared
     * @param callback called on the role thread when the job has finished
     */
    void reload(Callable<Engine> job, JobCallback callback) {
        // Reuse the known engine info instead of querying it. Loading also replaces the accounts, which closes
        // connections that may still be in the pool.
        runJob(
                () -> {
                    Engine loaded = job.call();
                    executor.execute(engineFailures::reset);
                    return new Running(loaded, info.orElseGet(loaded::info), false, null);
                },
                callback);
    }

    /** Receives the outcome of a job: null on success, otherwise the failure. */
    @FunctionalInterface
    interface JobCallback {
        void onComplete(@Nullable Throwable failure);
    }

    private void runJob(Callable<Running> job, @Nullable JobCallback callback) {
        int jobGeneration = ++generation;
        state = new Busy();
        executor.runBlocking(job, (started, failure) -> {
            if (jobGeneration == generation) {
                onJobFinished(jobGeneration, started, failure);
                if (callback != null) {
                    callback.onComplete(failure);
                }
                wake.run();
            }
        });
    }

    private void onJobFinished(int jobGeneration, @Nullable Running started, @Nullable Throwable failure) {
        startAttempted = true;
        if (started == null) {
            process.kill(); // Clean up any remaining process.
            state = new Down();
            if (hasDiskSpace()) {
                engineFailures.recordFailedStart(failure);
            }
            failureReason =
                    "the engine failed to start: " + (failure == null ? "no reason given" : failure.getMessage());
            backOff.recordFailure();
            log.warn("{} (failures={})", failureReason, backOff.failures(), ReseedException.unlessExpected(failure));
            return;
        }
        info = Optional.of(started.info());
        state = started;
        engineFailures.recordStart();
        failureReason = "";
        process.whenExited()
                .whenComplete((exitCode, problem) -> executor.execute(() -> onExit(jobGeneration, exitCode)));
    }

    private void onExit(int jobGeneration, @Nullable Integer exitCode) {
        if (jobGeneration != generation || !isReady()) {
            return;
        }
        generation++;
        exitCount++;
        state = new Down();
        String message = "the engine exited" + (exitCode == null ? "" : " with " + exitCode);
        failureReason = message;
        backOff.recordFailure();
        if (hasDiskSpace()) {
            executor.schedule(LOST_STATEMENT_DETECTION_DELAY, () -> {
                engineFailures.recordCrash(message, clients.pollLostStatementCount() > 0);
                wake.run();
            });
        }
        log.warn("{}; restarting it", failureReason);
        wake.run();
    }

    /** Returns false if the disk of a managed engine is full. A failure is then no sign of corrupt data. */
    private boolean hasDiskSpace() {
        return process.data().map(DataDirectory::hasDiskSpace).orElse(true);
    }

    /** Records that the engine follows or leads, which resets the back-off. */
    void markServing() {
        if (state instanceof Running running) {
            state = new Running(running.engine(), running.info(), false, running.incompleteReason());
        }
        backOff.reset();
    }

    /** Kills the engine like {@code kill -9}. It is restarted without a back-off. */
    void kill() {
        generation++;
        state = new Down();
        process.kill();
    }

    /** Stops the engine gracefully on a worker thread. It is then restarted without a back-off. */
    void stopForRestart(Runnable onStopped) {
        int jobGeneration = ++generation;
        state = new Busy();
        executor.runBlocking(Executors.callable(() -> process.stop(RESTART_GRACE)), (_, failure) -> {
            if (jobGeneration == generation) {
                if (failure != null) {
                    log.warn("the engine did not stop gracefully; killing it: {}", FailureText.of(failure));
                    process.kill();
                }
                state = new Down();
                wake.run();
            }
            onStopped.run();
        });
        wake.run();
    }

    /** Stops the engine permanently. */
    void stop(Duration grace) {
        boolean wasReady = isReady();
        generation++;
        state = new Down();
        if (wasReady) {
            process.stop(grace);
        } else {
            process.kill();
        }
    }

    /** Wipes the data of a managed engine, then starts and prepares it. Blocks, so only jobs may call it. */
    Engine wipeAndStart() throws InterruptedException {
        process.kill();
        process.data().orElseThrow().wipe();
        return startAndPrepare();
    }

    /**
     * Installs the files that {@code files} has received, then starts and prepares the engine. Blocks, so only jobs may
     * call it.
     */
    Engine replaceAndStart(FileSnapshots files) throws InterruptedException {
        process.kill();
        files.install();
        return startAndPrepare();
    }

    private Engine startAndPrepare() throws InterruptedException {
        process.start();
        Engine engine = process.administer();
        if (engine instanceof RelayEngine relayed) {
            relayed.prepare();
        }
        info = Optional.of(engine.info());
        return engine;
    }

    /** Prepares the engine, and returns why its data must be replaced, or null if the data is complete. */
    private static @Nullable String prepare(RelayEngine engine) {
        try {
            engine.prepare();
            return null;
        } catch (IncompleteSnapshotException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
