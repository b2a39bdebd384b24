package io.shareddb.engine.mysql.external;

import io.shareddb.engine.ContentDigest;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineContent;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.FoundEngine;
import io.shareddb.engine.PreviousOwner;
import io.shareddb.engine.mysql.admin.AdminSession;
import io.shareddb.engine.mysql.admin.Content;
import io.shareddb.engine.mysql.admin.DigestReader;
import io.shareddb.engine.mysql.admin.OperatorGuard;
import io.shareddb.engine.mysql.admin.Sessions;
import io.shareddb.engine.mysql.copy.LoadMarker;
import io.shareddb.engine.mysql.flavor.DataSourceFactory;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.log.position.EnginePosition;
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
    private static final int ANSWER_MILLIS = 60_000;
    private static final int LOCK_SECONDS = 5;

    private final ExternalEngineConfig config;
    private final ExternalDialect dialect;
    private volatile Supplier<EnginePosition> committed;
    private volatile boolean alive;
    private volatile CompletableFuture<Integer> exited = CompletableFuture.completedFuture(0);
    private final AtomicInteger kills = new AtomicInteger();
    private boolean owned; // Guarded by this. Whether the marker confirmed ownership at the last start.
    private @Nullable Credentials account; // guarded by this
    private volatile @Nullable EngineAccess access; // Null while disconnected. Its host is a resolved address.
    private DataSourceFactory.@Nullable Connections connections; // guarded by this
    private @Nullable RestartWatch watch; // guarded by this
    private @Nullable OperatorGuard guard; // guarded by this
    private volatile @Nullable OwnerLease lease;
    private volatile List<String> voters = List.of(); // Empty while unknown.
    private List<String> hosts = List.of(); // Guarded by this. The operator's hosts, as the engine sees them.

    /**
     * Creates an instance that is not connected yet.
     *
     * @param family the engine's flavor, which {@link #familyOf} detects
     */
    public ExternalEngine(ExternalEngineConfig config, MySqlFlavor family) {
        this.config = config;
        this.dialect = dialect(config, family);
        this.committed = () -> family.position("");
    }

    /**
     * Detects the engine's flavor. May block for several seconds.
     *
     * @throws EngineException if the engine does not respond or refuses the login
     */
    public static MySqlFlavor familyOf(ExternalEngineConfig config) {
        try (DataSourceFactory.Connections entry = open(config);
                AdminSession session = enter(config, entry)) {
            return familyOf(config, session);
        }
    }

    private static MySqlFlavor familyOf(ExternalEngineConfig config, AdminSession session) {
        String version = session.value("SELECT VERSION()");
        return config.dialects().stream()
                .filter(each -> each.speaks(version))
                .map(ExternalDialect::family)
                .findFirst()
                .orElseThrow(() -> new EngineException(
                        "the engine at " + config.place() + " is '" + version + "' (expected: MariaDB or MySQL)"));
    }

    /**
     * Examines the engine of a node that has no cluster yet. Changes nothing, and may block for several seconds.
     *
     * @throws EngineInUseException if the operator of another node uses the engine
     * @throws EngineException if the engine does not respond or does not meet a requirement
     */
    public static FoundEngine examine(ExternalEngineConfig config) {
        try (DataSourceFactory.Connections entry = open(config);
                AdminSession session = enter(config, entry)) {
            MySqlFlavor family = familyOf(config, session);
            ExternalDialect dialect = dialect(config, family);
            EngineKind kind = EngineKind.of(family.product(), session.value("SELECT VERSION()"));
            Optional<OwnerMarker> marker = OwnerMarker.read(session);
            marker.ifPresent(found -> found.requireAbandoned(session, config.place()));
            List<EngineProblem> problems = new ArrayList<>(dialect.problems(session));
            EngineClock.problem(session, System::currentTimeMillis)
                    .map(EngineProblem::new)
                    .ifPresent(problems::add);
            check(config, problems);
            if (marker.isPresent()) { // DDL that waits for the lost operator could block a listing of the tables.
                return new FoundEngine(kind, EngineContent.NOTHING, null, previous(session, dialect, marker.get()));
            }
            EngineContent content = Content.summary(session);
            if (!content.nothing()) {
                check(config, ExistingContent.adoptionProblems(session));
            }
            return new FoundEngine(kind, content, null);
        }
    }

    private static PreviousOwner previous(AdminSession session, ExternalDialect dialect, OwnerMarker marker) {
        return new PreviousOwner(
                marker.cluster(),
                marker.node(),
                marker.voters(),
                dialect.progress(session),
                !LoadMarker.exists(session),
                !Variables.of(session).text("read_only").matches("ON|NO_LOCK.*"));
    }

    /**
     * Computes a digest of the engine's content for comparison with other engines. Changes nothing, and may block
     * slightly longer than {@code limit}.
     *
     * @param progress receives the partial results
     * @throws EngineException if the engine does not respond
     */
    public static ContentDigest digest(ExternalEngineConfig config, Duration limit, Consumer<ContentDigest> progress) {
        try (DataSourceFactory.Connections entry = open(config);
                AdminSession session = enter(config, entry)) {
            session.connection().setNetworkTimeout(Runnable::run, (int) limit.toMillis() + ANSWER_MILLIS);
            return DigestReader.read(session, limit, progress);
        } catch (SQLException e) {
            throw new EngineException(
                    "the engine at " + config.place() + " closed the connection: " + e.getMessage(), e);
        }
    }

    private static ExternalDialect dialect(ExternalEngineConfig config, MySqlFlavor family) {
        return config.dialects().stream()
                .filter(each -> each.family().name().equals(family.name()))
                .findFirst()
                .orElseThrow();
    }

    private static void check(ExternalEngineConfig config, List<EngineProblem> problems) {
        if (!problems.isEmpty()) {
            throw new EngineException(
                    "the engine at " + config.place() + " cannot be used: " + EngineProblem.describe(problems));
        }
    }

    /**
     * Connects with the operator's own account if the engine still accepts it, and otherwise with the configured
     * bootstrap account.
     */
    private static DataSourceFactory.Connections open(ExternalEngineConfig config) {
        Optional<Credentials> kept = config.operator().read();
        if (kept.isPresent()) {
            DataSourceFactory.Connections own = config.connections().open(config.host(), config.port(), kept.get());
            try {
                own.dataSource().getConnection().close();
                return own;
            } catch (SQLException e) {
                own.close();
                log.debug("the engine at {} rejected the operator's account: {}", config.place(), e.toString());
            }
        }
        return config.connections().open(config.host(), config.port(), config.entry());
    }

    /** Opens a short-lived session for a single task. */
    private static AdminSession enter(ExternalEngineConfig config, DataSourceFactory.Connections entry) {
        try {
            AdminSession session = AdminSession.open(entry.dataSource());
            session.connection().setNetworkTimeout(Runnable::run, ANSWER_MILLIS);
            return session;
        } catch (EngineException | SQLException e) {
            throw new EngineException(
                    "cannot log in to the engine at " + config.place() + " as "
                            + config.entry().user() + ": "
                            + RestartWatch.rootMessage(e)
                            + " (check ENGINE_HOST and ENGINE_PORT, and that DB_INIT_PASS is the current password)",
                    e);
        }
    }

    /**
     * Sets the source of the committed position, which is needed because existing data can be kept only while the
     * history is empty. Nothing is truncated; a comparison of positions detects transactions that must not be on the
     * engine.
     */
    @Override
    public void knowCommitted(Supplier<EnginePosition> known) {
        committed = known;
    }

    @Override
    public synchronized boolean start() throws InterruptedException {
        if (alive) {
            return false;
        }
        int killsBefore = kills.get();
        leave();
        owned = false;
        boolean first;
        try (DataSourceFactory.Connections entry = open(config);
                AdminSession session = enter(config, entry)) {
            first = take(session);
        }
        Credentials operator = account;
        if (operator == null) {
            throw new IllegalStateException("the engine was taken without an account");
        }
        String address = address();
        DataSourceFactory.Connections opened = config.connections().open(address, config.port(), operator);
        connections = opened;
        CompletableFuture<Integer> ending = new CompletableFuture<>();
        try {
            watch = new RestartWatch(config.place(), opened.dataSource(), why -> ended(ending, why));
        } catch (EngineException e) {
            leave();
            throw new EngineException(
                    "cannot log in to the engine at " + config.place() + " as " + operator.user() + ": "
                            + RestartWatch.rootMessage(e),
                    e);
        }
        lease = new OwnerLease(
                config.place(), opened.dataSource(), dialect, config.owner().node());
        List<String> from = hosts;
        guard = new OperatorGuard(
                config.place(),
                opened.dataSource(),
                from,
                session -> dialect.restoreOperator(session, operator, from),
                () -> {}); // The next start falls back to the bootstrap account.
        access = new EngineAccess(address, config.port(), Optional.empty(), operator, opened.dataSource(), false);
        exited = ending;
        alive = true;
        if (kills.get() != killsBefore) {
            alive = false;
            leave();
            throw new EngineException("the engine at " + config.place() + " was fenced during its setup");
        }
        log.info(
                "external engine is ready: family={} at={} empty={}",
                dialect.family().name(),
                config.place(),
                first);
        return first;
    }

    /**
     * Resolves the host name. This happens at each start, because the address may change, and it spares other
     * components the lookup.
     */
    private String address() {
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
    private boolean take(AdminSession session) {
        if (!session.value("SELECT GET_LOCK('shareddb_node', " + LOCK_SECONDS + ")")
                .equals("1")) {
            throw new EngineException("another operator is taking the engine at " + config.place());
        }
        MySqlFlavor found = familyOf(config, session);
        if (!found.name().equals(dialect.family().name())) {
            throw new EngineException("the engine at " + config.place() + " is " + found.product() + " (expected: "
                    + dialect.family().product() + ", as at the last start)");
        }
        EngineOwner owner = config.owner();
        Optional<OwnerMarker> marker = OwnerMarker.read(session);
        marker.ifPresent(it -> it.requireOwner(session, config.place(), owner));
        Optional<OwnerMarker> inherited = marker.filter(it -> !it.node().equals(owner.node()));
        boolean newHistory = marker.isEmpty()
                || inherited.filter(it -> !it.cluster().equals(owner.cluster())).isPresent();
        ExistingData existing = existing();
        List<EngineProblem> problems = new ArrayList<>(dialect.problems(session));
        List<String> empty = marker.isEmpty() ? ExistingContent.check(session, existing, problems) : List.of();
        check(config, problems);

        owned = true;
        dialect.release(session);
        dialect.beginSetup(session);
        ExistingContent.drop(session, empty);
        dialect.set(session);
        if (newHistory) {
            resetHistory(session, inherited, existing == ExistingData.KEEP);
        }
        List<String> known = voters;
        if (known.isEmpty() && inherited.isEmpty()) {
            known = marker.map(OwnerMarker::voters).orElse(known);
        }
        OwnerMarker current = new OwnerMarker(owner.cluster(), owner.node(), known);
        if (!marker.equals(Optional.of(current))) {
            current.write(session);
            session.execute("FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS");
        }
        createAccount(session);
        inherited.ifPresent(it -> log.info("took over the engine at {} from node {}", config.place(), it.node()));
        dialect.endSetup(session);
        return newHistory && existing != ExistingData.KEEP;
    }

    /** Existing data can only be kept as the start of a history that is still empty. */
    private ExistingData existing() {
        boolean tooLate = config.existing() == ExistingData.KEEP
                && !committed.get().text().isEmpty();
        return tooLate ? ExistingData.REFUSE : config.existing();
    }

    /** Erases the engine's GTIDs, because the same GTID can name different transactions in two clusters. */
    private void resetHistory(AdminSession session, Optional<OwnerMarker> inherited, boolean keepData) {
        // After a crash in the following steps, the position must not decide which engine is the most advanced.
        inherited.ifPresent(it -> OwnerMarker.writeVoters(session, it.node(), List.of()));
        if (inherited.isPresent() && !keepData) {
            // The old data must count neither as a base for the log nor as a complete snapshot.
            LoadMarker.set(session);
        }
        dialect.forgetHistory(session);
        if (keepData) {
            dialect.beginHistory(session, config.owner().cluster());
        }
    }

    private void createAccount(AdminSession session) {
        Credentials operator = config.operator().read().orElseGet(OperatorAccount::random);
        config.operator().write(operator);
        String seen = session.value("SELECT USER()");
        hosts = List.of(seen.substring(seen.lastIndexOf('@') + 1));
        dialect.makeOperator(session, operator, hosts);
        Sessions.end(session, Sessions.OPERATORS); // A predecessor may have reconnected with its old password.
        account = operator;
    }

    @Override
    public boolean recordVoters(List<String> ids) {
        voters = ids;
        OwnerLease held = lease;
        return held != null && held.record(ids);
    }

    private void ended(CompletableFuture<Integer> ending, String why) {
        log.warn("external engine at {}: {}", config.place(), why);
        synchronized (this) {
            if (ending == exited) {
                alive = false;
                leave(); // Fails the requests that still wait for a response from the former process.
            }
        }
        ending.completeExceptionally(new EngineException("the engine at " + config.place() + ": " + why));
    }

    @Override
    public boolean managed() {
        return false;
    }

    /** Fences the engine in the background. The engine may hang, and the role change must not wait for it. */
    @Override
    public void kill() {
        kills.incrementAndGet();
        CompletableFuture<Integer> ending = exited;
        boolean was = alive;
        alive = false;
        access = null;
        if (was) {
            Thread fencing = new Thread(this::fence, "fence-" + config.place());
            fencing.setDaemon(true);
            fencing.start();
        }
        ending.complete(0);
    }

    /** Terminates the activity of clients on the engine, unless a later start has already done so. */
    private synchronized void fence() {
        if (alive) {
            return;
        }
        leave();
        if (owned) {
            try (DataSourceFactory.Connections entry = open(config);
                    AdminSession session = enter(config, entry)) {
                OwnerMarker.read(session).ifPresent(it -> it.requireOwner(session, config.place(), config.owner()));
                dialect.release(session);
            } catch (EngineException e) { // The next start fences the engine first.
                log.warn("cannot fence the engine at {}: {}", config.place(), e.getMessage());
            }
        }
    }

    /** Disconnects and leaves the engine running, read-only and with no dependency on its operator. */
    @Override
    public synchronized void stop(Duration grace) {
        if (alive) {
            try {
                dialect.family().administer(access()).stopFollowing();
            } catch (EngineException e) {
                log.warn("cannot stop replication on the engine at {}: {}", config.place(), e.getMessage());
            }
        }
        alive = false;
        leave();
        exited.complete(0);
    }

    private synchronized void leave() {
        access = null;
        OwnerLease held = lease;
        if (held != null) {
            held.close();
            lease = null;
        }
        if (guard != null) {
            guard.close();
            guard = null;
        }
        if (watch != null) {
            watch.close();
            watch = null;
        }
        if (connections != null) {
            connections.close();
            connections = null;
        }
    }

    @Override
    public CompletionStage<Integer> exited() {
        return exited.minimalCompletionStage();
    }

    @Override
    public boolean alive() {
        return alive;
    }

    @Override
    public long pid() {
        return 0;
    }

    @Override
    public EngineAccess access() {
        EngineAccess now = access;
        if (now == null) {
            throw new EngineException("the engine at " + config.place() + " is not connected");
        }
        return now;
    }

    @Override
    public MySqlFlavor family() {
        return dialect.family();
    }

    @Override
    public void wipe() {
        throw new EngineException("cannot delete the files of the external engine at " + config.place());
    }

    @Override
    public void sync() {
        throw new EngineException("cannot sync the files of the external engine at " + config.place());
    }

    /** Disconnects without changing the engine. Call {@link #stop} first. */
    @Override
    public synchronized void close() {
        alive = false;
        leave();
    }
}
