package io.shareddb.server.chaos;

import io.shareddb.junit.TestCluster;
import io.shareddb.server.chaos.ChaosFamily.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Runs the clients of the workloads, spread over the nodes. Each client reconnects to a random node periodically, and
 * whenever it loses its connection.
 */
final class Clients implements AutoCloseable {
    private static final Duration THINK_TIME = Duration.ofMillis(25);
    private static final Duration RECONNECT_DELAY = Duration.ofMillis(50);

    /** The maximum lifetime of a connection. Without it, all clients would end up on the node that fails least. */
    private static final Duration MAX_CONNECTION_AGE = Duration.ofSeconds(10);

    private final TestCluster cluster;
    private final String database;
    private final History history;
    private final Dialect dialect;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final List<Thread> threads = new ArrayList<>();

    Clients(TestCluster cluster, String database, History history, Dialect dialect) {
        this.cluster = cluster;
        this.database = database;
        this.history = history;
        this.dialect = dialect;
    }

    /** Starts {@code count} clients of {@code workload}. */
    void start(Workload workload, int count, Duration thinkTime) {
        for (int i = 0; i < count; i++) {
            int client = i;
            Thread thread =
                    new Thread(() -> run(workload, client, THINK_TIME.plus(thinkTime)), workload.name() + "-" + client);
            thread.start();
            threads.add(thread);
        }
    }

    private void run(Workload workload, int client, Duration thinkTime) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        int node = client % cluster.nodes().size();
        String options =
                dialect.driverOptions().get(client % dialect.driverOptions().size());
        try {
            while (stopped.getCount() > 0) {
                try (Connection connection = cluster.node(node).connect(database, options)) {
                    connection.createStatement().execute(dialect.limitLockWaits());
                    Workload.Session session = workload.session(client, node, connection);
                    long deadlineNanos = System.nanoTime() + random.nextLong(MAX_CONNECTION_AGE.toNanos());
                    while (stopped.getCount() > 0 && System.nanoTime() < deadlineNanos && session.step()) {
                        pause(thinkTime);
                    }
                } catch (SQLException e) {
                    // No request was pending, so the client tries another node.
                }
                node = random.nextInt(cluster.nodes().size());
                pause(RECONNECT_DELAY);
            }
        } catch (RuntimeException e) {
            history.recordViolation(
                    "the harness's client " + Thread.currentThread().getName() + " failed: " + e);
        }
    }

    private void pause(Duration duration) {
        try {
            boolean unused = stopped.await(duration.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops the clients and waits until each has finished its current step. */
    @Override
    public void close() {
        stopped.countDown();
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
