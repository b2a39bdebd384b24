package io.shareddb.proxy.admin;

import io.shareddb.engine.sql.SqlSession;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;

/** The family-specific part of a {@link SqlSession}, which documents the methods. */
public interface DriverSession {
    Connection connection();

    /** Configures the new connection. The session's time limit already applies. */
    void initialize() throws SQLException;

    default boolean next(ResultSet rows) throws SQLException {
        return rows.next();
    }

    SqlSession.Origin origin() throws SQLException;

    void cancel() throws SQLException;
}
