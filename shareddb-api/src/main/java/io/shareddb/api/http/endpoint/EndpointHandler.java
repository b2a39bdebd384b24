package io.shareddb.api.http.endpoint;

import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.http.AnonymousConnections;
import io.shareddb.api.http.DisconnectDetector;
import io.shareddb.api.http.ErrorHandler;
import io.shareddb.api.http.endpoint.Endpoint.Routing;
import io.shareddb.api.http.endpoint.EndpointTable.Match;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.value.Choices;
import io.undertow.io.UndertowOutputStream;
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
import org.xnio.Options;

/**
 * Dispatches requests to the registered endpoints. It authenticates the caller, checks the caller's scope, and forwards
 * requests that another node must handle. Thread-safe.
 */
public final class EndpointHandler implements HttpHandler {
    private static final Logger log = LoggerFactory.getLogger(EndpointHandler.class);

    private final EndpointTable endpoints;
    private final EndpointTable internalEndpoints;
    private final Authenticator authenticator;
    private final NodeRequests nodes;
    private final RequestListener listener;
    private final HttpHandler fallback;
    private final RequestBodyReader bodyReader;

    /**
     * Creates a handler for {@code endpoints}.
     *
     * @param listener is notified of requests to these endpoints
     * @param fallback handles paths that match no endpoint
     * @param bodyTimeout the time within which a request body must arrive
     */
    public EndpointHandler(
            List<Endpoint> endpoints,
            Authenticator authenticator,
            NodeRequests nodes,
            RequestListener listener,
            HttpHandler fallback,
            Duration bodyTimeout) {
        this.bodyReader = new RequestBodyReader(bodyTimeout);
        this.listener = listener;
        this.endpoints = new EndpointTable(endpoints);
        this.internalEndpoints = new EndpointTable(
                endpoints.stream().filter(Endpoint::isInternal).toList());
        this.authenticator = authenticator;
        this.nodes = nodes;
        this.fallback = fallback;
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) throws Exception {
        if (internalEndpoints.hasPath(rawPath(exchange))) {
            throw new ProblemException(Problem.notFound(exchange.getRequestPath()));
        }
        Optional<Match> match = endpoints.find(exchange.getRequestMethod().toString(), rawPath(exchange));
        if (match.isEmpty()) {
            fallback.handleRequest(exchange);
            return;
        }
        if (Uploads.isUpload(match.get().endpoint())) {
            Uploads.dispatch(exchange, new ErrorHandler(blocking -> handle(blocking, match.get(), new byte[0])));
            return;
        }
        bodyReader.receive(
                exchange,
                (received, body) -> received.dispatch(
                        new BlockingHandler(new ErrorHandler(blocking -> handle(blocking, match.get(), body)))));
    }

    private void handle(HttpServerExchange exchange, Match match, byte[] body) throws Exception {
        Caller caller = authenticate(exchange, match);
        if (caller.scope() == Scope.NONE && match.endpoint().scope() != Scope.NONE) {
            throw new ProblemException(authenticator.challenge(exchange, match.endpoint()));
        }
        if (caller.scope() != Scope.NONE) {
            AnonymousConnections.exempt(exchange);
        }
        Response response;
        try {
            checkScope(match.endpoint(), caller);
            checkParameters(exchange);
            if (!Uploads.isUpload(match.endpoint())) {
                checkMediaType(exchange);
            }
            response = respond(exchange, match, caller, body);
        } catch (ProblemException e) {
            // Replace the problem with one that explains how to log in.
            if (e.problem().code().equals("unauthorized") && caller.scope() == Scope.NONE) {
                throw new ProblemException(authenticator.challenge(exchange, match.endpoint()));
            }
            ProblemException refusal = authenticator
                    .rejection(exchange)
                    .filter(rejection -> e.problem().status() == 403 && caller.scope() != Scope.NONE)
                    .map(ProblemException::new)
                    .orElse(e);
            notifyListener(exchange, match, caller, body, "", refusal.problem());
            throw refusal;
        } catch (Exception e) {
            notifyListener(exchange, match, caller, body, "", Problem.internal("the request failed"));
            throw e;
        }
        // Notify before sending, so that a client cannot evade the audit by disconnecting.
        notifyListener(exchange, match, caller, body, subjectOf(response), problemOf(response));
        if (caller.scope() == Scope.NONE) {
            // Otherwise an anonymous client could queue up responses and block this thread by not reading.
            exchange.setPersistent(false);
        } else if (response instanceof Response.Detached || response instanceof Response.Streamed) {
            new AccessRevocationWatcher(
                            exchange, authenticator, match.endpoint().scope(), AccessRevocationWatcher.DEFAULT_INTERVAL)
                    .start();
        }
        send(exchange, response);
    }

    private Caller authenticate(HttpServerExchange exchange, Match match) {
        try {
            return authenticator.authenticate(exchange);
        } catch (ProblemException e) {
            Caller anonymous =
                    new Caller("", Scope.NONE, exchange.getSourceAddress().getHostString(), null);
            notifyListener(exchange, match, anonymous, new byte[0], "", e.problem());
            throw e;
        }
    }

    /** Returns the problem that a handler or another node returned instead of throwing it, or null if there is none. */
    private static @Nullable Problem problemOf(Response response) throws IOException {
        return response instanceof Response.Buffered buffered
                        && buffered.mediaType().startsWith(Problem.MEDIA_TYPE)
                ? ClusterJson.mapper().readValue(buffered.body(), Problem.class)
                : null;
    }

    private static String subjectOf(Response response) {
        return response instanceof Response.Buffered buffered
                ? Request.percentDecode(buffered.headers().getOrDefault(Response.SUBJECT, ""))
                : "";
    }

    private void notifyListener(
            HttpServerExchange exchange,
            Match match,
            Caller caller,
            byte[] body,
            String subject,
            @Nullable Problem problem) {
        boolean dryRun = match.endpoint().isMutating() && flag(exchange, "dryRun");
        if (!dryRun || caller.scope() == Scope.NONE) {
            String request = exchange.getRequestMethod() + " " + rawPath(exchange)
                    + (flag(exchange, "force") ? "?force=true" : "");
            listener.onRequestHandled(
                    caller, authenticator.clientName(exchange), match.endpoint(), request, body, subject, problem);
        }
    }

    private static boolean flag(HttpServerExchange exchange, String name) {
        return Choices.parseBoolean(query(exchange).getOrDefault(name, "")).orElse(false);
    }

    private Response respond(HttpServerExchange exchange, Match match, Caller caller, byte[] body) throws Exception {
        Map<String, String> query = query(exchange);
        Optional<NodeId> target = forwardingTarget(match);
        if (target.isPresent()) {
            return forward(target.get(), exchange, query, caller, body);
        }
        Request request = new Request(
                caller,
                match.parameters(),
                query,
                Optional.ofNullable(exchange.getRequestHeaders().getFirst(Headers.ACCEPT))
                        .orElse(""),
                Uploads.isUpload(match.endpoint()) ? Uploads.open(exchange, query) : new ByteArrayInputStream(body),
                task -> DisconnectDetector.start(exchange, task));
        return match.endpoint().handler().handle(request);
    }

    private static void checkScope(Endpoint endpoint, Caller caller) {
        if (caller.may(endpoint.scope())) {
            return;
        }
        throw new ProblemException(new Problem(
                403,
                "scope",
                "Insufficient scope",
                endpoint.scope() == Scope.READ && caller.hasOrdinaryAccount()
                        ? caller.name()
                                + " is not an administrator, and this route describes the whole cluster (needed: read)"
                        : caller.name() + " has the scope " + caller.scope().label() + " (needed: "
                                + (endpoint.scope() == Scope.ACCOUNT ? Scope.READ : endpoint.scope()).label() + ")",
                "Use an API token with that scope, or an administrator's database account."));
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
        String mediaType = exchange.getRequestHeaders().getFirst(Headers.CONTENT_TYPE);
        boolean hasBody = exchange.getRequestContentLength() > 0
                || exchange.getRequestHeaders().contains(Headers.TRANSFER_ENCODING);
        if (hasBody
                && !exchange.getRequestMethod().toString().equals("GET")
                && (mediaType == null || mediaType.startsWith("text/") || mediaType.contains("form"))) {
            throw new ProblemException(
                    Problem.badRequest("Content-Type: " + mediaType + " (expected: application/json)"));
        }
    }

    /** Returns the node to which the request must be forwarded, or empty if this node handles it. */
    private Optional<NodeId> forwardingTarget(Match match) {
        NodeId node = switch (match.endpoint().routing()) {
            case LOCAL, INTERNAL -> nodes.localId();
            case LEADER ->
                nodes.leader()
                        .orElseThrow(() -> new ProblemException(new Problem(
                                503,
                                "no-leader",
                                "The cluster has no leader",
                                "only the leader can handle this request")));
            case NODE -> resolveNode(Request.percentDecode(match.parameters().getOrDefault("node", "")));
        };
        return Optional.of(node).filter(other -> !other.equals(nodes.localId()));
    }

    private NodeId resolveNode(String name) {
        return nodes.findMember(name)
                .orElseThrow(() -> new ProblemException(new Problem(
                        404, "no-such-node", "Node " + name + " does not exist", "no member has this id or name")));
    }

    private Response forward(
            NodeId node, HttpServerExchange exchange, Map<String, String> query, Caller caller, byte[] body) {
        return Response.of(nodes.call(
                node,
                new ForwardedRequest(exchange.getRequestMethod().toString(), rawPath(exchange), query, caller, body)));
    }

    /**
     * Handles a request that another node has forwarded. The request always runs locally and is never forwarded again.
     * Blocks.
     *
     * @throws ProblemException if the request is rejected or the endpoint's handler throws it
     */
    public ForwardedResponse handle(ForwardedRequest request) throws Exception {
        Match match = endpoints
                .find(request.method(), request.path())
                .orElseThrow(() -> new ProblemException(Problem.notFound(request.path())));
        if (match.endpoint().routing() == Routing.LEADER
                && nodes.leader().filter(nodes.localId()::equals).isEmpty()) {
            throw new ProblemException(Problem.unavailable("the leader has changed; retry the request"));
        }
        checkScope(match.endpoint(), request.caller());
        Response response = match.endpoint()
                .handler()
                .handle(new Request(
                        request.caller(),
                        match.parameters(),
                        request.query(),
                        new ByteArrayInputStream(request.body())));
        if (response instanceof Response.Buffered buffered) {
            return buffered.toForwarded();
        }
        throw new IllegalStateException(request.path() + " cannot be forwarded");
    }

    /**
     * Handles a request of the program that embeds this node, and notifies the listener. Blocks. The endpoint must be
     * one that any node can handle.
     *
     * @throws ProblemException if the request is rejected
     */
    public ForwardedResponse handleEmbedded(ForwardedRequest request) throws Exception {
        Endpoint endpoint =
                endpoints.find(request.method(), request.path()).orElseThrow().endpoint();
        Problem problem = Problem.internal("the request failed");
        try {
            ForwardedResponse response = handle(request);
            problem = problemOf(Response.of(response));
            if (problem != null) {
                throw new ProblemException(problem);
            }
            return response;
        } catch (ProblemException e) {
            problem = e.problem();
            throw e;
        } finally {
            String line = request.method() + " " + request.path();
            listener.onRequestHandled(request.caller(), "Java API", endpoint, line, request.body(), "", problem);
        }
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
    private static String rawPath(HttpServerExchange exchange) {
        String uri = exchange.getRequestURI();
        return exchange.isHostIncludedInRequestURI() ? URI.create(uri).getRawPath() : uri;
    }

    private static void send(HttpServerExchange exchange, Response response) throws Exception {
        exchange.getResponseHeaders().put(Headers.CACHE_CONTROL, "no-store");
        if (response instanceof Response.Detached detached) {
            exchange.dispatch(new ErrorHandler(detached.handler()));
        } else if (response instanceof Response.Streamed streamed) {
            setStatusAndHeaders(
                    exchange,
                    streamed.headers().containsKey(Headers.CONTENT_RANGE_STRING) ? 206 : 200,
                    streamed.mediaType(),
                    streamed.headers());
            stream(exchange, streamed.body());
        } else if (response instanceof Response.Buffered buffered) {
            setStatusAndHeaders(exchange, buffered.status(), buffered.mediaType(), buffered.headers());
            exchange.setResponseContentLength(buffered.body().length);
            exchange.getOutputStream().write(buffered.body());
            exchange.getOutputStream().close();
        }
    }

    private static void setStatusAndHeaders(
            HttpServerExchange exchange, int status, String mediaType, Map<String, String> headers) {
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
        if (exchange.isHttp11() && !exchange.getResponseHeaders().contains(Headers.CONTENT_LENGTH)) {
            // After "Connection: close", the default would end the body by closing the connection, as a failure does.
            exchange.getResponseHeaders().put(Headers.TRANSFER_ENCODING, Headers.CHUNKED.toString());
        }
        try {
            body.writeTo(exchange.getOutputStream());
            exchange.getOutputStream().close();
        } catch (IOException | RuntimeException e) {
            if (!exchange.isResponseStarted()) {
                if (exchange.getOutputStream() instanceof UndertowOutputStream unsent) {
                    unsent.resetBuffer(); // Buffered bytes would corrupt the error response.
                }
                exchange.getResponseHeaders().remove(Headers.TRANSFER_ENCODING);
                exchange.getResponseHeaders().remove(Headers.CONTENT_DISPOSITION);
                throw e;
            }
            if (!exchange.isHttp11()) { // HTTP/1.0 has no chunks, so only a TCP reset can signal the failure.
                exchange.getConnection().setOption(Options.CLOSE_ABORT, true);
            }
            log.info("the response to {} was aborted: {}", exchange.getRequestPath(), FailureText.of(e));
            exchange.getConnection().close();
        }
    }

    /**
     * Observes each request that passes authentication, and each request with invalid credentials. Thread-safe; may
     * block briefly.
     */
    @FunctionalInterface
    public interface RequestListener {
        /**
         * Reports that a request was executed or rejected. This method runs before the response is sent.
         *
         * @param client the display name of the client program
         * @param request the method and path
         * @param body the request body; empty if there is none
         * @param subject the name in the header {@link Response#SUBJECT}; empty if there is none
         * @param problem the reason why the request failed, or null if it succeeded
         * @throws ProblemException to withhold the response
         */
        void onRequestHandled(
                Caller caller,
                String client,
                Endpoint endpoint,
                String request,
                byte[] body,
                String subject,
                @Nullable Problem problem);
    }
}
