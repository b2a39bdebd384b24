package io.shareddb.proxy.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class FailedLoginsTest {
    private static final InetAddress CLIENT = InetAddress.getLoopbackAddress();

    private final AtomicLong clock = new AtomicLong(Long.MAX_VALUE - 5);
    private final FailedLogins failures = new FailedLogins(clock::get);

    @Test
    void delayDoublesUpToALimit() {
        List<Long> delaysMillis = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            delaysMillis.add(failures.recordFailure(CLIENT, "root").toMillis());
        }
        assertThat(delaysMillis).containsExactly(100L, 200L, 400L, 800L, 1600L, 3200L, 5000L, 5000L);
        for (int i = 0; i < 100; i++) {
            assertThat(failures.recordFailure(CLIENT, "root").toMillis()).isEqualTo(5000);
        }
    }

    @Test
    void delayIsTrackedPerUser() {
        failures.recordFailure(CLIENT, "root");
        assertThat(failures.recordFailure(CLIENT, "app").toMillis()).isEqualTo(100);
    }

    @Test
    void successOrExpiryResetsTheDelay() {
        failures.recordFailure(CLIENT, "root");
        failures.recordFailure(CLIENT, "root");
        failures.recordSuccess(CLIENT, "root");
        assertThat(failures.recordFailure(CLIENT, "root").toMillis()).isEqualTo(100);
        clock.addAndGet(Duration.ofMinutes(9).toNanos());
        assertThat(failures.recordFailure(CLIENT, "root").toMillis()).isEqualTo(200);
        clock.addAndGet(Duration.ofMinutes(10).toNanos());
        assertThat(failures.recordFailure(CLIENT, "root").toMillis()).isEqualTo(100);
    }

    @Test
    void clientThatDisconnectsEarlyWaitsBeforeItsNextAttempt() {
        failures.recordFailure(CLIENT, "root");
        clock.addAndGet(Duration.ofMillis(30).toNanos());
        assertThat(failures.remainingDelay(CLIENT, "root")).hasMillis(70);
        clock.addAndGet(Duration.ofMillis(80).toNanos());
        assertThat(failures.remainingDelay(CLIENT, "root")).isZero();
    }
}
