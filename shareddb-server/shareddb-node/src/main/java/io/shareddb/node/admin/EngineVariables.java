package io.shareddb.node.admin;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the engine variables that should match on all nodes or that explain the engine's performance. Thread-safe.
 *
 * @param engine supplies this node's engine, or empty while it is not running
 */
public record EngineVariables(Supplier<Optional<DataSource>> engine) {
    private static final Logger log = LoggerFactory.getLogger(EngineVariables.class);
    private static final int QUERY_TIMEOUT_SECONDS = 2;
    private static final List<String> NAMES = List.of(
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

    /** Returns the variables by name, or an empty map if the engine does not respond. */
    public Map<String, String> read() {
        Map<String, String> variables = new TreeMap<>();
        Optional<DataSource> dataSource = engine.get();
        if (dataSource.isEmpty()) {
            return variables;
        }
        String names = NAMES.stream().map(name -> "'" + name + "'").collect(Collectors.joining(","));
        try (Connection connection = dataSource.get().getConnection();
                Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(QUERY_TIMEOUT_SECONDS);
            try (ResultSet rows =
                    statement.executeQuery("SHOW GLOBAL VARIABLES WHERE variable_name IN (" + names + ")")) {
                while (rows.next()) {
                    variables.put(rows.getString(1), rows.getString(2));
                }
            }
        } catch (SQLException e) {
            log.debug("the engine does not tell its variables: {}", e.toString());
        }
        return variables;
    }
}
