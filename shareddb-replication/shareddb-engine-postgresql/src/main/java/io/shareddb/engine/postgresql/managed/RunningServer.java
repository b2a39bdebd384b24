package io.shareddb.engine.postgresql.managed;

import com.zaxxer.hikari.HikariDataSource;
import io.shareddb.engine.BrokenEngineException;
import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.managed.StartWatch;
import io.shareddb.engine.postgresql.process.Postmaster;
import io.shareddb.engine.postgresql.process.ServerHome;
import io.shareddb.engine.postgresql.replication.WalRelay;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.server.PostgresSessions;
import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.engine.postgresql.settings.ConfigurationFile;
import io.shareddb.engine.postgresql.settings.ConfiguredServer;
import io.shareddb.engine.postgresql.wal.ControlFile;
import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.engine.spi.EngineReplication;
import io.shareddb.log.io.DaemonThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import org.postgresql.ds.PGSimpleDataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of a node's server, with its relay and its connection pool. The server always starts as a standby, so it
 * writes nothing before a promotion. Thread-safe.
 */
final class RunningServer implements ConfiguredServer {
    /** Names the relay's socket. No engine has this port. */
    static final int RELAY_PORT = 1;

    static final String HIGHER_LIMITS = "the engine must restart, because the leader's engine has higher limits";

    private static final Logger log = LoggerFactory.getLogger(RunningServer.class);
    private static final int POOL_SIZE = 6;
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(3);
    /** The time in which the engine can resolve a conflict by itself, after {@code max_standby_streaming_delay}. */
    private static final Duration CONFLICT_GRACE = Duration.ofSeconds(2);

    // The engine names the sessions that block a lock, but not those that block a vacuum or DROP DATABASE.
    private static final String END_PAUSED_READER = """
            SELECT pg_terminate_backend(pid) FROM (
                SELECT reader.pid FROM pg_stat_activity reader, pg_stat_activity replay
                WHERE reader.backend_type = 'client backend' AND reader.wait_event = 'ClientWrite'
                    AND replay.backend_type = 'startup' AND pg_last_wal_receive_lsn() > pg_last_wal_replay_lsn()
                    AND current_setting('max_standby_streaming_delay')::interval BETWEEN '0' AND ? * interval '1 ms'
                ORDER BY reader.pid = ANY (pg_blocking_pids(replay.pid)) DESC, reader.xact_start LIMIT 1) AS suspect""";

    // pg_blocking_pids ignores the replay process. Any snapshot may conflict with the replay of a vacuum.
    private static final String END_BLOCKERS = """
            SELECT pg_terminate_backend(reader.pid) FROM pg_stat_activity reader, pg_stat_activity replay
            WHERE reader.backend_type = 'client backend' AND replay.backend_type = 'startup'
                AND (reader.pid IN (SELECT held.pid FROM pg_locks held JOIN pg_locks wanted USING (database, relation)
                        WHERE held.granted AND NOT wanted.granted AND wanted.pid = replay.pid)
                    OR (replay.wait_event ~ '^(RecoveryConflict|Buffer(Pin|Cleanup))'
                        AND reader.backend_xmin IS NOT NULL AND reader.usename <> session_user))""";

    private final Path data;
    private final ConfigurationFile file;
    private final Map<String, Integer> limitsAtStart;
    private final WalRelay relay;
    private final Postmaster postmaster;
    private final HikariDataSource pool;
    private final HikariDataSource pollPool;
    private volatile boolean stopping;
    private volatile String startProgress = "";
    private volatile Stall stall = new Stall(WalPosition.EMPTY, 0);

    /** A position at which the replay has stayed since {@code sinceNanos}, although the history continues. */
    private record Stall(WalPosition position, long sinceNanos) {}

    /** An action on a pooled connection. */
    @FunctionalInterface
    interface SqlCall<T> {
        T run(Connection connection) throws SQLException;
    }

    /** Starts a server whose WAL ends at {@code position}, without waiting for it. */
    RunningServer(ServerHome home, ConfigurationFile file, EngineReplication.Context context, WalPosition position)
            throws IOException {
        this.file = file;
        data = home.data();
        limitsAtStart = ControlFile.read(data).limits();
        Files.write(home.data().resolve("standby.signal"), new byte[0]);
        relay = new WalRelay(
                context.nodeName(),
                home.socket(RELAY_PORT),
                context.history(),
                home.data(),
                home.programs().version(),
                position);
        try {
            postmaster = new Postmaster(
                    home,
                    home.data(),
                    file.commandLine()
                            .with("synchronous_standby_names", PostgresServer.QUORUM_APPLICATION)
                            .with("primary_conninfo", "host=" + home.sockets() + " port=" + RELAY_PORT + " user=relay")
                            .with("hot_standby", "on")
                            .with("wal_receiver_timeout", "0")
                            .with("wal_retrieve_retry_interval", "100ms"));
        } catch (IOException e) {
            relay.close();
            throw e;
        }
        pool = newPool(postmaster.socket(), context.nodeName() + "-engine", POOL_SIZE);
        pollPool = newPool(postmaster.socket(), context.nodeName() + "-engine-poll", 1);
        pollPool.setMaxLifetime(0);
        pollPool.setIdleTimeout(0);
        postmaster.whenExited().thenRun(() -> {
            relay.close();
            DaemonThreads.start(pool.getPoolName(), pool::close); // Closing may take seconds.
            DaemonThreads.start(pollPool.getPoolName(), pollPool::close);
        });
    }

    private static HikariDataSource newPool(Path socket, String name, int size) {
        PGSimpleDataSource source = PostgresSessions.operatorDataSource(socket, PostgresServer.METADATA_DATABASE);
        source.setSocketTimeout((int) Engine.READ_TIMEOUT.toSeconds());
        HikariDataSource created = new HikariDataSource();
        created.setDataSource(source);
        created.setPoolName(name);
        created.setMinimumIdle(0);
        created.setMaximumPoolSize(size);
        created.setInitializationFailTimeout(-1);
        created.setConnectionTimeout(Engine.LEADER_READ_TIMEOUT.toMillis());
        return created;
    }

    /**
     * Waits until the server has replayed its own WAL, and checks that it agrees with the operator about the position.
     * A standby may refuse connections until it gets more WAL, if a transaction with many subtransactions was open.
     */
    void awaitRecovery() throws IOException {
        long end = relay.progress().position().lsn();
        StartWatch watch = new StartWatch(
                postmaster.pid(),
                () -> postmaster.recoveringLsn().stream().map(lsn -> end - lsn).findAny());
        try {
            postmaster.await(() -> {
                var _ = watch.poll();
                startProgress = watch.progress();
                return relay.wasContacted() || isPausedByLimits();
            });
        } finally {
            startProgress = "";
        }
        if (!relay.wasContacted()) {
            throw new EngineException(HIGHER_LIMITS);
        }
        long deadlineNanos = System.nanoTime() + READY_TIMEOUT.toNanos();
        postmaster.await(() -> postmaster.isReady() || System.nanoTime() - deadlineNanos > 0);
        if (postmaster.isReady()) {
            String replayed = value("SELECT pg_last_wal_replay_lsn()::text");
            if (WalPosition.parseLsn(replayed) != relay.progress().position().lsn()) {
                throw new BrokenEngineException("the engine recovered to " + replayed
                        + " (expected: the end of its WAL, " + relay.progress().position() + ")");
            }
        }
    }

    /** Returns whether the replay has met a record that changes a limit. A higher one pauses or ends the replay. */
    boolean hasNewLimits() throws IOException {
        return !ControlFile.read(data).limits().equals(limitsAtStart);
    }

    /** Returns whether the replay has paused at a record that raises a limit. The next start uses the new limit. */
    private boolean isPausedByLimits() throws IOException {
        return hasNewLimits()
                && postmaster.isReady()
                && value("SELECT pg_get_wal_replay_pause_state()").equals("paused");
    }

    /**
     * Ends one session that waits for its client, if the replay has long been stuck before {@code committed}. Such a
     * process ignores the engine's own requests to yield, so it would block the replay and a promotion without limit.
     */
    void unblockReplay(WalPosition committed) {
        WalPosition position = relay.progress().position();
        Stall current = stall;
        long nowNanos = System.nanoTime();
        if (position.contains(committed) || !relay.progress().isFollowing()) {
            stall = new Stall(WalPosition.EMPTY, 0);
        } else if (!position.equals(current.position())) {
            stall = new Stall(position, nowNanos);
        } else if (postmaster.isReady()) {
            long millis = Duration.ofNanos(nowNanos - current.sinceNanos())
                    .minus(CONFLICT_GRACE)
                    .toMillis();
            if (millis > 0
                    && !call(session ->
                            Sql.column(session, END_PAUSED_READER, millis).isEmpty())) {
                log.warn("ended a session whose client does not read, because the replay is stuck at {}", position);
            }
        }
    }

    /** Ends the sessions for which the replay waits, and returns whether there were any. */
    boolean endBlockers() {
        return !call(session -> Sql.column(session, END_BLOCKERS)).isEmpty();
    }

    /** Describes the progress of {@link #awaitRecovery}, or returns an empty string. */
    String startProgress() {
        return startProgress;
    }

    WalRelay relay() {
        return relay;
    }

    Postmaster postmaster() {
        return postmaster;
    }

    /** Shuts the server down, and returns whether the shutdown was clean. Blocks. */
    boolean stop(Duration grace) {
        stopping = true;
        return postmaster.stop(grace);
    }

    void kill() {
        stopping = true;
        relay.close();
        postmaster.kill();
    }

    boolean isServing() {
        return !stopping && postmaster.isAlive();
    }

    @Override
    public ConfigurationFile configurationFile() {
        return file;
    }

    @Override
    public Connection connection() throws SQLException {
        return borrow(pool);
    }

    @Override
    public Connection connectUnpooled() throws SQLException {
        PGSimpleDataSource source =
                PostgresSessions.operatorDataSource(postmaster.socket(), PostgresServer.METADATA_DATABASE);
        source.setSocketTimeout((int) Engine.READ_TIMEOUT.toSeconds());
        return source.getConnection();
    }

    /** Opens a connection to {@code database} that waits only briefly for a lock, because clients queue behind it. */
    Connection connectForDdl(String database) throws SQLException {
        PGSimpleDataSource source = PostgresSessions.operatorDataSource(postmaster.socket(), database);
        source.setOptions(source.getOptions() + " -c lock_timeout=100ms");
        return source.getConnection();
    }

    private Connection borrow(HikariDataSource source) throws SQLException {
        // A stopping server ends its sessions long before it exits. The pool would warn about each of them.
        if (!isServing()) {
            throw new SQLException("the engine is not running", "57P03");
        }
        return source.getConnection();
    }

    /** Runs {@code call}, and reports a failure as an {@link EngineException}. */
    <T> T call(SqlCall<T> call) {
        return call(pool, call);
    }

    private <T> T call(HikariDataSource source, SqlCall<T> call) {
        try (Connection connection = borrow(source)) {
            return call.run(connection);
        } catch (SQLException e) {
            throw new EngineException("a statement of the operator failed: " + e.getMessage(), e);
        }
    }

    String value(String query) {
        return call(connection -> Sql.value(connection, query));
    }

    /**
     * Runs a query that takes no lock, such as a health poll, on a connection that stays open. A client's lock on a
     * catalog can block all new connections and all lookups in the pool, which must not look like a hung engine.
     */
    String poll(String query) {
        return call(pollPool, connection -> Sql.value(connection, query));
    }
}
