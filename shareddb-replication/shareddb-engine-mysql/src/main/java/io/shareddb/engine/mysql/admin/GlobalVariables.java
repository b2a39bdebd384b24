package io.shareddb.engine.mysql.admin;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.sql.DefinitionSetting;
import io.shareddb.engine.mysql.sql.RefusalTable;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes {@code SET GLOBAL} count for the cluster. The leading engine executes it, with the rights of the client; then
 * its operator writes what has changed into a table, which is replicated and copied with the data. Every engine takes
 * the values from there: while it follows, before it leads, and so after each start. Thread-safe.
 *
 * <p>What has changed is found by comparison, so that it does not matter how it was set: by a statement, a routine or
 * an event.
 */
public final class GlobalVariables {
    private static final Logger log = LoggerFactory.getLogger(GlobalVariables.class);

    /** The table in {@code mysql}. */
    public static final String NAME = "shareddb_variables";

    static final String TABLE = "mysql." + NAME;
    /** In names: the value that MySQL keeps for its next start; {@code SET PERSIST} sets both. */
    private static final String PERSISTED = "PERSIST ";

    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?");
    private static final int NO_SUCH_TABLE = 1146;
    private static final int WRONG_TYPE = 1232;

    /** A condition on the table: what may decide whether a definition succeeds, or what it makes. */
    private static final String OF_DEFINITIONS = "name IN ('automatic_sp_privileges','innodb_default_row_format',"
            + "'innodb_file_per_table','innodb_ft_server_stopword_table','log_bin_trust_function_creators',"
            + Stream.of(DefinitionSetting.values())
                    .map(setting -> "'" + setting.variable() + "'")
                    .collect(Collectors.joining(","))
            + ")";

    private static final String ADOPTION_LOCK = "'shareddb.variables'";

    private final RefusalTable refused;
    private final boolean persists;
    private volatile boolean leads;
    private Map<String, String> known = Map.of(); // to the leader: values that are in the table, or as the engine began
    private long adopted; // the newest change that this engine has

    /** @param persists the engine knows {@code SET PERSIST} */
    GlobalVariables(RefusalTable refused, boolean persists) {
        this.refused = refused;
        this.persists = persists;
    }

    /** Whether the engine leads, as far as this is concerned. */
    boolean leads() {
        return leads;
    }

    /** It follows, or will be told what to do. */
    public void leadsNoMore() {
        leads = false;
    }

    public static boolean hasTable(AdminSession session) {
        return session.row("SELECT 1 FROM information_schema.tables WHERE table_schema='mysql' AND table_name='" + NAME
                        + "'")
                .isPresent();
    }

    /** Not logged: every engine makes its own. */
    public static void createTable(AdminSession session) {
        session.execute("SET SESSION sql_log_bin=0");
        try {
            session.execute(definition());
        } finally {
            session.execute("SET SESSION sql_log_bin=1");
        }
    }

    private static String definition() {
        return "CREATE TABLE IF NOT EXISTS " + TABLE + " (name VARCHAR(100) CHARACTER SET ascii NOT NULL PRIMARY KEY,"
                + " value TEXT CHARACTER SET utf8mb4, changed BIGINT UNSIGNED NOT NULL) ENGINE=InnoDB";
    }

    /** Takes what was set anywhere since the last call; one short query if that is nothing. */
    synchronized void adopt(AdminSession session) {
        adopted = adopt(session, "TRUE", adopted);
    }

    /** Takes the changes after number {@code after} that definitions depend on; returns the number of the newest. */
    long adoptForDefinitions(AdminSession session, long after) {
        return hasTable(session) ? adopt(session, OF_DEFINITIONS, after) : after;
    }

    private long adopt(AdminSession session, String condition, long after) {
        String changes = "SELECT name, value, changed FROM " + TABLE + " WHERE changed > " + after + " AND " + condition
                + " ORDER BY changed LIMIT " + Integer.MAX_VALUE;
        if (session.rows(changes).isEmpty()) {
            return after;
        }
        session.execute("DO GET_LOCK(" + ADOPTION_LOCK + ", 1)"); // an older value must not overtake a newer one
        try {
            long newest = after;
            Map<String, String> now = values(session);
            for (Map<String, @Nullable String> change : session.rows(changes)) {
                String name = AdminSession.text(change, "name");
                @Nullable String value = change.get("value");
                if (isShared(name) && (value == null ? now.containsKey(name) : !value.equals(now.get(name)))) {
                    set(session, name, value);
                }
                newest = Long.parseLong(AdminSession.text(change, "changed"));
            }
            return newest;
        } finally {
            session.execute("DO RELEASE_LOCK(" + ADOPTION_LOCK + ")");
        }
    }

    private static void set(AdminSession session, String name, @Nullable String value) {
        String variable = Quoting.name(name.replace(PERSISTED, ""));
        try {
            if (value == null) {
                session.executeRaw("RESET PERSIST IF EXISTS " + variable);
                return;
            }
            String target = name.startsWith(PERSISTED) ? "SET PERSIST_ONLY " : "SET GLOBAL ";
            String text = Quoting.string(value);
            try {
                session.executeRaw(
                        target + variable + "=" + (NUMBER.matcher(value).matches() ? value : text));
            } catch (SQLException e) {
                if (e.getErrorCode() != WRONG_TYPE) {
                    throw e;
                }
                session.executeRaw(target + variable + "=" + text);
            }
            log.info("applying the cluster's value of a global variable: {}={}", name, value);
        } catch (SQLException e) { // this engine lacks a plugin, say: the others have the value all the same
            log.warn("the engine refuses the cluster's value {}={}: {}", name, value, e.getMessage());
        }
    }

    /** The engine, read-only yet, has applied everything and leads from now on. */
    public synchronized void lead(AdminSession session) {
        adopt(session);
        known = values(session);
        leads = true;
    }

    /**
     * Writes down what was set on this engine, which leads and takes writes, since the last call. Returns when a
     * majority has it.
     */
    synchronized void record(AdminSession session) {
        if (!leads) {
            return;
        }
        Map<String, String> now = values(session);
        Map<String, @Nullable String> changed = new TreeMap<>();
        now.forEach((name, value) -> {
            boolean appeared = !known.containsKey(name) && !name.startsWith(PERSISTED); // with a plugin
            if (!value.equals(known.get(name)) && !appeared && isShared(name)) {
                changed.put(name, value);
            }
        });
        known.keySet().stream()
                .filter(name -> name.startsWith(PERSISTED) && !now.containsKey(name) && isShared(name))
                .forEach(name -> changed.put(name, null));
        if (!changed.isEmpty()) {
            write(session, changed);
        }
        known = now;
    }

    private void write(AdminSession session, Map<String, @Nullable String> changed) {
        try {
            replace(session, changed);
        } catch (SQLException e) {
            if (e.getErrorCode() != NO_SUCH_TABLE) {
                throw new EngineException("cannot store global variables: " + e.getMessage(), e);
            }
            session.execute(definition()); // somebody has dropped it
            write(session, changed);
        }
        log.info("storing global variables for all engines: {}", changed.keySet());
    }

    private void replace(AdminSession session, Map<String, @Nullable String> changed) throws SQLException {
        long number = adopted;
        List<String> rows = new ArrayList<>();
        for (Map.Entry<String, @Nullable String> one : changed.entrySet()) {
            String value = one.getValue();
            rows.add("(" + Quoting.string(one.getKey()) + ", " + (value == null ? "NULL" : Quoting.string(value)) + ", "
                    + ++number + ")");
        }
        session.executeRaw("REPLACE INTO " + TABLE + " (name, value, changed) VALUES " + String.join(", ", rows));
        adopted = number;
    }

    private boolean isShared(String name) {
        String variable = name.replace(PERSISTED, "");
        return !UnsharedVariables.contains(variable)
                && refused.variable(variable.toUpperCase(Locale.ROOT)).isEmpty();
    }

    /** By names in lower case; what is kept for the next start behind {@link #PERSISTED}. */
    private Map<String, String> values(AdminSession session) {
        Map<String, String> values = new HashMap<>();
        for (Map<String, @Nullable String> row : session.rows("SHOW GLOBAL VARIABLES")) {
            values.put(AdminSession.text(row, "variable_name"), AdminSession.text(row, "value"));
        }
        if (persists) {
            for (Map<String, @Nullable String> row : session.rows(
                    "SELECT variable_name AS n, variable_value AS v FROM performance_schema.persisted_variables")) {
                values.put(PERSISTED + AdminSession.text(row, "n"), AdminSession.text(row, "v"));
            }
        }
        return values;
    }
}
