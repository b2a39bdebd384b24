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
public final class OtherNodes {
    /** How long a statement waits for the responses of other nodes. */
    public static final Duration PEER_WAIT = Duration.ofSeconds(3);

    private OtherNodes() {}

    /**
     * Runs {@code question} on all other nodes and collects the rows of those that respond within {@code limit}.
     *
     * @return a stage that never fails and completes on the session's event loop
     */
    public static CompletionStage<List<TextRow>> ask(Session session, String question, Duration limit) {
        List<CompletableFuture<List<TextRow>>> answers = session.login().stream()
                .flatMap(login -> session.context().cluster().otherEndpoints().stream()
                        .map(node -> ask(session, login, node, question)))
                .map(answer -> answer.completeOnTimeout(List.of(), limit.toMillis(), TimeUnit.MILLISECONDS))
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApplyAsync(
                        done -> answers.stream()
                                .flatMap(answer -> answer.join().stream())
                                .toList(),
                        session.channel().eventLoop());
    }

    private static CompletableFuture<List<TextRow>> ask(
            Session session, SessionLogin login, InetSocketAddress node, String question) {
        return SideConnection.toPeer(session.context(), node, login, true)
                .query(session.channel().eventLoop(), question)
                .exceptionally(unreachable -> List.of())
                .toCompletableFuture();
    }
}
