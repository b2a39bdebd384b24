package io.shareddb.engine.mysql.relay;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RelayGateTest {
    private static final Duration LEASE = Duration.ofSeconds(3);

    private long nanos;
    private final RelayGate gate = new RelayGate(() -> nanos);

    @Test
    void admitsExactlyUpToItsLimit() throws InterruptedException {
        gate.hold(LEASE);
        assertThat(gate.await(7, Duration.ZERO)).isFalse();
        assertThat(gate.advance(7, LEASE)).isTrue();
        assertThat(gate.await(7, Duration.ZERO)).isTrue();
        assertThat(gate.await(8, Duration.ZERO)).isFalse();
        gate.open();
        assertThat(gate.await(8, Duration.ZERO)).isTrue();
    }

    @Test
    void staysOpenAfterTheLeaseExpires() throws InterruptedException {
        gate.hold(LEASE);
        nanos += LEASE.toNanos();
        assertThat(gate.advance(7, LEASE)).isFalse();
        assertThat(gate.await(8, Duration.ZERO)).isTrue();
    }
}
