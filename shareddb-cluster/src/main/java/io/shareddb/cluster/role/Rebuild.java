package io.shareddb.cluster.role;

import io.shareddb.cluster.repair.Reseed;
import io.shareddb.cluster.repair.ReseedException;
import io.shareddb.cluster.role.loop.BackOff;
import io.shareddb.cluster.role.reconcile.CommitHorizonCheck;
import io.shareddb.cluster.role.reconcile.RolePlan;
import io.shareddb.engine.DivergedException;
import io.shareddb.engine.Engine;
import io.shareddb.engine.IncompleteCopyException;
import io.shareddb.engine.snapshot.FileCopies;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the data of an engine that cannot catch up from the log. Role thread only; the data is loaded on a worker
 * thread.
 *
 * <p>The pending reseed is recorded on disk before the engine is touched, and stays recorded until the load is
 * complete.
 */
final class Rebuild {
    private static final Logger log = LoggerFactory.getLogger(Rebuild.class);

    /** How long a leader with untrusted data waits for a node that can provide a snapshot. */
    private static final Duration WAIT_FOR_DONOR = Duration.ofSeconds(15);

    private final RoleContext role;
    private final RolePlan plan;
    private final CommitHorizonCheck settlement;
    private final BackOff tries;
    private long stoppedAt = -1;
    private OptionalLong distrustedLeadingSince = OptionalLong.empty();
    private Replay replay = Replay.FIRST;

    /** Whether a replay of the history into an empty engine is tried before a snapshot, after it, or never. */
    private enum Replay {
        FIRST,
        LAST,
        NEVER
    }

    Rebuild(RoleContext role, RolePlan plan, CommitHorizonCheck settlement) {
        this.role = role;
        this.plan = plan;
        this.settlement = settlement;
        this.tries = role.backOff();
    }

    /** Returns whether a reseed is pending. The engine must not be used until it is done. */
    boolean due() {
        return plan.reseed() != null;
    }

    /** Returns the reason for the pending reseed, or null if none is pending. */
    @Nullable
    String reason() {
        return plan.reseed();
    }

    void request(String reason) {
        log.warn("{} must be reseeded: {}", role.parts().own(), reason);
        plan.startReseed(reason);
        role.trouble().is(reason);
    }

    /**
     * Requests a reseed because the applier cannot get past {@code seq}. The history itself may be at fault, so a
     * snapshot that contains the next transaction is preferred. The history is replayed only if no node provides one,
     * and only once.
     */
    void requestForApplier(long seq, String reason) {
        request(reason);
        replay = seq == stoppedAt ? Replay.NEVER : Replay.LAST;
        stoppedAt = seq;
    }

    /**
     * Requests a reseed because the engine crashes whenever it applies the transaction after {@code seq}. Only a
     * snapshot can help, so the history is not replayed.
     */
    void requestForCrash(long seq, String reason) {
        request(reason);
        replay = Replay.NEVER;
        stoppedAt = seq;
    }

    /** Requests a reseed if {@code failure} shows that the engine's data has diverged or is incomplete. */
    void requestIfDiverged(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof DivergedException || cause instanceof IncompleteCopyException) {
                request(String.valueOf(cause.getMessage()));
                return;
            }
        }
    }

    /**
     * Requests a reseed if the engine's data is corrupt, and returns whether it did. The last copy of the data is never
     * discarded: another node must be able to provide a snapshot, or the log must be complete. The log must have
     * started.
     */
    boolean requestIfBroken(boolean leads) {
        Optional<String> broken = role.runner().broken();
        boolean known = broken.isPresent() && settlement.settled(leads);
        if (!known || !(role.parts().reseed().possible() || canReplay(true))) {
            return false;
        }
        request(broken.get());
        return true;
    }

    /**
     * Handles data that a power loss may have damaged. The engine is reseeded from a snapshot or from the log if
     * possible. If no node has better data, the elected leader keeps its own, and the other nodes reseed from it.
     *
     * @return whether a decision was made
     */
    boolean resolveDistrust(String reason, boolean leads) {
        role.trouble().is(reason + "; waiting for a node that can provide a copy");
        if (!leads) {
            distrustedLeadingSince = OptionalLong.empty();
        }
        if (!settlement.settled(leads)) {
            return false;
        }
        boolean alone = role.parts().log().state().voters().size() == 1;
        // No follower has ever applied a single node's log, so that node does not discard its only copy for a replay.
        if (role.parts().reseed().possible() || (!alone && canReplay(true))) {
            request(reason);
            return true;
        }
        long now = role.thread().nanoTime();
        if (leads && distrustedLeadingSince.isEmpty()) {
            distrustedLeadingSince = OptionalLong.of(now);
        }

        if (!leads || (!alone && now - distrustedLeadingSince.getAsLong() < WAIT_FOR_DONOR.toNanos())) {
            return false;
        }
        log.error(
                "{} keeps its data, because no node has a better copy: {}."
                        + " Recent changes of that object may be lost; a restore from a backup repairs it",
                role.parts().own(),
                reason);
        role.parts().engine().trust();
        return true;
    }

    /**
     * Starts the pending reseed, once the outcome of all the engine's writes is known and the back-off has elapsed.
     *
     * @param leads whether this node is the Raft leader
     */
    void begin(boolean leads) {
        String reason = plan.reseed();
        if (reason == null || !settlement.settled(leads) || !tries.due(role.wake())) {
            return;
        }
        EngineRunner runner = role.runner();
        boolean wipe = role.parts().engine().managed() && (tries.failures() > 0 || !runner.ready());
        Engine running = wipe ? null : runner.engine();
        role.trouble().is(reason);
        // No node has provided a snapshot for some time.
        boolean inNeed = tries.failures() >= role.settings().patience();
        boolean replays =
                switch (replay) {
                    case FIRST -> canReplay(inNeed);
                    case LAST -> (inNeed || !role.parts().reseed().possible()) && canReplay(inNeed);
                    case NEVER -> false;
                };
        Optional<FileCopies> files = // Try files only once, because the engine may not work with them.
                tries.failures() == 0 ? role.parts().engine().files() : Optional.empty();
        long minSeq = Math.min(stoppedAt + 1, role.parts().archive().committed().seq());
        runner.reload(() -> load(running, replays, files, minSeq), this::ended);
    }

    /**
     * Loads the engine's new data. Blocks.
     *
     * @param running the engine to load, or null to start an empty one
     * @param replays whether the relay is to replay the entire history into an empty engine
     * @param files the receiver for a file snapshot, or empty to load rows
     * @param minSeq the transaction on which the applier stopped; other followers may be stuck before it too
     */
    private Engine load(@Nullable Engine running, boolean replays, Optional<FileCopies> files, long minSeq)
            throws InterruptedException {
        EngineRunner runner = role.runner();
        if (replays) {
            Engine empty = runner.wipeAndStart();
            role.parts().engine().trust();
            return empty;
        }
        Loaded loaded = new Loaded(runner, running, files);
        role.parts().reseed().load(loaded, minSeq, this::progress);
        role.parts().engine().trust();
        return loaded.engine();
    }

    /** The engine to load: the running one, an empty one, or one that is started on received files. */
    private static final class Loaded implements Reseed.Target {
        private final EngineRunner runner;
        private final @Nullable Engine running;
        private final Optional<FileCopies> files;
        private @Nullable Engine engine;

        Loaded(EngineRunner runner, @Nullable Engine running, Optional<FileCopies> files) {
            this.runner = runner;
            this.running = running;
            this.files = files;
        }

        @Override
        public Engine ready() throws InterruptedException {
            Engine ready = running == null ? runner.wipeAndStart() : running;
            engine = ready;
            return ready;
        }

        @Override
        public Optional<FileCopies> files() {
            return files;
        }

        @Override
        public void replaceFiles() throws InterruptedException {
            engine = runner.replaceAndStart(files.orElseThrow());
        }

        Engine engine() {
            return Objects.requireNonNull(engine, "nothing was loaded");
        }
    }

    /**
     * Returns whether the history can be replayed into an empty engine. A short, complete history is faster and more
     * reliable than a snapshot. A long one is replayed only if {@code however} is set, as a last resort.
     */
    private boolean canReplay(boolean however) {
        RoleParts parts = role.parts();
        return parts.engine().managed()
                && (however
                        || parts.archive().committed().seq() <= role.settings().replayLimit())
                && !parts.archive()
                        .resolve(parts.engine().family().position(""))
                        .dropped();
    }

    private void progress(String line) {
        role.thread().execute(() -> {
            role.trouble().is(line);
            role.publish().run();
        });
    }

    private void ended(@Nullable Throwable failure) {
        if (failure == null) {
            plan.finishReseed();
            tries.succeeded();
            role.trouble().isOver();
        } else {
            tries.failed();
            role.trouble()
                    .is(failure.getMessage()
                            + (stoppedAt < 0 ? "" : "; the reseed is needed because " + plan.reseed()));
            log.warn(
                    "{} could not be reseeded (failures={}): {}",
                    role.parts().own(),
                    tries.failures(),
                    failure.getMessage(),
                    ReseedException.unlessExpected(failure));
        }
    }
}
