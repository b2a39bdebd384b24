package io.shareddb.api.v1.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.api.admin.Preview;
import io.shareddb.api.admin.cluster.ClusterChanges;
import io.shareddb.api.admin.cluster.ManagementService;
import io.shareddb.api.admin.cluster.Previews;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.api.admin.monitor.NodeView;
import io.shareddb.api.admin.operation.Task;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.api.http.endpoint.Routing;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The endpoints that show and change the cluster and its nodes. Thread-safe. */
public final class ClusterEndpoints implements EndpointGroup {
    private final ClusterMonitor monitor;
    private final OperationEndpoints operations;
    private final ClusterChanges changes;
    private final NodeComparison nodeComparison;

    public ClusterEndpoints(
            ManagementService service,
            ClusterMonitor monitor,
            OperationEndpoints operations,
            NodeComparison nodeComparison) {
        this.nodeComparison = nodeComparison;
        this.monitor = monitor;
        this.operations = operations;
        this.changes = new ClusterChanges(service, monitor);
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.of("GET", "/v1/cluster", Scope.READ, request -> Response.json(monitor.view())),
                Endpoint.of("POST", "/v1/cluster/switchover", Scope.OPERATE, this::switchover),
                Endpoint.of(
                        "GET",
                        "/v1/nodes",
                        Scope.READ,
                        request -> Response.json(Map.of("items", monitor.view().nodes()))),
                Endpoint.of("POST", "/v1/nodes", Scope.ADMIN, this::add),
                Endpoint.of("GET", "/v1/nodes/{node}", Scope.READ, nodeComparison::describeNode),
                Endpoint.of(
                                "GET",
                                "/v1/nodes/{node}/details",
                                Scope.READ,
                                request -> Response.json(nodeComparison.localDetails()))
                        .routedTo(Routing.INTERNAL),
                Endpoint.of("DELETE", "/v1/nodes/{node}", Scope.ADMIN, this::remove),
                Endpoint.of("POST", "/v1/nodes/{node}/drain", Scope.OPERATE, this::drain),
                Endpoint.of("POST", "/v1/nodes/{node}/resume", Scope.OPERATE, this::resume),
                Endpoint.of("POST", "/v1/nodes/{node}/reseed", Scope.OPERATE, this::reseed)
                        .routedTo(Routing.NODE));
    }

    @Override
    public String openApiName() {
        return "cluster";
    }

    private NodeView node(Request request) {
        return requireNode(request.path("node"));
    }

    private NodeView requireNode(String node) {
        return requireNode(monitor, node);
    }

    /**
     * Returns the node with the given id or member id.
     *
     * @throws ProblemException if there is no such node
     */
    static NodeView requireNode(ClusterMonitor monitor, String node) {
        return monitor.findNode(node)
                .orElseThrow(() -> new ProblemException(new Problem(
                        404,
                        "no-such-node",
                        "Node " + node + " does not exist",
                        "node: " + node + " (expected: one of "
                                + String.join(
                                        ", ",
                                        monitor.view().nodes().stream()
                                                .map(NodeView::id)
                                                .toList())
                                + ")")));
    }

    private Response previewOrStart(
            Request request, Preview preview, String kind, String title, @Nullable NodeView node, Task task) {
        if (request.dryRun()) {
            return Response.json(preview);
        }
        String nodeId = node == null ? null : node.id();
        return operations.findRetried(request, kind, nodeId).orElseGet(() -> {
            preview.requireAllowed();
            return operations.start(request, kind, title, nodeId, task);
        });
    }

    private Response switchover(Request request) {
        JsonNode body = request.json();
        Optional<NodeView> target = textField(body, "to").map(this::requireNode);
        boolean force = booleanField(body, "force");
        return previewOrStart(
                request,
                Previews.switchover(monitor.view(), target.orElse(null)),
                "switchover",
                target.map(node -> "Switch over to " + node.id()).orElse("Switch over"),
                target.orElse(null),
                progress -> changes.switchover(target.orElse(null), force, progress));
    }

    private Response add(Request request) throws Exception {
        String address = textField(request.json(), "address")
                .orElseThrow(() -> new ProblemException(Problem.badRequest(
                        "address: missing (expected: the node's host, or host:port with its cluster port)")));
        PeerReport report = changes.probe(address);
        return previewOrStart(
                request,
                Previews.add(monitor.view(), report),
                "add",
                "Add " + report.member().name(),
                null,
                progress -> changes.add(address, report.member(), progress));
    }

    private Response drain(Request request) {
        NodeView node = node(request);
        return previewOrStart(
                request,
                Previews.drain(monitor.view(), node),
                "drain",
                "Drain " + node.id(),
                node,
                progress -> changes.drain(node, progress));
    }

    private Response resume(Request request) throws Exception {
        NodeView node = node(request);
        if (request.dryRun()) {
            return Response.preview(node.id() + " will accept clients again and can become the leader.");
        }
        changes.resume(node);
        return Response.json(node(request));
    }

    private Response reseed(Request request) {
        NodeView node = node(request);
        String reason = request.caller().name() + " requested the reseed";
        return previewOrStart(
                request,
                Previews.reseed(monitor.view(), node),
                "reseed",
                "Reseed " + node.id(),
                node,
                progress -> changes.reseed(node, reason, progress));
    }

    private Response remove(Request request) {
        // An earlier attempt of this request may have removed the node.
        if (monitor.findNode(request.path("node")).isEmpty() && !request.dryRun()) {
            Optional<Response> repeated = operations.findRetried(request, "remove", request.path("node"));
            if (repeated.isPresent()) {
                return repeated.get();
            }
        }
        NodeView node = node(request);
        boolean force = request.flag("force");
        return previewOrStart(
                request,
                Previews.remove(monitor.view(), node, force),
                "remove",
                "Remove " + node.id(),
                node,
                progress -> changes.remove(node, force, progress));
    }

    static Optional<String> textField(JsonNode body, String field) {
        JsonNode value = body.path(field);
        if (!value.isMissingNode() && !value.isNull() && !value.isTextual()) {
            throw new ProblemException(Problem.badRequest(field + ": " + value + " (expected: a string)"));
        }
        return Optional.ofNullable(value.textValue()).filter(text -> !text.isEmpty());
    }

    static boolean booleanField(JsonNode body, String field) {
        JsonNode value = body.path(field);
        if (!value.isMissingNode() && !value.isNull() && !value.isBoolean()) {
            throw new ProblemException(Problem.badRequest(field + ": " + value + " (expected: true or false)"));
        }
        return value.asBoolean();
    }
}
