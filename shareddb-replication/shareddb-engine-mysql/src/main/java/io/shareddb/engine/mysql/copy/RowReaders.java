package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * Reads tables in parallel over several connections whose consistent reads started at the same instant. Used by one
 * thread, which starts the reader threads.
 */
public final class RowReaders implements AutoCloseable {
    private static final int CONNECTION_COUNT = 4;

    private final List<BulkConnection> connections;

    private RowReaders(List<BulkConnection> connections) {
        this.connections = connections;
    }

    /**
     * Returns the statements that configure a session for reading a snapshot.
     *
     * @param flavorSettings further assignments of session variables, separated by commas
     */
    public static List<String> sessionSetup(String flavorSettings) {
        return List.of(
                "SET SESSION sql_log_bin=0, sql_mode='', time_zone='+00:00', net_write_timeout=3600,"
                        + " sql_quote_show_create=1, innodb_lock_wait_timeout=3600, " + flavorSettings,
                "SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ");
    }

    /** Opens the connections, each of which executes {@code setup} first. */
    public static RowReaders open(EngineAccess access, List<String> setup) throws IOException {
        RowReaders readers = new RowReaders(new ArrayList<>());
        try {
            for (int i = 0; i < CONNECTION_COUNT; i++) {
                readers.connections.add(connect(access, setup));
            }
            return readers;
        } catch (IOException | RuntimeException e) {
            readers.close();
            throw e;
        }
    }

    /** Opens one connection that reads values without character set conversion. */
    public static BulkConnection connect(EngineAccess access, List<String> setup) throws IOException {
        BulkConnection connection = BulkConnection.open(access);
        try {
            for (String sql : setup) {
                connection.execute(sql);
            }
            connection.execute("SET SESSION character_set_results=NULL");
            return connection;
        } catch (IOException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    public int count() {
        return connections.size();
    }

    /** Executes {@code sql} on each connection in turn. */
    public void execute(String sql) throws IOException {
        for (BulkConnection connection : connections) {
            connection.execute(sql);
        }
    }

    /** A query that is run on each connection. */
    @FunctionalInterface
    public interface Query<T> {
        T run(BulkConnection connection) throws IOException;
    }

    /**
     * Closes the connections whose result differs from that of the first connection.
     *
     * @return the result of the first connection
     */
    public <T> T retainConsistent(Query<T> query) throws IOException {
        T result = query.run(connections.get(0));
        for (BulkConnection connection : List.copyOf(connections.subList(1, connections.size()))) {
            if (!query.run(connection).equals(result)) {
                connections.remove(connection);
                connection.close();
            }
        }
        return result;
    }

    /** Reads one table. */
    @FunctionalInterface
    public interface TableReader {
        void read(BulkConnection connection, TableCopy table) throws IOException;
    }

    /**
     * Reads all tables, the largest first. After a failure, the connections are unusable.
     *
     * @param reader called concurrently on several threads
     */
    public void read(List<TableCopy> tables, TableReader reader) throws IOException {
        Queue<TableCopy> pending = new ArrayDeque<>(tables.stream()
                .sorted(Comparator.comparingLong(
                                (TableCopy table) -> table.size().bytes())
                        .reversed())
                .toList());
        ExecutorService executor =
                Executors.newFixedThreadPool(connections.size(), DaemonThreads.factory("copy-reader"));
        try {
            CompletionService<Boolean> completions = new ExecutorCompletionService<>(executor);
            for (BulkConnection connection : connections) {
                completions.submit(() -> {
                    for (TableCopy table = next(pending); table != null; table = next(pending)) {
                        reader.read(connection, table);
                    }
                    return true;
                });
            }
            Throwable failure = null;
            for (int i = 0; i < connections.size(); i++) {
                try {
                    completions.take().get();
                } catch (ExecutionException e) {
                    if (failure == null) {
                        failure = e.getCause();
                        close(); // Stops the other readers, so that they deliver no rows after the failure.
                    }
                }
            }
            if (failure != null) {
                throw propagate(failure);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            executor.shutdownNow();
        }
    }

    private static @Nullable TableCopy next(Queue<TableCopy> pending) {
        synchronized (pending) {
            return pending.poll();
        }
    }

    private static IOException propagate(Throwable failure) throws IOException {
        if (failure instanceof IOException io) {
            return io;
        }
        if (failure instanceof EngineException engine) {
            throw engine;
        }
        throw new EngineException("cannot read rows: " + FailureText.of(failure), failure);
    }

    @Override
    public void close() {
        connections.forEach(BulkConnection::close);
    }
}
