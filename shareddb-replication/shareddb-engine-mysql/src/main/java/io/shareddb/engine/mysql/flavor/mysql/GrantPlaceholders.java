package io.shareddb.engine.mysql.flavor.mysql;

import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.copy.SqlSnapshotWriter;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.engine.snapshot.SnapshotFrame;
import io.shareddb.engine.snapshot.SnapshotFrame.Statement.Kind;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Placeholders for dropped tables on which accounts still have privileges. Such privileges apply again if the table is
 * recreated. {@code GRANT} requires the table to exist, so a placeholder exists while the grants of a snapshot are
 * loaded.
 *
 * @param create the statements to execute before the grants
 * @param drop the statements to execute after the grants
 */
record GrantPlaceholders(List<SnapshotFrame> create, List<SnapshotFrame> drop) {
    GrantPlaceholders {
        create = List.copyOf(create);
        drop = List.copyOf(drop);
    }

    static GrantPlaceholders of(AdminSession session) {
        List<SnapshotFrame> create = new ArrayList<>();
        List<SnapshotFrame> drop = new ArrayList<>();
        Set<String> databases = new LinkedHashSet<>(Catalog.of(session).databases());
        for (Map<String, @Nullable String> row :
                session.rows("SELECT DISTINCT p.Db AS d, p.Table_name AS t FROM mysql.tables_priv p LEFT JOIN"
                        + " information_schema.tables i ON i.table_schema=p.Db AND i.table_name=p.Table_name"
                        + " WHERE i.table_name IS NULL AND p." + MySqlAccounts.CLIENT_ACCOUNT_CONDITION
                        + " AND p.Db NOT IN "
                        + Catalog.SYSTEM_DATABASES + " ORDER BY 1, 2")) {
            String database = Quoting.identifier(AdminSession.text(row, "d"));
            String table = database + "." + Quoting.identifier(AdminSession.text(row, "t"));
            if (databases.add(AdminSession.text(row, "d"))) {
                create.add(statement("CREATE DATABASE " + database, database));
                drop.add(statement("DROP DATABASE " + database, database));
            }
            create.add(statement("CREATE TABLE " + table + " (" + columnDefinitions(session, row) + ")", table));
            drop.add(0, statement("DROP TABLE " + table, table));
        }
        return new GrantPlaceholders(create, drop);
    }

    private static String columnDefinitions(AdminSession session, Map<String, @Nullable String> table) {
        String columns = session
                .rows("SELECT DISTINCT Column_name AS c FROM mysql.columns_priv WHERE Db="
                        + Quoting.string(AdminSession.text(table, "d")) + " AND Table_name="
                        + Quoting.string(AdminSession.text(table, "t")))
                .stream()
                .map(row -> Quoting.identifier(AdminSession.text(row, "c")) + " INT")
                .collect(Collectors.joining(", "));
        return columns.isEmpty() ? "none INT" : columns;
    }

    private static SnapshotFrame statement(String sql, String name) {
        return SqlSnapshotWriter.plainFrame(Kind.OTHER, name, "", sql);
    }
}
