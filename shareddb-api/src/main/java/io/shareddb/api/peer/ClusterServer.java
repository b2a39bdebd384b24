package io.shareddb.api.peer;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.shareddb.api.admin.JsonBytes;
import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.admin.remote.Futures;
import io.shareddb.api.http.CrossSiteCheck;
import io.shareddb.api.http.HttpServer;
import io.shareddb.api.http.JsonResponses;
import io.shareddb.api.http.Operations;
import io.shareddb.api.http.Routes;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.peer.AccountQuery;
import io.shareddb.cluster.peer.DrainRequest;
import io.shareddb.cluster.peer.JoinRequest;
import io.shareddb.cluster.peer.PasswordRequest;
import io.shareddb.cluster.peer.RemoveRequest;
import io.shareddb.cluster.peer.TransferRequest;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.snapshot.CopyForm;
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
 * The cluster API: a node for the other nodes, to whom alone it speaks. Thread-safe.
 *
 * <pre>
 * GET  /v1/node        PeerReport
 * POST /v1/formation   Membership → Membership that this node has agreed to; 409 if the plan is not for it
 * POST /v1/transfer    TransferRequest → TransferResult; 409 if leadership stays
 * POST /v1/drain       DrainRequest → the same; 409 if it is not for this node
 * POST /v1/remove      RemoveRequest → the same; 409 if the node stays
 * POST /v1/join        JoinRequest → JoinResult; 409 if the node is not taken in now
 * POST /v1/announce    Member → the same: where the caller is
 * POST /v1/accounts    AccountQuery → AccountAnswer, from this node's engine; 409 if it does not run
 * POST /v1/password    PasswordRequest → PasswordResult; 409 if this node does not lead
 * POST /v1/management  ForwardedRequest → ForwardedResponse: a management request for this node
 * GET  /v1/snapshot    a copy of the engine as rows, or as files with ?form=files; 503 if unavailable or busy
 * </pre>
 */
public final class ClusterServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ClusterServer.class);
    private static final int MAX_SNAPSHOTS = 2;

    private final ClusterService service;
    private final Semaphore snapshots = new Semaphore(MAX_SNAPSHOTS);
    private final HttpServer server;

    /**
     * Listens.
     *
     * @param bind port 0: any free one
     * @param self this node's name in its log
     * @param tls proves who is a node; without it everybody who reaches the address is taken for one
     * @throws io.shareddb.api.http.HttpBindException if the address cannot be had
     */
    public ClusterServer(InetSocketAddress bind, String self, Optional<NodeTls> tls, ClusterService service) {
        this(bind, Optional.empty(), self, tls, service);
    }

    /**
     * Listens on a free loopback port for connections that a {@code SharedPort} forwards with the PROXY protocol.
     *
     * @param pending the shared port's connections; this server removes each one that delivers a request
     */
    public static ClusterServer behindSharedPort(
            PendingConnections pending, String self, Optional<NodeTls> tls, ClusterService service) {
        return new ClusterServer(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), Optional.of(pending), self, tls, service);
    }

    private ClusterServer(
            InetSocketAddress bind,
            Optional<PendingConnections> proxied,
            String self,
            Optional<NodeTls> tls,
            ClusterService service) {
        this.service = service;
        HttpHandler routes = new Routes()
                .get("/v1/node", exchange -> JsonResponses.sendJson(exchange, 200, service.report()))
                .blocking("POST", "/v1/formation", this::formation)
                .blocking("POST", "/v1/transfer", operation(TransferRequest.class, service::transfer))
                .blocking("POST", "/v1/drain", operation(DrainRequest.class, service::drain))
                .blocking("POST", "/v1/remove", operation(RemoveRequest.class, service::remove))
                .blocking("POST", "/v1/join", operation(JoinRequest.class, service::join))
                .blocking("POST", "/v1/announce", operation(Member.class, member -> {
                    service.announce(member);
                    return CompletableFuture.completedFuture(member);
                }))
                .blocking("POST", "/v1/accounts", operation(AccountQuery.class, service::accounts))
                .blocking("POST", "/v1/password", operation(PasswordRequest.class, service::password))
                .blocking("POST", "/v1/management", this::management)
                .blocking("GET", "/v1/snapshot", this::snapshot)
                .handler();
        HttpHandler checked = tls.isPresent() ? routes : withoutBrowsers(routes);
        this.server = HttpServer.startForNodes(bind, proxied.isPresent(), tls, self, exchange -> {
            proxied.ifPresent(pending -> pending.remove(exchange.getSourceAddress()));
            checked.handleRequest(exchange);
        });
    }

    /** Without TLS a page could reach the port through a browser of this machine. */
    private HttpHandler withoutBrowsers(HttpHandler routes) {
        CrossSiteCheck crossSite =
                new CrossSiteCheck(() -> service.report().member().host());
        return exchange -> {
            crossSite.check(exchange);
            routes.handleRequest(exchange);
        };
    }

    /** Where it listens. */
    public InetSocketAddress address() {
        return server.address();
    }

    private void management(HttpServerExchange exchange) throws Exception {
        byte[] body;
        try {
            body = exchange.getInputStream().readAllBytes(); // bounded by the server
        } catch (IOException e) { // the caller is stopping
            log.debug("a forwarded request was cut short: {}", e.getMessage());
            exchange.getConnection().close();
            return;
        }
        JsonResponses.sendJson(exchange, 200, management(Operations.read(body, ForwardedRequest.class)));
    }

    /** Errors belong to the caller's caller: they are an answer as well. */
    private ForwardedResponse management(ForwardedRequest request) throws Exception {
        try {
            return service.manage(request);
        } catch (ProblemException e) {
            Problem problem = e.problem();
            return new ForwardedResponse(problem.status(), Problem.MEDIA_TYPE, JsonBytes.of(problem), Map.of());
        }
    }

    private void formation(HttpServerExchange exchange) throws IOException {
        byte[] body = exchange.getInputStream().readAllBytes(); // bounded by the server
        try {
            Membership plan = ClusterJson.mapper().readValue(body, Membership.class);
            JsonResponses.sendJson(exchange, 200, service.agree(plan));
        } catch (JsonProcessingException e) {
            throw new ProblemException(
                    Problem.badRequest("the request body is not a valid membership: " + e.getOriginalMessage()));
        } catch (IllegalArgumentException e) {
            throw new ProblemException(Problem.conflict(String.valueOf(e.getMessage())));
        }
    }

    private static <T> HttpHandler operation(Class<T> type, Function<T, ? extends CompletionStage<?>> operation) {
        return exchange -> {
            byte[] body = exchange.getInputStream().readAllBytes(); // bounded by the server
            // The stage also catches a refusal that the operation throws instead of returning.
            CompletionStage<Object> result = CompletableFuture.completedFuture(Operations.read(body, type))
                    .thenCompose(request -> operation.apply(request).thenApply(answer -> answer));
            JsonResponses.sendJson(exchange, 200, Futures.await(result));
        };
    }

    private void snapshot(HttpServerExchange exchange) {
        CopyForm form = form(exchange);
        SnapshotSource source = service.snapshot(form)
                .orElseThrow(
                        () -> new ProblemException(Problem.unavailable("this node cannot provide a snapshot now")));
        if (!snapshots.tryAcquire()) {
            throw new ProblemException(Problem.busy(MAX_SNAPSHOTS + " snapshot transfers are already in progress"));
        }
        try {
            exchange.getResponseHeaders().put(Headers.CONTENT_TYPE, "application/octet-stream");
            log.info("snapshot transfer to {} started: form={}", exchange.getSourceAddress(), form);
            EnginePosition position = source.writeTo(exchange.getOutputStream(), progress -> {});
            exchange.getOutputStream().close();
            log.info("snapshot transfer to {} completed: position={}", exchange.getSourceAddress(), position.text());
        } catch (IOException | EngineException e) {
            breakOff(exchange, e);
        } finally {
            snapshots.release();
        }
    }

    private static CopyForm form(HttpServerExchange exchange) {
        String asked = Optional.ofNullable(exchange.getQueryParameters().get("form"))
                .map(Deque::peekFirst)
                .orElse("rows");
        return switch (asked) {
            case "rows" -> CopyForm.ROWS;
            case "files" -> CopyForm.FILES;
            default -> throw new ProblemException(Problem.badRequest("form: " + asked + " (expected: rows or files)"));
        };
    }

    /** The receiver must not take what it has for the whole: the connection ends in the middle of the body. */
    private static void breakOff(HttpServerExchange exchange, Exception reason) {
        if (!exchange.isResponseStarted()) {
            log.warn("cannot provide a snapshot to {}: {}", exchange.getSourceAddress(), reason.getMessage());
            if (exchange.getOutputStream() instanceof UndertowOutputStream unsent) {
                unsent.resetBuffer(); // the beginning of the copy would make the reason unreadable
            }
            throw new ProblemException(Problem.unavailable("cannot start the snapshot: " + reason.getMessage()));
        }
        log.warn("snapshot transfer to {} was aborted: {}", exchange.getSourceAddress(), reason.toString());
        try {
            exchange.getConnection().close();
        } catch (IOException e) {
            log.debug("closing a connection: {}", e.toString());
        }
    }

    @Override
    public void close() {
        server.close();
    }
}
