package io.shareddb.proxy.mysql.execution;

import io.netty.channel.Channel;
import io.shareddb.engine.role.RoleView;
import io.shareddb.protocol.capability.Collation;
import io.shareddb.protocol.handshake.ClientLoginConfig;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.proxy.CommittedHistory;
import io.shareddb.proxy.mysql.auth.PeerCredentials;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.BackendConnector;
import io.shareddb.proxy.mysql.backend.BackendPool;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.EngineConnector;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.cluster.LocalEngine;
import io.shareddb.proxy.mysql.state.SessionConnections;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the backends of a session, one at a time. It logs in, enables the session tracking that the proxy needs, and
 * makes reader connections read-only. Event loop only.
 */
final class BackendFactory {
    private static final Logger log = LoggerFactory.getLogger(BackendFactory.class);

    /** Receives the result of a connection attempt. */
    interface Listener {
        /** Called when the backend is ready and has been added to the session's {@link SessionConnections}. */
        void opened(Backend backend);

        /** Called when the server is unreachable or has rejected the connection. */
        void openFailed(ConnectionRole role, SocketAddress address, Throwable failure);

        /**
         * Called when the engine rejects the session setup that the proxy requires. The connection is already closed.
         */
        void setupRejected(ErrPacket error);

        /** Called when the connection was lost before it was ready. */
        void lostWhileOpening();
    }

    private final Session session;
    private final BackendPool pool;
    private final EngineConnector connector;
    private final PeerCredentials peers;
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
            EngineConnector connector,
            PeerCredentials peers,
            Backend.Owner owner,
            Listener listener) {
        this.session = session;
        this.pool = pool;
        this.connector = connector;
        this.peers = peers;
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
        InetSocketAddress leader =
                local ? null : session.cluster().leaderEndpoint().orElse(null);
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
        if (local && session.cluster().sessionDefaults().initConnect()) {
            connect(attempt);
        } else {
            pool.acquire(client.eventLoop(), address, route, login, loginDatabase)
                    .ifPresentOrElse(pooled -> reusePooled(pooled, attempt), () -> connect(attempt));
        }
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
            @Nullable InetSocketAddress leader,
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
                        onLoggedIn(pooled, attempt);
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
            } else if (failure instanceof SqlException refused && ProxyErrors.isPasswordExpired(refused.error())) {
                pendingRoute = null;
                listener.setupRejected(ProxyErrors.passwordExpired());
            } else if (failure != null) {
                pendingRoute = null;
                listener.openFailed(attempt.route().role(), attempt.address(), failure);
            } else {
                pool.recordLogin(attempt.login().principal(), attempt.seq());
                backend.markReusable(new Backend.Origin(attempt.address(), attempt.login(), attempt.seq()));
                onLoggedIn(backend, attempt);
            }
        });
    }

    private CompletionStage<Backend> openConnection(Attempt attempt) {
        LocalEngine engine = attempt.engine();
        InetSocketAddress leader = attempt.leader();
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
        ClientLoginConfig config = login.peerConfig(peers, attempt.database())
                .withTls(session.config().tls().peers());
        return BackendConnector.connect(client.eventLoop(), leader, Bytes.EMPTY, config, attempt.route(), owner);
    }

    private boolean isCancelled(Attempt attempt) {
        return pendingRoute == null || attemptCount != attempt.number() || !client.isActive();
    }

    private void onLoggedIn(Backend backend, Attempt attempt) {
        pendingRoute = null;
        backend.database(attempt.database());
        backend.charset(Collation.charset(attempt.login().collation()));
        initialize(backend, attempt.engine(), attempt.initialSql());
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

    private void initialize(Backend backend, @Nullable LocalEngine engine, Optional<String> initialSql) {
        backends.add(backend);
        Deque<String> setup = new ArrayDeque<>(2);
        if (backend.route().local() && engine != null) {
            setup.add(engine.flavor().sessions().setup());
        }
        if (backend.route().role() == ConnectionRole.WRITER) {
            initialSql.ifPresent(setup::add);
        } else {
            setup.add("SET SESSION TRANSACTION READ ONLY");
        }
        setUp(backend, setup);
    }

    private void setUp(Backend backend, Deque<String> statements) {
        String next = statements.poll();
        if (next == null) {
            listener.opened(backend);
            return;
        }
        InternalQuery.run(backend, next).thenAccept(response -> {
            Optional<ErrPacket> error = response.error();
            if (error.isEmpty()) {
                setUp(backend, statements);
            } else if (response.isLost()) {
                backends.remove(backend);
                backend.close();
                listener.lostWhileOpening();
            } else {
                onSetupRejected(backend, error.get());
            }
        });
    }

    private void onSetupRejected(Backend backend, ErrPacket error) {
        backends.remove(backend);
        backend.close();
        if (ProxyErrors.isPasswordExpired(error)) {
            listener.setupRejected(ProxyErrors.passwordExpired());
        } else if (backend.route().role() == ConnectionRole.READER) { // The engine's init_connect may write.
            listener.openFailed(ConnectionRole.READER, backend.channel().remoteAddress(), new SqlException(error));
        } else {
            log.warn("the engine refused a session setting that the proxy needs: {}", error.message());
            listener.setupRejected(error);
        }
    }
}
