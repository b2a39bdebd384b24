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
 * Polls the engine for its progress, the state of its applier and its responsiveness. Role thread only, except for
 * {@link #progress()}. The queries run on another thread.
 */
public final class EngineWatch {
    private static final Logger log = LoggerFactory.getLogger(EngineWatch.class);

    /** An applier that is not running and reports no error is considered stopped after this many polls. */
    private static final int MISSED_LOOKS = 10;

    /** An applier is considered stalled if it has pending work and finishes no transaction for this long. */
    public static final Duration STALL = Duration.ofSeconds(15);

    private record Seen(EngineState state, Progress progress) {}

    private final RoleExecutor thread;
    private final TransactionArchive archive;
    private AppliedSeq appliedSeq;
    private volatile Progress progress = Progress.NONE;
    private boolean asking;
    private OptionalLong unansweredSinceNanos = OptionalLong.empty();
    private int followed; // Incremented on each applier start, to discard stale poll results.
    private int idleLooks;
    private @Nullable String stopped;
    private long advancedNanos; // The last time that the applier was idle or made progress.
    private boolean stalled;
    private Optional<String> originated = Optional.empty(); // The last local transaction, or "" for none.
    private boolean errant;

    public EngineWatch(RoleExecutor thread, TransactionArchive archive) {
        this.thread = thread;
        this.archive = archive;
        this.appliedSeq = new AppliedSeq(archive);
    }

    /**
     * Returns the engine's progress at the last poll, or {@link Progress#NONE} before the first poll of this engine
     * process. Thread-safe.
     */
    public Progress progress() {
        return progress;
    }

    /** Returns the reason why the applier stopped, or null while it runs. */
    public @Nullable String stopped() {
        return stopped;
    }

    /** Records that the engine has just started to follow. */
    public void follows() {
        followed++;
        idleLooks = 0;
        stopped = null;
        advancedNanos = thread.nanoTime();
        stalled = false;
        originated = Optional.empty();
        errant = false;
    }

    /** Records that the engine has just started to follow from {@code state}. Any later local transaction is errant. */
    public void follows(EngineState state) {
        follows();
        originated = Optional.of(state.originated().map(Gtid::text).orElse(""));
    }

    /** Records that the applier was restarted with different settings. */
    public void restarted() {
        followed++;
        idleLooks = 0;
        stopped = null;
    }

    public boolean stalled() {
        return stalled;
    }

    /** Returns whether a client has written directly to this follower's engine. */
    public boolean errant() {
        return errant;
    }

    /**
     * Returns whether no poll has succeeded for longer than {@code limit}. A query that could not be sent also counts
     * as unanswered.
     */
    public boolean silent(Duration limit) {
        return unansweredSinceNanos.isPresent()
                && thread.nanoTime() - unansweredSinceNanos.getAsLong() > limit.toNanos();
    }

    /**
     * Resets all state for a new engine process. Pending polls of the previous process are discarded, and the new
     * process may hold fewer transactions.
     */
    public void forget() {
        follows();
        asking = false;
        unansweredSinceNanos = OptionalLong.empty();
        appliedSeq = new AppliedSeq(archive);
        progress = Progress.NONE;
    }

    /**
     * Polls the engine once, unless a poll is still in flight.
     *
     * @param following whether the engine was set to follow, so that its applier should be running
     * @param answers runs when the engine has responded
     * @param wake runs when the role must take action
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
