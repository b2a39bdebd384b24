package io.shareddb.api.http.endpoint;

import io.shareddb.api.admin.Caller;
import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.Scope;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.admin.remote.Futures;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.http.AnonymousConnections;
import io.shareddb.api.http.ClientWatch;
import io.shareddb.api.http.ErrorHandler;
import io.shareddb.api.http.endpoint.EndpointTable.Match;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.FailureText;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.handlers.BlockingHandler;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches requests to the registered endpoints. It authenticates the caller, checks the caller's scope, and forwards
 * requests that another node must handle. Thread-safe.
 */
public final class EndpointHandler implements HttpHandler {
    private static final Logger log = LoggerFactory.getLogger(EndpointHandler.class);

    private static final Duration BODY_TIME = Duration.ofSeconds(20);

    private final EndpointTable endpoints;
    private final EndpointTable internal;
    private final Authenticator authenticator;
    private final NodeRequests nodes;
    private final RequestListener listener;
    private final HttpHandler otherwise;
    private final RequestBodies bodies;

    /**
     * Creates a handler for {@code endpoints}.
     *
     * @param listener is notified of requests to these endpoints
     * @param otherwise handles paths that match no endpoint
     */
    public EndpointHandler(
            List<Endpoint> endpoints,
            Authenticator authenticator,
            NodeRequests nodes,
            RequestListener listener,
            HttpHandler otherwise) {
        this(endpoints, authenticator, nodes, listener, otherwise, BODY_TIME);
    }

    /**
     * Creates a handler with a custom timeout.
     *
     * @param bodyTime the time within which a request body must arrive
     */
    EndpointHandler(
            List<Endpoint> endpoints,
            Authenticator authenticator,
            NodeRequests nodes,
            RequestListener listener,
            HttpHandler otherwise,
            Duration bodyTime) {
        this.bodies = new RequestBodies(bodyTime);
        this.listener = listener;
        this.endpoints = new EndpointTable(endpoints);
        this.internal =
                new EndpointTable(endpoints.stream().filter(Endpoint::internal).toList());
        this.authenticator = authenticator;
        this.nodes = nodes;
        this.otherwise = otherwise;
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) throws Exception {
        if (internal.hasPath(path(exchange))) {
            throw new ProblemException(Problem.notFound(exchange.getRequestPath()));
        }
        Optional<Match> found = endpoints.find(exchange.getRequestMethod().toString(), path(exchange));
        if (found.isEmpty()) {
            otherwise.handleRequest(exchange);
            return;
        }
        if (Uploads.areTakenBy(found.get().endpoint())) {
            Uploads.dispatch(exchange, new ErrorHandler(blocking -> answer(blocking, found.get(), new byte[0])));
            return;
        }
        bodies.receive(
                exchange,
                (same, body) -> same.dispatch(
                        new BlockingHandler(new ErrorHandler(blocking -> answer(blocking, found.get(), body)))));
    }

    private void answer(HttpServerExchange exchange, Match found, byte[] body) throws Exception {
        Caller caller = authenticate(exchange, found);
        if (caller.scope() == Scope.NONE && found.endpoint().scope() != Scope.NONE) {
            throw new ProblemException(authenticator.refusal(exchange, found.endpoint()));
        }
        if (caller.scope() != Scope.NONE) {
            AnonymousConnections.exempt(exchange);
        }
        Response response;
        try {
            check(found.endpoint(), caller);
            checkParameters(exchange);
            if (!Uploads.areTakenBy(found.endpoint())) {
                checkMediaType(exchange);
            }
            response = respond(exchange, found, caller, body);
        } catch (ProblemException e) {
            // This problem explains how to log in.
            if (e.problem().code().equals("unauthorized") && caller.scope() == Scope.NONE) {
                throw new ProblemException(authenticator.refusal(exchange, found.endpoint()));
            }
            tell(exchange, found, caller, body, e.problem());
            throw e;
        } catch (Exception e) {
            tell(exchange, found, caller, body, Problem.internal("the request failed"));
            throw e;
        }
        // Notify before sending, so that a client cannot evade the audit by disconnecting.
        tell(exchange, found, caller, body, refusal(response));
        if (caller.scope() == Scope.NONE) {
            // Otherwise an anonymous client could queue up responses and block this thread by not reading.
            exchange.setPersistent(false);
        } else if (response instanceof Response.Detached || response instanceof Response.Streamed) {
            new AccessWatch(exchange, authenticator, found.endpoint().scope()).start();
        }
        send(exchange, response);
    }

    private Caller authenticate(HttpServerExchange exchange, Match found) {
        try {
            return authenticator.authenticate(exchange);
        } catch (ProblemException e) {
            Caller stranger =
                    new Caller("", Scope.NONE, exchange.getSourceAddress().getHostString(), null);
            tell(exchange, found, stranger, new byte[0], e.problem());
            throw e;
        }
    }

    /** Returns the problem that a handler or another node returned instead of throwing it, or null if there is none. */
    private static @Nullable Problem refusal(Response response) throws IOException {
        return response instanceof Response.Whole whole && whole.mediaType().startsWith(Problem.MEDIA_TYPE)
                ? ClusterJson.mapper().readValue(whole.body(), Problem.class)
                : null;
    }

    private void tell(HttpServerExchange exchange, Match found, Caller caller, byte[] body, @Nullable Problem refusal) {
        boolean dryRun = found.endpoint().changes() && flag(exchange, "dryRun");
        if (!dryRun || caller.scope() == Scope.NONE) {
            String request =
                    exchange.getRequestMethod() + " " + path(exchange) + (flag(exchange, "force") ? "?force=true" : "");
            listener.answered(caller, authenticator.program(exchange), found.endpoint(), request, body, refusal);
        }
    }

    private static boolean flag(HttpServerExchange exchange, String name) {
        return query(exchange).getOrDefault(name, "").equals("true");
    }

    private Response respond(HttpServerExchange exchange, Match found, Caller caller, byte[] body) throws Exception {
        Map<String, String> query = query(exchange);
        Optional<NodeId> elsewhere = elsewhere(found);
        if (elsewhere.isPresent()) {
            return forward(elsewhere.get(), exchange, query, caller, body);
        }
        Request request = new Request(
                caller,
                found.parameters(),
                query,
                Optional.ofNullable(exchange.getRequestHeaders().getFirst(Headers.ACCEPT))
                        .orElse(""),
                Uploads.areTakenBy(found.endpoint()) ? Uploads.open(exchange, query) : new ByteArrayInputStream(body),
                task -> ClientWatch.start(exchange, task));
        return found.endpoint().handler().handle(request);
    }

    private static void check(Endpoint endpoint, Caller caller) {
        if (caller.scope().includes(endpoint.scope())) {
            return;
        }
        throw new ProblemException(new Problem(
                403,
                "scope",
                "Insufficient scope",
                caller.name() + " has the scope " + caller.scope().label() + " (needed: "
                        + endpoint.scope().label() + ")",
                "Use an API token with that scope, or an account with SUPER or ALL PRIVILEGES."));
    }

    /**
     * Rejects a query parameter with conflicting values. No endpoint accepts multiple values, and ignoring one of two
     * filters or flags would give a wrong result.
     */
    private static void checkParameters(HttpServerExchange exchange) {
        exchange.getQueryParameters().forEach((name, values) -> {
            if (Set.copyOf(values).size() > 1) {
                throw new ProblemException(Problem.badRequest(name + ": " + values.size() + " values (expected: one)"));
            }
        });
    }

    /**
     * Rejects the content types that HTML forms use. A page on another site can send any other type only after a CORS
     * preflight, which this server does not grant.
     */
    private static void checkMediaType(HttpServerExchange exchange) {
        String media = exchange.getRequestHeaders().getFirst(Headers.CONTENT_TYPE);
        boolean body = exchange.getRequestContentLength() > 0
                || exchange.getRequestHeaders().contains(Headers.TRANSFER_ENCODING);
        if (body
                && !exchange.getRequestMethod().toString().equals("GET")
                && (media == null || media.startsWith("text/") || media.contains("form"))) {
            throw new ProblemException(Problem.badRequest("Content-Type: " + media + " (expected: application/json)"));
        }
    }

    /** Returns the node to which the request must be forwarded, or empty if this node handles it. */
    private Optional<NodeId> elsewhere(Match match) {
        NodeId node =
                switch (match.endpoint().place()) {
                    case HERE, INTERNAL -> nodes.own();
                    case LEADER ->
                        nodes.leader()
                                .orElseThrow(() -> new ProblemException(new Problem(
                                        503,
                                        "no-leader",
                                        "The cluster has no leader",
                                        "only the leader can handle this request")));
                    case NODE -> named(Request.decoded(match.parameters().getOrDefault("node", "")));
                };
        return Optional.of(node).filter(other -> !other.equals(nodes.own()));
    }

    private NodeId named(String name) {
        return nodes.named(name)
                .orElseThrow(() -> new ProblemException(new Problem(
                        404, "no-such-node", "Node " + name + " does not exist", "no member has this id or name")));
    }

    private Response forward(
            NodeId node, HttpServerExchange exchange, Map<String, String> query, Caller caller, byte[] body) {
        return Response.of(Futures.await(nodes.send(
                node,
                new ForwardedRequest(exchange.getRequestMethod().toString(), path(exchange), query, caller, body))));
    }

    /**
     * Handles a request that another node has forwarded. The request always runs locally and is never forwarded again.
     * Blocks.
     *
     * @throws ProblemException if the request is rejected or the endpoint's handler throws it
     */
    public ForwardedResponse answer(ForwardedRequest request) throws Exception {
        Match match = endpoints
                .find(request.method(), request.path())
                .orElseThrow(() -> new ProblemException(Problem.notFound(request.path())));
        if (match.endpoint().place() == Place.LEADER
                && nodes.leader().filter(nodes.own()::equals).isEmpty()) {
            throw new ProblemException(Problem.unavailable("the leader has changed; retry the request"));
        }
        check(match.endpoint(), request.caller());
        Response response = match.endpoint()
                .handler()
                .handle(new Request(
                        request.caller(),
                        match.parameters(),
                        request.query(),
                        new ByteArrayInputStream(request.body())));
        if (response instanceof Response.Whole whole) {
            return new ForwardedResponse(whole.status(), whole.mediaType(), whole.body(), whole.headers());
        }
        throw new IllegalStateException(request.path() + " cannot be forwarded");
    }

    private static Map<String, String> query(HttpServerExchange exchange) {
        Map<String, String> query = new HashMap<>();
        for (Map.Entry<String, Deque<String>> parameter :
                exchange.getQueryParameters().entrySet()) {
            query.put(parameter.getKey(), parameter.getValue().getFirst());
        }
        for (String header : List.of(Request.IDEMPOTENCY_KEY, Request.LAST_EVENT_ID)) {
            String value = exchange.getRequestHeaders().getFirst(header);
            if (value != null) {
                query.put(header, value);
            }
        }
        String range = exchange.getRequestHeaders().getFirst(Request.RANGE);
        if (range != null && exchange.getRequestMethod().equalToString("GET")) {
            query.put(Request.RANGE, range);
        }
        return query;
    }

    /** Returns the raw request path. An encoded slash stays encoded so that it does not split a path parameter. */
    private static String path(HttpServerExchange exchange) {
        String uri = exchange.getRequestURI();
        return exchange.isHostIncludedInRequestURI() ? URI.create(uri).getRawPath() : uri;
    }

    private static void send(HttpServerExchange exchange, Response response) throws Exception {
        exchange.getResponseHeaders().put(Headers.CACHE_CONTROL, "no-store");
        if (response instanceof Response.Detached detached) {
            exchange.dispatch(detached.handler());
        } else if (response instanceof Response.Streamed streamed) {
            head(
                    exchange,
                    streamed.headers().containsKey(Headers.CONTENT_RANGE_STRING) ? 206 : 200,
                    streamed.mediaType(),
                    streamed.headers());
            stream(exchange, streamed.body());
        } else if (response instanceof Response.Whole whole) {
            head(exchange, whole.status(), whole.mediaType(), whole.headers());
            exchange.setResponseContentLength(whole.body().length);
            exchange.getOutputStream().write(whole.body());
            exchange.getOutputStream().close();
        }
    }

    private static void head(HttpServerExchange exchange, int status, String mediaType, Map<String, String> headers) {
        exchange.setStatusCode(status);
        if (!mediaType.isEmpty()) {
            exchange.getResponseHeaders().put(Headers.CONTENT_TYPE, mediaType);
        }
        headers.forEach((name, value) -> exchange.getResponseHeaders().put(new HttpString(name), value));
    }

    /**
     * Streams the body. A failure after the response has started closes the connection, so that the client cannot
     * mistake the partial body for a complete one.
     */
    private static void stream(HttpServerExchange exchange, Response.Body body) throws IOException {
        try {
            body.writeTo(exchange.getOutputStream());
            exchange.getOutputStream().close();
        } catch (IOException | RuntimeException e) {
            if (!exchange.isResponseStarted()) {
                throw e;
            }
            log.info("the response to {} was aborted: {}", exchange.getRequestPath(), FailureText.of(e));
            exchange.getConnection().close();
        }
    }
}
