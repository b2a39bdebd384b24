package io.shareddb.cluster.role.tuning;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ParallelApplyTunerTest {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final ParallelApplyTuner tuner = new ParallelApplyTuner();
    private long nowNanos = 1;
    private long committed;
    private double applied;
    private boolean parallel;
    private int modeChanges;

    /**
     * Simulates the engine for {@code time}. The commit rate and the serial and parallel apply rates are in
     * transactions per second.
     */
    private void simulate(Duration time, double commitRate, double serialRate, double parallelRate) {
        double seconds = POLL_INTERVAL.toMillis() / 1000.0;
        for (Duration remaining = time; !remaining.isZero(); remaining = remaining.minus(POLL_INTERVAL)) {
            nowNanos += POLL_INTERVAL.toNanos();
            committed += (long) (commitRate * seconds);
            applied = Math.min((double) committed, applied + (parallel ? parallelRate : serialRate) * seconds);
            tuner.sample(nowNanos, committed, (long) applied).ifPresent(next -> {
                assertThat(next).isNotEqualTo(parallel);
                parallel = next;
                modeChanges++;
            });
        }
    }

    @Test
    void staysSerialWhileEngineKeepsUp() {
        simulate(Duration.ofHours(1), 5_000, 6_000, 12_000);
        assertThat(modeChanges).isZero();
    }

    @Test
    void switchesToParallelIfFaster() {
        simulate(Duration.ofSeconds(20), 5_000, 1_000, 6_000);
        assertThat(parallel).isTrue();
        assertThat(modeChanges).isEqualTo(1);
        simulate(Duration.ofMinutes(2), 5_000, 1_000, 6_000);
        assertThat(committed - applied).isLessThan(1_000);
        assertThat(modeChanges).isEqualTo(1);
    }

    @Test
    void returnsToSerialIfParallelIsSlower() {
        simulate(Duration.ofSeconds(60), 5_000, 4_000, 2_000);
        assertThat(parallel).isFalse();
        assertThat(modeChanges).isEqualTo(2);
        simulate(Duration.ofMinutes(2), 5_000, 4_000, 2_000);
        assertThat(modeChanges).isEqualTo(2);
    }

    @Test
    void returnsToSerialAfterDecisionExpires() {
        simulate(Duration.ofMinutes(2), 5_000, 1_000, 6_000);
        simulate(Duration.ofMinutes(5), 100, 1_000, 6_000);
        assertThat(parallel).isFalse();
        assertThat(modeChanges).isEqualTo(2);
    }

    @Test
    void returnsToSerialIfEngineCatchesUpDuringTrial() {
        committed = 20_000;
        simulate(Duration.ofSeconds(30), 0, 2_000, 20_000);
        assertThat(parallel).isFalse();
        assertThat(modeChanges).isEqualTo(2);
    }

    @Test
    void largeTransactionsAreNotInterrupted() {
        committed = 10_000;
        simulate(Duration.ofMinutes(5), 0, 10, 10);
        assertThat(modeChanges).isZero();
    }

    @Test
    void resetReturnsToSerialMode() {
        simulate(Duration.ofSeconds(20), 5_000, 1_000, 6_000);
        assertThat(parallel).isTrue();
        tuner.reset();
        parallel = false;
        simulate(Duration.ofSeconds(20), 5_000, 1_000, 6_000);
        assertThat(parallel).isTrue();
    }
}
