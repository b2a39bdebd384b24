package io.shareddb.api.v1.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.shareddb.api.admin.Preview;
import io.shareddb.api.admin.cluster.ClusterChanges;
import io.shareddb.api.admin.cluster.ManagementService;
import io.shareddb.api.admin.cluster.NodeDetails;
import io.shareddb.api.admin.cluster.Previews;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.api.admin.monitor.NodeView;
import io.shareddb.api.admin.remote.Futures;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.Endpoint.Routing;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.cluster.member.RecoveryPlan;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.cluster.peer.Redundancy;
import io.shareddb.cluster.recovery.ReplicaPromotion;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.shareddb.log.NodeId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The endpoints that show and change the cluster and its nodes. Thread-safe. */
public final class ClusterEndpoints implements EndpointGroup {
    private final ManagementService service;
    private final ClusterMonitor monitor;
    private final OperationEndpoints operations;
    private final ClusterChanges changes;
    private final Supplier<NodeDetails> localDetails;
    private final NodeBroadcaster peers;

    /**
     * A variable of the node's engine.
     *
     * @param others a human-readable list of the differing values on other nodes; null if all nodes agree
     */
    record Variable(String name, String value, @Nullable String others) {}

    /** The verdict on the stop of a node. The OpenAPI document describes the fields. */
    record StopCheck(boolean safe, boolean permanent, String reason) {}

    /** The promotion from which the cluster results. The OpenAPI document describes the fields. */
    record Promoted(
            String formerCluster, String at, @Nullable String lastSeq, String lastCommitAt) {}

    public ClusterEndpoints(
            ManagementService service,
            ClusterMonitor monitor,
            OperationEndpoints operations,
            Supplier<NodeDetails> localDetails,
            NodeBroadcaster peers) {
        this.localDetails = localDetails;
        this.service = service;
        this.peers = peers;
        this.monitor = monitor;
        this.operations = operations;
        this.changes = new ClusterChanges(service, monitor);
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("/v1/cluster", Scope.READ, request -> Response.json(monitor.view())),
                Endpoint.post("/v1/cluster/switchover", Scope.OPERATE, this::switchover),
                Endpoint.post("/v1/cluster/promotion", Scope.ADMIN, this::promote),
                Endpoint.get("/v1/cluster/promotion", Scope.READ, request -> describePromotion()),
                Endpoint.get(
                        "/v1/nodes",
                        Scope.READ,
                        request -> Response.items(monitor.view().nodes())),
                Endpoint.post("/v1/nodes", Scope.ADMIN, this::add),
                Endpoint.get("/v1/nodes/{node}", Scope.READ, this::describeNode),
                Endpoint.get("/v1/nodes/{node}/details", Scope.READ, request -> Response.json(localDetails.get()))
                        .routedTo(Routing.INTERNAL),
                Endpoint.get("/v1/nodes/{node}/safe-to-stop", Scope.READ, this::checkStop),
                Endpoint.delete("/v1/nodes/{node}", Scope.ADMIN, this::remove),
                Endpoint.post("/v1/nodes/{node}/drain", Scope.OPERATE, this::drain),
                Endpoint.post("/v1/nodes/{node}/resume", Scope.OPERATE, this::resume),
                Endpoint.post("/v1/nodes/{node}/reseed", Scope.OPERATE, this::reseed)
                        .routedTo(Routing.NODE));
    }

    private NodeView node(Request request) {
        return requireNode(request.path("node"));
    }

    /** Returns the node with the given id or member id, or fails with status 404. */
    private NodeView requireNode(String node) {
        return monitor.findNode(node).orElseThrow(() -> {
            List<String> known =
                    monitor.view().nodes().stream().map(NodeView::id).toList();
            String detail = "node: " + node + " (expected: one of " + String.join(", ", known) + ")";
            return new ProblemException(new Problem(404, "no-such-node", "Node " + node + " does not exist", detail));
        });
    }

    private Response switchover(Request request) {
        JsonNode body = request.json();
        Optional<NodeView> target = textField(body, "to").map(this::requireNode);
        boolean force = body.path("force").asBoolean();
        return operations.previewOrStart(
                request,
                Previews.switchover(monitor.view(), target.orElse(null)),
                "switchover",
                target.map(node -> "Switch over to " + node.id()).orElse("Switch over"),
                target.map(NodeView::id).orElse(null),
                progress -> changes.switchover(target.orElse(null), force, progress));
    }

    private Response promote(Request request) {
        Preview preview;
        try {
            ReplicaPromotion promotion = service.promotions().plan();
            Optional<String> archiveObstacle = request.flag("ignoreArchive")
                    ? Optional.empty()
                    : service.promotions().checkArchive(promotion.plan());
            preview = Previews.promote(promotion, request.flag("force"), archiveObstacle);
            if (preview.allowed() && !request.dryRun()) {
                Futures.await(service.promotions().start(promotion.plan()));
            }
        } catch (OperationException e) {
            preview = new Preview.Builder().error(e.getMessage() + ".").build();
        }
        if (!request.dryRun()) {
            preview.requireAllowed();
        }
        return Response.json(preview);
    }

    private Response describePromotion() {
        RecoveryPlan plan = service.promotions()
                .completed()
                .orElseThrow(() -> new ProblemException(new Problem(
                        404, "not-promoted", "This node was not promoted", "ask a node that was a replica")));
        RecoveryPlan.Fork fork = Objects.requireNonNull(plan.fork());
        return Response.json(new Promoted(
                plan.former(),
                plan.at(),
                fork.lastSeq() == null ? null : fork.lastSeq().toString(),
                Instant.ofEpochMilli(fork.lastCommitMillis()).toString()));
    }

    private Response add(Request request) throws Exception {
        String address = textField(request.json(), "address")
                .orElseThrow(() -> new ProblemException(Problem.badRequest(
                        "address: missing (expected: the node's host, or host:port with its cluster port)")));
        PeerReport report = changes.probe(address);
        return operations.previewOrStart(
                request,
                Previews.add(monitor.view(), report),
                "add",
                "Add " + report.member().name(),
                null,
                progress -> changes.add(address, report.member(), progress));
    }

    private Response checkStop(Request request) {
        if (service.logMembers().isEmpty()) { // A starting node may not know the other nodes yet.
            return Response.json(new StopCheck(false, false, service.member().name() + " is still starting"));
        }
        NodeView node = node(request);
        NodeId id = new NodeId(node.memberId());
        Redundancy cluster = service.redundancy();
        Optional<String> obstacle = cluster.findStopObstacle(id);
        if (obstacle.isEmpty() && !cluster.canSpare(id)) {
            String lack = cluster.hasSuccessor(id) ? "the cluster has only two voters" : "no other node can lead";
            return Response.json(new StopCheck(false, true, "writes stop without " + node.id() + ", because " + lack));
        }
        return Response.json(new StopCheck(obstacle.isEmpty(), false, obstacle.orElse("")));
    }

    private Response drain(Request request) {
        NodeView node = node(request);
        return operations.previewOrStart(
                request,
                Previews.drain(monitor.view(), node),
                "drain",
                "Drain " + node.id(),
                node.id(),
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
        return operations.previewOrStart(
                request,
                Previews.reseed(monitor.view(), node),
                "reseed",
                "Reseed " + node.id(),
                node.id(),
                progress -> changes.reseed(node, reason, progress));
    }

    private Response remove(Request request) {
        // An earlier attempt of this request may have removed the node.
        if (monitor.findNode(request.path("node")).isEmpty() && !request.dryRun()) {
            Optional<Response> retried = operations.findRetried(request, "remove", request.path("node"));
            if (retried.isPresent()) {
                return retried.get();
            }
        }
        NodeView node = node(request);
        boolean force = request.flag("force");
        return operations.previewOrStart(
                request,
                Previews.remove(monitor.view(), node, force),
                "remove",
                "Remove " + node.id(),
                node.id(),
                progress -> changes.remove(node, force, progress));
    }

    /** Returns a string field, or empty if it is absent or empty. The OpenAPI contract has verified its type. */
    private static Optional<String> textField(JsonNode body, String field) {
        return Optional.ofNullable(body.path(field).textValue()).filter(text -> !text.isEmpty());
    }

    /** Describes one node, and compares its engine variables with those of the other nodes. */
    private Response describeNode(Request request) throws InterruptedException {
        NodeView node = node(request);
        NodeBroadcaster.Responses responses = peers.broadcast(other -> "/v1/nodes/" + other + "/details", request);
        Map<String, NodeDetails> details = new TreeMap<>();
        responses.bodies().forEach((name, body) -> details.put(name, NodeDetails.fromJson(body)));
        details.put(monitor.name(monitor.localMember().id()), localDetails.get());
        NodeDetails target = details.remove(node.id());
        ObjectNode result = ClusterJson.mapper().valueToTree(node);
        result.set("stages", ClusterJson.mapper().valueToTree(target == null ? List.of() : target.stages()));
        result.set(
                "settings",
                ClusterJson.mapper().valueToTree(target == null ? List.of() : compareVariables(target, details)));
        result.set("missing", ClusterJson.mapper().valueToTree(responses.missing()));
        return Response.json(result);
    }

    private static List<Variable> compareVariables(NodeDetails target, Map<String, NodeDetails> others) {
        List<Variable> variables = new ArrayList<>();
        target.variables().forEach((name, value) -> {
            List<String> different = new ArrayList<>();
            others.forEach((node, details) -> {
                String other = details.variables().get(name);
                if (other != null && !other.equals(value)) {
                    different.add(other + " on " + node);
                }
            });
            variables.add(new Variable(name, value, different.isEmpty() ? null : String.join(", ", different)));
        });
        return variables;
    }
}
