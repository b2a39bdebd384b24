package io.shareddb.engine.mysql.check;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.check.DatabaseObject;
import io.shareddb.engine.mysql.admin.Columns;
import io.shareddb.engine.mysql.admin.Content;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.log.io.Sha256;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Lists the objects of an engine and reads their current definitions. Not thread-safe. */
final class ObjectCatalog {
    private static final int MAX_OBJECTS = 50_000;
    private static final String WHERE_TABLE = " WHERE table_schema=%1$s AND table_name=%2$s";
    private static final String ACCOUNTS_QUERY = "SELECT 'account', '', CONCAT(user, '@', host) FROM mysql.user"
            + " WHERE host<>'' AND user NOT IN ('mariadb.sys','mysql.sys','mysql.session','mysql.infoschema','"
            + EngineAccess.OPERATOR + "') AND NOT " + Content.HEALTH_CHECK_ACCOUNTS;
    private static final List<String> LIST_QUERIES = List.of(
            "SELECT 'database', '', schema_name FROM information_schema.schemata WHERE schema_name",
            "SELECT IF(table_type='VIEW', 'view', 'table'), table_schema, table_name"
                    + " FROM information_schema.tables WHERE table_type<>'TEMPORARY' AND table_schema",
            "SELECT 'routine', routine_schema, routine_name FROM information_schema.routines WHERE routine_schema",
            "SELECT 'event', event_schema, event_name FROM information_schema.events WHERE event_schema");

    /**
     * The queries that read a definition, by kind of object. {@code SHOW CREATE} is unsuitable, because its text
     * contains counters and changes when a table is copied.
     */
    private static final Map<String, List<String>> DEFINITION_QUERIES = Map.of(
            "database",
            List.of("SELECT default_collation_name FROM information_schema.schemata WHERE schema_name=%2$s"),
            "table",
            List.of(
                    "SELECT table_type, engine FROM information_schema.tables" + WHERE_TABLE,
                    "SELECT ordinal_position, column_name, column_type, is_nullable, column_default, collation_name,"
                            + " INSTR(extra, 'auto_increment')>0 FROM information_schema.columns" + WHERE_TABLE,
                    "SELECT index_name, seq_in_index, column_name, non_unique, sub_part"
                            + " FROM information_schema.statistics" + WHERE_TABLE,
                    "SELECT column_name, referenced_table_name, referenced_column_name"
                            + " FROM information_schema.key_column_usage" + WHERE_TABLE,
                    // Each engine runs cascades itself. RESTRICT and NO ACTION are equivalent, and a snapshot may swap
                    // them.
                    "SELECT referenced_table_name, REPLACE(CONCAT(update_rule, delete_rule), 'NO ACTION', 'RESTRICT')"
                            + " FROM information_schema.referential_constraints"
                            + " WHERE constraint_schema=%1$s AND table_name=%2$s",
                    "SELECT trigger_name, event_manipulation, action_timing, action_statement, definer"
                            + " FROM information_schema.triggers"
                            + " WHERE event_object_schema=%1$s AND event_object_table=%2$s"),
            "view",
            List.of("SELECT view_definition, definer, security_type FROM information_schema.views" + WHERE_TABLE),
            "routine",
            List.of("SELECT routine_type, routine_definition, definer, security_type"
                    + " FROM information_schema.routines WHERE routine_schema=%1$s AND routine_name=%2$s"),
            "event",
            List.of("SELECT event_definition, interval_value, interval_field"
                    + " FROM information_schema.events WHERE event_schema=%1$s AND event_name=%2$s"),
            "account",
            List.of("SELECT plugin FROM mysql.user WHERE CONCAT(user, '@', host)=%2$s"));

    private final BulkConnection connection;

    /**
     * The query that reads the rows of a table.
     *
     * @param columns the column names, key columns first
     * @param keyColumns the number of key columns
     */
    record ScanQuery(String sql, List<String> columns, int keyColumns) {}

    ObjectCatalog(BulkConnection connection) {
        this.connection = connection;
    }

    List<DatabaseObject> list(boolean withAccounts) throws IOException {
        List<DatabaseObject> objects = new ArrayList<>();
        for (String sql : LIST_QUERIES) {
            collect(sql + " NOT IN " + Content.SYSTEM_DATABASES, objects);
        }
        if (withAccounts) {
            collect(ACCOUNTS_QUERY, objects);
        }
        return objects;
    }

    private void collect(String sql, List<DatabaseObject> objects) throws IOException {
        for (List<String> row : query(sql + " LIMIT " + (MAX_OBJECTS + 1))) {
            objects.add(new DatabaseObject(row.get(0), row.get(1), row.get(2)));
        }
        if (objects.size() > MAX_OBJECTS) {
            throw new EngineException("too many tables and other objects (expected: up to " + MAX_OBJECTS + ")");
        }
    }

    /** Returns a hash of the object's definition, or an empty string if the object does not exist. */
    String definitionHash(DatabaseObject object) throws IOException {
        List<List<String>> rows = new ArrayList<>();
        for (String template : DEFINITION_QUERIES.getOrDefault(object.kind(), List.of())) {
            rows.addAll(query(template, object));
        }
        if (rows.isEmpty()) {
            return "";
        }
        if (object.kind().equals("account")) {
            rows.addAll(query("SHOW GRANTS FOR " + Quoting.account(object.name())));
        }
        String text = rows.stream().map(Object::toString).sorted().collect(Collectors.joining("\n"));
        return Sha256.hex(text).substring(0, 2 * Long.BYTES);
    }

    /**
     * Returns the storage engine in lower case, or an empty string for a sequence or any other object that is not a
     * table.
     */
    String storageEngine(DatabaseObject object) throws IOException {
        List<List<String>> rows = object.kind().equals("table")
                ? query(
                        "SELECT LOWER(engine) FROM information_schema.tables" + WHERE_TABLE
                                + " AND table_type<>'SEQUENCE'",
                        object)
                : List.of();
        return rows.isEmpty() ? "" : rows.get(0).get(0);
    }

    /**
     * Builds the query for a table. Virtual columns are omitted unless they belong to the key, because their values may
     * depend on the time of the read.
     */
    ScanQuery scanQuery(DatabaseObject table) throws IOException {
        Columns.Builder columns = new Columns.Builder();
        List<String> names = new ArrayList<>();
        int keyColumns = 0;
        for (List<String> row : query(
                "SELECT column_name, data_type, column_key FROM information_schema.columns" + WHERE_TABLE
                        + " AND (IFNULL(generation_expression, '')='' OR column_key='PRI'"
                        + " OR (extra LIKE '%%STORED%%' AND generation_expression NOT IN ('ROW START', 'ROW END')))"
                        + " ORDER BY column_key<>'PRI', ordinal_position",
                table)) {
            names.add(row.get(0));
            columns.add(Quoting.identifier(row.get(0)), row.get(1));
            keyColumns += row.get(2).equals("PRI") ? 1 : 0;
        }
        return new ScanQuery(
                "SELECT " + String.join(", ", columns.build().selectExpressions()) + " FROM "
                        + Quoting.identifier(table.database()) + "." + Quoting.identifier(table.name()),
                names,
                keyColumns == 0 ? names.size() : keyColumns);
    }

    private List<List<String>> query(String template, DatabaseObject object) throws IOException {
        return query(template.formatted(Quoting.string(object.database()), Quoting.string(object.name())));
    }

    private List<List<String>> query(String sql) throws IOException {
        return connection.rows(sql).stream()
                .map(row -> row.stream().map(String::valueOf).toList())
                .toList();
    }
}
