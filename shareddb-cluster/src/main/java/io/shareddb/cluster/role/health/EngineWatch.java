package io.shareddb.cluster.role.health;

import io.shareddb.cluster.role.health.AppliedSeq.Progress;
import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineState;
import io.shareddb.log.archive.TransactionArchive;
import io.shareddb.log.position.Gtid;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks at the engine now and then: how far it is, whether its applier runs, whether it answers at all. Role thread
 * only, but for {@link #progress}; the questions are asked on another thread.
 */
public final class EngineWatch {
    private static final Logger log = LoggerFactory.getLogger(EngineWatch.class);

    /** Looks without an error after which an applier that does not run is taken for stopped. */
    private static final int MISSED_LOOKS = 10;

    /** An applier that has work and finishes no transaction for so long is stalled. */
    public static final Duration STALL = Duration.ofSeconds(15);

    private record Seen(EngineState state, Progress progress) {}

    private final RoleExecutor thread;
    private final TransactionArchive archive;
    private AppliedSeq appliedSeq;
    private volatile Progress progress = Progress.NONE;
    private boolean asking;
    private OptionalLong unansweredSinceNanos = OptionalLong.empty();
    private int followed; // counts; what was seen of an earlier follow does not count
    private int idleLooks;
    private @Nullable String stopped;
    private long advancedNanos; // when the applier last had no work, or had finished some
    private boolean stalled;
    private Optional<String> originated = Optional.empty(); // the engine's own last transaction; "" for none
    private boolean errant;

    public EngineWatch(RoleExecutor thread, TransactionArchive archive) {
        this.thread = thread;
        this.archive = archive;
        this.appliedSeq = new AppliedSeq(archive);
    }

    /** How far this process was at the last look, {@link Progress#NONE} before the first; thread-safe. */
    public Progress progress() {
        return progress;
    }

    /** Why its applier stopped; null while it runs. */
    public @Nullable String stopped() {
        return stopped;
    }

    /** It was just told to follow. */
    public void follows() {
        followed++;
        idleLooks = 0;
        stopped = null;
        advancedNanos = thread.nanoTime();
        stalled = false;
        originated = Optional.empty();
        errant = false;
    }

    /** The engine was told to follow while {@code state} described it. Any later transaction of its own is errant. */
    public void follows(EngineState state) {
        follows();
        originated = Optional.of(state.originated().map(Gtid::text).orElse(""));
    }

    /** The applier was restarted with other settings. */
    public void restarted() {
        followed++;
        idleLooks = 0;
        stopped = null;
    }

    public boolean stalled() {
        return stalled;
    }

    /** Tells whether a client has written to this following engine. */
    public boolean errant() {
        return errant;
    }

    /**
     * It has not answered for longer than {@code limit}, however often it was asked. That nobody could ask is no answer
     * either.
     */
    public boolean silent(Duration limit) {
        return unansweredSinceNanos.isPresent()
                && thread.nanoTime() - unansweredSinceNanos.getAsLong() > limit.toNanos();
    }

    /** Another process: what the former was asked does not matter any more, and this one may hold less than it did. */
    public void forget() {
        follows();
        asking = false;
        unansweredSinceNanos = OptionalLong.empty();
        appliedSeq = new AppliedSeq(archive);
        progress = Progress.NONE;
    }

    /**
     * Asks once, unless an answer is still out.
     *
     * @param following it was told to follow, and its applier should run
     * @param answers runs when it has answered
     * @param wake runs when something must be done
     */
    public void look(Engine engine, boolean following, Runnable answers, Runnable wake) {
        if (asking) {
            return;
        }
        asking = true;
        if (unansweredSinceNanos.isEmpty()) {
            unansweredSinceNanos = OptionalLong.of(thread.nanoTime());
        }
        int mine = followed;
        long nowMillis = thread.currentTimeMillis();
        AppliedSeq applied = appliedSeq;
        thread.work(
                () -> {
                    EngineState state = engine.state();
                    return new Seen(state, applied.of(state.applied(), nowMillis));
                },
                (seen, failure) -> {
                    asking = false;
                    if (mine != followed) {
                        return;
                    }
                    if (seen == null) {
                        log.debug("the engine did not say how it is: {}", String.valueOf(failure));
                    } else {
                        unansweredSinceNanos = OptionalLong.empty();
                        stalled = false;
                        if (following) {
                            if (seen.progress().seq() != progress.seq()
                                    || seen.progress().seq()
                                            >= archive.committed().seq()) {
                                advancedNanos = thread.nanoTime();
                            }
                            stalled = thread.nanoTime() - advancedNanos >= STALL.toNanos();
                            progress = seen.progress();
                            judge(seen.state(), wake);
                        }
                        answers.run();
                    }
                });
    }

    private void judge(EngineState state, Runnable wake) {
        String own = state.originated().map(Gtid::text).orElse("");
        if (originated.isPresent() && !own.isEmpty() && !own.equals(originated.get())) {
            errant = true;
            stopped = "a client wrote " + own + " directly to this follower's engine";
            wake.run();
            return;
        }
        if (state.following()) {
            idleLooks = 0;
            return;
        }
        idleLooks++;
        if (state.followError().isPresent() || idleLooks >= MISSED_LOOKS) {
            stopped = state.followError().orElse("it is not running");
            wake.run();
        }
    }
}
