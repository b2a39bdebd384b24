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
        Connection gate = closeGate();
        Future<?> commit = commit(plain);
        awaitWaiting(1);
        machines.network().cut(leader.index(), entry.index());
        gate.close();
        Poll.until("a quorum has the commit", TIMEOUT, () -> !stored(third, "name FROM entries")
                .isEmpty());
        killLeaderAndItsAnswers();

        assertThat(read(plain, "name FROM entries", commit)).containsExactly("added");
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
