package io.shareddb.proxy.continuity;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.history.outcome.CommitTrace.Proof;
import io.shareddb.proxy.stats.Obstacle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VerdictTest {
    @ParameterizedTest
    @CsvSource({
        "true, COMMITTED, REPLAY_OFF, ACKNOWLEDGE,",
        "true, ABSENT, , REPEAT,",
        "true, ABSENT, SUSPECTED_CRASH, REPORT_ROLLBACK, SUSPECTED_CRASH",
        "true, ESCAPED, , REPORT_UNKNOWN, EFFECTS_MAY_ESCAPE",
        "true, MISSING, , REPORT_UNKNOWN, NO_PROOF",
        "true, MISSING, REPLAY_OFF, REPORT_UNKNOWN, NO_PROOF",
        "false, ABSENT, , REPEAT,",
        "false, ESCAPED, , REPORT_ROLLBACK, EFFECTS_MAY_ESCAPE",
        "false, MISSING, , REPORT_ROLLBACK, NO_PROOF",
        "false, MISSING, REPLAY_OFF, REPORT_ROLLBACK, REPLAY_OFF"
    })
    void onlyAProofReplacesAnError(
            boolean mayHaveCommitted, Proof proof, Obstacle obstacle, Verdict.Action action, Obstacle reason) {
        assertThat(Verdict.of(mayHaveCommitted, proof, obstacle)).isEqualTo(new Verdict(action, reason));
    }
}
