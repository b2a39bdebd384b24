package io.shareddb.engine.postgresql.catalog;

import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.engine.sql.Jdbc;
import io.shareddb.engine.sql.SqlDialect.DatabaseList;
import io.shareddb.engine.sql.SqlDialect.Dependent;
import io.shareddb.engine.sql.TablePath;
import io.shareddb.engine.sql.TableStructure;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Reads the user objects on which a connection's role has privileges. Not thread-safe. Methods block. */
public record PostgresCatalog(Connection connection) {
    /** The {@linkplain TableStructure.Field#extra attribute} of identity and serial columns. */
    public static final String AUTO_INCREMENT = "auto_increment";

    private static final String DATABASES = """
            SELECT datname FROM pg_database
            WHERE datallowconn AND datconnlimit <> -2 AND NOT datistemplate AND has_database_privilege(oid, 'CONNECT')
            ORDER BY datname""";

    /** The objects of {@code initdb} have IDs below 16384. */
    private static final String USER_DATA = """
            SELECT FROM pg_database WHERE oid >= 16384 AND datname <> ?
            UNION ALL SELECT FROM pg_class WHERE oid >= 16384 LIMIT 1""";

    /**
     * A table that was never analyzed, or was empty then, has no useful statistics. The query then assumes 100 bytes
     * per row, and one row in the last page. A follower has no counters of changed rows that could improve on this.
     */
    private static final String TABLES = """
            SELECT nspname, relname, format('%I.%I', nspname, relname) AS quoted, amname, size.*,
                   getdatabaseencoding() AS encoding,
                   CASE WHEN relkind IN ('v', 'm') THEN 'view' ELSE 'table' END AS kind,
                   ARRAY(SELECT attname::text FROM pg_attribute
                         WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped ORDER BY attnum) AS columns
            FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace LEFT JOIN pg_am a ON a.oid = relam
            LEFT JOIN LATERAL (
                SELECT sum(pg_total_relation_size(p.oid)) AS bytes,
                       sum(CASE WHEN p.reltuples > 0 THEN p.reltuples::bigint
                                WHEN pg_relation_size(p.oid) = 0 THEN 0
                                ELSE (pg_relation_size(p.oid) - 8192) / 100 + 1 END) AS estimate
                FROM pg_class p
                WHERE p.relkind <> 'p' AND p.oid = ANY (ARRAY(
                    WITH RECURSIVE tree (id) AS (
                        SELECT c.oid UNION SELECT inhrelid FROM pg_inherits JOIN tree ON inhparent = id)
                    TABLE tree))
                  -- The size of a locked table is omitted, because the functions would wait for the lock.
                  AND p.oid <> ALL (ARRAY(SELECT relation FROM pg_locks
                                          WHERE locktype = 'relation' AND mode = 'AccessExclusiveLock'))) size ON true
            WHERE relkind IN ('r', 'p', 'f', 'v', 'm') AND nspname !~ '^(pg_|information_schema$)'
              AND has_schema_privilege(n.oid, 'USAGE') AND has_any_column_privilege(c.oid, 'SELECT, INSERT, UPDATE')
            """;

    /** A domain shares the output function of its base type, whose name therefore identifies that type. */
    private static final String COLUMNS = """
            SELECT attname, quote_ident(attname) AS quoted, format_type(atttypid, atttypmod) AS type, attnotnull,
                   regexp_replace(typoutput::text, '_?out$', '') AS base_type,
                   -- The operators of an extension's type may be outside the search path.
                   CASE WHEN typoutput::oid < 16384 THEN typcategory ELSE 'U' END AS typcategory,
                   expression, col_description(attrelid, attnum) AS comment,
                   ARRAY(SELECT enumlabel::text FROM pg_enum WHERE enumtypid IN (atttypid, typbasetype)
                         ORDER BY enumsortorder) AS choices,
                   CASE WHEN attidentity <> '' OR expression LIKE 'nextval(%' THEN 'auto_increment'
                        WHEN attgenerated = 's' THEN 'stored generated'
                        WHEN attgenerated = 'v' THEN 'virtual generated' END AS extra
            FROM pg_attribute JOIN pg_type t ON t.oid = atttypid
            LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
            -- With a table, each call takes time for all of its columns. Only generated columns can name others.
            CROSS JOIN pg_get_expr(adbin, CASE attgenerated WHEN '' THEN 0 ELSE adrelid END) expression
            WHERE attrelid = ?::regclass AND attnum > 0 AND NOT attisdropped ORDER BY attnum""";

    /** The condition of a partial index is listed like an expression, so that the index cannot serve as a key. */
    private static final String INDEXES = """
            SELECT relname, indisunique,
                   ARRAY(SELECT coalesce(attname::text, '(' || pg_get_indexdef(indexrelid, part, true) || ')')
                         FROM generate_series(1, indnkeyatts) part
                         LEFT JOIN pg_attribute ON attrelid = indrelid AND attnum = indkey[part - 1] ORDER BY part)
                   || array_remove(ARRAY['(WHERE ' || pg_get_expr(indpred, indrelid, true) || ')'], NULL) AS columns
            FROM pg_index JOIN pg_class c ON c.oid = indexrelid
            WHERE indrelid = ?::regclass AND indisvalid ORDER BY indisprimary DESC, relname""";

    private static final String FOREIGN_KEYS = """
            SELECT conname, confrelid::regclass AS parent, confdeltype, confupdtype,
                   ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = conrelid AND attnum = ANY (conkey)
                         ORDER BY array_position(conkey, attnum)) AS columns,
                   ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = confrelid AND attnum = ANY (confkey)
                         ORDER BY array_position(confkey, attnum)) AS parent_columns
            FROM pg_constraint WHERE conrelid = ?::regclass AND contype = 'f' ORDER BY conname""";

    /** The copies of a constraint on partitions have a parent, and are left out. */
    private static final String DEPENDENTS = """
            SELECT n.nspname, c.relname, confdeltype
            FROM pg_constraint JOIN pg_class c ON c.oid = conrelid JOIN pg_namespace n ON n.oid = c.relnamespace
            JOIN pg_class p ON p.oid = confrelid JOIN pg_namespace pn ON pn.oid = p.relnamespace
            WHERE pn.nspname = ? AND p.relname = ? AND contype = 'f' AND confdeltype IN ('c', 'n', 'd')
              AND (conparentid = 0 OR p.relispartition)
            ORDER BY n.nspname, c.relname""";

    /** Returns the databases to which the role may connect, without templates. */
    public List<String> databases() throws SQLException {
        return Jdbc.query(connection, row -> row.getString(1), DATABASES);
    }

    /** Returns whether the server has a user database, or the connection's database has a user table. */
    public boolean hasUserData() throws SQLException {
        return !Jdbc.query(connection, row -> true, USER_DATA, PostgresServer.METADATA_DATABASE)
                .isEmpty();
    }

    /** Returns whether a database exists, even if the role may not connect to it. */
    public boolean hasDatabase(String name) throws SQLException {
        return !Jdbc.query(connection, row -> true, "SELECT FROM pg_database WHERE datname = ?", name)
                .isEmpty();
    }

    /** Returns the tables and views of the connection's database. */
    public List<DatabaseList.Table> tables() throws SQLException {
        return Jdbc.query(
                connection,
                row -> new DatabaseList.Table(
                        row.getString("nspname"),
                        row.getString("relname"),
                        row.getString("kind"),
                        row.getLong("estimate"),
                        row.getLong("bytes"),
                        names(row, "columns")),
                TABLES + "ORDER BY nspname, relname");
    }

    /** Returns a table of the connection's database, without its foreign keys. A table without columns is ignored. */
    public Optional<TableStructure> table(String schema, String name) throws SQLException {
        return Jdbc.query(connection, this::toStructure, TABLES + "AND nspname = ? AND relname = ?", schema, name)
                .stream()
                .filter(table -> !table.columns().isEmpty())
                .findFirst();
    }

    private TableStructure toStructure(ResultSet row) throws SQLException {
        String quoted = row.getString("quoted");
        return new TableStructure(
                connection.getCatalog(),
                row.getString("nspname"),
                row.getString("relname"),
                row.getString("kind"),
                row.getString("amname"),
                row.getString("encoding"),
                null,
                row.getLong("estimate"),
                Jdbc.query(connection, PostgresCatalog::toField, COLUMNS, quoted),
                Jdbc.query(connection, PostgresCatalog::toIndex, INDEXES, quoted),
                List.of(),
                quoted);
    }

    private static TableStructure.Field toField(ResultSet row) throws SQLException {
        boolean nullable = !row.getBoolean("attnotnull");
        String baseType = row.getString("base_type");
        return new TableStructure.Field(
                row.getString("attname"),
                row.getString("type"),
                PostgresColumn.formatOf(baseType),
                nullable,
                row.getString("expression"),
                row.getString("extra"),
                row.getString("comment"),
                names(row, "choices"),
                new PostgresColumn(row.getString("quoted"), baseType, row.getString("typcategory"), nullable));
    }

    private static TableStructure.Index toIndex(ResultSet row) throws SQLException {
        return new TableStructure.Index(row.getString("relname"), names(row, "columns"), row.getBoolean("indisunique"));
    }

    /** Returns the foreign keys of a table, ordered by name. */
    public List<TableStructure.ForeignKey> foreignKeys(TableStructure table) throws SQLException {
        return Jdbc.query(
                connection,
                row -> new TableStructure.ForeignKey(
                        row.getString("conname"),
                        names(row, "columns"),
                        row.getString("parent") + " (" + String.join(", ", names(row, "parent_columns")) + ")",
                        action(row.getString("confdeltype")),
                        action(row.getString("confupdtype"))),
                FOREIGN_KEYS,
                table.sqlName());
    }

    /** Returns the tables whose foreign keys follow the deletion of a row from {@code table}. */
    public List<Dependent> dependents(TablePath table) throws SQLException {
        return Jdbc.query(
                connection,
                row -> new Dependent(
                        new TablePath(table.database(), row.getString("nspname"), row.getString("relname")),
                        action(row.getString("confdeltype"))),
                DEPENDENTS,
                table.schema(),
                table.name());
    }

    private static String action(String code) {
        return switch (code) {
            case "c" -> "CASCADE";
            case "r" -> "RESTRICT";
            case "n" -> "SET NULL";
            case "d" -> "SET DEFAULT";
            default -> "NO ACTION";
        };
    }

    private static List<String> names(ResultSet row, String column) throws SQLException {
        return List.of((String[]) row.getArray(column).getArray());
    }

    /** Returns the unlogged tables and then the sequences, each as its kind and its quoted name. */
    public List<String> unloggedRelations() throws SQLException {
        return Sql.column(connection, """
                SELECT concat(CASE relkind WHEN 'S' THEN 'SEQUENCE ' ELSE 'TABLE ' END, oid::regclass)
                FROM pg_class WHERE relpersistence = 'u' AND relkind IN ('r', 'S') ORDER BY relkind = 'S', oid""");
    }
}
