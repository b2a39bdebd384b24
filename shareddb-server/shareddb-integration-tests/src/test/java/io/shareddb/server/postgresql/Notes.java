package io.shareddb.server.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import io.shareddb.server.endtoend.RowWriters;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** The table {@code notes} in a test's database, whose rows show which commits have survived a fault. Thread-safe. */
record Notes(TestCluster cluster, String database) {
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Creates the table, and waits until every node has it. */
    static Notes create(TestCluster cluster, String database) throws SQLException {
        Notes notes = new Notes(cluster, database);
        notes.execute(cluster.leader(), "CREATE TABLE notes (id SERIAL PRIMARY KEY, note TEXT NOT NULL)");
        cluster.awaitApplied();
        return notes;
    }

    static String insert(String note) {
        return "INSERT INTO public.notes (note) VALUES ('" + note + "')";
    }

    void add(TestNode node, String note) throws SQLException {
        execute(node, insert(note));
    }

    /** Executes {@code statements} in one new session through {@code node}. */
    void execute(TestNode node, String... statements) throws SQLException {
        try (Connection connection = node.connect(database);
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** Starts an insert, and returns once its commit waits for the quorum in the leader's engine. */
    Future<Integer> addUnacknowledged(TestNode leader, Connection connection, String note) throws SQLException {
        FutureTask<Integer> insert =
                new FutureTask<>(() -> connection.createStatement().executeUpdate(insert(note)));
        new Thread(insert, "unacknowledged-insert").start();
        String waiting = "SELECT pid FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND query LIKE 'INSERT%notes%'";
        try (Connection monitor = leader.connectSuperuser(database);
                Statement statement = monitor.createStatement()) {
            Poll.until(
                    "the commit waits for the quorum",
                    TIMEOUT,
                    () -> !Engines.column(statement, waiting).isEmpty());
        }
        return insert;
    }

    /** Returns the notes in the order of their inserts, as a read-only session with that consistency sees them. */
    List<String> read(TestNode node, String consistency) throws SQLException {
        try (Connection connection = node.connect(
                database, "&options=--default_transaction_read_only=on%20--shareddb.consistency=" + consistency)) {
            return read(connection);
        }
    }

    static List<String> read(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return Engines.column(statement, "SELECT note FROM public.notes ORDER BY id");
        }
    }

    /** Asserts that all engines are equal, and that every node returns exactly {@code expected}. */
    void assertEverywhere(String... expected) throws SQLException {
        cluster.assertEnginesEqual();
        for (TestNode node : cluster.nodes()) {
            assertThat(read(node, "eventual")).as("the notes on %s", node).containsExactly(expected);
        }
    }

    /** Starts clients that write to a second table through all nodes, and waits for their first rows. */
    RowWriters startWriters() throws SQLException {
        execute(cluster.leader(), "CREATE TABLE written (id SERIAL PRIMARY KEY, writer INT, number INT)");
        RowWriters writers = RowWriters.start(
                cluster, database, "written", 2 * cluster.nodes().size());
        writers.awaitAcknowledged(100, TIMEOUT);
        return writers;
    }
}
