package io.shareddb.proxy.mysql.admin;

import io.shareddb.engine.sql.Jdbc;
import io.shareddb.engine.sql.SqlConnections;
import io.shareddb.engine.sql.SqlSession;
import io.shareddb.proxy.AdminClient;
import io.shareddb.proxy.admin.DriverSession;
import io.shareddb.proxy.admin.RowAllowance;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * A session of the management API through this node's MySQL proxy.
 *
 * @param connectionId the connection's ID in the proxy
 */
record ProxySqlSession(
        Connection connection,
        long connectionId,
        AdminClient.NodeNames nodeNames,
        SqlConnections.Options options,
        RowAllowance allowance,
        ControlConnections controlConnections)
        implements DriverSession {
    /** Opens a second connection with the same account, which may kill this session's statements. */
    interface ControlConnections {
        Connection open() throws SQLException;
    }

    @Override
    public void initialize() throws SQLException {
        LargeRowGuard.install(connection, allowance);
        if (!options.consistency().isEmpty()) {
            Jdbc.execute(connection, "SET SESSION shareddb_consistency = '" + options.consistency() + "'");
        }
    }

    @Override
    public SqlSession.Origin origin() throws SQLException {
        boolean ranOnLeader = readVariable("shareddb_last_engine").equals("leader");
        return nodeNames.origin(ranOnLeader, readVariable(options.write() ? "shareddb_seq" : "shareddb_min_seq"));
    }

    private String readVariable(String variable) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT @@" + variable)) {
            return rows.next() ? rows.getString(1) : "";
        }
    }

    @Override
    public void cancel() throws SQLException {
        try (Connection control = controlConnections.open()) {
            Jdbc.execute(control, "KILL QUERY " + connectionId);
        }
    }
}
