package io.shareddb.node.admin;

import com.mysql.cj.jdbc.JdbcConnection;
import io.shareddb.api.admin.query.SqlConnections;
import io.shareddb.api.admin.query.SqlSession;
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
    private final ProxySqlConnections.Naming naming;
    private final Callable<Connection> another;
    private final Runnable closed;
    private final long id;
    private final boolean writes;
    private final Future<?> expiry;
    private final Future<?> end;
    private volatile boolean expired;
    private boolean open = true;

    /**
     * Wraps a newly opened connection and starts its timeout.
     *
     * @param another opens a second connection with the same account, which may kill this session's statements
     * @param closed runs once when the session closes
     */
    ProxySqlSession(
            Connection connection,
            ProxySqlConnections.Naming naming,
            SqlConnections.Options options,
            ScheduledExecutorService watch,
            Callable<Connection> another,
            Runnable closed)
            throws SQLException {
        this.connection = connection;
        this.naming = naming;
        this.another = another;
        this.closed = closed;
        this.writes = options.write();
        this.id = connection.unwrap(JdbcConnection.class).getId();
        long millis = options.limit().toMillis();
        this.expiry = watch.schedule(this::expire, millis, TimeUnit.MILLISECONDS);
        this.end = watch.schedule(this::abandon, millis + GRACE_MILLIS, TimeUnit.MILLISECONDS);
        if (!options.consistency().isEmpty()) {
            try (Statement statement = connection.createStatement()) {
                statement.execute("SET SESSION shareddb_consistency = '" + options.consistency() + "'");
            } catch (SQLException e) {
                stopWatch();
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
        boolean elsewhere = ask("shareddb_last_engine").equals("leader");
        String seq = ask(writes ? "shareddb_seq" : "shareddb_min_seq");
        return new Origin(
                elsewhere ? naming.leader() : naming.own(), elsewhere || naming.leads() ? "leader" : "follower", seq);
    }

    private String ask(String variable) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT @@" + variable)) {
            return rows.next() ? rows.getString(1) : "";
        }
    }

    @Override
    public void cancel() {
        try (Connection other = another.call();
                Statement statement = other.createStatement()) {
            statement.execute("KILL QUERY " + id);
        } catch (Exception e) { // The session has already closed, or the server does not respond.
            log.debug("statement of session {} cannot be ended: {}", id, e.toString());
        }
    }

    @Override
    public void abandon() {
        try {
            connection.abort(Runnable::run);
        } catch (SQLException e) {
            log.debug("session {} cannot be hung up: {}", id, e.toString());
        }
    }

    private void stopWatch() {
        expiry.cancel(false);
        end.cancel(false);
    }

    @Override
    public void close() {
        if (!open) {
            return;
        }
        open = false;
        stopWatch();
        try {
            connection.close();
        } catch (SQLException e) {
            log.debug("session {} was lost before it was closed: {}", id, e.toString());
        } finally {
            closed.run();
        }
    }
}
