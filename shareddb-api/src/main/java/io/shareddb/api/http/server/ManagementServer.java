package io.shareddb.api.http.server;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.api.admin.cluster.ManagementService;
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
import io.shareddb.api.http.endpoint.EndpointHandler.RequestListener;
import io.shareddb.api.http.endpoint.Lazy;
import io.shareddb.api.http.endpoint.OpenApiDocument;
import io.shareddb.api.http.endpoint.OperationContract;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.NodeStatus.Condition;
import io.shareddb.cluster.peer.NodeStatus.DiskLevel;
import io.shareddb.cluster.peer.NodeStatus.DiskStatus;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.shareddb.engine.role.NodeState;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/**
 * Serves the management API and the web UI. The web UI's files and the probes need no login. Metrics need a login only
 * if so configured. Thread-safe.
 *
 * <pre>
 *      /v1/…      the endpoint groups, described by /v1/openapi.json
 * GET  /metrics   Prometheus metrics
 * GET  /livez     200 unless the node is stopped
 * GET  /readyz    200 while the node serves reads, otherwise 503
 * GET  /primary   200 while the node accepts writes, otherwise 503
 * GET  /          the web UI
 * </pre>
 */
public final class ManagementServer implements AutoCloseable {
    /** The read-only health checks. They are open to remote clients because load balancers run on other machines. */
    private static final Set<String> PROBES = Set.of("/livez", "/readyz", "/primary");

    private static final Duration BODY_TIMEOUT = Duration.ofSeconds(20);
    private static final String METRICS_MEDIA_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final ManagementService service;
    private final TimingsSource timings;
    private final EndpointHandler endpoints;
    private final HttpServer server;

    /**
     * The response body of a probe. A probe needs no login, so it omits the reason, which can quote a statement.
     *
     * @param ok whether the probe succeeded
     * @param state the state of the node
     */
    public record Probe(boolean ok, String state) {}

    /**
     * Starts the server.
     *
     * @param bind the address to listen on; port 0 selects a free port
     * @param access the access policy
     * @param metrics supplies the metrics in the Prometheus text format; may block briefly
     * @param uiClassLoader the class loader that provides the files of the web UI
     * @param nodes forwards requests that another node must handle
     * @param groups the endpoints to serve
     * @throws io.shareddb.api.http.HttpServer.HttpBindException if the address cannot be bound
     */
    public ManagementServer(
            InetSocketAddress bind,
            ManagementAccess access,
            ManagementService service,
            TimingsSource timings,
            Supplier<String> metrics,
            ClassLoader uiClassLoader,
            NodeRequests nodes,
            List<EndpointGroup> groups) {
        this.service = service;
        this.timings = timings;
        Supplier<JsonNode> openApi = new Lazy<>(() -> OpenApiDocument.of(groups));
        Supplier<Response> document = new Lazy<>(() -> Response.json(openApi.get()));
        List<Endpoint> allEndpoints = new ArrayList<>();
        allEndpoints.add(Endpoint.get("/v1/openapi.json", Scope.NONE, request -> document.get()));
        allEndpoints.add(Endpoint.get("/v1/timings", Scope.READ, request -> Response.json(stages())));
        Scope metricsScope = access.openMetrics() ? Scope.NONE : Scope.ACCOUNT;
        allEndpoints.add(
                Endpoint.get("/metrics", metricsScope, request -> Response.text(METRICS_MEDIA_TYPE, metrics.get())));
        groups.forEach(group -> allEndpoints.addAll(group.endpoints()));
        allEndpoints.replaceAll(endpoint -> withGuards(endpoint, openApi, access));
        HttpHandler fallback = new Routes()
                .get("/livez", exchange -> sendProbeResult(exchange, isLive()))
                .get("/readyz", exchange -> sendProbeResult(exchange, isReady()))
                .get("/primary", exchange -> sendProbeResult(exchange, isPrimary()))
                .fallback(new StaticFileHandler(uiClassLoader))
                .handler();
        this.endpoints = new EndpointHandler(
                allEndpoints,
                access.authenticator(),
                nodes,
                access.audit()
                        .<RequestListener>map(writer -> new AuditTrail(writer, openApi))
                        .orElse((caller, client, endpoint, request, body, subject, problem) -> {}),
                fallback,
                BODY_TIMEOUT);
        CrossSiteCheck crossSite = new CrossSiteCheck(() -> service.member().host());
        Set<String> publicPaths = new HashSet<>(PROBES);
        if (access.openMetrics()) {
            publicPaths.add("/metrics");
        }
        HttpHandler sourceCheck = new SourceCheck(
                endpoints,
                publicPaths,
                access.allowedRemoteClients(),
                access.tls().isPresent(),
                crossSite);
        this.server = access.tls()
                .map(tls -> HttpServer.start(bind, tls, sourceCheck))
                .orElseGet(() -> HttpServer.start(bind, sourceCheck));
    }

    private static Endpoint withGuards(Endpoint endpoint, Supplier<JsonNode> openApi, ManagementAccess access) {
        if (!endpoint.isMutating() || endpoint.isInternal()) {
            return endpoint;
        }
        Supplier<Endpoint.Handler> guarded = new Lazy<>(() -> {
            OperationContract contract = new OperationContract(openApi.get(), endpoint);
            return contract.guard(access.idempotencyKeys()
                    .filter(keys -> contract.storesResponse())
                    .map(keys -> keys.guard(endpoint))
                    .orElse(endpoint.handler()));
        });
        Endpoint.Handler handler = request -> guarded.get().handle(request);
        return endpoint.withHandler(
                endpoint.handler() instanceof Endpoint.UploadHandler
                        ? (Endpoint.UploadHandler) handler::handle
                        : handler);
    }

    /** Returns the address on which the server listens. */
    public InetSocketAddress address() {
        return server.address();
    }

    /**
     * Handles a request that another node has forwarded. Blocks.
     *
     * @throws ProblemException if the endpoint rejects the request
     */
    public ForwardedResponse handleForwarded(ForwardedRequest request) throws Exception {
        return endpoints.handle(request);
    }

    /** See {@link EndpointHandler#handleEmbedded}. */
    public ForwardedResponse handleEmbedded(ForwardedRequest request) throws Exception {
        return endpoints.handleEmbedded(request);
    }

    private boolean isLive() {
        return service.status().state() != NodeState.STOPPED;
    }

    private boolean isReady() {
        return canServeReads(service.member(), service.status()) && acceptsLogins() && !awaitsPromotion();
    }

    private boolean isPrimary() {
        return service.status().writable() && acceptsLogins();
    }

    private Map<String, StageView> stages() {
        Map<String, StageView> stages = new LinkedHashMap<>();
        for (Map.Entry<String, Histogram> stage : timings.timings().entrySet()) {
            stages.put(stage.getKey(), StageView.of(stage.getValue()));
        }
        return stages;
    }

    /**
     * Returns whether the node can serve reads. A witness forwards all statements, including reads, so it needs a
     * leader.
     */
    private boolean canServeReads(Member member, NodeStatus status) {
        boolean servesReads = member.kind() == NodeKind.WITNESS ? status.leader() != null : status.answersReads();
        DiskStatus disk = status.disk();
        return servesReads
                && (disk == null || disk.level() != DiskLevel.FAILED)
                && (status.servesAsFollower(service.peers()) || status.state() == NodeState.LEADING);
    }

    /** Returns false while the database is being initialized, or while no client can log in. */
    private boolean acceptsLogins() {
        Set<Condition> conditions = service.status().conditions();
        return !conditions.contains(Condition.LOCKED_OUT)
                && !conditions.contains(Condition.LOGINS_FAIL)
                && !conditions.contains(Condition.INITIALIZING);
    }

    private void sendProbeResult(HttpServerExchange exchange, boolean ok) {
        NodeStatus status = service.status();
        int code = ok ? 200 : 503;
        if (ProblemPage.prefersHtml(exchange)) {
            String title = "The probe " + exchange.getRequestPath() + (ok ? " succeeded" : " failed");
            ProblemPage.send(exchange, code, title, "The state of this node is " + status.state() + ".");
        } else {
            JsonResponses.sendJson(exchange, code, new Probe(ok, status.state().name()));
        }
    }

    /**
     * Returns whether this node is still waiting to become a voter. A rolling update must not stop the next voter
     * before this node counts toward the quorum.
     */
    private boolean awaitsPromotion() {
        Member self = service.member();
        return self.kind().votes()
                && service.logMembers()
                        .filter(members -> !members.isVoter(self.id()))
                        .isPresent();
    }

    @Override
    public void close() {
        server.close();
    }

    /**
     * One commit stage in {@code GET /v1/timings}. Durations are in microseconds and cover the time since the node
     * started.
     *
     * @param count the number of measurements
     */
    record StageView(long count, long p50, long p90, long p99, long max) {
        static StageView of(Histogram histogram) {
            return new StageView(
                    histogram.getTotalCount(),
                    histogram.getValueAtPercentile(50),
                    histogram.getValueAtPercentile(90),
                    histogram.getValueAtPercentile(99),
                    histogram.getMaxValue());
        }
    }
}
