package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.testing.Tags;
import java.nio.file.Path;
import java.sql.BatchUpdateException;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests MariaDB Connector/J. This driver sends session variables before its login completes, executes statements before
 * it knows their ids, and sends batches as one command.
 *
 * <p>The two engines do not replicate, so table {@code w} shows which engine responded.
 */
@SuppressWarnings("NullAway.Init") // Initialized by start().
@Tag(Tags.CI)
class MariaDbConnectorIT {
    private static final String[] OPTIONS = {
        "",
        "&useServerPrepStmts=true",
        "&useServerPrepStmts=true&useBulkStmts=true",
        "&useServerPrepStmts=true&disablePipeline=true",
        "&useServerPrepStmts=true&allowMultiQueries=true&cachePrepStmts=false",
        "&usePipelineAuth=true&sessionVariables=lock_wait_timeout=5,sql_mode='ANSI'",
        "&connectionCollation=utf8mb4_bin&autocommit=true"
    };

    @TempDir
    static Path directory;

    private static ProxyEngine leaderEngine;
    private static ProxyEngine followerEngine;
    private static TestProxy leader;
    private static TestProxy follower;

    /** The node that a client connects to, with the driver options. */
    record ConnectionTarget(String name, TestProxy proxy, String options) {
        Connection connect() throws SQLException {
            return MariaDbConnectorIT.connect(proxy, options);
        }

        @Override
        public String toString() {
            return name + options;
        }
    }

    static Stream<ConnectionTarget> targets() {
        return Arrays.stream(OPTIONS)
                .flatMap(options -> Stream.of(
                        new ConnectionTarget("leader", leader, options),
                        new ConnectionTarget("follower", follower, options)));
    }

    @BeforeAll
    static void start() throws Exception {
        leaderEngine = ProxyEngine.started(directory.resolve("leader"));
        followerEngine = ProxyEngine.started(directory.resolve("follower"));
        for (ProxyEngine engine : new ProxyEngine[] {leaderEngine, followerEngine}) {
            engine.execute(
                    "SET sql_log_bin = 0",
                    "CREATE TABLE test.w (name TEXT)",
                    "INSERT INTO test.w VALUES ('" + (engine == leaderEngine ? "leader" : "follower") + "')",
                    "CREATE TABLE test.t (id INT PRIMARY KEY AUTO_INCREMENT, a LONGTEXT, n INT UNIQUE)",
                    "CREATE PROCEDURE test.p(IN a INT, OUT b INT) BEGIN SELECT a; SET b = a + 1; END");
        }
        leader = TestProxy.startLeader(leaderEngine);
        follower = TestProxy.startFollower(leader, followerEngine);
    }

    @AfterAll
    static void stop() {
        follower.close();
        leader.close();
        leaderEngine.close();
        followerEngine.close();
    }

    @BeforeEach
    void clear() throws SQLException {
        leaderEngine.execute("SET sql_log_bin = 0", "TRUNCATE TABLE test.t");
    }

    private static Connection connect(TestProxy proxy, String options) throws SQLException {
        Properties account = new Properties();
        account.setProperty("user", ProxyEngine.CLIENT.user());
        account.setProperty("password", ProxyEngine.CLIENT.password());
        return DriverManager.getConnection(
                "jdbc:mariadb://127.0.0.1:" + proxy.port() + "/test?sslMode=disable" + options, account);
    }

    private static String servingEngine(Connection connection) throws SQLException {
        return ProxyEngine.queryValue(connection, "SELECT name FROM w");
    }

    /** Returns the reasons why the session is pinned to the leader. */
    private static String pinReasons(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet status = statement.executeQuery("SHOW SHAREDDB STATUS")) {
            while (status.next()) {
                if (status.getString("Variable_name").equals("session_pinned_by")) {
                    return status.getString("Value");
                }
            }
        }
        throw new AssertionError("the status has no row session_pinned_by");
    }

    @ParameterizedTest
    @MethodSource("targets")
    void readsAreLocalAfterALoginThatChangesSettings(ConnectionTarget target) throws Exception {
        try (Connection connection = target.connect()) {
            assertThat(pinReasons(connection)).isEmpty();
            assertThat(servingEngine(connection)).isEqualTo(target.name());
            assertThat(ProxyEngine.queryValue(connection, "SELECT @@sql_mode"))
                    .contains(target.options().contains("ANSI") ? "ANSI_QUOTES" : "STRICT_TRANS_TABLES");
            connection.setReadOnly(true);
            assertThat(servingEngine(connection)).isEqualTo(target.name());
            connection.setReadOnly(false);
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
            connection.setCatalog("mysql");
            connection.setCatalog("test");
            assertThat(connection.isValid(1)).isTrue();
            assertThat(connection.getCatalog()).isEqualTo("test");
            assertThat(servingEngine(connection)).isEqualTo(target.name());
            assertThat(connection.getTransactionIsolation()).isEqualTo(Connection.TRANSACTION_READ_COMMITTED);
            assertThatThrownBy(() -> servingEngine(connection) // The driver may have pipelined several requests.
                            .concat(ProxyEngine.queryValue(connection, "SELECT nothing here")))
                    .isInstanceOf(SQLException.class);
            assertThat(pinReasons(connection)).isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("targets")
    void supportsPreparedStatementsBatchesAndTransactions(ConnectionTarget target) throws Exception {
        try (Connection connection = target.connect();
                var read = connection.prepareStatement("SELECT CONCAT(name, ?) FROM w");
                var insert = connection.prepareStatement(
                        "INSERT INTO t (a, n) VALUES (?, ?)", Statement.RETURN_GENERATED_KEYS)) {
            for (int i = 0; i < 3; i++) {
                read.setInt(1, i);
                try (ResultSet result = read.executeQuery()) {
                    assertThat(result.next()).isTrue();
                    assertThat(result.getString(1)).isEqualTo(target.name() + i);
                }
            }
            for (int i = 0; i < 100; i++) {
                insert.setString(1, i % 7 == 0 ? null : "text " + i);
                insert.setInt(2, i);
                insert.addBatch();
            }
            assertThat(insert.executeBatch()).hasSize(100);
            List<Integer> keys = new ArrayList<>();
            try (ResultSet generated = insert.getGeneratedKeys()) {
                while (generated.next()) {
                    keys.add(generated.getInt(1));
                }
            }
            assertThat(keys)
                    .containsExactlyElementsOf(
                            IntStream.rangeClosed(1, 100).boxed().toList());
            connection.setAutoCommit(false);
            insert.setString(1, "gone");
            insert.setInt(2, 1000);
            assertThat(insert.executeUpdate()).isEqualTo(1);
            assertThat(servingEngine(connection)).isEqualTo("leader");
            connection.rollback();
            insert.setInt(2, 7);
            insert.addBatch();
            assertThatThrownBy(insert::executeBatch)
                    .isInstanceOf(BatchUpdateException.class)
                    .hasStackTraceContaining("Duplicate entry");
            connection.rollback();
            connection.setAutoCommit(true);
            assertThat(pinReasons(connection)).isEmpty();
        }
        assertThat(leaderEngine.queryValue("SELECT CONCAT(COUNT(*), ' ', COUNT(a), ' ', SUM(n)) FROM test.t"))
                .isEqualTo("100 85 4950");
    }

    @ParameterizedTest
    @MethodSource("targets")
    void statementIsNotExecutedAfterAFailedPrepare(ConnectionTarget target) throws Exception {
        try (Connection connection = target.connect();
                var first = connection.prepareStatement("SELECT name FROM w WHERE name <> ?")) {
            first.setString(1, "");
            first.executeQuery().close();
            for (int i = 0; i < 2; i++) {
                try (var invalid = connection.prepareStatement("SELECT name FROM no_such_table WHERE name <> ?")) {
                    invalid.setString(1, "");
                    assertThatThrownBy(invalid::executeQuery)
                            .isInstanceOfSatisfying(
                                    SQLException.class,
                                    e -> assertThat(e.getErrorCode()).isEqualTo(1146));
                }
                try (ResultSet result = first.executeQuery()) {
                    assertThat(result.next()).isTrue();
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("targets")
    void proceduresReturnResultsAndOutParameters(ConnectionTarget target) throws Exception {
        try (Connection connection = target.connect();
                CallableStatement call = connection.prepareCall("{CALL p(?, ?)}")) {
            for (int i = 0; i < 2; i++) {
                call.setInt(1, i);
                call.registerOutParameter(2, Types.INTEGER);
                assertThat(call.execute()).isTrue();
                try (ResultSet result = call.getResultSet()) {
                    assertThat(result.next()).isTrue();
                    assertThat(result.getInt(1)).isEqualTo(i);
                }
                assertThat(call.getInt(2)).isEqualTo(i + 1);
            }
        }
    }

    /**
     * The driver tracks {@code transaction_isolation}, while the proxy tracks MariaDB's older name for that variable.
     */
    @Test
    void isolationLevelIsReportedUnderTheNameThatTheDriverTracks() throws Exception {
        for (TestProxy proxy : List.of(leader, follower)) {
            try (Connection connection = connect(proxy, "")) {
                connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
                assertThat(connection
                                .unwrap(org.mariadb.jdbc.Connection.class)
                                .getContext()
                                .getTransactionIsolationLevel())
                        .isEqualTo(Connection.TRANSACTION_SERIALIZABLE);
            }
        }
    }

    @Test
    void clientSessionTrackingDoesNotDisableTheProxysTracking() throws Exception {
        try (Connection connection = connect(follower, "");
                Statement statement = connection.createStatement()) {
            statement.execute("SET session_track_system_variables = 'lock_wait_timeout', session_track_schema = 0");
            statement.execute("SET sql_mode = CONCAT(@@sql_mode, ',ANSI_QUOTES'), lock_wait_timeout = 77");
            statement.execute("USE mysql");
            statement.execute("BEGIN"); // Routes the session to the leader, which does not have these variables yet.
            assertThat(ProxyEngine.queryValue(connection, "SELECT CONCAT(DATABASE(), @@sql_mode, @@lock_wait_timeout)"))
                    .startsWith("mysql")
                    .endsWith("77")
                    .contains("ANSI_QUOTES");
            statement.execute("ROLLBACK");
            assertThat(pinReasons(connection)).isEmpty();
            assertThat(ProxyEngine.queryValue(connection, "SELECT @@session_track_system_variables"))
                    .isEqualTo("lock_wait_timeout");
        }
    }
}
