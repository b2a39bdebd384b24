package io.shareddb.api.compat;

import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.Scope;
import io.shareddb.api.admin.cluster.ManagementService;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The endpoints of Flux Shared DB that still have a meaning in Shared DB. Thread-safe. */
public final class OriginalEndpoints implements EndpointGroup {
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
    public OriginalEndpoints(ManagementService service, LoggedTransactions log, List<EndpointGroup> features) {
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
                                log.dates().<Object>map(dates -> dates).orElse(Map.of()))),
                Endpoint.of("GET", "/getLogsByTime", Scope.READ, request -> Response.json(entries(request))),
                Endpoint.of("GET", "/isloggedin", Scope.READ, request -> text("OK")),
                alias("GET", "/logout", "DELETE", "/v1/login"),
                secret("GET", "GET"),
                secret("POST", "PUT"),
                secret("DELETE", "DELETE"));
    }

    private static Response.Whole text(String text) {
        return new Response.Whole(200, "text/plain", text.getBytes(StandardCharsets.UTF_8), Map.of());
    }

    private Endpoint alias(String method, String path, String presentMethod, String presentPath) {
        Endpoint today = EndpointGroup.find(features, presentMethod, presentPath);
        return new Endpoint(method, path, today.scope(), today.place(), today.handler());
    }

    /** Returns an endpoint for secrets. A GET responds with the bare value, as in Flux Shared DB. */
    private Endpoint secret(String method, String presentMethod) {
        Endpoint today = EndpointGroup.find(features, presentMethod, "/v1/secrets/{name}");
        return new Endpoint(method, "/secret/{key}", today.scope(), today.place(), request -> {
            Response answer = today.handler()
                    .handle(new Request(
                            request.caller(),
                            Map.of("name", request.encodedPath("key")),
                            request.query(),
                            request.accept(),
                            request.body()));
            boolean hasValue = method.equals("GET") && answer instanceof Response.Whole;
            return hasValue
                    ? text(ClusterJson.mapper()
                            .readTree(((Response.Whole) answer).body())
                            .path("value")
                            .asText())
                    : answer;
        });
    }

    @Override
    public String document() {
        return "original";
    }

    private Status status() {
        NodeStatus own = service.status();
        String status =
                switch (own.state()) {
                    case LEADING, FOLLOWING, DRAINING -> own.leader() == null ? "INIT" : "OK";
                    case STALLED, RESEEDING -> "SYNC";
                    case STARTING, STOPPED, FAILED -> "INIT";
                };
        return new Status(status, own.appliedSeq(), address(own.leader()), -1, nodes());
    }

    private List<Node> nodes() {
        List<Node> nodes = new ArrayList<>();
        NodeStatus own = service.status();
        nodes.add(node(service.member(), own, own.state() != NodeState.STOPPED));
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
        long start = millis(request, "starttime");
        return log.between(start, Math.addExact(start, millis(request, "length")), MAX_ENTRIES);
    }

    private static long millis(Request request, String name) {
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
