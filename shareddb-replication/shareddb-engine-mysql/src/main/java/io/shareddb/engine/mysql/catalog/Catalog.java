package io.shareddb.engine.mysql.catalog;

import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.engine.snapshot.TableSize;
import java.io.IOException;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the schema objects that the account of a connection can see. Nothing is cached, and the session is not changed.
 * Not thread-safe.
 *
 * <p>Methods without parameters need one query, regardless of the number of tables. Methods that take a table's name
 * let the engine look the table up directly, so they distinguish names that differ only in case if the engine does.
 *
 * @param <E> the exception that the connection throws
 */
public final class Catalog<E extends Exception> {

    /**
     * The databases that are not the cluster's data, as a list for {@code IN}. {@code flux_backlog} is the statement
     * log of Flux Shared DB, which stays on a migrated engine until an administrator drops it.
     */
    public static final String SYSTEM_DATABASES =
            "('mysql','sys','information_schema','performance_schema','flux_backlog')";

    /** A condition on the column {@code definer} that selects the procedures of a stand-in, which are not data. */
    public static final String IS_STAND_IN = "SUBSTRING_INDEX(definer, '@', 1)='" + EngineAccess.STAND_IN + "'";

    private static final String TABLE_COLUMNS = "SELECT table_schema, table_name, table_type, engine";
    private static final String STATUS_COLUMNS =
            TABLE_COLUMNS + ", table_collation, UNIX_TIMESTAMP(create_time), table_rows, data_length, index_length";
    private static final String ROUTINES =
            "SELECT routine_type, routine_schema, routine_name, routine_name, definer, ''"
                    + " FROM information_schema.routines";
    private static final String COLUMNS = "SELECT column_name, data_type, column_type, is_nullable, column_default,"
            + " extra, column_comment, character_set_name, generation_expression, column_key, table_name"
            + " FROM information_schema.columns";

    private static final String WHERE_TABLE = " WHERE table_schema=? AND table_name=?";
    private static final String ONE_TABLE = " FROM information_schema.tables" + WHERE_TABLE;

    private final Queries<E> connection;
    private final String hiddenDatabases;

    /**
     * A table with the engine's estimates of its size. A value that the engine does not report is empty or 0.
     *
     * @param createdAt the creation time, in seconds since the epoch
     */
    public record TableStatus(
            TableName table, String collation, long createdAt, long rows, long dataBytes, long indexBytes) {

        public TableSize size() {
            return new TableSize(rows, dataBytes);
        }
    }

    /**
     * An index.
     *
     * @param columns the column of each key part; an empty string for a part that is an expression
     */
    public record Index(String name, List<String> columns, boolean unique) {}

    /**
     * A stored routine, trigger, scheduled event or view.
     *
     * @param kind the SQL keyword, such as {@code PACKAGE BODY} or {@code TRIGGER}
     * @param table the table of a trigger; equal to {@code name} for all other programs
     * @param definer the account, in the form {@code user@host}
     * @param status the state of an event, such as {@code ENABLED}; empty for all other programs
     */
    public record Program(String kind, String database, String name, String table, String definer, String status) {

        /** Returns the qualified name, quoted for use in SQL statements. */
        public String quoted() {
            return Quoting.qualified(database, name);
        }
    }

    /**
     * A trigger of a known table.
     *
     * @param events {@code INSERT}, {@code UPDATE} or {@code DELETE}; several are separated by commas
     */
    public record Trigger(String name, boolean before, String events) {}

    /** Runs a query in which each {@code ?} stands for a string, and returns the rows as text. */
    private interface Queries<E extends Exception> {
        List<List<@Nullable String>> rows(String sql, String... parameters) throws E;
    }

    private record Row(List<@Nullable String> values) {

        String text(int column) {
            return Objects.requireNonNullElse(values.get(column), "");
        }

        long number(int column) {
            return text(column).isEmpty() ? 0 : new BigDecimal(text(column)).longValue();
        }
    }

    private Catalog(Queries<E> connection, String hiddenDatabases) {
        this.connection = connection;
        this.hiddenDatabases = hiddenDatabases;
    }

    public static Catalog<RuntimeException> of(AdminSession session) {
        return of(session, () -> {});
    }

    /** Returns a catalog that runs {@code afterQuery} after each query, for example to read its warnings. */
    public static Catalog<RuntimeException> of(AdminSession session, Runnable afterQuery) {
        Queries<RuntimeException> queries = (sql, parameters) -> {
            List<List<@Nullable String>> rows = session.values(bind(sql, parameters));
            afterQuery.run();
            return rows;
        };
        return new Catalog<>(queries, SYSTEM_DATABASES);
    }

    public static Catalog<IOException> of(BulkConnection connection) {
        return new Catalog<>((sql, parameters) -> connection.rows(bind(sql, parameters)), SYSTEM_DATABASES);
    }

    /** Runs a query whose failures are those of a connection. */
    public interface TextQueries {
        List<List<@Nullable String>> rows(String sql) throws IOException;
    }

    public static Catalog<IOException> of(TextQueries server) {
        return new Catalog<>((sql, parameters) -> server.rows(bind(sql, parameters)), SYSTEM_DATABASES);
    }

    /** Returns a catalog for any JDBC connection, such as a user's. The driver quotes the names. */
    public static Catalog<SQLException> of(Connection connection) {
        return new Catalog<>((sql, parameters) -> prepareAndRead(connection, sql, parameters), SYSTEM_DATABASES);
    }

    /** Returns a catalog whose lists omit the given databases instead of {@link #SYSTEM_DATABASES}. */
    public Catalog<E> hiding(List<String> databases) {
        // The leading '' matches no database, and keeps the SQL list valid if there are no names.
        return new Catalog<>(
                connection,
                databases.stream().map(name -> "," + Quoting.string(name)).collect(Collectors.joining("", "(''", ")")));
    }

    /** Returns the names of the client databases in sorted order. */
    public List<String> databases() throws E {
        return names("SELECT schema_name FROM information_schema.schemata WHERE schema_name NOT IN " + hiddenDatabases
                + " ORDER BY schema_name");
    }

    /** Returns the default collation of a database, or empty if the database does not exist. */
    public Optional<String> databaseCollation(String database) throws E {
        return names("SELECT default_collation_name FROM information_schema.schemata WHERE schema_name=?", database)
                .stream()
                .findFirst();
    }

    /** Returns the tables, views and sequences of the client databases, sorted by name. */
    public List<TableName> tables() throws E {
        return query(TABLE_COLUMNS + allTables()).stream().map(Catalog::toTable).toList();
    }

    /** Returns those of {@link #tables()} that use the storage engine {@code MEMORY}, without opening a table. */
    public List<TableName> memoryTables() throws E {
        return query(TABLE_COLUMNS + " FROM information_schema.tables WHERE engine='MEMORY' AND table_schema NOT IN "
                        + hiddenDatabases + " AND table_type<>'TEMPORARY'")
                .stream()
                .map(Catalog::toTable)
                .toList();
    }

    /** Returns those of {@link #tables()} that have a full-text index. The engine opens every table. */
    public List<TableName> fullTextTables() throws E {
        return query(TABLE_COLUMNS + " FROM information_schema.tables WHERE table_schema NOT IN " + hiddenDatabases
                        + " AND (table_schema, table_name) IN (SELECT DISTINCT table_schema, table_name"
                        + " FROM information_schema.statistics WHERE index_type='FULLTEXT')")
                .stream()
                .map(Catalog::toTable)
                .toList();
    }

    /**
     * Returns the status of each of {@link #tables()}. This is slower, because the engine opens every table. MariaDB
     * reports no storage engine for a table that it cannot open.
     */
    public List<TableStatus> tableStatuses() throws E {
        return query(STATUS_COLUMNS + allTables()).stream()
                .map(Catalog::toStatus)
                .toList();
    }

    /** Returns the next {@code AUTO_INCREMENT} value of each table that has one, by quoted name. */
    public Map<String, BigDecimal> counters() throws E {
        String sql = "SELECT table_schema, table_name, auto_increment FROM information_schema.tables"
                + " WHERE table_schema NOT IN " + hiddenDatabases + " AND table_type<>'TEMPORARY' AND "
                + withoutViews();
        return query(sql).stream()
                .filter(row -> !row.text(2).isEmpty())
                .collect(Collectors.toMap(
                        row -> Quoting.qualified(row.text(0), row.text(1)), row -> new BigDecimal(row.text(2))));
    }

    /**
     * Returns a condition that omits the present views by name. MariaDB opens a view before it tests any other column,
     * and may then run its functions with the rights of this session.
     */
    String withoutViews() throws E {
        String key = "CONCAT(HEX(table_schema), '.', HEX(table_name))";
        return names("SELECT " + key + " FROM information_schema.tables WHERE table_type='VIEW'").stream()
                .map(view -> ",'" + view + "'")
                .collect(Collectors.joining("", key + " NOT IN (''", ")"));
    }

    private String allTables() {
        return " FROM information_schema.tables WHERE table_schema NOT IN " + hiddenDatabases
                + " AND table_type<>'TEMPORARY' ORDER BY table_schema, table_name";
    }

    /** Returns whether a table, view or sequence exists, without opening it. */
    public boolean hasTable(String database, String table) throws E {
        return !query("SELECT 1" + ONE_TABLE, database, table).isEmpty();
    }

    /** Returns a table, view or sequence of any database. */
    public Optional<TableName> table(String database, String table) throws E {
        return query(TABLE_COLUMNS + ONE_TABLE, database, table).stream()
                .map(Catalog::toTable)
                .findFirst();
    }

    public Optional<TableStatus> tableStatus(String database, String table) throws E {
        return query(STATUS_COLUMNS + ONE_TABLE, database, table).stream()
                .map(Catalog::toStatus)
                .findFirst();
    }

    /** Returns whether this is a table, or a view that would run with its definer's privileges in this session. */
    public boolean runsAsDefiner(String database, String view) throws E {
        String sql = "SELECT 1 FROM information_schema.views" + WHERE_TABLE
                + " AND (security_type='DEFINER' OR CAST(definer AS BINARY)=CURRENT_USER())";
        return table(database, view).filter(table -> !table.isView()).isPresent()
                || !query(sql, database, view).isEmpty();
    }

    /** Blocks DDL on a table or view until the transaction ends. Returns false if it does not exist. */
    public static boolean lockDefinition(Connection connection, String database, String name) throws SQLException {
        try { // A failed query keeps its locks. A valid one could run the functions of a view, even with LIMIT 0.
            of(connection).query("SELECT absent.c FROM " + Quoting.qualified(database, name) + " t FOR UPDATE");
        } catch (SQLException e) {
            if (EngineErrors.MISSING_TABLE.contains(e.getErrorCode())) {
                return false;
            } else if (e.getErrorCode() != EngineErrors.UNKNOWN_COLUMN) {
                throw e;
            }
        }
        return true;
    }

    private static TableName toTable(Row row) {
        return new TableName(row.text(0), row.text(1), row.text(2), row.text(3));
    }

    private static TableStatus toStatus(Row row) {
        return new TableStatus(toTable(row), row.text(4), row.number(5), row.number(6), row.number(7), row.number(8));
    }

    /** Returns the columns in order, including invisible ones but not MariaDB's implicit period columns. */
    public List<Column> columns(String database, String table) throws E {
        return query(COLUMNS + WHERE_TABLE + " ORDER BY ordinal_position", database, table).stream()
                .map(Catalog::toColumn)
                .toList();
    }

    /** Returns the {@link #columns(String, String) columns} of several tables of one database, by table. */
    public Map<String, List<Column>> columnsByTable(String database, List<String> tables) throws E {
        return queryTables(COLUMNS, database, tables, " ORDER BY ordinal_position").stream()
                .collect(Collectors.groupingBy(
                        row -> row.text(10), Collectors.mapping(Catalog::toColumn, Collectors.toList())));
    }

    /** Returns the tables, views and sequences of one database that have these names, possibly in another case. */
    public List<TableName> tablesNamed(String database, List<String> tables) throws E {
        return queryTables(TABLE_COLUMNS + " FROM information_schema.tables", database, tables, "").stream()
                .map(Catalog::toTable)
                .toList();
    }

    private List<Row> queryTables(String select, String database, List<String> tables, String order) throws E {
        String placeholders = String.join(",", Collections.nCopies(tables.size(), "?"));
        return query(
                select + " WHERE table_schema=? AND table_name IN (" + placeholders + ")" + order,
                Stream.concat(Stream.of(database), tables.stream()).toArray(String[]::new));
    }

    private static Column toColumn(Row row) {
        return new Column(
                row.text(0),
                row.text(1),
                row.text(2),
                row.text(3).equals("YES"),
                row.values().get(4),
                row.text(5),
                row.text(6),
                row.text(7),
                row.text(8),
                row.text(9).equals("PRI"));
    }

    /** Returns the column names of each of {@link #tables()} in order, keyed by {@link TableName#quoted()}. */
    public Map<String, List<String>> columnNames() throws E {
        Map<String, List<String>> columns = new HashMap<>();
        for (Row row : query("SELECT table_schema, table_name, column_name FROM information_schema.columns"
                + " WHERE table_schema NOT IN " + hiddenDatabases + " ORDER BY ordinal_position")) {
            columns.computeIfAbsent(Quoting.qualified(row.text(0), row.text(1)), table -> new ArrayList<>())
                    .add(row.text(2));
        }
        return columns;
    }

    /** Returns the primary key first, and then the other indexes by name. */
    public List<Index> indexes(String database, String table) throws E {
        String sql = "SELECT index_name, non_unique, column_name FROM information_schema.statistics" + WHERE_TABLE
                + " ORDER BY index_name<>'PRIMARY', index_name, seq_in_index";
        Map<String, List<Row>> partsByIndex = query(sql, database, table).stream()
                .collect(Collectors.groupingBy(row -> row.text(0), LinkedHashMap::new, Collectors.toList()));
        return partsByIndex.values().stream()
                .map(indexRows -> new Index(
                        indexRows.get(0).text(0),
                        texts(indexRows, 2),
                        indexRows.get(0).number(1) == 0))
                .toList();
    }

    /** Returns whether a table has a unique index and another index, but none that identifies every row. */
    public boolean hasAmbiguousRows(String database, String table) throws E {
        String sql = "SELECT 1 FROM information_schema.statistics" + WHERE_TABLE + " AND index_type<>'FULLTEXT'"
                + " HAVING MAX(non_unique=0 AND index_type='BTREE') AND COUNT(DISTINCT index_name)>1"
                + " AND COUNT(DISTINCT index_name)"
                + "=COUNT(DISTINCT IF(non_unique OR nullable='YES' OR index_type<>'BTREE',index_name,NULL))";
        return !query(sql, database, table).isEmpty();
    }

    /** Returns whether an {@code UPDATE} or a {@code DELETE} of the table fires a trigger or writes a history row. */
    public boolean hasSideEffects(String database, String table, String event) throws E {
        return table(database, table).filter(TableName::isVersioned).isPresent()
                || triggers(database, table).stream()
                        .anyMatch(trigger -> trigger.events().contains(event));
    }

    public String version() throws E {
        return query("SELECT VERSION()").get(0).text(0);
    }

    /** Returns whether this engine's applier computes stored generated columns again, as MariaDB does from 11.2. */
    public boolean recomputesStoredColumns() throws E {
        return query("SELECT 0 /*M!110200 + 1 */").get(0).number(0) == 1;
    }

    /** Returns the foreign keys that a table declares, sorted by name. */
    public List<ForeignKey> foreignKeys(String database, String table) throws E {
        return foreignKeysWhere("constraint_schema=? AND table_name=? ORDER BY constraint_name", database, table);
    }

    /**
     * Returns the foreign keys of any table that refer to the given table. MariaDB opens every table for this, and also
     * returns the keys that refer to a table whose name differs only in case.
     */
    public List<ForeignKey> foreignKeysTo(String database, String table) throws E {
        return foreignKeysWhere("unique_constraint_schema=? AND referenced_table_name=?", database, table);
    }

    private List<ForeignKey> foreignKeysWhere(String condition, String... parameters) throws E {
        String keysSql = "SELECT constraint_schema, table_name, constraint_name, unique_constraint_schema,"
                + " referenced_table_name, delete_rule, update_rule FROM information_schema.referential_constraints"
                + " WHERE " + condition;
        String columnsSql = "SELECT column_name, referenced_column_name FROM information_schema.key_column_usage"
                + WHERE_TABLE + " AND constraint_name=? AND referenced_column_name IS NOT NULL"
                + " ORDER BY ordinal_position";
        List<ForeignKey> keys = new ArrayList<>();
        for (Row key : query(keysSql, parameters)) {
            List<Row> columnPairs = query(columnsSql, key.text(0), key.text(1), key.text(2));
            if (!columnPairs.isEmpty()) { // Otherwise the key was just dropped, or the account may not see its columns.
                keys.add(new ForeignKey(
                        key.text(0),
                        key.text(1),
                        key.text(2),
                        texts(columnPairs, 0),
                        key.text(3),
                        key.text(4),
                        texts(columnPairs, 1),
                        key.text(5),
                        key.text(6)));
            }
        }
        return keys;
    }

    /** Returns a table's triggers. Engines hide triggers from accounts that lack privileges. */
    public List<Trigger> triggers(String database, String table) throws E {
        String sql = "SELECT trigger_name, action_timing, event_manipulation FROM information_schema.triggers"
                + " WHERE event_object_schema=? AND event_object_table=?";
        return query(sql, database, table).stream()
                .map(row -> new Trigger(row.text(0), row.text(1).equals("BEFORE"), row.text(2)))
                .toList();
    }

    /** Returns a trigger's body without the escapes in its strings. Unlike {@code SHOW CREATE}, MySQL needs no lock. */
    public String triggerBody(String database, String table, String trigger) throws E {
        String sql = "SELECT action_statement FROM information_schema.triggers"
                + " WHERE event_object_schema=? AND event_object_table=? AND trigger_name=?";
        return String.join(";", names(sql, database, table, trigger));
    }

    /** Returns the query of a view in the engine's canonical form, or an empty string if the view does not exist. */
    public String viewQuery(TableName view) throws E {
        String sql = "SELECT view_definition FROM information_schema.views" + WHERE_TABLE;
        return String.join("", names(sql, view.database(), view.name()));
    }

    /** Returns the routines and packages of all databases, including the system databases. */
    public List<Program> routines() throws E {
        return programs(ROUTINES + " WHERE NOT " + IS_STAND_IN);
    }

    public List<Program> routines(String database) throws E {
        return programs(ROUTINES + " WHERE routine_schema=? AND NOT " + IS_STAND_IN, database);
    }

    /** Returns the procedures of {@link EngineAccess#STAND_IN}. */
    public List<Program> standInProcedures() throws E {
        return programs(ROUTINES + " WHERE " + IS_STAND_IN);
    }

    /** Returns the views of all databases, including the system databases, without opening them. */
    public List<Program> views() throws E {
        return programs(
                "SELECT 'VIEW', table_schema, table_name, table_name, definer, '' FROM information_schema.views");
    }

    /** Returns the triggers of all databases, including the system databases, in firing order. */
    public List<Program> triggers() throws E {
        return programs("SELECT 'TRIGGER', trigger_schema, trigger_name, event_object_table, definer, ''"
                + " FROM information_schema.triggers ORDER BY action_order, trigger_name");
    }

    /** Returns whether an open transaction has changed rows. The account needs the privilege {@code PROCESS}. */
    public boolean hasUncommittedRows() throws E {
        return !query("SELECT 1 FROM information_schema.innodb_trx WHERE trx_rows_modified > 0")
                .isEmpty();
    }

    /** Returns the scheduled events of all databases, including the system databases. */
    public List<Program> events() throws E {
        return programs(
                "SELECT 'EVENT', event_schema, event_name, event_name, definer, status FROM information_schema.events");
    }

    private List<Program> programs(String sql, String... parameters) throws E {
        return query(sql, parameters).stream()
                .map(row -> new Program(row.text(0), row.text(1), row.text(2), row.text(3), row.text(4), row.text(5)))
                .toList();
    }

    /** Returns the character set of a collation that the engine knows. */
    public String characterSet(int collationId) throws E {
        String condition = " WHERE id=" + collationId;
        List<String> found = names("SELECT character_set_name FROM information_schema.collations" + condition);
        if (found.isEmpty()) { // MariaDB lists its newer collations only in this table.
            found = names("SELECT character_set_name FROM information_schema.collation_character_set_applicability"
                    + condition);
        }
        return found.get(0);
    }

    private List<String> names(String sql, String... parameters) throws E {
        return texts(query(sql, parameters), 0);
    }

    private static List<String> texts(List<Row> rows, int column) {
        return rows.stream().map(row -> row.text(column)).toList();
    }

    private List<Row> query(String sql, String... parameters) throws E {
        return connection.rows(sql, parameters).stream().map(Row::new).toList();
    }

    /** Replaces each {@code ?} with a string literal, for the operator's own sessions. */
    private static String bind(String sql, String... parameters) {
        String[] fragments = sql.split("\\?", parameters.length + 1);
        StringBuilder bound = new StringBuilder(fragments[0]);
        for (int i = 0; i < parameters.length; i++) {
            bound.append(Quoting.string(parameters[i])).append(fragments[i + 1]);
        }
        return bound.toString();
    }

    private static List<List<@Nullable String>> prepareAndRead(Connection connection, String sql, String... parameters)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setString(i + 1, parameters[i]);
            }
            try (ResultSet result = statement.executeQuery()) {
                return AdminSession.values(result);
            }
        }
    }
}
