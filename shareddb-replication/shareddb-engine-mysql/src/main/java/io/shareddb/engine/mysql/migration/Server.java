package io.shareddb.engine.mysql.migration;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A session on the source or on the cluster. Failures that a new session may overcome are {@link IOException}s. */
interface Server {
    /** The condition for the schemas that an import leaves alone. */
    String SYSTEM_SCHEMAS =
            "('mysql', 'sys', 'information_schema', 'performance_schema', 'shareddb', 'shareddb_import')";

    /** Runs a query with a small result. */
    List<List<@Nullable String>> rows(String sql) throws IOException;

    default List<String> column(String sql) throws IOException {
        return rows(sql).stream().map(row -> String.valueOf(row.get(0))).toList();
    }

    default String value(String sql) throws IOException {
        return column(sql).get(0);
    }

    default List<String> databases() throws IOException {
        return column("SELECT schema_name FROM information_schema.schemata WHERE schema_name NOT IN " + SYSTEM_SCHEMAS);
    }
}
