package io.shareddb.proxy.mysql.local;

import io.shareddb.protocol.packet.TextRow;
import io.shareddb.proxy.mysql.client.OneShotQueries;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.client.SessionRegistry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The sessions behind the connections of the leader's engine. A session on a follower needs two lookups: the engine
 * connection belongs to a peer session on the leader, which acts for the follower's session.
 *
 * @param shownIds the ID by which SQL knows each session, keyed by engine connection ID
 * @param engineIds the connection ID of each session that {@linkplain EngineIds shows it}, keyed by session ID
 */
record WriterConnections(Map<Long, Long> shownIds, Map<Long, Long> engineIds) {
    /** The query with which a node fetches the rows of {@link #localRows} from another node. */
    static final String PEER_QUERY = "SHOW SHAREDDB WRITERS";

    static final int COLUMNS = 3;

    /** Asks all nodes for their sessions. Completes on the event loop of {@code requester}. */
    static CompletionStage<WriterConnections> findAll(
            Session requester, SessionRegistry sessions, OneShotQueries queries) {
        return localRows(sessions)
                .thenCombineAsync(
                        queries.broadcast(requester, PEER_QUERY, OneShotQueries.PEER_TIMEOUT),
                        (local, remote) -> resolve(
                                Stream.concat(local.stream(), remote.stream()).toList()),
                        requester.channel().eventLoop());
    }

    private static WriterConnections resolve(List<TextRow> rows) {
        Map<Long, Long> sessionByConnection = new HashMap<>();
        Set<Long> showingEngineId = new HashSet<>();
        for (TextRow row : rows) {
            sessionByConnection.put(longAt(row, 0), longAt(row, 1));
            if (row.values().size() == COLUMNS && longAt(row, 2) == 1) {
                showingEngineId.add(longAt(row, 1));
            }
        }
        Map<Long, Long> shownIds = new HashMap<>();
        Map<Long, Long> engineIds = new HashMap<>();
        sessionByConnection.forEach((connection, user) -> {
            if (SessionRegistry.isSessionId(connection)) {
                return;
            }
            long session = sessionByConnection.getOrDefault(user, user);
            if (showingEngineId.contains(session)) {
                engineIds.put(session, connection);
            }
            shownIds.put(connection, engineIds.getOrDefault(session, session));
        });
        return new WriterConnections(shownIds, engineIds);
    }

    private static long longAt(TextRow row, int column) {
        return Long.parseLong(String.valueOf(row.text(column)));
    }

    /**
     * Returns a row for each local session that has a writer connection. The row contains the connection ID, the
     * session ID, and 1 if the session shows the engine's ID.
     */
    static CompletionStage<List<TextRow>> localRows(SessionRegistry sessions) {
        return sessions.collect(session -> session.writerId()
                .map(connection -> TextRow.of(
                        connection.toString(), Long.toString(session.id()), session.showsEngineId() ? "1" : "0")));
    }
}
