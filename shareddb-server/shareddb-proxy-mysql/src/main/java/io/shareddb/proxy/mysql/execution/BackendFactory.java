package io.shareddb.proxy.mysql.execution;

import io.netty.channel.Channel;
import io.shareddb.engine.role.RoleView;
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
import io.shareddb.proxy.mysql.client.IdleReaper;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.cluster.LocalEngine;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.state.LoginDefaults;
import io.shareddb.proxy.mysql.state.LostState;
import io.shareddb.proxy.mysql.state.SessionConnections;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Opens the backends of a session, one at a time. It logs in, restores the session's {@link LoginDefaults}, enables
 * the session tracking that the proxy needs, and makes reader connections read-only. Event loop only.
 */
final class BackendFactory {

    /** Receives the result of a connection attempt. */
    interface Listener {
        /** Called when the backend is ready and has been added to the session's {@link SessionConnections}. */
        void opened(Backend backend);

        /** Called when the server is unreachable or has rejected the connection or its setup. */
        void openFailed(ConnectionRole role, SocketAddress address, Throwable failure);

        /** Called when the connection was lost before it was ready. */
        void lostWhileOpening();
    }

    private final Session session;
    private final BackendPool pool;
    private final IdleReaper reaper;
    private final EngineConnector connector;
    private final Channel client;
    private final SessionConnections backends;
    private final Backend.Owner owner;
    private final Listener listener;
    private Backend.@Nullable Route pendingRoute;
    private long attemptCount;

    /**
     * Creates a factory for one session.
     *
     * @param owner the owner of all backends that this factory opens
     */
    BackendFactory(
            Session session,
            BackendPool pool,
            IdleReaper reaper,
            EngineConnector connector,
            Backend.Owner owner,
            Listener listener) {
        this.session = session;
        this.pool = pool;
        this.reaper = reaper;
        this.connector = connector;
        this.client = session.channel();
        this.backends = session.backends();
        this.owner = owner;
        this.listener = listener;
    }

    /**
     * Starts to open a backend.
     *
     * @param database the database to select at login if possible, or empty for none
     * @param initialSql a statement that a connection to the leader must execute first
     * @return false if there is no address to connect to, which means that the node's role is changing
     */
    boolean open(ConnectionRole role, RoleView view, SessionLogin login, String database, Optional<String> initialSql) {
        LocalEngine engine = session.engine().current().orElse(null);
        boolean local = role == ConnectionRole.READER || view.writable();
        MemberAddress leader = local ? null : session.cluster().leaderAddress().orElse(null);
        SocketAddress address = local && engine != null ? engine.address() : leader;
        if (address == null) {
            return false;
        }
        String loginDatabase = databaseAtLogin(database);
        Backend.Route route = new Backend.Route(role, local, view.epoch(), view.leader());
        pendingRoute = route;
        CommittedHistory history = session.cluster().history();
        long seq = role == ConnectionRole.READER && !view.writable() ? history.appliedSeq() : history.committedSeq();
        Attempt attempt =
                new Attempt(++attemptCount, address, route, engine, leader, login, loginDatabase, initialSql, seq);
        pool.acquire(client.eventLoop(), address, route, login, loginDatabase)
                .ifPresentOrElse(pooled -> reusePooled(pooled, attempt), () -> connect(attempt));
        return true;
    }

    /**
     * One attempt to open a backend.
     *
     * @param leader the address of the remote leader, or null to connect to the local {@code engine}
     * @param database the database to select at login, or empty for none
     * @param initialSql a statement that a connection to the leader must execute first
     * @param seq the sequence number up to which the engine is known to have applied transactions
     */
    private record Attempt(
            long number,
            SocketAddress address,
            Backend.Route route,
            @Nullable LocalEngine engine,
            @Nullable MemberAddress leader,
            SessionLogin login,
            String database,
            Optional<String> initialSql,
            long seq) {}

    private void reusePooled(Backend pooled, Attempt attempt) {
        pool.reset(pooled, attempt.login(), session.engine().resetRestoresDefaultCharset())
                .thenAccept(usable -> {
                    if (isCancelled(attempt)) {
                        pooled.close();
                    } else if (usable) {
                        pooled.transferTo(owner);
                        onLoggedIn(pooled, attempt, true);
                    } else {
                        connect(attempt);
                    }
                });
    }

    private void connect(Attempt attempt) {
        openConnection(attempt).whenComplete((backend, thrown) -> {
            Throwable failure =
                    thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
            if (isCancelled(attempt)) {
                if (backend != null) {
                    backend.close();
                }
            } else if (failure != null) {
                pendingRoute = null;
                listener.openFailed(attempt.route().role(), attempt.address(), failure);
            } else {

                backend.markReusable(new Backend.Origin(attempt.address(), attempt.login(), attempt.seq()));
                onLoggedIn(backend, attempt, false);
            }
        });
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
        return pendingRoute == null || attemptCount != attempt.number() || !client.isActive();
    }

    /** Reads the defaults of a new backend. They become the session's, unless the session already has defaults. */
    private void onLoggedIn(Backend backend, Attempt attempt, boolean reused) {
        backend.database(attempt.database());
        backend.charset(Collation.charset(attempt.login().collation()));
        String version = versionOf(backend);
        InternalQuery.run(backend, LoginDefaults.query(version)).thenAccept(response -> {
            LoginDefaults found = response.value()
                    .map(text -> LoginDefaults.parse(version, text))
                    .orElse(null);
            if (found != null && !reused && backend.route().local()) {
                reaper.count(backend.channel(), found.maxConnections());
            }
            // A reset does not run init_connect, and the pool's own queries begin a transaction without autocommit.
            boolean needsLogin = found != null && (found.runsInitConnect() || !found.autocommit());
            if (isCancelled(attempt)) {
                backend.close();
            } else if (needsLogin && reused && backend.route().local()) {
                backend.close();
                connect(attempt);
            } else {
                pendingRoute = null;
                backends.add(backend);
                initialize(backend, attempt, response, found);
            }
        });
    }

    /**
     * Returns the database to select at login. A non-ASCII name is selected later, once the backend uses the client's
     * character set.
     */
    private static String databaseAtLogin(String name) {
        return name.chars().allMatch(c -> c < 128) ? name : "";
    }

    /** Cancels the pending attempt, which belongs to the previous user, and returns whether there was one. */
    boolean cancel() {
        boolean wasPending = pendingRoute != null;
        pendingRoute = null;
        return wasPending;
    }

    /**
     * Cancels a pending attempt to reach a former leader, which may never respond, and returns whether there was one.
     */
    boolean cancelIfLeaderChanged(RoleView view) {
        Backend.Route attempt = pendingRoute;
        if (attempt != null
                && attempt.role() == ConnectionRole.WRITER
                && !SessionConnections.isCurrent(attempt, view)) {
            return cancel();
        }
        return false;
    }

    private void initialize(
            Backend backend, Attempt attempt, InternalQuery.Result response, @Nullable LoginDefaults found) {
        LoginDefaults wanted = session.state().loginDefaults();
        Deque<String> setup = new ArrayDeque<>();
        if (found == null) { // With an expired password, a new session can still change that password.
            if (wanted != null
                    || response.error().filter(ProxyErrors::isPasswordExpired).isEmpty()) {
                onSetupFailed(backend, response);
                return;
            }
        } else if (wanted == null) {
            session.state().adoptDefaults(found, response.status());
        } else if (attempt.login().principal().account().identity().isPresent()
                && !found.account().equals(wanted.account())) {
            refuse(backend, ProxyErrors.otherAccount(found.account(), wanted.account()));
            return;
        } else {
            setup.addAll(wanted.restoreVariables(found));
            wanted.restoreRoles(found).ifPresent(sql -> {
                backend.markNotReusable(); // A reset keeps the roles.
                setup.add(new String(sql.getBytes(backend.charset()), StandardCharsets.ISO_8859_1));
            });
        }
        LocalEngine engine = attempt.engine();
        if (backend.route().local() && engine != null) {
            setup.addFirst(engine.flavor().sessions().setup());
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
        } else { // Only a recorded setting turns a reader's autocommit off.
            setup.add("SET autocommit = 1, " + LoginDefaults.readOnlyVariable(versionOf(backend)) + " = 1");
        }
        setUp(backend, setup);
    }

    /** Returns the backend's own version, because the leader's engine differs from this node's during an upgrade. */
    private static String versionOf(Backend backend) {
        return backend.handshake().greeting().serverVersion();
    }

    private void refuse(Backend backend, ErrPacket error) {
        backends.remove(backend);
        backend.close();
        listener.openFailed(backend.route().role(), backend.channel().remoteAddress(), new SqlException(error));
    }

    private void setUp(Backend backend, Deque<String> statements) {
        String next = statements.poll();
        if (next == null) {
            listener.opened(backend);
            return;
        }
        InternalQuery.run(backend, next).thenAccept(response -> {
            if (response.error().isEmpty()) {
                setUp(backend, statements);
            } else {
                onSetupFailed(backend, response);
            }
        });
    }

    private void onSetupFailed(Backend backend, InternalQuery.Result response) {
        ErrPacket error = response.error().orElseThrow();
        if (response.isLost()) {
            backends.remove(backend);
            backend.close();
            listener.lostWhileOpening();
        } else {
            refuse(backend, error); // For example, a reader fails if the engine's init_connect writes.
        }
    }
}
