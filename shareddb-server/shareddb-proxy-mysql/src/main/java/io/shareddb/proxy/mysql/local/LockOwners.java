package io.shareddb.proxy.mysql.local;

import io.shareddb.protocol.packet.TextRow;
import io.shareddb.proxy.mysql.client.OneShotQueries;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.client.SessionRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Maps the connection ids that {@code IS_USED_LOCK} returns on the leader's engine to session ids. A session on a
 * follower needs two lookups: the engine connection belongs to a peer session on the leader, which acts for the
 * follower's session.
 */
final class LockOwners {
    /** The query with which a node fetches the rows of {@link #localRows} from another node. */
    static final String PEER_QUERY = "SHOW SHAREDDB WRITERS";

    static final int COLUMNS = 2;

    private LockOwners() {}

    /** Returns the session ids, keyed by engine connection id. Completes on the event loop of {@code requester}. */
    static CompletionStage<Map<Long, Long>> findAll(
            Session requester, SessionRegistry sessions, OneShotQueries queries) {
        return localRows(sessions)
                .thenCombineAsync(
                        queries.broadcast(requester, PEER_QUERY, OneShotQueries.PEER_TIMEOUT),
                        (local, remote) -> resolve(
                                Stream.concat(local.stream(), remote.stream()).toList()),
                        requester.channel().eventLoop());
    }

    private static Map<Long, Long> resolve(List<TextRow> rows) {
        Map<Long, Long> sessionByConnection = new HashMap<>();
        rows.forEach(row -> sessionByConnection.put(longAt(row, 0), longAt(row, 1)));
        Map<Long, Long> owners = new HashMap<>();
        sessionByConnection.forEach((connection, session) -> {
            if (!SessionRegistry.isSessionId(connection)) {
                owners.put(connection, sessionByConnection.getOrDefault(session, session));
            }
        });
        return owners;
    }

    private static long longAt(TextRow row, int column) {
        return Long.parseLong(String.valueOf(row.text(column)));
    }

    /**
     * Returns a row for each local session that has a writer connection. The row contains the connection id and the
     * session id.
     */
    static CompletionStage<List<TextRow>> localRows(SessionRegistry sessions) {
        return sessions.collect(session ->
                session.writerId().map(connection -> TextRow.of(connection.toString(), Long.toString(session.id()))));
    }
}
