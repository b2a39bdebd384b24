package io.shareddb.node.admin;

import io.shareddb.engine.monitor.EngineStatus;

import io.shareddb.engine.mysql.flavor.ActivityDialect;
import io.shareddb.engine.monitor.ConnectionActivity;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.sql.DataSource;

/**
 * Queries this node's engine for its connections and status. Results are cached, so the load on the engine is
 * negligible. Thread-safe. Queries run on a background thread.
 */
public final class EngineMonitor implements AutoCloseable {
    private static final int QUERY_TIMEOUT_SECONDS = 2;

    private final ThreadPoolExecutor executor;
    private final CachedEngineQuery<Map<Long, ConnectionActivity>> connections;
    private final CachedEngineQuery<Map<String, Double>> status;

    /**
     * The engine to monitor.
     *
     * @param administration provides connections with the privilege to view all other connections
     */
    public record Source(DataSource administration, ActivityDialect dialect) {}

    /**
     * Creates a monitor.
     *
     * @param engine supplies the engine, or empty while it is not running
     */
    public EngineMonitor(Supplier<Optional<Source>> engine) {
        executor = new ThreadPoolExecutor(1, 1, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
            Thread created = new Thread(task, "engine-monitor");
            created.setDaemon(true);
            return created;
        });
        executor.allowCoreThreadTimeOut(true);
        connections = new CachedEngineQuery<>(
                engine, EngineMonitor::readConnections, Map.of(), Duration.ofMillis(500), executor);
        status = new CachedEngineQuery<>(engine, EngineMonitor::status, Map.of(), Duration.ofSeconds(5), executor);
    }

    /**
     * Returns the engine's connections by connection ID. The map is empty if the engine is not running or the query
     * fails.
     */
    public CompletableFuture<Map<Long, ConnectionActivity>> connectionActivity() {
        return connections.get();
    }

    /**
     * Returns selected values of {@code SHOW GLOBAL STATUS}, by lower-case name. Blocks for at most {@code timeout},
     * and returns the previous values if the engine takes longer.
     */
    Map<String, Double> status(Duration timeout) {
        return status.get()
                .completeOnTimeout(status.lastResult(), timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private static Map<Long, ConnectionActivity> readConnections(Source source, Connection connection)
            throws SQLException {
        Map<Long, ConnectionActivity> activityById = new HashMap<>();
        source.dialect().read(connection).forEach(activity -> activityById.put(activity.id(), activity));
        return activityById;
    }

    private static Map<String, Double> status(Source source, Connection connection) throws SQLException {
        Map<String, Double> values = new HashMap<>();
        try (Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(QUERY_TIMEOUT_SECONDS);
            String names = String.join("', '", EngineStatus.names());
            try (ResultSet rows =
                    statement.executeQuery("SHOW GLOBAL STATUS WHERE Variable_name IN ('" + names + "')")) {
                while (rows.next()) {
                    values.put(rows.getString(1).toLowerCase(Locale.ROOT), rows.getDouble(2));
                }
            }
        }
        return values;
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
