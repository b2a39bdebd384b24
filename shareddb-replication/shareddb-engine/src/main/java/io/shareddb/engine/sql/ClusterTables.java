package io.shareddb.engine.sql;

import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Freshness;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.sql.MetadataDialect.Failure;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.WorkerPools;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides access to the cluster's metadata tables. The tables have their own database, which is replicated and
 * included in snapshots and dumps like user data. The first write creates them.
 *
 * <p>Thread-safe. Methods block unless documented otherwise.
 */
final class ClusterTables implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ClusterTables.class);

    private static final int MAX_ATTEMPTS = 5;

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final SqlConnections.Options READ_OPTIONS = new SqlConnections.Options("", false, "node", TIMEOUT);
    private static final SqlConnections.Options WRITE_OPTIONS = new SqlConnections.Options("", true, "", TIMEOUT);

    private static final int MAX_QUEUED_WRITES = 100;

    private final SqlConnections connections;
    private final MetadataDialect dialect;
    private final ThreadPoolExecutor backgroundWriter;

    /**
     * An operation that runs on one connection. A write runs as one transaction and is repeated after a retryable
     * error.
     */
    @FunctionalInterface
    interface SqlAction<T> {
        T run(Connection connection) throws SQLException;
    }

    ClusterTables(SqlConnections connections, MetadataDialect dialect) {
        this.dialect = dialect;
        this.connections = connections;
        backgroundWriter = WorkerPools.create(1, MAX_QUEUED_WRITES, DaemonThreads.factory("cluster-tables"));
        backgroundWriter.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    }

    /**
     * Runs {@link #write} in the background and returns immediately. The write is lost if it fails or the queue is
     * full.
     */
    void writeAsync(SqlAction<?> action) {
        backgroundWriter.execute(() -> {
            try {
                write(action);
            } catch (ProblemException e) {
                log.debug("a background write to the cluster tables failed: {}", e.getMessage());
            }
        });
    }

    @Override
    public void close() {
        backgroundWriter.shutdownNow();
    }

    /**
     * Runs a read. Falls back to this node's data if there is no leader.
     *
     * @param defaultValue the result if the tables do not exist yet
     * @throws ProblemException if the database is unavailable
     */
    <T> T read(T defaultValue, SqlAction<T> action) {
        try {
            return read(READ_OPTIONS, defaultValue, action);
        } catch (SQLException e) {
            if (dialect.classify(e) != Failure.NO_LEADER) {
                throw unavailable(e);
            }
        }
        return read(Freshness.LOCAL, defaultValue, action); // There is no leader, so accept possibly stale data.
    }

    /**
     * Runs a read without any fallback.
     *
     * @param defaultValue the result if the tables do not exist yet
     */
    <T> T read(Freshness freshness, T defaultValue, SqlAction<T> action) {
        try {
            return read(new SqlConnections.Options("", false, freshness.consistency(), TIMEOUT), defaultValue, action);
        } catch (SQLException e) {
            throw unavailable(e);
        }
    }

    private <T> T read(SqlConnections.Options options, T defaultValue, SqlAction<T> action) throws SQLException {
        try (SqlSession session = connections.open(Caller.CLUSTER, options)) {
            return action.run(session.connection());
        } catch (SQLException e) {
            if (dialect.classify(e) == Failure.MISSING_TABLE) {
                return defaultValue;
            }
            throw e;
        }
    }

    /**
     * Runs {@code action} in one transaction and returns once a quorum has stored it. Creates missing tables, and
     * retries after a deadlock or a lock wait timeout.
     *
     * @throws ProblemException if the database rejects the write, or if {@code action} throws one; in the latter case
     *     the transaction is rolled back
     */
    <T> T write(SqlAction<T> action) {
        for (int attempt = 1; ; attempt++) {
            try (SqlSession session = connections.open(Caller.CLUSTER, WRITE_OPTIONS)) {
                Connection connection = session.connection();
                connection.setAutoCommit(false);
                try {
                    T result = action.run(connection);
                    connection.commit();
                    return result;
                } catch (SQLException | RuntimeException e) {
                    connection.rollback();
                    throw e;
                }
            } catch (SQLException e) {
                boolean retryable =
                        dialect.classify(e) == Failure.MISSING_TABLE || dialect.classify(e) == Failure.CONFLICT;
                if (!retryable || attempt == MAX_ATTEMPTS) {
                    throw unavailable(e);
                }
                if (dialect.classify(e) == Failure.MISSING_TABLE) {
                    createSchema();
                }
            }
        }
    }

    /** Executes one statement as a {@link #write}, and returns the number of affected rows. */
    int update(String sql, @Nullable Object... values) {
        return write(connection -> Jdbc.update(connection, sql, values));
    }

    /** Executes one query as a {@link #read}. The result is empty if the tables do not exist yet. */
    <T> List<T> query(Jdbc.RowMapper<T> mapper, String sql, Object... values) {
        return read(List.of(), connection -> Jdbc.query(connection, mapper, sql, values));
    }

    private void createSchema() {
        try (SqlSession session = connections.open(Caller.CLUSTER, WRITE_OPTIONS)) {
            dialect.createSchema(session.connection());
        } catch (SQLException e) {
            throw unavailable(e);
        }
    }

    private static ProblemException unavailable(SQLException e) {
        return new ProblemException(new Problem(
                503,
                "database-unavailable",
                "The database is unavailable",
                "error " + (e.getErrorCode() == 0 ? e.getSQLState() : String.valueOf(e.getErrorCode())) + ": "
                        + e.getMessage(),
                "try again in a moment"));
    }
}
