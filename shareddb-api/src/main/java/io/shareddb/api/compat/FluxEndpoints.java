package io.shareddb.api.compat;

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
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The endpoints of Flux Shared DB that still have a meaning in Shared DB. Thread-safe. */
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
     * @param features the groups with the current endpoints to which some requests are delegated
     */
    public FluxEndpoints(ManagementService service, LoggedTransactions log, List<EndpointGroup> features) {
        this.service = service;
        this.log = log;
        this.features = List.copyOf(features);
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.of("GET", "/status", Scope.READ, request -> Response.json(status())),
                Endpoint.of("GET", "/nodelist", Scope.READ, request -> Response.json(nodes())),
                Endpoint.of(
                        "GET",
                        "/getLogDateRange",
                        Scope.READ,
                        request -> Response.json(
                                log.dateRange().<Object>map(dates -> dates).orElse(Map.of()))),
                Endpoint.of("GET", "/getLogsByTime", Scope.READ, request -> Response.json(entries(request))),
                Endpoint.of("GET", "/isloggedin", Scope.READ, request -> textResponse("OK")),
                alias("GET", "/logout", "DELETE", "/v1/login"),
                secretEndpoint("GET", "GET"),
                secretEndpoint("POST", "PUT"),
                secretEndpoint("DELETE", "DELETE"));
    }

    private static Response.Buffered textResponse(String text) {
        return new Response.Buffered(200, "text/plain", text.getBytes(StandardCharsets.UTF_8), Map.of());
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
            boolean hasValue = method.equals("GET") && response instanceof Response.Buffered;
            return hasValue
                    ? textResponse(ClusterJson.mapper()
                            .readTree(((Response.Buffered) response).body())
                            .path("value")
                            .asText())
                    : response;
        });
    }

    @Override
    public String openApiName() {
        return "original";
    }

    private Status status() {
        NodeStatus localStatus = service.status();
        String status =
                switch (localStatus.state()) {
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
}
