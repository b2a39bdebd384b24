package io.shareddb.proxy.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class CrashSuspectsTest {
    private static final long STATEMENT = 7;

    private long nanos;
    private final CrashSuspects suspects = new CrashSuspects(() -> nanos);

    private void pass(Duration time) {
        nanos += time.toNanos();
    }

    private void endsEngine() {
        pass(Duration.ofSeconds(1));
        assertThat(suspects.refused(STATEMENT)).isEmpty();
        suspects.lost(STATEMENT);
    }

    @Test
    void statementThatWasThereWhenTwoEnginesEndedIsRefusedForAWhile() {
        endsEngine();
        endsEngine();
        assertThat(suspects.refused(STATEMENT)).contains(Duration.ofSeconds(10));
        pass(Duration.ofSeconds(9));
        assertThat(suspects.refused(STATEMENT)).contains(Duration.ofSeconds(1));
        assertThat(suspects.refused(8)).isEmpty();
    }

    @Test
    void oneSessionAtATimeTriesAgainAndEachTimeLater() {
        endsEngine();
        endsEngine();
        pass(Duration.ofSeconds(10));
        assertThat(suspects.refused(STATEMENT)).isEmpty();
        assertThat(suspects.refused(STATEMENT)).isPresent();
        suspects.lost(STATEMENT);
        pass(Duration.ofSeconds(10));
        assertThat(suspects.refused(STATEMENT)).contains(Duration.ofSeconds(10));
    }

    @Test
    void statementThatIsAnsweredIsNoneOfThem() {
        endsEngine();
        suspects.answered(STATEMENT);
        assertThat(suspects.isEmpty()).isTrue();
        endsEngine();
        assertThat(suspects.refused(STATEMENT)).isEmpty();
    }

    @Test
    void sessionsThatLoseTheSameStatementWithOneEngineCountOnce() {
        suspects.lost(STATEMENT);
        pass(Duration.ofMillis(100));
        suspects.lost(STATEMENT);
        assertThat(suspects.refused(STATEMENT)).isEmpty();
    }

    @Test
    void suspectsExpire() {
        endsEngine();
        pass(Duration.ofMinutes(61));
        assertThat(suspects.isEmpty()).isTrue();
    }
}
