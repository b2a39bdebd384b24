package io.shareddb.engine.sql;

import java.sql.Connection;
import java.sql.SQLException;

/** The family-specific SQL of a {@link JdbcMetadataStore}. Stateless. Methods with a connection block. */
public interface MetadataDialect {
    /** The errors that the store distinguishes. */
    enum Failure {
        MISSING_TABLE,
        DUPLICATE_KEY,
        /** The transaction was rolled back because of another transaction, and can be retried. */
        CONFLICT,
        NO_LEADER,
        OTHER
    }

    Failure classify(SQLException error);

    /** Creates the tables that do not exist yet. Several nodes may call this method at the same time. */
    void createSchema(Connection connection) throws SQLException;

    /** Returns the name by which statements refer to one of the store's tables. */
    String qualify(String table);

    /** Returns the clause that makes an {@code INSERT} keep an existing row with the same {@code id}. */
    String keepExistingRow();

    /** Returns a statement that deletes at most {@code limit} matching rows of a table with the key {@code id}. */
    String deleteSome(String table, String condition, int limit);

    /** Blocks other transactions' inserts, if {@code SELECT ... FOR UPDATE} does not lock the gaps between rows. */
    default void blockInserts(Connection connection, String table) throws SQLException {}
}
