package io.shareddb.api.v1.cluster;

import io.shareddb.api.admin.Preview;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.api.admin.operation.Operation;
import io.shareddb.api.admin.operation.OperationRegistry;
import io.shareddb.api.admin.operation.OperationRegistry.Task;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.admin.remote.Peers;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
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
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The endpoints for the long-running operations of all nodes. Thread-safe. */
public final class OperationEndpoints implements EndpointGroup {
    private static final int PEER_TIMEOUT_SECONDS = 4;

    private final OperationRegistry registry;
    private final ClusterMonitor monitor;
    private final NodeRequests nodes;

    public OperationEndpoints(OperationRegistry registry, ClusterMonitor monitor, NodeRequests nodes) {
        this.registry = registry;
        this.monitor = monitor;
        this.nodes = nodes;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("/v1/operations", Scope.READ, request -> Response.items(monitor.operations())),
                Endpoint.get(
                        "/v1/operations/{id}", Scope.READ, request -> applyOnOwner(request, "GET", registry::find)),
                Endpoint.delete(
                        "/v1/operations/{id}",
                        Scope.OPERATE,
                        request -> applyOnOwner(request, "DELETE", registry::cancel)));
    }

    /**
     * Starts a long-running operation on this node.
     *
     * @param node the affected node, or null if the operation affects the entire cluster
     * @return a 202 response with the operation
     */
    public Response start(Request request, String kind, String title, @Nullable String node, Task task) {
        return accepted(registry.start(
                new OperationRegistry.OperationRequest(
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
    public Optional<Response> findRetried(Request request, String kind, @Nullable String node) {
        Optional<Operation> existing = request.idempotencyKey()
                .flatMap(key -> monitor.operations().stream()
                        .filter(operation -> key.equals(operation.key())
                                && operation.by().equals(request.caller().name()))
                        .findFirst());
        if (existing.isPresent()
                && !(existing.get().kind().equals(kind)
                        && Objects.equals(existing.get().node(), node)
                        && request.fingerprint().equals(existing.get().requestHash()))) {
            throw new ProblemException(Problem.keyReused());
        }
        return existing.map(OperationEndpoints::accepted);
    }

    /**
     * Starts an operation that affects the entire cluster. A retried request gets the existing operation instead.
     */
    public Response startOnce(Request request, String kind, String title, Task task) {
        return findRetried(request, kind, null).orElseGet(() -> start(request, kind, title, null, task));
    }

    /** Returns {@code preview} for a dry run. Otherwise, starts the operation once if the preview allows it. */
    Response previewOrStart(
            Request request, Preview preview, String kind, String title, @Nullable String node, Task task) {
        if (request.dryRun()) {
            return Response.json(preview);
        }
        return findRetried(request, kind, node).orElseGet(() -> {
            preview.requireAllowed();
            return start(request, kind, title, node, task);
        });
    }

    static Response accepted(Operation operation) {
        return Response.json(202, Map.of("operation", operation));
    }

    /** Applies {@code localAction} if this node has the operation, and otherwise sends the request to all peers. */
    private Response applyOnOwner(Request request, String method, Function<String, Optional<Operation>> localAction)
            throws InterruptedException {
        String id = request.path("id");
        Optional<Operation> found = localAction.apply(id);
        if (found.isPresent()) {
            return Response.json(found.get());
        }
        if (!request.flag(ForwardedRequest.LOCAL_ONLY)) {
            ForwardedRequest forwarded = new ForwardedRequest(
                    method,
                    "/v1/operations/" + URLEncoder.encode(id, StandardCharsets.UTF_8),
                    Map.of(ForwardedRequest.LOCAL_ONLY, "true"),
                    request.caller(),
                    new byte[0]);
            Peers peers = Peers.broadcast(nodes, node -> forwarded);
            for (CompletableFuture<ForwardedResponse> future : peers.responses().values()) {
                Optional<ForwardedResponse> response = await(future);
                if (response.isPresent() && response.get().status() != 404) {
                    return Response.of(response.get());
                }
            }
            Optional<Operation> lastReported = monitor.operations().stream()
                    .filter(operation -> operation.id().equals(id))
                    .findFirst();
            if (lastReported.isPresent() && method.equals("GET")) {
                // The owning node is unreachable, so return the last reported state.
                return Response.json(lastReported.get());
            }
        }
        throw new ProblemException(new Problem(
                404,
                "no-such-operation",
                "Operation " + id + " does not exist",
                "no reachable node has a record of this operation"));
    }

    private static Optional<ForwardedResponse> await(CompletableFuture<ForwardedResponse> future)
            throws InterruptedException {
        try {
            return Optional.of(future.get(PEER_TIMEOUT_SECONDS, TimeUnit.SECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        }
    }
}
