package io.shareddb.api.v1.cluster;

import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.Scope;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.api.admin.operation.Operation;
import io.shareddb.api.admin.operation.OperationRegistry;
import io.shareddb.api.admin.operation.Task;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.admin.remote.Peers;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The endpoints for the long-running operations of all nodes. Thread-safe. */
public final class OperationEndpoints implements EndpointGroup {
    private static final int ANSWER_SECONDS = 4;
    private static final String HERE = "here";

    private final OperationRegistry own;
    private final ClusterMonitor monitor;
    private final NodeRequests nodes;

    public OperationEndpoints(OperationRegistry own, ClusterMonitor monitor, NodeRequests nodes) {
        this.own = own;
        this.monitor = monitor;
        this.nodes = nodes;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.of(
                        "GET",
                        "/v1/operations",
                        Scope.READ,
                        request -> Response.json(Map.of("items", monitor.operations()))),
                Endpoint.of("GET", "/v1/operations/{id}", Scope.READ, request -> at(request, "GET", own::find)),
                Endpoint.of(
                        "DELETE", "/v1/operations/{id}", Scope.OPERATE, request -> at(request, "DELETE", own::cancel)));
    }

    @Override
    public String document() {
        return "operations";
    }

    /**
     * Starts a long-running operation on this node.
     *
     * @param node the affected node, or null if the operation affects the entire cluster
     * @return a 202 response with the operation
     */
    public Response start(Request request, String kind, String title, @Nullable String node, Task task) {
        return started(own.start(
                new OperationRegistry.Order(
                        kind,
                        title,
                        node,
                        request.caller().name(),
                        request.idempotencyKey(),
                        request.idempotencyKey()
                                .map(key -> request.fingerprint())
                                .orElse(null)),
                task));
    }

    /**
     * Returns a 202 response with the operation that any node has already started for the request's
     * {@code Idempotency-Key}, or empty if there is none.
     *
     * @throws ProblemException if the key was used for a different request
     */
    public Optional<Response> repeated(Request request, String kind, @Nullable String node) {
        Optional<Operation> before = request.idempotencyKey().flatMap(key -> monitor.operations().stream()
                .filter(known -> key.equals(known.key())
                        && known.by().equals(request.caller().name()))
                .findFirst());
        if (before.isPresent()
                && !(before.get().kind().equals(kind)
                        && Objects.equals(before.get().node(), node)
                        && request.fingerprint().equals(before.get().requestHash()))) {
            throw new ProblemException(Problem.keyReused());
        }
        return before.map(OperationEndpoints::started);
    }

    private static Response started(Operation operation) {
        return Response.json(202, Map.of("operation", operation));
    }

    /** An action on an operation of this node. The result is empty if this node does not have the operation. */
    private interface Here {
        Optional<Operation> apply(String id);
    }

    private Response at(Request request, String method, Here here) throws InterruptedException {
        String id = request.path("id");
        Optional<Operation> found = here.apply(id);
        if (found.isPresent()) {
            return Response.json(found.get());
        }
        if (!request.flag(HERE)) {
            ForwardedRequest forwarded = new ForwardedRequest(
                    method,
                    "/v1/operations/" + URLEncoder.encode(id, StandardCharsets.UTF_8),
                    Map.of(HERE, "true"),
                    request.caller(),
                    new byte[0]);
            Peers peers = Peers.askAll(nodes, node -> forwarded);
            for (CompletableFuture<ForwardedResponse> answer : peers.responses().values()) {
                Optional<ForwardedResponse> said = await(answer);
                if (said.isPresent() && said.get().status() != 404) {
                    return Response.of(said.get());
                }
            }
            Optional<Operation> heard = monitor.operations().stream()
                    .filter(operation -> operation.id().equals(id))
                    .findFirst();
            if (heard.isPresent() && method.equals("GET")) {
                return Response.json(heard.get()); // The owning node is unreachable, so return the last reported state.
            }
        }
        throw new ProblemException(new Problem(
                404,
                "no-such-operation",
                "Operation " + id + " does not exist",
                "no reachable node has a record of this operation"));
    }

    private static Optional<ForwardedResponse> await(CompletableFuture<ForwardedResponse> answer)
            throws InterruptedException {
        try {
            return Optional.of(answer.get(ANSWER_SECONDS, TimeUnit.SECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        }
    }
}
