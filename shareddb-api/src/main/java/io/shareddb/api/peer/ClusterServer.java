package io.shareddb.api.peer;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.shareddb.api.admin.Json;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.admin.remote.Futures;
import io.shareddb.api.http.CrossSiteCheck;
import io.shareddb.api.http.HttpServer;
import io.shareddb.api.http.JsonResponses;
import io.shareddb.api.http.Routes;
import io.shareddb.api.peer.ClusterService.AccountQuery;
import io.shareddb.api.peer.ClusterService.PasswordRequest;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.RecoveryPlan;
import io.shareddb.cluster.peer.OperationClient.JoinRequest;
import io.shareddb.cluster.peer.OperationService.DrainRequest;
import io.shareddb.cluster.peer.OperationService.RemoveRequest;
import io.shareddb.cluster.peer.OperationService.TransferRequest;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.snapshot.SnapshotFormat;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.tls.NodeTls;
import io.shareddb.log.tls.PendingConnections;
import io.undertow.io.UndertowOutputStream;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the cluster API, which only other nodes may call. Thread-safe.
 *
 * <pre>
 * GET  /v1/node        PeerReport; with ?watch, a stream of them (see {@code ReportStreams})
 * POST /v1/formation   Membership → the accepted Membership; 409 if the plan does not apply to this node
 * POST /v1/transfer    TransferRequest → TransferResult; 409 if the leadership is not transferred
 * POST /v1/applied     an engine position → whether this follower reaches it within a second
 * POST /v1/drain       DrainRequest → DrainRequest; 409 if it addresses another node
 * POST /v1/remove      RemoveRequest → RemoveRequest; 409 if the node is not removed
 * POST /v1/join        JoinRequest → JoinResult; 409 if the node cannot join now
 * POST /v1/announce    Member → the holder of that ID; 409 if another running process holds it
 * POST /v1/accounts    AccountQuery → AccountResponse from the local engine; 409 if it is not running
 * POST /v1/password    PasswordRequest → PasswordResult; 409 if this node is not the leader
 * POST /v1/marker      the sequence number that covers a new marker; 409 if the engine is not a replica set's primary
 * POST /v1/candidate   "" → Candidate; 409 if this node is a voter or reaches one
 * POST /v1/promote     RecoveryPlan → RecoveryPlan; 409 as for /v1/candidate
 * POST /v1/management  ForwardedRequest → ForwardedResponse; a management request for this node
 * GET  /v1/snapshot    an engine snapshot as rows, or as files with ?form=files; 503 if unavailable or busy
 * </pre>
 */
public final class ClusterServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ClusterServer.class);
    private static final int MAX_CONCURRENT_SNAPSHOTS = 2;
    private static final int MAX_BODY_BYTES = 1 << 20;

    private final ClusterService service;
    private final Semaphore snapshotPermits = new Semaphore(MAX_CONCURRENT_SNAPSHOTS);
    private final ReportStreams reportStreams;
    private final HttpServer server;

    /**
     * Listens on a free loopback port for connections that a {@code SharedPort} forwards with the PROXY protocol.
     *
     * @param pending the shared port's connections; this server removes each one that delivers a request
     */
    public static ClusterServer behindSharedPort(
            PendingConnections pending, String nodeName, Optional<NodeTls> tls, ClusterService service) {
        return new ClusterServer(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                Optional.of(pending),
                nodeName,
                tls,
                service);
    }

    /**
     * Starts the server.
     *
     * @param bind the address to listen on; port 0 selects a free port
     * @param proxiedConnections as for {@link #behindSharedPort}; empty if peers connect directly
     * @param nodeName the name of this node in log messages
     * @param tls authenticates nodes; if empty, any client that can reach the address is trusted as a node
     * @throws io.shareddb.api.http.HttpServer.HttpBindException if the address cannot be bound
     */
    public ClusterServer(
            InetSocketAddress bind,
            Optional<PendingConnections> proxiedConnections,
            String nodeName,
            Optional<NodeTls> tls,
            ClusterService service) {
        this.service = service;
        this.reportStreams = new ReportStreams(service::report);
        HttpHandler routes = new Routes()
                .get("/v1/node", this::sendReport)
                .blocking("POST", "/v1/formation", this::handleBootstrap)
                .blocking("POST", "/v1/transfer", operation(TransferRequest.class, service::transfer))
                .blocking("POST", "/v1/applied", operation(String.class, service::confirmApplied))
                .blocking("POST", "/v1/drain", operation(DrainRequest.class, service::drain))
                .blocking("POST", "/v1/remove", operation(RemoveRequest.class, service::remove))
                .blocking("POST", "/v1/join", operation(JoinRequest.class, service::join))
                .blocking("POST", "/v1/announce", operation(Member.class, service::announce))
                .blocking("POST", "/v1/accounts", operation(AccountQuery.class, service::accounts))
                .blocking("POST", "/v1/password", operation(PasswordRequest.class, service::changePassword))
                .blocking(
                        "POST",
                        "/v1/marker",
                        exchange -> JsonResponses.sendJson(exchange, 200, Futures.await(service.captureMarker())))
                .blocking(
                        "POST",
                        "/v1/fence",
                        exchange -> JsonResponses.sendJson(exchange, 200, Futures.await(service.writeFence())))
                .blocking("POST", "/v1/candidate", operation(String.class, _ -> service.candidate()))
                .blocking("POST", "/v1/promote", operation(RecoveryPlan.class, service::promote))
                .blocking("POST", "/v1/management", this::handleManagement)
                .blocking("GET", "/v1/snapshot", this::sendSnapshot)
                .handler();
        HttpHandler checked = tls.isPresent() ? routes : withCrossSiteCheck(routes);
        this.server = HttpServer.startForNodes(bind, proxiedConnections.isPresent(), tls, nodeName, exchange -> {
            proxiedConnections.ifPresent(pending -> pending.remove(exchange.getSourceAddress()));
            checked.handleRequest(exchange);
        });
    }

    /** Rejects cross-site requests. Without TLS, a web page could reach this port through a local browser. */
    private HttpHandler withCrossSiteCheck(HttpHandler routes) {
        CrossSiteCheck crossSite =
                new CrossSiteCheck(() -> service.report().member().host());
        return exchange -> {
            crossSite.check(exchange);
            routes.handleRequest(exchange);
        };
    }

    /** Returns the address on which the server listens. */
    public InetSocketAddress address() {
        return server.address();
    }

    private void sendReport(HttpServerExchange exchange) {
        if (exchange.getQueryParameters().containsKey("watch")) {
            reportStreams.open(exchange);
        } else {
            JsonResponses.sendJson(exchange, 200, service.report());
        }
    }

    /** Reads a request's body. Closes the connection if the peer has gone, or the body is too large. */
    private static byte[] readBody(HttpServerExchange exchange) throws IOException {
        try {
            byte[] body = exchange.getInputStream().readNBytes(MAX_BODY_BYTES + 1);
            if (body.length > MAX_BODY_BYTES) {
                throw new IOException("the request body is larger than 1 MB");
            }
            return body;
        } catch (IOException e) {
            exchange.getConnection().close();
            throw e;
        }
    }

    private void handleManagement(HttpServerExchange exchange) throws Exception {
        byte[] body = readBody(exchange);
        JsonResponses.sendJson(exchange, 200, handleManagement(Json.parseRequest(body, ForwardedRequest.class)));
    }

    /**
     * Handles a forwarded request. A problem is returned as a regular response, because it is meant for the original
     * client.
     */
    private ForwardedResponse handleManagement(ForwardedRequest request) throws Exception {
        try {
            return service.handleForwarded(request);
        } catch (ProblemException e) {
            Problem problem = e.problem();
            return new ForwardedResponse(problem.status(), Problem.MEDIA_TYPE, Json.toBytes(problem), Map.of());
        }
    }

    private void handleBootstrap(HttpServerExchange exchange) throws IOException {
        byte[] body = readBody(exchange);
        try {
            Membership plan = ClusterJson.mapper().readValue(body, Membership.class);
            JsonResponses.sendJson(exchange, 200, service.acceptPlan(plan));
        } catch (JsonProcessingException e) {
            throw new ProblemException(
                    Problem.badRequest("the request body is not a valid membership: " + e.getOriginalMessage()));
        } catch (IllegalArgumentException e) {
            throw new ProblemException(Problem.conflict(String.valueOf(e.getMessage())));
        }
    }

    private static <T> HttpHandler operation(Class<T> type, Function<T, ? extends CompletionStage<?>> operation) {
        return exchange -> {
            byte[] body = readBody(exchange);
            // The stage also captures an exception that the operation throws synchronously.
            CompletionStage<Object> result = CompletableFuture.completedFuture(Json.parseRequest(body, type))
                    .thenCompose(request -> operation.apply(request).thenApply(response -> response));
            JsonResponses.sendJson(exchange, 200, Futures.await(result));
        };
    }

    private void sendSnapshot(HttpServerExchange exchange) {
        SnapshotFormat format = snapshotFormat(exchange);
        SnapshotSource source = service.snapshot(format)
                .orElseThrow(
                        () -> new ProblemException(Problem.unavailable("this node cannot provide a snapshot now")));
        if (!snapshotPermits.tryAcquire()) {
            throw new ProblemException(
                    Problem.busy(MAX_CONCURRENT_SNAPSHOTS + " snapshot transfers are already in progress"));
        }
        try {
            exchange.getResponseHeaders().put(Headers.CONTENT_TYPE, "application/octet-stream");
            log.info("snapshot transfer to {} started: form={}", exchange.getSourceAddress(), format);
            EnginePosition position = source.writeTo(exchange.getOutputStream(), progress -> {});
            exchange.getOutputStream().close();
            log.info("snapshot transfer to {} completed: position={}", exchange.getSourceAddress(), position.text());
        } catch (IOException | EngineException e) {
            abortSnapshot(exchange, e);
        } finally {
            snapshotPermits.release();
        }
    }

    private static SnapshotFormat snapshotFormat(HttpServerExchange exchange) {
        String requested = Optional.ofNullable(exchange.getQueryParameters().get("form"))
                .map(Deque::peekFirst)
                .orElse("rows");
        return switch (requested) {
            case "rows" -> SnapshotFormat.ROWS;
            case "files" -> SnapshotFormat.FILES;
            default ->
                throw new ProblemException(Problem.badRequest("form: " + requested + " (expected: rows or files)"));
        };
    }

    /**
     * Aborts a failed snapshot transfer. If the response has started, this closes the connection so that the receiver
     * cannot mistake the partial snapshot for a complete one.
     */
    private static void abortSnapshot(HttpServerExchange exchange, Exception reason) {
        if (!exchange.isResponseStarted()) {
            log.warn("cannot provide a snapshot to {}: {}", exchange.getSourceAddress(), reason.getMessage());
            if (exchange.getOutputStream() instanceof UndertowOutputStream unsent) {
                unsent.resetBuffer(); // Buffered snapshot bytes would corrupt the error response.
            }
            throw new ProblemException(Problem.unavailable("cannot start the snapshot: " + reason.getMessage()));
        }
        log.warn("snapshot transfer to {} was aborted: {}", exchange.getSourceAddress(), reason.toString());
        try {
            exchange.getConnection().close();
        } catch (IOException e) {
            log.debug("cannot close the connection: {}", e.toString());
        }
    }

    @Override
    public void close() {
        server.close();
    }
}
