package io.shareddb.node.admin;

import io.shareddb.engine.mysql.flavor.ActivityDialect;
import io.shareddb.engine.mysql.flavor.ConnectionActivity;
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
    private static final int LIMIT_SECONDS = 2;

    private final ThreadPoolExecutor thread;
    private final EngineQuestion<Map<Long, ConnectionActivity>> connections;
    private final EngineQuestion<Map<String, Double>> status;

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
        thread = new ThreadPoolExecutor(1, 1, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
            Thread created = new Thread(task, "engine-monitor");
            created.setDaemon(true);
            return created;
        });
        thread.allowCoreThreadTimeOut(true);
        connections =
                new EngineQuestion<>(engine, EngineMonitor::connections, Map.of(), Duration.ofMillis(500), thread);
        status = new EngineQuestion<>(engine, EngineMonitor::status, Map.of(), Duration.ofSeconds(5), thread);
    }

    /**
     * Returns the engine's connections by connection ID. The map is empty if the engine is not running or the query
     * fails.
     */
    public CompletableFuture<Map<Long, ConnectionActivity>> now() {
        return connections.now();
    }

    /**
     * Returns selected values of {@code SHOW GLOBAL STATUS}, by lower-case name. Blocks for at most {@code limit}, and
     * returns the previous values if the engine takes longer.
     */
    Map<String, Double> status(Duration limit) {
        return status.now()
                .completeOnTimeout(status.last(), limit.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private static Map<Long, ConnectionActivity> connections(Source source, Connection connection) throws SQLException {
        Map<Long, ConnectionActivity> found = new HashMap<>();
        source.dialect().read(connection).forEach(activity -> found.put(activity.id(), activity));
        return found;
    }

    private static Map<String, Double> status(Source source, Connection connection) throws SQLException {
        Map<String, Double> values = new HashMap<>();
        try (Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(LIMIT_SECONDS);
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
        thread.shutdownNow();
    }
}
