package io.shareddb.server.endtoend;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Clients of a database that is being migrated. Each row is attempted once, regardless of the outcome.
 *
 * <p>The clients first connect to the original server with their own account. After their first error they connect
 * through the nodes, and they move to the next node after each further error.
 */
final class PaymentWriters implements AutoCloseable {
    private static final int WRITERS = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final String originalUrl;
    private final List<String> proxyUrls;
    private final List<Thread> threads = new ArrayList<>();
    private final Set<String> acknowledged = new ConcurrentSkipListSet<>();
    private final AtomicInteger proxiedWrites = new AtomicInteger();
    private final CountDownLatch stopped = new CountDownLatch(1);

    private PaymentWriters(String originalUrl, List<String> proxyUrls) {
        this.originalUrl = originalUrl;
        this.proxyUrls = proxyUrls;
    }

    /**
     * Starts the clients.
     *
     * @param proxies the JDBC URLs at which the nodes will listen
     */
    static PaymentWriters start(ExternalServer original, List<String> proxies) {
        PaymentWriters payments = new PaymentWriters(original.url(), proxies);
        for (int i = 0; i < WRITERS; i++) {
            int writer = i;
            Thread thread = new Thread(() -> payments.write(writer), "payments-" + i);
            thread.start();
            payments.threads.add(thread);
        }
        return payments;
    }

    private void write(int writer) {
        int number = 0;
        int attempt = 0;
        while (stopped.getCount() > 0) {
            boolean direct = attempt == 0;
            String url = direct ? originalUrl : proxyUrls.get((writer + attempt) % proxyUrls.size());
            attempt++;
            try (Connection connection = DriverManager.getConnection(
                            url, direct ? "app" : "root", direct ? "app" : TestCluster.DEFAULT_PASSWORD);
                    Statement statement = connection.createStatement()) {
                while (stopped.getCount() > 0) {
                    String row = writer + ", " + number++;
                    statement.execute("INSERT INTO rental.payment (writer, number) VALUES (" + row + ")");
                    acknowledged.add(row);
                    if (!direct) {
                        proxiedWrites.incrementAndGet();
                    }
                    pause(2);
                }
            } catch (SQLException e) {
                pause(20);
            }
        }
    }

    private void pause(int millis) {
        try {
            var _ = stopped.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    int proxiedWrites() {
        return proxiedWrites.get();
    }

    void awaitAcknowledged(int count) {
        int target = acknowledged.size() + count;
        Poll.until(
                () -> target + " payments are acknowledged; so far: " + acknowledged.size(),
                TIMEOUT,
                () -> acknowledged.size() >= target);
    }

    /** Returns the acknowledged rows that are missing on {@code node}. */
    Set<String> missingRows(TestNode node) throws SQLException {
        Set<String> missing = new HashSet<>(acknowledged);
        try (Connection connection = node.connect("");
                Statement statement = connection.createStatement()) {
            Engines.column(statement, "SELECT CONCAT(writer, ', ', number) FROM rental.payment")
                    .forEach(missing::remove);
        }
        return missing;
    }

    /** Stops the clients and waits until they have finished. */
    void stop() {
        stopped.countDown();
        Poll.until("the clients stop", TIMEOUT, () -> threads.stream().noneMatch(Thread::isAlive));
    }

    @Override
    public void close() {
        stop();
    }
}
