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
 * Replaces the content of an engine that cannot be completed. Role thread only; loading is done on another one.
 *
 * <p>That it is due is on disk before the engine is touched, and until the copy is whole.
 */
final class Rebuild {
    private static final Logger log = LoggerFactory.getLogger(Rebuild.class);

    /** How long a leader with distrusted data waits for a node that can give it a copy. */
    private static final Duration WAIT_FOR_DONOR = Duration.ofSeconds(15);

    private final RoleContext role;
    private final RolePlan plan;
    private final CommitHorizonCheck settlement;
    private final BackOff tries;
    private long stoppedAt = -1;
    private OptionalLong distrustedLeadingSince = OptionalLong.empty();
    private Replay replay = Replay.FIRST;

    /** When a replay of the history into an empty engine is tried, beside a copy. */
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

    /** Nothing else may be done with the engine before. */
    boolean due() {
        return plan.reseed() != null;
    }

    /** Why it is due; null when it is not. */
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
     * The applier does not get beyond {@code seq}. The history itself may be at fault, so a copy that has the next
     * transaction comes first. The history is replayed only if no node gives one, and only once.
     */
    void requestForApplier(long seq, String reason) {
        request(reason);
        replay = seq == stoppedAt ? Replay.NEVER : Replay.LAST;
        stoppedAt = seq;
    }

    /**
     * The engine's process ends whenever it applies the transaction after {@code seq}: only a copy helps, not the
     * history.
     */
    void requestForCrash(long seq, String reason) {
        request(reason);
        replay = Replay.NEVER;
        stoppedAt = seq;
    }

    /** Requests it if {@code failure} says that the content is at fault. */
    void requestIfDiverged(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof DivergedException || cause instanceof IncompleteCopyException) {
                request(String.valueOf(cause.getMessage()));
                return;
            }
        }
    }

    /**
     * Requests it if the engine's data are broken, but never of what is all that is left: another node can give a copy,
     * or the log holds everything. The log has started.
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
     * Decides about data that a loss of power may have damaged. It is rebuilt from a copy or from the log if possible.
     * If no node has better data, the elected leader keeps its own, and the other nodes then copy it.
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
        // No follower has ever applied a lone node's log, so that node does not give up its only copy for a replay.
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

    /** Begins when everything that the engine wrote is decided, and not too soon after a failed try.
     *
     * @param leads this node leads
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
        boolean inNeed = tries.failures() >= role.settings().patience(); // nobody gave a copy for some time
        boolean replays =
                switch (replay) {
                    case FIRST -> canReplay(inNeed);
                    case LAST -> (inNeed || !role.parts().reseed().possible()) && canReplay(inNeed);
                    case NEVER -> false;
                };
        Optional<FileCopies> files = // the engine may not get on with them
                tries.failures() == 0 ? role.parts().engine().files() : Optional.empty();
        long minSeq = Math.min(stoppedAt + 1, role.parts().archive().committed().seq());
        runner.reload(() -> load(running, replays, files, minSeq), this::ended);
    }

    /**
     * Loads; blocks.
     *
     * @param running null: an empty one is to be started
     * @param replays the relay will send everything to an empty engine
     * @param files receives files; empty if rows are to be loaded
     * @param minSeq what the applier stopped at: other followers may be stuck before it as well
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

    /** The engine that is loaded: the running one, an empty one, or one on other files. */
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
     * A short history that is complete is quicker and surer than a copy, if there is an empty engine to replay it into.
     * A long one is better than none.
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
