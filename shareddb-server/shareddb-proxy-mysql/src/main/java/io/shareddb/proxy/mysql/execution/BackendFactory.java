package io.shareddb.proxy.mysql.execution;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.netty.channel.Channel;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.io.Failures;
import io.shareddb.log.transport.MemberAddress;
import io.shareddb.protocol.capability.Collation;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.proxy.CommittedHistory;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.BackendConnector;
import io.shareddb.proxy.mysql.backend.BackendPool;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.EngineConnector;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.backend.SetupScript;
import io.shareddb.proxy.mysql.client.IdleReaper;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.cluster.ClusterAccess;
import io.shareddb.proxy.mysql.cluster.LocalEngine;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.state.LoginDefaults;
import io.shareddb.proxy.mysql.state.LostState;
import io.shareddb.proxy.mysql.state.SessionConnections;
import io.shareddb.proxy.mysql.state.SessionSettings;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Opens the backends of a session, one at a time. It logs in, restores the session's {@link LoginDefaults}, enables
 * the session tracking that the proxy needs, and makes reader connections read-only. Event loop only.
 */
final class BackendFactory {
    private static final int MAX_PREAMBLE_SETTINGS_BYTES = 8 << 10;

    private static final Result OPENED = new Opened();
    private static final Result ABORTED = new Aborted();

    /** The result of a connection attempt. */
    sealed interface Result {}

    /** The backend is ready, and has been added to the session's {@link SessionConnections}. */
    record Opened() implements Result {}

    /** The server is unreachable, or has rejected the connection or its setup. */
    record Failed(SocketAddress address, Throwable cause) implements Result {}

    /** The attempt was cancelled, or its connection was lost before it was ready. */
    record Aborted() implements Result {}

    /** The work that has preceded the setup of a backend. */
    private enum History {
        NEW,
        RESET,
        /** The pool has reset the backend, and has run its {@link SetupScript}. */
        PREPARED
    }

    private final Session session;
    private final BackendPool pool;
    private final IdleReaper reaper;
    private final EngineConnector connector;
    private final Channel client;
    private final SessionConnections backends;
    private final Backend.Owner owner;
    private @Nullable Attempt pending; // Null once the session owns the backend.

    /**
     * Creates a factory for one session.
     *
     * @param owner the owner of all backends that this factory opens
     */
    BackendFactory(
            Session session, BackendPool pool, IdleReaper reaper, EngineConnector connector, Backend.Owner owner) {
        this.session = session;
        this.pool = pool;
        this.reaper = reaper;
        this.connector = connector;
        this.client = session.channel();
        this.backends = session.backends();
        this.owner = owner;
    }

    /**
     * Starts to open a backend.
     *
     * @param database the database to select at login if possible, or empty for none
     * @param initialSql a statement that a connection to the leader must execute first
     * @return the result, which completes on the event loop; empty if there is no address to connect to, because the
     *     node's role is changing
     */
    Optional<CompletionStage<Result>> open(
            ConnectionRole role, RoleView view, SessionLogin login, String database, Optional<String> initialSql) {
        LocalEngine engine = session.engine().current().orElse(null);
        boolean local = role == ConnectionRole.READER || view.writable();
        MemberAddress leader = local ? null : session.cluster().leaderAddress().orElse(null);
        SocketAddress address = local && engine != null ? engine.address() : leader;
        if (address == null) {
            return Optional.empty();
        }
        String loginDatabase = databaseAtLogin(database);
        Backend.Route route = new Backend.Route(role, local, view.epoch(), view.leader());
        CommittedHistory history = session.cluster().history();
        long seq = role == ConnectionRole.READER && !view.writable() ? history.appliedSeq() : history.committedSeq();
        // After a failed preamble, the next attempt takes one step at a time, and so handles each error.
        boolean usesPreamble = role == ConnectionRole.WRITER && session.state().onWriterRequested() && !local;
        Attempt attempt = new Attempt(
                address,
                route,
                engine,
                leader,
                login,
                loginDatabase,
                initialSql,
                seq,
                usesPreamble,
                new CompletableFuture<>());
        pending = attempt;
        CompletionStage<Result> opening = pool.acquire(client.eventLoop(), address, route, login, loginDatabase)
                .map(pooled -> reusePooled(pooled, attempt))
                .orElseGet(() -> connect(attempt));
        return Optional.of(opening.applyToEither(attempt.cancellation(), result -> result));
    }

    /**
     * One attempt to open a backend.
     *
     * @param leader the address of the remote leader, or null to connect to the local {@code engine}
     * @param database the database to select at login, or empty for none
     * @param initialSql a statement that a connection to the leader must execute first
     * @param seq the sequence number up to which the engine is known to have applied transactions
     * @param usesPreamble whether the setup may travel with the first command
     * @param cancellation ends the wait for the attempt, which then only closes its connection
     */
    private record Attempt(
            SocketAddress address,
            Backend.Route route,
            @Nullable LocalEngine engine,
            @Nullable MemberAddress leader,
            SessionLogin login,
            String database,
            Optional<String> initialSql,
            long seq,
            boolean usesPreamble,
            CompletableFuture<Result> cancellation) {}

    /**
     * Takes a pooled connection to the leader without a round trip, if its last defaults suit the session. The leader
     * checks that they still hold before it runs the first command. Returns false if the reset must be awaited.
     */
    private boolean reuseWithPreamble(Backend pooled, Attempt attempt) {
        LoginDefaults wanted = session.state().loginDefaults();
        String expected = pooled.lastDefaults();
        if (wanted == null
                || expected == null
                || !wanted.autocommit()
                || !wanted.matches(LoginDefaults.parse(versionOf(pooled), expected))
                || !pool.reset().fitsPreamble(attempt.login())) {
            return false;
        }
        pooled.transferTo(owner);
        pool.reset().restoreCharsetInPreamble(pooled, attempt.login());
        pooled.preamble().addCheck(LoginDefaults.query(versionOf(pooled)), expected);
        pooled.assumeSetup();
        pooled.charset(Collation.charset(attempt.login().collation()));
        pending = null;
        backends.add(pooled);
        addSettingsToPreamble(pooled, attempt);
        return true;
    }

    /** Adds the session's settings to the preamble if possible. */
    private void addSettingsToPreamble(Backend backend, Attempt attempt) {
        SessionSettings settings = session.state().variables();
        if (attempt.usesPreamble()
                && settings.version() > 0
                && settings.retainedBytes() <= MAX_PREAMBLE_SETTINGS_BYTES
                && !session.state().isPinned()) {
            settings.entriesAfter(0, true).forEach(entry -> backend.preamble().addStatement(entry.sql()));
            if (settings.mayWarn()) {
                backend.preamble().addStatement("SELECT 1 FROM (SELECT 1) t"); // Clears the warnings of the settings.
            }
            backend.assumeSetup();
            backend.mayListWarnings(false);
            backend.variablesVersion(settings.version());
            backend.charset(session.state().characterSet().closest());
        }
    }

    private CompletionStage<Result> reusePooled(BackendPool.Pooled pooled, Attempt attempt) {
        Backend backend = pooled.backend();
        if (attempt.usesPreamble() && attempt.initialSql().isEmpty() && reuseWithPreamble(backend, attempt)) {
            return completedFuture(OPENED);
        }
        return pooled.defaults().thenCompose(defaults -> {
            if (defaults.isEmpty() || isCancelled(attempt)) {
                return resetAndReuse(backend, attempt);
            }
            adopt(backend, attempt);
            return onDefaultsRead(backend, attempt, defaults.get(), History.PREPARED);
        });
    }

    private CompletionStage<Result> resetAndReuse(Backend pooled, Attempt attempt) {
        return pool.reset().run(pooled, attempt.login()).thenCompose(usable -> {
            if (isCancelled(attempt)) {
                pooled.close();
                return completedFuture(ABORTED);
            }
            return usable ? readDefaults(pooled, attempt, History.RESET) : connect(attempt);
        });
    }

    private CompletionStage<Result> connect(Attempt attempt) {
        // After a change of password, the logins of open sessions must not get the account blocked.
        return session.hasFormerPassword(attempt.login().principal())
                .thenCompose(former -> former
                        ? CompletableFuture.<Backend>failedFuture(new SqlException(ProxyErrors.passwordChanged()))
                        : openConnection(attempt))
                .handle((backend, failure) ->
                        failure == null ? onConnected(backend, attempt) : onConnectFailed(attempt, failure))
                .thenCompose(result -> result);
    }

    private CompletionStage<Result> onConnected(Backend backend, Attempt attempt) {
        if (isCancelled(attempt)) {
            backend.close();
            return completedFuture(ABORTED);
        }
        backend.markReusable(new Backend.Origin(attempt.address(), attempt.login(), attempt.database(), attempt.seq()));
        backend.databaseSeq(attempt.seq());
        return readDefaults(backend, attempt, History.NEW);
    }

    private CompletionStage<Result> onConnectFailed(Attempt attempt, Throwable failure) {
        if (isCancelled(attempt)) {
            return completedFuture(ABORTED);
        }
        pending = null;
        return completedFuture(new Failed(attempt.address(), Failures.unwrap(failure)));
    }

    private CompletionStage<Backend> openConnection(Attempt attempt) {
        LocalEngine engine = attempt.engine();
        MemberAddress leader = attempt.leader();
        SessionLogin login = attempt.login();
        if (leader == null) {
            return connector.connect(
                    client.eventLoop(),
                    Objects.requireNonNull(engine),
                    login,
                    attempt.database(),
                    attempt.route(),
                    owner);
        }
        return BackendConnector.connect(
                session.cluster().openStream(client.eventLoop(), leader),
                login.peerConfig(attempt.database()),
                attempt.route(),
                owner);
    }

    private boolean isCancelled(Attempt attempt) {
        return attempt.cancellation().isDone() || !client.isActive();
    }

    private void adopt(Backend backend, Attempt attempt) {
        backend.transferTo(owner);
        backend.database(attempt.database());
        backend.charset(Collation.charset(attempt.login().collation()));
    }

    private CompletionStage<Result> readDefaults(Backend backend, Attempt attempt, History history) {
        adopt(backend, attempt);
        return InternalQuery.run(backend, LoginDefaults.query(versionOf(backend)))
                .thenCompose(response -> onDefaultsRead(backend, attempt, response, history));
    }

    /** Continues with the defaults of a backend. They become the session's, unless the session already has defaults. */
    private CompletionStage<Result> onDefaultsRead(
            Backend backend, Attempt attempt, InternalQuery.Result response, History history) {
        boolean local = backend.route().local();
        LoginDefaults found = response.value()
                .map(text -> LoginDefaults.parse(versionOf(backend), text))
                .orElse(null);
        backend.lastDefaults(local ? null : response.value().orElse(null));
        if (found != null && local) {
            reaper.count(backend.channel(), found.maxConnections());
        }
        if (isCancelled(attempt)) {
            backend.close();
            return completedFuture(ABORTED);
        }
        // A reset does not run init_connect, and the pool's own queries begin a transaction without autocommit.
        if (local && found != null && (found.runsInitConnect() || !found.autocommit())) {
            if (history != History.NEW) {
                backend.close();
                return connect(attempt);
            }
            backend.markNotReusable();
        }
        pending = null;
        backends.add(backend);
        return initialize(backend, attempt, response, found, history);
    }

    /**
     * Returns the database to select at login. A non-ASCII name is selected later, once the backend uses the client's
     * character set.
     */
    private static String databaseAtLogin(String name) {
        return name.chars().allMatch(c -> c < 128) ? name : "";
    }

    /** Cancels the pending attempt, if there is one. Its result completes at once. */
    void cancel() {
        Attempt attempt = pending;
        if (attempt != null) {
            pending = null;
            attempt.cancellation().complete(ABORTED);
        }
    }

    /** Cancels a pending attempt to reach a former leader, which may never respond. */
    void cancelIfLeaderChanged(RoleView view) {
        if (pending != null
                && pending.route().role() == ConnectionRole.WRITER
                && !SessionConnections.isCurrent(pending.route(), view)) {
            cancel();
        }
    }

    private CompletionStage<Result> initialize(
            Backend backend,
            Attempt attempt,
            InternalQuery.Result response,
            @Nullable LoginDefaults found,
            History history) {
        LoginDefaults wanted = session.state().loginDefaults();
        Deque<String> setup = new ArrayDeque<>();
        if (found == null) { // With an expired password, a new session can still change that password.
            if (wanted != null
                    || response.error().filter(ProxyErrors::isPasswordExpired).isEmpty()) {
                return completedFuture(onSetupFailed(backend, response));
            }
        } else if (wanted == null) {
            session.state().adoptDefaults(found, response.status());
            if (!found.runsInitConnect()) {
                session.engine()
                        .greeting()
                        .onDefaults(new ClusterAccess.SessionDefaults(found.sqlMode(), found.autocommit()));
            }
        } else if (attempt.login().principal().account().identity().isPresent()
                && !found.account().equals(wanted.account())) {
            return completedFuture(refuse(backend, ProxyErrors.otherAccount(found.account(), wanted.account())));
        } else {
            setup.addAll(wanted.restoreVariables(found));
            wanted.restoreRoles(found).ifPresent(sql -> {
                backend.markNotReusable(); // A reset keeps the roles.
                setup.add(new String(sql.getBytes(backend.charset()), StandardCharsets.ISO_8859_1));
            });
        }
        if (backend.route().role() == ConnectionRole.WRITER) {
            attempt.initialSql().ifPresent(setup::add);
            Set<StateKind> lost = session.state().lost().values();
            if (!backend.route().local() && !lost.isEmpty()) {
                setup.add(lost.stream()
                        .map(StateKind::name)
                        .collect(Collectors.joining(",", "SET " + LostState.VARIABLE + " = '", "'")));
            }
            if (found != null && !Objects.requireNonNullElse(wanted, found).autocommit()) {
                // MySQL's status flag shows autocommit as on until the variable changes.
                setup.addAll(List.of("SET autocommit = 1", "SET autocommit = 0"));
            }
        }
        LocalEngine engine = attempt.engine();
        if (!backend.route().local() || engine == null) {
            return setUp(backend, attempt, setup);
        }
        SetupScript script = setupScript(backend, engine);
        if (history == History.PREPARED && setup.isEmpty() && script.equals(backend.setupScript())) {
            if (script.accessMode().isEmpty()) {
                response.value().ifPresent(backend::unchangedDefaults);
            }
            return completedFuture(OPENED);
        }
        backend.setupScript(script);
        setup.addFirst(script.tracking());
        script.accessMode().ifPresent(setup::add);
        return setUp(backend, attempt, setup);
    }

    private SetupScript setupScript(Backend backend, LocalEngine engine) {
        String version = versionOf(backend);
        return new SetupScript(
                LoginDefaults.query(version),
                engine.flavor().sessions().setup(session.state().tracked().variables()),
                // A session reads locally only while its autocommit is on.
                backend.route().role() == ConnectionRole.READER
                        ? Optional.of("SET autocommit = 1, " + LoginDefaults.readOnlyVariable(version) + " = 1")
                        : Optional.empty());
    }

    /** Returns the backend's own version, because the leader's engine differs from this node's during an upgrade. */
    private static String versionOf(Backend backend) {
        return backend.handshake().greeting().serverVersion();
    }

    private Result refuse(Backend backend, ErrPacket error) {
        backends.remove(backend);
        backend.close();
        return new Failed(backend.channel().remoteAddress(), new SqlException(error));
    }

    private CompletionStage<Result> setUp(Backend backend, Attempt attempt, Deque<String> statements) {
        String next = statements.poll();
        if (next == null) {
            addSettingsToPreamble(backend, attempt);
            return completedFuture(OPENED);
        }
        return InternalQuery.run(backend, next)
                .thenCompose(response -> response.error().isEmpty()
                        ? setUp(backend, attempt, statements)
                        : completedFuture(onSetupFailed(backend, response)));
    }

    private Result onSetupFailed(Backend backend, InternalQuery.Result response) {
        if (!response.isLost()) { // For example, a reader fails if the engine's init_connect writes.
            return refuse(backend, response.error().orElseThrow());
        }
        backends.remove(backend);
        backend.close();
        return ABORTED;
    }
}
