package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.testing.Tags;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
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
                    .isInstanceOfSatisfying(SQLException.class, e -> assertThat(e.getErrorCode())
                            .isEqualTo(1226));
        }
        for (Connection session : admitted) {
            assertThat(run(session, "REPLACE INTO t (id) VALUES (1)")).isEmpty();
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
        assertThat(outcome.isEmpty() ? run(admin, query) : outcome).isIn("error 1290", answer);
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
    @CsvSource({"mysql, false", "mysql, true", "mariadb, false", "mariadb, true"})
    void readOnlyTransactionOfADriverStaysOnTheFollower(String driver, boolean prepared) throws Exception {
        given("GRANT ALL ON " + database + ".* TO split");
        cluster.awaitApplied();
        Connection session = DriverManager.getConnection(
                "jdbc:" + driver + "://127.0.0.1:" + cluster.follower().clientPort() + "/" + database
                        + "?allowPublicKeyRetrieval=true&useServerPrepStmts=" + prepared
                        + (driver.equals("mariadb") ? "&sslMode=trust" : ""),
                "split",
                "a password");
        connections.add(session);
        run(session, "SET shareddb_local_transactions = ON");
        for (int rows = 0; rows < 4; rows += 2) {
            cluster.awaitApplied();
            session.setReadOnly(true);
            assertLocal(session);
            session.setAutoCommit(false);
            assertLocal(session);
            for (int i = 0; i < 2; i++) {
                try (PreparedStatement count = session.prepareStatement("SELECT COUNT(*) FROM t");
                        ResultSet result = count.executeQuery()) {
                    assertThat(result.next() ? result.getInt(1) : -1).isEqualTo(rows);
                }
                assertLocal(session);
                given("REPLACE INTO t (id) VALUES (" + rows + ")");
            }
            assertThat(run(session, "SELECT BIT_COUNT(COUNT(*)) FROM t")).isEqualTo(String.valueOf(rows / 2));
            session.commit();
            assertLocal(session);
            session.setAutoCommit(true);
            session.setReadOnly(false);
            assertLocal(session);
            assertThat(run(session, "INSERT INTO t (id) VALUES (" + (rows + 1) + ")"))
                    .isEmpty();
        }
    }

    /** Each step is a statement with its expected answer, a commit of another session, or the expected engine. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "RO; COUNT>0; INSERT; COUNT>0; local; COMMIT AND CHAIN; COUNT>1; local",
                "RO; COUNT>0; INSERT; START TRANSACTION READ WRITE; DELETE FROM t; leader",
                "RO; INSERT; COUNT>1; local; INSERT; SELECT total()>1; local; COMMIT; COUNT>2",
                "RO; COUNT>0; INSERT; DELETE FROM t>error 1792; COUNT>0; local",
                "RO; COUNT>0; INSERT; SET @a = 7; SELECT @a>7; SHOW CREATE TABLE t>t; leader; COUNT>0; local",
                "RO; COUNT>0; INSERT; SELECT GET_LOCK('ro', 9)>1; leader; COUNT>0; SELECT RELEASE_LOCK('ro')>1",
                "RO; COUNT>0; INSERT; CALL p()>error 1290; COUNT>0; ROLLBACK; RO; COUNT>1; INSERT; CALL p()>1",
                "RO; COUNT>0; INSERT; SELECT own_id()>error 1290; SELECT id FROM t LOCK IN SHARE MODE>error 1290",
                "RO; COUNT>0; CALL p()>0; INSERT; COUNT>0; leader; DELETE FROM t>error 1792",
                "RO; COUNT>0; SAVEPOINT a; INSERT; ROLLBACK TO a; COUNT>0; local",
                "RO; COUNT>0; INSERT; SELECT tune()>error 1290",
                "RO; COUNT>0; INSERT; START TRANSACTION READ ONLY, WITH CONSISTENT SNAPSHOT; COUNT>1; leader",
                "SELECT 1 AS own_id FROM t UNION SELECT 1>1; local",
                "RO; SAVEPOINT a; COUNT>0; leader; ROLLBACK TO a",
                "LEVEL READ COMMITTED; RO; COUNT>0; INSERT; COUNT>1; local; CALL p()>1; DELETE FROM t>error 1792",
                "RO; SHOW TABLES>t; SELECT total()>0; leader",
                "LEVEL SERIALIZABLE; RO; COUNT>0; leader",
                "MANUAL; COUNT>0; INSERT; SHOW TABLE STATUS>t; COUNT>0; local; COMMIT; INSERT; CALL p()>2",
                "MANUAL; COUNT>0; SET SESSION TRANSACTION READ WRITE; COMMIT; INSERT; DELETE FROM t; ROLLBACK; COUNT>1",
                "START TRANSACTION READ ONLY, WITH CONSISTENT SNAPSHOT; INSERT; COUNT>0; leader",
                "CREATE TEMPORARY TABLE t (id INT); RO; INSERT INTO t VALUES (1); COUNT>1; leader",
                "SET shareddb_local_transactions = DEFAULT; RO; COUNT>0; leader"
            })
    void readOnlyTransactionKeepsItsSnapshotOrFailsClearly(String script) throws Exception {
        given(
                "GRANT ALL ON " + database + ".* TO split",
                "CREATE PROCEDURE p() SELECT COUNT(*) FROM t",
                "CREATE FUNCTION total() RETURNS INT READS SQL DATA RETURN (SELECT COUNT(*) FROM t)",
                "CREATE FUNCTION tune() RETURNS INT NO SQL BEGIN SET GLOBAL long_query_time = 9; RETURN 1; END",
                "CREATE FUNCTION own_id() RETURNS INT NO SQL RETURN @@server_id");
        cluster.awaitApplied();
        Connection session = connect(APP, "&useLocalSessionState=true");
        assertThat(run(session, "SELECT @@shareddb_local_transactions")).isEqualTo("0");
        run(session, "SET shareddb_local_transactions = ON");
        String steps = script.replace("RO;", "START TRANSACTION READ ONLY;")
                .replace("COUNT", "SELECT COUNT(*) FROM t")
                .replace("LEVEL", "SET SESSION TRANSACTION ISOLATION LEVEL")
                .replace("MANUAL", "SET SESSION TRANSACTION READ ONLY; SET autocommit = 0");
        int id = 0;
        for (String step : steps.split("; ", -1)) {
            String[] parts = (step + ">").split(">", -1);
            switch (step) {
                case "INSERT" -> {
                    given("INSERT INTO t (id) VALUES (" + id++ + ")");
                    cluster.awaitApplied();
                }
                case "local", "leader" ->
                    assertThat(run(session, "SELECT @@shareddb_last_engine")).isEqualTo(step);
                default -> assertThat(run(session, parts[0])).as(step).isEqualTo(parts[1]);
            }
        }
    }

    private static void assertLocal(Connection session) {
        assertThat(run(session, "SELECT @@shareddb_last_engine")).isEqualTo("local");
    }

    private Connection connect(Credentials account, String options) throws SQLException {
        Connection connection = TestProxy.connectTo(cluster.follower().clientPort(), database, account, options);
        connections.add(connection);
        return connection;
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
