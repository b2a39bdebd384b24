package io.shareddb.engine.mysql.migration;

import io.shareddb.engine.mysql.catalog.Catalog;
import java.io.IOException;
import java.util.List;

/** A session on the source or on the cluster. Failures that a new session may overcome are {@link IOException}s. */
interface Server extends Catalog.TextQueries {
    /** The databases that an import leaves alone. */
    List<String> SYSTEM_DATABASES =
            List.of("mysql", "sys", "information_schema", "performance_schema", "shareddb", "shareddb_import");

    default List<String> column(String sql) throws IOException {
        return rows(sql).stream().map(row -> String.valueOf(row.get(0))).toList();
    }

    default String value(String sql) throws IOException {
        return column(sql).get(0);
    }

    default Catalog<IOException> catalog() {
        return Catalog.of(this).hiding(SYSTEM_DATABASES);
    }

    default List<String> databases() throws IOException {
        return catalog().databases();
    }
}
