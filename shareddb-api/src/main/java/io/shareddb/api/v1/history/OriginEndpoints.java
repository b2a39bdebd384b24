package io.shareddb.api.v1.history;

import io.shareddb.api.admin.Scope;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.admin.remote.Peers;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Place;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.engine.mysql.history.TransactionHistory;
import io.shareddb.engine.mysql.origin.OriginJournal;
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
    private static final int MOST = 1000;
    private static final Duration SEARCH = Duration.ofMillis(500);
    private static final Duration ANSWER = Duration.ofSeconds(3);

    private final Supplier<Optional<OriginJournal>> journal;
    private final NodeRequests nodes;
    private final Function<NodeId, String> names;

    /** Origins by sequence number. */
    record Origins(Map<Long, OriginView> origins) {}

    /**
     * Creates the endpoints.
     *
     * @param journal supplies the origin journal, which is absent until the node is a member
     */
    public OriginEndpoints(
            Supplier<Optional<OriginJournal>> journal, NodeRequests nodes, Function<NodeId, String> names) {
        this.journal = journal;
        this.nodes = nodes;
        this.names = names;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.of("GET", "/v1/nodes/{node}/origins", Scope.ADMIN, this::origins)
                        .at(Place.INTERNAL),
                Endpoint.of("GET", "/v1/nodes/{node}/commits", Scope.ADMIN, this::commits)
                        .at(Place.INTERNAL));
    }

    @Override
    public String document() {
        return "origins";
    }

    private OriginJournal journal() {
        return journal.get().orElseThrow(HistoryEndpoints::noMember);
    }

    private Response origins(Request request) throws IOException {
        Set<Long> seqs = request.query("seqs").stream()
                .flatMap(list -> Stream.of(list.split(",", MOST)))
                .map(HistoryEndpoints::seq)
                .collect(Collectors.toSet());
        boolean statements =
                seqs.size() == 1 && request.query("statements").orElse("").equals("true");
        return Response.json(new Origins(findHere(seqs, statements)));
    }

    private Response commits(Request request) throws IOException {
        long before = request.query("before").map(HistoryEndpoints::seq).orElse(Long.MAX_VALUE);
        return Response.json(journal().madeBy(request.query("account").orElse(""), before, MOST, SEARCH));
    }

    private Map<Long, OriginView> findHere(Set<Long> seqs, boolean statements) throws IOException {
        Map<Long, OriginView> found = new HashMap<>();
        String node = names.apply(nodes.own());
        journal().find(seqs, statements).forEach((seq, origin) -> found.put(seq, OriginView.of(origin, node)));
        return found;
    }

    /**
     * Returns the origins of {@code seqs} from all nodes, by sequence number.
     *
     * @param statements whether to include the recorded statements; applies only to a single transaction
     * @param missing receives the names of the nodes that did not respond
     */
    Map<Long, OriginView> find(Set<Long> seqs, boolean statements, Set<String> missing) throws IOException {
        Map<Long, OriginView> found = findHere(seqs, statements);
        String rest = seqs.stream()
                .filter(seq -> !found.containsKey(seq))
                .map(String::valueOf)
                .collect(Collectors.joining(","));
        if (!rest.isEmpty()) {
            askOthers(
                            "/origins",
                            Map.of("seqs", rest, "statements", String.valueOf(statements)),
                            Origins.class,
                            missing)
                    .forEach(part -> found.putAll(part.origins()));
        }
        return found;
    }

    /**
     * Returns a selection of the transactions of {@code account}, for use in one search.
     *
     * @param missing receives the names of the nodes that do not respond
     */
    TransactionHistory.Selection madeBy(String account, Set<String> missing) {
        return new AccountSelection(account, missing);
    }

    private <T> List<T> askOthers(String what, Map<String, String> query, Class<T> type, Set<String> missing)
            throws IOException {
        Peers others = Peers.askAll(
                        nodes,
                        node -> ForwardedRequest.get(
                                "/v1/nodes/" + node.value() + what, query, HistoryEndpoints.CLUSTER))
                .within(ANSWER);
        return others.collect(type, node -> missing.add(names.apply(node)));
    }

    /**
     * Fetches an account's sequence numbers from all nodes in batches as the search moves backward. Not thread-safe.
     */
    private final class AccountSelection implements TransactionHistory.Selection {
        private final String account;
        private final Set<String> missing;
        private final NavigableSet<Long> seqs = new TreeSet<>();
        private long knownFrom = Long.MAX_VALUE;

        AccountSelection(String account, Set<String> missing) {
            this.account = account;
            this.missing = missing;
        }

        @Override
        public long atOrBefore(long seq) {
            if (seq < knownFrom) {
                fetch(seq + 1);
            }
            return Math.max(Objects.requireNonNullElse(seqs.floor(seq), 0L), knownFrom - 1);
        }

        private void fetch(long before) {
            List<OriginJournal.Matches> parts;
            try {
                parts = askOthers(
                        "/commits",
                        Map.of("account", account, "before", String.valueOf(before)),
                        OriginJournal.Matches.class,
                        missing);
                parts.add(journal().madeBy(account, before, MOST, SEARCH));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            seqs.clear();
            parts.forEach(part -> seqs.addAll(part.seqs()));
            knownFrom = parts.stream()
                    .mapToLong(OriginJournal.Matches::before)
                    .max()
                    .orElse(0);
        }
    }
}
