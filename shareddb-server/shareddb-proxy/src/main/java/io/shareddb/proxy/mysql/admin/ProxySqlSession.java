package io.shareddb.proxy.mysql.admin;

import com.mysql.cj.jdbc.JdbcConnection;
import io.shareddb.engine.sql.SqlConnections;
import io.shareddb.engine.sql.SqlSession;
import io.shareddb.proxy.AdminClient;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A SQL session through this node's proxy that is terminated when its time limit expires. */
final class ProxySqlSession implements SqlSession {
    private static final Logger log = LoggerFactory.getLogger(ProxySqlSession.class);

    /**
     * The delay between killing a statement and aborting the connection. An engine either stops the statement
     * immediately or hangs.
     */
    private static final long GRACE_MILLIS = 5000;

    private final Connection connection;
    private final AdminClient.NodeNames nodeNames;
    private final Callable<Connection> controlConnections;
    private final Runnable onClose;
    private final long connectionId;
    private final boolean writable;
    private final Future<?> expiryTask;
    private final Future<?> abortTask;
    private volatile boolean expired;
    private boolean open = true;

    /**
     * Wraps a newly opened connection and starts its timeout.
     *
     * @param controlConnections opens a second connection with the same account, which may kill this session's
     *     statements
     * @param onClose runs once when the session closes
     */
    ProxySqlSession(
            Connection connection,
            AdminClient.NodeNames nodeNames,
            SqlConnections.Options options,
            ScheduledExecutorService timer,
            Callable<Connection> controlConnections,
            Runnable onClose)
            throws SQLException {
        this.connection = connection;
        this.nodeNames = nodeNames;
        this.controlConnections = controlConnections;
        this.onClose = onClose;
        this.writable = options.write();
        this.connectionId = connection.unwrap(JdbcConnection.class).getId();
        long timeoutMillis = options.timeout().toMillis();
        this.expiryTask = timer.schedule(this::expire, timeoutMillis, TimeUnit.MILLISECONDS);
        this.abortTask = timer.schedule(this::abort, timeoutMillis + GRACE_MILLIS, TimeUnit.MILLISECONDS);
        if (!options.consistency().isEmpty()) {
            try (Statement statement = connection.createStatement()) {
                statement.execute("SET SESSION shareddb_consistency = '" + options.consistency() + "'");
            } catch (SQLException e) {
                cancelTimers();
                connection.close();
                throw e;
            }
        }
    }

    @Override
    public Connection connection() {
        return connection;
    }

    private void expire() {
        expired = true;
        cancel();
    }

    @Override
    public boolean isExpired() {
        return expired;
    }

    @Override
    public Origin origin() throws SQLException {
        boolean ranOnLeader = readVariable("shareddb_last_engine").equals("leader");
        String seq = readVariable(writable ? "shareddb_seq" : "shareddb_min_seq");
        return new Origin(
                ranOnLeader ? nodeNames.leaderName() : nodeNames.localName(),
                ranOnLeader || nodeNames.isLeader() ? "leader" : "follower",
                seq);
    }

    private String readVariable(String variable) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT @@" + variable)) {
            return rows.next() ? rows.getString(1) : "";
        }
    }

    @Override
    public void cancel() {
        try (Connection control = controlConnections.call();
                Statement statement = control.createStatement()) {
            statement.execute("KILL QUERY " + connectionId);
        } catch (Exception e) { // The session has already closed, or the server does not respond.
            log.debug("cannot cancel the statement of session {}: {}", connectionId, e.toString());
        }
    }

    @Override
    public void abort() {
        try {
            connection.abort(Runnable::run);
        } catch (SQLException e) {
            log.debug("cannot abort session {}: {}", connectionId, e.toString());
        }
    }

    private void cancelTimers() {
        expiryTask.cancel(false);
        abortTask.cancel(false);
    }

    @Override
    public void close() {
        if (!open) {
            return;
        }
        open = false;
        cancelTimers();
        try {
            connection.close();
        } catch (SQLException e) {
            log.debug("session {} was lost before it was closed: {}", connectionId, e.toString());
        } finally {
            onClose.run();
        }
    }
}
