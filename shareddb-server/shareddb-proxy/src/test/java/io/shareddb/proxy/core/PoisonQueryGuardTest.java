package io.shareddb.proxy.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PoisonQueryGuardTest {
    private static final long STATEMENT = 7;

    private long nanos;
    private final PoisonQueryGuard guard = new PoisonQueryGuard(() -> nanos);

    private void advanceClock(Duration time) {
        nanos += time.toNanos();
    }

    private void crashEngine() {
        advanceClock(Duration.ofSeconds(1));
        assertThat(guard.checkBlocked(STATEMENT)).isEmpty();
        guard.recordCrash(STATEMENT);
    }

    @Test
    void statementIsBlockedAfterTwoCrashes() {
        crashEngine();
        crashEngine();
        assertThat(guard.checkBlocked(STATEMENT)).contains(Duration.ofSeconds(10));
        advanceClock(Duration.ofSeconds(9));
        assertThat(guard.checkBlocked(STATEMENT)).contains(Duration.ofSeconds(1));
        assertThat(guard.checkBlocked(8)).isEmpty();
    }

    @Test
    void failedRetryDoublesTheBlockDuration() {
        crashEngine();
        crashEngine();
        advanceClock(Duration.ofSeconds(10));
        assertThat(guard.checkBlocked(STATEMENT)).isEmpty();
        assertThat(guard.checkBlocked(STATEMENT)).isPresent();
        guard.recordCrash(STATEMENT);
        advanceClock(Duration.ofSeconds(10));
        assertThat(guard.checkBlocked(STATEMENT)).contains(Duration.ofSeconds(10));
    }

    @Test
    void completedStatementIsNoLongerSuspected() {
        crashEngine();
        guard.recordCompletion(STATEMENT);
        assertThat(guard.isEmpty()).isTrue();
        crashEngine();
        assertThat(guard.checkBlocked(STATEMENT)).isEmpty();
    }

    @Test
    void simultaneousFailuresCountAsOneCrash() {
        guard.recordCrash(STATEMENT);
        advanceClock(Duration.ofMillis(100));
        guard.recordCrash(STATEMENT);
        assertThat(guard.checkBlocked(STATEMENT)).isEmpty();
    }

    @Test
    void suspectsExpire() {
        crashEngine();
        advanceClock(Duration.ofMinutes(61));
        assertThat(guard.isEmpty()).isTrue();
    }
}
