package io.shareddb.proxy.mysql.policy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommitPolicyTest {
    @ParameterizedTest
    @CsvSource({
        "true, true, true, AWAIT_LOG",
        "true, true, false, DONE_BY_LEADER",
        "true, false, true, NONE",
        "false, true, true, NONE",
        "false, true, false, NONE"
    })
    void onlyCommitOnLocalLeaderEngineAwaitsLog(
            boolean reportsCommit, boolean onLeaderConnection, boolean localEngine, CommitPolicy.Check expected) {
        assertThat(CommitPolicy.onSuccess(reportsCommit, onLeaderConnection, localEngine))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"true, false, RELEASE", "true, true, STORE_VARIABLES", "false, false, RESOLVE", "false, true, RESOLVE"})
    void logResultDeterminesNextStep(boolean committed, boolean setsGlobals, CommitPolicy.Step expected) {
        assertThat(CommitPolicy.onLogResult(committed, setsGlobals)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"true, true, RELEASE", "true, false, RELEASE", "false, true, RELEASE", "false, false, REPORT_UNKNOWN"})
    void outcomeIsUnknownIfLeadershipIsLostBeforeVariablesAreStored(
            boolean stored, boolean stillLeader, CommitPolicy.Step expected) {
        assertThat(CommitPolicy.onVariablesStored(stored, stillLeader)).isEqualTo(expected);
    }
}
