package io.shareddb.proxy.mysql.local;

import io.shareddb.log.transport.MemberAddress;
import io.shareddb.protocol.packet.TextRow;
import io.shareddb.proxy.CommittedHistory;
import io.shareddb.proxy.mysql.client.OneShotQueries;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.programs.StoredPrograms;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Decides which ID a session shows to SQL. In stored code, {@code CONNECTION_ID()} returns the ID of the connection to
 * the leader's engine, and only a privileged account could change that. While such code exists, a session that asks for
 * its ID therefore gets the engine's too, and keeps that connection. Event loop only.
 */
final class EngineIds {
    /** The query with which a node without an engine asks the leader. The result has a row if the IDs are in use. */
    static final String PEER_QUERY = "SHOW SHAREDDB IDS";

    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(1);

    private EngineIds() {}

    /** Returns whether stored code calls {@code CONNECTION_ID()}. Completes on the event loop, and never fails. */
    static CompletionStage<Boolean> areInUse(Session session, OneShotQueries queries) {
        Optional<StoredPrograms> programs = session.clusterAccess().programs();
        if (programs.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        if (!session.cluster().role().readable() && !session.isPeer()) {
            List<MemberAddress> leader =
                    session.cluster().leaderAddress().stream().toList();
            return queries.broadcast(session, leader, PEER_QUERY, OneShotQueries.PEER_TIMEOUT)
                    .thenApply(rows -> !rows.isEmpty());
        }
        return awaitCommits(session)
                .thenCompose(reached -> programs.get().callConnectionId())
                .thenApplyAsync(inUse -> inUse, session.channel().eventLoop());
    }

    /** Answers {@link #PEER_QUERY}. */
    static CompletionStage<List<TextRow>> localRows(Session session, OneShotQueries queries) {
        return areInUse(session, queries).thenApply(inUse -> inUse ? List.of(TextRow.of("1")) : List.of());
    }

    /** Waits until this node knows of all definitions. Without a leader, no stored code can write anyway. */
    private static CompletionStage<?> awaitCommits(Session session) {
        if (session.cluster().leaderAddress().isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        CommittedHistory history = session.cluster().history();
        return history.readIndex()
                .thenCompose(history::whenCommitted)
                .toCompletableFuture()
                .completeOnTimeout(null, COMMIT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(noLeader -> null);
    }
}
