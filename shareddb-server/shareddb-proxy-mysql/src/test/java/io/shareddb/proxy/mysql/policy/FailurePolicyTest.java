package io.shareddb.proxy.mysql.policy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailurePolicyTest {
    @ParameterizedTest
    @CsvSource({
        "true, true, true, true, KILLED",
        "true, false, false, false, KILLED",
        "false, true, true, true, UNKNOWN",
        "false, true, false, true, UNKNOWN",
        "false, true, true, false, ROLLED_BACK",
        "false, true, false, false, CONNECTION_LOST",
        "false, false, true, true, CONNECTION_LOST"
    })
    void outcomeOfLostConnectionDependsOnSessionState(
            boolean killed,
            boolean onLeaderConnection,
            boolean inTransaction,
            boolean mayCommit,
            FailurePolicy.Outcome expected) {
        assertThat(FailurePolicy.onConnectionLost(killed, onLeaderConnection, inTransaction, mayCommit))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "true, false, false, FINISH",
        "false, false, false, FINISH",
        "true, true, false, CLOSE",
        "false, true, false, CLOSE",
        "true, false, true, AWAIT_OUTCOME",
        "true, true, true, AWAIT_OUTCOME",
        "false, false, true, CLOSE",
        "false, true, true, CLOSE"
    })
    void connectionToFormerLeaderIsDrainedOrClosed(
            boolean remote, boolean inTransaction, boolean mayCommit, FailurePolicy.Drain expected) {
        assertThat(FailurePolicy.onLeaderChange(remote, inTransaction, mayCommit))
                .isEqualTo(expected);
    }
}
