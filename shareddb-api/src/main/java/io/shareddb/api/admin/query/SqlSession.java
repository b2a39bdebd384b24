package io.shareddb.api.admin.query;

import java.sql.Connection;
import java.sql.SQLException;

/** A session on the database. One thread, but for {@link #cancel}. */
public interface SqlSession extends AutoCloseable {
    /**
     * Its connection. Rows come as they are read, so the next statement has to wait until a result is closed. Values
     * are in the text form of the engine: {@code getBytes} gives them unchanged.
     */
    Connection connection();

    /** Who executed the last statement, and how far the history was. */
    Origin origin() throws SQLException;

    /** Ends the statement that is being executed. Any thread; does not block for long. */
    void cancel();

    /** Whether its time was up, so that its statement was ended. */
    boolean isExpired();

    /** Hangs up, so that rows which nobody wants are not read. */
    void abandon();

    @Override
    void close();

    /**
     * Where a result comes from.
     *
     * @param node its name
     * @param role {@code leader} or {@code follower}; {@code branch} for a state of the past
     * @param seq the result holds at least all transactions up to this one; after a write, this one is the write's own
     *     or a later one
     */
    record Origin(String node, String role, String seq) {}
}
