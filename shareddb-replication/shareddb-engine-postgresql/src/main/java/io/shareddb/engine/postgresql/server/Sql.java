package io.shareddb.engine.postgresql.server;

import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.engine.sql.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;

/** Runs the operator's short statements. Stateless. */
public final class Sql {
    private Sql() {}

    /** Runs each statement by itself. */
    public static void execute(Connection connection, String... statements) throws SQLException {
        for (String statement : statements) {
            Jdbc.execute(connection, statement);
        }
    }

    /** Returns the first column of all rows as text. A NULL becomes an empty string. */
    public static List<String> column(Connection connection, String query, Object... parameters) throws SQLException {
        return Jdbc.query(connection, row -> Objects.requireNonNullElse(row.getString(1), ""), query, parameters);
    }

    /** Returns the result of a query with one row and one column. */
    public static String value(Connection connection, String query) throws SQLException {
        return column(connection, query).get(0);
    }

    /** Quotes an identifier. */
    public static String quote(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    /** Commits a transaction that changes no data but waits for the quorum, and returns an LSN within it. */
    public static long commitBarrier(Connection connection) throws SQLException {
        return WalPosition.parseLsn(value(connection, "SELECT pg_logical_emit_message(true, 'shareddb', '')::text"));
    }
}
