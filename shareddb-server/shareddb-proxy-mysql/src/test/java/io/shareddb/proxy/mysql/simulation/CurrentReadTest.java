package io.shareddb.proxy.mysql.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which commits a read waits for, and on which engine it runs. */
class CurrentReadTest extends SessionFixture {
    private static final String INSERT_INTO_U = "INSERT INTO u VALUES (2)";
    private static final String READ_U = EngineSession.readOf("u");
    private static final String READ_VIEW = EngineSession.readOf("w");
    private static final String UPDATE_OF_NO_ROW = "UPDATE t SET v = 0 WHERE v = -1";
    private static final Duration READ_WAIT = SimulatedCluster.CONFIG.timeouts().ownWriteWait();

    /** Connects a client and lets it read, so that its node obtains a lease. */
    private ScriptedClient reader(SimulatedNode node) {
        ScriptedClient client = connect(node);
        runAll(client, EngineSession.readOf("unrelated"));
        return client;
    }

    private static String atLevel(String level) {
        return "/* shareddb: consistency=" + level + " */ " + READ;
    }

    private void resume(Scheduler.Lane lane) {
        lane.resume();
        settle();
    }

    private void deposeUnnoticed() {
        leader.isolate(true);
        elect(successor);
        runAll(connect(successor), INSERT);
    }

    private void reconnectDeposedLeader() {
        leader.isolate(false);
        advance(MOMENT);
    }

    @Test
    void leaderWhoseOwnLogLagsWaitsInsteadOfAskingAgainAtOnce() {
        ScriptedClient writer = connect(leader);
        leader.lease().withhold();
        ScriptedClient client = reader(leader);
        leader.replication().pause();
        var _ = start(writer, INSERT);
        int requests = leader.leaderRequests();

        var answer = start(client, READ_U);
        advance(READ_WAIT.multipliedBy(2));

        assertThat(leader.leaderRequests() - requests).isBetween(2, 4);
        resume(leader.replication());
        assertThat(answer).isCompletedWithValue(Answer.rows("", 0));
    }

    // On a follower.

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readOfAnUnchangedTableNeitherWaitsNorAsksTheLeader(boolean logLags) {
        ScriptedClient client = reader(follower);
        int requests = follower.leaderRequests();
        (logLags ? follower.replication() : follower.applier()).pause();
        runAll(connect(leader), INSERT_INTO_U);

        assertThat(run(client, READ)).isEqualTo(Answer.rows("", 0));

        assertThat(follower.leaderRequests()).isEqualTo(requests);
        assertThat(follower.peerConnections()).isEmpty();
        assertThat(follower.scriptedEngine().executed("SELECT MASTER_GTID_WAIT"))
                .isEmpty();
    }

    @Test
    void sessionsOwnWriteDoesNotDelayItsReadOfAnotherTable() {
        ScriptedClient client = reader(follower);
        follower.applier().pause();
        runAll(client, INSERT_INTO_U);

        assertThat(run(client, READ)).isEqualTo(Answer.rows("", 0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"u", "w"})
    void readWaitsForAnEntryOnItsTableThatItsNodeDoesNotKnowToBeCommitted(String name) {
        ScriptedClient client = reader(follower);
        int requests = follower.leaderRequests();
        follower.replication().pause();
        runAll(connect(leader), INSERT_INTO_U);
        var answer = start(client, EngineSession.readOf(name));
        assertThat(answer).isNotDone();

        resume(follower.replication());

        assertThat(answer).isCompletedWithValue(Answer.rows("2", 0));
        assertThat(follower.leaderRequests()).isEqualTo(requests);
        assertThat(follower.peerConnections()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readWaitsUntilTheEngineHasAppliedTheCommitOfAnotherNode(boolean leased) {
        if (!leased) {
            follower.lease().withhold();
        }
        ScriptedClient client = reader(follower);
        follower.applier().pause();
        runAll(connect(leader), INSERT);
        var answer = start(client, READ);
        assertThat(answer).isNotDone();

        resume(follower.applier());

        assertThat(answer).isCompletedWithValue(Answer.rows("1", 0));
        assertThat(follower.peerConnections()).isEmpty();
    }

    @Test
    void readWithoutALeaseAsksTheLeaderOnceAndWaitsForItsOwnLog() {
        follower.lease().withhold();
        ScriptedClient client = reader(follower);
        int requests = follower.leaderRequests();
        follower.replication().pause();
        runAll(connect(leader), INSERT);
        var answer = start(client, READ);
        assertThat(answer).isNotDone();

        resume(follower.replication());

        assertThat(answer).isCompletedWithValue(Answer.rows("1", 0));
        assertThat(follower.leaderRequests()).isEqualTo(requests + 1);
    }

    @Test
    void readGoesToTheLeaderIfItsNodeNeverLearnsOfTheCommit() {
        ScriptedClient client = reader(follower);
        follower.replication().pause();
        runAll(connect(leader), INSERT);

        var answer = start(client, READ);
        advance(READ_WAIT);

        assertThat(answer).isCompletedWithValue(Answer.rows("1", 0));
    }

    @Test
    void readOfAReplacedViewWaitsForItsNewSource() {
        ScriptedClient client = reader(follower);
        ScriptedClient writer = connect(leader);
        runAll(writer, EngineSession.numbered(Contents.VIEW_OF_T, 9));
        follower.applier().pause();
        runAll(writer, INSERT);
        var answer = start(client, READ_VIEW);
        assertThat(answer).isNotDone();

        resume(follower.applier());

        assertThat(answer).isCompletedWithValue(Answer.rows("1", 0));
    }

    @Test
    void readWaitsForARevokedPrivilege() {
        ScriptedClient client = reader(follower);
        follower.applier().pause();
        runAll(connect(leader), EngineSession.numbered(Contents.REVOKE_U, 9));
        var answer = start(client, READ_U);

        resume(follower.applier());

        assertThat(answer).isCompletedWithValue(Answer.of(EngineSession.DENIED));
    }

    // The weaker levels.

    @Test
    void onlyTheLevelNodeWaitsForTheCommitOfAnotherSessionOnItsNode() {
        ScriptedClient client = reader(follower);
        follower.applier().pause();
        runAll(connect(follower), INSERT);
        assertThat(run(client, atLevel("eventual"))).isEqualTo(Answer.rows("", 0));
        assertThat(run(client, atLevel("session"))).isEqualTo(Answer.rows("", 0));
        var answer = start(client, atLevel("node"));
        assertThat(answer).isNotDone();

        resume(follower.applier());

        assertThat(answer).isCompletedWithValue(Answer.rows("1", 0));
    }

    @Test
    void levelNodeDoesNotWaitForTheCommitOfAnotherNode() {
        ScriptedClient client = reader(follower);
        follower.applier().pause();
        runAll(connect(leader), INSERT);

        assertThat(run(client, atLevel("node"))).isEqualTo(Answer.rows("", 0));
    }

    @Test
    void levelSessionWaitsForTheSessionsOwnCommit() {
        ScriptedClient client = reader(follower);
        follower.applier().pause();
        runAll(client, INSERT);
        var answer = start(client, atLevel("session"));

        resume(follower.applier());

        assertThat(answer).isCompletedWithValue(Answer.rows("1", 0));
    }

    // On the leader.

    /** Starts an insert into {@code t} that a follower has shown, and that the leader's engine does not show yet. */
    private CompletableFuture<Answer> insertThatOnlyFollowersShow() {
        leader.scriptedEngine().commitLate();
        leader.applier().pause();
        var inserted = start(connect(leader), INSERT);
        assertThat(run(connect(follower), READ)).isEqualTo(Answer.rows("1", 0));
        return inserted;
    }

    @Test
    void leaderWaitsUntilItsEngineShowsACommitThatAFollowerHasShown() {
        ScriptedClient client = reader(leader);
        var inserted = insertThatOnlyFollowersShow();
        assertThat(run(client, READ_U)).isEqualTo(Answer.rows("", 0));
        var answer = start(client, READ);
        assertThat(answer).isNotDone();

        resume(leader.applier());

        assertThat(inserted).isCompletedWithValue(Answer.OK);
        assertThat(answer).isCompletedWithValue(Answer.rows("1", 0));
    }

    @Test
    void leaderAsksItsEngineForACommitWhoseOkIsLost() {
        ScriptedClient client = reader(leader);
        var _ = insertThatOnlyFollowersShow();
        leader.scriptedEngine().connections().get(1).cut();
        var answer = start(client, READ);
        advance(MOMENT);
        assertThat(answer).isNotDone();

        leader.applier().resume();
        advance(MOMENT);

        assertThat(answer).isCompletedWithValue(Answer.rows("1", 0));
    }

    @Test
    void firstReadOfATransactionWaitsForAllTablesBecauseItTakesTheSnapshot() {
        ScriptedClient client = reader(leader);
        runAll(client, "BEGIN");
        var _ = insertThatOnlyFollowersShow();
        var answer = start(client, READ_U);
        assertThat(answer).isNotDone();

        resume(leader.applier());

        assertThat(answer).isCompletedWithValueMatching(Answer::isOk);
    }

    @Test
    void leaderWithALeaseAsksNoQuorum() {
        ScriptedClient client = reader(leader);
        int requests = leader.leaderRequests();

        runAll(client, INSERT, READ, UPDATE_OF_NO_ROW);

        assertThat(leader.leaderRequests()).isEqualTo(requests);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deposedLeaderReturnsNoOldRows(boolean inTransaction) {
        ScriptedClient client = reader(leader);
        if (inTransaction) {
            runAll(client, "BEGIN");
        }
        deposeUnnoticed();
        var answer = start(client, READ);
        advance(MOMENT);
        assertThat(answer).isNotDone();

        reconnectDeposedLeader();

        assertThat(answer).isCompletedWithValue(inTransaction ? Answer.ROLLED_BACK : Answer.rows("1", 0));
    }

    @Test
    void deposedLeaderAnswersAWeakerReadUnlessItLacksTheRequiredCommit() {
        ScriptedClient client = reader(leader);
        deposeUnnoticed();
        assertThat(run(client, atLevel("node"))).isEqualTo(Answer.rows("", 0));
        var answer = start(client, "/* shareddb: consistency=node, min_seq=1 */ " + READ);
        advance(MOMENT);
        assertThat(answer).isNotDone();

        reconnectDeposedLeader();

        assertThat(answer).isCompletedWithValue(Answer.rows("1", 0));
    }

    @Test
    void updateThatFindsNoRowOnADeposedLeaderIsNotAcknowledged() {
        ScriptedClient client = reader(leader);
        deposeUnnoticed();

        var answer = start(client, UPDATE_OF_NO_ROW);
        reconnectDeposedLeader();

        assertThat(answer).isCompletedWithValue(Answer.ROLLED_BACK);
    }

    @Test
    void onlyAConfirmedLeaderReportsADuplicateKey() {
        ScriptedClient client = reader(leader);
        assertThat(start(client, "UPDATE t SET v = 1")).isCompletedWithValue(Answer.error(1062));
        deposeUnnoticed();

        var answer = start(client, "UPDATE t SET v = 1");
        reconnectDeposedLeader();

        assertThat(answer).isCompletedWithValue(Answer.ROLLED_BACK);
    }

    @Test
    void updateThatFindsAnUnchangedRowOnADeposedLeaderIsNotAcknowledged() {
        ScriptedClient client = reader(leader);
        deposeUnnoticed();

        var answer = start(client, "UPDATE t SET v = v");
        reconnectDeposedLeader();

        assertThat(answer).isCompletedWithValue(Answer.ROLLED_BACK);
    }

    @Test
    void updateThatFindsNoRowOnALeaderWithoutALeaseAsksTheQuorum() {
        leader.lease().withhold();
        ScriptedClient client = connect(leader);
        int requests = leader.leaderRequests();

        assertThat(run(client, UPDATE_OF_NO_ROW)).isEqualTo(Answer.OK);

        assertThat(leader.leaderRequests()).isEqualTo(requests + 1);
    }

    // READ UNCOMMITTED.

    @Test
    void readUncommittedSeesTheOpenChangesOnTheLeader() {
        ScriptedClient client = reader(follower);
        runAll(connect(leader), "BEGIN", INSERT);

        runAll(client, "SET SESSION TRANSACTION ISOLATION LEVEL READ UNCOMMITTED");
        assertThat(run(client, READ)).isEqualTo(Answer.rows("1", 0));

        runAll(client, "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED");
        assertThat(run(client, READ)).isEqualTo(Answer.rows("", 0));
        assertThat(leader.scriptedEngine().executed(READ)).hasSize(1);
    }

    @Test
    void globalReadUncommittedSendsOnlyCurrentReadsToTheLeader() {
        cluster.nodes().forEach(node -> node.scriptedEngine().setGlobal("transaction_isolation", "READ-UNCOMMITTED"));
        runAll(connect(leader), "BEGIN", INSERT);
        ScriptedClient client = connect(follower);

        assertThat(run(client, READ)).isEqualTo(Answer.rows("1", 0));
        assertThat(run(client, atLevel("eventual"))).isEqualTo(Answer.rows("", 0));
    }

    // Logins and databases.

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void loginToADroppedDatabaseFailsOnANodeThatLags(boolean logLags) {
        reader(follower);
        (logLags ? follower.replication() : follower.applier()).pause();
        runAll(connect(leader), EngineSession.numbered(Contents.DROP_ARCHIVE, 9));

        var login = cluster.connect(follower, Contents.ARCHIVE).login();
        advance(READ_WAIT);

        assertThat(login).isCompletedWithValue(Answer.of(EngineSession.UNKNOWN_DATABASE));
    }

    @Test
    void loginToADroppedDatabaseFailsOnAPooledConnectionToTheLeader() {
        ScriptedClient earlier = cluster.connect(follower, Contents.ARCHIVE);
        advance(READ_WAIT);
        runAll(earlier, INSERT);
        earlier.close();
        advance(READ_WAIT);
        follower.replication().pause();
        runAll(connect(leader), EngineSession.numbered(Contents.DROP_ARCHIVE, 9));

        var login = cluster.connect(follower, Contents.ARCHIVE).login();
        advance(READ_WAIT.multipliedBy(2));

        assertThat(login).isCompletedWithValue(Answer.of(EngineSession.UNKNOWN_DATABASE));
    }

    @Test
    void loginDoesNotWaitForChangedRows() {
        reader(follower);
        follower.applier().pause();
        runAll(connect(leader), INSERT);

        connect(follower);

        assertThat(follower.peerConnections()).isEmpty();
    }

    @Test
    void databaseThatOneBackendHasSelectedReachesTheOther() {
        ScriptedClient client = reader(follower);
        runAll(client, INSERT, "USE " + Contents.ARCHIVE);

        assertThat(run(client, READ).row()).endsWith(Contents.ARCHIVE);
        runAll(client, "BEGIN", SECOND_INSERT);
        assertThat(run(client, READ).row()).endsWith(Contents.ARCHIVE);
    }

    // Without a leader.

    @Test
    void withoutALeaderALoginSucceedsButItsReadWaits() {
        cluster.loseLeader();
        settle();
        var answer = start(connect(follower), READ);
        assertThat(answer).isNotDone();

        elect(successor);

        assertThat(answer).isCompletedWithValue(Answer.rows("", 0));
    }

    @Test
    void nodeThatRefusesReadsStillAdmitsALoginForAnEventualRead() {
        cluster.loseLeader();
        follower.refuseReads();
        settle();
        ScriptedClient client = connect(follower);

        assertThat(run(client, READ)).isEqualTo(Answer.NOT_EXECUTED);
        assertThat(run(client, atLevel("eventual"))).isEqualTo(Answer.rows("", 0));
    }

    @Test
    void loginSucceedsIfTheKnownLeaderDoesNotAnswer() {
        leader.isolate(true);

        assertThat(settled(cluster.connect(follower).login())).isCompletedWithValue(Answer.OK);

        leader.isolate(false);
    }

    @Test
    void allowedStaleReadsCoverTheDefaultLevelButNotAChosenOne() {
        follower.allowStaleReads();
        ScriptedClient client = reader(follower);
        runAll(client, INSERT);
        cluster.loseLeader();
        settle();
        assertThat(run(client, READ)).isEqualTo(Answer.rows("1", 0));

        var answer = start(client, atLevel("strong"));
        advance(LEADER_WAIT);

        assertThat(answer).isCompletedWithValue(Answer.NOT_EXECUTED);
    }

    @Test
    void allowedStaleReadsAreCurrentWhileALeaderIsKnown() {
        follower.allowStaleReads();
        follower.lease().withhold();
        ScriptedClient client = reader(follower);
        follower.applier().pause();
        runAll(connect(leader), INSERT);
        var answer = start(client, READ);

        resume(follower.applier());

        assertThat(answer).isCompletedWithValue(Answer.rows("1", 0));
    }
}
