package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mysql.cj.NativeSession;
import com.mysql.cj.jdbc.JdbcConnection;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a session on a follower behaves like one connection, although it reads locally and opens its connection to
 * the leader later.
 */
@OnEmbeddedCluster
class SplitSessionIT {
    private static final Credentials APP = new Credentials("split", "a password");

    private static final int LOGINS = 10;

    private final boolean mySql = EngineUnderTest.isMySql();
    private final List<Connection> connections = new ArrayList<>();
    private final List<String> cleanup = new ArrayList<>(List.of("DROP USER IF EXISTS split"));
    private final TestCluster cluster;
    private final String database;
    private final Connection admin;

    SplitSessionIT(TestCluster cluster, TestDatabase database) throws SQLException {
        this.cluster = cluster;
        this.database = database.name();
        admin = connect(ProxyEngine.CLIENT, "");
        given("CREATE TABLE t (id INT PRIMARY KEY, v VARCHAR(99))", "CREATE USER split IDENTIFIED BY 'a password'");
    }

    @AfterEach
    void cleanUp() throws SQLException {
        for (Connection connection : connections.subList(1, connections.size())) {
            connection.close();
        }
        given(cleanup.toArray(String[]::new));
        admin.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            time_zone                | '+08:00'      | UNIX_TIMESTAMP('2024-05-01 12:00:00')
            sql_mode                 | 'PIPES_AS_CONCAT' | `1 || 2`
            div_precision_increment  | 1             | 1 / 3
            autocommit               | 0             | @@autocommit + 0
            transaction_isolation    | 'READ-COMMITTED' | @@transaction_isolation
            """)
    void sessionKeepsTheGlobalVariablesOfItsLogin(String variable, String value, String expression) throws Exception {
        Connection session = connect(ProxyEngine.CLIENT, "");
        String expected = run(session, "SELECT CONCAT(" + expression + ")");
        setGlobal(variable, value);
        assertThat(run(session, "INSERT INTO t (id, v) VALUES (1, CONCAT(" + expression + "))"))
                .isEmpty();
        assertThat(run(admin, "SELECT v FROM t")).isEqualTo(expected);
    }

    @Test
    void sessionThatStartsWithoutAutocommitKeepsItsSnapshotUntilItCommits() throws Exception {
        setGlobal("autocommit", "0");
        // The option keeps Connector/J from turning autocommit on.
        Connection session = connect(ProxyEngine.CLIENT, "&useLocalSessionState=true");
        assertThat(run(session, "SELECT CONCAT(COUNT(*), @@autocommit + 0) FROM t"))
                .isEqualTo("00");
        given("INSERT INTO t (id) VALUES (1)");
        assertThat(run(session, "SELECT COUNT(*) FROM t")).isEqualTo("0");
        assertThat(run(session, "COMMIT")).isEmpty();
        assertThat(run(session, "SELECT COUNT(*) FROM t")).isEqualTo("1");
    }

    @Test
    void sessionKeepsTheRoleOfItsLogin() throws Exception {
        cleanup.add("DROP ROLE split_writer");
        given(
                "CREATE ROLE split_writer",
                "GRANT ALL ON " + database + ".* TO split_writer",
                "GRANT split_writer TO split",
                "GRANT SELECT ON " + database + ".* TO split");
        Connection reader = connect(APP, "");
        given("SET DEFAULT ROLE split_writer " + (mySql ? "TO" : "FOR") + " split");
        Connection writer = connect(APP, "");
        assertThat(run(reader, "INSERT INTO t (id) VALUES (1)")).isEqualTo("error 1142");
        given("SET DEFAULT ROLE NONE " + (mySql ? "TO" : "FOR") + " split");
        assertThat(run(writer, "INSERT INTO t (id) VALUES (2)")).isEmpty();
    }

    @Test
    void connectionLimitOfAnAccountRefusesTheLoginAndNotALaterWrite() throws Exception {
        given("GRANT ALL ON " + database + ".* TO split", "ALTER USER split WITH MAX_USER_CONNECTIONS 2");
        List<Connection> admitted = List.of(connect(APP, ""), connect(APP, ""));
        for (TestNode node : cluster.nodes()) {
            assertThatThrownBy(() ->
                            TestProxy.connectTo(node.clientPort(), "", APP, "").close())
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            e -> assertThat(e.getErrorCode()).isEqualTo(1226));
        }
        for (Connection session : admitted) {
            assertThat(run(session, "REPLACE INTO t (id) VALUES (1)")).isEmpty();
        }
    }

    @Test
    void everyLoginHasTheVariablesThatItsFlagsSelect() throws Exception {
        setGlobal("interactive_timeout", "12345");
        String query = "SELECT CONCAT(COUNT (*), ' ', @@wait_timeout, ' ', @@sql_mode) FROM " + database + ".t";
        for (TestNode node : cluster.nodes()) {
            for (int login = 0; login < LOGINS; login++) {
                assertThat(queryWithLoginFlags(node.clientPort(), query)).contains("0 12345 ", "IGNORE_SPACE");
            }
        }
    }

    @Test
    @Tag(Tags.MARIADB)
    void everyLoginHasTheStatementTimeOfItsAccount() throws Exception {
        given("ALTER USER split WITH MAX_STATEMENT_TIME 7");
        for (TestNode node : cluster.nodes()) {
            for (int login = 0; login < LOGINS; login++) {
                try (Connection session = TestProxy.connectTo(node.clientPort(), "", APP, "")) {
                    assertThat(run(session, "SELECT CAST(@@max_statement_time AS SIGNED)"))
                            .isEqualTo("7");
                }
            }
        }
    }

    @Test
    void loginsPerHourCountForTheWholeCluster() throws Exception {
        given(
                "ALTER USER split WITH MAX_CONNECTIONS_PER_HOUR "
                        + 2 * cluster.nodes().size(),
                "FLUSH USER_RESOURCES");
        for (int round = 0; round < 2; round++) {
            for (TestNode node : cluster.nodes()) {
                TestProxy.connectTo(node.clientPort(), "", APP, "").close();
            }
        }
        for (TestNode node : cluster.nodes()) {
            assertThatThrownBy(() ->
                            TestProxy.connectTo(node.clientPort(), "", APP, "").close())
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            e -> assertThat(e.getErrorCode()).isEqualTo(1226));
        }
    }

    @Test
    void wrongPasswordsOnAnyNodeBlockAnAccountOnAllNodes() throws Exception {
        if (mySql) {
            given("ALTER USER split FAILED_LOGIN_ATTEMPTS 3 PASSWORD_LOCK_TIME 1");
        } else {
            setGlobal("max_password_errors", "3");
            given("FLUSH PRIVILEGES");
        }
        int blocked = mySql ? 3955 : 4150;
        Credentials guess = new Credentials(APP.user(), "a guess");
        for (int round = 0; round < 2; round++) { // A right password restarts the count.
            assertThat(loginError(cluster.leader(), guess)).isEqualTo(1045);
            assertThat(loginError(cluster.follower(), guess)).isEqualTo(1045);
            assertThat(loginError(cluster.follower(), APP)).isZero();
        }
        for (int attempt = 1; attempt <= 3; attempt++) {
            assertThat(loginError(cluster.follower(), guess)).isEqualTo(mySql && attempt == 3 ? blocked : 1045);
        }

        for (TestNode node : cluster.nodes()) {
            assertThat(loginError(node, guess)).isEqualTo(blocked);
            assertThat(loginError(node, APP)).isEqualTo(blocked);
        }
        given("FLUSH PRIVILEGES");
        assertThat(loginError(cluster.follower(), APP)).isZero();
    }

    @Test
    void sessionsWithAFormerPasswordDoNotBlockTheirAccount() throws Exception {
        given("GRANT ALL ON " + database + ".* TO split");
        if (mySql) {
            given("ALTER USER split FAILED_LOGIN_ATTEMPTS 2 PASSWORD_LOCK_TIME 1");
        } else {
            setGlobal("max_password_errors", "2");
            given("FLUSH PRIVILEGES");
        }
        List<Connection> pool = List.of(connect(APP, ""), connect(APP, ""), connect(APP, ""));
        given("ALTER USER split IDENTIFIED BY 'another password'");

        for (Connection session : pool) {
            reset(session);
            assertThat(run(session, "INSERT IGNORE INTO t (id) VALUES (1)")).isEqualTo("error 1045");
        }

        for (TestNode node : cluster.nodes()) {
            assertThat(loginError(node, new Credentials(APP.user(), "another password")))
                    .isZero();
        }
    }

    @Test
    @Tag(Tags.BOTH_PRODUCTS)
    void resetKeepsTheRoleAsTheEngineDoes() throws Exception {
        cleanup.add("DROP ROLE split_writer");
        given("CREATE ROLE split_writer", "GRANT split_writer TO split", "GRANT SELECT ON " + database + ".* TO split");
        try (Connection plain = TestProxy.connectTo(cluster.leader().enginePort(), database, APP, "")) {
            List<String> roles = new ArrayList<>();
            for (Connection session : List.of(plain, connect(APP, ""))) {
                assertThat(run(session, "SET ROLE split_writer")).isEmpty();
                reset(session);
                reset(session);
                roles.add(run(session, "SELECT CURRENT_ROLE()"));
            }
            assertThat(roles.get(1)).isEqualTo(roles.get(0)).contains("split_writer");
        }
    }

    private static void reset(Connection session) throws SQLException {
        ((NativeSession) session.unwrap(JdbcConnection.class).getSession()).resetSessionState();
    }

    /** Returns the number of the error, or 0 for a successful login. */
    private static int loginError(TestNode node, Credentials account) {
        try {
            TestProxy.connectTo(node.clientPort(), "", account, "").close();
            return 0;
        } catch (SQLException e) {
            return e.getErrorCode();
        }
    }

    @Test
    void locksAreFreeWhenAResetReturns() throws Exception {
        Connection session = connect(ProxyEngine.CLIENT, "");
        try (Connection observer = cluster.leader().connectEngine()) {
            for (int attempt = 0; attempt < 100; attempt++) {
                assertThat(run(session, "SELECT GET_LOCK('reset', 30)")).isEqualTo("1");
                reset(session);
                assertThat(run(observer, "SELECT IS_FREE_LOCK('reset')")).isEqualTo("1");
            }
        }
    }

    @Test
    @Tag(Tags.MARIADB)
    void sessionNeverContinuesAsAnotherAccount() throws Exception {
        cleanup.add("DROP USER split@'127.0.0.1'");
        given("GRANT ALL ON " + database + ".* TO split");
        cluster.awaitApplied();
        Connection session = connect(APP, "");
        given(
                "CREATE USER split@'127.0.0.1' IDENTIFIED BY 'a password'",
                "GRANT ALL ON " + database + ".* TO split@'127.0.0.1'");
        // A follower that lags opens the leader's connection at the login, which then keeps its account.
        assertThat(run(session, "INSERT INTO t VALUES (1, CURRENT_USER()) RETURNING v"))
                .isIn("error 1045", "split@%");
    }

    @Test
    void functionWithTheNameOfAnotherEnginesBuiltInRunsOnTheLeader() throws Exception {
        String name = mySql ? "nvl" : "uuid_to_bin";
        given("CREATE FUNCTION " + name + "(i INT) RETURNS INT DETERMINISTIC RETURN GET_LOCK('split', 0)");
        assertThat(run(connect(ProxyEngine.CLIENT, ""), "SELECT " + name + "(1)"))
                .isEqualTo("1");
        assertThat(run(admin, "SELECT IS_FREE_LOCK('split')")).isEqualTo("0");
    }

    @Test
    void viewThatDependsOnTheSessionRunsOnTheLeader() throws Exception {
        given(
                "CREATE TABLE counter (id INT AUTO_INCREMENT PRIMARY KEY) AUTO_INCREMENT = 7",
                "CREATE VIEW inner_view AS SELECT LAST_INSERT_ID() AS id",
                "CREATE VIEW outer_view AS SELECT id FROM inner_view",
                "INSERT INTO counter VALUES ()");
        assertThat(run(admin, "SELECT id FROM outer_view")).isEqualTo("7");
    }

    @Test
    void readSeesTheVariablesThatARoutineSetBeforeItFailed() throws Exception {
        given("CREATE PROCEDURE p() BEGIN SET time_zone = '+05:00'; SIGNAL SQLSTATE '45000'; END");
        Connection session = connect(ProxyEngine.CLIENT, "");
        assertThat(run(session, "CALL p()")).isEqualTo("error 1644");
        assertThat(run(session, "SELECT @@time_zone")).isEqualTo("+05:00");
    }

    @Test
    @Tag(Tags.MARIADB)
    void warningsOfAWriteOutlastStatementsWithoutTables() {
        given("INSERT IGNORE INTO t (id) VALUES ('1x')", "SELECT 1", "SELECT 2");
        assertThat(run(admin, "SHOW WARNINGS")).isEqualTo("Warning");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        SET group_concat_max_len = 0 + 1
        DO GET_LOCK('split', 0) + CAST('1x' AS SIGNED)
        """)
    void warningsOutlastTheStatementsOfTheNode(String sql) throws SQLException {
        given(sql);
        try (Statement statement = admin.createStatement();
                ResultSet warnings = statement.executeQuery("SHOW WARNINGS")) {
            assertThat(warnings.next()).isTrue();
            assertThat(warnings.getString("Message")).containsIgnoringCase("truncated");
        }
        assertThat(run(admin, "SHOW COUNT(*) WARNINGS")).isEqualTo("1");
        assertThat(run(admin, "SELECT @@warning_count")).isEqualTo("1");

        given("SELECT id FROM t");
        assertThat(run(admin, "SHOW WARNINGS")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        INSERT INTO t (id) VALUES (ROW_COUNT())    | SELECT id FROM t | -1
        CREATE TABLE u AS SELECT FOUND_ROWS() AS n | SELECT n FROM u  | 0
        GET DIAGNOSTICS @n = ROW_COUNT             | SELECT @n        | -1
        """)
    void questionAboutALocalReadIsRefusedOrAnsweredCorrectly(String question, String query, String answer) {
        given("SELECT id FROM t"); // A follower that lags sends this read to the leader.
        String outcome = run(admin, question);
        assertThat(outcome.isEmpty() ? run(admin, query) : outcome).isIn("error 1235", answer);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        SET group_concat_max_len = 1000 + 1 | SELECT FOUND_ROWS() | 2
        SET group_concat_max_len = 0 + 1    | SELECT FOUND_ROWS() | 2
        SET group_concat_max_len = 1000 + 1 | SELECT ROW_COUNT()  | 0
        DO GET_LOCK('count', 9)             | SELECT ROW_COUNT()  | 0
        """)
    void countNeverDescribesAQueryOfTheNode(String setting, String question, String answer) {
        given("BEGIN", "SELECT 1 UNION SELECT 2", setting);
        assertThat(run(admin, question)).isEqualTo(answer);
        given("ROLLBACK");
    }

    @Test
    void preparedRowCountNeverDescribesAQueryOfTheNode() throws Exception {
        Connection session = connect(ProxyEngine.CLIENT, "&useServerPrepStmts=true");
        assertThat(run(session, "SET group_concat_max_len = 1000 + 1")).isEmpty();

        try (PreparedStatement count = session.prepareStatement("SELECT ROW_COUNT()")) {
            ResultSet row = count.executeQuery();
            assertThat(row.next()).isTrue();
            assertThat(row.getInt(1)).isZero();
        }
    }

    @Test
    void warningsThatAReadHasClearedAreNotReportedAsLost() {
        given("SELECT 1 / 0", mySql ? "SELECT 1" : "SELECT id FROM t", "SET @count = @@warning_count");
        assertThat(run(admin, "SELECT @count")).isEqualTo("0");
    }

    @Test
    void laterStatementOfAQuerySeesNoWarningsThatALocalReadHasCleared() throws SQLException {
        Connection session = connect(ProxyEngine.CLIENT, "&allowMultiQueries=true");
        assertThat(run(session, "INSERT IGNORE INTO t (id) VALUES ('1x')")).isEmpty();
        assertThat(run(session, "SELECT id FROM t")).isEqualTo("1");
        assertThat(run(session, "SET @a = 1; SET @count = @@warning_count")).isEmpty();
        assertThat(run(session, "SELECT @count")).isEqualTo("0");
    }

    @Test
    void preparedStatementIsNeverParsedAgainWithAnotherMeaning() throws Exception {
        Connection session = connect(ProxyEngine.CLIENT, "&useServerPrepStmts=true");
        try (PreparedStatement select = session.prepareStatement("SELECT 1 || 2")) {
            assertThat(run(session, "SET sql_mode = 'PIPES_AS_CONCAT'")).isEmpty();
            assertThat(run(session, "BEGIN")).isEmpty();
            // A follower that lags prepares the statement on the leader, which then keeps its meaning.
            try (ResultSet rows = select.executeQuery()) {
                assertThat(rows.next() ? rows.getString(1) : "").isEqualTo("1");
            } catch (SQLException e) {
                assertThat(e.getMessage()).contains("re-prepared");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "&useServerPrepStmts=true"})
    void storedCodeAndItsCallerHaveOneConnectionId(String options) throws Exception {
        given(
                "CREATE TABLE context (id BIGINT PRIMARY KEY, name TEXT)",
                "CREATE TRIGGER audit BEFORE INSERT ON t FOR EACH ROW"
                        + " SET NEW.v = (SELECT name FROM context WHERE id = CONNECTION_ID())");
        Connection session = connect(ProxyEngine.CLIENT, options);
        try (PreparedStatement login = session.prepareStatement("REPLACE INTO context VALUES (CONNECTION_ID(), ?)")) {
            login.setString(1, "author");
            login.execute();
        }
        assertThat(run(session, "INSERT INTO t (id) VALUES (1)")).isEmpty();
        assertThat(run(admin, "SELECT v FROM t")).isEqualTo("author");

        String id = run(session, "SELECT CONNECTION_ID()");
        assertThat(run(session, "SELECT GET_LOCK('audit', 0)")).isEqualTo("1");
        assertThat(run(admin, "SELECT IS_USED_LOCK('audit')")).isEqualTo(id);
        assertThat(run(admin, "SELECT db FROM information_schema.PROCESSLIST WHERE id = " + id))
                .isEqualTo(database);
        assertThat(run(session, "SELECT id FROM information_schema.PROCESSLIST WHERE id = CONNECTION_ID()"))
                .isEqualTo(id);

        session.close();
        for (int row = 2; row < LOGINS; row++) {
            assertThat(run(connect(ProxyEngine.CLIENT, ""), "INSERT INTO t (id) VALUES (" + row + ")"))
                    .isEmpty();
        }
        assertThat(run(admin, "SELECT COUNT(v) FROM t")).isEqualTo("1");

        Connection killed = connect(ProxyEngine.CLIENT, "");
        given("KILL " + run(killed, "SELECT CONNECTION_ID()"));
        assertThat(run(killed, "SELECT CONNECTION_ID()")).startsWith("error");
    }

    private Connection connect(Credentials account, String options) throws SQLException {
        Connection connection = TestProxy.connectTo(cluster.follower().clientPort(), database, account, options);
        connections.add(connection);
        return connection;
    }

    private static String queryWithLoginFlags(int port, String sql) throws IOException {
        Capabilities flags = Capabilities.NONE.with(Capability.IGNORE_SPACE, Capability.INTERACTIVE);
        try (RawClient client = RawClient.connect(port, ProxyEngine.CLIENT, null, flags, Map.of())) {
            return client.query(sql).stream()
                    .map(packet -> packet.body().toString(StandardCharsets.ISO_8859_1))
                    .collect(Collectors.joining());
        }
    }

    private void setGlobal(String variable, String value) {
        String former = run(admin, "SELECT @@GLOBAL." + variable);
        cleanup.add("SET GLOBAL " + variable + " = " + (former.matches("\\d+") ? former : "'" + former + "'"));
        given("SET GLOBAL " + variable + " = " + value);
    }

    private void given(String... statements) {
        for (String sql : statements) {
            assertThat(run(admin, sql)).as(sql).doesNotStartWith("error");
        }
    }

    /** Returns the first value of the result, an empty string if there is none, or the error number. */
    private static String run(Connection connection, String sql) {
        try (Statement statement = connection.createStatement()) {
            ResultSet rows = statement.execute(sql) ? statement.getResultSet() : null;
            return rows != null && rows.next() ? String.valueOf(rows.getString(1)) : "";
        } catch (SQLException e) {
            return "error " + e.getErrorCode();
        }
    }
}
