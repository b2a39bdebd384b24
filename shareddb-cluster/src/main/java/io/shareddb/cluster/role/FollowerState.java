package io.shareddb.cluster.role;

import io.shareddb.cluster.role.health.AppliedSeq.Progress;
import io.shareddb.cluster.role.health.ApplierCrashes;
import io.shareddb.cluster.role.health.EngineWatch;
import io.shareddb.cluster.role.loop.BackOff;
import io.shareddb.cluster.role.loop.RoleInputs;
import io.shareddb.cluster.role.reconcile.Adoption;
import io.shareddb.cluster.role.reconcile.CommitHorizonCheck;
import io.shareddb.cluster.role.reconcile.Reconciler;
import io.shareddb.cluster.role.reconcile.RolePlan;
import io.shareddb.cluster.role.reconcile.Verdict;
import io.shareddb.cluster.role.tuning.ParallelApplyTuner;
import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineState;
import io.shareddb.log.archive.TransactionArchive;
import io.shareddb.log.archive.TransactionCursor;
import io.shareddb.log.archive.TransactionRecord;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.position.EnginePosition;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the engine's data with the transaction history and makes the engine follow. Role thread only, except for
 * {@link #progress}.
 *
 * <p>Any disruption of the engine invalidates the result, so the data is then reconciled again.
 */
final class FollowerState {
    private static final Logger log = LoggerFactory.getLogger(FollowerState.class);

    private static final String REMEDY =
            ". The node reseeds itself; keep the leader running until this node follows again,"
                    + " and do not repeat that statement";

    /** The known relation between the engine's data and the history. */
    private enum Content {
        /** The data has not been compared since the engine last started, led or stopped applying. */
        UNVERIFIED,
        /** The data is a prefix of the history. */
        VERIFIED,
        /** The data extends beyond the history. The engine cannot follow, so it must lead or be compared again. */
        AHEAD
    }

    private final RoleContext role;
    private final RolePlan plan;
    private final CommitHorizonCheck settlement;
    private final LeadershipTransfer handOver;
    private final Rebuild rebuild;
    private final LeaderSync sync;
    private final EngineWatch watch;
    private final Reconciler reconciler;
    private final BackOff checks;
    private final ApplierStops applierStops = new ApplierStops();
    private final ParallelApplyTuner pace = new ParallelApplyTuner();
    private final ApplierCrashes crashes;
    private Content content = Content.UNVERIFIED;
    private int aheadInVain;

    FollowerState(
            RoleContext role,
            RolePlan plan,
            CommitHorizonCheck settlement,
            Adoption adoption,
            LeadershipTransfer handOver,
            Rebuild rebuild,
            LeaderSync sync) {
        this.role = role;
        this.plan = plan;
        this.settlement = settlement;
        this.handOver = handOver;
        this.rebuild = rebuild;
        this.sync = sync;
        this.watch = new EngineWatch(role.thread(), role.parts().archive());
        RoleParts parts = role.parts();
        this.reconciler = new Reconciler(
                parts.own(),
                parts.engine(),
                parts.archive(),
                role.settings().replayLimit(),
                plan,
                settlement,
                adoption);
        this.checks = role.backOff();
        this.crashes = new ApplierCrashes(role.thread());
    }

    /** Returns whether the engine's data has been reconciled with the history, and the result is still valid. */
    boolean compared() {
        return content != Content.UNVERIFIED;
    }

    /**
     * Returns whether the engine is ahead of the history. Such an engine cannot follow until it has led or been
     * reconciled again.
     */
    boolean ahead() {
        return content == Content.AHEAD;
    }

    /** Counts a failed promotion of an engine that is ahead of the log. */
    void aheadInVain() {
        aheadInVain += ahead() ? 1 : 0;
    }

    /** Records a completed promotion. Any transactions by which the engine was ahead are now in the history. */
    void arrived() {
        if (ahead()) {
            plan.ahead(null);
            content = Content.VERIFIED;
        }
        aheadInVain = 0;
    }

    /** Returns the number of consecutive failed attempts to follow. */
    int failures() {
        return checks.failures();
    }

    /** Returns the engine's progress at the last poll. Thread-safe. */
    Progress progress() {
        return watch.progress();
    }

    /** Returns whether the engine has been unresponsive for so long that other nodes should take over its work. */
    boolean silent() {
        return watch.silent(role.settings().silence());
    }

    /** Returns whether the applier has pending work, but has not finished a transaction for a long time. */
    boolean stalled() {
        return compared() && watch.stalled();
    }

    String stall() {
        return "the applier has not finished transaction " + (watch.progress().seq() + 1) + " within "
                + EngineWatch.STALL.toSeconds()
                + " s: the transaction is large, or a session on this engine holds a lock";
    }

    /** Returns the status message for an unresponsive engine. */
    String silence() {
        return "the engine has not answered for " + role.settings().silence().toMillis() + "ms";
    }

    /** Returns whether the engine has been unresponsive for so long that it should be restarted. */
    boolean hangs() {
        return watch.silent(role.settings().unresponsive());
    }

    /** Returns why the applier stopped, or null while it is running. */
    @Nullable
    String stopped() {
        return watch.stopped();
    }

    /**
     * Polls the engine's state.
     *
     * @param following whether the applier is expected to be running
     * @param answers called when the engine has responded
     */
    void look(boolean following, Runnable answers) {
        watch.look(role.runner().engine(), following && !ahead(), answers, role.wake());
    }

    /** Switches between serial and parallel apply, based on lag. Called when the engine has reported its progress. */
    void keepUp() {
        if (ahead() || watch.stopped() != null) {
            return;
        }
        long applied = watch.progress().seq();
        long committed = role.parts().archive().committed().seq();
        pace.look(role.thread().nanoTime(), committed, applied).ifPresent(parallel -> {
            log.info(
                    "{} applies transactions {}: seq={} committed={}",
                    role.parts().own(),
                    parallel ? "in parallel" : "serially",
                    applied,
                    committed);
            try {
                role.runner().engine().applyInParallel(parallel);
            } catch (RuntimeException e) { // The next poll detects the stopped applier and restarts it.
                log.warn(
                        "{}: cannot change the applier's mode: {}", role.parts().own(), FailureText.of(e));
            }
            watch.restarted();
        });
    }

    /** Discards everything known about the engine, because its process has stopped or been replaced. */
    void forget() {
        content = Content.UNVERIFIED;
        watch.forget();
        settlement.restart();
    }

    /** Requires a new reconciliation, because the engine may have local writes or may still be ahead of the history. */
    void interrupted() {
        content = Content.UNVERIFIED;
        settlement.restart();
        watch.follows();
    }

    /** Reconciles an engine that neither follows nor leads, and returns whether another step is due immediately. */
    boolean begin(RoleInputs.Snapshot now) {
        if (!checks.due(role.wake())) {
            return false;
        }
        try {
            return compare(now);
        } catch (RuntimeException e) {
            checks.failed();
            String problem = "the engine cannot follow the leader: " + e.getMessage();
            role.trouble().is(problem);
            log.warn(
                    "{}: {} (failures={})",
                    role.parts().own(),
                    problem,
                    checks.failures(),
                    EngineException.ifUnexpected(e));
            rebuild.requestIfDiverged(e);
            if (checks.failures() % role.settings().patience() == 0
                    && role.runner().ready()) {
                role.runner().kill(); // A restart may fix the problem.
            }
            return true;
        }
    }

    private boolean compare(RoleInputs.Snapshot now) {
        Engine engine = role.runner().engine();
        EngineState state = engine.state();
        Verdict verdict = reconciler.reconcile(state, role.runner().madeAnew(), now.leads());
        if (verdict instanceof Verdict.Wait wait) {
            role.trouble().is(wait.reason());
            handOver.giveAway(now, wait.reason());
            return false;
        }
        if (verdict instanceof Verdict.Reseed reseed) {
            rebuild.request(reseed.reason());
            return true;
        }
        if (verdict instanceof Verdict.Ahead beyond) {
            return goAhead(beyond, state);
        }
        Verdict.Follow follow = (Verdict.Follow) verdict;
        if (endsOverNext(follow.from())) {
            return rebuild.due();
        }
        state.originated().ifPresent(gtid -> plan.verify(gtid.text()));
        sync.makeUp();
        engine.follow(role.parts().relay().get(), follow.from());
        content = Content.VERIFIED;
        pace.restart();
        role.trouble().isOver();
        watch.follows(state);
        role.runner().worked();
        checks.succeeded();
        log.info("{} follows from {}", role.parts().own(), follow.from().text());
        return true;
    }

    /** Returns whether the engine must not follow now, because it crashes on the transaction after {@code from}. */
    private boolean endsOverNext(EnginePosition from) {
        TransactionArchive archive = role.parts().archive();
        long seq = archive.resolve(from).nextSeq();
        if (seq > archive.committed().seq()) {
            crashes.forget(); // There was nothing to apply.
            return false;
        }
        if (crashes.isAnother(seq, role.runner().endings())) {
            String reason = "the engine exited " + (crashes.times() == 1 ? "once" : crashes.times() + " times")
                    + " before it had applied " + describe(archive, seq);
            log.warn("{}: {}", role.parts().own(), reason);
            role.trouble().is(reason);
            if (crashes.isHopeless()) {
                crashes.forget();
                rebuild.requestForCrash(seq - 1, reason);
                return true;
            }
        }
        return !crashes.due(role.wake());
    }

    private String describe(TransactionArchive archive, long seq) {
        try (TransactionCursor cursor = archive.read(seq)) {
            TransactionRecord next = cursor.next(Duration.ZERO);
            return next == null ? "seq=" + seq : role.parts().engine().family().describe(next);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "seq=" + seq;
        } catch (RuntimeException e) { // The log segment is old or damaged. Code that needs it reports the error.
            return "seq=" + seq;
        }
    }

    private boolean goAhead(Verdict.Ahead beyond, EngineState state) {
        // The engine's extra transactions do not continue the log, or cannot be read.
        if (aheadInVain >= role.settings().patience()) {
            rebuild.request(beyond.what() + " and cannot be appended to it");
            return true;
        }
        state.originated().ifPresent(last -> plan.ahead(last.text()));
        content = Content.AHEAD;
        checks.succeeded();
        role.trouble().is(beyond.what() + ": this node was the last leader and is appending it");
        log.warn(
                "{}: {}; appending it, because this node was the last leader",
                role.parts().own(),
                beyond.what());
        return true;
    }

    /** Returns whether the applier has stopped. */
    boolean brokeOff() {
        return watch.stopped() != null;
    }

    /**
     * Recovers from a stopped applier. Repeated stops escalate from a retry to an engine restart and then to a reseed.
     */
    void again() {
        String why = watch.stopped();
        if (watch.errant()) { // The errant commit would hold its locks forever. A restart rolls it back.
            log.warn("{}: {}; restarting the engine", role.parts().own(), why);
            content = Content.UNVERIFIED;
            watch.follows();
            role.runner().kill();
            return;
        }
        long seq = watch.progress().seq();
        int times = applierStops.count(seq);
        String reason = "the applier stopped at " + describe(role.parts().archive(), seq + 1) + ": " + why;
        log.warn("{}: {} (times={})", role.parts().own(), reason, times);
        if (applierStops.isHopeless()) {
            rebuild.requestForApplier(seq, reason + REMEDY);
        }
        content = Content.UNVERIFIED;
        watch.follows();
        if (!applierStops.isFirst()) { // Something in the engine, such as a stuck commit, may block the applier.
            role.runner().kill();
            return;
        }
        try {
            role.runner().engine().stopFollowing();
        } catch (RuntimeException e) {
            log.warn(
                    "{}: cannot stop the applier; killing the engine: {}",
                    role.parts().own(),
                    FailureText.of(e));
            role.runner().kill();
        }
    }

    /** Counts consecutive applier stops without progress in between. */
    private static final class ApplierStops {
        private static final int PATIENCE = 2;

        private int times;
        private long lastSeq = -1;

        /** Records a stop after {@code seq}, and returns the number of consecutive stops. */
        int count(long seq) {
            times = seq > lastSeq || times > PATIENCE ? 1 : times + 1;
            lastSeq = seq;
            return times;
        }

        boolean isFirst() {
            return times == 1;
        }

        /** Returns whether only a reseed can help. */
        boolean isHopeless() {
            return times > PATIENCE;
        }
    }
}
