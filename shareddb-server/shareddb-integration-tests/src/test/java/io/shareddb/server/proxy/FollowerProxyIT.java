package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mysql.cj.jdbc.JdbcConnection;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.WireProtocol;
import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.testing.Tags;
import io.shareddb.testing.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the proxy of a follower. The two engines do not replicate, so each result shows which engine produced it: table
 * {@code where_am_i} contains {@code leader} or {@code follower}.
 */
@SuppressWarnings("NullAway.Init") // Initialized by JUnit lifecycle methods.
@Tag(Tags.CI)
class FollowerProxyIT {
    @TempDir
    static Path directory;

    private static ProxyEngine leaderEngine;
    private static ProxyEngine followerEngine;
    private TestProxy leader;
    private TestProxy follower;

    @BeforeAll
    static void startEngines() throws Exception {
        leaderEngine = ProxyEngine.started(directory.resolve("leader"));
        followerEngine = ProxyEngine.started(directory.resolve("follower"));
        for (ProxyEngine engine : new ProxyEngine[] {leaderEngine, followerEngine}) {
            String name = engine == leaderEngine ? "leader" : "follower";
            engine.execute(
                    "SET sql_log_bin = 0",
                    "CREATE TABLE test.where_am_i (name TEXT)",
                    "INSERT INTO test.where_am_i VALUES ('" + name + "')",
                    "CREATE DATABASE other",
                    "CREATE TABLE other.where_am_i (name TEXT)",
                    "INSERT INTO other.where_am_i VALUES ('other " + name + "')");
        }
    }

    @AfterAll
    static void stopEngines() {
        leaderEngine.close();
        followerEngine.close();
    }

    @BeforeEach
    void startProxies() throws Exception {
        for (ProxyEngine engine : new ProxyEngine[] {leaderEngine, followerEngine}) {
            engine.execute(
                    "SET sql_log_bin = " + (engine == leaderEngine ? 1 : 0),
                    "DROP TABLE IF EXISTS test.t",
                    "CREATE TABLE test.t (id INT PRIMARY KEY AUTO_INCREMENT, a LONGTEXT)");
        }
        leader = TestProxy.startLeader(leaderEngine);
        follower = TestProxy.startFollower(leader, followerEngine);
    }

    @AfterEach
    void stopProxies() throws Exception {
        follower.close();
        leader.close();
        TestProxy.eventually(() -> leaderEngine.clientCount() == 0 && followerEngine.clientCount() == 0);
    }

    private static String servingEngine(Connection connection) throws SQLException {
        return ProxyEngine.queryValue(connection, "SELECT name FROM where_am_i");
    }

    @Test
    void readsAreLocalAndWritesGoToTheLeader() throws Exception {
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            assertThat(servingEngine(connection)).isEqualTo("follower");
            assertThat(leaderEngine.clientCount()).isZero();
            statement.executeUpdate("INSERT INTO t (a) VALUES ('x')");
            assertThat(leaderEngine.queryValue("SELECT a FROM test.t")).isEqualTo("x");
            assertThat(followerEngine.queryValue("SELECT COUNT(*) FROM test.t")).isEqualTo("0");
        }
        assertThat(leader.proxy.metrics().count(ProxyCounter.LEADER_STATEMENTS)).isPositive();
    }

    @Test
    void aReadAfterAWriteWaitsForTheLocalEngineAndThenGoesToTheLeader() throws Exception {
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            statement.executeUpdate("INSERT INTO t (a) VALUES ('x')");
            assertThat(servingEngine(connection)).isEqualTo("leader");
            assertThat(follower.proxy.metrics().count(ProxyCounter.READ_WAIT_TIMEOUTS))
                    .isEqualTo(1);
            // Simulates replication: the local engine catches up with the session's last write.
            followerEngine.simulateCatchUp(leaderEngine);
            assertThat(servingEngine(connection)).isEqualTo("follower");
            long waits = follower.proxy.metrics().count(ProxyCounter.READ_WAITS);
            assertThat(servingEngine(connection)).isEqualTo("follower");
            assertThat(follower.proxy.metrics().count(ProxyCounter.READ_WAITS)).isEqualTo(waits);
        } finally {
            followerEngine.resetAppliedPosition();
        }
    }

    @Test
    void transactionsAndSessionStatePinTheSessionToTheLeader() throws Exception {
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            assertThat(servingEngine(connection)).isEqualTo("leader");
            connection.commit();
            connection.setAutoCommit(true);
            assertThat(servingEngine(connection)).isEqualTo("follower");
            statement.execute("BEGIN");
            assertThat(servingEngine(connection)).isEqualTo("leader");
            statement.execute("ROLLBACK");
            assertThat(servingEngine(connection)).isEqualTo("follower");
            statement.execute("SET @a = 1");
            assertThat(servingEngine(connection)).isEqualTo("leader");
            assertThat(ProxyEngine.queryValue(connection, "SELECT @a")).isEqualTo("1");
        }
    }

    @Test
    void localConnectionStaysReadOnlyAfterTheSessionBecomesWritable() throws Exception {
        for (ProxyEngine engine : new ProxyEngine[] {leaderEngine, followerEngine}) {
            engine.execute(
                    "SET sql_log_bin = 0",
                    "CREATE FUNCTION test.add_row() RETURNS INT DETERMINISTIC"
                            + " BEGIN INSERT INTO test.t VALUES (); RETURN 1; END",
                    "CREATE VIEW test.adding AS SELECT test.add_row()");
        }
        try (Connection connection = follower.connect()) {
            connection.setReadOnly(true);
            connection.setReadOnly(false);
            assertThat(ProxyEngine.queryValue(connection, "SELECT * FROM adding"))
                    .isEqualTo("1");
            assertThat(followerEngine.queryValue("SELECT COUNT(*) FROM test.t")).isEqualTo("0");
        }
    }

    @Test
    void variablesAndDatabaseAreTheSameOnBothBackends() throws Exception {
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("SET time_zone = '+03:00'");
            statement.execute("USE other");
            assertThat(servingEngine(connection)).isEqualTo("other follower");
            assertThat(ProxyEngine.queryValue(connection, "SELECT @@time_zone")).isEqualTo("+03:00");
            statement.execute("BEGIN");
            assertThat(servingEngine(connection)).isEqualTo("other leader");
            assertThat(ProxyEngine.queryValue(connection, "SELECT @@time_zone")).isEqualTo("+03:00");
            statement.execute("USE test");
            statement.execute("COMMIT");
            assertThat(servingEngine(connection)).isEqualTo("follower");
        }
    }

    @Test
    void incrementalVariableChangesAccumulate() throws Exception {
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("SET SESSION optimizer_switch = 'derived_merge=off'");
            statement.execute("SET optimizer_switch = 'mrr=off'");
            statement.execute("SET sql_mode = 'ANSI_QUOTES'");
            statement.execute("SET sql_mode = CONCAT(@@sql_mode, ',PIPES_AS_CONCAT')");
            String settings = "SELECT CONCAT(@@optimizer_switch LIKE '%derived_merge=off%',"
                    + " @@optimizer_switch LIKE '%mrr=off%', @@sql_mode, @@character_set_connection)";
            String localSettings = ProxyEngine.queryValue(connection, settings);
            assertThat(localSettings).startsWith("11").contains("ANSI_QUOTES").contains("PIPES_AS_CONCAT");
            statement.execute("BEGIN");
            assertThat(servingEngine(connection)).isEqualTo("leader");
            assertThat(ProxyEngine.queryValue(connection, settings)).isEqualTo(localSettings);
            statement.execute("COMMIT");
        }
    }

    @Test
    void statementScopedVariablesDoNotPersist() throws Exception {
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            String mode = ProxyEngine.queryValue(connection, "SELECT @@sql_mode");
            String sqlWithSetting = leaderEngine.isMariaDb()
                    ? "SET STATEMENT sql_mode = 'ANSI_QUOTES' FOR SELECT name FROM where_am_i"
                    : "SELECT /*+ SET_VAR(sql_mode = 'ANSI_QUOTES') */ name FROM where_am_i";
            assertThat(statement.execute(sqlWithSetting)).isTrue();
            assertThat(statement.getResultSet().next()).isTrue();
            assertThat(statement.getResultSet().getString(1)).isEqualTo("follower");
            statement.execute("BEGIN");
            assertThat(ProxyEngine.queryValue(connection, "SELECT @@sql_mode")).isEqualTo(mode);
            statement.execute("COMMIT");
            assertThat(servingEngine(connection)).isEqualTo("follower");
        }
    }

    @Test
    void renameOfAPermanentTableBesideATemporaryOneLeavesNoPin() throws Exception {
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TEMPORARY TABLE prices (a INT)");
            statement.execute("CREATE TABLE prices_new (a INT)");
            statement.execute("RENAME TABLE prices_new TO prices_live");
            statement.execute("CREATE TABLE prices_new LIKE prices_live");
            statement.execute("DROP TABLE prices, prices_new, prices_live");
            followerEngine.simulateCatchUp(leaderEngine);
            assertThat(servingEngine(connection)).isEqualTo("follower");
        } finally {
            followerEngine.resetAppliedPosition();
        }
    }

    @Test
    void temporaryTablesAndLocksPinTheSession() throws Exception {
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TEMPORARY TABLE before_it (a INT)");
            statement.execute("ALTER TABLE before_it RENAME TO after_it");
            statement.execute("DROP TEMPORARY TABLE IF EXISTS before_it");
            assertThat(ProxyEngine.queryValue(connection, "SELECT COUNT(*) FROM after_it"))
                    .isEqualTo("0");
        }
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TEMPORARY TABLE other_case (a INT)");
            statement.execute("CREATE TEMPORARY TABLE Other_Case (a INT)");
            statement.execute("DROP TEMPORARY TABLE Other_Case");
            assertThat(servingEngine(connection)).isEqualTo("leader");
            statement.execute("DROP TEMPORARY TABLE other_case");
            assertThat(servingEngine(connection)).isEqualTo("follower");
            ProxyEngine.queryValue(connection, "SELECT GET_LOCK('twice', 0) + GET_LOCK('twice', 0)");
            ProxyEngine.queryValue(connection, "SELECT RELEASE_LOCK('twice')");
            assertThat(servingEngine(connection)).isEqualTo("leader");
            ProxyEngine.queryValue(connection, "SELECT RELEASE_LOCK('twice')");
            assertThat(servingEngine(connection)).isEqualTo("follower");
        }
    }

    @Test
    void nextTransactionSettingsPinTheSessionForOneTransaction() throws Exception {
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE");
            assertThat(servingEngine(connection)).isEqualTo("leader");
            assertThat(servingEngine(connection)).isEqualTo("follower");
        }
    }

    @Test
    void writeFailsIfTheLeaderLacksTheCurrentDatabase() throws Exception {
        // Simulates a database that is dropped on the leader, but not yet on the follower.
        followerEngine.execute("SET sql_log_bin = 0", "CREATE DATABASE gone");
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("BEGIN");
            statement.execute("COMMIT");
            assertThat(servingEngine(connection)).isEqualTo("follower");
            statement.execute("USE gone");
            assertThat(ProxyEngine.queryValue(connection, "SELECT DATABASE()")).isEqualTo("gone");
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> statement.executeUpdate("INSERT INTO t (a) VALUES ('x')"))
                        .as("the leader's connection has no default database")
                        .isInstanceOfSatisfying(
                                SQLException.class,
                                e -> assertThat(e.getErrorCode()).isEqualTo(1046));
                assertThat(ProxyEngine.queryValue(connection, "SELECT DATABASE()"))
                        .isEqualTo("gone");
            }
            statement.execute("USE test");
            assertThat(statement.executeUpdate("INSERT INTO t (a) VALUES ('y')"))
                    .isEqualTo(1);
        } finally {
            followerEngine.execute("SET sql_log_bin = 0", "DROP DATABASE gone");
        }
        assertThat(leaderEngine.queryValue("SELECT GROUP_CONCAT(a) FROM test.t"))
                .isEqualTo("y");
    }

    @Test
    void databasesMayHaveAnyName() throws Exception {
        String name = "b\u00e4se \u00b1";
        for (ProxyEngine engine : new ProxyEngine[] {leaderEngine, followerEngine}) {
            engine.execute(
                    "SET sql_log_bin = 0",
                    "CREATE DATABASE `" + name + "`",
                    "CREATE TABLE `" + name
                            + "`.where_am_i AS SELECT CONCAT('base ', name) AS name FROM test.where_am_i");
        }
        try {
            for (String encoding : new String[] {"utf8mb4", "latin1"}) {
                try (Connection connection = follower.connect();
                        Statement statement = connection.createStatement()) {
                    statement.execute("BEGIN");
                    statement.execute("COMMIT");
                    statement.execute("USE `" + name + "`");
                    statement.execute("SET NAMES " + encoding);
                    assertThat(servingEngine(connection)).as(encoding).isEqualTo("base follower");
                    statement.execute("BEGIN");
                    assertThat(servingEngine(connection)).as(encoding).isEqualTo("base leader");
                    statement.execute("COMMIT");
                    follower.cluster.becomeFollower(2, FakeCluster.A, leader);
                    statement.execute("BEGIN");
                    assertThat(servingEngine(connection)).as(encoding).isEqualTo("base leader");
                    statement.execute("COMMIT");
                }
            }
        } finally {
            for (ProxyEngine engine : new ProxyEngine[] {leaderEngine, followerEngine}) {
                engine.execute("SET sql_log_bin = 0", "DROP DATABASE `" + name + "`");
            }
        }
    }

    @Test
    void manySessionVariablesAreAllReplayedOnTheLeader() throws Exception {
        String[] variables = {
            "lock_wait_timeout",
            "max_sort_length",
            "max_error_count",
            "net_retry_count",
            "net_read_timeout",
            "net_write_timeout",
            "interactive_timeout",
            "sort_buffer_size",
            "read_buffer_size",
            "join_buffer_size",
            "group_concat_max_len",
            "max_length_for_sort_data",
            "tmp_table_size"
        };
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("BEGIN");
            statement.execute("COMMIT");
            int value = 8_000;
            for (int i = 0; i < variables.length; i++) {
                for (int j = 0; j < i; j++) {
                    value++;
                    statement.execute("SET " + variables[i] + " = " + value + ", " + variables[j] + " = 9000");
                }
            }
            statement.execute("SET max_seeks_for_key = 77");
            statement.execute("USE other");
            statement.execute("BEGIN");
            assertThat(ProxyEngine.queryValue(connection, "SELECT @@max_seeks_for_key"))
                    .isEqualTo("77");
            assertThat(servingEngine(connection)).isEqualTo("other leader");
            statement.execute("COMMIT");
        }
    }

    @Test
    void formerLeaderCompletesASlowRead() throws Exception {
        try (Connection connection = follower.connect()) {
            CompletableFuture<String> slow = CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return ProxyEngine.queryValue(connection, "SELECT SLEEP(3) + 0 FROM where_am_i FOR UPDATE");
                        } catch (SQLException e) {
                            return e.getMessage();
                        }
                    },
                    Threads.PER_TASK);
            assertThatThrownBy(() -> slow.get(2500, TimeUnit.MILLISECONDS)) // Longer than the wait for a leader.
                    .isInstanceOf(TimeoutException.class);
            follower.cluster.loseLeader(true);
            assertThatThrownBy(() -> slow.get(200, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
            follower.cluster.becomeFollower(2, FakeCluster.A, leader);
            assertThat(slow.get(10, TimeUnit.SECONDS)).isEqualTo("0");
        }
    }

    @Test
    void writeThatLooksLikeAReadIsReroutedToTheLeader() throws Exception {
        for (ProxyEngine engine : new ProxyEngine[] {leaderEngine, followerEngine}) {
            engine.execute(
                    "SET sql_log_bin = 0",
                    "DROP FUNCTION IF EXISTS test.md5x",
                    "CREATE FUNCTION test.md5x() RETURNS INT BEGIN INSERT INTO t (a) VALUES ('f'); RETURN 1; END",
                    "CREATE OR REPLACE VIEW test.writing AS SELECT test.md5x() AS a");
        }
        try (Connection connection = follower.connect()) {
            assertThat(ProxyEngine.queryValue(connection, "SELECT a FROM writing"))
                    .isEqualTo("1");
            assertThat(follower.proxy.metrics().count(ProxyCounter.REROUTED_STATEMENTS))
                    .isEqualTo(1);
        }
        assertThat(leaderEngine.queryValue("SELECT COUNT(*) FROM test.t")).isEqualTo("1");
        assertThat(followerEngine.queryValue("SELECT COUNT(*) FROM test.t")).isEqualTo("0");
    }

    @Test
    void lastInsertIdAndWarningsComeFromTheBackendThatWrote() throws Exception {
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            statement.executeUpdate("INSERT INTO t (id) VALUES (41)");
            statement.executeUpdate("INSERT INTO t (a) VALUES ('x')");
            assertThat(ProxyEngine.queryValue(connection, "SELECT LAST_INSERT_ID()"))
                    .isEqualTo("42");
            statement.execute("INSERT IGNORE INTO t (id) VALUES (42)");
            assertThat(ProxyEngine.queryValue(connection, "SHOW WARNINGS")).isEqualTo("Warning");
        }
    }

    @Test
    void preparedStatementsLocalFilesAndLargePacketsAreForwarded() throws Exception {
        Path file = directory.resolve("rows.txt");
        Files.writeString(file, "1\tx\n2\ty\n");
        try (Connection connection =
                        follower.connect("&useServerPrepStmts=true&allowLoadLocalInfile=true&allowMultiQueries=true");
                Statement statement = connection.createStatement()) {
            assertThat(statement.executeUpdate("LOAD DATA LOCAL INFILE '" + file + "' INTO TABLE t"))
                    .isEqualTo(2);
            String large = "x".repeat(17 << 20);
            try (var insert = connection.prepareStatement("INSERT INTO t (a) VALUES (?)")) {
                insert.setString(1, large);
                assertThat(insert.executeUpdate()).isEqualTo(1);
                assertThat(servingEngine(connection)).isEqualTo("leader");
            }
            assertThat(ProxyEngine.queryValue(connection, "SELECT LENGTH(MAX(a)) FROM t FOR UPDATE"))
                    .isEqualTo("1");
            assertThat(statement.execute("INSERT INTO t (a) VALUES ('m'); SELECT COUNT(*) FROM t"))
                    .isFalse();
            assertThat(statement.getMoreResults()).isTrue();
        }
        assertThat(leaderEngine.queryValue("SELECT COUNT(*) FROM test.t")).isEqualTo("4");
    }

    @Test
    void killInterruptsForwardedAndLocalStatements() throws Exception {
        for (String sleep : new String[] {"SELECT SLEEP(60) + 0", "SELECT SLEEP(60) + 0 FROM where_am_i FOR UPDATE"}) {
            try (Connection victim = follower.connect();
                    Connection killer = follower.connect();
                    Statement statement = killer.createStatement()) {
                long id = victim.unwrap(com.mysql.cj.jdbc.JdbcConnection.class)
                        .getSession()
                        .getThreadId();
                CompletableFuture<String> sleeping = CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return ProxyEngine.queryValue(victim, sleep);
                            } catch (SQLException e) {
                                return e.getMessage();
                            }
                        },
                        Threads.PER_TASK);
                ProxyEngine executingEngine = sleep.contains("FOR UPDATE") ? leaderEngine : followerEngine;
                TestProxy.eventually(() -> executingEngine
                        .queryValue("SELECT COUNT(*) FROM information_schema.processlist WHERE info LIKE 'SELECT"
                                + " SLEEP(60)%'")
                        .equals("1"));
                statement.execute("KILL QUERY " + id);
                assertThat(sleeping.get(10, TimeUnit.SECONDS)).matches("1|.*interrupted.*");
                statement.execute("KILL " + id);
                assertThatThrownBy(() -> ProxyEngine.queryValue(victim, "SELECT 3"))
                        .isInstanceOf(SQLException.class);
            }
        }
    }

    @Test
    void readsFailWithoutALeaderOrAReadableEngine() throws Exception {
        try (Connection connection = follower.connect()) {
            follower.cluster.loseLeader(false);
            assertThatThrownBy(() -> servingEngine(connection))
                    .hasMessageContaining("no leader, and this node's engine cannot answer reads");
        }
    }

    @Test
    void onlyEventualReadsSucceedAfterALongTimeWithoutALeader() throws Exception {
        String eventual = "SELECT /* shareddb: consistency=eventual */ name FROM where_am_i";
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            follower.cluster.loseLeader(true);
            follower.cluster.refuseReads(Optional.of(Duration.ofSeconds(12)));
            assertThatThrownBy(() -> servingEngine(connection)).isInstanceOfSatisfying(SQLException.class, e -> {
                assertThat(e.getErrorCode()).isEqualTo(1290);
                assertThat(e.getMessage()).contains("no leader for 12 s", "nothing was executed");
            });
            assertThat(ProxyEngine.queryValue(connection, eventual)).isEqualTo("follower");
            statement.execute("SET @@shareddb_consistency = 'eventual'");
            assertThat(servingEngine(connection)).isEqualTo("follower");
            statement.execute("SET @@shareddb_consistency = DEFAULT");
            follower.cluster.refuseReads(Optional.empty());
            assertThat(servingEngine(connection)).isEqualTo("follower");
        }
    }

    @Test
    void leaderLossFailsOpenTransactionsButNotIdleSessions() throws Exception {
        try (Connection idle = follower.connect();
                Connection busy = follower.connect();
                Statement idleStatement = idle.createStatement();
                Statement busyStatement = busy.createStatement()) {
            idleStatement.executeUpdate("INSERT INTO t (a) VALUES ('idle')");
            busy.setAutoCommit(false);
            busyStatement.executeUpdate("INSERT INTO t (a) VALUES ('busy')");
            leader.proxy.close();
            assertThatThrownBy(busy::commit)
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("40001"));
            // The follower becomes the leader.
            follower.cluster.becomeLeader(2);
            idleStatement.executeUpdate("INSERT INTO t (a) VALUES ('idle')");
            busy.rollback();
            assertThat(ProxyEngine.queryValue(busy, "SELECT GROUP_CONCAT(a) FROM t"))
                    .isEqualTo("idle");
            busy.rollback();
        }
        assertThat(leaderEngine.queryValue("SELECT GROUP_CONCAT(a) FROM test.t"))
                .isEqualTo("idle");
    }

    @Test
    void sessionIsUnpinnedWhenItsStateIsReleased() throws Exception {
        leaderEngine.execute(
                "DROP PROCEDURE IF EXISTS test.quiet",
                "DROP PROCEDURE IF EXISTS test.loud",
                "CREATE PROCEDURE test.quiet() SELECT 1",
                "CREATE PROCEDURE test.loud() SET @loud = 1");
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            for (String[] acquireAndRelease : new String[][] {
                {"LOCK TABLES where_am_i READ", "UNLOCK TABLES"},
                {"SELECT GET_LOCK('a', 1), GET_LOCK('b', 1)", "SELECT RELEASE_ALL_LOCKS()"},
                {"DO GET_LOCK('Lock', 1)", "DO RELEASE_LOCK('Lock')"},
                {"CREATE TEMPORARY TABLE temporary (a INT)", "DROP TEMPORARY TABLE IF EXISTS temporary"},
                {"CREATE TEMPORARY TABLE test.temporary (a INT)", "DROP TABLE temporary"},
                {"PREPARE s FROM 'SELECT 1'", "DEALLOCATE PREPARE s"},
                {"SET TRANSACTION ISOLATION LEVEL SERIALIZABLE", "ROLLBACK"}
            }) {
                statement.execute(acquireAndRelease[0]);
                assertThat(servingEngine(connection)).as(acquireAndRelease[0]).isEqualTo("leader");
                statement.execute(acquireAndRelease[1]);
                assertThat(servingEngine(connection)).as(acquireAndRelease[1]).isEqualTo("follower");
            }
            statement.execute("CALL quiet()");
            assertThat(servingEngine(connection)).isEqualTo("follower");
            statement.execute("CALL loud()");
            assertThat(servingEngine(connection)).isEqualTo("leader");
            connection.unwrap(com.mysql.cj.jdbc.JdbcConnection.class).resetServerState();
            assertThat(servingEngine(connection)).isEqualTo("follower");
        }
        assertThat(follower.proxy.metrics().pinCounts())
                .containsEntry("temporary_table", 2L)
                .containsEntry("routine", 1L)
                .containsEntry("user_variable", 0L);
    }

    @Test
    void computedVariablesAreTheSameOnBothBackends() throws Exception {
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("SET sql_mode = CONCAT(@@sql_mode, ',ANSI_QUOTES'), time_zone = '+02:00'");
            assertThat(servingEngine(connection)).isEqualTo("follower");
            assertThat(ProxyEngine.queryValue(connection, "SELECT CONCAT(@@sql_mode, @@time_zone)"))
                    .contains("ANSI_QUOTES")
                    .contains("STRICT_TRANS_TABLES")
                    .endsWith("+02:00");
            // The engine does not track this variable.
            statement.execute("SET lock_wait_timeout = @@lock_wait_timeout + 1");
            String timeout = ProxyEngine.queryValue(connection, "SELECT @@lock_wait_timeout");
            assertThat(servingEngine(connection)).isEqualTo("follower");
            statement.execute("BEGIN");
            assertThat(ProxyEngine.queryValue(connection, "SELECT @@lock_wait_timeout"))
                    .isEqualTo(timeout);
            assertThat(ProxyEngine.queryValue(connection, "SELECT @@sql_mode")).contains("ANSI_QUOTES");
            statement.execute("ROLLBACK");
            assertThatThrownBy(() -> statement.execute("no such statement")).isInstanceOf(SQLException.class);
            assertThat(servingEngine(connection)).isEqualTo("follower");
        }
    }

    @Test
    void readsHonorTheirConsistencyLevel() throws Exception {
        follower.cluster.history.leader = leader.cluster.history;
        leader.cluster.history.seq = 7;
        follower.cluster.history.seq = 6;
        follower.cluster.history.position = leaderEngine.position();
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            assertThat(servingEngine(connection)).isEqualTo("follower");
            assertThat(leader.cluster.history.readBarrierCount()).isZero();
            statement.executeUpdate("INSERT INTO t (a) VALUES ('x')"); // The leader reports sequence number 7.
            assertThat(ProxyEngine.queryValue(connection, "SELECT @@shareddb_seq"))
                    .isEqualTo("7");
            assertThat(statement
                            .executeQuery("SELECT @@shareddb_seq AS seq")
                            .getMetaData()
                            .getColumnLabel(1))
                    .isEqualTo("seq");
            assertThat(servingEngine(connection)).isEqualTo("leader");
            statement.execute("SET @@shareddb_consistency = 'eventual'");
            assertThat(servingEngine(connection)).isEqualTo("follower");
            assertThat(ProxyEngine.queryValue(
                            connection, "/* shareddb: consistency=session */ SELECT name FROM where_am_i"))
                    .isEqualTo("leader");
            follower.cluster.history.seq = 7;
            follower.cluster.history.position = leaderEngine.position();
            followerEngine.simulateCatchUp(leaderEngine);
            statement.execute("SET SESSION shareddb_consistency = strong");
            int barriers = leader.cluster.history.readBarrierCount(); // The leader has checked the forwarded reads.
            assertThat(servingEngine(connection)).isEqualTo("follower");
            assertThat(leader.cluster.history.readBarrierCount()).isEqualTo(barriers + 1);
            // Another session has committed, and the follower has not applied that commit yet.
            leader.cluster.history.seq = 8;
            assertThat(servingEngine(connection)).isEqualTo("leader");
            leader.cluster.history.hasQuorum = false;
            assertThatThrownBy(() -> servingEngine(connection)).hasMessageContaining("no leader");
            assertThatThrownBy(() -> statement.execute("SET shareddb_consistency = 'best'"))
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            e -> assertThat(e.getErrorCode()).isEqualTo(1231));
        } finally {
            followerEngine.resetAppliedPosition();
        }
    }

    @Test
    void oneStatementAssignsSeveralProxyVariablesOrNone() throws Exception {
        try (Connection connection = follower.connect(
                        "&sessionVariables=shareddb_consistency=eventual,shareddb_transaction_replay=ON");
                Statement statement = connection.createStatement()) {
            assertThatThrownBy(() -> statement.execute("SET shareddb_consistency = node, shareddb_min_seq = 'many'"))
                    .hasMessageContaining("'many'");
            assertThatThrownBy(() -> statement.execute("SET shareddb_consistency = node, shareddb_lokal = ON"))
                    .hasMessage("Unknown system variable 'shareddb_lokal'");
            assertThatThrownBy(() -> statement.execute("SET @a = IF(1, 2, 3), shareddb_consistency = node"))
                    .hasMessageContaining("refuses this SET");

            assertThat(ProxyEngine.queryValue(connection, "SELECT @@shareddb_consistency"))
                    .isEqualTo("eventual");
            assertThat(ProxyEngine.queryValue(connection, "SELECT @@shareddb_transaction_replay"))
                    .isEqualTo("1");
        }
    }

    @Test
    void leaderConfirmsItsLeadershipForAnUnknownMinSeq() throws Exception {
        leader.cluster.history.seq = 7;
        try (Connection connection = leader.connect();
                Statement statement = connection.createStatement()) {
            String committedRead = "SELECT /* shareddb: min_seq=7, consistency=eventual */ name FROM where_am_i";
            String futureRead = "SELECT /* shareddb: min_seq=8, consistency=eventual */ name FROM where_am_i";
            assertThat(ProxyEngine.queryValue(connection, committedRead)).isEqualTo("leader");
            assertThat(leader.cluster.history.readBarrierCount()).isZero();
            assertThat(ProxyEngine.queryValue(connection, futureRead)).isEqualTo("leader");
            assertThat(leader.cluster.history.readBarrierCount()).isEqualTo(1);
            leader.cluster.history.hasQuorum = false; // The leader was deposed but has not noticed.
            assertThat(ProxyEngine.queryValue(connection, committedRead)).isEqualTo("leader");
            assertThatThrownBy(() -> ProxyEngine.queryValue(connection, futureRead))
                    .hasMessageContaining("no leader");
            statement.execute("SET @@shareddb_min_seq = 8");
            assertThatThrownBy(() -> servingEngine(connection)).hasMessageContaining("no leader");
        }
    }

    @Test
    void newConnectionSeesWritesAcknowledgedOnItsNode() throws Exception {
        leader.cluster.history.seq = 7;
        follower.cluster.history.seq = 6;
        follower.cluster.history.position = leaderEngine.position();
        followerEngine.simulateCatchUp(leaderEngine);
        try (Connection earlier = follower.connect()) {
            assertThat(servingEngine(earlier)).isEqualTo("follower");
            try (Connection writer = follower.connect();
                    Statement statement = writer.createStatement()) {
                statement.executeUpdate("INSERT INTO t (a) VALUES ('x')"); // The leader reports sequence number 7.
            }
            try (Connection later = follower.connect()) {
                assertThat(servingEngine(later)).isEqualTo("leader");
            }
            assertThat(ProxyEngine.queryValue(
                            earlier, "/* shareddb: consistency=session */ SELECT name FROM where_am_i"))
                    .isEqualTo("follower");
            assertThat(servingEngine(earlier))
                    .as("connections of a pool see one server")
                    .isEqualTo("leader");
        } finally {
            followerEngine.resetAppliedPosition();
        }
    }

    @Test
    void readsDoNotWaitForALaggingFollower() throws Exception {
        leader.cluster.history.seq = 7;
        follower.cluster.history.seq = 6;
        follower.cluster.history.position = leaderEngine.position();
        try (Connection writer = follower.connect();
                Connection reader = follower.connect();
                Statement statement = writer.createStatement()) {
            statement.executeUpdate("INSERT INTO t (a) VALUES ('x')"); // The leader reports sequence number 7.
            for (String startupQuery : new String[] {"SELECT 1", "SELECT @@max_allowed_packet", "SHOW COLLATION"}) {
                ProxyEngine.queryValue(reader, startupQuery);
            }
            assertThat(follower.proxy.metrics().count(ProxyCounter.READ_WAITS)).isZero();
            assertThat(servingEngine(reader)).isEqualTo("leader");
            assertThat(servingEngine(reader)).isEqualTo("leader");
            assertThat(servingEngine(writer)).isEqualTo("leader");
            assertThat(follower.proxy.metrics().count(ProxyCounter.READ_WAITS)).isEqualTo(1);
            follower.cluster.history.seq = 7;
            assertThat(servingEngine(reader)).isEqualTo("follower");
        }
    }

    @Test
    void droppedDatabaseIsDeselectedOnAllBackends() throws Exception {
        for (ProxyEngine engine : new ProxyEngine[] {leaderEngine, followerEngine}) {
            engine.execute("SET sql_log_bin = 0", "CREATE DATABASE dropped");
        }
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("USE dropped");
            assertThat(ProxyEngine.queryValue(connection, "SELECT DATABASE()")).isEqualTo("dropped");
            statement.execute("DROP DATABASE dropped");
            assertThat(ProxyEngine.queryValue(connection, "SELECT DATABASE()")).isEqualTo("null");
            assertThatThrownBy(() -> ProxyEngine.queryValue(connection, "SHOW TABLES"))
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            e -> assertThat(e.getErrorCode()).isEqualTo(1046));
        } finally {
            followerEngine.execute("SET sql_log_bin = 0", "DROP DATABASE dropped");
        }
    }

    @Test
    void queriesAboutThePreviousStatementUseItsBackend() throws Exception {
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("SET sql_auto_is_null = 1");
            statement.executeUpdate("INSERT INTO t (a) VALUES ('x')");
            assertThat(ProxyEngine.queryValue(connection, "SELECT a FROM t WHERE id IS NULL"))
                    .isEqualTo("x");
            statement.execute("SET sql_auto_is_null = 0");
            assertThat(servingEngine(connection)).isEqualTo("leader"); // The wait for the insert times out.
            statement.execute("FLUSH STATUS");
            servingEngine(connection);
            try (ResultSet status = statement.executeQuery("SHOW SESSION STATUS LIKE 'Com_select'")) {
                assertThat(status.next()).isTrue();
                assertThat(status.getInt(2)).isEqualTo(1);
            }
        }
    }

    @Test
    void consistencyTokenMakesWritesVisibleToAnotherSession() throws Exception {
        follower.cluster.history.seq = 6;
        follower.cluster.history.position = leaderEngine.position();
        followerEngine.simulateCatchUp(leaderEngine);
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("SET @@shareddb_min_seq = 6");
            assertThat(servingEngine(connection)).isEqualTo("follower");
            for (String extraHint : new String[] {"", ", consistency = eventual"}) {
                assertThat(ProxyEngine.queryValue(
                                connection, "SELECT /* shareddb: min_seq=9" + extraHint + " */ name FROM where_am_i"))
                        .isEqualTo("leader");
                assertThat(ProxyEngine.queryValue(
                                connection, "SELECT /* shareddb: min_seq=6" + extraHint + " */ name FROM where_am_i"))
                        .isEqualTo("follower");
            }
            try (Connection preparingConnection = follower.connect("&useServerPrepStmts=true");
                    var read = preparingConnection.prepareStatement(
                            "SELECT name FROM where_am_i /* shareddb: min_seq=9 */");
                    ResultSet row = read.executeQuery()) {
                assertThat(row.next()).isTrue();
                assertThat(row.getString(1)).isEqualTo("leader");
            }
            assertThat(servingEngine(connection)).isEqualTo("follower");
            statement.execute("SET @@shareddb_min_seq = 9");
            assertThat(servingEngine(connection)).isEqualTo("leader");
            assertThat(ProxyEngine.queryValue(connection, "SELECT @@shareddb_min_seq AS m"))
                    .isEqualTo("9");
            try (ResultSet status = statement.executeQuery("SHOW SHAREDDB STATUS")) {
                Map<String, String> rows = new HashMap<>();
                while (status.next()) {
                    rows.put(status.getString(1), status.getString(2));
                }
                assertThat(rows)
                        .containsEntry("session_consistency", "node")
                        .containsEntry("session_min_seq", "9")
                        .containsEntry("session_pinned_by", "")
                        .containsEntry("committed_seq", "6");
            }
        } finally {
            followerEngine.resetAppliedPosition();
        }
    }

    @Test
    void proceduresReturnOutParametersAndMultipleResults() throws Exception {
        for (ProxyEngine engine : new ProxyEngine[] {leaderEngine, followerEngine}) {
            engine.execute(
                    "SET sql_log_bin = 0",
                    "DROP PROCEDURE IF EXISTS test.out_and_rows",
                    "CREATE PROCEDURE test.out_and_rows(IN a INT, INOUT b INT, OUT c VARCHAR(9))"
                            + (engine == followerEngine
                                    ? " SELECT 1"
                                    : " BEGIN INSERT INTO t (a) VALUES (a); SELECT a; SELECT b;"
                                            + " SET b = a + b, c = 'out'; END"));
        }
        for (TestProxy proxy : new TestProxy[] {leader, follower}) {
            for (String options : new String[] {"", "&useServerPrepStmts=true"}) {
                try (Connection connection = proxy.connect(options);
                        CallableStatement call = connection.prepareCall("{CALL out_and_rows(?, ?, ?)}")) {
                    call.setInt(1, 5);
                    call.setInt(2, 7);
                    call.registerOutParameter(2, Types.INTEGER);
                    call.registerOutParameter(3, Types.VARCHAR);
                    assertThat(call.execute()).isTrue();
                    assertThat(call.getMoreResults()).isTrue();
                    assertThat(call.getMoreResults()).isFalse();
                    assertThat(call.getInt(2)).isEqualTo(12);
                    assertThat(call.getString(3)).isEqualTo("out");
                }
            }
        }
        assertThat(leaderEngine.queryValue("SELECT COUNT(*) FROM test.t")).isEqualTo("4");
    }

    private static CompletableFuture<Integer> insertAsync(Statement statement, String value) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return statement.executeUpdate("INSERT INTO t (a) VALUES ('" + value + "')");
                    } catch (SQLException e) {
                        throw new CompletionException(e);
                    }
                },
                Threads.PER_TASK);
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void unexecutedStatementsAreRetriedOnTheNewLeader() throws Exception {
        try (TestProxy newLeader = new TestProxy();
                Connection connection = follower.connect();
                Connection fresh = follower.connect();
                Statement statement = connection.createStatement();
                Statement freshStatement = fresh.createStatement()) {
            newLeader.cluster.engine(leaderEngine.localEngine());
            statement.execute("SET time_zone = '+03:00'");
            statement.executeUpdate("INSERT INTO t (a) VALUES ('before')");
            leader.cluster.stepDownSilently();
            CompletableFuture<Integer> openSessionInsert = insertAsync(statement, "open");
            CompletableFuture<Integer> freshSessionInsert = insertAsync(freshStatement, "login");
            TestProxy.eventually(() -> follower.proxy.metrics().count(ProxyCounter.RETRIED_STATEMENTS) >= 1);
            assertThat(openSessionInsert).isNotDone();
            newLeader.cluster.becomeLeader(2);
            follower.cluster.becomeFollower(2, FakeCluster.A, newLeader);
            assertThat(openSessionInsert.get(5, TimeUnit.SECONDS)).isEqualTo(1);
            assertThat(freshSessionInsert.get(5, TimeUnit.SECONDS)).isEqualTo(1);
            assertThat(ProxyEngine.queryValue(connection, "SELECT @@time_zone")).isEqualTo("+03:00");
        }
        assertThat(leaderEngine.queryValue("SELECT GROUP_CONCAT(a ORDER BY a) FROM test.t"))
                .isEqualTo("before,login,open");
    }

    @Test
    void warningsSurviveWhenTheProxyReadsAVariable() throws Exception {
        for (TestProxy proxy : List.of(leader, follower)) {
            try (Connection connection = proxy.connect();
                    Statement statement = connection.createStatement()) {
                statement.execute("SET group_concat_max_len = 0 + 1"); // The engine raises the value to its minimum.

                for (int repetition = 0; repetition < 2; repetition++) {
                    try (ResultSet warnings = statement.executeQuery("SHOW WARNINGS")) {
                        assertThat(warnings.next()).isTrue();
                        assertThat(warnings.getString("Message")).contains("group_concat_max_len");
                        assertThat(warnings.next()).isFalse();
                    }
                }
            }
        }
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void statementFailsAsNotExecutedWhenTheLeaderWaitTimesOut() throws Exception {
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            statement.executeUpdate("INSERT INTO t (a) VALUES ('before')");
            leader.cluster.loseLeader(true);
            long startNanos = System.nanoTime();
            assertThatThrownBy(() -> statement.executeUpdate("INSERT INTO t (a) VALUES ('x')"))
                    .hasMessageContaining("no leader")
                    .hasMessageContaining("nothing was executed");
            assertThat(System.nanoTime() - startNanos)
                    .as("the proxy waits for a leader")
                    .isGreaterThan(1_900_000_000L);
            String large = "x".repeat(3 << 20);
            assertThatThrownBy(() -> statement.executeUpdate("INSERT INTO t (a) VALUES ('" + large + "')"))
                    .isInstanceOf(SQLException.class);
            leader.cluster.becomeLeader(2);
            assertThat(statement.executeUpdate("INSERT INTO t (a) VALUES ('" + large + "')"))
                    .isEqualTo(1);
        }
        assertThat(leaderEngine.queryValue("SELECT COUNT(*) FROM test.t")).isEqualTo("2");
    }

    @Test
    void leaderChangeRollsBackTheTransactionAndKeepsTheSession() throws Exception {
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.executeUpdate("INSERT INTO t (a) VALUES ('lost')");
            leader.cluster.loseLeader(true);
            leader.cluster.becomeLeader(2); // The follower learns of the new epoch only from the response.
            assertThatThrownBy(() -> statement.executeUpdate("INSERT INTO t (a) VALUES ('lost')"))
                    .isInstanceOfSatisfying(SQLException.class, e -> {
                        assertThat(e.getErrorCode()).isEqualTo(1213);
                        assertThat(e.getSQLState()).isEqualTo("40001");
                    });
            connection.rollback();
            statement.executeUpdate("INSERT INTO t (a) VALUES ('kept')");
            connection.commit();
        }
        assertThat(leaderEngine.queryValue("SELECT GROUP_CONCAT(a) FROM test.t"))
                .isEqualTo("kept");
    }

    @Test
    void preparingAStatementDoesNotHideALostTransaction() throws Exception {
        long epoch = 1;
        for (TestProxy node : List.of(follower, leader)) {
            try (Connection connection = node.connect("&useServerPrepStmts=true")) {
                loseTransaction(connection, ++epoch);
                try (PreparedStatement insert = connection.prepareStatement("INSERT INTO t (a) VALUES ('half')")) {
                    assertThatThrownBy(insert::executeUpdate).hasFieldOrPropertyWithValue("errorCode", 1213);
                }
            }
        }
    }

    @Test
    void pingDoesNotHideALostTransaction() throws Exception {
        try (Connection connection = DriverManager.getConnection(
                "jdbc:mariadb://127.0.0.1:" + leader.port() + "/test?sslMode=disable&allowPublicKeyRetrieval=true",
                ProxyEngine.CLIENT.user(),
                ProxyEngine.CLIENT.password())) {
            loseTransaction(connection, 2);
            assertThat(connection.isValid(10)).isTrue();
            assertThatThrownBy(connection::commit).hasFieldOrPropertyWithValue("errorCode", 1213);
        }
    }

    private void loseTransaction(Connection connection, long nextEpoch) throws Exception {
        connection.setAutoCommit(false);
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate("INSERT INTO t (a) VALUES ('lost')");
        }
        leader.cluster.loseLeader(true);
        TestProxy.eventually(() -> leaderEngine.clientCount() == 0);
        leader.cluster.becomeLeader(nextEpoch);
    }

    @Test
    void unknownOutcomeOnTheLeaderClosesTheFollowerSession() throws Exception {
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            statement.executeUpdate("INSERT INTO t (a) VALUES ('before')");
            leader.cluster.closeGate();
            CompletableFuture<Integer> insert = insertAsync(statement, "held");
            TestProxy.eventually(() -> leader.cluster.waitingCommits() == 1);
            leader.cluster.loseLeader(true);
            leader.cluster.completeCommits(false);
            assertThatThrownBy(() -> insert.get(5, TimeUnit.SECONDS))
                    .rootCause()
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).startsWith("08"));
            assertThatThrownBy(() -> statement.execute("SELECT 1")).isInstanceOf(SQLException.class);
        }
    }

    @Test
    void wrappedWriteCommitsPlainlyIfTheLeaderCannotTraceIt() throws Exception {
        try (Connection connection = connectWithReplay();
                Statement statement = connection.createStatement()) {
            leader.cluster.loseLog();

            assertThat(statement.executeUpdate("INSERT INTO t (a) VALUES ('x')"))
                    .isOne();
            assertThat(leaderEngine.queryValue("SELECT COUNT(*) FROM test.t")).isEqualTo("1");
        }
    }

    @ParameterizedTest
    @CsvSource({"true, was rolled back", "false, outcome unknown"})
    void wrappedWriteThatLosesItsEngineIsRolledBackOnlyWithAProof(boolean hasLog, String error) throws Exception {
        try (Connection connection = connectWithReplay();
                Statement statement = connection.createStatement();
                Connection blocker = leaderEngine.connectAsOperator()) {
            CompletableFuture<Integer> insert = startBlockedInsert(statement, blocker);
            if (!hasLog) {
                follower.cluster.loseLog();
            }

            leader.cluster.becomeLeader(2);

            assertThatThrownBy(() -> insert.get(10, TimeUnit.SECONDS)).hasMessageContaining(error);
        }
        assertThat(leaderEngine.queryValue("SELECT COUNT(*) FROM test.t")).isEqualTo("0");
    }

    @Test
    @Tag(Tags.MARIADB)
    void writeCanBeWrappedInOracleMode() throws Exception {
        try (Connection connection = connectWithReplay();
                Statement statement = connection.createStatement()) {
            statement.execute("SET sql_mode = ORACLE");
            assertThat(statement.executeUpdate("INSERT INTO t (a) VALUES ('x')"))
                    .isOne();
        }
    }

    @Test
    void wrappedWriteWhoseCommitFailsReportsNoSuccess() throws Exception {
        try (Connection connection = connectWithReplay();
                Statement statement = connection.createStatement()) {
            leader.cluster.loseLog();
            leader.cluster.closeGate();
            CompletableFuture<Integer> insert = insertAsync(statement, "held");
            TestProxy.eventually(() -> leader.cluster.waitingCommits() == 1);

            leader.cluster.completeCommits(false);
            leader.cluster.becomeLeader(2);

            assertThatThrownBy(() -> insert.get(10, TimeUnit.SECONDS)).hasMessageContaining("was rolled back");
            assertThat(statement.executeUpdate("INSERT INTO t (a) VALUES ('next')"))
                    .isOne();
        }
    }

    @Test
    void interruptedStatementOfATransactionIsRolledBack() throws Exception {
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement();
                Connection blocker = leaderEngine.connectAsOperator()) {
            connection.setAutoCommit(false);
            CompletableFuture<Integer> insert = startBlockedInsert(statement, blocker);

            follower.cluster.becomeFollower(2, FakeCluster.A, leader);

            assertThatThrownBy(() -> insert.get(10, TimeUnit.SECONDS)).hasMessageContaining("was rolled back");
        }
    }

    /** Runs the statements, and returns their number of exchanges with the leader. */
    private int exchanges(Statement statement, String... queries) throws SQLException {
        int before = follower.cluster.exchanges();
        for (String sql : queries) {
            statement.execute(sql);
        }
        return follower.cluster.exchanges() - before;
    }

    private void deferBegin(Statement statement) throws SQLException {
        exchanges(statement, "BEGIN", "COMMIT");
        assertThat(exchanges(statement, "BEGIN")).isZero();
    }

    @Test
    void repeatedBeginTravelsWithTheNextCommand() throws Exception {
        try (Connection connection = follower.connect("&useServerPrepStmts=true&useLocalSessionState=true");
                Statement statement = connection.createStatement();
                var insert = connection.prepareStatement("INSERT INTO t (a) VALUES (?)")) {
            deferBegin(statement);
            assertThat(exchanges(statement, "INSERT INTO t (a) VALUES ('kept')", "COMMIT"))
                    .isEqualTo(2);
            assertThat(exchanges(statement, "BEGIN", "ROLLBACK")).isEqualTo(1);
            for (String value : List.of("short", "long".repeat(1 << 19))) {
                deferBegin(statement);
                insert.setString(1, value);
                insert.execute();
                statement.execute("ROLLBACK");
            }
            deferBegin(statement);
            assertThatThrownBy(() -> statement.execute("SET TRANSACTION READ ONLY"))
                    .hasMessageContaining("transaction is in progress");
        }
        assertThat(leaderEngine.queryValue("SELECT GROUP_CONCAT(a) FROM test.t"))
                .isEqualTo("kept");
    }

    @Test
    void sessionWithItsOwnIdleTimeoutDefersNoBegin() throws Exception {
        try (Connection connection = follower.connect("&useLocalSessionState=true");
                Statement statement = connection.createStatement()) {
            exchanges(statement, "SET wait_timeout = 600", "BEGIN", "COMMIT");
            assertThat(exchanges(statement, "BEGIN")).isPositive();
        }
    }

    @Test
    void deferredBeginHasTheAnswerOfTheEngine() throws Exception {
        try (RawClient client = new RawClient(follower.port())) {
            client.sendLogin(ProxyEngine.CLIENT, Capability.SESSION_TRACK);
            client.expectPacket();
            List<byte[]> answers = new ArrayList<>();
            for (String sql : List.of("SET sql_mode = 'NO_BACKSLASH_ESCAPES'", "BEGIN", "COMMIT", "BEGIN")) {
                client.send(0, ("\3" + sql).getBytes(StandardCharsets.UTF_8));
                answers.add(client.expectPacket());
            }
            assertThat(answers.get(3)).isEqualTo(answers.get(1));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "BEGIN",
                "LOCK TABLES t WRITE",
                "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE",
                "SET session_track_transaction_info = 'STATE'"
            })
    void beginWithOtherEffectsIsNotDeferred(String sql) throws Exception {
        try (Connection connection = follower.connect("&useLocalSessionState=true");
                Statement statement = connection.createStatement()) {
            exchanges(statement, sql, "BEGIN", "COMMIT", "BEGIN", "COMMIT", sql);
            assertThat(exchanges(statement, "BEGIN")).isPositive();
        }
    }

    @Test
    void deferredBeginSurvivesALeaderChange() throws Exception {
        try (Connection connection = follower.connect("&useLocalSessionState=true");
                Statement statement = connection.createStatement()) {
            deferBegin(statement);
            leader.cluster.becomeLeader(2);
            follower.cluster.becomeFollower(2, FakeCluster.A, leader);
            exchanges(statement, "INSERT INTO t (a) VALUES ('x')", "ROLLBACK");
        }
        assertThat(leaderEngine.queryValue("SELECT COUNT(*) FROM test.t")).isEqualTo("0");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void statementDoesNotRunWithoutItsDeferredBegin(boolean killed) throws Exception {
        try (Connection connection = follower.connect("&useLocalSessionState=true");
                Statement statement = connection.createStatement()) {
            deferBegin(statement);
            leader.cluster.beginSwitchover();
            CompletableFuture<Integer> insert = insertAsync(statement, "x");
            TestProxy.eventually(() -> leader.proxy.metrics().waitingForLeader.sum() > 0);
            if (killed) {
                var monitor = leader.proxy.monitor();
                long id = monitor.all().toCompletableFuture().join().get(0).id();
                assertThat(monitor.kill(id, true).toCompletableFuture().join()).isEmpty();
                assertThatThrownBy(insert::join).hasMessageContaining("interrupted");
            }
            leader.cluster.becomeLeader(2);
            assertThat((killed ? insertAsync(statement, "x") : insert).join()).isEqualTo(1);
            assertThat(ProxyEngine.queryValue(connection, "SELECT COUNT(*) FROM t"))
                    .isEqualTo("1");
            statement.execute("ROLLBACK");
        }
        assertThat(leaderEngine.queryValue("SELECT COUNT(*) FROM test.t")).isEqualTo("0");
    }

    @Test
    void largeWriteThatAFormerLeaderRefusesIsRolledBack() throws Exception {
        try (Connection connection = follower.connect("&useServerPrepStmts=true");
                PreparedStatement insert = connection.prepareStatement("INSERT INTO t (a) VALUES (?)")) {
            insert.setString(1, "small");
            insert.executeUpdate();
            leader.cluster.stepDownSilently();
            insert.setString(1, "x".repeat(17 << 20));

            assertThatThrownBy(insert::executeUpdate).hasMessageContaining("was rolled back");
        }
    }

    @Test
    void fetchFromALostCursorReportsTheRollback() throws Exception {
        try (Connection connection = follower.connect("&useCursorFetch=true");
                PreparedStatement select = connection.prepareStatement("SELECT a FROM t FOR UPDATE")) {
            leaderEngine.execute("INSERT INTO test.t (a) VALUES ('x'), ('y')");
            connection.setAutoCommit(false);
            select.setFetchSize(1);
            ResultSet rows = select.executeQuery();
            assertThat(rows.next()).isTrue();

            follower.cluster.becomeFollower(2, FakeCluster.A, leader);

            assertThatThrownBy(rows::next).hasMessageContaining("rolled back");
        }
    }

    private Connection connectWithReplay() throws Exception {
        leader.cluster.useEmptyLog(Files.createTempDirectory(directory, "log"));
        follower.cluster.useEmptyLog(Files.createTempDirectory(directory, "log"));
        Connection connection = follower.connect();
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET shareddb_transaction_replay = ON");
        }
        return connection;
    }

    /** Starts an insert that waits in the leader's engine until {@code blocker} is closed. */
    private static CompletableFuture<Integer> startBlockedInsert(Statement statement, Connection blocker)
            throws SQLException {
        try (Statement lock = blocker.createStatement()) {
            lock.execute("LOCK TABLES test.t WRITE");
        }
        CompletableFuture<Integer> insert = insertAsync(statement, "blocked");
        awaitBlockedInsert("0");
        return insert;
    }

    /** Returns the ID of an engine connection other than {@code exceptId} once it runs the blocked insert. */
    private static String awaitBlockedInsert(String exceptId) throws SQLException {
        String sql = "SELECT COALESCE(MAX(id), 0) FROM information_schema.processlist"
                + " WHERE info LIKE 'INSERT%blocked%' AND id <> " + exceptId;
        TestProxy.eventually(() -> !leaderEngine.queryValue(sql).equals("0"));
        return leaderEngine.queryValue(sql);
    }

    @Test
    void pendingBackendIsNotReusedAfterChangeUser() throws Exception {
        try (PausableTcpRelay relay = new PausableTcpRelay(leader.cluster.clusterPort());
                Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            follower.cluster.becomeFollower(1, FakeCluster.B, leader, relay.port());
            relay.pause();
            assertThatThrownBy(() -> statement.executeUpdate("INSERT INTO t (a) VALUES ('x')"))
                    .hasMessageContaining("no leader"); // The connection attempt is still in progress.
            connection
                    .unwrap(com.mysql.cj.jdbc.JdbcConnection.class)
                    .changeUser(ProxyEngine.CLIENT.user(), ProxyEngine.CLIENT.password());
            relay.resume();
            statement.executeUpdate("INSERT INTO t (a) VALUES ('y')");
            assertThat(follower.cluster.openedStreams()).isEqualTo(2);
        }
    }

    @Test
    void longDataIsSubjectToBackpressureFromTheLeader() throws Exception {
        int chunks = 150;
        byte[] chunk = new byte[6 + 500_000];
        try (PausableTcpRelay relay = new PausableTcpRelay(leader.cluster.clusterPort());
                RawClient client = RawClient.connect(follower.port(), Capabilities.NONE, Map.of())) {
            follower.cluster.becomeFollower(1, FakeCluster.B, leader, relay.port());
            client.query("BEGIN");
            client.query("COMMIT");
            long id = client.request(CommandCode.STMT_PREPARE, "INSERT INTO t (a) VALUES (?)")
                    .get(0)
                    .buffer()
                    .getUnsignedIntLE(1);
            Unpooled.wrappedBuffer(chunk).setIntLE(0, (int) id);
            relay.pause();
            AtomicInteger chunksSent = new AtomicInteger();
            CompletableFuture<Void> sent = CompletableFuture.runAsync(
                    () -> {
                        try {
                            for (int i = 0; i < chunks; i++) {
                                client.sendCommand(CommandCode.STMT_SEND_LONG_DATA, chunk);
                                chunksSent.incrementAndGet();
                            }
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    },
                    Threads.PER_TASK);
            awaitNoProgress(chunksSent);
            assertThat(chunksSent.get()).isLessThan(chunks);
            relay.resume();
            sent.get(20, TimeUnit.SECONDS);
            byte[] execution = ByteBufUtil.decodeHexDump("00000000" + "00" + "01000000" + "00" + "01" + "fc00");
            Unpooled.wrappedBuffer(execution).setIntLE(0, (int) id);
            assertThat(client.request(CommandCode.STMT_EXECUTE, execution)
                            .get(0)
                            .body()
                            .unsignedByteAt(0))
                    .isZero();
        }
        assertThat(leaderEngine.queryValue("SELECT LENGTH(a) FROM test.t")).isEqualTo(String.valueOf(chunks * 500_000));
    }

    private static void awaitNoProgress(AtomicInteger counter) {
        TestProxy.eventually(() -> {
            int before = counter.get();
            LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
            return counter.get() == before;
        });
    }

    @Test
    void clientPortAdmitsNoPeer() throws Exception {
        assertThatThrownBy(() -> DriverManager.getConnection(
                        "jdbc:mysql://127.0.0.1:" + leader.port() + "/?sslMode=DISABLED", WireProtocol.PEER_USER, ""))
                .hasMessageContaining("Access denied");
        assertThat(leader.proxy.metrics().count(ProxyCounter.DENIED_LOGINS)).isEqualTo(1);
        TestProxy.eventually(() -> leader.proxy.sessionCount() == 0);
    }

    @Test
    void aTransactionThatAFailedRoutineLeftOpenIsNotLostSilently() throws Exception {
        leaderEngine.execute("CREATE PROCEDURE test.fails() BEGIN START TRANSACTION; INSERT INTO t (a) VALUES ('lost');"
                + " SIGNAL SQLSTATE '45000'; END");
        long epoch = 1;
        for (TestProxy node : List.of(follower, leader)) {
            try (Connection connection = node.connect();
                    Statement statement = connection.createStatement()) {
                assertThatThrownBy(() -> statement.execute("CALL fails()")).isInstanceOf(SQLException.class);
                leader.cluster.loseLeader(true);
                leader.cluster.becomeLeader(++epoch);

                assertThatThrownBy(() -> statement.execute("COMMIT"))
                        .isInstanceOfSatisfying(
                                SQLException.class,
                                e -> assertThat(e.getErrorCode()).isEqualTo(1213));
            }
        }
    }

    @Test
    void transactionCommittedByFailedDdlIsNotReportedAsLost() throws Exception {
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("BEGIN");
            statement.execute("INSERT INTO t (a) VALUES ('kept')");
            assertThatThrownBy(() -> statement.execute("DROP TABLE missing")).isInstanceOf(SQLException.class);
            leader.cluster.loseLeader(true);
            leader.cluster.becomeLeader(2);

            assertThat(ProxyEngine.queryValue(connection, "SELECT a FROM t FOR UPDATE"))
                    .isEqualTo("kept");
        }
    }

    @Test
    void foundRowsOfALocalReadAreRefusedOnTheLeader() throws Exception {
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("SELECT SQL_CALC_FOUND_ROWS name FROM where_am_i, (SELECT 1 UNION SELECT 2) two LIMIT 1");

            assertThatThrownBy(() -> statement.execute("SET @n = FOUND_ROWS()"))
                    .hasMessageContaining("refuses FOUND_ROWS");
            assertThat(ProxyEngine.queryValue(connection, "SELECT FOUND_ROWS()"))
                    .isEqualTo("2");
        }
    }

    @Test
    void lockNamedByAParameterPinsTheSessionUntilReleased() throws Exception {
        try (Connection connection = follower.connect()) {
            for (String call : List.of("GET_LOCK(?, 0)", "RELEASE_LOCK(?)")) {
                try (var prepared = connection.unwrap(JdbcConnection.class).serverPrepareStatement("SELECT " + call)) {
                    prepared.setString(1, "migration-1");
                    prepared.execute();
                }
                assertThat(servingEngine(connection)).isEqualTo(call.startsWith("GET") ? "leader" : "follower");
            }
        }
    }

    @Test
    void rewrittenDdlDoesNotPinTheSession() throws Exception {
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("INSERT INTO t (a) VALUES ('x')");
            statement.execute("ALTER TABLE t ADD u CHAR(36)" + (leaderEngine.isMariaDb() ? " DEFAULT (UUID())" : ""));
            statement.execute("INSERT INTO t (a) VALUES ('y')");
            statement.execute("SET @@shareddb_consistency = 'eventual'");

            assertThat(servingEngine(connection)).isEqualTo("follower");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET autocommit = 0, time_zone = '+03:00'",
                "SET time_zone = '+03:00', sql_log_bin = 1",
                "SET NAMES latin1, transaction_read_only = 0, time_zone = '+03:00'"
            })
    void variablesSetTogetherWithALeaderOnlyVariableApplyToLocalReads(String sql) throws Exception {
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
            statement.execute("SET autocommit = 1");

            assertThat(ProxyEngine.queryValue(connection, "SELECT CONCAT(name, @@time_zone) FROM where_am_i"))
                    .isEqualTo("follower+03:00");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DO GET_LOCK('x', 0) | SELECT RELEASE_LOCK('x') released",
                "DO GET_LOCK('x', 0); DO RELEASE_LOCK('x')",
                "CREATE TEMPORARY TABLE own (a INT) | DROP TABLES own",
                "DROP TEMPORARY TABLE IF EXISTS own; CREATE TEMPORARY TABLE own (a INT); DROP TEMPORARY TABLE own",
                "LOCK TABLES t READ; SELECT * FROM t; UNLOCK TABLES",
                "PREPARE s FROM 'SELECT 1'; EXECUTE s; DEALLOCATE PREPARE s",
                "SET SESSION TRANSACTION READ WRITE; SELECT 1",
                "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED, READ WRITE"
            })
    void sessionWithoutRemainingStateIsUnpinned(String queries) throws Exception {
        assertThat(servingEngineAfter(queries)).isEqualTo("follower");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DROP TEMPORARY TABLE IF EXISTS own; CREATE TEMPORARY TABLE own (a INT)",
                "DROP TEMPORARY TABLE IF EXISTS own; CREATE TEMPORARY TABLE test.own (a INT)",
                "CREATE TEMPORARY TABLE own (a INT); /*!999999 DROP TABLE own */",
                "USE other; CREATE TEMPORARY TABLE own (a INT); USE test; DROP TABLE IF EXISTS own",
                "DO GET_LOCK('x', 0), GET_LOCK('x', 0); DO RELEASE_LOCK('x')"
            })
    void sessionWithRemainingStateStaysPinned(String queries) throws Exception {
        assertThat(servingEngineAfter(queries)).isEqualTo("leader");
    }

    /** Executes the queries, which are separated by {@code |}, and returns which engine serves the next read. */
    private String servingEngineAfter(String queries) throws SQLException {
        try (Connection connection = follower.connect("&allowMultiQueries=true");
                Statement statement = connection.createStatement()) {
            for (String sql : queries.split(" \\| ", -1)) {
                statement.execute(sql);
            }
            return servingEngine(connection);
        }
    }

    @Test
    void writeFailsIfTheLeaderRejectsASessionVariable() throws Exception {
        followerEngine.execute(
                "SET sql_log_bin = 0",
                "INSERT INTO mysql.time_zone VALUES (9000, 'N')",
                "INSERT INTO mysql.time_zone_name VALUES ('Test/Follower', 9000)",
                "INSERT INTO mysql.time_zone_transition_type VALUES (9000, 0, 3600, 0, 'TF')");
        try (Connection connection = follower.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("SET time_zone = 'Test/Follower'");
            assertThatThrownBy(() -> statement.execute("INSERT INTO t (a) VALUES (NOW())"))
                    .isInstanceOf(SQLException.class);
        }
        assertThat(leaderEngine.queryValue("SELECT COUNT(*) FROM test.t")).isEqualTo("0");
    }

    @Test
    void sessionRemainsUsableAfterSlowlyReadResults() throws Exception {
        try (RawClient client = RawClient.loggedIn(follower.port())) {
            client.socket.setReceiveBufferSize(32 << 10);
            for (int kilobytes = 2000; kilobytes < 6000; kilobytes += 97) {
                client.send(0, ("\3SELECT REPEAT('x', " + (kilobytes << 10) + ")").getBytes(StandardCharsets.US_ASCII));
                for (int packet = 0; packet < 5; packet++) { // Column count, column definition, EOF, row, EOF.
                    assertThat(client.readPacket()).isNotNull();
                }
            }
        }
    }

    @Test
    void variablesSetBeforeAFailureInAMultiStatementReachTheLocalEngine() throws Exception {
        try (Connection connection = follower.connect("&allowMultiQueries=true");
                Statement statement = connection.createStatement()) {
            assertThatThrownBy(() -> statement.execute("SET NAMES latin2; SELECT * FROM missing"))
                    .hasMessageContaining("missing");
            assertThat(ProxyEngine.queryValue(
                            connection, "SELECT CONCAT(name, @@character_set_client) FROM where_am_i"))
                    .isEqualTo("followerlatin2");
        }
    }

    @Test
    void provenCommitReportsItsSeqAndEndsASessionThatExpectsAChain() throws Exception {
        leader.cluster.useEmptyLog(Files.createTempDirectory(directory, "log"));
        follower.cluster.useEmptyLog(Files.createTempDirectory(directory, "log"));
        leaderEngine.execute("FLUSH BINARY LOGS");
        try (RawClient client = new RawClient(follower.port())) {
            client.sendLogin(ProxyEngine.CLIENT, Capability.SESSION_TRACK);
            leader.cluster.closeGate();
            for (String sql : List.of(
                    "SET session_track_system_variables = '*'",
                    "SET completion_type = 'CHAIN'",
                    "BEGIN",
                    "INSERT INTO test.t (a) VALUES ('x')",
                    "COMMIT")) {
                assertThat(client.expectPacket()[0]).as("before %s", sql).isZero();
                client.send(0, ("\3" + sql).getBytes(StandardCharsets.UTF_8));
            }
            TestProxy.eventually(() -> leader.cluster.waitingCommits() == 1);

            follower.cluster.appendToLog(currentBinlogOfLeader());
            follower.cluster.becomeFollower(2, FakeCluster.A, leader);

            assertThat(client.expectPacket())
                    .asString(StandardCharsets.ISO_8859_1)
                    .startsWith("\0")
                    .endsWith("shareddb_seq\1" + "1");
            client.expectDisconnect();
        } finally {
            leader.cluster.completeCommits(true);
        }
    }

    private static ByteBuffer currentBinlogOfLeader() throws Exception {
        String name =
                leaderEngine.queryValue(leaderEngine.isMariaDb() ? "SHOW MASTER STATUS" : "SHOW BINARY LOG STATUS");
        Path file =
                Path.of(leaderEngine.queryValue("SELECT @@log_bin_basename")).resolveSibling(name);
        return ByteBuffer.wrap(Files.readAllBytes(file)).position(4).slice(); // Skips the magic number.
    }
}
