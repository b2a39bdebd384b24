package io.shareddb.proxy.mysql.client;

import io.shareddb.protocol.packet.TextRow;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Queries the proxies of all other nodes in parallel, with the account of a session. Event loop only. */
public final class PeerQueries {
    /** How long a statement waits for the responses of other nodes. */
    public static final Duration PEER_TIMEOUT = Duration.ofSeconds(3);

    private PeerQueries() {}

    /**
     * Runs {@code sql} on all other nodes and collects the rows of those that respond within {@code timeout}.
     *
     * @return a stage that never fails and completes on the session's event loop
     */
    public static CompletionStage<List<TextRow>> broadcast(Session session, String sql, Duration timeout) {
        List<CompletableFuture<List<TextRow>>> responses = session.login().stream()
                .flatMap(login -> session.context().cluster().otherEndpoints().stream()
                        .map(node -> broadcast(session, login, node, sql)))
                .map(response -> response.completeOnTimeout(List.of(), timeout.toMillis(), TimeUnit.MILLISECONDS))
                .toList();
        return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .thenApplyAsync(
                        ignored -> responses.stream()
                                .flatMap(answer -> answer.join().stream())
                                .toList(),
                        session.channel().eventLoop());
    }

    private static CompletableFuture<List<TextRow>> broadcast(
            Session session, SessionLogin login, InetSocketAddress node, String sql) {
        return OneShotQuery.toPeer(session.context(), node, login, true)
                .query(session.channel().eventLoop(), sql)
                .exceptionally(unreachable -> List.of())
                .toCompletableFuture();
    }
}
