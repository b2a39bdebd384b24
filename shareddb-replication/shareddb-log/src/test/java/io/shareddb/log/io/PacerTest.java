package io.shareddb.log.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PacerTest {
    private final Pacer pacer = new Pacer(Duration.ofNanos(10), 2, 0);

    @Test
    void burstPassesAndThenOneActionPerInterval() {
        pacer.record(0);
        assertThat(pacer.delayNanos(0)).isZero();
        pacer.record(0);
        assertThat(pacer.delayNanos(3)).isEqualTo(7);
        pacer.record(10);
        assertThat(pacer.delayNanos(10)).isEqualTo(10);
    }

    @Test
    void earlyActionsNeverPostponeTheNextByMoreThanOneInterval() {
        for (int i = 0; i < 100; i++) {
            pacer.record(0);
        }
        assertThat(pacer.delayNanos(0)).isEqualTo(10);
    }

    @Test
    void longPauseEarnsOnlyOneBurst() {
        pacer.record(1_000);
        pacer.record(1_000);
        assertThat(pacer.delayNanos(1_000)).isEqualTo(10);
    }
}
