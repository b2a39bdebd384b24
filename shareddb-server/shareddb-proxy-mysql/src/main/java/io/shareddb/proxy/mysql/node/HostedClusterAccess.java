package io.shareddb.proxy.mysql.node;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.EngineBug;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.mysql.flavor.NetworkPath;
import io.shareddb.engine.mysql.hazard.Footprint;
import io.shareddb.engine.mysql.hazard.HazardCheck;
import io.shareddb.engine.mysql.history.LoggedStatements;
import io.shareddb.engine.mysql.managed.ManagedEngine;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.ReadDemand;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.io.WorkerPools;
import io.shareddb.proxy.CommittedHistory;
import io.shareddb.proxy.ProxyHost;
import io.shareddb.proxy.Topology;
import io.shareddb.proxy.mysql.accounts.AccountHistory;
import io.shareddb.proxy.mysql.accounts.EngineAccounts;
import io.shareddb.proxy.mysql.cluster.ClusterAccess;
import io.shareddb.proxy.mysql.cluster.LocalEngine;
import io.shareddb.proxy.mysql.programs.HazardCache;
import io.shareddb.proxy.mysql.programs.StoredPrograms;
import io.shareddb.proxy.mysql.reads.ReadTracking;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Derives the MySQL proxy's view of the cluster from its node. Thread-safe and non-blocking. */
final class HostedClusterAccess implements ClusterAccess, AccountHistory {
    /** The maximum time that a check of an account waits for this node's engine to apply account changes. */
    private static final Duration ACCOUNT_SYNC_TIMEOUT = Duration.ofSeconds(2);

    /** The maximum time that a greeting waits for the engine. */
    private static final Duration SQL_MODE_TIMEOUT = Duration.ofMillis(500);

    private static final Pattern NAMES_DATABASE = Pattern.compile("(?i)\\b(DATABASE|SCHEMA)\\b");

    private final ProxyHost host;
    private final Executor sqlModeReader = WorkerPools.create(1, 1, "sql-mode");
    // A client may log in to any node right after an account change, so that change must not wait for a batch.
    private final LoggedStatements statements =
            new LoggedStatements(() -> topology().history().expedite(ReadDemand.WAITING));
    private final StoredPrograms programs = new StoredPrograms(this::adminDataSource, this::awaitApplied);
    private final HazardCache hazards;
    private final ReadTracking reads;

    // This node has not examined the transactions up to this one, so any of them may have changed accounts.
    private volatile long unobservedSeq;
    private volatile long databasesSeq;

    HostedClusterAccess(ProxyHost host) {
        this.host = host;
        this.hazards = new HazardCache(host::engineVersions, this::findHazard);
        this.reads = new ReadTracking(
                host,
                new EngineProgress(
                        host,
                        this::requireDataSource,
                        () -> engine().orElseThrow().flavor()),
                WorkerPools.create(2, WorkerPools.UNBOUNDED, "read-tracking"),
                System::nanoTime);
        statements.addDdlListener(ddl -> programs.onDdlCommitted(ddl.seq(), ddl.sql()));
        statements.addDdlListener(ddl -> hazards.onDdlCommitted(ddl.sql()));
        statements.addDdlListener(ddl -> {
            if (NAMES_DATABASE.matcher(ddl.sql()).find()) {
                databasesSeq = ddl.seq();
            }
        });
        host.onChange(role -> {
            if (!role.writable()) {
                programs.invalidate(); // The engine may be reseeded before it leads again.
                hazards.invalidate();
            }
        });
    }

    /** Starts to look for changed tables, DDL and account changes in the transactions that {@code history} commits. */
    void observe(LogHistory history) {
        history.setEntryObserver(reads.changes());
        history.addObserver(statements);
        history.addObserver((seq, events) -> {
            if (events == null) { // Such a large transaction may be a CREATE TABLE … SELECT.
                hazards.invalidate();
            }
        });
        unobservedSeq = history.committed().seq();
    }

    @Override
    public Topology topology() {
        return host;
    }

    @Override
    public long accountsSeq() {
        return Math.max(unobservedSeq, statements.accountsSeq());
    }

    @Override
    public boolean mayHaveAdded(String user, long seq) {
        return seq < unobservedSeq || statements.mayHaveAddedAccount(user, seq);
    }

    @Override
    public long databasesSeq() {
        return databasesSeq;
    }

    @Override
    public CompletionStage<Optional<SessionDefaults>> sessionDefaults() {
        try {
            return CompletableFuture.supplyAsync(
                            () -> adminDataSource().map(HostedClusterAccess::readDefaults), sqlModeReader)
                    .orTimeout(SQL_MODE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .exceptionally(failure -> Optional.empty());
        } catch (RejectedExecutionException e) { // The earlier queries hang.
            return CompletableFuture.completedFuture(Optional.empty());
        }
    }

    @Override
    public void attributeVariableChanges(String account) {
        host.runningEngine().map(MySqlProcess::of).ifPresent(engine -> engine.attributeVariableChanges(account));
    }

    private static SessionDefaults readDefaults(DataSource source) {
        try (AdminSession session = AdminSession.open(source, ACCOUNT_SYNC_TIMEOUT)) {
            Map<String, @Nullable String> row = session.row(
                            "SELECT @@GLOBAL.sql_mode AS mode, @@GLOBAL.autocommit + 0 AS commits")
                    .orElseThrow();
            return new SessionDefaults(
                    AdminSession.text(row, "mode"),
                    AdminSession.text(row, "commits").equals("1"));
        }
    }

    @Override
    public Optional<StoredPrograms> programs() {
        return Optional.of(programs);
    }

    @Override
    public Optional<HazardCache> hazards() {
        return Optional.of(hazards);
    }

    @Override
    public Optional<ReadTracking> reads() {
        return Optional.of(reads);
    }

    private HazardCheck.Result findHazard(Set<EngineBug> bugs, Set<Footprint> footprints) {
        return HazardCheck.run(requireDataSource(), bugs, footprints);
    }

    private DataSource requireDataSource() {
        return adminDataSource().orElseThrow(() -> new EngineException("the engine is not running"));
    }

    @Override
    public Optional<LocalEngine> engine() {
        return host.localServer()
                .flatMap(server -> withEngine((engine, access) -> new LocalEngine(
                        address(engine, access),
                        server.port(),
                        access.socket(),
                        access.path(),
                        engine.flavor().sessions().greetingVersion(server.version()),
                        Optional.of(access.account()),
                        engine.flavor(),
                        access.encrypted())));
    }

    @Override
    public Optional<LocalEngine> remoteEngine() {
        return host.remoteServer()
                .flatMap(server -> ManagedEngine.flavors().stream()
                        .filter(flavor -> flavor.name().equals(server.family()))
                        .findFirst()
                        .map(flavor -> new LocalEngine(
                                "",
                                0,
                                Optional.empty(),
                                NetworkPath.DIRECT,
                                flavor.sessions().greetingVersion(server.version()),
                                Optional.empty(),
                                flavor)));
    }

    @Override
    public Optional<String> oldestVersion() {
        return host.oldestVersion();
    }

    @Override
    public boolean hasOlderMember() {
        return host.hasOlderMember();
    }

    /**
     * Returns the source of this node's database accounts. The result is empty if the engine is not running, or if this
     * node has failed while another one leads, because it then does not learn of changed accounts.
     */
    Optional<EngineAccounts.Source> accounts() {
        if (host.role().state() == NodeState.FAILED && host.leaderAddress().isPresent()) {
            return Optional.empty();
        }
        return withEngine((engine, access) -> new EngineAccounts.Source(
                access.administration(),
                engine.flavor().accounts(),
                address(engine, access),
                access.path(),
                accountSyncStatement(engine)));
    }

    /**
     * Returns a statement that waits until a follower's engine has applied the latest account change, or empty if no
     * wait is needed.
     */
    private Optional<String> accountSyncStatement(MySqlProcess engine) {
        return hasCurrentAccounts()
                ? Optional.empty()
                : Optional.of(engine.flavor()
                        .sessions()
                        .awaitAppliedQuery(host.history().position(), ACCOUNT_SYNC_TIMEOUT));
    }

    private boolean awaitApplied(AdminSession session, long seq) {
        CommittedHistory history = host.history();
        if (host.role().writable() || seq <= history.appliedSeq()) {
            return true;
        }
        history.expedite(ReadDemand.WAITING);
        boolean published = seq <= history.committedSeq();
        String sql =
                engine().orElseThrow().flavor().sessions().awaitAppliedQuery(history.position(), ACCOUNT_SYNC_TIMEOUT);
        return "0".equals(session.values(sql).get(0).get(0)) && published;
    }

    private Optional<DataSource> adminDataSource() {
        return withEngine((engine, access) -> access.administration());
    }

    private <T> Optional<T> withEngine(BiFunction<MySqlProcess, EngineAccess, T> function) {
        return host.runningEngine()
                .map(MySqlProcess::of)
                .flatMap(engine -> tryAccess(engine).map(access -> function.apply(engine, access)));
    }

    private static Optional<EngineAccess> tryAccess(MySqlProcess engine) {
        try {
            return Optional.of(engine.access());
        } catch (EngineException e) { // The engine has just stopped.
            return Optional.empty();
        }
    }

    private static String address(MySqlProcess engine, EngineAccess access) {
        return engine.isManaged() ? "127.0.0.1" : access.host();
    }
}
