package io.shareddb.engine.postgresql.settings;

import java.sql.Connection;
import java.sql.SQLException;

/** One run of a server, as its configurator uses it. Thread-safe. */
public interface ConfiguredServer {

    ConfigurationFile configurationFile();

    /** Borrows a pooled connection of the operator, which the caller closes. Blocks. */
    Connection connection() throws SQLException;

    /** Opens a connection of the operator whose process ends when the caller closes it. Blocks. */
    Connection connectUnpooled() throws SQLException;
}
