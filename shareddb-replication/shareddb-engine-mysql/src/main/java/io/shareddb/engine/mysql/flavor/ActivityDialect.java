package io.shareddb.engine.mysql.flavor;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** How this kind of engine tells what its connections do. Stateless. */
@FunctionalInterface
public interface ActivityDialect {
    /** All connections; {@code administration} may see them, and stays the caller's. Blocks. */
    List<ConnectionActivity> read(Connection administration) throws SQLException;
}
