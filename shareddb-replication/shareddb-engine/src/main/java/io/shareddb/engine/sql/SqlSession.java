package io.shareddb.engine.sql;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;

/** A database session. Not thread-safe, except for {@link #cancel}. */
public interface SqlSession extends AutoCloseable {
    /**
     * Returns the session's connection. Rows are streamed, so a result must be closed before the next statement runs.
     * Values use the engine's text format, and {@code getBytes} returns them unchanged.
     */
    Connection connection();

    /** Advances a streamed result, like {@link ResultSet#next}. A session may adapt the fetch size to the rows. */
    default boolean next(ResultSet rows) throws SQLException {
        return rows.next();
    }

    /** Returns the node that executed the last statement, and its position in the transaction history. */
    Origin origin() throws SQLException;

    /** Cancels the running statement. May be called from any thread, and blocks only briefly. */
    void cancel();

    /** Returns whether the session's statement was killed because it timed out. */
    boolean isExpired();

    /** Drops the connection without reading the remaining rows. */
    void abort();

    @Override
    void close();

    /**
     * The source of a result.
     *
     * @param node the node's name
     * @param role {@code leader} or {@code follower}; {@code branch} for a point-in-time query
     * @param seq the result reflects at least all transactions up to this one; after a write, this is the write's
     *     transaction or a later one
     */
    record Origin(String node, String role, String seq) {}
}
