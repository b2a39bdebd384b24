package io.shareddb.api.v1.history;

import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.admin.remote.Peers;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.Endpoint.Routing;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.api.v1.history.TransactionView.OriginView;
import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Scope;
import io.shareddb.engine.history.origin.OriginJournal;
import io.shareddb.engine.history.search.TransactionHistory;
import io.shareddb.log.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Serves this node's transaction origins and queries the other nodes for theirs. Each node stores only the origins of
 * the commits that it accepted as the leader. Thread-safe.
 */
public final class OriginEndpoints implements EndpointGroup {
    private static final int MAX_RESULTS = 1000;
    private static final Duration SEARCH_TIMEOUT = Duration.ofMillis(500);
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(3);

    private final Supplier<Optional<OriginJournal>> journal;
    private final NodeRequests nodes;
    private final Function<NodeId, String> nodeNames;

    /** Origins by sequence number. */
    record Origins(Map<Long, OriginView> origins) {}

    /**
     * Creates the endpoints.
     *
     * @param journal supplies the origin journal, which is absent until the node is a member
     */
    public OriginEndpoints(
            Supplier<Optional<OriginJournal>> journal, NodeRequests nodes, Function<NodeId, String> nodeNames) {
        this.journal = journal;
        this.nodes = nodes;
        this.nodeNames = nodeNames;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("/v1/nodes/{node}/origins", Scope.ADMIN, this::origins)
                        .routedTo(Routing.INTERNAL),
                Endpoint.get("/v1/nodes/{node}/commits", Scope.ADMIN, this::commits)
                        .routedTo(Routing.INTERNAL));
    }

    private OriginJournal journal() {
        return journal.get().orElseThrow(HistoryEndpoints::notJoined);
    }

    private Response origins(Request request) throws IOException {
        Set<Long> seqs = request.query("seqs").stream()
                .flatMap(list -> Stream.of(list.split(",", MAX_RESULTS)))
                .map(HistoryEndpoints::parseSeq)
                .collect(Collectors.toSet());
        boolean includeStatements =
                seqs.size() == 1 && request.query("statements").orElse("").equals("true");
        return Response.json(new Origins(findLocal(seqs, includeStatements)));
    }

    private Response commits(Request request) throws IOException {
        long before = request.query("before").map(HistoryEndpoints::parseSeq).orElse(Long.MAX_VALUE);
        return Response.json(
                journal().findByAccount(request.query("account").orElse(""), before, MAX_RESULTS, SEARCH_TIMEOUT));
    }

    private Map<Long, OriginView> findLocal(Set<Long> seqs, boolean includeStatements) throws IOException {
        Map<Long, OriginView> found = new HashMap<>();
        String node = nodeNames.apply(nodes.localId());
        journal().find(seqs, includeStatements).forEach((seq, origin) -> found.put(seq, OriginView.of(origin, node)));
        return found;
    }

    /**
     * Returns the origins of {@code seqs} from all nodes, by sequence number.
     *
     * @param includeStatements whether to include the recorded statements; applies only to a single transaction
     * @param unreachableNodes receives the names of the nodes that did not respond
     */
    Map<Long, OriginView> find(Set<Long> seqs, boolean includeStatements, Set<String> unreachableNodes)
            throws IOException {
        Map<Long, OriginView> found = findLocal(seqs, includeStatements);
        String remainingSeqs = seqs.stream()
                .filter(seq -> !found.containsKey(seq))
                .map(String::valueOf)
                .collect(Collectors.joining(","));
        if (!remainingSeqs.isEmpty()) {
            queryPeers(
                            "/origins",
                            Map.of("seqs", remainingSeqs, "statements", String.valueOf(includeStatements)),
                            Origins.class,
                            unreachableNodes)
                    .forEach(part -> found.putAll(part.origins()));
        }
        return found;
    }

    /**
     * Returns a selection of the transactions of {@code account}, for use in one search.
     *
     * @param unreachableNodes receives the names of the nodes that do not respond
     */
    TransactionHistory.Selection selectByAccount(String account, Set<String> unreachableNodes) {
        return new AccountSelection(account, unreachableNodes);
    }

    private <T> List<T> queryPeers(String path, Map<String, String> query, Class<T> type, Set<String> unreachableNodes)
            throws IOException {
        Peers peers = Peers.broadcast(
                        nodes, node -> ForwardedRequest.get("/v1/nodes/" + node.value() + path, query, Caller.CLUSTER))
                .within(PEER_TIMEOUT);
        return peers.collect(type, node -> unreachableNodes.add(nodeNames.apply(node)));
    }

    /**
     * Fetches an account's sequence numbers from all nodes in batches as the search moves backward. Not thread-safe.
     */
    private final class AccountSelection implements TransactionHistory.Selection {
        private final String account;
        private final Set<String> unreachableNodes;
        private final NavigableSet<Long> seqs = new TreeSet<>();
        private long oldestFetchedSeq = Long.MAX_VALUE;

        AccountSelection(String account, Set<String> unreachableNodes) {
            this.account = account;
            this.unreachableNodes = unreachableNodes;
        }

        @Override
        public long atOrBefore(long seq) {
            if (seq < oldestFetchedSeq) {
                fetch(seq + 1);
            }
            return Math.max(Objects.requireNonNullElse(seqs.floor(seq), 0L), oldestFetchedSeq - 1);
        }

        private void fetch(long before) {
            List<OriginJournal.Matches> parts;
            try {
                parts = queryPeers(
                        "/commits",
                        Map.of("account", account, "before", String.valueOf(before)),
                        OriginJournal.Matches.class,
                        unreachableNodes);
                parts.add(journal().findByAccount(account, before, MAX_RESULTS, SEARCH_TIMEOUT));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            seqs.clear();
            parts.forEach(part -> seqs.addAll(part.seqs()));
            oldestFetchedSeq = parts.stream()
                    .mapToLong(OriginJournal.Matches::before)
                    .max()
                    .orElse(0);
        }
    }
}
