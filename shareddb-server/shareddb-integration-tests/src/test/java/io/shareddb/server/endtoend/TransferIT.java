package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import io.shareddb.junit.internal.Processes;
import io.shareddb.testing.Depth;
import io.shareddb.testing.Tags;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tests switchovers, in which clients must notice nothing but a pause. */
@OnFeatureCluster
class TransferIT {
    private static final Logger log = LoggerFactory.getLogger(TransferIT.class);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);
    private static final int WRITERS = 6;
    private static final int ROUNDS = Depth.rounds("shareddb.transfers", 3, 100);

    private static TestCluster cluster;

    @BeforeAll
    static void start(TestCluster shared) {
        cluster = shared;
    }

    private static Launcher.Outcome runCli(String... arguments) throws Exception {
        return Launcher.run(cluster.follower(), arguments);
    }

    @Test
    @Tag(Tags.RANDOM)
    void clientsSeeNothingButAPause() throws Exception {
        List<Long> pauses = new ArrayList<>();
        RowWriters writers = RowWriters.start(cluster, "transferred", WRITERS);
        try (writers) {
            writers.awaitAcknowledged(300, RECOVERY_TIMEOUT);
            for (int round = 0; round < ROUNDS; round++) {
                TestNode successor = cluster.follower();
                long startNanos = System.nanoTime();
                Launcher.Outcome outcome = runCli("cluster", "switchover", successor.name());
                assertThat(outcome.exitCode()).as(outcome.output()).isZero();
                assertThat(outcome.output()).contains(successor.name() + " is the leader");
                writers.awaitAcknowledged(300, Duration.ofSeconds(30));
                assertThat(cluster.leader().index()).isEqualTo(successor.index());
                pauses.add(writers.maxLatencySince(startNanos).toMillis());
                cluster.awaitReady();
            }
            writers.stop();
            Collections.sort(pauses);
            log.info("planned transfers: pauses {} ms, p50 {} ms; {}", pauses, pauses.get(pauses.size() / 2), writers);
            cluster.assertEnginesEqual(); // Followers may briefly lag behind acknowledged writes.
            for (TestNode node : cluster.nodes()) {
                try (Connection connection = node.connectEngine()) {
                    writers.assertOutcomesMatch(connection);
                }
            }
            assertThat(writers.failureCount()).as(writers.toString()).isZero();
        }
    }

    @Test
    void openTransactionPreventsASwitchoverAndIsNamed() throws Exception {
        TestNode follower = cluster.follower();
        follower.execute("CREATE DATABASE unfinished", "CREATE TABLE unfinished.t (id INT PRIMARY KEY)");
        try (Connection connection = follower.connect("unfinished");
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute("INSERT INTO t VALUES (1)");

            assertThat(runCli("cluster", "switchover").output())
                    .containsPattern("a session of root from 127.0.0.1 has had an open transaction for \\d+ s");
            connection.commit();
            assertThat(queryValue(connection, "SELECT id FROM t")).isEqualTo("1");
        }
    }

    @Test
    void gracefulLeaderShutdownOnlyPausesClientsOfOtherNodes() throws Exception {
        RowWriters writers = RowWriters.start(cluster, "leader_stops", WRITERS);
        try (writers) {
            writers.awaitAcknowledged(500, RECOVERY_TIMEOUT);
            TestNode leader = cluster.leader();
            long before = leader.operatorPid();
            long startNanos = System.nanoTime();
            Processes.terminate(before);
            Poll.until("the operator is restarted", RECOVERY_TIMEOUT, () -> leader.operatorPid() != before);
            writers.awaitAcknowledged(300, RECOVERY_TIMEOUT);
            writers.stop();
            log.info(
                    "leader stopped: pause {} ms; {}",
                    writers.maxLatencySince(startNanos).toMillis(),
                    writers);
            assertThat(writers.failuresOnOtherNodes(leader.index())).isEmpty();
            cluster.awaitReady();
            cluster.assertEnginesEqual();
            try (Connection connection = cluster.leader().connectEngine()) {
                writers.assertOutcomesMatch(connection);
            }
        }
    }

    @Test
    void drainedNodeDoesNotLeadUntilResumed() throws Exception {
        TestNode drained = cluster.leader();
        String name = drained.name();
        assertThat(runCli("node", "drain", name).exitCode()).isZero();
        Poll.until(
                () -> "another node leads; " + cluster.describe(),
                RECOVERY_TIMEOUT,
                () -> drained.httpStatus("/primary") == 503 && cluster.leader() != drained);
        Poll.until(
                "the node reports that it is draining",
                RECOVERY_TIMEOUT,
                () -> drained.state().equals("DRAINING"));
        assertThat(drained.httpStatus("/readyz")).isEqualTo(503);
        assertThat(runCli("cluster", "switchover", name).exitCode()).isEqualTo(7);
        assertThat(runCli("node", "resume", name).exitCode()).isZero();
        cluster.awaitHealthy();
        assertThat(runCli("cluster", "switchover", name).exitCode()).isZero();
        assertThat(runCli("cluster", "switchover", "nobody").output()).contains("node: nobody (expected: ");
    }

    @Test
    void globalVariablesAreReplicatedAndSurviveRestartsAndSwitchovers() throws Exception {
        try (Connection connection = cluster.follower().connect("");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE IF NOT EXISTS variables");
            statement.execute("CREATE PROCEDURE variables.p() SET GLOBAL sort_buffer_size = 400000");
            statement.execute("SET GLOBAL max_connect_errors = 123, GLOBAL sql_mode = 'ANSI_QUOTES'");
            assertThat(queryValue(connection, "SELECT @@GLOBAL.max_connect_errors"))
                    .isEqualTo("123");
            statement.execute("CALL variables.p()");
        }
        awaitGlobalsOnAllEngines("123 ANSI_QUOTES 400000");
        TestNode restarted = cluster.follower();
        restarted.killEngine();
        Poll.until(
                "the engine is restarted",
                RECOVERY_TIMEOUT,
                () -> !globalsOnAllEngines().contains("down"));
        cluster.awaitHealthy();
        assertThat(runCli("cluster", "switchover", restarted.name()).exitCode()).isZero();
        awaitGlobalsOnAllEngines("123 ANSI_QUOTES 400000");
        try (Connection connection = cluster.follower().connect("");
                Statement statement = connection.createStatement()) {
            statement.execute(
                    "SET GLOBAL sql_mode = DEFAULT, max_connect_errors = DEFAULT, sort_buffer_size = DEFAULT");
        }
    }

    @Test
    void eventsKeepTheirStatesWhenTheLeaderChanges() throws Exception {
        TestNode next = cluster.follower();
        try (Connection connection = next.connect("");
                Statement statement = connection.createStatement()) {
            String schedule = " ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' ";
            statement.execute("CREATE DATABASE jobs");
            statement.execute("CREATE EVENT jobs.a" + schedule + "DO DO 1");
            statement.execute("CREATE EVENT jobs.b" + schedule + "DISABLE DO BEGIN DO 1; END");
            statement.execute("CREATE EVENT jobs.c" + schedule + "DISABLE DO DO 1");
            statement.execute("CREATE EVENT jobs.x" + schedule + "DO DO 1");
            statement.execute("ALTER EVENT jobs.c ENABLE");
            statement.execute("ALTER EVENT jobs.x DISABLE");
            statement.execute("ALTER EVENT jobs.x RENAME TO jobs.d");
        }
        assertThat(runCli("cluster", "switchover", next.name()).exitCode()).isZero();
        cluster.awaitHealthy();
        for (TestNode node : cluster.nodes()) {
            try (Connection connection = node.connect("");
                    Statement statement = connection.createStatement()) {
                assertThat(Engines.column(
                                statement, "SELECT status FROM information_schema.events ORDER BY event_name"))
                        .containsExactly("ENABLED", "DISABLED", "ENABLED", "DISABLED");
            }
        }
    }

    private static void awaitGlobalsOnAllEngines(String values) {
        Poll.until(
                () -> values + " everywhere: " + globalsOnAllEngines(),
                RECOVERY_TIMEOUT,
                () -> globalsOnAllEngines().equals(List.of(values, values, values)));
    }

    private static List<String> globalsOnAllEngines() {
        List<String> values = new ArrayList<>();
        for (TestNode node : cluster.nodes()) {
            try (Connection connection = node.connectEngine()) {
                values.add(queryValue(
                        connection,
                        "SELECT CONCAT_WS(' ', @@GLOBAL.max_connect_errors, @@GLOBAL.sql_mode,"
                                + " @@GLOBAL.sort_buffer_size)"));
            } catch (SQLException e) {
                values.add("down");
            }
        }
        return values;
    }

    private static String queryValue(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(sql)) {
            assertThat(result.next()).isTrue();
            return result.getString(1);
        }
    }

    @Test
    void unpinnedSessionsSurviveASwitchover() throws Exception {
        TestNode node = cluster.follower();
        node.execute("CREATE DATABASE IF NOT EXISTS reused", "CREATE TABLE reused.t (id INT PRIMARY KEY)");
        // Fills the pools of the leader's event loops with connections that have already committed a transaction.
        for (int i = 0; i < 4; i++) {
            node.execute("INSERT INTO reused.t VALUES (" + i + ")");
        }
        List<Connection> sessions = new ArrayList<>();
        try {
            for (String sql : List.of(
                    "/*!80000 SET SESSION information_schema_stats_expiry = 0 */",
                    "SET timestamp = 5; SET timestamp = DEFAULT",
                    "SET SESSION sql_mode = 'NO_BACKSLASH_ESCAPES'; SELECT '\\'",
                    "SELECT GET_LOCK('sessions', 0); SELECT GET_LOCK('sessions', 0); SELECT RELEASE_ALL_LOCKS()",
                    "HELP 'nothing'")) {
                Connection connection = node.connect("");
                sessions.add(connection);
                for (String singleStatement : sql.split("; ", -1)) {
                    try (Statement statement = connection.createStatement()) {
                        statement.execute(singleStatement);
                    }
                }
            }
            TestNode successor = cluster.follower();
            assertThat(runCli("cluster", "switchover", successor.name()).exitCode())
                    .isZero();
            for (Connection connection : sessions) {
                assertThat(queryValue(connection, "SELECT 1")).isEqualTo("1");
            }
        } finally {
            for (Connection connection : sessions) {
                connection.close();
            }
        }
    }
}
