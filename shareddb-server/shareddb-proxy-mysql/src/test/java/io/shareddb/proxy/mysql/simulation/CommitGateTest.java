package io.shareddb.proxy.mysql.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.proxy.mysql.simulation.SimulatedSocket.Connection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks when a client hears of a commit that the leader's engine has reported. */
class CommitGateTest extends SessionFixture {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void okWaitsForTheLog(boolean forwarded) {
        ScriptedClient client = connect(forwarded ? follower : leader);
        stallQuorum();
        var answer = start(client, INSERT);
        advance(LEADER_WAIT.multipliedBy(2));
        assertThat(answer).isNotDone();

        resumeQuorum();

        assertThat(answer).isCompletedWithValue(Answer.OK);
    }

    @Test
    void flowControlDelaysTheOkOfALoggedCommit() {
        leader.throttle(MOMENT);
        var answer = start(connect(leader), INSERT);
        assertThat(committed()).containsExactly(1);
        assertThat(answer).isNotDone();

        advance(MOMENT);

        assertThat(answer).isCompletedWithValue(Answer.OK);
    }

    @Test
    void heldCommitThatTheNextEpochLacksIsRolledBack() {
        ScriptedClient client = connect(leader);
        stallQuorum();
        var answer = start(client, INSERT);

        elect(successor);

        assertThat(answer).isCompletedWithValue(Answer.ROLLED_BACK);
        assertThat(run(client, SECOND_INSERT)).isEqualTo(Answer.OK);
    }

    @Test
    void heldCommitThatAReelectedLeaderAppendsIsAcknowledged() {
        stallQuorum();
        var answer = start(connect(leader), INSERT);
        elect(leader);
        assertThat(answer).isNotDone();

        resumeQuorum();
        advance(MOMENT);

        assertThat(answer).isCompletedWithValue(Answer.OK);
    }

    @Test
    void heldCommitHasAnUnknownOutcomeIfNoEpochFollows() {
        ScriptedClient client = connect(leader);
        stallQuorum();
        var answer = start(client, INSERT);

        cluster.loseLeader();
        advance(LEADER_WAIT.plus(MOMENT));

        assertThat(answer).isCompletedWithValue(Answer.UNKNOWN_OUTCOME);
        assertThat(client.isOpen()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"CALL p(1)", "CREATE TABLE t1 (v INT)"})
    void statementThatMayHaveCommittedInPartIsNeverReportedAsRolledBack(String sql) {
        stallQuorum();
        var answer = start(connect(leader), sql);
        advance(MOMENT);

        elect(successor);

        assertThat(answer).isCompletedWithValue(Answer.UNKNOWN_OUTCOME);
    }

    @Test
    void heldCommitSurvivesTheLossOfItsEngineConnection() {
        stallQuorum();
        var answer = start(connect(leader), INSERT);
        cluster.backends().forEach(Connection::cut);
        settle();

        resumeQuorum();
        advance(MOMENT);

        assertThat(answer).isCompletedWithValue(Answer.OK);
    }

    @Test
    void clientThatLeavesAHeldCommitLeavesNothingBehind() {
        ScriptedClient client = connect(leader);
        stallQuorum();
        var answer = start(client, INSERT);

        client.close();
        resumeQuorum();

        assertThat(answer).isCompletedWithValue(Answer.CLOSED);
        assertThat(cluster.backends()).isEmpty();
    }
}
