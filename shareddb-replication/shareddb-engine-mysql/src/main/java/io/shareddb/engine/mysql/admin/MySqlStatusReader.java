package io.shareddb.engine.mysql.admin;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.monitor.ConnectionActivity;
import io.shareddb.engine.monitor.EngineMetric;
import io.shareddb.engine.monitor.StatusReader;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the state of a MariaDB or MySQL server on the operator's connections. Thread-safe. */
public record MySqlStatusReader(MySqlProcess process) implements StatusReader {
    private static final Logger log = LoggerFactory.getLogger(MySqlStatusReader.class);
    private static final int QUERY_TIMEOUT_SECONDS = 2;
    private static final int NETWORK_TIMEOUT_MILLIS = 5_000;
    private static final List<String> VARIABLES = List.of(
            "character_set_server",
            "collation_server",
            "innodb_buffer_pool_size",
            "lower_case_table_names",
            "max_allowed_packet",
            "max_connections",
            "replica_parallel_workers",
            "slave_parallel_threads",
            "sql_mode",
            "time_zone",
            "transaction_isolation",
            "tx_isolation",
            "version");

    private interface Query<K, V> {
        Map<K, V> run(Connection connection) throws SQLException;
    }

    @Override
    public Map<Long, ConnectionActivity> connections() {
        return read(connection -> {
            Map<Long, ConnectionActivity> byId = new HashMap<>();
            process.flavor().activity().read(connection).forEach(activity -> byId.put(activity.id(), activity));
            return byId;
        });
    }

    @Override
    public Map<EngineMetric, Double> metrics() {
        List<String> names = Arrays.stream(EngineMetric.values())
                .map(MySqlStatusReader::statusVariable)
                .toList();
        Map<String, String> status = show("STATUS", names);
        Map<EngineMetric, Double> values = new EnumMap<>(EngineMetric.class);
        for (EngineMetric metric : EngineMetric.values()) {
            String value = status.get(statusVariable(metric));
            if (value != null) {
                double factor = metric == EngineMetric.ROW_LOCK_TIME ? 1e-3 : 1; // The engine counts milliseconds.
                values.put(metric, Double.parseDouble(value) * factor);
            }
        }
        return values;
    }

    private static String statusVariable(EngineMetric metric) {
        return switch (metric) {
            case UPTIME -> "Uptime";
            case CONNECTIONS -> "Threads_connected";
            case RUNNING_CONNECTIONS -> "Threads_running";
            case STATEMENTS -> "Questions";
            case BYTES_RECEIVED -> "Bytes_received";
            case BYTES_SENT -> "Bytes_sent";
            case TEMPORARY_DISK_TABLES -> "Created_tmp_disk_tables";
            case CURRENT_ROW_LOCK_WAITS -> "Innodb_row_lock_current_waits";
            case ROW_LOCK_WAITS -> "Innodb_row_lock_waits";
            case ROW_LOCK_TIME -> "Innodb_row_lock_time";
            case BUFFER_POOL_REQUESTS -> "Innodb_buffer_pool_read_requests";
            case BUFFER_POOL_MISSES -> "Innodb_buffer_pool_reads";
            case ROWS_READ -> "Innodb_rows_read";
            case FSYNCS -> "Innodb_data_fsyncs";
            case SLOT_WAL, LOST_SLOTS -> "";
        };
    }

    @Override
    public Map<String, String> variables() {
        return show("VARIABLES", VARIABLES);
    }

    /** Returns the named rows of {@code SHOW GLOBAL kind}, in a map that ignores the case of names. */
    private Map<String, String> show(String kind, List<String> names) {
        String sql = "SHOW GLOBAL " + kind + " WHERE Variable_name IN ('" + String.join("', '", names) + "')";
        return read(connection -> {
            Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            try (Statement statement = connection.createStatement()) {
                statement.setQueryTimeout(QUERY_TIMEOUT_SECONDS);
                try (ResultSet rows = statement.executeQuery(sql)) {
                    while (rows.next()) {
                        values.put(rows.getString(1), rows.getString(2));
                    }
                }
            }
            return values;
        });
    }

    private <K, V> Map<K, V> read(Query<K, V> query) {
        if (!process.isAlive()) {
            return Map.of();
        }
        try (Connection connection = process.access().administration().getConnection()) {
            connection.setNetworkTimeout(Runnable::run, NETWORK_TIMEOUT_MILLIS);
            return query.run(connection);
        } catch (SQLException | EngineException e) {
            log.debug("cannot read the engine's status: {}", e.toString());
            return Map.of();
        }
    }
}
