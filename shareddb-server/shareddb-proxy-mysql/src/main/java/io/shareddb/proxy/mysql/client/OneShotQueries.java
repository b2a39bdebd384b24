package io.shareddb.proxy.mysql.client;

import io.netty.channel.EventLoop;
import io.shareddb.log.transport.MemberAddress;
import io.shareddb.protocol.handshake.ClientLoginConfig;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.packet.TextResult;
import io.shareddb.protocol.packet.TextRow;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.BackendConnector;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.EngineConnector;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.cluster.LocalEngine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Runs single statements with a client's account, each on a new connection that is closed afterwards. Thread-safe. */
public final class OneShotQueries {
    /** How long a statement waits for the responses of other nodes. */
    public static final Duration PEER_TIMEOUT = Duration.ofSeconds(3);

    private static final Backend.Route ROUTE = new Backend.Route(ConnectionRole.WRITER, true, 0, Optional.empty());

    private final ProxyNode node;
    private final EngineConnector connector;

    public OneShotQueries(ProxyNode node, EngineConnector connector) {
        this.node = node;
        this.connector = connector;
    }

    /** Returns the destination for this node's engine. */
    public Destination toEngine(SessionLogin login, LocalEngine engine) {
        return new Destination(loop -> connector.connect(loop, engine, login, "", ROUTE, Backend.Owner.NONE));
    }

    /**
     * Returns the destination for another node's proxy.
     *
     * @param control whether the statement concerns only that proxy's sessions, so that the node needs neither the
     *     leadership nor an engine
     */
    public Destination toPeer(MemberAddress address, SessionLogin login, boolean control) {
        ClientLoginConfig config = control ? login.controlConfig() : login.peerConfig("");
        return new Destination(loop ->
                BackendConnector.connect(node.cluster().openStream(loop, address), config, ROUTE, Backend.Owner.NONE));
    }

    /**
     * Runs {@code sql} on all other nodes in parallel, and collects the rows of those that respond within {@code
     * timeout}.
     *
     * @return a stage that never fails and completes on the session's event loop
     */
    public CompletionStage<List<TextRow>> broadcast(Session session, String sql, Duration timeout) {
        return broadcast(session, session.cluster().otherAddresses(), sql, timeout);
    }

    /**
     * Asks the other nodes to apply the global variables that this leader has recorded, because the client's next
     * session may start on any node. A lagging node applies them later without being asked.
     */
    public CompletionStage<?> broadcastVariables(Session session) {
        return broadcast(
                session,
                "SHOW SHAREDDB VARIABLES " + session.cluster().history().committedSeq(),
                PEER_TIMEOUT);
    }

    /** Like {@link #broadcast(Session, String, Duration)}, but asks only the nodes at {@code addresses}. */
    public CompletionStage<List<TextRow>> broadcast(
            Session session, List<MemberAddress> addresses, String sql, Duration timeout) {
        List<CompletableFuture<List<TextRow>>> responses = session.login().stream()
                .flatMap(login -> addresses.stream().map(address -> broadcast(session, login, address, sql)))
                .map(response -> response.completeOnTimeout(List.of(), timeout.toMillis(), TimeUnit.MILLISECONDS))
                .toList();
        return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .thenApplyAsync(
                        ignored -> responses.stream()
                                .flatMap(answer -> answer.join().stream())
                                .toList(),
                        session.channel().eventLoop());
    }

    private CompletableFuture<List<TextRow>> broadcast(
            Session session, SessionLogin login, MemberAddress address, String sql) {
        return toPeer(address, login, true)
                .query(session.channel().eventLoop(), sql)
                .exceptionally(unreachable -> List.of())
                .toCompletableFuture();
    }

    /** A server and the login for it. */
    public static final class Destination {
        private final Function<EventLoop, CompletionStage<Backend>> connector;

        private Destination(Function<EventLoop, CompletionStage<Backend>> connector) {
            this.connector = connector;
        }

        /**
         * Runs the query {@code sql} and returns its rows, both on {@code loop}. The result fails if the server is
         * unreachable or returns an error.
         */
        public CompletionStage<List<TextRow>> query(EventLoop loop, String sql) {
            return connector
                    .apply(loop)
                    .thenCompose(backend -> InternalQuery.resultSet(backend, sql)
                            .thenApply(TextResult::rows)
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
}
