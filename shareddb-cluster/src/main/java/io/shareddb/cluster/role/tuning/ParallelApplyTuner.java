package io.shareddb.cluster.role.tuning;

import java.time.Duration;
import java.util.Optional;

/**
 * Finds out whether an engine that is behind catches up faster with one applier or with several, and says which it is
 * to have. Role thread only.
 *
 * <p>One is faster where the engine waits for the processor: it hands nothing over to others and never has to begin
 * again because they were in each other's way. Several can be faster where it waits for the disk. So one applies as
 * long as that is enough; when the engine has been behind for a while, each way has its trial, and the faster one
 * stays.
 */
public final class ParallelApplyTuner {
    /** Transactions; fewer are no reason to change anything. */
    private static final long BEHIND = 1_000;

    private static final Duration TRIAL = Duration.ofSeconds(3);

    /**
     * Transactions of a trial: with fewer they are large, and to stop in the middle of one costs more than can be
     * gained.
     */
    private static final long ENOUGH = 300;

    /** For how long what a comparison has shown is believed. */
    private static final Duration KEPT = Duration.ofMinutes(3);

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
    private double othersRate; // of the other way, transactions per second; 0: it had no trial

    /** The engine follows from now on, with one applier. */
    public void restart() {
        parallel = false;
        forgetTrial();
    }

    private void forgetTrial() {
        phase = new Idle();
        othersRate = 0;
    }

    /**
     * At each look at the engine.
     *
     * @param applied what it has applied of the {@code committed} transactions
     * @return true if it is to apply in parallel from now on, false if not, empty if all stays as it is
     */
    public Optional<Boolean> look(long nowNanos, long committed, long applied) {
        if (phase instanceof Decided decided && nowNanos - decided.atNanos() < KEPT.toNanos()) {
            return Optional.empty();
        }
        if (committed - applied < BEHIND) {
            forgetTrial();
            return parallel ? Optional.of(change()) : Optional.empty();
        }
        if (!(phase instanceof Measuring trial)) {
            phase = new Measuring(nowNanos, applied);
            return Optional.empty();
        }
        if (nowNanos - trial.sinceNanos() < TRIAL.toNanos()) {
            return Optional.empty();
        }
        phase = new Idle();
        if (applied - trial.sinceSeq() < ENOUGH) {
            return Optional.empty();
        }
        double rate = (applied - trial.sinceSeq()) * 1e9 / (nowNanos - trial.sinceNanos());
        if (othersRate == 0) {
            othersRate = rate;
            return Optional.of(change());
        }
        boolean worse = rate < othersRate;
        othersRate = 0;
        phase = new Decided(nowNanos);
        return worse ? Optional.of(change()) : Optional.empty();
    }

    private boolean change() {
        parallel = !parallel;
        return parallel;
    }
}
