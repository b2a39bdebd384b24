package io.shareddb.cluster.role;

import io.shareddb.cluster.repair.ReseedException;
import io.shareddb.cluster.role.health.EngineFailures;
import io.shareddb.cluster.role.loop.BackOff;
import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineInfo;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.IncompleteCopyException;
import io.shareddb.engine.role.Clients;
import io.shareddb.engine.snapshot.FileCopies;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the engine's process running. Role thread only; the engine is started on a worker thread. */
final class EngineRunner {
    private static final Logger log = LoggerFactory.getLogger(EngineRunner.class);

    /** The time after an engine exit by which all sessions have detected their lost statements. */
    private static final Duration SESSIONS_NOTICE = Duration.ofMillis(100);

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
     * @param anew whether the engine started with an empty data directory and has not followed since
     * @param incomplete the reason why its data must be replaced, or null
     */
    private record Running(
            Engine engine,
            EngineInfo info,
            boolean anew,
            @Nullable String incomplete) implements State {}

    private final EngineProcess process;
    private final RoleExecutor thread;
    private final Clients clients;
    private final BackOff backOff;
    private final EngineFailures engineFailures;
    private final Runnable wake;
    private State state = new Down();
    private boolean tried;
    private int generation; // Used to ignore results from earlier processes and jobs.
    private int endings;
    private String trouble = "";
    private volatile Optional<EngineInfo> info = Optional.empty();

    EngineRunner(EngineProcess process, Clients clients, RoleExecutor thread, RoleSettings settings, Runnable wake) {
        this.process = process;
        this.clients = clients;
        this.thread = thread;
        this.backOff = new BackOff(thread, settings.firstBackOff(), settings.maxBackOff());
        this.engineFailures = new EngineFailures(thread);
        this.wake = wake;
    }

    Condition condition() {
        if (state instanceof Running) {
            return Condition.READY;
        }
        return state instanceof Busy ? Condition.BUSY : Condition.DOWN;
    }

    boolean ready() {
        return state instanceof Running;
    }

    /** Returns the running engine. May be called only while {@link #ready} returns true. */
    Engine engine() {
        if (!(state instanceof Running running)) {
            throw new EngineException("the engine is not running");
        }
        return running.engine();
    }

    /** Returns whether the engine started empty and has not followed since. */
    boolean madeAnew() {
        return state instanceof Running running && running.anew();
    }

    /** Returns why the engine's data must be replaced before any other step, or null if the data is complete. */
    @Nullable
    String incomplete() {
        return state instanceof Running running ? running.incomplete() : null;
    }

    /** Returns whether at least one start attempt has finished, successfully or not. */
    boolean tried() {
        return tried;
    }

    /** Returns the number of consecutive failed starts. */
    int failures() {
        return backOff.failures();
    }

    /** Returns why the engine's data is considered corrupt, or empty if it is not. */
    Optional<String> broken() {
        return engineFailures.verdict();
    }

    /** Returns why the engine is not running, or an empty string if nothing failed. */
    String trouble() {
        return trouble;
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
    int endings() {
        return endings;
    }

    /** Starts the engine on a worker thread, unless the back-off has not elapsed yet. */
    void start() {
        if (!backOff.due(wake)) {
            return;
        }
        run(
                () -> {
                    boolean anew = process.start();
                    Engine fresh = process.administer();
                    String incomplete = prepare(fresh);
                    return new Running(fresh, fresh.info(), anew, incomplete);
                },
                null);
    }

    /**
     * Runs a job that replaces the engine's data.
     *
     * @param job the job, which must leave the engine running and prepared
     * @param done called on the role thread when the job has finished
     */
    void reload(Callable<Engine> job, Outcome done) {
        // Reuse the known engine info. Loading replaces the accounts too, which closes sessions that a pool may still
        // hand out.
        run(
                () -> {
                    Engine loaded = job.call();
                    thread.execute(engineFailures::replaced);
                    return new Running(loaded, info.orElseGet(loaded::info), false, null);
                },
                done);
    }

    /** Receives the outcome of a job: null on success, otherwise the failure. */
    @FunctionalInterface
    interface Outcome {
        void ended(@Nullable Throwable failure);
    }

    private void run(Callable<Running> job, @Nullable Outcome done) {
        int mine = ++generation;
        state = new Busy();
        thread.work(job, (started, failure) -> {
            if (mine == generation) {
                ended(mine, started, failure);
                if (done != null) {
                    done.ended(failure);
                }
                wake.run();
            }
        });
    }

    private void ended(int mine, @Nullable Running started, @Nullable Throwable failure) {
        tried = true;
        if (started == null) {
            process.kill(); // Clean up any remaining process.
            state = new Down();
            if (process.hasRoom()) {
                engineFailures.doesNotStart(failure);
            }
            trouble = "the engine failed to start: " + (failure == null ? "no reason given" : failure.getMessage());
            backOff.failed();
            log.warn("{} (failures={})", trouble, backOff.failures(), ReseedException.unlessExpected(failure));
            return;
        }
        info = Optional.of(started.info());
        state = started;
        engineFailures.started();
        trouble = "";
        process.exited().whenComplete((code, problem) -> thread.execute(() -> exited(mine, code)));
    }

    private void exited(int mine, @Nullable Integer code) {
        if (mine != generation || !ready()) {
            return;
        }
        generation++;
        endings++;
        state = new Down();
        String how = "the engine exited" + (code == null ? "" : " with " + code);
        trouble = how;
        backOff.failed();
        if (process.hasRoom()) {
            thread.schedule(SESSIONS_NOTICE, () -> {
                engineFailures.ended(how, clients.lostStatements() > 0);
                wake.run();
            });
        }
        log.warn("{}; restarting it", trouble);
        wake.run();
    }

    /** Records that the engine is following, which resets the back-off. */
    void worked() {
        if (state instanceof Running running) {
            state = new Running(running.engine(), running.info(), false, running.incomplete());
        }
        backOff.succeeded();
    }

    /** Kills the engine like {@code kill -9}. It is restarted without a back-off. */
    void kill() {
        generation++;
        state = new Down();
        process.kill();
    }

    /** Stops the engine permanently. */
    void stop(Duration grace) {
        boolean wasReady = ready();
        generation++;
        state = new Down();
        if (wasReady) {
            process.stop(grace);
        } else {
            process.kill();
        }
    }

    /** Wipes the data directory, then starts and prepares the engine. Blocks, so only jobs may call it. */
    Engine wipeAndStart() throws InterruptedException {
        process.kill();
        process.wipe();
        return startAgain();
    }

    /**
     * Installs the files that {@code files} has received, then starts and prepares the engine. Blocks, so only jobs may
     * call it.
     */
    Engine replaceAndStart(FileCopies files) throws InterruptedException {
        process.kill();
        files.install();
        return startAgain();
    }

    private Engine startAgain() throws InterruptedException {
        process.start();
        Engine fresh = process.administer();
        fresh.prepare();
        info = Optional.of(fresh.info());
        return fresh;
    }

    /** Prepares the engine, and returns why its data must be replaced, or null if the data is complete. */
    private static @Nullable String prepare(Engine engine) {
        try {
            engine.prepare();
            return null;
        } catch (IncompleteCopyException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
