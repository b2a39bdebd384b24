package io.shareddb.proxy.mysql.local;

import io.shareddb.protocol.packet.TextRow;
import io.shareddb.proxy.mysql.client.OtherNodes;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.client.SessionHandle;
import io.shareddb.proxy.mysql.client.SessionRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Maps the connection ids that {@code IS_USED_LOCK} returns on the leader's engine to session ids. A session on a
 * follower needs two lookups: the engine connection belongs to a peer session on the leader, which acts for the
 * follower's session.
 */
final class LockOwners {
    /** The query with which a node fetches the rows of {@link #here} from another node. */
    static final String QUESTION = "SHOW SHAREDDB WRITERS";

    static final int COLUMNS = 2;

    private LockOwners() {}

    /** Returns the session ids, keyed by engine connection id. Completes on the event loop of {@code asker}. */
    static CompletionStage<Map<Long, Long>> all(Session asker) {
        return here(asker.context().sessions())
                .thenCombineAsync(
                        OtherNodes.ask(asker, QUESTION, OtherNodes.PEER_WAIT),
                        (own, others) -> resolve(
                                Stream.concat(own.stream(), others.stream()).toList()),
                        asker.channel().eventLoop());
    }

    private static Map<Long, Long> resolve(List<TextRow> rows) {
        Map<Long, Long> users = new HashMap<>();
        rows.forEach(row -> users.put(number(row, 0), number(row, 1)));
        Map<Long, Long> owners = new HashMap<>();
        users.forEach((connection, session) -> {
            if (!SessionRegistry.isSessionId(connection)) {
                owners.put(connection, users.getOrDefault(session, session));
            }
        });
        return owners;
    }

    private static long number(TextRow row, int column) {
        return Long.parseLong(String.valueOf(row.text(column)));
    }

    /**
     * Returns a row for each local session that has a writer connection. The row contains the connection id and the
     * session id.
     */
    static CompletionStage<List<TextRow>> here(SessionRegistry sessions) {
        List<CompletableFuture<Optional<TextRow>>> rows = sessions.all().stream()
                .map(session -> CompletableFuture.supplyAsync(() -> row(session), session.eventLoop()))
                .toList();
        return CompletableFuture.allOf(rows.toArray(CompletableFuture[]::new))
                .thenApply(done ->
                        rows.stream().flatMap(row -> row.join().stream()).toList());
    }

    private static Optional<TextRow> row(SessionHandle session) {
        return session.writerId().map(connection -> TextRow.of(connection.toString(), Long.toString(session.id())));
    }
}
