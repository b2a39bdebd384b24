package io.shareddb.engine.mysql.capture;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.capture.Capture.ReconnectPolicy;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReconnectPolicyTest {
    private final ReconnectPolicy policy = new ReconnectPolicy();

    @Test
    void givesUpOnUnreadableTransactionInsteadOfBlockingCommits() {
        assertThat(policy.shouldGiveUp(new MalformedPacketException("wrong checksum")))
                .isFalse();
        assertThat(policy.shouldGiveUp(new IOException("connection reset"))).isFalse();
        assertThat(policy.shouldGiveUp(new IllegalStateException("a bug"))).isFalse();
        assertThat(policy.shouldGiveUp(new MalformedPacketException("wrong checksum")))
                .isTrue();
    }

    @Test
    void progressResetsFailureCount() {
        for (int i = 0; i < 10; i++) {
            assertThat(policy.shouldGiveUp(new MalformedPacketException("wrong checksum")))
                    .isFalse();
            assertThat(policy.shouldGiveUp(new IOException("connection reset"))).isFalse();
            policy.onProgress();
        }
    }

    @Test
    void retriesOnlyTransientEngineErrors() {
        assertThat(policy.shouldGiveUp(sqlError(1040, "Too many connections"))).isFalse();
        assertThat(policy.shouldGiveUp(sqlError(1236, "Could not find first log file")))
                .isTrue();
        assertThat(policy.shouldGiveUp(new EngineException("a GTID is missing")))
                .isTrue();
    }

    private static SqlException sqlError(int number, String message) {
        return new SqlException(new ErrPacket(number, "HY000", message));
    }

    @Test
    void delaysGrowUntilTheEngineStreamsAgain() {
        assertThat(policy.nextDelay()).isEqualTo(Duration.ofMillis(20));
        assertThat(policy.nextDelay()).isEqualTo(Duration.ofMillis(40));
        for (int i = 0; i < 10; i++) {
            policy.nextDelay();
        }
        assertThat(policy.nextDelay()).isEqualTo(Duration.ofSeconds(1));
        policy.onConnected();
        assertThat(policy.nextDelay()).isEqualTo(Duration.ofMillis(20));
    }
}
