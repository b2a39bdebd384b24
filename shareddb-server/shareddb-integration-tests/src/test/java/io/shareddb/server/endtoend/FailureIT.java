package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mysql.cj.jdbc.exceptions.CommunicationsException;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.junit.internal.Processes;
import io.shareddb.junit.internal.Trees;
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
    private static final Duration HEALED = Duration.ofSeconds(90);
    private static final int WRITERS = 6;

    private static TestCluster cluster;

    @BeforeAll
    static void start(TestCluster shared) {
        cluster = shared;
    }

    /** A fault to inject, given the current leader. */
    private interface Harm {
        void to(TestNode leader) throws Exception;
    }

    @Test
    void leadersOperatorIsKilled() throws Exception {
        survive("operator_killed", leader -> Processes.kill(leader.operatorPid()));
    }

    @Test
    void leadersEngineIsKilled() throws Exception {
        survive("engine_killed", leader -> leader.killEngine());
    }

    @Test
    void statementThatEndsTheEngineIsGivenToNoOtherOne() throws Exception {
        survive("fatal_statement", leader -> {
            try (FatalStatement fatal = FatalStatement.watch(cluster.nodes())) {
                for (TestNode node : List.of(cluster.follower(), leader)) {
                    try (Connection connection = node.connect("");
                            Statement statement = connection.createStatement()) {
                        assertThatThrownBy(() -> statement.execute(FatalStatement.READ))
                                .isInstanceOf(CommunicationsException.class);
                    }
                }
                assertThat(fatal.endings()).isEqualTo(2);
            }
        });
    }

    @Test
    void leadersOperatorAndEngineAreKilled() throws Exception {
        survive("both_killed", leader -> {
            long engine = leader.enginePid();
            Processes.kill(leader.operatorPid());
            Processes.kill(engine);
        });
    }

    @Test
    void followersEngineIsKilledUnderLoad() throws Exception {
        survive("follower_engine_killed", leader -> cluster.follower().killEngine());
    }

    @Test
    void leaderIsSuspendedUntilAnotherNodeTakesWrites() throws Exception {
        try (RowWriters writers = RowWriters.start(cluster, "leader_stopped", WRITERS)) {
            writers.awaitAcknowledged(200, HEALED);
            TestNode leader = cluster.leader();
            long operator = leader.operatorPid();
            long engine = leader.enginePid();
            Processes.stop(operator);
            Processes.stop(engine);
            try {
                writers.awaitWriteAfter(System.nanoTime(), HEALED);
                writers.awaitAcknowledged(200, HEALED);
            } finally {
                Processes.resume(engine);
                Processes.resume(operator);
            }
            writers.awaitAcknowledged(200, HEALED);
            writers.stopAndVerify();
        }
    }

    @Test
    void leadersEngineHangs() throws Exception {
        survive("engine_hangs", leader -> Processes.stop(leader.enginePid()));
    }

    /** Every poll of the engine then times out with a failure, and none returns a result. */
    @Test
    void leadersEngineHangsAndItsOperatorHasNoConnectionToIt() throws Exception {
        survive("engine_hangs_unconnected", leader -> {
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
                Processes.stop(leader.enginePid());
            }
        });
    }

    @Test
    void nodeWhoseEngineHangsServesThroughTheLeader() throws Exception {
        TestNode follower = cluster.follower();
        try {
            Poll.until(() -> "it does not read there; " + cluster.describe(), HEALED, () -> {
                // // The pid is read again each time, because the engine may have been restarted.
                Processes.stop(follower.enginePid());
                return follower.httpStatus("/readyz") != 200;
            });
            assertServes(follower, "not_answering");
        } finally {
            Processes.resume(follower.enginePid());
        }
    }

    @Test
    void nodeWhoseEngineDoesNotComeUpServesThroughTheLeader() throws Exception {
        TestNode follower = cluster.follower();
        long former = follower.enginePid();
        Processes.kill(former);
        long engine = Poll.value(() -> "its engine is started again; " + cluster.describe(), HEALED, () -> {
            long now = follower.enginePid();
            return now == 0 || now == former ? Optional.empty() : Optional.of(now);
        });
        Processes.stop(engine);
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
    void leaderWhoseLogCannotBeWrittenEndsAndComesBack() throws Exception {
        survive("leader_log_fails", FailureIT::failLogWrites);
    }

    @Test
    @Tag(Tags.SOAK)
    @ExpectedLog({"File too large", "exit code 5"})
    void followerWhoseLogCannotBeWrittenEndsAndComesBack() throws Exception {
        survive("follower_log_fails", leader -> failLogWrites(cluster.follower()));
    }

    /** Limits the size of the operator's files to one megabyte, and makes the current log segment exceed that limit. */
    private static void failLogWrites(TestNode node) throws Exception {
        long operator = node.operatorPid();
        assertThat(Processes.limitFiles(operator, 1 << 20))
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
                "the operator ends with exit code 5",
                HEALED,
                () -> node.lastExitCode().orElse(0) == 5);
        assertThat(Files.readString(node.layout().operatorLog()))
                .contains("the Raft log of " + node.name(), "File too large");
    }

    private static void survive(String table, Harm harm) throws Exception {

        RowWriters writers = RowWriters.start(cluster, table, WRITERS);
        try (writers) {
            writers.awaitAcknowledged(200, Duration.ofSeconds(30));
            harm.to(cluster.leader());
            long since = System.nanoTime();
            Duration again = writers.awaitWriteAfter(since, Duration.ofSeconds(30));
            log.info("{}: writes again after {} ms; {}", table, again.toMillis(), writers);
            writers.awaitAcknowledged(200, Duration.ofMinutes(1));

            writers.stopAndVerify();
        }
    }

    @Test
    void engineWhoseDataIsGoneIsFilledAgain() throws Exception {
        TestNode follower = cluster.follower();
        RowWriters writers = RowWriters.start(cluster, "data_gone", WRITERS);
        try (writers) {
            writers.awaitAcknowledged(200, Duration.ofSeconds(30));
            long operator = follower.operatorPid();
            long engine = follower.enginePid();
            Processes.stop(operator); // // Keeps the operator from restarting its engine immediately.
            Processes.kill(engine);
            Trees.delete(follower.layout().data());
            Processes.kill(operator);
            Processes.resume(operator);
            cluster.awaitReady();
            writers.stop();
            cluster.assertEnginesEqual();
        }
    }

    @Test
    void engineThatHoldsATransactionOfItsOwnIsRebuilt() throws Exception {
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
        // // This write bypasses the operator: it is not in the Raft log and does not wait for it.
        try (Connection connection = follower.connectEngine();
                Statement statement = connection.createStatement()) {
            statement.execute("SET GLOBAL "
                    + (EngineUnderTest.isMySql() ? "super_read_only" : "rpl_semi_sync_master_enabled") + " = 0");
            statement.execute("UPDATE errant.t SET v = 20 WHERE id = 2");
        }
        Processes.kill(follower.operatorPid());
        Poll.until("operator is started again", HEALED, () -> follower.httpStatus("/livez") == 200);
        cluster.awaitReady();
        cluster.assertEnginesEqual();
    }
}
