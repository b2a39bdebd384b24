package io.shareddb.junit.internal;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads the comparable content of a PostgreSQL database. Unlogged tables are left out because only the leader has their
 * rows, and sequences because the WAL reserves their values in advance. A standby does not list its prepared
 * transactions. Stateless.
 */
public final class PostgresContent {
    /** Selects the names of the databases to compare. A session on a template would block {@code CREATE DATABASE}. */
    public static final String DATABASES =
            "SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate AND datconnlimit <> -2";

    /** The condition for an object that {@code initdb} did not create. */
    private static final String IS_USER_OID = " >= 16384";

    private static final String TABLES = "SELECT oid::regclass FROM pg_class"
            + " WHERE relkind IN ('r', 'm') AND relpersistence = 'p' AND relispopulated AND oid" + IS_USER_OID;

    private static final Map<String, String> CATALOGS = Map.of(
            "roles", "pg_authid",
            "memberships", "pg_auth_members",
            "schemas", "pg_namespace",
            "large objects", "pg_largeobject",
            "relations", "(SELECT oid, relname, relowner, relacl FROM pg_class WHERE oid" + IS_USER_OID + ")",
            "columns", "(SELECT * FROM pg_attribute WHERE attrelid" + IS_USER_OID + ")",
            "constraints", "(SELECT * FROM pg_constraint WHERE oid" + IS_USER_OID + ")",
            "routines", "(SELECT * FROM pg_proc WHERE oid" + IS_USER_OID + ")",
            "triggers", "pg_trigger");

    private PostgresContent() {}

    /** Returns a checksum for each table and each kind of schema object. The connection must be a superuser's. */
    public static Map<String, String> read(Connection connection) throws SQLException {
        Map<String, String> content = new TreeMap<>();
        try (Statement statement = connection.createStatement()) {
            for (String table : Engines.column(statement, TABLES)) {
                content.put("table " + table, checksum(statement, "ONLY " + table));
            }
            for (Map.Entry<String, String> catalog : CATALOGS.entrySet()) {
                content.put(catalog.getKey(), checksum(statement, catalog.getValue()));
            }
        }
        return content;
    }

    private static String checksum(Statement statement, String source) throws SQLException {
        String sql = "SELECT concat(count(*), ' rows, hash ', sum(hashtextextended(ROW(r.*)::text, 0))) FROM ";
        return Engines.column(statement, sql + source + " AS r").get(0);
    }
}
