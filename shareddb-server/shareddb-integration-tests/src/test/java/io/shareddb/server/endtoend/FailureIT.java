package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mysql.cj.jdbc.exceptions.CommunicationsException;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import io.shareddb.junit.internal.Processes;
import io.shareddb.log.io.Folders;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests that writes resume after each fault and that the outcomes reported to clients remain true. Logs the downtime of
 * each fault.
 */
@OnFaultCluster
class FailureIT {
    private static final Logger log = LoggerFactory.getLogger(FailureIT.class);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(90);
    private static final int WRITERS = 6;

    private static TestCluster cluster;

    @BeforeAll
    static void start(TestCluster shared) {
        cluster = shared;
    }

    /** A fault to inject, given the current leader. */
    private interface Fault {
        void inject(TestNode leader) throws Exception;
    }

    @Test
    void leadersOperatorIsKilled() throws Exception {
        assertSurvives("operator_killed", leader -> Processes.kill(leader.operatorPid()));
    }

    @Test
    void leadersEngineIsKilled() throws Exception {
        assertSurvives("engine_killed", leader -> leader.killEngine());
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void statementThatCrashesAnEngineIsNotRetriedOnAnother() throws Exception {
        assertSurvives("fatal_statement", leader -> {
            try (FatalStatement fatal = FatalStatement.watch(cluster.nodes())) {
                for (TestNode node : List.of(cluster.follower(), leader)) {
                    try (Connection connection = node.connect("");
                            Statement statement = connection.createStatement()) {
                        assertThatThrownBy(() -> statement.execute(FatalStatement.READ))
                                .isInstanceOf(CommunicationsException.class);
                    }
                }
                assertThat(fatal.crashCount()).isEqualTo(2);
            }
        });
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void leadersOperatorAndEngineAreKilled() throws Exception {
        assertSurvives("both_killed", leader -> {
            long engine = leader.enginePid();
            Processes.kill(leader.operatorPid());
            Processes.kill(engine);
        });
    }

    @Test
    void followersEngineIsKilledUnderLoad() throws Exception {
        assertSurvives("follower_engine_killed", leader -> cluster.follower().killEngine());
    }

    @Test
    void leaderIsSuspendedUntilAnotherNodeTakesWrites() throws Exception {
        try (RowWriters writers = RowWriters.start(cluster, "leader_stopped", WRITERS)) {
            writers.awaitAcknowledged(200, RECOVERY_TIMEOUT);
            TestNode leader = cluster.leader();
            long operator = leader.operatorPid();
            long engine = leader.enginePid();
            Processes.suspend(operator);
            Processes.suspend(engine);
            try {
                writers.awaitWriteAfter(System.nanoTime(), RECOVERY_TIMEOUT);
                writers.awaitAcknowledged(200, RECOVERY_TIMEOUT);
            } finally {
                Processes.resume(engine);
                Processes.resume(operator);
            }
            writers.awaitAcknowledged(200, RECOVERY_TIMEOUT);
            writers.stopAndVerify();
        }
    }

    @Test
    void leadersEngineHangs() throws Exception {
        assertSurvives("engine_hangs", leader -> Processes.suspend(leader.enginePid()));
    }

    /** Without an open connection, each of the operator's polls of the engine fails with a timeout. */
    @Test
    @Tag(Tags.NIGHTLY)
    void leadersEngineHangsAndItsOperatorHasNoConnectionToIt() throws Exception {
        assertSurvives("engine_hangs_unconnected", leader -> {
            try (Connection connection = leader.connectEngine();
                    Statement statement = connection.createStatement()) {
                List<Long> sessions = new ArrayList<>();
                try (ResultSet rows =
                        statement.executeQuery("SELECT id FROM information_schema.processlist WHERE user = '"
                                + EngineAccess.OPERATOR + "' AND command NOT LIKE 'Binlog Dump%'")) {
                    while (rows.next()) {
                        sessions.add(rows.getLong(1));
                    }
                }
                for (long session : sessions) {
                    statement.execute("KILL " + session);
                }
                Processes.suspend(leader.enginePid());
            }
        });
    }

    @Test
    void nodeWhoseEngineHangsServesThroughTheLeader() throws Exception {
        TestNode follower = cluster.follower();
        try {
            Poll.until(() -> "the follower reads through the leader; " + cluster.describe(), RECOVERY_TIMEOUT, () -> {
                // The pid is read again each time, because the engine may have been restarted.
                Processes.suspend(follower.enginePid());
                return follower.httpStatus("/readyz") != 200;
            });
            assertServes(follower, "not_answering");
        } finally {
            Processes.resume(follower.enginePid());
        }
    }

    @Test
    void nodeWhoseEngineDoesNotStartServesThroughTheLeader() throws Exception {
        TestNode follower = cluster.follower();
        long formerPid = follower.enginePid();
        Processes.kill(formerPid);
        long engine =
                Poll.value(() -> "the follower's engine is restarted; " + cluster.describe(), RECOVERY_TIMEOUT, () -> {
                    long currentPid = follower.enginePid();
                    return currentPid == 0 || currentPid == formerPid ? Optional.empty() : Optional.of(currentPid);
                });
        Processes.suspend(engine);
        try {
            assertServes(follower, "not_started");
        } finally {
            Processes.resume(engine);
        }
    }

    private static void assertServes(TestNode node, String database) throws SQLException {
        try (Connection connection = node.connect("");
                Statement statement = connection.createStatement()) {

            statement.execute("CREATE DATABASE IF NOT EXISTS " + database);
            statement.execute("CREATE TABLE IF NOT EXISTS " + database + ".t (a INT PRIMARY KEY)");
            statement.execute("REPLACE INTO " + database + ".t VALUES (1)");
            try (ResultSet rows = statement.executeQuery("SELECT a FROM " + database + ".t")) {
                assertThat(rows.next()).isTrue();
            }
        }
    }

    @Test
    @ExpectedLog({"File too large", "exit code 5"})
    @Tag(Tags.NIGHTLY)
    void leaderWithAnUnwritableLogExitsAndRecovers() throws Exception {
        assertSurvives("leader_log_fails", FailureIT::failLogWrites);
    }

    @Test
    @Tag(Tags.SOAK)
    @ExpectedLog({"File too large", "exit code 5"})
    void followerWithAnUnwritableLogExitsAndRecovers() throws Exception {
        assertSurvives("follower_log_fails", leader -> failLogWrites(cluster.follower()));
    }

    /** Limits the size of the operator's files to one megabyte, and makes the current log segment exceed that limit. */
    private static void failLogWrites(TestNode node) throws Exception {
        long operator = node.operatorPid();
        assertThat(Processes.tryRun("prlimit", "--pid", String.valueOf(operator), "--fsize=1048576:"))
                .as("prlimit is installed")
                .isTrue();
        try (Connection connection = cluster.leader().connect("load_test");
                PreparedStatement insert =
                        connection.prepareStatement("CREATE TABLE large_" + operator + " AS SELECT ? AS v")) {
            insert.setBytes(1, RandomBytes.of(2 << 20));
            insert.execute();
        } catch (SQLException e) {
            log.info("the large write failed: {}", e.getMessage());
        }
        Poll.until(
                "the operator exits with code 5",
                RECOVERY_TIMEOUT,
                () -> node.lastExitCode().orElse(0) == 5);
        assertThat(Files.readString(Layout.of(node).operatorLog()))
                .contains("the Raft log of " + node.name(), "File too large");
    }

    private static void assertSurvives(String table, Fault fault) throws Exception {

        RowWriters writers = RowWriters.start(cluster, table, WRITERS);
        try (writers) {
            writers.awaitAcknowledged(200, Duration.ofSeconds(30));
            fault.inject(cluster.leader());
            long faultNanos = System.nanoTime();
            Duration downtime = writers.awaitWriteAfter(faultNanos, Duration.ofSeconds(30));
            log.info("{}: writes again after {} ms; {}", table, downtime.toMillis(), writers);
            writers.awaitAcknowledged(200, Duration.ofMinutes(1));

            writers.stopAndVerify();
        }
    }

    @Test
    void engineThatLostItsDataIsReseeded() throws Exception {
        TestNode follower = cluster.follower();
        RowWriters writers = RowWriters.start(cluster, "data_gone", WRITERS);
        try (writers) {
            writers.awaitAcknowledged(200, Duration.ofSeconds(30));
            long operator = follower.operatorPid();
            long engine = follower.enginePid();
            Processes.suspend(operator); // Keeps the operator from restarting its engine immediately.
            Processes.kill(engine);
            Folders.delete(Layout.of(follower).data());
            Processes.kill(operator);
            Processes.resume(operator);
            cluster.awaitReady();
            writers.stop();
            cluster.assertEnginesEqual();
        }
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void restartThatEmptiesAMemoryTableNeedsNoReseed() throws Exception {
        cluster.leader()
                .execute(
                        "CREATE DATABASE heap",
                        "CREATE PROCEDURE heap.make() BEGIN PREPARE s FROM @s; EXECUTE s; END",
                        "SET @s = CONCAT('CREATE TABLE heap.t (id INT PRIMARY KEY) ENGINE=', 'MEMORY')",
                        "CALL heap.make()",
                        "INSERT INTO heap.t VALUES (1)");
        cluster.awaitApplied();
        TestNode restarted = cluster.follower();
        long pid = restarted.enginePid();
        restarted.killEngine();
        Poll.until(
                "a new engine runs", RECOVERY_TIMEOUT, () -> !List.of(0L, pid).contains(restarted.enginePid()));
        cluster.awaitHealthy();
        try (Connection engine = restarted.connectEngine();
                Statement direct = engine.createStatement();
                Connection client = restarted.connect("heap");
                Statement statement = client.createStatement()) {
            direct.setQueryTimeout(10);
            String position = "SELECT /*M! @@gtid_binlog_pos */ /*!80000 @@gtid_executed */";
            List<String> before = Engines.column(direct, position);
            assertThat(Engines.column(direct, "SELECT id FROM heap.t")).isEmpty();
            assertThat(Engines.column(direct, position)).isEqualTo(before);
            assertThat(Engines.column(statement, "SELECT id FROM t")).containsExactly("1");
        }
        assertThat(cluster.switchover()).isSameAs(restarted);
        restarted.execute("INSERT INTO heap.t VALUES (2)");
        cluster.awaitApplied();
        for (TestNode node : cluster.nodes()) {
            try (Connection engine = node.connectEngine();
                    Statement direct = engine.createStatement()) {
                assertThat(Engines.column(direct, "SELECT id FROM heap.t")).containsExactly("2");
            }
        }
        restarted.execute("DROP DATABASE heap");
    }

    @Test
    void engineWithAnErrantTransactionIsReseeded() throws Exception {
        TestNode follower = cluster.follower();
        try (Connection connection = cluster.leader().connect("");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE IF NOT EXISTS errant");
            statement.execute("CREATE TABLE errant.t (id INT PRIMARY KEY, v INT)");
            statement.execute("INSERT INTO errant.t VALUES (1, 1), (2, 2)");
            statement.execute("CREATE USER reader@'%' IDENTIFIED BY 'secret'");
            statement.execute("GRANT SELECT (id) ON errant.t TO reader@'%'");
        }
        cluster.awaitHealthy();
        // This write bypasses the operator: it is not in the Raft log and does not wait for a quorum.
        try (Connection connection = follower.connectEngine();
                Statement statement = connection.createStatement()) {
            statement.execute("SET GLOBAL "
                    + (EngineUnderTest.isMySql() ? "super_read_only" : "rpl_semi_sync_master_enabled") + " = 0");
            statement.execute("UPDATE errant.t SET v = 20 WHERE id = 2");
        }
        Processes.kill(follower.operatorPid());
        Poll.until("the operator is restarted", RECOVERY_TIMEOUT, () -> follower.httpStatus("/livez") == 200);
        cluster.awaitReady();
        cluster.assertEnginesEqual();
    }
}
