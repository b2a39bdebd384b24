package io.shareddb.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
    void writeThatNoNameRevealsIsNeitherRepeatedNorReportedAsRolledBack() throws Exception {
        Statement single = connect(entry, false).createStatement();
        single.execute("""
                CREATE FUNCTION step(int, int) RETURNS int STRICT LANGUAGE sql
                    AS 'INSERT INTO entries VALUES ($2) RETURNING 0';
                CREATE AGGREGATE unseen(int)
                    (SFUNC = int4pl, STYPE = int, MSFUNC = step, MINVFUNC = int4mi, MSTYPE = int, MINITCOND = 0)""");
        Connection block = connect(entry, false);
        block.setAutoCommit(false);
        block.createStatement().execute("SELECT unseen(1) OVER (ROWS 1 PRECEDING)");
        Connection gate = closeGate();
        Future<?> commit = commit(block);
        Future<?> query = clients.submit(() -> single.execute("SELECT unseen(2) OVER (ROWS 1 PRECEDING)"));
        awaitWaiting(2);
        machines.network().cut(leader.index(), entry.index());
        gate.close();
        Poll.until(
                "a quorum has the commits",
                TIMEOUT,
                () -> stored(third, "name FROM entries").size() == 2);
        killLeaderAndItsAnswers();

        assertThatThrownBy(() -> await(query)).hasMessageContaining("the outcome is unknown");
        assertThat(read(block, "name FROM entries", commit)).containsExactlyInAnyOrder("1", "2");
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
