package io.shareddb.engine.mysql.admin;

import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineInfo;
import io.shareddb.engine.ReadEviction;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.MySqlAdministration;
import io.shareddb.engine.mysql.flavor.SessionDialect;
import io.shareddb.engine.mysql.sql.RefusalTable;
import io.shareddb.engine.mysql.variables.VariableRules;
import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The role change steps that all SQL engines share. {@link Terms} supplies the names that differ between flavors. */
public abstract class SqlEngine implements MySqlAdministration {
    private static final Logger log = LoggerFactory.getLogger(SqlEngine.class);

    /**
     * The minimum time between two scans of the leader's variables. The scan only catches changes by routines and
     * events, because changes by statements are recorded immediately.
     */
    private static final Duration VARIABLE_SCAN_INTERVAL = Duration.ofMillis(4_500);

    private static final int MIN_WRITERS_FOR_GROUP_COMMIT = 4;
    private static final int MAX_GROUP_SIZE = 64;
    private static final int MIN_GROUP_MICROS = 700;
    private static final int GROUP_MICROS_PER_WRITER = 40;

    private final EngineAccess access;
    private final Terms terms;
    private final SessionDialect sessions;

    private volatile VariableSync variables;
    private final EmptiedTables emptiedTables;
    private final EventStates events = new EventStates();
    private volatile long lastVariableScanNanos = System.nanoTime();

    /**
     * The keywords and variable names of one flavor.
     *
     * @param product the engine's name
     * @param replicaKeyword {@code SLAVE} or {@code REPLICA}, as in {@code STOP REPLICA}
     * @param applierThreadsVariable the variable for the number of applier threads, excluding the coordinator thread
     * @param serialApplierThreads the value of that variable for serial apply
     * @param parallelApplierThreads the value of that variable for parallel apply
     * @param logUpdatesVariable the variable that controls whether applied transactions are also written to the
     *     engine's binlog
     * @param groupCountVariable the variable for the number of commits that a group commit waits for
     * @param groupMicrosVariable the variable for the longest wait of a group commit
     * @param supportsPersist whether the engine supports {@code SET PERSIST}
     */
    public record Terms(
            String product,
            String replicaKeyword,
            String applierThreadsVariable,
            int serialApplierThreads,
            int parallelApplierThreads,
            String logUpdatesVariable,
            String groupCountVariable,
            String groupMicrosVariable,
            boolean supportsPersist) {}

    /**
     * Creates an instance that connects on demand.
     *
     * @param sessions the session dialect of the flavor
     * @param refused the variables that clients may not set
     */
    protected SqlEngine(EngineAccess access, Terms terms, SessionDialect sessions, RefusalTable refused) {
        this.access = access;
        this.terms = terms;
        this.sessions = sessions;
        this.variables = new VariableSync(new VariableRules(refused), terms.supportsPersist(), null);
        this.emptiedTables = new EmptiedTables(access);
    }

    /** Opens a session whose read timeout is {@link Engine#READ_TIMEOUT}. */
    protected final AdminSession openSession() {
        return AdminSession.open(access.administration(), READ_TIMEOUT);
    }

    /** Opens a session whose read timeout is {@link Engine#LEADER_READ_TIMEOUT}. */
    protected final AdminSession openLeaderSession() {
        return AdminSession.open(access.administration(), LEADER_READ_TIMEOUT);
    }

    /** Opens a session whose read timeout is {@code timeout} plus {@link Engine#CLOSE_READ_TIMEOUT}. */
    protected final AdminSession openClosingSession(Duration timeout) {
        return AdminSession.open(access.administration(), CLOSE_READ_TIMEOUT.plus(timeout));
    }

    /** Returns the connection details of the engine. */
    protected final EngineAccess access() {
        return access;
    }

    @Override
    public final EngineInfo info() {
        try (AdminSession session = openSession()) {
            return new EngineInfo(
                    terms.product(), session.value("SELECT VERSION()"), access.port(), TableNameCase.read(session));
        }
    }

    /** Returns the engine's replica status, or empty if the engine was never configured to follow. */
    protected final Optional<Map<String, @Nullable String>> replicaStatus(AdminSession session) {
        return session.row("SHOW " + terms.replicaKeyword() + " STATUS");
    }

    /** Returns whether {@code status} shows a running applier. */
    protected final boolean isApplierRunning(Map<String, @Nullable String> status) {
        String prefix = terms.replicaKeyword().toLowerCase(Locale.ROOT);
        return AdminSession.text(status, prefix + "_sql_running").equals("Yes")
                && !AdminSession.text(status, prefix + "_io_running").equals("No");
    }

    /** Returns the applier's error from {@code status}, or empty if there is none. */
    protected static Optional<String> followError(Map<String, @Nullable String> status) {
        for (String thread : new String[] {"sql", "io"}) {
            if (!AdminSession.text(status, "last_" + thread + "_errno").equals("0")) {
                return Optional.of("error " + AdminSession.text(status, "last_" + thread + "_errno") + ": "
                        + AdminSession.text(status, "last_" + thread + "_error"));
            }
        }
        return Optional.empty();
    }

    /** Stops the applier. Does nothing if it is not running. */
    protected final void stopApplier(AdminSession session) {
        session.execute("STOP " + terms.replicaKeyword());
    }

    /** Selects serial or parallel apply for the next start of the applier. */
    protected final void configureAppliers(AdminSession session, boolean parallel) {
        session.execute("SET GLOBAL " + terms.applierThreadsVariable() + "="
                + (parallel ? terms.parallelApplierThreads() : terms.serialApplierThreads()));
    }

    @Override
    public final boolean hasApplyModes() {
        return terms.serialApplierThreads() != terms.parallelApplierThreads();
    }

    @Override
    public final void applyInParallel(boolean parallel) {
        try (AdminSession session = openLeaderSession()) {
            restartAppliers(session, () -> configureAppliers(session, parallel));
        }
    }

    @Override
    public final long prepareForDdl(long lastChange) {
        try (AdminSession session = openLeaderSession()) {
            long newest = variables.applyChangesForDdl(session, lastChange);
            if (newest != lastChange
                    && replicaStatus(session).filter(this::isApplierRunning).isPresent()) {
                restartAppliers(session, () -> {});
            }
            return newest;
        }
    }

    /** Restarts the applier threads. The engine keeps receiving transactions meanwhile. */
    private void restartAppliers(AdminSession session, Runnable whileStopped) {
        NamedLock.APPLIER.acquire(session, Duration.ZERO);
        try {
            session.execute("STOP " + terms.replicaKeyword() + " SQL_THREAD");
            whileStopped.run();
            session.execute("START " + terms.replicaKeyword() + " SQL_THREAD");
        } finally {
            NamedLock.APPLIER.release(session);
        }
    }

    @Override
    public final boolean unblockApplier(ReadEviction eviction, Duration minAge, ReadEviction.Readers readers) {
        try (AdminSession session = openSession()) {
            return BlockingReads.evict(
                    session, eviction, minAge, readers, () -> resumeApplier(session, terms.replicaKeyword()));
        }
    }

    /**
     * Restarts an applier that a copy has paused, unless replication as a whole was deliberately stopped since.
     *
     * @param keyword {@code SLAVE} or {@code REPLICA}
     */
    public static void resumeApplier(AdminSession session, String keyword) {
        String column = keyword.toLowerCase(Locale.ROOT) + "_io_running";
        if (session.row("SHOW " + keyword + " STATUS")
                .filter(row -> !AdminSession.text(row, column).equals("No"))
                .isPresent()) {
            session.execute("START " + keyword + " SQL_THREAD");
        }
    }

    @Override
    public final void stopFollowing() {
        try (AdminSession session = openLeaderSession()) {
            stopApplier(session);
        }
    }

    @Override
    public final boolean awaitApplied(EnginePosition position, Duration timeout) {
        if (position.text().isEmpty()) {
            return true;
        }
        try (AdminSession session = AdminSession.open(access.administration(), LEADER_READ_TIMEOUT.plus(timeout))) {
            return session.value(sessions.awaitAppliedQuery(position, timeout)).equals("0");
        }
    }

    /**
     * Sets the commit durability for the engine's role. A follower stores its position in InnoDB with its data, so
     * transactions that are lost in a power failure are replayed from the log. A follower uses {@code
     * innodb_flush_log_at_trx_commit=2} rather than 0, which costs a write but no sync and survives a process crash.
     */
    protected final void configureDurability(AdminSession session, boolean leading) {
        syncCommits(
                session,
                leading
                        || !session.value("SELECT @@GLOBAL." + terms.logUpdatesVariable())
                                .equals("0"));
    }

    private static void syncCommits(AdminSession session, boolean everyCommit) {
        session.execute("SET GLOBAL sync_binlog=" + (everyCommit ? 1 : 0));
        session.execute("SET GLOBAL innodb_flush_log_at_trx_commit=" + (everyCommit ? 1 : 2));
    }

    @Override
    public final void syncCommits(boolean everyCommit) {
        try (AdminSession session = openLeaderSession()) {
            syncCommits(session, everyCommit);
        }
    }

    /**
     * Disables InnoDB's strict mode. The leader's sessions may have disabled it, and their statements do not carry that
     * setting to appliers.
     */
    protected static void disableStrictMode(AdminSession session) {
        session.execute("SET GLOBAL innodb_strict_mode=OFF");
    }

    @Override
    public final void openForWrites() {
        try (AdminSession session = openLeaderSession()) {
            session.execute("SET GLOBAL innodb_strict_mode=ON");
            allowWrites(session);
            emptiedTables.announce();
            AutoIncrementCounters.restore(access, session);
            EventStates.restore(access, session);
            session.execute("SET GLOBAL event_scheduler=ON");
        }
    }

    @Override
    public final Optional<String> replicateLocalState() {
        try (AdminSession session = openLeaderSession()) {
            AutoIncrementCounters.record(session);
        } catch (EngineException e) {
            log.warn("cannot pass the AUTO_INCREMENT counters to the next leader: {}", e.getMessage());
        }
        return Optional.empty();
    }

    /** Takes the engine out of read-only mode. */
    protected abstract void allowWrites(AdminSession session);

    /** Returns the {@code MEMORY} tables that the start of the engine has emptied. */
    protected final EmptiedTables emptiedTables() {
        return emptiedTables;
    }

    /** Returns the global variables that clients have set on any node. */
    protected final VariableSync variables() {
        return variables;
    }

    /** Replaces the variables of this new instance with those of the engine's node, and returns this instance. */
    final SqlEngine using(VariableSync shared) {
        variables = shared;
        return this;
    }

    @Override
    public final void replicateVariables() {
        if (variables.isLeader()) {
            long now = System.nanoTime();
            if (now - lastVariableScanNanos < VARIABLE_SCAN_INTERVAL.toNanos()) {
                return;
            }
            lastVariableScanNanos = now;
        }
        try (AdminSession session = openLeaderSession()) {
            if (variables.isLeader()) {
                variables.record(session);
                events.record(session);
            } else {
                variables.applyChanges(session);
            }
        } catch (EngineException e) {
            log.debug("cannot replicate global variables: {}", e.getMessage());
        } catch (ProblemException e) {
            log.warn("undid a change of global variables: {}", e.getMessage());
        }
    }

    @Override
    public final void recordVariables() {
        try (AdminSession session = openLeaderSession()) {
            variables.record(session);
            events.record(session);
        }
    }

    @Override
    public final void expectWriters(int writers) {
        try (AdminSession session = openLeaderSession()) {
            configureGroupCommit(session, writers);
        }
    }

    /**
     * Configures group commit, because fewer and larger groups need fewer syncs and messages. A group waits for all
     * current writers, for at most 0.7 to 2.6 ms depending on their number. With fewer than four writers, commits do
     * not wait.
     */
    protected final void configureGroupCommit(AdminSession session, int writers) {
        int count = writers < MIN_WRITERS_FOR_GROUP_COMMIT ? 0 : Math.min(writers, MAX_GROUP_SIZE);
        session.execute("SET GLOBAL " + terms.groupCountVariable() + "=" + count);
        int micros = count == 0 ? 0 : Math.max(MIN_GROUP_MICROS, count * GROUP_MICROS_PER_WRITER);
        session.execute("SET GLOBAL " + terms.groupMicrosVariable() + "=" + micros);
    }

    /** Opens a connection for long consistent reads that returns values as they are stored. The caller closes it. */
    public abstract BulkConnection connectReader() throws IOException;

    /**
     * Begins a consistent read on the leader's engine without blocking any writer.
     *
     * @param committed supplies the current end of the log
     * @return the exact position that the read sees, or empty if it is unknown and the caller must retry
     */
    public abstract Optional<EnginePosition> beginRead(BulkConnection reader, Supplier<EnginePosition> committed)
            throws IOException;
}
