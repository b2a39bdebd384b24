package io.shareddb.cluster.role.health;

import io.shareddb.cluster.role.health.AppliedSeq.Progress;
import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.engine.EngineState;
import io.shareddb.engine.RelayEngine;
import io.shareddb.log.history.CommitPoint;
import io.shareddb.log.history.ReadableHistory;
import io.shareddb.log.position.TransactionId;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the engine for its progress, the state of its applier and its responsiveness. Role thread only, except for
 * {@link #progress()}. The queries run on another thread.
 */
public final class EngineHealthMonitor {
    private static final Logger log = LoggerFactory.getLogger(EngineHealthMonitor.class);

    /** An applier that is not running and reports no error is considered stopped after this many polls. */
    private static final int MAX_IDLE_POLLS = 10;

    /** An applier is considered stalled if it has pending work and finishes no transaction for this long. */
    public static final Duration STALL_TIMEOUT = Duration.ofSeconds(15);

    /** A longer gap between two polls means that the operator did not run, which must not count against the engine. */
    private static final Duration MAX_POLL_GAP = Duration.ofSeconds(1);

    /** The engine is idle once it has had nothing to commit or to apply for this long. */
    private static final Duration IDLE_AFTER = Duration.ofSeconds(2);

    /** An idle engine is polled once in this many poll intervals. */
    private static final int IDLE_POLL_INTERVALS = 5;

    private record PollResult(EngineState state, Progress progress) {}

    private final RoleExecutor executor;
    private final ReadableHistory history;
    private final Duration pollInterval;
    private AppliedSeq appliedSeq;
    private volatile Progress progress = Progress.NONE;
    private boolean pollInFlight;
    private long lastPollNanos;
    private boolean unanswered; // The last poll is in flight or has failed.
    private long unansweredNanos;
    private long inactiveNanos; // The part of unansweredNanos since the engine last committed as the leader.
    private long lastCommittedSeq;
    private int applierGeneration; // Incremented on each applier start, to discard stale poll results.
    private int idlePolls;
    private @Nullable String stopReason;
    private long lastProgressNanos; // The last time that the applier was idle or made progress.
    private boolean stalled;
    // The last local transaction when following started: "" if there was none, empty if unknown.
    private Optional<String> lastLocalAtFollowStart = Optional.empty();
    private boolean errant;
    private @Nullable CommitPoint lastCommitted;
    private long lastActiveNanos;
    private boolean skipping; // Whether polls were skipped since the last one.

    public EngineHealthMonitor(RoleExecutor executor, ReadableHistory history, Duration pollInterval) {
        this.pollInterval = pollInterval;
        this.executor = executor;
        this.history = history;
        this.appliedSeq = new AppliedSeq(history);
    }

    /**
     * Returns the engine's progress at the last poll, or {@link Progress#NONE} before the first poll of this engine
     * process. Thread-safe.
     */
    public Progress progress() {
        return progress;
    }

    /** Returns the reason why the applier stopped, or null while it runs. */
    public @Nullable String stopReason() {
        return stopReason;
    }

    /** Records that the engine has just started to follow. */
    public void onFollowStarted() {
        applierGeneration++;
        idlePolls = 0;
        stopReason = null;
        lastProgressNanos = executor.nanoTime();
        lastActiveNanos = lastProgressNanos;
        stalled = false;
        lastLocalAtFollowStart = Optional.empty();
        errant = false;
    }

    /** Records that the engine has just started to follow from {@code state}. Any later local transaction is errant. */
    public void onFollowStarted(EngineState state) {
        onFollowStarted();
        lastLocalAtFollowStart =
                Optional.of(state.originated().map(TransactionId::text).orElse(""));
    }

    /** Records that the applier was restarted with different settings. */
    public void onApplierRestarted() {
        applierGeneration++;
        idlePolls = 0;
        stopReason = null;
    }

    public boolean isStalled() {
        return stalled;
    }

    /** Returns whether a client has written directly to this follower's engine. */
    public boolean hasErrantTransaction() {
        return errant;
    }

    /**
     * Returns whether no poll has succeeded for longer than {@code timeout}. A query that could not be sent also counts
     * as unanswered.
     */
    public boolean isUnresponsive(Duration timeout) {
        return unansweredNanos > timeout.toNanos();
    }

    /** Returns whether the engine has neither answered a poll nor committed for longer than {@code timeout}. */
    public boolean isInactive(Duration timeout) {
        return inactiveNanos > timeout.toNanos();
    }

    /** Records the leader's new commits, which show that its engine works even if it answers polls slowly. */
    public void observeCommits() {
        long seq = history.committed().seq();
        if (seq != lastCommittedSeq) {
            lastCommittedSeq = seq;
            inactiveNanos = 0;
        }
    }

    /** Restarts the measurement of the engine's silence. */
    public void resetSilence() {
        unansweredNanos = 0;
        inactiveNanos = 0;
    }

    private void measureSilence() {
        long now = executor.nanoTime();
        if (unanswered) {
            long gap = Math.min(now - lastPollNanos, MAX_POLL_GAP.toNanos());
            unansweredNanos += gap;
            inactiveNanos += gap;
        }
        lastPollNanos = now;
    }

    /**
     * Resets all state for a new engine process. Pending polls of the previous process are discarded. So is the
     * progress, because the new process may hold fewer transactions.
     */
    public void reset() {
        onFollowStarted();
        pollInFlight = false;
        unanswered = false;
        resetSilence();
        skipping = false;
        appliedSeq = new AppliedSeq(history);
        progress = Progress.NONE;
    }

    /**
     * Returns whether the engine is healthy and has had no work for a while. Call this method before each poll.
     *
     * @param following whether the engine was set to follow
     */
    public boolean detectIdle(boolean following) {
        CommitPoint committed = history.committed();
        boolean applierNeedsAttention =
                following && (progress.seq() < committed.seq() || idlePolls > 0 || stopReason != null);
        if (!committed.equals(lastCommitted) || applierNeedsAttention || unanswered) {
            lastCommitted = committed;
            lastActiveNanos = executor.nanoTime();
        }
        return executor.nanoTime() - lastActiveNanos >= IDLE_AFTER.toNanos();
    }

    /**
     * Skips polls of an idle engine. If the next poll gets no response, the skipped ones count as unanswered too, so
     * skipping does not delay the detection of a hung engine.
     *
     * @return the time until the next poll is due, or zero if it is due now
     */
    public Duration skipPolls() {
        skipping = true;
        long dueNanos = lastPollNanos + IDLE_POLL_INTERVALS * pollInterval.toNanos();
        return Duration.ofNanos(Math.max(0, dueNanos - executor.nanoTime()));
    }

    /** Returns the time that the skipped polls would have covered. */
    private long skippedNanos() {
        long intervalNanos = pollInterval.toNanos();
        long gapNanos = Math.min(executor.nanoTime() - lastPollNanos, IDLE_POLL_INTERVALS * intervalNanos);
        return skipping ? Math.max(0, gapNanos - intervalNanos) : 0;
    }

    /**
     * Polls the engine once, unless a poll is still in flight.
     *
     * @param following whether the engine was set to follow, so that its applier should be running
     * @param onResponse runs when the engine has responded
     * @param wake runs when the role must take action
     */
    public void poll(RelayEngine engine, boolean following, Runnable onResponse, Runnable wake) {
        long skippedNanos = unanswered ? 0 : skippedNanos();
        skipping = false;
        measureSilence();
        if (pollInFlight) {
            return;
        }
        pollInFlight = true;
        unanswered = true;
        unansweredNanos += skippedNanos;
        inactiveNanos += skippedNanos;
        int generation = applierGeneration;
        long nowMillis = executor.nanoTime() / 1_000_000;
        AppliedSeq applied = appliedSeq;
        executor.runBlocking(
                () -> {
                    EngineState state = engine.state();
                    return new PollResult(state, applied.progressAt(state.applied(), nowMillis));
                },
                (result, failure) -> {
                    pollInFlight = false;
                    if (generation != applierGeneration) {
                        return;
                    }
                    if (result == null) {
                        log.debug("cannot query the engine's state: {}", String.valueOf(failure));
                    } else {
                        unanswered = false;
                        resetSilence();
                        stalled = false;
                        if (following) {
                            if (result.progress().seq() != progress.seq()
                                    || result.progress().seq()
                                            >= history.committed().seq()) {
                                lastProgressNanos = executor.nanoTime();
                            }
                            stalled = executor.nanoTime() - lastProgressNanos >= STALL_TIMEOUT.toNanos();
                            progress = result.progress();
                            checkApplier(result.state(), wake);
                        }
                        onResponse.run();
                    }
                });
    }

    private void checkApplier(EngineState state, Runnable wake) {
        String lastLocal = state.originated().map(TransactionId::text).orElse("");
        if (lastLocalAtFollowStart.isPresent()
                && !lastLocal.isEmpty()
                && !lastLocal.equals(lastLocalAtFollowStart.get())) {
            errant = true;
            stopReason = "a client wrote " + lastLocal + " directly to this follower's engine";
            wake.run();
            return;
        }
        if (state.following()) {
            idlePolls = 0;
            return;
        }
        idlePolls++;
        if (state.followError().isPresent() || idlePolls >= MAX_IDLE_POLLS) {
            stopReason = state.followError().orElse("it is not running");
            wake.run();
        }
    }
}
