package io.shareddb.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.junit.internal.Poll;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Tags.MARIADB)
@ExpectedLog(".") // The faults can cause any kind of error.
@Tag(Tags.FAULTS)
class MySqlContinuityIT extends ContinuityContract {
    private static final String COUNT_SETTINGS =
            "SELECT variable_value FROM information_schema.global_status WHERE variable_name = 'COM_SET_OPTION'";

    MySqlContinuityIT() {
        super(new MySqlChaos());
    }

    @Override
    void prepare(Statement statement) throws SQLException {
        statement.execute("CREATE TABLE visits (id INT) ENGINE=MyISAM");
    }

    @Override
    Connection closeGate() throws SQLException {
        Connection locker = leader.connectEngine(DATABASE);
        Statement statement = locker.createStatement();
        statement.execute("BACKUP STAGE START");
        statement.execute("BACKUP STAGE BLOCK_COMMIT");

        return locker;
    }

    @Test
    void sessionsInUnusualStatesGetTrueAnswers() throws Exception {
        Connection warned = connect(entry, false);
        warned.createStatement().execute("DROP TABLE IF EXISTS missing");

        Connection escaping = transaction(true, "escaping");
        escaping.createStatement().execute("INSERT INTO visits VALUES (1)");
        Connection nested = connect(entry, true);
        nested.setAutoCommit(false);
        Savepoint savepoint = nested.setSavepoint();
        insert(nested, "nested");
        Connection fetching = entry.connect(DATABASE, "&useCursorFetch=true&defaultFetchSize=1");
        connections.add(fetching);
        fetching.createStatement().execute("SET shareddb_transaction_replay = ON");
        fetching.setAutoCommit(false);
        ResultSet cursor =
                fetching.prepareStatement("SELECT 1 FROM gate UNION SELECT 2").executeQuery();
        assertThat(cursor.next()).isTrue();
        fetching.commit();
        insert(fetching, "fetching");
        Connection syncing = connect(entry, false);
        insert(syncing, "before");
        Rows.column(syncing.createStatement(), "SELECT /* shareddb: consistency=eventual */ id FROM gate");
        syncing.createStatement().execute("SET time_zone = '+01:00'");

        try (Statement engine = leader.connectEngine(DATABASE).createStatement()) {
            connections.add(engine.getConnection());
            long settings = Rows.number(engine, COUNT_SETTINGS);
            machines.network().cut(leader.index(), entry.index());
            Future<?> write = clients.submit(() -> {
                insert(syncing, "after");
                return null;
            });
            Poll.until("the leader has the setting", TIMEOUT, () -> Rows.number(engine, COUNT_SETTINGS) > settings);
            killLeaderAndItsAnswers();
            await(write);
        }

        assertRolledBack(clients.submit(() -> {
            nested.rollback(savepoint);
            return null;
        }));
        insert(fetching, "replayed");
        assertRolledBack(clients.submit(cursor::next));
        fetching.commit();
        assertRolledBack(commit(escaping));
        assertThat(Rows.column(escaping.createStatement(), "SELECT id FROM visits"))
                .containsExactly("1");
        assertThat(Rows.column(escaping.createStatement(), "SELECT name FROM entries"))
                .containsExactlyInAnyOrder("before", "after");
        ResultSet warnings = warned.createStatement().executeQuery("SHOW WARNINGS");
        assertThat(warnings.next()).isTrue();
        assertThat(warnings.getString("Message")).contains("are no longer available");
        assertThatThrownBy(() -> warned.createStatement().execute("SHOW COUNT(*) WARNINGS"))
                .hasMessageContaining("not on this engine connection");
    }

    @Test
    void replayNeedsAChangeOfLeaderAndNothingThatTheChangeAffects() throws Exception {
        Connection killed = transaction(true, "killed");
        try (Connection engine = leader.connectEngine();
                Statement statement = engine.createStatement()) {
            statement.execute("KILL " + Rows.number(killed.createStatement(), "SELECT @@pseudo_thread_id"));
        }
        assertRolledBack(commit(killed));
        awaitEvent("without a change of leader");

        Connection expiring = connect(entry, true);
        expiring.createStatement().execute("SET idle_transaction_timeout = 600");
        expiring.setAutoCommit(false);
        insert(expiring, "expiring");
        Connection withdrawn = transaction(true, "withdrawn");
        withdrawn.createStatement().execute("SET shareddb_transaction_replay = OFF");
        Connection unsafe = transaction(true, "unsafe");
        Rows.column(unsafe.createStatement(), "SELECT id FROM visits");
        Connection overtaken = transaction(true, "overtaken");
        Connection ordinary = transaction(true, "ordinary");
        cluster.switchover();

        entry.execute("CREATE TABLE shop.unrelated (id INT)");
        List.of(expiring, withdrawn, unsafe).forEach(connection -> assertRolledBack(commit(connection)));
        assertThat(read(ordinary, "name FROM entries", commit(ordinary))).containsExactly("ordinary");
        entry.execute("ALTER TABLE shop.orders COMMENT 'changed'");
        assertRolledBack(commit(overtaken));
    }

    @Test
    void switchoverKeepsTheInsertIdOfEachIdleSession() throws Exception {
        Map<Long, Statement> sessions = new HashMap<>();
        for (int i = 0; i < 60; i++) {
            Statement session = connect(cluster.node(i % 3), false).createStatement();
            session.execute("INSERT INTO orders VALUES ()");
            sessions.put(Rows.number(session, "SELECT LAST_INSERT_ID()"), session);
        }
        cluster.switchover();

        for (var session : sessions.entrySet()) {
            assertThat(Rows.number(session.getValue(), "SELECT LAST_INSERT_ID()"))
                    .isEqualTo(session.getKey());
        }
    }

    @Test
    void transactionWhoseReplayCannotStartIsRolledBack() throws Exception {
        leader.execute("CREATE USER doomed IDENTIFIED BY 'secret'", "GRANT ALL ON shop.* TO doomed");
        cluster.awaitApplied();
        Connection doomed = DriverManager.getConnection(
                "jdbc:mysql://" + entry.host() + ":" + entry.clientPort() + "/" + DATABASE, "doomed", "secret");
        connections.add(doomed);
        doomed.createStatement().execute("SET shareddb_transaction_replay = ON");
        doomed.setAutoCommit(false);
        insert(doomed, "doomed");
        leader.execute("ALTER USER doomed ACCOUNT LOCK");
        cluster.switchover();

        assertRolledBack(commit(doomed));
        assertThat(Rows.column(connect(entry, false).createStatement(), "SELECT name FROM entries"))
                .isEmpty();
    }

    @Override
    String countWaiting() {
        return "SELECT COUNT(*) FROM information_schema.processlist WHERE db = 'shop'"
                + " AND state = 'Waiting for backup lock' AND info = 'COMMIT'";
    }

    @Override
    String serverPrepared() {
        return "&useServerPrepStmts=true";
    }
}
