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

    /** A read with the marker comment that any node may execute. */
    public static final String READ = "SELECT SLEEP(20) " + COMMENT;

    private static final Duration LOOK = Duration.ofMillis(20);
    private static final String QUESTION = "SELECT COUNT(*) FROM information_schema.processlist" + " WHERE info LIKE '%"
            + COMMENT + "%' AND id <> CONNECTION_ID() AND command IN ('Query', 'Execute')";

    private final CountDownLatch over = new CountDownLatch(1);
    private final AtomicInteger endings = new AtomicInteger();

    private FatalStatement() {}

    /** Polls the engines of {@code nodes} until the returned instance is closed. */
    public static FatalStatement watch(List<TestNode> nodes) {
        FatalStatement watch = new FatalStatement();
        for (TestNode node : nodes) {
            Thread thread = new Thread(() -> watch.look(node), "fatal-statement");
            thread.setDaemon(true);
            thread.start();
        }
        return watch;
    }

    /** Returns the number of engines that this instance has crashed. */
    public int endings() {
        return endings.get();
    }

    private void look(TestNode node) {
        while (!isOver()) {
            try (Connection connection = node.connectEngine();
                    Statement statement = connection.createStatement()) {
                while (!isOver()) {
                    if (executes(statement)) {
                        endings.incrementAndGet();
                        Processes.crash(node.enginePid());
                        break;
                    }
                }
            } catch (Exception e) {
                // // The engine is down. Retry until it has restarted.
            }
        }
    }

    private static boolean executes(Statement statement) throws Exception {
        try (ResultSet count = statement.executeQuery(QUESTION)) {
            return count.next() && count.getInt(1) > 0;
        }
    }

    private boolean isOver() {
        try {
            return over.await(LOOK.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    @Override
    public void close() {
        over.countDown();
    }
}
