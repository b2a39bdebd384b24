package io.shareddb.proxy.core;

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
    void success(boolean reportsCommit, boolean atLeader, boolean localEngine, CommitPolicy.Check expected) {
        assertThat(CommitPolicy.onSuccess(reportsCommit, atLeader, localEngine)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"true, false, RELEASE", "true, true, STORE_VARIABLES", "false, false, RESOLVE", "false, true, RESOLVE"})
    void logAnswer(boolean committed, boolean setsGlobals, CommitPolicy.Step expected) {
        assertThat(CommitPolicy.onLogAnswer(committed, setsGlobals)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"true, true, RELEASE", "true, false, RELEASE", "false, true, RELEASE", "false, false, REPORT_UNKNOWN"})
    void storedVariables(boolean stored, boolean stillLeads, CommitPolicy.Step expected) {
        assertThat(CommitPolicy.onVariablesStored(stored, stillLeads)).isEqualTo(expected);
    }
}
