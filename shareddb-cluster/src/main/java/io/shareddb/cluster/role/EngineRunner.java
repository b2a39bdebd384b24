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

/** Keeps the engine's process running. Role thread only; starting is done on another thread. */
final class EngineRunner {
    private static final Logger log = LoggerFactory.getLogger(EngineRunner.class);

    /** So long after an engine ended, all sessions know what they lost with it. */
    private static final Duration SESSIONS_NOTICE = Duration.ofMillis(100);

    /** What can be done with the engine now. */
    enum Condition {
        /** Does not run. */
        DOWN,
        /** Is being started or loaded. */
        BUSY,
        /** Answers. */
        READY
    }

    /** The state of the engine's process. */
    private sealed interface State {}

    private record Down() implements State {}

    private record Busy() implements State {}

    /**
     * An engine that has started and answers.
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
    private int generation; // what an earlier process or job reports does not count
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

    /** The engine that answers; only while {@link #ready}. */
    Engine engine() {
        if (!(state instanceof Running running)) {
            throw new EngineException("the engine is not running");
        }
        return running.engine();
    }

    /** It was empty when it was started, and has not followed yet. */
    boolean madeAnew() {
        return state instanceof Running running && running.anew();
    }

    /** Why its content must be replaced before anything else; null when it need not be. */
    @Nullable
    String incomplete() {
        return state instanceof Running running ? running.incomplete() : null;
    }

    /** At least one start ended, well or not. */
    boolean tried() {
        return tried;
    }

    /** Starts that failed in a row. */
    int failures() {
        return backOff.failures();
    }

    /** Why its data are taken for broken; empty while they are not. */
    Optional<String> broken() {
        return engineFailures.verdict();
    }

    /** Why it does not run; empty when nothing went wrong. */
    String trouble() {
        return trouble;
    }

    /** Which engine it was at the last start; thread-safe. */
    Optional<EngineInfo> info() {
        return info;
    }

    /** Grows with each start and each end. */
    int generation() {
        return generation;
    }

    /** How often it has ended by itself. */
    int endings() {
        return endings;
    }

    /** Starts it on another thread, unless it is too early for another try. */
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
     * Runs a job that replaces the content.
     *
     * @param job leaves the engine running and prepared
     * @param done told on the role's thread: null or what went wrong
     */
    void reload(Callable<Engine> job, Outcome done) {
        // Not asked again: loading replaces the accounts too, which ends sessions that a pool may still hand out.
        run(
                () -> {
                    Engine loaded = job.call();
                    thread.execute(engineFailures::replaced);
                    return new Running(loaded, info.orElseGet(loaded::info), false, null);
                },
                done);
    }

    /** Told how a job ended. */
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
            process.kill(); // whatever is left of it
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

    /** It follows: the next failure is the first one again. */
    void worked() {
        if (state instanceof Running running) {
            state = new Running(running.engine(), running.info(), false, running.incomplete());
        }
        backOff.succeeded();
    }

    /** {@code kill -9}; it is started again without a pause. */
    void kill() {
        generation++;
        state = new Down();
        process.kill();
    }

    /** Ends it for good. */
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

    /** A prepared engine in an empty data directory; blocks, for jobs only. */
    Engine wipeAndStart() throws InterruptedException {
        process.kill();
        process.wipe();
        return startAgain();
    }

    /** A prepared engine on the files that {@code files} received; blocks, for jobs only. */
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

    /** Null, or why its content must be replaced. */
    private static @Nullable String prepare(Engine engine) {
        try {
            engine.prepare();
            return null;
        } catch (IncompleteCopyException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
