package io.shareddb.proxy.mysql.client;

import io.netty.channel.EventLoop;
import io.shareddb.protocol.handshake.ClientLoginConfig;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.packet.TextRow;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.BackendConnector;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.cluster.LocalEngine;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Opens a connection with a client's account, runs one statement and closes the connection. Thread-safe. */
public final class OneShotQuery {
    private static final Backend.Route ROUTE = new Backend.Route(ConnectionRole.WRITER, true, 0, Optional.empty());

    private final Function<EventLoop, CompletionStage<Backend>> connector;

    private OneShotQuery(Function<EventLoop, CompletionStage<Backend>> connector) {
        this.connector = connector;
    }

    /** Returns an instance that connects to this node's engine. */
    public static OneShotQuery toEngine(ProxyContext context, SessionLogin login, LocalEngine engine) {
        return new OneShotQuery(
                loop -> context.connector().connect(loop, engine, login, "", ROUTE, Backend.Owner.NONE));
    }

    /**
     * Returns an instance that connects to another node's proxy.
     *
     * @param control whether the statement concerns only that proxy's sessions, so that the node needs neither the
     *     leadership nor an engine
     */
    public static OneShotQuery toPeer(
            ProxyContext context, InetSocketAddress address, SessionLogin login, boolean control) {
        ClientLoginConfig config =
                control ? login.controlConfig(context.peers()) : login.peerConfig(context.peers(), "");
        ClientLoginConfig secured = config.withTls(context.config().tls().contextForPeer(address));
        return new OneShotQuery(
                loop -> BackendConnector.connect(loop, address, Bytes.EMPTY, secured, ROUTE, Backend.Owner.NONE));
    }

    /**
     * Runs the query {@code sql} and returns its rows, both on {@code loop}. The result fails if the server is
     * unreachable or returns an error.
     */
    public CompletionStage<List<TextRow>> query(EventLoop loop, String sql) {
        return connector.apply(loop).thenCompose(backend -> InternalQuery.rows(backend, sql)
                .whenComplete((rows, failure) -> backend.close()));
    }

    /**
     * Executes {@code sql} on {@code loop}, where the result also completes.
     *
     * @return the server's error, if there is one; fails if the server is unreachable
     */
    public CompletionStage<Optional<ErrPacket>> run(EventLoop loop, String sql) {
        return connector
                .apply(loop)
                .thenCompose(backend -> InternalQuery.run(backend, sql).thenApply(answer -> {
                    backend.close();
                    return answer.error();
                }))
                .exceptionallyCompose(failure -> {
                    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                    return cause instanceof SqlException refused
                            ? CompletableFuture.completedFuture(Optional.of(refused.error()))
                            : CompletableFuture.failedFuture(cause == null ? failure : cause);
                });
    }
}
