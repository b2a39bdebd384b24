package io.shareddb.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.log.NodeId;
import io.shareddb.log.raft.internal.Acknowledgements;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class AcknowledgementsTest {
    private static final NodeId FOLLOWER = new NodeId("b");

    private long nanos = -5;
    private final Acknowledgements acknowledgements = new Acknowledgements(() -> nanos, Duration.ofSeconds(1));

    private void acknowledgeAfter(long millis, long index, long commitIndex) {
        nanos += Duration.ofMillis(millis).toNanos();
        acknowledgements.record(FOLLOWER, index, commitIndex);
    }

    @Test
    void heartbeatsRenewTheEvidenceAndTheClockAloneEndsIt() {
        for (int i = 0; i < 100; i++) {
            acknowledgeAfter(200, 7, 7);
            assertThat(acknowledgements.current()).containsExactly(FOLLOWER);
        }
        nanos += Duration.ofSeconds(4).toNanos();
        assertThat(acknowledgements.current()).isEmpty();
    }

    @Test
    void slowFollowerThatIsNeverCompleteCountsWithoutInterruption() {
        acknowledgeAfter(0, 0, 0);
        for (int sync = 1; sync < 100; sync++) {
            acknowledgeAfter(700, Math.max(0, sync - 4), sync);
            assertThat(acknowledgements.current()).containsExactly(FOLLOWER);
        }
    }

    @Test
    void followerThatAnswersButFallsFarBehindDoesNotCount() {
        acknowledgeAfter(0, 0, 0);
        for (int second = 1; second <= 30; second++) {
            acknowledgeAfter(1_000, second, 100L * second);
        }
        assertThat(acknowledgements.current()).isEmpty();
    }

    @Test
    void returningFollowerCountsOnceItHasTheCommitsThatItMissed() {
        acknowledgeAfter(0, 7, 7);
        acknowledgeAfter(4_000, 7, 900);
        assertThat(acknowledgements.current()).isEmpty();
        acknowledgeAfter(100, 900, 905);
        assertThat(acknowledgements.current()).containsExactly(FOLLOWER);
    }
}
