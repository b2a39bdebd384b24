package io.shareddb.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.internal.Poll;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Tags.POSTGRESQL)
@ExpectedLog(".") // The faults can cause any kind of error.
@Tag(Tags.FAULTS)
class PostgresContinuityIT extends ContinuityContract {
    private static final String NEXT_ID = "INSERT INTO orders (name) VALUES ('other') RETURNING xmin::text::bigint";

    PostgresContinuityIT() {
        super(new PostgresChaos());
    }

    @Override
    void prepare(Statement statement) throws SQLException {
        statement.execute("CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql"
                + " AS 'BEGIN LOCK gate IN ROW SHARE MODE; RETURN NULL; END'");
        for (String table : List.of("entries", "orders")) {
            statement.execute("CREATE CONSTRAINT TRIGGER pass AFTER INSERT ON " + table
                    + " INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION pass()");
        }
    }

    @Override
    Connection closeGate() throws SQLException {
        Connection locker = leader.connectEngine(DATABASE);
        locker.setAutoCommit(false);
        locker.createStatement().execute("LOCK gate IN EXCLUSIVE MODE");
        return locker;
    }

    @Test
    void transactionThatReusesTheIdOfALostOneIsNotTakenForIt() throws Exception {
        boolean reused = false;
        while (!reused) { // The engine keeps the ID in the rare case that a background process has logged it.
            chooseNodes();
            Connection plain = transaction(false, "lost");
            long id = Rows.number(plain.createStatement(), "SELECT pg_current_xact_id()::text::bigint");
            connections.add(closeGate());
            Future<?> commit = commit(plain);
            awaitWaiting(1);
            machines.network().cut(leader.index(), entry.index());
            machines.network().cut(third.index(), entry.index());
            killLeaderAndItsAnswers();
            leader.start();
            // No majority exists until that node is back, and a login waits for a leader only for a few seconds.
            Poll.until("a new leader", TIMEOUT, () -> leader.isLeader() || third.isLeader());
            try (Statement other = connect(third, false).createStatement()) {
                Poll.until("the new leader has passed the ID", TIMEOUT, () -> Rows.number(other, NEXT_ID) > id);
                reused = Rows.column(other, "SELECT pg_xact_status('" + id + "')")
                        .contains("committed");
            }
            machines.network().heal();
            assertRolledBack(commit);
            assertThat(Rows.column(plain.createStatement(), "SELECT name FROM entries"))
                    .isEmpty();
        }
    }

    @Test
    void writeOfAFunctionThatDynamicSqlHasJustCreatedIsTraced() throws Exception {
        Connection plain = connect(entry, false);
        Statement statement = plain.createStatement();
        statement.execute("CREATE FUNCTION run(text) RETURNS void LANGUAGE plpgsql AS 'BEGIN EXECUTE $1; END'");
        statement.execute("SELECT run(format('%s FUNCTION add() RETURNS void LANGUAGE sql AS %L', 'CRE' || 'ATE',"
                + " 'INSERT INTO entries VALUES (''added'')'))");
        plain.setAutoCommit(false);
        statement.execute("SELECT add()");

        assertThat(commitAndLoseTheAnswer(plain, 1)).containsExactly("added");
    }

    @Test
    void writeOfAFunctionThatARunningBlockHasCommittedIsTraced() throws Exception {
        Statement blocker = connect(leader, false).createStatement();
        blocker.execute("SELECT pg_advisory_lock(1) FROM gate");
        Statement migration = connect(leader, false).createStatement();
        var unused = clients.submit(() -> migration.execute("DO $$ BEGIN CREATE FUNCTION migrated() RETURNS void"
                + " LANGUAGE sql AS 'INSERT INTO entries VALUES (1)'; COMMIT; PERFORM pg_advisory_lock(1); END $$"));
        awaitWaiting(1);
        Connection plain = connect(entry, false);
        plain.setAutoCommit(false);
        plain.createStatement().execute("SELECT migrated()");

        assertThat(commitAndLoseTheAnswer(plain, 2)).containsExactly("1");
    }

    /** Returns the entries after the commit. {@code waiting} is the number of sessions that then wait for a lock. */
    private List<String> commitAndLoseTheAnswer(Connection plain, int waiting) throws Exception {
        Connection gate = closeGate();
        Future<?> commit = commit(plain);
        awaitWaiting(waiting);
        machines.network().cut(leader.index(), entry.index());
        gate.close();
        Poll.until("a quorum has the commit", TIMEOUT, () -> !stored(third, "name FROM entries")
                .isEmpty());
        killLeaderAndItsAnswers();
        return read(plain, "name FROM entries", commit);
    }

    @Override
    String countWaiting() {
        return "SELECT count(*) FROM pg_locks WHERE NOT granted";
    }

    @Override
    String serverPrepared() {
        return "&prepareThreshold=1";
    }
}
