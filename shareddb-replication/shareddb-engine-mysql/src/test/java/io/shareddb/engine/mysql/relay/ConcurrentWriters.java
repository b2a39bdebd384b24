package io.shareddb.engine.mysql.relay;

import io.shareddb.engine.mysql.TestEngine;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs sessions that insert, update and delete rows by their column {@code n}, until {@link #close} is called. */
final class ConcurrentWriters implements AutoCloseable {
    private static final int WRITERS = 2;
    private static final int DISTINCT_VALUES = 40;

    private final List<CompletableFuture<Void>> writers = new ArrayList<>();
    private final AtomicInteger attempts = new AtomicInteger();
    private volatile boolean closed;

    ConcurrentWriters(TestEngine engine, String table) {
        for (int i = 0; i < WRITERS; i++) {
            Random random = new Random(i);
            writers.add(CompletableFuture.runAsync(
                    () -> write(engine, table, random), task -> new Thread(task, "writer").start()));
        }
    }

    /** Waits until several more transactions have run. */
    void awaitProgress() {
        int target = attempts.get() + 4 * WRITERS;
        TestEngine.await("writers", () -> attempts.get() >= target);
    }

    private void write(TestEngine engine, String table, Random random) {
        try (Connection session = engine.connectAsClient()) {
            while (!closed) {
                String where = " WHERE n = " + random.nextInt(DISTINCT_VALUES) + " LIMIT 1";
                String change = switch (random.nextInt(4)) {
                    case 0 -> "UPDATE " + table + " SET n = n + 1" + where;
                    case 1 -> "DELETE FROM " + table + where;
                    default -> "INSERT INTO " + table + " (n) VALUES (" + random.nextInt(DISTINCT_VALUES) + ")";
                };
                try {
                    ReplicationFixture.run(session, "BEGIN", change, random.nextInt(8) == 0 ? "ROLLBACK" : "COMMIT");
                } catch (SQLException duplicateOrDeadlock) {
                    ReplicationFixture.run(session, "ROLLBACK");
                }
                attempts.incrementAndGet();
            }
        } catch (SQLException e) {
            throw new IllegalStateException("a writer has lost its connection", e);
        }
    }

    @Override
    public void close() {
        closed = true;
        writers.forEach(CompletableFuture::join);
    }
}
