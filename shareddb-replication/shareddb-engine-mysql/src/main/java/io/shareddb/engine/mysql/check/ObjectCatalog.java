package io.shareddb.engine.mysql.check;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.check.DatabaseObject;
import io.shareddb.engine.mysql.admin.Columns;
import io.shareddb.engine.mysql.admin.Content;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.catalog.Catalog.Program;
import io.shareddb.engine.mysql.catalog.Column;
import io.shareddb.engine.mysql.catalog.DefinitionTexts;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.log.io.Sha256;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the objects of an engine and reads their current definitions. Not thread-safe. */
final class ObjectCatalog {
    /** The leader holds the names of all objects, and another node's list of them as JSON. */
    private static final long MAX_OBJECTS =
            Math.max(50_000, Runtime.getRuntime().maxMemory() / 2048);

    private static final String ACCOUNTS_QUERY = "SELECT CONCAT(user, '@', host) FROM mysql.user"
            + " WHERE host<>'' AND user NOT IN ('mariadb.sys','mysql.sys','mysql.session','mysql.infoschema',"
            + EngineAccess.NODE_USERS_SQL + ") AND NOT " + Content.HEALTH_CHECK_ACCOUNTS;

    private final BulkConnection connection;
    private final Catalog<IOException> catalog;

    /**
     * The query that reads the rows of a table.
     *
     * @param columns the column names, key columns first
     * @param keyColumns the number of key columns
     */
    record ScanQuery(String sql, List<String> columns, int keyColumns) {}

    /**
     * The current definition of an object.
     *
     * @param storageEngine in lower case; empty for a sequence and for any other object that is not a table
     * @param columns those of a table
     */
    record Definition(DefinitionTexts.Description description, String storageEngine, List<Column> columns) {}

    ObjectCatalog(BulkConnection connection) {
        this.connection = connection;
        this.catalog = Catalog.of(connection);
    }

    List<DatabaseObject> list(boolean withAccounts) throws IOException {
        List<DatabaseObject> objects = new ArrayList<>();
        Set<String> databases = new LinkedHashSet<>(catalog.databases());
        databases.forEach(database -> objects.add(new DatabaseObject("database", "", database)));
        for (TableName table : catalog.tables()) {
            objects.add(new DatabaseObject(table.isView() ? "view" : "table", table.database(), table.name()));
        }
        for (Program program : Stream.concat(catalog.routines().stream(), catalog.events().stream())
                .toList()) {
            if (databases.contains(program.database())) {
                objects.add(new DatabaseObject(
                        program.kind().equals("EVENT") ? "event" : "routine", program.database(), program.name()));
            }
        }
        if (withAccounts) {
            connection
                    .rows(ACCOUNTS_QUERY)
                    .forEach(row -> objects.add(new DatabaseObject("account", "", String.valueOf(row.get(0)))));
        }

        if (objects.size() > MAX_OBJECTS) {
            throw new EngineException(
                    objects.size() + " tables and other objects are too many for the operator's heap (expected: up to "
                            + MAX_OBJECTS + "); raise -Xmx");
        }
        return objects;
    }

    Definition read(DatabaseObject object) throws IOException {
        return Objects.requireNonNull(read(List.of(object)).get(object));
    }

    /** Reads objects of one kind and database together, because each query of the catalog has a high fixed cost. */
    Map<DatabaseObject, Definition> read(List<DatabaseObject> objects) throws IOException {
        String kind = objects.getFirst().kind();
        String database = objects.getFirst().database();
        List<String> names = objects.stream().map(DatabaseObject::name).toList();
        if (kind.equals("table")) {
            return readTables(database, names);
        }
        Map<String, DefinitionTexts.Description> accounts =
                kind.equals("account") ? DefinitionTexts.ofAccounts(connection, names) : Map.of();
        Map<DatabaseObject, Definition> definitions = new HashMap<>();
        for (DatabaseObject object : objects) {
            DefinitionTexts.Description description = accounts.containsKey(object.name())
                    ? accounts.get(object.name())
                    : DefinitionTexts.ofObject(connection, kind, database, object.name());
            definitions.put(object, new Definition(description, "", List.of()));
        }
        return definitions;
    }

    private Map<DatabaseObject, Definition> readTables(String database, List<String> names) throws IOException {
        Map<String, String> engines = new HashMap<>();
        for (TableName table : catalog.tablesNamed(database, names)) {
            engines.put(table.name(), table.isSequence() ? "" : table.engine().toLowerCase(Locale.ROOT));
        }
        Map<String, List<Column>> columns = catalog.columnsByTable(database, names);
        Map<DatabaseObject, Definition> definitions = new HashMap<>();
        DefinitionTexts.ofTables(connection, database, names)
                .forEach((name, description) -> definitions.put(
                        new DatabaseObject("table", database, name),
                        new Definition(
                                description, engines.getOrDefault(name, ""), columns.getOrDefault(name, List.of()))));
        return definitions;
    }

    /** Returns a hash of an object's definition, or an empty string if the object does not exist. */
    static String definitionHash(List<String> lines) {
        if (lines.isEmpty()) {
            return "";
        }
        String text = lines.stream().sorted().collect(Collectors.joining("\n"));
        return Sha256.hex(text).substring(0, 2 * Long.BYTES);
    }

    /**
     * Builds the query for a table. Virtual columns are omitted unless they belong to the key, because their values may
     * depend on the time of the read.
     */
    static ScanQuery scanQuery(DatabaseObject table, Definition definition) {
        List<Column> scanned = definition.columns().stream()
                .filter(column -> !column.isGenerated()
                        || column.inPrimaryKey()
                        || (column.extra().contains("STORED") && !column.isPeriod()))
                .sorted(Comparator.comparing(column -> !column.inPrimaryKey()))
                .toList();
        Columns.Builder columns = new Columns.Builder();
        scanned.forEach(column -> columns.add(Quoting.identifier(column.name()), column.dataType()));
        List<String> names = scanned.stream().map(Column::name).toList();
        int keyColumns = (int) scanned.stream().filter(Column::inPrimaryKey).count();
        return new ScanQuery(
                "SELECT " + String.join(", ", columns.build().selectExpressions()) + " FROM "
                        + Quoting.qualified(table.database(), table.name()) + Quoting.ONLY_A_TABLE,
                names,
                keyColumns == 0 ? names.size() : keyColumns);
    }
}
