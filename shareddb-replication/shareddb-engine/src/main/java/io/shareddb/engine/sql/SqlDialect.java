package io.shareddb.engine.sql;

import io.shareddb.engine.admin.ProblemException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * The family-specific part of the query console and the data browser. Stateless. A method with a connection blocks,
 * sees only what the connection's account may see, and leaves the connection open.
 */
public interface SqlDialect {
    /** Returns whether a database belongs to the engine or the cluster. Such a database may hold password hashes. */
    boolean isSystemDatabase(String name);

    /** Reads all databases except the system databases. */
    DatabaseList readDatabases(Connection connection) throws SQLException;

    /** Reads the table with exactly this name, without its foreign keys. Returns empty if there is no such table. */
    Optional<TableStructure> readTable(Connection connection, String database, String name) throws SQLException;

    /** Reads the foreign keys of a table, ordered by name. */
    List<TableStructure.ForeignKey> readForeignKeys(Connection connection, TableStructure table) throws SQLException;

    /** Returns the index of each colon in {@code sql} that is outside quoted text and comments, in order. */
    List<Integer> findColons(String sql);

    /**
     * Configures a session for one statement whose result may be read slowly.
     *
     * @param maxRows the number of rows after which the engine may end the result; 0 for no limit
     */
    void prepareSession(Connection connection, long maxRows) throws SQLException;

    /** Converts a database error to a problem with a matching HTTP status. */
    ProblemException toProblem(SQLException error);

    /**
     * Throws a syntax error if a read-only session rejected {@code sql} as a write only because the statement is
     * mistyped.
     */
    default void throwIfSyntaxError(String sql, SQLException error) {}

    /**
     * All databases that are visible to an account, with their tables.
     *
     * @param items the databases, ordered by name
     */
    record DatabaseList(List<Database> items) {
        /**
         * One database.
         *
         * @param bytes the engine's estimate of the size of all tables and indexes
         */
        public record Database(String name, long bytes, List<Table> tables) {}

        /**
         * One table.
         *
         * @param kind {@code table}, {@code view} or {@code sequence}
         * @param rows the engine's estimate of the row count
         * @param bytes the engine's estimate of the size, including indexes
         * @param columns the column names, in order
         */
        public record Table(String name, String kind, long rows, long bytes, List<String> columns) {}
    }
}
