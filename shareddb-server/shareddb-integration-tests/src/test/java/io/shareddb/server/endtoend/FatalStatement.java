package io.shareddb.server.endtoend;

import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Processes;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Crashes any engine that executes a statement with a marker comment, which simulates a bug that all engines share. */
public final class FatalStatement implements AutoCloseable {
    /** The marker comment. The statement that contains it must run long enough to be detected. */
    public static final String COMMENT = "/* ends its engine */";

    /** A read with the marker comment. It outlasts the engine's crash handler, which is slow on a busy machine. */
    public static final String READ = "SELECT SLEEP(50) " + COMMENT;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final String COUNT_QUERY = "SELECT COUNT(*) FROM information_schema.processlist"
            + " WHERE info LIKE '%" + COMMENT + "%' AND id <> CONNECTION_ID() AND command IN ('Query', 'Execute')";

    private final CountDownLatch closed = new CountDownLatch(1);
    private final AtomicInteger crashCount = new AtomicInteger();

    private FatalStatement() {}

    /** Polls the engines of {@code nodes} until the returned instance is closed. */
    public static FatalStatement watch(List<TestNode> nodes) {
        FatalStatement watcher = new FatalStatement();
        for (TestNode node : nodes) {
            Thread thread = new Thread(() -> watcher.poll(node), "fatal-statement");
            thread.setDaemon(true);
            thread.start();
        }
        return watcher;
    }

    /** Returns the number of engines that this instance has crashed. */
    public int crashCount() {
        return crashCount.get();
    }

    private void poll(TestNode node) {
        while (!awaitClosed()) {
            try (Connection connection = node.connectEngine();
                    Statement statement = connection.createStatement()) {
                while (!awaitClosed()) {
                    if (isMarkedStatementRunning(statement)) {
                        crashCount.incrementAndGet();
                        Processes.crash(node.enginePid());
                        break;
                    }
                }
            } catch (Exception e) {
                // The engine is down. Retry until it has restarted.
            }
        }
    }

    private static boolean isMarkedStatementRunning(Statement statement) throws Exception {
        try (ResultSet count = statement.executeQuery(COUNT_QUERY)) {
            return count.next() && count.getInt(1) > 0;
        }
    }

    private boolean awaitClosed() {
        try {
            return closed.await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
