package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.snapshot.ProgressMeter;
import io.shareddb.engine.snapshot.SnapshotFormatException;
import io.shareddb.engine.snapshot.SnapshotFrame;
import io.shareddb.log.io.DaemonThreads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Loads several tables concurrently, each with its own thread and connection. One thread supplies the frames. */
final class ParallelTableLoader implements AutoCloseable {
    private static final int MAX_TABLES = 8;
    private static final long POLL_MILLIS = 100;

    private final EngineAccess access;
    private final LoadDialect dialect;
    private final ProgressMeter meter;
    private final Map<Integer, TableLoad> openLoads = new HashMap<>();
    private final Semaphore permits = new Semaphore(MAX_TABLES);
    private final Set<BulkConnection> connections = ConcurrentHashMap.newKeySet();
    private final ExecutorService executor = Executors.newCachedThreadPool(DaemonThreads.factory("copy-loader"));
    private volatile @Nullable Throwable failure;

    ParallelTableLoader(EngineAccess access, LoadDialect dialect, ProgressMeter meter) {
        this.access = access;
        this.dialect = dialect;
        this.meter = meter;
    }

    /** Starts the load of a table. Blocks while the maximum number of tables is being loaded. */
    void begin(SnapshotFrame.Table table) throws IOException {
        if (openLoads.size() >= MAX_TABLES) { // More open tables would deadlock.
            throw new SnapshotFormatException(
                    "snapshot has more than " + MAX_TABLES + " tables open at once; rejected table: " + table.name());
        }
        waitFor(() -> permits.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS));
        TableLoad load = new TableLoad(table, dialect.settings().statementBytes(), meter);
        meter.beginTable(table.id(), table.size());
        openLoads.put(table.id(), load);
        executor.execute(() -> {
            try {
                run(table, load);
                meter.endTable(table.id());
            } catch (IOException | RuntimeException | Error e) { // An unrecorded Error would pass for a loaded table.
                if (failure == null && !load.cancelled()) {
                    failure = e;
                }
            } finally {
                permits.release();
            }
        });
    }

    private void run(SnapshotFrame.Table table, TableLoad load) throws IOException {
        List<String> tableSetup = dialect.beforeRows(table);
        if (!load.awaitRows() && tableSetup.isEmpty()) {
            return;
        }
        try (BulkConnection connection = BulkConnection.open(access)) {
            connections.add(connection);
            connection.execute(dialect.settings().rowSessionSetup());
            for (String sql : tableSetup) {
                connection.execute(sql);
            }
            load.run(connection);
            connection.execute("COMMIT");
            connections.remove(connection);
        }
    }

    /** Enqueues a chunk of rows. Blocks while the table's queue is full. */
    void rows(SnapshotFrame.Rows rows) throws IOException {
        TableLoad load = findLoad(rows.table());
        waitFor(() -> load.offer(rows, POLL_MILLIS));
    }

    /** Marks the end of a table's rows. */
    void end(SnapshotFrame.TableEnd end) throws IOException {
        TableLoad load = findLoad(end.table());
        waitFor(() -> load.offerEnd(end.rows(), POLL_MILLIS));
        openLoads.remove(end.table());
    }

    private TableLoad findLoad(int table) throws SnapshotFormatException {
        TableLoad load = openLoads.get(table);
        if (load == null) {
            throw new SnapshotFormatException("snapshot has rows of table " + table + ", which is not open");
        }
        return load;
    }

    /** Waits until all supplied rows are loaded. */
    void await() throws IOException {
        if (!openLoads.isEmpty()) {
            throw new SnapshotFormatException("snapshot continues before the end of "
                    + openLoads.values().iterator().next().name());
        }
        waitFor(() -> permits.tryAcquire(MAX_TABLES, POLL_MILLIS, TimeUnit.MILLISECONDS));
        permits.release(MAX_TABLES);
    }

    /** Cancels all open loads and waits for their threads. */
    void cancelAll() throws IOException {
        openLoads.values().forEach(TableLoad::cancel);
        openLoads.clear();
        await();
    }

    private interface Attempt {
        boolean succeeds() throws InterruptedException;
    }

    private void waitFor(Attempt attempt) throws IOException {
        try {
            boolean done = false;
            while (!done) {
                throwIfFailed();
                done = attempt.succeeds();
            }
            throwIfFailed();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            InterruptedIOException interrupted = new InterruptedIOException("the load was aborted");
            interrupted.initCause(e);
            throw interrupted;
        }
    }

    /** Throws the failure of a table load, if any. The cause is either a malformed snapshot or the local engine. */
    private void throwIfFailed() throws SnapshotFormatException {
        Throwable failed = failure;
        if (failed instanceof SnapshotFormatException) {
            throw new SnapshotFormatException(String.valueOf(failed.getMessage()), failed);
        }
        if (failed != null) {
            throw new EngineException(String.valueOf(failed.getMessage()), failed);
        }
    }

    /** Aborts all running loads. */
    @Override
    public void close() {
        executor.shutdownNow();
        connections.forEach(BulkConnection::abort);
    }
}
