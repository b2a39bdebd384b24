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
 * Finds out what an engine holds and lets it follow the history. Role thread only, but for {@link #progress}.
 *
 * <p>Whatever happened to the engine ends what is known of it: then it is compared again.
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
        /** The data continues beyond the history. The engine cannot follow, so it must lead or be compared again. */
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

    /** Its content was found to belong to the history, and nothing happened to it since. */
    boolean compared() {
        return content != Content.UNVERIFIED;
    }

    /** It holds more than the history, and cannot follow: it must lead first, or be judged again. */
    boolean ahead() {
        return content == Content.AHEAD;
    }

    /** It was to lead, could have gone on, and failed. */
    void aheadInVain() {
        aheadInVain += ahead() ? 1 : 0;
    }

    /** What it held beyond is in the history now: it leads. */
    void arrived() {
        if (ahead()) {
            plan.ahead(null);
            content = Content.VERIFIED;
        }
        aheadInVain = 0;
    }

    /** Tries that failed in a row. */
    int failures() {
        return checks.failures();
    }

    /** How far the engine was at the last look; thread-safe. */
    Progress progress() {
        return watch.progress();
    }

    /** The engine has not answered for so long that others do its work. */
    boolean silent() {
        return watch.silent(role.settings().silence());
    }

    /** Tells whether the applier has work, but has finished none for a long time. */
    boolean stalled() {
        return compared() && watch.stalled();
    }

    String stall() {
        return "the applier has not finished transaction " + (watch.progress().seq() + 1) + " within "
                + EngineWatch.STALL.toSeconds()
                + " s: the transaction is large, or a session on this engine holds a lock";
    }

    /** That, in words. */
    String silence() {
        return "the engine has not answered for " + role.settings().silence().toMillis() + "ms";
    }

    /** The engine has not answered for so long that another process may do better. */
    boolean hangs() {
        return watch.silent(role.settings().unresponsive());
    }

    /** Why the applier stopped; null while it runs. */
    @Nullable
    String stopped() {
        return watch.stopped();
    }

    /**
     * @param following its applier should run
     * @param answers runs when the engine has answered
     */
    void look(boolean following, Runnable answers) {
        watch.look(role.runner().engine(), following && !ahead(), answers, role.wake());
    }

    /** Its applier works, and there is an answer how far it is: it gets as many hands as serve it best. */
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
            } catch (RuntimeException e) { // it is seen to have stopped, and follows again
                log.warn(
                        "{}: cannot change the applier's mode: {}", role.parts().own(), FailureText.of(e));
            }
            watch.restarted();
        });
    }

    /** Another process runs, or none. */
    void forget() {
        content = Content.UNVERIFIED;
        watch.forget();
        settlement.restart();
    }

    /** The engine may have written something of its own, or what it holds beyond the history must be judged again. */
    void interrupted() {
        content = Content.UNVERIFIED;
        settlement.restart();
        watch.follows();
    }

    /** The engine neither follows nor leads: finds out what it holds. */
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
                role.runner().kill(); // a fresh process may do better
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

    /** Whether the engine may not follow now, since its process ends over what comes after {@code from}. */
    private boolean endsOverNext(EnginePosition from) {
        TransactionArchive archive = role.parts().archive();
        long seq = archive.resolve(from).nextSeq();
        if (seq > archive.committed().seq()) {
            crashes.forget(); // there was nothing to apply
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
        } catch (RuntimeException e) { // old or damaged files of the log: they are reported where they are needed
            return "seq=" + seq;
        }
    }

    private boolean goAhead(Verdict.Ahead beyond, EngineState state) {
        if (aheadInVain >= role.settings().patience()) { // it does not go on where the log ends, or nobody can read it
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

    /** The applier stopped. */
    boolean brokeOff() {
        return watch.stopped() != null;
    }

    /** Again, then in a fresh process, then from a copy. */
    void again() {
        String why = watch.stopped();
        if (watch.errant()) { // its commit waits for ever and keeps its locks; a restart rolls it back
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
        if (!applierStops.isFirst()) { // something in the engine may be in the way, such as a stuck commit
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

    /** Counts how often the applier stopped without getting any further in between. */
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

        /** Nothing but a fresh copy will help. */
        boolean isHopeless() {
            return times > PATIENCE;
        }
    }
}
