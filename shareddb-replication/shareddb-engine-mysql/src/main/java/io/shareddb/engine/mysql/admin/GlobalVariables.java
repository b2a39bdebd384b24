package io.shareddb.engine.mysql.admin;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.engine.mysql.sql.DdlSetting;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.engine.mysql.sql.RefusalTable;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies {@code SET GLOBAL} to the whole cluster. The leader's engine executes the statement with the client's
 * privileges. The operator then writes the changed values to a table, which is replicated and included in snapshots.
 * Every engine applies the values from that table as a follower and before a promotion, so they also survive a restart.
 * Thread-safe.
 *
 * <p>Changes are detected by comparing values, so it does not matter whether a statement, a routine or an event made
 * them.
 */
public final class GlobalVariables {
    private static final Logger log = LoggerFactory.getLogger(GlobalVariables.class);

    /** The name of the table in the {@code mysql} database. */
    public static final String TABLE_NAME = "shareddb_variables";

    static final String TABLE = "mysql." + TABLE_NAME;
    /**
     * The name prefix of a value that MySQL keeps for its next start. {@code SET PERSIST} sets both that value and the
     * current one.
     */
    private static final String PERSISTED_PREFIX = "PERSIST ";

    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?");

    /** A condition that selects the variables that can affect the success or the result of a DDL statement. */
    private static final String AFFECTS_DDL = "name IN ('automatic_sp_privileges','innodb_default_row_format',"
            + "'innodb_file_per_table','innodb_ft_server_stopword_table','log_bin_trust_function_creators',"
            + "'default_storage_engine','time_zone',"
            + Stream.of(DdlSetting.values())
                    .map(setting -> "'" + setting.variable() + "'")
                    .collect(Collectors.joining(","))
            + ")";

    private static final String APPLY_LOCK = "'shareddb." + UUID.randomUUID() + "'"; // Unknown to clients.

    private final RefusalTable refusals;
    private final boolean supportsPersist;
    private volatile boolean isLeader;
    private Map<String, String> lastValues = Map.of(); // On the leader: the values at the last scan.
    private long lastAppliedChange; // The number of the newest change that this engine has applied.

    /**
     * Creates an instance for one engine.
     *
     * @param supportsPersist whether the engine supports {@code SET PERSIST}
     */
    GlobalVariables(RefusalTable refusals, boolean supportsPersist) {
        this.refusals = refusals;
        this.supportsPersist = supportsPersist;
    }

    /** Returns whether this instance treats the engine as the leader. */
    boolean isLeader() {
        return isLeader;
    }

    /** Stops treating the engine as the leader, because it follows or has no role yet. */
    public void stopLeading() {
        isLeader = false;
    }

    public static boolean hasTable(AdminSession session) {
        return Catalog.of(session).hasTable("mysql", TABLE_NAME);
    }

    /** Creates the table without writing to the binlog, because every engine creates its own. */
    public static void createTable(AdminSession session) {
        session.execute("SET SESSION sql_log_bin=0");
        try {
            session.execute(createTableSql());
        } finally {
            session.execute("SET SESSION sql_log_bin=1");
        }
    }

    private static String createTableSql() {
        return "CREATE TABLE IF NOT EXISTS " + TABLE + " (name VARCHAR(100) CHARACTER SET ascii NOT NULL PRIMARY KEY,"
                + " value TEXT CHARACTER SET utf8mb4, changed BIGINT UNSIGNED NOT NULL) ENGINE=InnoDB";
    }

    /** Sets the zone of an engine outside the cluster, and deletes a recorded zone, which would replace it later. */
    public static void pinTimeZone(AdminSession session, String zone) {
        if (hasTable(session)) {
            session.execute("DELETE FROM " + TABLE + " WHERE name = 'time_zone'");
        }
        set(session, "time_zone", zone);
    }

    /** Applies the changes that were recorded since the last call. Costs one short query if there are none. */
    synchronized void applyChanges(AdminSession session) {
        lastAppliedChange = applyChanges(session, "TRUE", lastAppliedChange);
    }

    /**
     * Applies the changes after number {@code afterChange} that affect DDL, and returns the number of the newest one.
     */
    long applyChangesForDdl(AdminSession session, long afterChange) {
        return hasTable(session) ? applyChanges(session, AFFECTS_DDL, afterChange) : afterChange;
    }

    private long applyChanges(AdminSession session, String condition, long afterChange) {
        String changesQuery = "SELECT name, value, changed FROM " + TABLE + " WHERE changed > " + afterChange + " AND "
                + condition + " ORDER BY changed LIMIT " + Integer.MAX_VALUE;
        if (session.rows(changesQuery).isEmpty()) {
            return afterChange;
        }
        session.execute("DO GET_LOCK(" + APPLY_LOCK + ", 1)"); // An older value must not overwrite a newer one.
        try {
            long newest = afterChange;
            Map<String, String> currentValues = readValues(session);
            for (Map<String, @Nullable String> change : session.rows(changesQuery)) {
                String name = AdminSession.text(change, "name");
                @Nullable String value = change.get("value");
                if (isReplicated(name)
                        && (value == null ? currentValues.containsKey(name) : !value.equals(currentValues.get(name)))) {
                    set(session, name, value);
                }
                newest = Long.parseLong(AdminSession.text(change, "changed"));
            }
            return newest;
        } finally {
            session.execute("DO RELEASE_LOCK(" + APPLY_LOCK + ")");
        }
    }

    private static void set(AdminSession session, String name, @Nullable String value) {
        String variable = Quoting.identifier(name.replace(PERSISTED_PREFIX, ""));
        try {
            if (value == null) {
                session.executeRaw("RESET PERSIST IF EXISTS " + variable);
                return;
            }
            String target = name.startsWith(PERSISTED_PREFIX) ? "SET PERSIST_ONLY " : "SET GLOBAL ";
            String text = Quoting.string(value);
            try {
                session.executeRaw(
                        target + variable + "=" + (NUMBER.matcher(value).matches() ? value : text));
            } catch (SQLException e) {
                if (e.getErrorCode() == EngineErrors.WRONG_VARIABLE_VALUE && value.contains(",")) {
                    text = Quoting.string(knownItems(session, variable, value).orElseThrow(() -> e));
                } else if (value.isEmpty()) {
                    text = "NULL"; // SHOW VARIABLES reports NULL as an empty text.
                } else if (e.getErrorCode() != EngineErrors.WRONG_VARIABLE_TYPE) {
                    throw e;
                }
                session.executeRaw(target + variable + "=" + text);
            }
            log.info("applying the cluster's value of a global variable: {}={}", name, text);
        } catch (SQLException e) { // This engine may lack a plugin. The other engines still apply the value.
            log.warn("the engine refuses the cluster's value {}={}: {}", name, value, e.getMessage());
        }
    }

    /**
     * Returns the items of a list that this engine accepts, or empty if there are none. Another series may have
     * recorded the list, with flags or modes that this one lacks.
     */
    private static Optional<String> knownItems(AdminSession session, String variable, String list) throws SQLException {
        List<String> known = new ArrayList<>();
        String own = "@@SESSION." + variable;
        for (String item : list.split(",", -1)) {
            try { // The engine evaluates both values before it assigns one, so the session keeps its value.
                session.executeRaw("SET " + own + "=" + Quoting.string(item) + ", " + own + "=" + own);
                known.add(item);
            } catch (SQLException e) {
                if (e.getErrorCode() != EngineErrors.WRONG_VARIABLE_VALUE) {
                    throw e;
                }
                log.warn("the engine does not know a part of the cluster's value of {}: {}", variable, item);
            }
        }
        return known.isEmpty() ? Optional.empty() : Optional.of(String.join(",", known));
    }

    /**
     * Starts treating the engine as the leader. The engine must have applied the entire history and still be read-only.
     */
    public synchronized void startLeading(AdminSession session) {
        applyChanges(session);
        lastValues = readValues(session);
        isLeader = true;
    }

    /**
     * Records the variables that were set on the writable leader since the last call. Returns when a quorum has them.
     */
    synchronized void record(AdminSession session) {
        if (!isLeader) {
            return;
        }
        Map<String, String> currentValues = readValues(session);
        Map<String, @Nullable String> changed = new TreeMap<>();
        currentValues.forEach((name, value) -> {
            boolean isNew = !lastValues.containsKey(name) && !name.startsWith(PERSISTED_PREFIX); // Added by a plugin.
            if (!value.equals(lastValues.get(name)) && !isNew && isReplicated(name)) {
                changed.put(name, value);
            }
        });
        lastValues.keySet().stream()
                .filter(name ->
                        name.startsWith(PERSISTED_PREFIX) && !currentValues.containsKey(name) && isReplicated(name))
                .forEach(name -> changed.put(name, null));
        if (!changed.isEmpty()) {
            write(session, changed);
        }
        if (changed.containsKey("time_zone")) {
            // Appliers compute stored columns in this zone, and take new values only before a logged statement.
            session.execute("ANALYZE TABLE " + TABLE);
        }
        lastValues = currentValues;
    }

    private void write(AdminSession session, Map<String, @Nullable String> changed) {
        try {
            replace(session, changed);
        } catch (SQLException e) {
            if (e.getErrorCode() != EngineErrors.UNKNOWN_TABLE) {
                throw new EngineException("cannot store global variables: " + e.getMessage(), e);
            }
            session.execute(createTableSql()); // The table was dropped.
            write(session, changed);
        }
        log.info("storing global variables for all engines: {}", changed.keySet());
    }

    private void replace(AdminSession session, Map<String, @Nullable String> changed) throws SQLException {
        long number = lastAppliedChange;
        List<String> rows = new ArrayList<>();
        for (Map.Entry<String, @Nullable String> entry : changed.entrySet()) {
            String value = entry.getValue();
            rows.add("(" + Quoting.string(entry.getKey()) + ", " + (value == null ? "NULL" : Quoting.string(value))
                    + ", " + ++number + ")");
        }
        session.executeRaw("REPLACE INTO " + TABLE + " (name, value, changed) VALUES " + String.join(", ", rows));
        lastAppliedChange = number;
    }

    private boolean isReplicated(String name) {
        String variable = name.replace(PERSISTED_PREFIX, "");
        return !UnsharedVariables.contains(variable)
                && refusals.variable(variable.toUpperCase(Locale.ROOT)).isEmpty();
    }

    /**
     * Returns the global variables, keyed by lower-case name. The keys of persisted values start with
     * {@link #PERSISTED_PREFIX}.
     */
    private Map<String, String> readValues(AdminSession session) {
        Map<String, String> values = new HashMap<>();
        for (Map<String, @Nullable String> row : session.rows("SHOW GLOBAL VARIABLES")) {
            values.put(AdminSession.text(row, "variable_name"), AdminSession.text(row, "value"));
        }
        if (supportsPersist) {
            for (Map<String, @Nullable String> row : session.rows(
                    "SELECT variable_name AS n, variable_value AS v FROM performance_schema.persisted_variables")) {
                values.put(PERSISTED_PREFIX + AdminSession.text(row, "n"), AdminSession.text(row, "v"));
            }
        }
        return values;
    }

    /**
     * Global variables that clients may set but that apply only to the leader's engine. {@code docs/reference/sql.md}
     * lists them. Variables that the {@link RefusalTable} refuses are not included.
     */
    private static final class UnsharedVariables {
        /**
         * A pattern for variables that are not shared.
         *
         * @param name the variable name in lower case; a leading or trailing {@code *} is a wildcard
         */
        private record Exemption(String name, String reason) {
            boolean matches(String variable) {
                if (name.startsWith("*")) {
                    return variable.endsWith(name.substring(1));
                }
                return name.endsWith("*")
                        ? variable.startsWith(name.substring(0, name.length() - 1))
                        : variable.equals(name);
            }
        }

        private static final String MEMORY = "machines differ in memory";
        private static final String PATHS = "machines differ in paths";
        private static final String ONE_TIME_COMMAND = "a one-time command to a single engine";
        private static final String OPERATOR = "the operator manages this variable";

        private static final List<Exemption> EXEMPTIONS = List.of(
                new Exemption("innodb_buffer_pool_size*", MEMORY),
                new Exemption("*_file", PATHS),
                new Exemption("*_dir", PATHS),
                new Exemption("*tmpdir", PATHS),
                new Exemption("*_path", PATHS),
                new Exemption("innodb_buffer_pool_filename", PATHS),
                new Exemption("ssl_*", PATHS),
                new Exemption("admin_ssl_*", PATHS),
                new Exemption("*_now", ONE_TIME_COMMAND),
                new Exemption("*_abort", ONE_TIME_COMMAND),
                new Exemption("innodb_strict_mode", OPERATOR),
                new Exemption("innodb_max_dirty_pages_pct*", OPERATOR),
                new Exemption("proxy_protocol_networks", OPERATOR));

        private UnsharedVariables() {}

        /** Returns whether {@code variable} applies to a single engine only. */
        static boolean contains(String variable) {
            String name = variable.toLowerCase(Locale.ROOT);
            return EXEMPTIONS.stream().anyMatch(exemption -> exemption.matches(name));
        }
    }
}
