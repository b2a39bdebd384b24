package io.shareddb.engine.mysql.admin;

import io.shareddb.engine.EngineContent;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.catalog.Catalog.TableStatus;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.snapshot.TableSize;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Summarizes the client data in an engine, excluding the system databases. Stateless. */
public final class Content {

    /**
     * A condition on a grant table that selects the health check accounts of the official MariaDB image. Each container
     * has its own password for them, so snapshots and comparisons omit them.
     */
    public static final String HEALTH_CHECK_ACCOUNTS =
            "(`User`='healthcheck' AND `Host` IN ('localhost','127.0.0.1','::1'))";

    private Content() {}

    /** Returns a summary of the non-empty client databases. */
    public static EngineContent summary(AdminSession session) {
        Catalog<RuntimeException> catalog = Catalog.of(session);
        Map<String, List<EngineContent.Table>> tables = new HashMap<>();
        Map<String, Integer> unlistedByDatabase = new HashMap<>();
        int tableCount = 0;
        for (TableStatus status : catalog.tableStatuses()) {
            String database = status.table().database();
            if (tableCount++ < EngineContent.MAX_LISTED_TABLES) {
                tables.computeIfAbsent(database, name -> new ArrayList<>())
                        .add(new EngineContent.Table(status.table().name(), status.rows()));
            } else {
                unlistedByDatabase.merge(database, 1, Integer::sum);
            }
        }
        Map<String, Integer> programs = new HashMap<>();
        Stream.concat(catalog.routines().stream(), catalog.events().stream())
                .forEach(program -> programs.merge(program.database(), 1, Integer::sum));
        List<EngineContent.Database> databases = new ArrayList<>();
        for (String name : catalog.databases()) {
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
        for (TableStatus status : Catalog.of(session).tableStatuses()) {
            sizes.put(status.table().quoted(), status.size());
        }
        return sizes;
    }
}
