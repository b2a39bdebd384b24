package io.shareddb.engine.mysql.flavor.mysql;

import io.shareddb.engine.DivergedException;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineState;
import io.shareddb.engine.RelayAddress;
import io.shareddb.engine.mysql.admin.GlobalVariables;
import io.shareddb.engine.mysql.admin.LocalWrites;
import io.shareddb.engine.mysql.admin.NamedLock;
import io.shareddb.engine.mysql.admin.SqlEngine;
import io.shareddb.engine.mysql.author.StandIn;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.engine.mysql.copy.LoadMarker;
import io.shareddb.engine.mysql.copy.RowReaders;
import io.shareddb.engine.mysql.copy.SqlSnapshotLoader;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.SessionDialect;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.engine.snapshot.SnapshotLoader;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Performs role changes on a MySQL engine. None of these statements is written to the binlog.
 *
 * <p>Semi-sync is enabled only on the leader, because appliers would wait for acknowledgements too. A follower is
 * protected by {@code super_read_only} instead, which no account can bypass.
 */
final class MySqlEngine extends SqlEngine {
    /**
     * The number of workers, in both apply modes. MySQL has no true serial mode: with one worker, the coordinator and
     * the worker take turns for each transaction, which saves no CPU time.
     */
    static final int APPLIER_THREADS = 8;

    private static final Terms TERMS = new Terms(
            "MySQL",
            "REPLICA",
            "replica_parallel_workers",
            APPLIER_THREADS,
            APPLIER_THREADS,
            "log_replica_updates",
            "binlog_group_commit_sync_no_delay_count",
            "binlog_group_commit_sync_delay",
            true);

    private static final int READ_ONLY_TIMEOUT_SECONDS = 20;

    /**
     * An engine stays read-only during {@link LocalWrites}. The lock is checked before and after the variable, because
     * a write can begin or end meanwhile.
     */
    private static final String IS_READ_ONLY = "@@GLOBAL.read_only AND (" + NamedLock.READ_ONLY.isHeldSql()
            + " OR @@GLOBAL.super_read_only OR " + NamedLock.READ_ONLY.isHeldSql() + ")";

    MySqlEngine(EngineAccess access, SessionDialect sessions) {
        super(access, TERMS, sessions, RefusedStatements.TABLE);
    }

    /**
     * Returns the state of the engine. Its own transactions are part of the applied position and are not reported
     * separately.
     */
    @Override
    public EngineState state() {
        try (AdminSession session = openSession()) {
            // Read first: the lock is released once the applier runs again.
            Map<String, @Nullable String> globals = session.row(
                            "SELECT " + NamedLock.APPLIER.isHeldSql() + " AS locked, " + IS_READ_ONLY + " AS readonly")
                    .orElseThrow();
            boolean applierLocked = AdminSession.text(globals, "locked").equals("1");
            Optional<Map<String, @Nullable String>> replicaStatus = replicaStatus(session);
            return new EngineState(
                    MySqlPosition.executed(session),
                    Optional.empty(),
                    replicaStatus
                            .filter(status -> applierLocked || isApplierRunning(status))
                            .isPresent(),
                    replicaStatus
                            .flatMap(SqlEngine::followError)
                            .map(error -> workerError(session).orElse(error)),
                    AdminSession.text(globals, "readonly").equals("1"));
        }
    }

    /** Returns the error of a worker, to which the replica's status only refers. */
    private static Optional<String> workerError(AdminSession session) {
        return session.row("SELECT CONCAT('error ', last_error_number, ': ', last_error_message) AS error"
                        + " FROM performance_schema.replication_applier_status_by_worker"
                        + " WHERE last_error_number<>0 ORDER BY last_error_timestamp LIMIT 1")
                .map(row -> AdminSession.text(row, "error"));
    }

    @Override
    public void prepare() {
        try (AdminSession session = openSession()) {
            EngineRequirements.check(session);
            emptiedTables().record(/* open= */ false);
            stopApplier(session);
            EngineRequirements.apply(session);
            variables().stopLeading();
            if (!GlobalVariables.hasTable(session)) {
                session.execute("SET GLOBAL super_read_only=0");
                GlobalVariables.createTable(session);
            }
            persistReadOnly(session);
            LoadMarker.requireAbsent(session);
        }
    }

    /**
     * Makes the engine read-only persistently, so that it is still read-only after a crash. This fails while a
     * commit is waiting for an acknowledgement, so semi-sync can safely be disabled afterwards.
     */
    private static void persistReadOnly(AdminSession session) {
        session.execute("SET GLOBAL event_scheduler=OFF");
        session.execute("SET SESSION lock_wait_timeout=" + READ_ONLY_TIMEOUT_SECONDS);
        try {
            session.execute("SET PERSIST super_read_only=1");
        } finally {
            session.execute("SET SESSION lock_wait_timeout=DEFAULT");
        }
        session.execute("SET GLOBAL rpl_semi_sync_source_enabled=0");
    }

    @Override
    public void follow(RelayAddress relay, EnginePosition from) {
        try (AdminSession session = openSession()) {
            LoadMarker.requireAbsent(session);
            stopApplier(session);
            StandIn.dropAll(session);
            persistReadOnly(session);
            checkNoErrantTransactions(session, (MySqlPosition) from);
            configureAppliers(session, false);
            configureDurability(session, false);
            configureGroupCommit(session, 0);
            disableStrictMode(session);
            session.execute("CHANGE REPLICATION SOURCE TO SOURCE_HOST=" + Quoting.string(relay.host())
                    + ", SOURCE_PORT=" + relay.port()
                    + ", SOURCE_USER=" + Quoting.string(relay.account().user())
                    + ", SOURCE_PASSWORD=" + Quoting.string(relay.account().password())
                    + ", SOURCE_SSL=" + (relay.encrypted() ? 1 : 0) + ", SOURCE_SSL_VERIFY_SERVER_CERT=0"
                    + ", SOURCE_AUTO_POSITION=1, SOURCE_CONNECT_RETRY=1, SOURCE_RETRY_COUNT=0"
                    + ", SOURCE_HEARTBEAT_PERIOD=2, GTID_ONLY=1, REQUIRE_ROW_FORMAT=1");
            session.execute("START REPLICA");
        }
    }

    @Override
    public void assumePosition(EnginePosition position) {
        try (AdminSession session = openSession()) {
            session.execute("SET GLOBAL gtid_purged=" + Quoting.string(position.text()));
        }
    }

    /**
     * Checks that the engine has no transactions beyond {@code from}. The caller has already compared the engine with
     * the log, so this is a second safeguard. MySQL has no such check of its own.
     */
    private static void checkNoErrantTransactions(AdminSession session, MySqlPosition from) {
        MySqlPosition errant = MySqlPosition.executed(session).minus(from);
        if (!errant.set().isEmpty()) {
            throw new DivergedException("the engine holds '" + errant.text() + "', which is not in '" + from.text()
                    + "', the position to follow from");
        }
    }

    /**
     * Prepares the engine to lead. The binlog is rotated to separate the new transactions from those of earlier epochs.
     * This also matters to appliers, which rely on the transaction numbering within a file.
     */
    @Override
    public void prepareToLead(long epoch) {
        try (AdminSession session = openLeaderSession()) {
            LoadMarker.requireAbsent(session);
            stopApplier(session);
            StandIn.dropAll(session);
            session.execute("FLUSH NO_WRITE_TO_BINLOG BINARY LOGS");
            variables().startLeading(session);
            configureDurability(session, true);
            session.execute("SET GLOBAL rpl_semi_sync_source_enabled=1");
        }
    }

    @Override
    protected void allowWrites(AdminSession session) {
        NamedLock.READ_ONLY.acquire(session, LocalWrites.LOCK_TIMEOUT);
        try {
            session.execute("SET GLOBAL super_read_only=0");
            session.execute("SET GLOBAL read_only=0");
        } finally {
            NamedLock.READ_ONLY.release(session);
        }
    }

    /**
     * Makes the engine read-only. The engine counts timeouts in whole seconds, so this may take up to one second longer
     * than {@code timeout}.
     */
    @Override
    public boolean closeForWrites(Duration timeout) {
        try (AdminSession session = openClosingSession(timeout)) {
            session.execute("SET GLOBAL event_scheduler=OFF");
            session.execute("SET SESSION lock_wait_timeout="
                    + Math.max(1, timeout.plusMillis(999).toSeconds()));
            try {
                session.executeRaw("SET GLOBAL super_read_only=1");
                return true;
            } catch (SQLException e) {
                if (e.getErrorCode() == EngineErrors.LOCK_WAIT_TIMEOUT) {
                    return false;
                }
                throw new EngineException("cannot make the engine read-only: " + e.getMessage(), e);
            } finally {
                session.execute("SET SESSION lock_wait_timeout=DEFAULT");
            }
        }
    }

    @Override
    public SnapshotLoader snapshotLoader() {
        return new SqlSnapshotLoader(access(), new MySqlLoadDialect(access()));
    }

    @Override
    public SnapshotSource snapshotSource() {
        return new MySqlSnapshotSource(access());
    }

    @Override
    public BulkConnection connectReader() throws IOException {
        return RowReaders.connect(access(), MySqlSnapshotSource.SESSION_SETUP);
    }

    /**
     * Starts a consistent read and returns its position, if it can be determined. MySQL does not report that position.
     * However, a read sees every transaction that was executed before it began, and none that the log had not committed
     * by then. If these two positions are equal, they are the position of the read.
     */
    @Override
    public Optional<EnginePosition> beginRead(BulkConnection reader, Supplier<EnginePosition> committed)
            throws IOException {
        EnginePosition before = MySqlPosition.parse(String.valueOf(
                reader.rows("SELECT @@GLOBAL.gtid_executed").get(0).get(0)));
        reader.execute("START TRANSACTION WITH CONSISTENT SNAPSHOT");
        return Optional.of(committed.get()).filter(before::equals);
    }
}
