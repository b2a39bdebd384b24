package io.shareddb.proxy.mysql.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.mysql.simulation.SimulatedSocket.Connection;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that {@code TRANSACTION_REPLAY} repeats work only after a proof that it has had no effect. */
@SuppressWarnings("NullAway.Init") // Initialized by a JUnit lifecycle method.
class ReplayTest extends SessionFixture {
    private ScriptedClient client;

    @BeforeEach
    void logIn() {
        client = connect(follower);
        runAll(client, "SET shareddb_transaction_replay = ON");
    }

    @Test
    void lostTransactionContinuesOnTheNextLeader() {
        runAll(client, "BEGIN", INSERT);
        failOver();

        var second = start(client, SECOND_INSERT);
        advance(MOMENT);

        assertThat(second).isCompletedWithValue(Answer.OK_IN_TRANSACTION);
        assertThat(run(client, "COMMIT")).isEqualTo(Answer.OK);
        assertThat(committed()).containsExactly(1, 2);
    }

    @Test
    void replayWithAnotherAnswerIsRolledBack() {
        runAll(client, "BEGIN", READ, INSERT);
        failOver();
        runAll(connect(successor), SECOND_INSERT);

        var answer = start(client, "COMMIT");
        advance(MOMENT);

        assertThat(answer).isCompletedWithValue(Answer.ROLLED_BACK);
        assertThat(committed()).containsExactly(2);
    }

    @Test
    void transactionThatTheSameLeaderHasEndedIsNotReplayed() {
        runAll(client, "BEGIN", INSERT);
        follower.peerConnections().forEach(Connection::cut);
        settle();

        var answer = start(client, "COMMIT");
        advance(LEADER_WAIT);

        assertThat(answer).isCompletedWithValue(Answer.ROLLED_BACK);
    }

    @Test
    void autocommitWriteIsAnsweredOnlyAfterItsCommit() {
        leader.scriptedEngine().block("COMMIT");
        var answer = start(client, INSERT);
        assertThat(answer).isNotDone();

        leader.scriptedEngine().unblock();
        settle();

        assertThat(answer).isCompletedWithValue(Answer.OK);
    }

    @Test
    void autocommitWriteWhoseCommitFailsReportsNoSuccess() {
        leader.scriptedEngine().failNext("COMMIT", new ErrPacket(1180, "HY000", "Got error 1 during COMMIT"));

        assertThat(run(client, INSERT)).isEqualTo(Answer.error(1180));
        assertThat(run(client, SECOND_INSERT)).isEqualTo(Answer.OK);
        assertThat(committed()).containsExactly(2);
    }

    @Test
    void autocommitWriteThatTheLogLacksIsRepeated() {
        stallQuorum();
        var answer = start(client, INSERT);

        failOver();

        assertThat(answer).isCompletedWithValue(Answer.OK);
        assertThat(committed()).containsExactly(1);
    }

    @Test
    void autocommitWriteThatTheLogHasIsNotRepeated() {
        leader.replication().pause();
        var answer = start(client, INSERT);

        failOver();

        assertThat(answer).isCompletedWithValue(Answer.OK);
        assertThat(successor.scriptedEngine().executed("INSERT")).isEmpty();
    }

    @Test
    void autocommitWriteIsRepeatedOnlyOnce() {
        cluster.nodes().forEach(node -> node.scriptedEngine().block("INSERT"));
        var answer = start(client, INSERT);
        failOver();
        assertThat(answer).isNotDone();

        cluster.crashLeader(follower);
        advance(MOMENT);

        assertThat(answer).isCompletedWithValue(Answer.ROLLED_BACK);
    }
}
