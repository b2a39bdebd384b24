package io.shareddb.engine.mysql.admin;

import io.shareddb.engine.mysql.admin.VariableTable.Row;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.sql.DdlSetting;
import io.shareddb.engine.mysql.variables.Assignments;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The table with the cluster's values of dynamic variables, and its use in replays outside the cluster. The table is
 * replicated and included in snapshots. {@link VariableSync} connects it with a node's engine. Stateless.
 */
public final class GlobalVariables {
    private static final Logger log = LoggerFactory.getLogger(GlobalVariables.class);

    /** The name of the table in the {@code mysql} database. */
    public static final String TABLE_NAME = "shareddb_variables";

    static final String TABLE = "mysql." + TABLE_NAME;

    /** The variables with which an engine computes generated columns. */
    public static final Set<String> COMPUTING = Set.of(
            "time_zone",
            "div_precision_increment",
            "default_week_format",
            "default_regex_flags",
            "block_encryption_mode",
            "lc_time_names");

    /** The variables that affect the data that an applier writes. The binlog does not record them for every event. */
    static final Set<String> REPLAYED = Stream.of(
                    COMPUTING.stream(),
                    Stream.of(DdlSetting.values()).map(DdlSetting::variable),
                    Stream.of(
                            "innodb_default_row_format",
                            "innodb_file_per_table",
                            "innodb_ft_server_stopword_table",
                            "default_storage_engine"))
            .flatMap(names -> names)
            .collect(Collectors.toUnmodifiableSet());

    /** The variables that can affect the success or the result of a DDL statement. */
    static final Set<String> AFFECTING_DDL = Stream.concat(
                    REPLAYED.stream(), Stream.of("automatic_sp_privileges", "log_bin_trust_function_creators"))
            .collect(Collectors.toUnmodifiableSet());

    private GlobalVariables() {}

    public static boolean hasTable(AdminSession session) {
        return Catalog.of(session).hasTable("mysql", TABLE_NAME);
    }

    /** Creates the table without writing to the binlog, because every engine creates its own. */
    public static void createTable(AdminSession session) {
        session.execute("SET SESSION sql_log_bin=0");
        try {
            session.execute(VariableTable.createSql());
        } finally {
            session.execute("SET SESSION sql_log_bin=1");
        }
    }

    /** Returns the cluster's current values of the variables that affect a replay. */
    public static Map<String, String> forReplay(AdminSession session) {
        Map<String, String> values = Assignments.readAll(session);
        readRecorded(session).stream().filter(row -> !row.reset()).forEach(row -> values.put(row.name(), row.value()));
        values.keySet().retainAll(REPLAYED);
        return values;
    }

    /** Like {@link #forReplay}, but returns the values that the variables had before any client changed them. */
    public static Map<String, String> initialForReplay(AdminSession session) {
        Map<String, String> values = forReplay(session);
        if (hasTable(session)) {
            values.putAll(VariableTable.readInitial(session));
        }
        return values;
    }

    private static List<Row> readRecorded(AdminSession session) {
        return hasTable(session) ? VariableTable.read(session) : List.of();
    }

    /**
     * Records values in an engine outside the cluster, which applies them before its next replayed DDL statement.
     * Ignores the variables that do not affect a replay.
     */
    public static void recordForReplay(AdminSession session, Map<String, String> values) {
        createTable(session);
        long number = VariableTable.newest(session, "TRUE");
        for (Map.Entry<String, String> entry : values.entrySet()) {
            if (REPLAYED.contains(entry.getKey())) {
                VariableTable.write(session, List.of(new Row(entry.getKey(), entry.getValue(), ++number, false)));
            }
        }
    }

    /** Like {@link #recordForReplay}, but keeps the values that a backup has recorded. */
    public static void recordMissingForReplay(AdminSession session, Map<String, String> values) {
        Map<String, String> missing = new HashMap<>(values);
        readRecorded(session).forEach(row -> missing.remove(row.name()));
        recordForReplay(session, missing);
    }

    /**
     * Gives an engine outside the cluster those {@code values} that belong to {@link #COMPUTING}, except for the time
     * zone, because copies of rows use UTC.
     *
     * @return the variables that have changed
     */
    public static List<String> setComputing(AdminSession session, Map<String, String> values) {
        List<String> changed = new ArrayList<>();
        Assignments.readAll(session).forEach((name, present) -> {
            String value = values.getOrDefault(name, present);
            if (COMPUTING.contains(name) && !name.equals("time_zone") && !value.equals(present)) {
                try {
                    var _ = Assignments.set(session, name, value);
                } catch (SQLException e) {
                    log.warn("the engine refuses the cluster's value {}={}: {}", name, value, e.getMessage());
                }
                changed.add(name);
            }
        });
        return changed;
    }
}
