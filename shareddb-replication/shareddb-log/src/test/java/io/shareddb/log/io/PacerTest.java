package io.shareddb.log.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PacerTest {
    private static final Duration INTERVAL = Duration.ofNanos(10);

    private final Pacer pacer = new Pacer(2, 0);

    @Test
    void burstPassesAndThenOneActionPerInterval() {
        pacer.record(INTERVAL, 0);
        assertThat(pacer.delayNanos(INTERVAL, 0)).isZero();
        pacer.record(INTERVAL, 0);
        assertThat(pacer.delayNanos(INTERVAL, 3)).isEqualTo(7);
        pacer.record(INTERVAL, 10);
        assertThat(pacer.delayNanos(INTERVAL, 10)).isEqualTo(10);
    }

    @Test
    void earlyActionsNeverPostponeTheNextByMoreThanOneInterval() {
        for (int i = 0; i < 100; i++) {
            pacer.record(INTERVAL, 0);
        }
        assertThat(pacer.delayNanos(INTERVAL, 0)).isEqualTo(10);
    }

    @Test
    void longPauseEarnsOnlyOneBurst() {
        pacer.record(INTERVAL, 1_000);
        pacer.record(INTERVAL, 1_000);
        assertThat(pacer.delayNanos(INTERVAL, 1_000)).isEqualTo(10);
    }

    @Test
    void shorterIntervalTakesEffectAtOnce() {
        pacer.record(INTERVAL, 0);
        pacer.record(INTERVAL, 0);

        assertThat(pacer.delayNanos(Duration.ofNanos(4), 1)).isEqualTo(3);
        assertThat(pacer.delayNanos(Duration.ZERO, 1)).isZero();
    }
}
