package io.shareddb.engine.mysql.flavor;

import io.shareddb.engine.monitor.ConnectionActivity;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Reads the current activity of an engine's connections. Stateless. */
@FunctionalInterface
public interface ActivityDialect {
    /**
     * Returns the activity of all connections. {@code administration} must have the privilege to see them, and is not
     * closed. Blocks.
     */
    List<ConnectionActivity> read(Connection administration) throws SQLException;
}
