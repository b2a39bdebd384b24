package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.testing.Tags;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests with default settings that a follower answers as the leader does, and waits only if it must. */
@OnFeatureCluster
@Tag(Tags.BOTH_PRODUCTS)
class CurrentReadsIT {
    private static final String DATABASE = "current_reads";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** A change, and a read that returns 1 before it and 2 after it, although it may not name the changed table. */
    private record Case(String change, String read) {}

    private static final List<Case> CASES = List.of(
            new Case("UPDATE plain SET v = 2", "SELECT v FROM plain"),
            new Case("UPDATE joined SET v = 2", "SELECT j.v FROM quiet q JOIN/**/`joined` j"),
            new Case("UPDATE viewed SET v = 2", "SELECT v FROM outer_view"),
            new Case("UPDATE grandparent SET id = 2", "SELECT id FROM child"),
            new Case("DELETE FROM owner", "SELECT IFNULL(owner_id, 2) FROM pet"),
            new Case("INSERT INTO watched VALUES (1)", "SELECT v FROM audited"),
            new Case("UPDATE part SET v = 2", "SELECT v FROM merged"),
            new Case("UPDATE `bücher-liste` SET v = 2", "SELECT v FROM `bücher-liste`"),
            new Case("UPDATE hidden SET v = 2", "SELECT hidden_value()"));

    /** The bytes of this name depend on the client's character set, so every read waits for the change. */
    private static final Case UNUSUAL_NAME = new Case("UPDATE `表` SET v = 2", "SELECT v FROM current_reads.表");

    private static TestCluster cluster;

    @BeforeAll
    static void createTables(TestCluster shared) throws SQLException {
        cluster = shared;
        cluster.leader().execute("CREATE DATABASE " + DATABASE);
        try (Connection connection = cluster.leader().connect(DATABASE)) {
            for (String table : List.of(
                    "gate", "quiet", "plain", "joined", "viewed", "audited", "`bücher-liste`", "`表`", "hidden")) {
                execute(connection, "CREATE TABLE " + table + " (id INT PRIMARY KEY, v INT)");
                execute(connection, "INSERT INTO " + table + " VALUES (1, 1)");
            }
            execute(
                    connection,
                    "CREATE VIEW inner_view AS SELECT v FROM viewed",
                    "CREATE VIEW outer_view AS SELECT v FROM inner_view",
                    "CREATE TABLE grandparent (id INT PRIMARY KEY)",
                    "CREATE TABLE parent (id INT PRIMARY KEY,"
                            + " FOREIGN KEY (id) REFERENCES grandparent (id) ON UPDATE CASCADE)",
                    "CREATE TABLE child (id INT PRIMARY KEY,"
                            + " FOREIGN KEY (id) REFERENCES parent (id) ON UPDATE CASCADE)",
                    "INSERT INTO grandparent VALUES (1)",
                    "INSERT INTO parent VALUES (1)",
                    "INSERT INTO child VALUES (1)",
                    "CREATE TABLE owner (id INT PRIMARY KEY)",
                    "CREATE TABLE pet (id INT PRIMARY KEY, owner_id INT,"
                            + " FOREIGN KEY (owner_id) REFERENCES owner (id) ON DELETE SET NULL)",
                    "INSERT INTO owner VALUES (1)",
                    "INSERT INTO pet VALUES (1, 1)",
                    "CREATE TABLE watched (id INT PRIMARY KEY)",
                    "CREATE TRIGGER audit AFTER INSERT ON watched FOR EACH ROW UPDATE audited SET v = 2",
                    "CREATE TABLE part (id INT PRIMARY KEY, v INT) ENGINE = MyISAM",
                    "INSERT INTO part VALUES (1, 1)",
                    "CREATE TABLE merged (id INT PRIMARY KEY, v INT) ENGINE = MERGE UNION = (part)",
                    "CREATE FUNCTION hidden_value() RETURNS INT READS SQL DATA RETURN (SELECT v FROM hidden)",
                    "CREATE TABLE accounts (id INT PRIMARY KEY, balance INT)",
                    "INSERT INTO accounts VALUES (1, 100), (2, 0)",
                    "CREATE TABLE progress (id INT PRIMARY KEY)",
                    "CREATE TABLE scheduled (id INT PRIMARY KEY)",
                    "CREATE PROCEDURE set_week(mode INT) SET GLOBAL default_week_format = mode");
        }
    }

    @AfterAll
    static void dropTables() throws SQLException {
        cluster.leader().execute("DROP DATABASE " + DATABASE);
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void requestsWithATokenKeepNoLease() throws SQLException {
        TestNode follower = cluster.follower();
        try (Connection writer = cluster.leader().connect(DATABASE);
                Connection reader = follower.connect(DATABASE)) {
            execute(writer, "CREATE TABLE monitored (id INT PRIMARY KEY AUTO_INCREMENT)");
            Poll.until("the monitored follower gives up its lease", TIMEOUT.multipliedBy(3), () -> {
                for (int commit = 0; commit < 1500; commit++) {
                    execute(writer, "INSERT INTO monitored VALUES ()");
                    if (commit % 250 == 0) { // A new token is not in the follower's cache.
                        String token =
                                ApiClient.withToken(cluster.leader(), "read").authorization();
                        ApiClient monitor = new ApiClient(follower.adminPort(), token);
                        assertThat(monitor.get("/v1/cluster").status()).isEqualTo(200);
                    }
                }
                long unleased = StatusCounters.value(reader, "unleased_reads");
                execute(reader, "SELECT v FROM quiet");
                return StatusCounters.value(reader, "unleased_reads") > unleased;
            });
        }
    }

    private static void execute(Connection connection, String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    private static long value(Connection connection, String sql) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql);
                ResultSet rows = statement.executeQuery()) {
            assertThat(rows.next()).as(sql).isTrue();
            return rows.getLong(1);
        }
    }

    /**
     * Returns whether the node has answered a read of an unchanged table from its own engine. On a busy machine, it may
     * have no lease.
     */
    private static boolean readsQuietTableLocally(Connection connection) throws SQLException {
        long forwarded = StatusCounters.value(connection, "leader_statements");
        assertThat(value(connection, "SELECT v FROM quiet")).isEqualTo(1);
        return StatusCounters.value(connection, "leader_statements") == forwarded;
    }

    @Test
    void stalledFollowerServesUnchangedTablesAndMissesNoChange() throws SQLException {
        TestNode follower = cluster.follower();
        try (Connection writer = cluster.leader().connect(DATABASE);
                Connection reader = follower.connect(DATABASE);
                Connection preparer = follower.connect(DATABASE, "&useServerPrepStmts=true");
                Connection blocker = follower.connectEngine(DATABASE)) {
            for (Case tested : CASES) {
                assertThat(value(reader, tested.read())).as(tested.read()).isEqualTo(1);
            }
            // The follower reads the dependencies when it first needs them.
            Poll.until("the follower tells tables apart", TIMEOUT, () -> {
                cluster.awaitApplied();
                execute(blocker, "BEGIN", "SELECT * FROM gate LOCK IN SHARE MODE");
                execute(writer, "UPDATE gate SET v = v + 1");
                if (readsQuietTableLocally(reader)) {
                    return true;
                }
                execute(blocker, "COMMIT");
                return false;
            });

            for (Case tested : CASES) {
                execute(writer, tested.change());
                assertThat(value(reader, tested.read())).as(tested.read()).isEqualTo(2);
                assertThat(value(preparer, tested.read())).as(tested.read()).isEqualTo(2);
            }

            Poll.until("the follower still tells tables apart", TIMEOUT, () -> readsQuietTableLocally(reader));
            execute(writer, UNUSUAL_NAME.change());
            assertThat(value(reader, UNUSUAL_NAME.read())).isEqualTo(2);
            try (Connection engine = follower.connectEngine(DATABASE)) {
                assertThat(value(engine, "SELECT v FROM plain"))
                        .as("the applier has stalled throughout")
                        .isEqualTo(1);
            }
            execute(blocker, "COMMIT");
        }
    }

    @Test
    void readWaitsForAWriteLockOnItsTable() throws Exception {
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try (Connection writer = cluster.follower().connect(DATABASE);
                Connection reader = cluster.follower().connect(DATABASE);
                Connection monitor = cluster.leader().connectEngine()) {
            execute(writer, "LOCK TABLES accounts WRITE", "UPDATE accounts SET balance = balance - 10 WHERE id = 1");
            cluster.awaitApplied();

            Future<Long> sum = thread.submit(() -> value(reader, "SELECT SUM(balance) FROM accounts"));
            String waiting = "SELECT COUNT(*) FROM information_schema.processlist WHERE info LIKE 'SELECT SUM(bal%'";
            Poll.until("the read waits on the leader", TIMEOUT, () -> sum.isDone() || value(monitor, waiting) > 0);
            execute(writer, "UPDATE accounts SET balance = balance + 10 WHERE id = 2", "UNLOCK TABLES");

            assertThat(sum.get()).isEqualTo(100);
            Poll.until("the follower serves the table again", TIMEOUT, () -> {
                long forwarded = StatusCounters.value(reader, "leader_statements");
                assertThat(value(reader, "SELECT SUM(balance) FROM accounts")).isEqualTo(100);
                return StatusCounters.value(reader, "leader_statements") == forwarded;
            });
        } finally {
            thread.shutdownNow();
        }
    }

    @Test
    void readUncommittedSeesAnOpenTransaction() throws SQLException {
        try (Connection writer = cluster.leader().connect(DATABASE);
                Connection reader = cluster.follower().connect(DATABASE)) {
            execute(writer, "BEGIN", "INSERT INTO progress VALUES (1)");

            execute(reader, "SET SESSION TRANSACTION ISOLATION LEVEL READ UNCOMMITTED");
            assertThat(value(reader, "SELECT COUNT(*) FROM progress")).isEqualTo(1);
            execute(reader, "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED");
            assertThat(value(reader, "SELECT COUNT(*) FROM progress")).isZero();

            execute(writer, "ROLLBACK");
        }
    }

    @Test
    void loginDoesNotReachADroppedDatabase() throws SQLException {
        for (int attempt = 0; attempt < 10; attempt++) {
            cluster.leader().execute("CREATE DATABASE short_lived");
            cluster.follower().connect("short_lived").close();
            cluster.leader().execute("DROP DATABASE short_lived");

            assertThatThrownBy(() -> cluster.follower().connect("short_lived").close())
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            e -> assertThat(e.getErrorCode()).isEqualTo(1049));
        }
    }

    @Test
    void followerKnowsATimeZoneThatWasJustLoaded() throws SQLException {
        try (Connection writer = cluster.leader().connect("mysql");
                Connection reader = cluster.follower().connect(DATABASE)) {
            try {
                for (int id = 90_000; id < 90_010; id++) {
                    execute(
                            writer,
                            "INSERT INTO time_zone VALUES (" + id + ", 'N')",
                            "INSERT INTO time_zone_transition_type VALUES (" + id + ", 0, 3600, 0, 'Z')",
                            "INSERT INTO time_zone_name VALUES ('Zone" + id + "', " + id + ")");

                    boolean viaSession = id % 2 == 0;
                    execute(reader, "SET time_zone = '" + (viaSession ? "Zone" + id : "+00:00") + "'");
                    String converted = "CONVERT_TZ('2020-01-01 00:00:00', '+00:00', 'Zone" + id + "')";
                    assertThat(value(reader, "SELECT HOUR(" + converted + ")")).isEqualTo(1);
                }
            } finally {
                for (String table : List.of("time_zone_name", "time_zone_transition_type", "time_zone")) {
                    execute(writer, "DELETE FROM " + table + " WHERE time_zone_id >= 90000");
                }
            }
        }
    }

    @Test
    void sessionThatHasWrittenSurvivesTheDropOfADatabaseThatItSelectedOnTheFollower() throws SQLException {
        cluster.leader().execute("CREATE DATABASE dropped_later");
        cluster.awaitApplied();
        try (Connection session = cluster.follower().connect(DATABASE, "&useLocalSessionState=true")) {
            execute(session, "DO LAST_INSERT_ID(7)");
            Poll.until("the session reads on the follower", TIMEOUT, () -> readsQuietTableLocally(session));
            execute(session, "USE dropped_later");
            cluster.leader().execute("DROP DATABASE dropped_later");

            execute(session, "CREATE DATABASE dropped_later", "CREATE TABLE t (n INT)");

            assertThat(value(session, "SELECT LAST_INSERT_ID() + COUNT(*) FROM dropped_later.t"))
                    .isEqualTo(7);
        } finally {
            cluster.leader().execute("DROP DATABASE IF EXISTS dropped_later");
        }
    }

    @Test
    void globalVariableFromStoredOrDynamicCodeReachesTheNextSession() throws SQLException {
        List<List<String>> ways = List.of(
                List.of("CALL set_week(1)"),
                List.of(
                        "SET @sql = CONCAT('SET GLOBAL default_week_format = ', 2)",
                        "PREPARE s FROM @sql",
                        "EXECUTE s"),
                List.of("CALL set_week(0)"));
        for (int way = 0; way < ways.size(); way++) {
            try (Connection admin = cluster.follower().connect(DATABASE)) {
                execute(admin, ways.get(way).toArray(String[]::new));
            }
            for (TestNode node : cluster.nodes()) {
                try (Connection session = node.connect(DATABASE)) {
                    assertThat(value(session, "SELECT @@default_week_format"))
                            .as("%s after %s", node, ways.get(way))
                            .isEqualTo((way + 1) % ways.size());
                }
            }
        }
    }

    @Test
    void leaderShowsACommitWhoseOkNoProxyHasSeen() throws SQLException {
        try (Connection engine = cluster.leader().connectEngine(DATABASE);
                Connection reader = cluster.leader().connect(DATABASE)) {
            for (int row = 1; row <= 3; row++) {
                execute(engine, "INSERT INTO scheduled VALUES (" + row + ")");

                assertThat(value(reader, "SELECT COUNT(*) FROM scheduled")).isEqualTo(row);
            }
        }
    }
}
