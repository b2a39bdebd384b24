package io.shareddb.api.compat;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.api.admin.cluster.ManagementService;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The endpoints of Flux Shared DB that also apply to Shared DB. Thread-safe. */
public final class FluxEndpoints implements EndpointGroup {
    private static final int MAX_ENTRIES = 10_000;

    private final ManagementService service;
    private final LoggedTransactions log;
    private final List<EndpointGroup> features;

    /**
     * One node.
     *
     * @param ip the node's address or host name
     * @param active whether the node is reachable
     * @param seqNo the last transaction that the node's engine has applied
     * @param staticIp always false, because the value is unknown
     * @param osUptime always 0, because the value is unknown
     * @param masterIP the leader's address as seen by the node
     */
    record Node(String ip, boolean active, long seqNo, boolean staticIp, long osUptime, String masterIP) {}

    /**
     * The cluster status.
     *
     * @param status {@code INIT}, {@code SYNC} or {@code OK}
     * @param taskStatus always -1, which means that no task is running
     */
    record Status(String status, long sequenceNumber, String masterIP, int taskStatus, List<Node> clusterStatus) {}

    /**
     * Creates the endpoints.
     *
     * @param features the groups of {@code /v1} endpoints to which some requests are delegated
     */
    public FluxEndpoints(ManagementService service, LoggedTransactions log, List<EndpointGroup> features) {
        this.service = service;
        this.log = log;
        this.features = List.copyOf(features);
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("/status", Scope.ACCOUNT, request -> Response.json(status())),
                Endpoint.get("/nodelist", Scope.ACCOUNT, request -> Response.json(nodes())),
                Endpoint.get("/getLogDateRange", Scope.READ, request -> dateRange()),
                Endpoint.get("/getLogsByTime", Scope.OPERATE, request -> Response.json(entries(request))),
                Endpoint.get("/isloggedin", Scope.ACCOUNT, request -> Response.text("text/plain", "OK")),
                alias("GET", "/logout", "DELETE", "/v1/login"),
                secretEndpoint("GET", "GET"),
                secretEndpoint("POST", "PUT"),
                secretEndpoint("DELETE", "DELETE"));
    }

    private Endpoint alias(String method, String path, String targetMethod, String targetPath) {
        Endpoint target = EndpointGroup.find(features, targetMethod, targetPath);
        return new Endpoint(method, path, target.scope(), target.routing(), target.handler());
    }

    /** Returns an endpoint for secrets. A GET responds with the bare value, as in Flux Shared DB. */
    private Endpoint secretEndpoint(String method, String targetMethod) {
        Endpoint target = EndpointGroup.find(features, targetMethod, "/v1/secrets/{name}");
        return new Endpoint(method, "/secret/{key}", target.scope(), target.routing(), request -> {
            Response response = target.handler()
                    .handle(new Request(
                            request.caller(),
                            Map.of("name", request.encodedPath("key")),
                            request.query(),
                            request.accept(),
                            request.body()));
            if (method.equals("GET") && response instanceof Response.Buffered buffered) {
                JsonNode secret = ClusterJson.mapper().readTree(buffered.body());
                return Response.text("text/plain", secret.path("value").asText());
            }
            return response;
        });
    }

    private Response dateRange() {
        return log.dateRange().map(Response::json).orElseGet(() -> Response.json(Map.of()));
    }

    private Status status() {
        NodeStatus localStatus = service.status();
        String status = switch (localStatus.state()) {
            case LEADING, FOLLOWING, DRAINING -> localStatus.leader() == null ? "INIT" : "OK";
            case STALLED, RESEEDING -> "SYNC";
            case STARTING, STOPPED, FAILED -> "INIT";
        };
        return new Status(status, localStatus.appliedSeq(), address(localStatus.leader()), -1, nodes());
    }

    private List<Node> nodes() {
        List<Node> nodes = new ArrayList<>();
        NodeStatus localStatus = service.status();
        nodes.add(node(service.member(), localStatus, localStatus.state() != NodeState.STOPPED));
        for (PeerStatus peer : service.peers()) {
            nodes.add(node(peer.member(), peer.lastKnown(), peer.reachable()));
        }
        return nodes;
    }

    private Node node(Member member, @Nullable NodeStatus status, boolean active) {
        return new Node(
                member.host(),
                active,
                status == null ? 0 : status.appliedSeq(),
                false,
                0,
                status == null ? "" : address(status.leader()));
    }

    private String address(@Nullable NodeId leader) {
        if (service.member().id().equals(leader)) {
            return service.member().host();
        }
        return service.peers().stream()
                .map(PeerStatus::member)
                .filter(member -> member.id().equals(leader))
                .map(Member::host)
                .findFirst()
                .orElse("");
    }

    private List<LoggedTransactions.Entry> entries(Request request) {
        long start = parseMillis(request, "starttime");
        return log.between(start, Math.addExact(start, parseMillis(request, "length")), MAX_ENTRIES);
    }

    private static long parseMillis(Request request, String name) {
        String text = request.query(name).orElse("");
        try {
            long millis = Long.parseLong(text);
            if (millis >= 0 && millis <= Long.MAX_VALUE / 2) {
                return millis;
            }
        } catch (NumberFormatException e) {
            // Reported below.
        }
        throw new ProblemException(Problem.badRequest(name + ": " + text + " (expected: milliseconds)"));
    }

    /** The transaction history in this node's log. Thread-safe; methods read files. */
    public interface LoggedTransactions {
        /**
         * The time range of the history, in milliseconds since the Unix epoch.
         *
         * @param first the time of the oldest transaction
         * @param last the time of the newest transaction
         */
        record DateRange(
                @JsonProperty("min_timestamp") long first,
                @JsonProperty("max_timestamp") long last) {}

        /**
         * One transaction.
         *
         * @param query a summary of the statement types and tables; the log holds rows, not statements
         * @param timestamp the commit time, in milliseconds since the Unix epoch
         */
        record Entry(long seq, String query, long timestamp) {}

        /** Returns the time range of the history, or empty if the log holds no transactions. */
        Optional<DateRange> dateRange();

        /**
         * Returns up to {@code limit} transactions in order, from {@code startMillis} (inclusive) to {@code endMillis}
         * (exclusive).
         */
        List<Entry> between(long startMillis, long endMillis, int limit);
    }
}
