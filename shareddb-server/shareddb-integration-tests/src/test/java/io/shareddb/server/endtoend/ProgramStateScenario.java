package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs routines and triggers in many sessions and then changes the leader. The sessions that held state must get an
 * error, and all other sessions must not.
 */
record ProgramStateScenario(TestCluster cluster) {
    private static final int ERROR_STATE_LOST = 1053;

    /**
     * The schema. {@code #} is replaced by the node's index, because sessions on two nodes cannot hold the same lock.
     */
    private static final List<String> SCHEMA = List.of(
            "CREATE TABLE plain (n INT)",
            "CREATE TABLE locking (n INT)",
            "CREATE TABLE earlier (n INT)",
            "CREATE TABLE freed (n INT)",
            "CREATE TRIGGER a BEFORE INSERT ON plain FOR EACH ROW SET NEW.n = LENGTH('a@b')",
            "CREATE TRIGGER b BEFORE INSERT ON locking FOR EACH ROW SET NEW.n = GET_LOCK('trigger#', 0)",
            "CREATE TRIGGER c BEFORE INSERT ON earlier FOR EACH ROW SET @last = NEW.n",
            "CREATE TRIGGER d BEFORE INSERT ON freed FOR EACH ROW SET NEW.n = (@last := 1)",
            "CREATE VIEW seen AS SELECT n FROM locking",
            "CREATE PROCEDURE quiet() SELECT COUNT(*) FROM locking",
            "CREATE PROCEDURE keeps() CREATE TEMPORARY TABLE kept (n INT)",
            "CREATE PROCEDURE caller() CALL take()",
            "CREATE PROCEDURE take() DO 'it''s', GET_LOCK('call#', 0)",
            "CREATE PROCEDURE give() DO RELEASE_LOCK('call#')",
            "CREATE PROCEDURE balanced() BEGIN CALL take(); CALL give(); END",
            "CREATE PROCEDURE fails() BEGIN DO GET_LOCK('failed#', 0); SIGNAL SQLSTATE '45000'; END",
            "CREATE PROCEDURE `zählen`() SELECT 1 INTO @n",
            "CREATE PROCEDURE never() IF 0 THEN SET @n = 1; END IF",
            "CREATE FUNCTION named(n TEXT) RETURNS INT RETURN GET_LOCK(n, 0)",
            "CALL quiet()",
            "RENAME TABLE earlier TO noting",
            "CALL quiet()",
            "DROP TRIGGER d");

    private static final List<String> STATELESS_SCRIPTS = List.of(
            "CALL quiet()",
            "CALL never()",
            "USE mysql; CALL programs#.quiet(); USE programs#",
            "CALL balanced()",
            "CALL take(); CALL give()",
            "CALL take(); DO RELEASE_ALL_LOCKS()",
            "INSERT INTO plain VALUES (LENGTH('noting'))",
            "INSERT INTO freed VALUES (1)",
            "SELECT * FROM noting FOR UPDATE");
    private static final List<String> STATEFUL_SCRIPTS = List.of(
            "CALL caller()",
            "CALL fails()",
            "USE mysql; CALL programs#.keeps(); USE programs#",
            "CALL zählen()",
            "SELECT named('function#')",
            "INSERT INTO plain VALUES (named('insert#'))",
            "INSERT INTO seen VALUES (1)",
            "INSERT INTO noting VALUES (1)",
            "INSERT INTO noting VALUES (?)",
            "USE mysql; INSERT INTO programs#.noting VALUES (1)",
            "USE mysql; CALL programs#.zählen()");

    private record Session(Connection connection, String label, boolean holdsState) {}

    void run() throws Exception {
        List<Session> sessions = new ArrayList<>();
        try {
            for (int node : List.of(cluster.leader().index(), cluster.follower().index())) {
                sessions.add(open(node, SCHEMA, false));
                for (String script : STATELESS_SCRIPTS) {
                    sessions.add(open(node, List.of(script.split("; ")), false));
                }
                for (String script : STATEFUL_SCRIPTS) {
                    sessions.add(open(node, List.of(script.split("; ")), true));
                }
            }
            cluster.switchover();
            assertThat(sessions)
                    .allSatisfy(session -> assertThat(errorOfNextWrite(session.connection()))
                            .as(session.label())
                            .isEqualTo(session.holdsState() ? ERROR_STATE_LOST : 0));
        } finally {
            for (Session session : sessions) {
                session.connection().close();
            }
        }
    }

    private Session open(int node, List<String> script, boolean holdsState) throws SQLException {
        Connection connection =
                cluster.node(node).connect("programs" + node, "&createDatabaseIfNotExist=true&useServerPrepStmts=true");
        for (String sql : script) {
            try {
                execute(connection, sql.replace("#", String.valueOf(node)));
            } catch (SQLException e) {
                assertThat(e.getSQLState()).as("%s: %s", sql, e).isEqualTo("45000");
            }
        }
        return new Session(connection, "node " + node + ": " + script, holdsState);
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        if (sql.contains("?")) {
            try (PreparedStatement statement = connection.prepareStatement(sql)) {
                statement.setInt(1, 1);
                statement.execute();
            }
        } else {
            try (Statement statement = connection.createStatement()) {
                statement.execute(sql);
            }
        }
    }

    private static int errorOfNextWrite(Connection connection) {
        try {
            execute(connection, "DELETE FROM plain");
            return 0;
        } catch (SQLException e) {
            return e.getErrorCode() == 0 ? -1 : e.getErrorCode();
        }
    }
}
