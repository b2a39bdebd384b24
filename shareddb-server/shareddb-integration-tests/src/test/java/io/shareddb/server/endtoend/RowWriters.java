package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Clients that insert rows through all nodes and record the outcome of each insert. Each row is attempted once,
 * regardless of the outcome. A client that loses its connection continues on the next node.
 *
 * <p>The clients run at full speed while the test waits for acknowledged rows, and for one more second, during which
 * the test injects its fault. Otherwise they pause between rows, so that they do not starve a restarting node.
 */
public final class RowWriters implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration FULL_SPEED_PERIOD = Duration.ofSeconds(1);
    private static final Duration SWITCHOVER_RETRY_DELAY = Duration.ofSeconds(10); // A busy leader may refuse.

    /** The identity of a row. */
    record Row(int writer, int number) {}

    /** An acknowledged row, with the {@link System#nanoTime} of its request and of its response. */
    record Acknowledged(Row row, long sentNanos, long acknowledgedNanos) {}

    private final TestCluster cluster;
    private final String database;
    private final String table;
    private final List<Thread> threads = new ArrayList<>();
    private final List<Acknowledged> acknowledged = new ArrayList<>(); // Guarded by itself.
    private final Map<Row, String> rolledBack = new HashMap<>(); // Guarded by itself.
    private final Map<Row, String> unknown = new HashMap<>(); // Guarded by itself.
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final AtomicInteger reconnects = new AtomicInteger();
    private volatile boolean terminable;
    private volatile long fullSpeedUntilNanos = System.nanoTime();

    private RowWriters(TestCluster cluster, String database, String table) {
        this.cluster = cluster;
        this.database = database;
        this.table = table;
    }

    /** Creates {@code table} and starts {@code count} clients, spread over the nodes. */
    static RowWriters start(TestCluster cluster, String table, int count) throws SQLException {
        try (Connection connection = cluster.leader().connect("");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE IF NOT EXISTS load_test");
            statement.execute("CREATE TABLE load_test." + table
                    + " (id BIGINT AUTO_INCREMENT PRIMARY KEY, writer INT NOT NULL, number INT NOT NULL,"
                    + " at TIMESTAMP(6) NOT NULL DEFAULT CURRENT_TIMESTAMP(6), KEY (writer, number))");
        }
        return start(cluster, "load_test", table, count);
    }

    /** Starts {@code count} clients on an existing table with the integer columns {@code writer} and {@code number}. */
    public static RowWriters start(TestCluster cluster, String database, String table, int count) {
        RowWriters writers = new RowWriters(cluster, database, table);
        for (int i = 0; i < count; i++) {
            int writer = i;
            Thread thread = new Thread(() -> writers.write(writer), "writer-" + i);
            thread.start();
            writers.threads.add(thread);
        }
        return writers;
    }

    private void write(int writer) {
        int node = writer % cluster.nodes().size();
        int number = 0;
        while (stopped.getCount() > 0) {
            try (Connection connection = cluster.node(node).connect(database);
                    PreparedStatement insert =
                            connection.prepareStatement("INSERT INTO " + table + " (writer, number) VALUES (?, ?)")) {
                while (stopped.getCount() > 0 && insert(insert, new Row(writer, number))) {
                    number++;
                    if (System.nanoTime() - fullSpeedUntilNanos > 0) {
                        pause();
                    }
                }
                number++;
            } catch (SQLException e) {
                // The connection failed before any insert was sent. Try the next node.
            }
            reconnects.incrementAndGet();
            node = (node + 1) % cluster.nodes().size();
            pause();
        }
    }

    /**
     * Inserts a row and records the outcome.
     *
     * @return whether the connection is still usable
     */
    private boolean insert(PreparedStatement insert, Row row) {
        long sentNanos = System.nanoTime();
        try {
            insert.setInt(1, row.writer());
            insert.setInt(2, row.number());
            insert.executeUpdate();
            synchronized (acknowledged) {
                acknowledged.add(new Acknowledged(row, sentNanos, System.nanoTime()));
            }
            return true;
        } catch (SQLException e) {
            boolean connectionLost = e.getSQLState() == null
                    || e.getSQLState().startsWith("08")
                    || (terminable && e.getSQLState().equals("57P01"));
            Map<Row, String> outcome = connectionLost ? unknown : rolledBack;
            synchronized (outcome) {
                outcome.put(row, e.getErrorCode() + " (" + e.getSQLState() + ") " + e.getMessage());
            }
            pause();
            return !connectionLost;
        }
    }

    private void pause() {
        try {
            var _ = stopped.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    int acknowledgedCount() {
        synchronized (acknowledged) {
            return acknowledged.size();
        }
    }

    String database() {
        return database;
    }

    Optional<Row> lastAcknowledged() {
        synchronized (acknowledged) {
            return acknowledged.isEmpty()
                    ? Optional.empty()
                    : Optional.of(acknowledged.get(acknowledged.size() - 1).row());
        }
    }

    /** Returns whether a query with the comment {@code hint}, which may be empty, finds {@code row}. */
    boolean exists(Connection connection, String hint, Row row) throws SQLException {
        String sql = "SELECT %s 1 FROM %s WHERE writer = ? AND number = ?".formatted(hint, table);
        try (PreparedStatement select = connection.prepareStatement(sql)) {
            select.setInt(1, row.writer());
            select.setInt(2, row.number());
            try (ResultSet rows = select.executeQuery()) {
                return rows.next();
            }
        }
    }

    /** Waits until {@code count} more rows have been acknowledged. */
    public void awaitAcknowledged(int count, Duration timeout) {
        int target = acknowledgedCount() + count;
        Poll.until(() -> target + " rows acknowledged; " + this, timeout, () -> {
            fullSpeedUntilNanos = System.nanoTime() + FULL_SPEED_PERIOD.toNanos();
            return acknowledgedCount() >= target;
        });
    }

    /**
     * Waits until a row that was sent after {@code sinceNanos} is acknowledged, and returns the time from
     * {@code sinceNanos} to the first such acknowledgement.
     */
    Duration awaitWriteAfter(long sinceNanos, Duration timeout) {
        Poll.until(
                () -> "a write after the failure; " + this,
                timeout,
                () -> firstAcknowledgementAfter(sinceNanos).isPresent());
        return Duration.ofNanos(firstAcknowledgementAfter(sinceNanos).orElseThrow() - sinceNanos);
    }

    private OptionalLong firstAcknowledgementAfter(long sinceNanos) {
        synchronized (acknowledged) {
            return acknowledged.stream()
                    .filter(row -> row.sentNanos() - sinceNanos > 0)
                    .mapToLong(Acknowledged::acknowledgedNanos)
                    .min();
        }
    }

    /** Transfers leadership while the clients write. {@link TestCluster#switchover} needs a pause of all writes. */
    void switchOver(TestNode successor, Duration timeout) {
        AtomicLong nextRequestNanos = new AtomicLong(System.nanoTime());
        Poll.until(() -> successor + " leads; " + cluster.describe(), timeout, () -> {
            if (!successor.isLeader() && System.nanoTime() - nextRequestNanos.get() >= 0) {
                nextRequestNanos.set(System.nanoTime() + SWITCHOVER_RETRY_DELAY.toNanos());
                cluster.leader().send("POST", "/v1/cluster/switchover", "{\"to\":\"" + successor.name() + "\"}");
            }
            return successor.isLeader();
        });
        cluster.awaitReady();
    }

    /** Returns the highest latency of the inserts that were acknowledged after {@code sinceNanos}. */
    Duration maxLatencySince(long sinceNanos) {
        synchronized (acknowledged) {
            return Duration.ofNanos(acknowledged.stream()
                    .filter(row -> row.acknowledgedNanos() - sinceNanos > 0)
                    .mapToLong(row -> row.acknowledgedNanos() - row.sentNanos())
                    .max()
                    .orElse(0));
        }
    }

    /** Takes the error of {@code pg_terminate_backend} for an unknown outcome, which it is on a plain server too. */
    public void expectTermination() {
        terminable = true;
    }

    /** Returns the number of inserts that were not acknowledged. */
    public int failureCount() {
        return rolledBack.size() + unknown.size();
    }

    /** Returns the errors of the clients that started on a node other than {@code node}. */
    Map<Row, String> failuresOnOtherNodes(int node) {
        Map<Row, String> failures = new HashMap<>(rolledBack);
        failures.putAll(unknown);
        failures.keySet().removeIf(row -> row.writer() % cluster.nodes().size() == node);
        return failures;
    }

    /** Stops the clients and waits until each has finished its current insert. */
    void stop() throws InterruptedException {
        stopped.countDown();
        for (Thread thread : threads) {
            thread.join();
        }
    }

    /**
     * Asserts that the rows that {@code connection} reads match the outcomes reported to the clients. Call
     * {@link #stop} first.
     */
    void assertOutcomesMatch(Connection connection) throws SQLException {
        connection.setCatalog(database);
        Map<Row, Integer> found = new HashMap<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT writer, number FROM " + table)) {
            while (rows.next()) {
                found.merge(new Row(rows.getInt(1), rows.getInt(2)), 1, Integer::sum);
            }
        }
        Set<Row> missing = new HashSet<>();
        acknowledged.forEach(acknowledgement -> missing.add(acknowledgement.row()));
        missing.removeAll(found.keySet());
        assertThat(missing).as("acknowledged rows that are missing; %s", this).isEmpty();
        assertThat(found)
                .as("duplicated rows; %s", this)
                .allSatisfy((row, count) -> assertThat(count).as("%s", row).isEqualTo(1));
        Map<Row, String> unexpected = new HashMap<>(rolledBack);
        unexpected.keySet().retainAll(found.keySet());
        assertThat(unexpected)
                .as("rows that exist although they were reported as rolled back")
                .isEmpty();
    }

    @Override
    public String toString() {
        return "acknowledged " + acknowledgedCount() + ", rolled back " + rolledBack.size() + sample(rolledBack)
                + ", unknown " + unknown.size() + sample(unknown) + ", reconnects " + reconnects;
    }

    private static String sample(Map<Row, String> outcomes) {
        synchronized (outcomes) {
            @Nullable String example = outcomes.values().stream().findFirst().orElse(null);
            return example == null ? "" : " (such as: " + example + ")";
        }
    }

    @Override
    public void close() {
        try {
            stop();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops the clients, and asserts that all engines are equal and match the outcomes reported to the clients. */
    public void stopAndVerify() throws InterruptedException, SQLException {
        stop();
        cluster.assertEnginesEqual();
        for (TestNode node : cluster.nodes()) {
            try (Connection connection = node.connectEngine(database)) {
                assertOutcomesMatch(connection);
            }
        }
    }
}
