package io.shareddb.proxy.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FailedLoginsTest {

    private static final InetAddress CLIENT = InetAddress.getLoopbackAddress();
    private static final InetAddress OTHER = new InetSocketAddress("10.0.0.2", 0).getAddress();
    private static final long REFUSED = -1;

    private final AtomicLong clock = new AtomicLong(Long.MAX_VALUE - 5);
    private final FailedLogins failures = new FailedLogins(clock::get);

    private long delayMillis(String user, boolean correct) {
        return failures.schedule(CLIENT, user, correct).map(Duration::toMillis).orElse(REFUSED);
    }

    private long awaitVerdict(boolean correct) {
        long millis = delayMillis("root", correct);
        clock.addAndGet(Duration.ofMillis(millis).toNanos());
        return millis;
    }

    @Test
    void delayDoublesUpToALimit() {
        assertThat(LongStream.range(0, 9).map(i -> awaitVerdict(false)))
                .containsExactly(0L, 100L, 200L, 400L, 800L, 1600L, 3200L, 5000L, 5000L);
    }

    @Test
    void parallelGuessesQueueUpAndThenGetNoVerdict() {
        assertThat(LongStream.range(0, 7).map(i -> delayMillis("root", false)))
                .containsExactly(0L, 100L, 300L, 700L, 1500L, 3100L, REFUSED);
        assertThat(delayMillis("root", true)).isEqualTo(REFUSED);
        assertThat(failures.isBlocked(CLIENT, "root")).isTrue();
        assertThat(delayMillis("app", true)).isZero();
        assertThat(failures.schedule(OTHER, "root", true)).contains(Duration.ZERO);
    }

    @Test
    void correctPasswordsWaitForEarlierFailuresButNotForEachOther() {
        assertThat(LongStream.range(0, 1000).map(i -> delayMillis("root", true)))
                .containsOnly(0L);
        awaitVerdict(false);
        assertThat(LongStream.range(0, 1000).map(i -> delayMillis("root", true)))
                .containsOnly(100L);
    }

    @Test
    void successOrExpiryResetsTheDelay() {
        awaitVerdict(false);
        awaitVerdict(false);
        awaitVerdict(true);
        awaitVerdict(false);
        clock.addAndGet(Duration.ofMinutes(9).toNanos());
        awaitVerdict(false);
        assertThat(awaitVerdict(false)).isEqualTo(200);
        clock.addAndGet(Duration.ofMinutes(11).toNanos());
        awaitVerdict(false);
        assertThat(awaitVerdict(false)).isEqualTo(100);
    }

    @Test
    void addressCannotTryManyAccountsButKeepsThoseThatHaveLoggedIn() {
        awaitVerdict(true);
        assertThat(IntStream.range(0, 50_000).filter(i -> delayMillis("user" + i, false) != REFUSED))
                .hasSize(151);
        assertThat(delayMillis("root", true)).isZero();
        assertThat(failures.isBlocked(OTHER, "user0")).isFalse();
    }

    @Test
    void wrongOptionalProofSuspendsOnlyOptionalProofs() {
        assertThat(failures.acceptsOptionalProof(CLIENT, "root", false)).isFalse();
        assertThat(failures.acceptsOptionalProof(CLIENT, "root", true)).isFalse();
        assertThat(delayMillis("root", true)).isZero();
        clock.addAndGet(Duration.ofMillis(100).toNanos());
        assertThat(failures.acceptsOptionalProof(CLIENT, "root", true)).isTrue();
    }

    @Test
    void optionalProofDoesNotBypassTheDelayOfALogin() {
        assertThat(delayMillis("root", false)).isZero();
        assertThat(failures.acceptsOptionalProof(CLIENT, "root", true)).isFalse();

        clock.addAndGet(Duration.ofMillis(100).toNanos());
        assertThat(failures.acceptsOptionalProof(CLIENT, "root", true)).isTrue();
    }
}
