package io.shareddb.engine.mysql.admin;

import io.shareddb.engine.EngineContent;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.engine.snapshot.TableSize;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Lists the client data in an engine, excluding the system databases. Stateless. */
public final class Content {
    /**
     * The databases that are not the cluster's data, as a list for {@code IN}. {@code flux_backlog} is the statement
     * log of Flux Shared DB, which stays on a migrated engine until an administrator drops it.
     */
    public static final String SYSTEM_DATABASES =
            "('mysql','sys','information_schema','performance_schema','flux_backlog')";

    /**
     * A condition on a grant table that selects the health check accounts of the official MariaDB image. Each container
     * has its own password for them, so snapshots and comparisons omit them.
     */
    public static final String HEALTH_CHECK_ACCOUNTS =
            "(`User`='healthcheck' AND `Host` IN ('localhost','127.0.0.1','::1'))";

    private Content() {}

    /** Returns the names of the client databases in sorted order. */
    public static List<String> databases(AdminSession session) {
        List<String> names = new ArrayList<>();
        session.rows("SELECT schema_name AS name FROM information_schema.schemata WHERE schema_name NOT IN "
                        + SYSTEM_DATABASES + " ORDER BY schema_name")
                .forEach(row -> names.add(AdminSession.text(row, "name")));
        return names;
    }

    /** Returns the client tables, views and sequences, sorted by name. */
    public static List<TableName> tables(AdminSession session) {
        List<TableName> tables = new ArrayList<>();
        for (Map<String, @Nullable String> row :
                session.rows("SELECT table_schema AS ts, table_name AS tn, table_type AS tt, engine AS te"
                        + " FROM information_schema.tables WHERE table_schema NOT IN " + SYSTEM_DATABASES
                        + " AND table_type<>'TEMPORARY' ORDER BY table_schema, table_name")) {
            tables.add(new TableName(
                    AdminSession.text(row, "ts"),
                    AdminSession.text(row, "tn"),
                    AdminSession.text(row, "tt"),
                    AdminSession.text(row, "te")));
        }
        return tables;
    }

    /** Returns a summary of the non-empty client databases. */
    public static EngineContent summary(AdminSession session) {
        Map<String, List<EngineContent.Table>> tables = new HashMap<>();
        Map<String, Integer> unlistedByDatabase = new HashMap<>();
        int tableCount = 0;
        for (Map<String, @Nullable String> row :
                session.rows("SELECT table_schema AS ts, table_name AS tn, IFNULL(table_rows, 0) AS tr"
                        + " FROM information_schema.tables WHERE table_schema NOT IN " + SYSTEM_DATABASES
                        + " AND table_type<>'TEMPORARY' ORDER BY table_schema, table_name")) {
            String database = AdminSession.text(row, "ts");
            if (tableCount++ < EngineContent.MAX_LISTED_TABLES) {
                tables.computeIfAbsent(database, name -> new ArrayList<>())
                        .add(new EngineContent.Table(
                                AdminSession.text(row, "tn"), Long.parseLong(AdminSession.text(row, "tr"))));
            } else {
                unlistedByDatabase.merge(database, 1, Integer::sum);
            }
        }
        Map<String, Integer> programs = new HashMap<>();
        session.rows("SELECT routine_schema AS ps FROM information_schema.routines"
                        + " UNION ALL SELECT event_schema FROM information_schema.events")
                .forEach(row -> programs.merge(AdminSession.text(row, "ps"), 1, Integer::sum));
        List<EngineContent.Database> databases = new ArrayList<>();
        for (String name : databases(session)) {
            List<EngineContent.Table> listedTables = tables.getOrDefault(name, List.of());
            int unlistedTables = unlistedByDatabase.getOrDefault(name, 0);
            int programCount = programs.getOrDefault(name, 0);
            if (!listedTables.isEmpty() || unlistedTables + programCount > 0) {
                databases.add(new EngineContent.Database(name, listedTables, unlistedTables, programCount));
            }
        }
        return new EngineContent(databases);
    }

    /** Returns the sizes of the client tables, keyed by their quoted names. */
    public static Map<String, TableSize> sizes(AdminSession session) {
        Map<String, TableSize> sizes = new HashMap<>();
        for (Map<String, @Nullable String> row :
                session.rows("SELECT table_schema AS ts, table_name AS tn, IFNULL(table_rows, 0) AS tr,"
                        + " IFNULL(data_length, 0) AS dl FROM information_schema.tables WHERE table_schema NOT IN "
                        + SYSTEM_DATABASES + " AND table_type<>'TEMPORARY'")) {
            sizes.put(
                    Quoting.identifier(AdminSession.text(row, "ts")) + "."
                            + Quoting.identifier(AdminSession.text(row, "tn")),
                    new TableSize(
                            Long.parseLong(AdminSession.text(row, "tr")),
                            Long.parseLong(AdminSession.text(row, "dl"))));
        }
        return sizes;
    }

    /** Returns the total size of the given tables in bytes. */
    public static long totalBytes(Map<String, TableSize> sizes) {
        return sizes.values().stream().mapToLong(TableSize::bytes).sum();
    }
}
