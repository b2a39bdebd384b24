package io.shareddb.proxy.mysql.execution;

import io.netty.channel.Channel;
import io.shareddb.engine.role.RoleView;
import io.shareddb.protocol.capability.Collation;
import io.shareddb.protocol.handshake.ClientLoginConfig;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.BackendConnector;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.ProxyContext;
import io.shareddb.proxy.mysql.cluster.CommittedHistory;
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
final class LinkOpener {
    private static final Logger log = LoggerFactory.getLogger(LinkOpener.class);

    /** Receives the result of a connection attempt. */
    interface Listener {
        /** Called when the backend is ready and has been added to the session's {@link SessionConnections}. */
        void opened(Backend backend);

        /** Called when the server is unreachable or has rejected the connection. */
        void notOpened(ConnectionRole link, SocketAddress address, Throwable failure);

        /**
         * Called when the engine rejects the session setup that the proxy requires. The connection is already closed.
         */
        void refused(ErrPacket error);

        /** Called when the connection was lost before it was ready. */
        void lostWhileOpening();
    }

    private final ProxyContext context;
    private final Channel client;
    private final SessionConnections links;
    private final Backend.Owner owner;
    private final Listener listener;
    private Backend.@Nullable Route connecting;
    private long attempts;

    /**
     * Creates a factory for one session.
     *
     * @param owner the owner of all backends that this factory opens
     */
    LinkOpener(ProxyContext context, Channel client, SessionConnections links, Backend.Owner owner, Listener listener) {
        this.context = context;
        this.client = client;
        this.links = links;
        this.owner = owner;
        this.listener = listener;
    }

    /**
     * Starts to open a backend.
     *
     * @param database the database to select at login if possible, or empty for none
     * @param first a statement that a connection to the leader must execute first
     * @return false if there is no address to connect to, which means that the node's role is changing
     */
    boolean open(ConnectionRole link, RoleView view, SessionLogin login, String database, Optional<String> first) {
        LocalEngine engine = context.engine().now().orElse(null);
        boolean local = link == ConnectionRole.READER || view.writable();
        InetSocketAddress leader =
                local ? null : context.cluster().leaderEndpoint().orElse(null);
        SocketAddress address = local && engine != null ? engine.address() : leader;
        if (address == null) {
            return false;
        }
        String chosen = databaseAtLogin(database);
        Backend.Route route = new Backend.Route(link, local, view.epoch(), view.leader());
        connecting = route;
        CommittedHistory history = context.cluster().history();
        long seq = link == ConnectionRole.READER && !view.writable() ? history.appliedSeq() : history.committedSeq();
        Attempt attempt = new Attempt(++attempts, address, route, engine, leader, login, chosen, first, seq);
        if (local && context.cluster().sessionDefaults().initConnect()) {
            connect(attempt);
        } else {
            context.pool()
                    .take(client.eventLoop(), address, route, login, chosen)
                    .ifPresentOrElse(kept -> renew(kept, attempt), () -> connect(attempt));
        }
        return true;
    }

    /**
     * One attempt to open a backend.
     *
     * @param leader the address of the remote leader, or null to connect to the local {@code engine}
     * @param database the database to select at login, or empty for none
     * @param first a statement that a connection to the leader must execute first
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
            Optional<String> first,
            long seq) {}

    private void renew(Backend kept, Attempt attempt) {
        context.pool()
                .renew(kept, attempt.login(), context.engine().resetForgetsCharset())
                .thenAccept(well -> {
                    if (isGivenUp(attempt)) {
                        kept.close();
                    } else if (well) {
                        kept.owner(owner);
                        ready(kept, attempt);
                    } else {
                        connect(attempt);
                    }
                });
    }

    private void connect(Attempt attempt) {
        connection(attempt).whenComplete((backend, thrown) -> {
            Throwable failure =
                    thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
            if (isGivenUp(attempt)) {
                if (backend != null) {
                    backend.close();
                }
            } else if (failure instanceof SqlException refused && ProxyErrors.isPasswordExpired(refused.error())) {
                connecting = null;
                listener.refused(ProxyErrors.passwordExpired());
            } else if (failure != null) {
                connecting = null;
                listener.notOpened(attempt.route().link(), attempt.address(), failure);
            } else {
                context.pool().loggedIn(attempt.login().holder(), attempt.seq());
                backend.reusable(new Backend.Origin(attempt.address(), attempt.login(), attempt.seq()));
                ready(backend, attempt);
            }
        });
    }

    private CompletionStage<Backend> connection(Attempt attempt) {
        LocalEngine engine = attempt.engine();
        InetSocketAddress leader = attempt.leader();
        SessionLogin login = attempt.login();
        if (leader == null) {
            return context.connector()
                    .connect(
                            client.eventLoop(),
                            Objects.requireNonNull(engine),
                            login,
                            attempt.database(),
                            attempt.route(),
                            owner);
        }
        ClientLoginConfig config = login.atPeer(context.peers(), attempt.database())
                .withTls(context.config().tls().towards(leader));
        return BackendConnector.connect(client.eventLoop(), leader, Bytes.EMPTY, config, attempt.route(), owner);
    }

    private boolean isGivenUp(Attempt attempt) {
        return connecting == null || attempts != attempt.number() || !client.isActive();
    }

    private void ready(Backend backend, Attempt attempt) {
        connecting = null;
        backend.database(attempt.database());
        backend.charset(Collation.charset(attempt.login().collation()));
        connected(backend, attempt.engine(), attempt.first());
    }

    /**
     * Returns the database to select at login. A non-ASCII name is selected later, once the backend uses the client's
     * character set.
     */
    private static String databaseAtLogin(String name) {
        return name.chars().allMatch(letter -> letter < 128) ? name : "";
    }

    /** Cancels the pending attempt, which belongs to the previous user, and returns whether there was one. */
    boolean giveUp() {
        boolean open = connecting != null;
        connecting = null;
        return open;
    }

    /**
     * Cancels a pending attempt to reach a former leader, which may never respond, and returns whether there was one.
     */
    boolean giveUpIfUnfit(RoleView view) {
        Backend.Route attempt = connecting;
        if (attempt != null && attempt.link() == ConnectionRole.WRITER && !SessionConnections.fits(attempt, view)) {
            return giveUp();
        }
        return false;
    }

    private void connected(Backend backend, @Nullable LocalEngine engine, Optional<String> first) {
        links.add(backend);
        Deque<String> setup = new ArrayDeque<>(2);
        if (backend.route().local() && engine != null) {
            setup.add(engine.family().sessions().setup());
        }
        if (backend.route().link() == ConnectionRole.WRITER) {
            first.ifPresent(setup::add);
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
        InternalQuery.run(backend, next).thenAccept(answer -> {
            Optional<ErrPacket> error = answer.error();
            if (error.isEmpty()) {
                setUp(backend, statements);
            } else if (answer.isLost()) {
                links.forget(backend);
                backend.close();
                listener.lostWhileOpening();
            } else {
                refused(backend, error.get());
            }
        });
    }

    private void refused(Backend backend, ErrPacket error) {
        links.forget(backend);
        backend.close();
        if (ProxyErrors.isPasswordExpired(error)) {
            listener.refused(ProxyErrors.passwordExpired());
        } else if (backend.route().link() == ConnectionRole.READER) { // The engine's init_connect may write.
            listener.notOpened(ConnectionRole.READER, backend.channel().remoteAddress(), new SqlException(error));
        } else {
            log.warn("the engine refused a session setting that the proxy needs: {}", error.message());
            listener.refused(error);
        }
    }
}
