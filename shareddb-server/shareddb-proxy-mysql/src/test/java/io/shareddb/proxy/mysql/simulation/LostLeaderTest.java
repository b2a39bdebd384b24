package io.shareddb.proxy.mysql.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.proxy.mysql.simulation.SimulatedSocket.Connection;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the answers that a follower gives its client after the loss of the leader. */
@SuppressWarnings("NullAway.Init") // Initialized by a JUnit lifecycle method.
class LostLeaderTest extends SessionFixture {
    private static final String SET_TRANSACTION = "SET TRANSACTION ISOLATION LEVEL READ COMMITTED";

    private ScriptedClient client;

    @BeforeEach
    void logIn() {
        client = connect(follower);
    }

    @Test
    void lostAutocommitWriteHasAnUnknownOutcomeAndIsNotRepeated() {
        stallQuorum();
        var answer = start(client, INSERT);

        failOver();

        assertThat(answer).isCompletedWithValue(Answer.UNKNOWN_OUTCOME);
        assertThat(successor.scriptedEngine().executed("INSERT")).isEmpty();
    }

    @Test
    void lostSetTransactionRunsAgainOnTheNextLeader() {
        leader.scriptedEngine().block(SET_TRANSACTION);
        var answer = start(client, SET_TRANSACTION);

        failOver();

        assertThat(answer).isCompletedWithValue(Answer.OK);
        assertThat(successor.scriptedEngine().executed(SET_TRANSACTION)).hasSize(1);
    }

    @Test
    void setTransactionThatASilentLeaderHoldsRunsOnTheNextOne() {
        runAll(client, INSERT);
        leader.isolate(true);
        var answer = start(client, SET_TRANSACTION);

        elect(successor);
        advance(Duration.ofSeconds(1));

        assertThat(answer).isCompletedWithValue(Answer.OK);
        leader.isolate(false);
    }

    @Test
    void lostScriptThatBeginsWithSetTransactionHasAnUnknownOutcome() {
        leader.scriptedEngine().block(SET_TRANSACTION);
        var answer = start(client, SET_TRANSACTION + "; " + INSERT);

        failOver();

        assertThat(answer).isCompletedWithValue(Answer.UNKNOWN_OUTCOME);
    }

    @Test
    void lostAnswerToACommitIsTakenFromTheLog() {
        runAll(client, "BEGIN", INSERT);
        leader.replication().pause(); // The log gets the commit, but the leader does not learn of that.
        var answer = start(client, "COMMIT");

        failOver();

        assertThat(answer).isCompletedWithValue(Answer.OK);
        assertThat(run(client, READ)).isEqualTo(Answer.rows("1", 0));
    }

    @Test
    void commitThatTheNextLeaderLacksIsRolledBack() {
        runAll(client, "BEGIN", INSERT);
        stallQuorum();
        var answer = start(client, "COMMIT");

        failOver();

        assertThat(answer).isCompletedWithValue(Answer.ROLLED_BACK);
    }

    @Test
    void lostCommitHasAnUnknownOutcomeWithoutANewLeader() {
        runAll(client, "BEGIN", INSERT);
        stallQuorum();
        var answer = start(client, "COMMIT");

        cluster.loseLeader();
        cluster.backends().forEach(Connection::cut);
        advance(LEADER_WAIT.plus(MOMENT));

        assertThat(answer).isCompletedWithValue(Answer.UNKNOWN_OUTCOME);
    }

    @Test
    void killDoesNotDenyACommitWhoseOutcomeIsStillOpen() {
        runAll(client, "BEGIN", INSERT);
        List.of(leader, follower).forEach(node -> node.replication().pause());
        var answer = start(client, "COMMIT");
        failOver();

        runAll(connect(follower), "KILL " + client.id());

        assertThat(committed()).containsExactly(1);
        assertThat(answer).isCompletedWithValue(Answer.CLOSED);
    }

    @Test
    void killOnTheLeaderDoesNotDenyACommit() {
        runAll(client, SECOND_INSERT);
        Connection writer = leader.scriptedEngine().connections().get(0);
        writer.client().config().setAutoRead(false); // The engine commits, but its OK stays in the socket.
        var answer = start(client, INSERT);

        runAll(connect(leader), "KILL 1");
        writer.cut();
        settle();

        assertThat(committed()).contains(1);
        assertThat(answer).isCompletedWithValue(Answer.CLOSED);
    }

    @ParameterizedTest
    @ValueSource(strings = {SECOND_INSERT, READ, "COMMIT"})
    void nextStatementReportsALostTransaction(String sql) {
        runAll(client, "BEGIN", INSERT);

        failOver();

        assertThat(run(client, sql)).isEqualTo(Answer.ROLLED_BACK);
        assertThat(run(client, READ)).isEqualTo(Answer.rows("", 0));
    }

    @Test
    void rollbackOfALostTransactionSucceeds() {
        runAll(client, "BEGIN", INSERT);

        failOver();

        assertThat(run(client, "ROLLBACK")).isEqualTo(Answer.OK);
        assertThat(run(client, SECOND_INSERT)).isEqualTo(Answer.OK);
    }

    @Test
    void writeThatAFormerLeaderRefusesRunsOnTheNextOneWithItsSettings() {
        runAll(client, "SET sort_buffer_size = 7", INSERT);
        follower.replication().pause();
        elect(successor);
        var answer = start(client, SECOND_INSERT);
        assertThat(answer).isNotDone();

        follower.replication().resume();
        settle();

        assertThat(answer).isCompletedWithValue(Answer.OK);
        assertThat(successor.scriptedEngine().executed("SET sort_buffer_size")).hasSize(1);
    }

    @Test
    void killedWriteThatAFormerLeaderRefusesIsNotRepeated() {
        runAll(client, INSERT);
        ScriptedClient killer = connect(follower);
        follower.replication().pause();
        leader.isolate(true);
        var answer = start(client, SECOND_INSERT);
        var kill = start(killer, "KILL " + client.id());
        elect(successor);
        leader.learnAll(); // The former leader then refuses both the write and its interruption.
        settle();

        leader.isolate(false);
        settle();
        follower.replication().resume();
        advance(MOMENT);

        assertThat(kill).isDone();
        assertThat(answer).isCompletedWithValue(Answer.CLOSED);
        assertThat(committed()).containsExactly(1);
    }

    @Test
    void formerLeaderMayStillAnswerAWrite() {
        leader.replication().pause();
        var answer = start(client, INSERT);
        elect(successor);
        assertThat(answer).isNotDone();

        leader.replication().resume();
        advance(MOMENT);

        assertThat(answer).isCompletedWithValue(Answer.OK);
    }

    @Test
    void silentFormerLeaderLeavesAnUnknownOutcomeAfterASecond() {
        stallQuorum();
        var answer = start(client, INSERT);
        leader.isolate(true);

        elect(successor);
        advance(Duration.ofSeconds(1));

        assertThat(answer).isCompletedWithValue(Answer.UNKNOWN_OUTCOME);
        leader.isolate(false);
    }

    @Test
    void connectionAttemptToASilentLeaderEndsWithTheElection() {
        leader.isolate(true);
        var answer = start(client, INSERT);

        elect(successor);

        assertThat(answer).isCompletedWithValue(Answer.OK);
        leader.isolate(false);
    }

    @Test
    void switchoverLetsATransactionFinishAndMovesTheNextWrite() {
        runAll(client, "BEGIN", INSERT);
        cluster.switchOver(successor);
        var held = start(connect(follower), SECOND_INSERT);
        assertThat(held).isNotDone();

        assertThat(run(client, "COMMIT")).isEqualTo(Answer.OK);
        advance(Duration.ofSeconds(1));

        assertThat(held).isCompletedWithValue(Answer.OK);
        assertThat(cluster.leader()).isEqualTo(successor);
    }
}
