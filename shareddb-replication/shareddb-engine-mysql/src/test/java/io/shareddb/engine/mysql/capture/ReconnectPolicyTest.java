package io.shareddb.engine.mysql.capture;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.EngineException;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReconnectPolicyTest {
    private final ReconnectPolicy policy = new ReconnectPolicy();

    @Test
    void transactionThatCannotBeReadEndsTheCaptureInsteadOfStoppingAllCommits() {
        assertThat(policy.isFinal(new MalformedPacketException("wrong checksum")))
                .isFalse();
        assertThat(policy.isFinal(new IOException("connection reset"))).isFalse();
        assertThat(policy.isFinal(new IllegalStateException("a bug"))).isFalse();
        assertThat(policy.isFinal(new MalformedPacketException("wrong checksum")))
                .isTrue();
    }

    @Test
    void faultsThatPassDoNotCount() {
        for (int i = 0; i < 10; i++) {
            assertThat(policy.isFinal(new MalformedPacketException("wrong checksum")))
                    .isFalse();
            assertThat(policy.isFinal(new IOException("connection reset"))).isFalse();
            policy.progressed();
        }
    }

    @Test
    void engineThatRefusesIsAskedAgainOnlyIfThatPasses() {
        assertThat(policy.isFinal(refusal(1040, "Too many connections"))).isFalse();
        assertThat(policy.isFinal(refusal(1236, "Could not find first log file")))
                .isTrue();
        assertThat(policy.isFinal(new EngineException("a GTID is missing"))).isTrue();
    }

    private static SqlException refusal(int number, String message) {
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
        policy.connected();
        assertThat(policy.nextDelay()).isEqualTo(Duration.ofMillis(20));
    }
}
