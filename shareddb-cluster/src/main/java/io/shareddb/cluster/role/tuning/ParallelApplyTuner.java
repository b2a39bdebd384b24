package io.shareddb.cluster.role.tuning;

import java.time.Duration;
import java.util.Optional;

/**
 * Chooses between serial and parallel apply for a lagging engine by measuring both. Role thread only.
 *
 * <p>Serial apply is faster on a CPU-bound engine, because it has no hand-offs between threads and no retries after
 * conflicts. Parallel apply can be faster on a disk-bound engine. The tuner therefore uses serial apply as long as the
 * engine keeps up. After the engine has lagged for a while, the tuner runs a trial of each mode and keeps the faster
 * one.
 */
public final class ParallelApplyTuner {
    /** A lag of fewer transactions does not start a trial. */
    private static final long MIN_LAG_TRANSACTIONS = 1_000;

    private static final Duration TRIAL_DURATION = Duration.ofSeconds(3);

    /**
     * A trial that applies fewer transactions is ignored. The transactions are then large, and interrupting one costs
     * more than a mode change can gain.
     */
    private static final long MIN_TRIAL_TRANSACTIONS = 300;

    /** The time for which the result of a comparison remains valid. */
    private static final Duration DECISION_TTL = Duration.ofMinutes(3);

    /** The progress of the comparison between serial and parallel apply. */
    private sealed interface Phase {}

    /** No measurement is running. */
    private record Idle() implements Phase {}

    /** The rate of the current mode is being measured. */
    private record Measuring(long sinceNanos, long sinceSeq) implements Phase {}

    /** Both modes were measured, and the faster one is in use. */
    private record Decided(long atNanos) implements Phase {}

    private boolean parallel;
    private Phase phase = new Idle();
    private double otherModeRate; // In transactions per second; 0 if not measured yet.

    /** Resets the tuner when the engine starts to follow in serial mode. */
    public void reset() {
        parallel = false;
        resetTrial();
    }

    private void resetTrial() {
        phase = new Idle();
        otherModeRate = 0;
    }

    /**
     * Samples the engine's progress. Call this method after each poll.
     *
     * @param committed the number of committed transactions
     * @param applied the number of those transactions that the engine has applied
     * @return true to switch to parallel apply, false to switch to serial apply, or empty to keep the current mode
     */
    public Optional<Boolean> sample(long nowNanos, long committed, long applied) {
        if (phase instanceof Decided decided && nowNanos - decided.atNanos() < DECISION_TTL.toNanos()) {
            return Optional.empty();
        }
        if (committed - applied < MIN_LAG_TRANSACTIONS) {
            resetTrial();
            return parallel ? Optional.of(toggleMode()) : Optional.empty();
        }
        if (!(phase instanceof Measuring trial)) {
            phase = new Measuring(nowNanos, applied);
            return Optional.empty();
        }
        if (nowNanos - trial.sinceNanos() < TRIAL_DURATION.toNanos()) {
            return Optional.empty();
        }
        phase = new Idle();
        if (applied - trial.sinceSeq() < MIN_TRIAL_TRANSACTIONS) {
            return Optional.empty();
        }
        double rate = (applied - trial.sinceSeq()) * 1e9 / (nowNanos - trial.sinceNanos());
        if (otherModeRate == 0) {
            otherModeRate = rate;
            return Optional.of(toggleMode());
        }
        boolean slower = rate < otherModeRate;
        otherModeRate = 0;
        phase = new Decided(nowNanos);
        return slower ? Optional.of(toggleMode()) : Optional.empty();
    }

    private boolean toggleMode() {
        parallel = !parallel;
        return parallel;
    }
}
