package io.shareddb.api.http.server;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.shareddb.api.admin.JsonBytes;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.Scope;
import io.shareddb.api.admin.cluster.ManagementService;
import io.shareddb.api.admin.cluster.StageView;
import io.shareddb.api.admin.cluster.TimingsSource;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.http.CrossSiteCheck;
import io.shareddb.api.http.HttpServer;
import io.shareddb.api.http.JsonResponses;
import io.shareddb.api.http.ProblemPage;
import io.shareddb.api.http.Routes;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.EndpointHandler;
import io.shareddb.api.http.endpoint.OpenApiDocument;
import io.shareddb.api.http.endpoint.OperationContract;
import io.shareddb.api.http.endpoint.RequestListener;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.peer.DiskLevel;
import io.shareddb.cluster.peer.DiskStatus;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.engine.role.NodeState;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * The management API and the pages. Thread-safe. Pages and probes need no login, and metrics only if so set.
 *
 * <pre>
 * /v1/…                  what the groups of endpoints answer, described by /v1/openapi.json
 * GET  /metrics          Prometheus
 * GET  /livez            200 while the node is not stopped
 * GET  /readyz           200 while it answers reads (503 otherwise)
 * GET  /primary          200 while it takes writes (503 otherwise)
 * GET  /                 pages
 * </pre>
 */
public final class ManagementServer implements AutoCloseable {
    /** For load balancers, which are elsewhere: how the node does, and nothing that could be changed. */
    private static final Set<String> PROBES = Set.of("/livez", "/readyz", "/primary");

    private static final String METRICS = "text/plain; version=0.0.4; charset=utf-8";

    private final ManagementService service;
    private final TimingsSource timings;
    private final EndpointHandler endpoints;
    private final HttpServer server;

    /**
     * What a probe says.
     *
     * @param ok the answer
     * @param state of the node
     * @param reason of the node, for people
     */
    public record Probe(boolean ok, String state, String reason) {}

    /**
     * Listens.
     *
     * @param bind port 0: any free one
     * @param access who may ask
     * @param metrics as Prometheus reads them; may block for a moment
     * @param pages whose class path has the pages
     * @param nodes passes on what other nodes have to answer
     * @param groups its features
     * @throws io.shareddb.api.http.HttpBindException if the address cannot be had
     */
    public ManagementServer(
            InetSocketAddress bind,
            ManagementAccess access,
            ManagementService service,
            TimingsSource timings,
            Supplier<String> metrics,
            ClassLoader pages,
            NodeRequests nodes,
            List<EndpointGroup> groups) {
        this.service = service;
        this.timings = timings;
        ObjectNode openApi = OpenApiDocument.of(groups);
        byte[] document = JsonBytes.of(openApi);
        List<Endpoint> all = Stream.concat(
                        Stream.of(
                                Endpoint.of(
                                        "GET",
                                        "/v1/openapi.json",
                                        Scope.NONE,
                                        request -> new Response.Whole(200, "application/json", document, Map.of())),
                                Endpoint.of("GET", "/v1/timings", Scope.READ, request -> Response.json(stages())),
                                Endpoint.of(
                                        "GET",
                                        "/metrics",
                                        access.openMetrics() ? Scope.NONE : Scope.READ,
                                        request -> new Response.Whole(
                                                200,
                                                METRICS,
                                                metrics.get().getBytes(StandardCharsets.UTF_8),
                                                Map.of()))),
                        groups.stream().flatMap(group -> group.endpoints().stream()))
                .map(endpoint -> guarded(endpoint, openApi, access))
                .toList();
        HttpHandler others = new Routes()
                .get("/livez", exchange -> probe(exchange, service.status().state() != NodeState.STOPPED))
                .get(
                        "/readyz",
                        exchange -> probe(
                                exchange,
                                ready(service.member(), service.status())
                                        && !lockedOut()
                                        && !initializing()
                                        && !awaitsPromotion()))
                .get(
                        "/primary",
                        exchange -> probe(exchange, service.status().writable() && !lockedOut() && !initializing()))
                .otherwise(new Pages(pages))
                .handler();
        this.endpoints = new EndpointHandler(
                all,
                access.authenticator(),
                nodes,
                access.audit()
                        .<RequestListener>map(writer -> new AuditTrail(writer, openApi))
                        .orElse((caller, client, endpoint, request, body, refusal) -> {}),
                others);
        CrossSiteCheck crossSite = new CrossSiteCheck(() -> service.member().host());
        Set<String> open = new HashSet<>(PROBES);
        if (access.openMetrics()) {
            open.add("/metrics");
        }
        HttpHandler checked =
                new SourceCheck(endpoints, open, access.others(), access.tls().isPresent(), crossSite);
        this.server = access.tls()
                .map(tls -> HttpServer.start(bind, tls, checked))
                .orElseGet(() -> HttpServer.start(bind, checked));
    }

    private static Endpoint guarded(Endpoint endpoint, ObjectNode openApi, ManagementAccess access) {
        if (!endpoint.changes() || endpoint.internal()) {
            return endpoint;
        }
        OperationContract contract = new OperationContract(openApi, endpoint);
        return endpoint.handledBy(contract.guard(access.keys()
                .filter(keys -> contract.storesResponse())
                .map(keys -> keys.guard(endpoint))
                .orElse(endpoint.handler())));
    }

    /** Where it listens. */
    public InetSocketAddress address() {
        return server.address();
    }

    /**
     * Answers a request that another node passes on. Blocks.
     *
     * @throws ProblemException as the endpoint does
     */
    public ForwardedResponse answer(ForwardedRequest request) throws Exception {
        return endpoints.answer(request);
    }

    private Map<String, StageView> stages() {
        Map<String, StageView> stages = new LinkedHashMap<>();
        for (Map.Entry<String, Histogram> stage : timings.timings().entrySet()) {
            stages.put(stage.getKey(), StageView.of(stage.getValue()));
        }
        return stages;
    }

    /** A witness passes everything on, reads too. */
    private static boolean ready(Member member, NodeStatus status) {
        boolean reads = member.kind() == NodeKind.WITNESS ? status.leader() != null : status.readable();
        DiskStatus disk = status.disk();
        return reads
                && (disk == null || disk.level() != DiskLevel.FAILED)
                && (status.state() == NodeState.FOLLOWING || status.state() == NodeState.LEADING);
    }

    private boolean initializing() {
        return service.status().reason().contains(NodeStatus.INITIALIZING);
    }

    private boolean lockedOut() {
        return service.status().reason().contains(NodeStatus.LOCKED_OUT);
    }

    private void probe(HttpServerExchange exchange, boolean ok) {
        NodeStatus status = service.status();
        int code = ok ? 200 : 503;
        if (ProblemPage.isWanted(exchange)) {
            String reason = status.reason().isEmpty() ? "" : " (" + status.reason() + ")";
            String title = "The probe " + exchange.getRequestPath() + (ok ? " succeeded" : " failed");
            ProblemPage.send(exchange, code, title, "The state of this node is " + status.state() + reason + ".");
        } else {
            JsonResponses.sendJson(exchange, code, new Probe(ok, status.state().name(), status.reason()));
        }
    }

    @Override
    public void close() {
        server.close();
    }

    /** A rolling update must not stop the next voter before this one counts towards the quorum. */
    private boolean awaitsPromotion() {
        Member own = service.member();
        return own.kind().votes()
                && service.log().filter(members -> !members.votes(own.id())).isPresent();
    }
}
