package io.shareddb.engine.mysql.external;

import io.shareddb.engine.ContentDigest;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.DataDirectory;
import io.shareddb.engine.EngineContent;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineInUseException;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.EngineProbeResult;
import io.shareddb.engine.PreviousOwner;
import io.shareddb.engine.mysql.admin.Content;
import io.shareddb.engine.mysql.admin.DigestReader;
import io.shareddb.engine.mysql.admin.MySqlConfigurator;
import io.shareddb.engine.mysql.admin.OperatorAccountGuard;
import io.shareddb.engine.mysql.admin.Sessions;
import io.shareddb.engine.mysql.admin.TableNameCase;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.client.ReadOnlyVariable;
import io.shareddb.engine.mysql.copy.LoadMarker;
import io.shareddb.engine.mysql.flavor.DataSourceFactory;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.EngineTls;
import io.shareddb.engine.mysql.flavor.MySqlAdministration;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.mysql.flavor.NetworkPath;
import io.shareddb.engine.mysql.variables.EngineStart;
import io.shareddb.engine.settings.EngineConfigurator;
import io.shareddb.engine.spi.EngineOwner;
import io.shareddb.engine.spi.ExistingData;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An engine that runs outside the operator's control. One node owns it, as the {@link OwnerMarker} records. A node with
 * a new id may inherit the engine once the {@link OwnerLease} of its predecessor has expired. Thread-safe.
 *
 * <p>{@link #start} tries once, and the caller retries. The operator cannot terminate the process, so {@link #kill}
 * closes all sessions and releases the commits that wait for an acknowledgement. If such a commit is not in the
 * history, the position check detects it and the node is reseeded.
 */
public final class ExternalEngine implements MySqlProcess {
    private static final Logger log = LoggerFactory.getLogger(ExternalEngine.class);
    private static final int READ_TIMEOUT_MILLIS = 60_000;
    private static final int LOCK_TIMEOUT_SECONDS = 5;

    private final ExternalEngineConfig config;
    private final ExternalDialect dialect;
    private final MySqlConfigurator configurator;
    private volatile Supplier<EnginePosition> committedPosition;
    private volatile boolean alive;
    private volatile CompletableFuture<Integer> exited = CompletableFuture.completedFuture(0);
    private final AtomicInteger killCount = new AtomicInteger();
    private boolean owned; // Guarded by this. Whether the marker confirmed ownership at the last start.
    private @Nullable Credentials account; // guarded by this
    private volatile @Nullable EngineAccess access; // Null while disconnected. Its host is a resolved address.
    private DataSourceFactory.@Nullable Connections connections; // guarded by this
    private @Nullable RestartMonitor restartMonitor; // guarded by this
    private @Nullable OperatorAccountGuard guard; // guarded by this
    private volatile @Nullable OwnerLease lease;
    private volatile List<String> voters = List.of(); // Empty while unknown.
    private List<String> operatorHosts = List.of(); // Guarded by this. The operator's hosts, as the engine sees them.

    /**
     * Creates an instance that is not connected yet.
     *
     * @param flavor the engine's flavor, which {@link #detectFlavor} detects
     */
    public ExternalEngine(ExternalEngineConfig config, MySqlFlavor flavor) {
        this.config = config;
        this.dialect = dialect(config, flavor);
        this.committedPosition = () -> flavor.parsePosition("");
        this.configurator = new MySqlConfigurator(
                flavor,
                this::access,
                new EngineStart.External(
                        config.passwordFile().path().resolveSibling("engine.baseline"), dialect.persistsVariables()));
    }

    /**
     * Detects the engine's flavor. May block for several seconds.
     *
     * @throws EngineException if the engine does not respond or refuses the login
     */
    public static MySqlFlavor detectFlavor(ExternalEngineConfig config) {
        try (DataSourceFactory.Connections pool = openConnections(config);
                AdminSession session = openSession(config, pool)) {
            return detectFlavor(config, session);
        }
    }

    private static MySqlFlavor detectFlavor(ExternalEngineConfig config, AdminSession session) {
        String version = session.value("SELECT VERSION()");
        return config.dialects().stream()
                .filter(candidate -> candidate.supports(version))
                .map(ExternalDialect::flavor)
                .findFirst()
                .orElseThrow(() -> new EngineException(
                        "the engine at " + config.address() + " is '" + version + "' (expected: MariaDB or MySQL)"));
    }

    /**
     * Examines the engine of a node that has no cluster yet. Changes nothing, and may block for several seconds.
     *
     * @throws EngineInUseException if the operator of another node uses the engine
     * @throws EngineException if the engine does not respond or does not meet a requirement
     */
    public static EngineProbeResult examine(ExternalEngineConfig config) {
        try (DataSourceFactory.Connections pool = openConnections(config);
                AdminSession session = openSession(config, pool)) {
            MySqlFlavor flavor = detectFlavor(config, session);
            ExternalDialect dialect = dialect(config, flavor);
            EngineKind kind = EngineKind.of(flavor.product(), session.value("SELECT VERSION()"))
                    .withVariant(TableNameCase.read(session));
            Optional<OwnerMarker> marker = OwnerMarker.read(session);
            marker.ifPresent(found -> found.requireAbandoned(session, config.address()));
            List<EngineProblem> problems = new ArrayList<>(dialect.problems(session));
            EngineClock.checkSkew(session, System::currentTimeMillis)
                    .map(EngineProblem::new)
                    .ifPresent(problems::add);
            if (TableNameCase.UNSUPPORTED.equals(kind.variant())) {
                problems.add(new EngineProblem(TableNameCase.UNSUPPORTED + " (expected: 0 or 1)"));
            }
            requireNoProblems(config, problems);
            if (marker.isPresent()) { // DDL that waits for the lost operator could block a listing of the tables.
                return new EngineProbeResult(
                        kind, EngineContent.EMPTY, null, previousOwner(session, dialect, marker.get()), false);
            }
            EngineContent content = Content.summary(session);
            if (!content.hasNoData()) {
                requireNoProblems(config, ExistingContent.adoptionProblems(session));
            }
            return new EngineProbeResult(kind, content, null);
        }
    }

    private static PreviousOwner previousOwner(AdminSession session, ExternalDialect dialect, OwnerMarker marker) {
        return new PreviousOwner(
                marker.cluster(),
                marker.node(),
                marker.voters(),
                dialect.progress(session),
                !LoadMarker.exists(session),
                !ReadOnlyVariable.isOn(session));
    }

    /**
     * Computes a digest of the engine's content for comparison with other engines. Changes nothing, and may block
     * slightly longer than {@code timeout}.
     *
     * @param progress receives the partial results
     * @throws EngineException if the engine does not respond
     */
    public static ContentDigest digest(
            ExternalEngineConfig config, Duration timeout, Consumer<ContentDigest> progress) {
        try (DataSourceFactory.Connections pool = openConnections(config);
                AdminSession session = openSession(config, pool)) {
            session.connection().setNetworkTimeout(Runnable::run, (int) timeout.toMillis() + READ_TIMEOUT_MILLIS);
            return DigestReader.read(session, timeout, progress);
        } catch (SQLException e) {
            throw new EngineException(
                    "the engine at " + config.address() + " closed the connection: " + e.getMessage(), e);
        }
    }

    private static ExternalDialect dialect(ExternalEngineConfig config, MySqlFlavor flavor) {
        return config.dialects().stream()
                .filter(candidate -> candidate.flavor().name().equals(flavor.name()))
                .findFirst()
                .orElseThrow();
    }

    private static void requireNoProblems(ExternalEngineConfig config, List<EngineProblem> problems) {
        if (!problems.isEmpty()) {
            throw new EngineException(
                    "the engine at " + config.address() + " cannot be used: " + EngineProblem.describe(problems));
        }
    }

    /**
     * Connects with the operator's own account if the engine still accepts it, and otherwise with the configured
     * bootstrap account.
     */
    private static DataSourceFactory.Connections openConnections(ExternalEngineConfig config) {
        Optional<Credentials> stored = config.passwordFile().read();
        if (stored.isPresent()) {
            DataSourceFactory.Connections operatorPool =
                    config.connections().open(config.host(), config.port(), stored.get());
            try {
                operatorPool.dataSource().getConnection().close();
                return operatorPool;
            } catch (SQLException e) {
                operatorPool.close();
                log.debug("the engine at {} rejected the operator's account: {}", config.address(), e.toString());
            }
        }
        return config.connections().open(config.host(), config.port(), config.bootstrapAccount());
    }

    /** Opens a short-lived session for a single task. */
    private static AdminSession openSession(ExternalEngineConfig config, DataSourceFactory.Connections pool) {
        try {
            AdminSession session = AdminSession.open(pool.dataSource());
            session.connection().setNetworkTimeout(Runnable::run, READ_TIMEOUT_MILLIS);
            return session;
        } catch (EngineException | SQLException e) {
            throw new EngineException(
                    "cannot log in to the engine at " + config.address() + " as "
                            + config.bootstrapAccount().user() + ": "
                            + RestartMonitor.rootMessage(e)
                            + " (check ENGINE_HOST and ENGINE_PORT, and that DB_INIT_PASS is the current password"
                            + (EngineTls.isRequired(config.host()) ? "; " + EngineTls.REQUIREMENT : "") + ")",
                    e);
        }
    }

    /**
     * Sets the source of the committed position, which is needed because existing data can be kept only while the
     * history is empty. Nothing is truncated; a comparison of positions detects transactions that must not be on the
     * engine.
     */
    @Override
    public void setCommittedPositionSource(Supplier<EnginePosition> source) {
        committedPosition = source;
    }

    @Override
    public synchronized boolean start() throws InterruptedException {
        if (alive) {
            return false;
        }
        int killsBefore = killCount.get();
        disconnect();
        owned = false;
        boolean startsEmpty;
        boolean encrypted;
        try (DataSourceFactory.Connections pool = openConnections(config);
                AdminSession session = openSession(config, pool)) {
            encrypted = EngineTls.isUsedBy(session.connection());
            startsEmpty = claim(session);
        } catch (SQLException e) {
            throw new EngineException(
                    "the engine at " + config.address() + " closed the connection: " + e.getMessage(), e);
        }
        Credentials operator = account;
        if (operator == null) {
            throw new IllegalStateException("the engine was claimed without an operator account");
        }
        String address = resolveAddress();
        DataSourceFactory.Connections opened = config.connections().reserve(address, config.port(), operator);
        connections = opened;
        CompletableFuture<Integer> exitFuture = new CompletableFuture<>();
        List<String> allowedHosts = operatorHosts;
        try {
            restartMonitor = new RestartMonitor(
                    config.address(), opened.dataSource(), reason -> onEngineLost(exitFuture, reason));
            guard = new OperatorAccountGuard(
                    config.address(),
                    opened.dataSource(),
                    allowedHosts,
                    session -> dialect.restoreOperatorAccount(session, operator, allowedHosts),
                    () -> {}); // The next start falls back to the bootstrap account.
        } catch (EngineException e) {
            disconnect();
            throw new EngineException(
                    "cannot log in to the engine at " + config.address() + " as " + operator.user() + ": "
                            + RestartMonitor.rootMessage(e),
                    e);
        }
        lease = new OwnerLease(
                config.address(), opened.dataSource(), dialect, config.owner().node());

        NetworkPath path = NetworkPath.detect(address, allowedHosts.get(0));
        access = new EngineAccess(
                address,
                config.port(),
                config.port(),
                Optional.empty(),
                path,
                operator,
                opened.dataSource(),
                /* managed= */ false,
                encrypted);
        exited = exitFuture;
        alive = true;
        if (killCount.get() != killsBefore) {
            alive = false;
            disconnect();
            throw new EngineException("the engine at " + config.address() + " was fenced during its setup");
        }
        log.info(
                "external engine is ready: family={} at={} path={} tls={} empty={}",
                dialect.flavor().name(),
                config.address(),
                path,
                encrypted,
                startsEmpty);
        return startsEmpty;
    }

    /**
     * Resolves the host name. This happens at each start, because the address may change, and it spares other
     * components the lookup.
     */
    private String resolveAddress() {
        try {
            return InetAddress.getByName(config.host()).getHostAddress();
        } catch (UnknownHostException e) {
            throw new EngineException("ENGINE_HOST: cannot resolve " + config.host(), e);
        }
    }

    /**
     * Claims the engine for this node. A named lock excludes other operators meanwhile.
     *
     * @return whether the engine starts without any data of this cluster
     */
    private boolean claim(AdminSession session) {
        if (!session.value("SELECT GET_LOCK('shareddb_node', " + LOCK_TIMEOUT_SECONDS + ")")
                .equals("1")) {
            throw new EngineException("another operator is claiming the engine at " + config.address());
        }
        MySqlFlavor found = detectFlavor(config, session);
        if (!found.name().equals(dialect.flavor().name())) {
            throw new EngineException("the engine at " + config.address() + " is " + found.product() + " (expected: "
                    + dialect.flavor().product() + ", as at the last start)");
        }
        EngineOwner owner = config.owner();
        Optional<OwnerMarker> marker = OwnerMarker.read(session);
        marker.ifPresent(stored -> stored.requireOwner(session, config.address(), owner));
        Optional<OwnerMarker> inherited = marker.filter(stored -> !stored.node().equals(owner.node()));
        boolean newHistory = marker.isEmpty()
                || inherited
                        .filter(stored -> !stored.cluster().equals(owner.cluster()))
                        .isPresent();
        ExistingData existing = existingDataPolicy();
        List<EngineProblem> problems = new ArrayList<>(dialect.problems(session));
        List<String> emptyDatabases = marker.isEmpty() ? ExistingContent.check(session, existing, problems) : List.of();
        requireNoProblems(config, problems);

        owned = true;
        dialect.fence(session);
        dialect.beginSetup(session);
        ExistingContent.drop(session, emptyDatabases);
        dialect.applySettings(session);
        if (newHistory) {
            resetHistory(session, inherited, existing == ExistingData.KEEP);
        }
        List<String> markerVoters = voters;
        if (markerVoters.isEmpty() && inherited.isEmpty()) {
            markerVoters = marker.map(OwnerMarker::voters).orElse(markerVoters);
        }
        OwnerMarker current = new OwnerMarker(owner.cluster(), owner.node(), markerVoters);
        if (!marker.equals(Optional.of(current))) {
            current.write(session);
            session.execute("FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS");
        }
        createAccount(session);
        inherited.ifPresent(
                stored -> log.info("took over the engine at {} from node {}", config.address(), stored.node()));
        dialect.endSetup(session);
        return newHistory && existing != ExistingData.KEEP;
    }

    /** Returns the configured policy, except that existing data can be kept only while the history is empty. */
    private ExistingData existingDataPolicy() {
        boolean tooLate = config.existingData() == ExistingData.KEEP
                && !committedPosition.get().text().isEmpty();
        return tooLate ? ExistingData.REFUSE : config.existingData();
    }

    /** Erases the engine's GTIDs, because the same GTID can name different transactions in two clusters. */
    private void resetHistory(AdminSession session, Optional<OwnerMarker> inherited, boolean keepData) {
        // After a crash in the following steps, the position must not decide which engine is the most advanced.
        inherited.ifPresent(stored -> OwnerMarker.writeVoters(session, stored.node(), List.of()));
        if (inherited.isPresent() && !keepData) {
            // The old data must count neither as a base for the log nor as a complete snapshot.
            LoadMarker.set(session);
        }
        dialect.resetHistory(session);
        if (keepData) {
            dialect.beginHistory(session, config.owner().cluster());
        }
    }

    private void createAccount(AdminSession session) {
        Credentials operator = config.passwordFile().read().orElseGet(EngineAccess::newOperator);
        config.passwordFile().write(operator);
        String loginUser = session.value("SELECT USER()");
        operatorHosts = List.of(loginUser.substring(loginUser.lastIndexOf('@') + 1));
        dialect.createOperatorAccount(session, operator, operatorHosts);
        Sessions.kill(session, Sessions.OPERATORS); // A predecessor may have reconnected with its old password.
        account = operator;
    }

    @Override
    public boolean recordVoters(List<String> ids) {
        voters = ids;
        OwnerLease currentLease = lease;
        return currentLease != null && currentLease.recordVoters(ids);
    }

    @SuppressWarnings("ReferenceEquality") // The question is whether it is still the same object.
    private void onEngineLost(CompletableFuture<Integer> exitFuture, String reason) {
        log.warn("external engine at {}: {}", config.address(), reason);
        synchronized (this) {
            if (exitFuture == exited) {
                alive = false;
                disconnect(); // Fails the requests that still wait for a response from the former process.
            }
        }
        exitFuture.completeExceptionally(new EngineException("the engine at " + config.address() + ": " + reason));
    }

    @Override
    public Optional<DataDirectory> data() {
        return Optional.empty();
    }

    /** Fences the engine in the background. The engine may hang, and the role change must not wait for it. */
    @Override
    public void kill() {
        killCount.incrementAndGet();
        CompletableFuture<Integer> exitFuture = exited;
        boolean wasAlive = alive;
        alive = false;
        access = null;
        if (wasAlive) {
            DaemonThreads.start("fence-" + config.address(), this::fence);
        }
        exitFuture.complete(0);
    }

    /** Terminates the client sessions on the engine, unless a later start has already fenced it. */
    private synchronized void fence() {
        if (alive) {
            return;
        }
        disconnect();
        if (owned) {
            try (DataSourceFactory.Connections pool = openConnections(config);
                    AdminSession session = openSession(config, pool)) {
                OwnerMarker.read(session)
                        .ifPresent(stored -> stored.requireOwner(session, config.address(), config.owner()));
                dialect.fence(session);
            } catch (EngineException e) { // The next start fences the engine first.
                log.warn("cannot fence the engine at {}: {}", config.address(), e.getMessage());
            }
        }
    }

    /** Disconnects and leaves the engine running, read-only and with no dependency on its operator. */
    @Override
    public synchronized void stop(Duration grace) {
        if (alive) {
            try {
                dialect.flavor().administer(access()).stopFollowing();
            } catch (EngineException e) {
                log.warn("cannot stop replication on the engine at {}: {}", config.address(), e.getMessage());
            }
        }
        alive = false;
        disconnect();
        exited.complete(0);
    }

    private synchronized void disconnect() {
        access = null;
        OwnerLease currentLease = lease;
        if (currentLease != null) {
            currentLease.close();
            lease = null;
        }
        if (guard != null) {
            guard.close();
            guard = null;
        }
        if (restartMonitor != null) {
            restartMonitor.close();
            restartMonitor = null;
        }
        if (connections != null) {
            connections.close();
            connections = null;
        }
    }

    @Override
    public CompletionStage<Integer> whenExited() {
        return exited.minimalCompletionStage();
    }

    @Override
    public boolean isAlive() {
        return alive;
    }

    @Override
    public void checkLogin() throws IOException {
        BulkConnection.checkLogin(access());
    }

    @Override
    public void probeConnection(Runnable onReply) throws IOException {
        BulkConnection.probe(access(), onReply);
    }

    @Override
    public long pid() {
        return 0;
    }

    @Override
    public EngineAccess access() {
        EngineAccess current = access;
        if (current == null) {
            throw new EngineException("the engine at " + config.address() + " is not connected");
        }
        return current;
    }

    @Override
    public MySqlFlavor flavor() {
        return dialect.flavor();
    }

    @Override
    public MySqlAdministration administer() {
        return configurator.administer();
    }

    @Override
    public Optional<EngineConfigurator> configurator() {
        return Optional.of(configurator);
    }

    @Override
    public void attributeVariableChanges(String account) {
        configurator.attributeChanges(account);
    }

    /** Disconnects without changing the engine. Call {@link #stop} first. */
    @Override
    public synchronized void close() {
        alive = false;
        disconnect();
    }
}
