package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.testing.Tags;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests statements that the client prepares once and the proxy executes on either backend of the session. */
@SuppressWarnings("NullAway.Init") // Initialized by JUnit lifecycle methods.
@Tag(Tags.CI)
class PreparedStatementsIT {
    private static final String SERVER_SIDE = "&useServerPrepStmts=true&cachePrepStmts=false";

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
            engine.execute(
                    "SET sql_log_bin = 0",
                    "CREATE TABLE test.w (name TEXT)",
                    "INSERT INTO test.w VALUES ('" + (engine == leaderEngine ? "leader" : "follower") + "')",
                    "CREATE TABLE test.t (id INT PRIMARY KEY AUTO_INCREMENT, a LONGTEXT)",
                    "CREATE FUNCTION test.md5x() RETURNS INT BEGIN INSERT INTO t (a) VALUES ('f'); RETURN 1; END",
                    "CREATE VIEW test.writing AS SELECT test.md5x() AS a",
                    "CREATE DATABASE other",
                    "CREATE TABLE other.w AS SELECT CONCAT('other ', name) AS name FROM test.w",
                    "CREATE TABLE other.t LIKE test.t");
            engine.createSequenceTables(100);
        }
    }

    @AfterAll
    static void stopEngines() {
        leaderEngine.close();
        followerEngine.close();
    }

    @BeforeEach
    void startProxies() throws Exception {
        leaderEngine.execute("SET sql_log_bin = 0", "TRUNCATE TABLE test.t");
        leader = TestProxy.startLeader(leaderEngine);
        follower = TestProxy.startFollower(leader, followerEngine);
    }

    @AfterEach
    void stopProxies() throws Exception {
        follower.close();
        leader.close();
        for (ProxyEngine engine : new ProxyEngine[] {leaderEngine, followerEngine}) {
            TestProxy.eventually(() -> engine.clientCount() == 0 && preparedStatementCount(engine) == 0);
        }
    }

    private static int preparedStatementCount(ProxyEngine engine) throws SQLException {
        return Integer.parseInt(engine.queryValue("SELECT VARIABLE_VALUE FROM "
                + (engine.isMariaDb() ? "information_schema" : "performance_schema")
                + ".global_status WHERE VARIABLE_NAME = 'Prepared_stmt_count'"));
    }

    private static String queryValue(PreparedStatement statement) throws SQLException {
        try (ResultSet result = statement.executeQuery()) {
            assertThat(result.next()).isTrue();
            return result.getString(1);
        }
    }

    @Test
    void readsRunLocallyAndInATransactionAtTheLeaderWithTheSameParameters() throws Exception {
        try (Connection connection = follower.connect(SERVER_SIDE);
                PreparedStatement read = connection.prepareStatement("SELECT CONCAT(name, ?, ?) FROM w");
                PreparedStatement insert = connection.prepareStatement("INSERT INTO t (a) VALUES (?)")) {
            read.setString(1, "-");
            read.setInt(2, 7);
            assertThat(queryValue(read)).isEqualTo("follower-7");
            read.setInt(2, 8); // The driver does not send the parameter types again.
            assertThat(queryValue(read)).isEqualTo("follower-8");
            connection.setAutoCommit(false);
            assertThat(queryValue(read)).isEqualTo("leader-8");
            insert.setString(1, "x");
            assertThat(insert.executeUpdate()).isEqualTo(1);
            connection.rollback();
            connection.setAutoCommit(true);
            assertThat(queryValue(read)).isEqualTo("follower-8");
        }
        assertThat(leaderEngine.queryValue("SELECT COUNT(*) FROM test.t")).isEqualTo("0");
    }

    @Test
    void longDataIsSentToTheExecutingBackend() throws Exception {
        try (Connection connection = follower.connect(SERVER_SIDE);
                PreparedStatement read = connection.prepareStatement("SELECT CONCAT(name, LENGTH(?), ?) FROM w")) {
            for (int bytes : new int[] {10, 500_000, 5_000_000}) {
                for (boolean transaction : new boolean[] {false, true}) {
                    connection.setAutoCommit(!transaction);
                    read.setBinaryStream(1, new ByteArrayInputStream(new byte[bytes]), bytes);
                    read.setString(2, "!");
                    boolean local =
                            !transaction && bytes <= io.shareddb.proxy.mysql.state.PreparedStatement.MAX_BUFFERED_BYTES;
                    assertThat(queryValue(read)).isEqualTo((local ? "follower" : "leader") + bytes + "!");
                }
            }
            connection.setAutoCommit(true);
        }
    }

    @Test
    void preparedReadThatWritesIsReroutedToTheLeader() throws Exception {
        try (Connection connection = follower.connect(SERVER_SIDE);
                PreparedStatement read = connection.prepareStatement("SELECT a FROM writing WHERE a < ?")) {
            read.setInt(1, 5);
            assertThat(queryValue(read)).isEqualTo("1");
            assertThat(follower.proxy.metrics().count(ProxyCounter.REROUTED_STATEMENTS))
                    .isEqualTo(1);
        }
        assertThat(leaderEngine.queryValue("SELECT COUNT(*) FROM test.t")).isEqualTo("1");
    }

    @Test
    void cursorsStayWhereTheyWereOpened() throws Exception {
        try (Connection connection = follower.connect(SERVER_SIDE + "&useCursorFetch=true");
                PreparedStatement read = connection.prepareStatement("SELECT CONCAT(name, seq) FROM w, seq_1_to_100");
                PreparedStatement other = connection.prepareStatement("SELECT name FROM w FOR UPDATE")) {
            read.setFetchSize(10);
            List<String> names = new ArrayList<>();
            try (ResultSet result = read.executeQuery()) {
                while (result.next()) {
                    names.add(result.getString(1));
                    if (names.size() == 15) {
                        connection.setAutoCommit(false);
                        assertThat(queryValue(other)).isEqualTo("leader");
                    }
                }
            }
            connection.rollback();
            assertThat(names).hasSize(100).allMatch(name -> name.startsWith("follower"));
            connection.setAutoCommit(true);
        }
    }

    @Test
    void preparedStatementsSurviveALeaderChange() throws Exception {
        try (Connection connection = leader.connect(SERVER_SIDE);
                PreparedStatement insert = connection.prepareStatement("INSERT INTO t (a) VALUES (?)")) {
            insert.setString(1, "one");
            insert.executeUpdate();
            leader.cluster.becomeLeader(2);
            insert.setString(1, "two");
            insert.executeUpdate();
        }
        assertThat(leaderEngine.queryValue("SELECT GROUP_CONCAT(a) FROM test.t"))
                .isEqualTo("one,two");
    }

    @Test
    void preparedStatementsKeepTheirOriginalDatabase() throws Exception {
        try (Connection connection = follower.connect(SERVER_SIDE);
                PreparedStatement read = connection.prepareStatement("SELECT name FROM w");
                Statement statement = connection.createStatement()) {
            assertThat(queryValue(read)).isEqualTo("follower");
            statement.execute("USE other");
            assertThat(queryValue(read)).isEqualTo("follower");
            statement.execute("BEGIN");
            assertThat(queryValue(read)).isEqualTo("leader");
            assertThat(ProxyEngine.queryValue(connection, "SELECT name FROM w")).isEqualTo("other leader");
            statement.execute("COMMIT");
            assertThat(ProxyEngine.queryValue(connection, "SELECT name FROM w")).isEqualTo("other follower");
        }
    }

    @Test
    void preparedWritesKeepTheirDatabaseAcrossLeaderChanges() throws Exception {
        try (Connection connection = leader.connect(SERVER_SIDE);
                PreparedStatement insert = connection.prepareStatement("INSERT INTO t (a) VALUES (?)");
                Statement statement = connection.createStatement()) {
            statement.execute("USE other");
            leader.cluster.becomeLeader(2);
            insert.setString(1, "x");
            insert.executeUpdate();
            assertThat(ProxyEngine.queryValue(connection, "SELECT DATABASE()")).isEqualTo("other");
            leaderEngine.execute("CREATE DATABASE gone", "CREATE TABLE gone.t (a INT)");
            statement.execute("USE gone");
            try (PreparedStatement lost = connection.prepareStatement("DELETE FROM t")) {
                leaderEngine.execute("DROP DATABASE gone");
                statement.execute("USE other");
                leader.cluster.becomeLeader(3);
                assertThatThrownBy(lost::executeUpdate).hasMessageContaining("Unknown database 'gone'");
                assertThat(ProxyEngine.queryValue(connection, "SELECT DATABASE()"))
                        .isEqualTo("other");
            }
        }
        assertThat(leaderEngine.queryValue("SELECT GROUP_CONCAT(a) FROM test.t"))
                .isEqualTo("x");
        assertThat(leaderEngine.queryValue("SELECT COUNT(*) FROM other.t")).isEqualTo("0");
    }

    @Test
    void cursorSurvivesWritesInItsSession() throws Exception {
        try (Connection connection = follower.connect(SERVER_SIDE + "&useCursorFetch=true");
                PreparedStatement read = connection.prepareStatement("SELECT CONCAT(name, seq) FROM w, seq_1_to_100");
                Statement statement = connection.createStatement()) {
            read.setFetchSize(10);
            int rows = 0;
            try (ResultSet result = read.executeQuery()) {
                while (result.next()) {
                    rows++;
                    if (rows == 15) {
                        statement.executeUpdate("INSERT INTO t (a) VALUES ('x')");
                    }
                }
            }
            assertThat(rows).isEqualTo(100);
        }
    }

    @Test
    void failedPrepareLeavesTheSessionUsable() throws Exception {
        try (Connection connection = follower.connect(SERVER_SIDE + "&emulateUnsupportedPstmts=false")) {
            assertThatThrownBy(() -> connection.prepareStatement("SELECT nothing FROM w WHERE"))
                    .isInstanceOf(SQLException.class);
            assertThat(ProxyEngine.queryValue(connection, "SELECT name FROM w")).isEqualTo("follower");
        }
    }

    @Test
    void sessionCanHoldManyPreparedStatements() throws Exception {
        try (Connection connection = follower.connect(SERVER_SIDE + "&rewriteBatchedStatements=true")) {
            List<PreparedStatement> statements = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                statements.add(connection.prepareStatement("SELECT CONCAT(name, ?, '" + i + "') FROM w"));
            }
            for (int i = 0; i < 50; i++) {
                statements.get(i).setInt(1, i);
                assertThat(queryValue(statements.get(i))).isEqualTo("follower" + i + i);
            }
            for (PreparedStatement statement : statements) {
                statement.close();
            }
        }
    }
}
