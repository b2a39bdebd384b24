package io.shareddb.api.v1.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.api.admin.cluster.RestartOperation;
import io.shareddb.api.admin.cluster.RestartPreview;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.api.admin.operation.OperationRegistry;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.RestartPlan;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.restart.RollingRestart;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import java.util.List;

/** The endpoint that starts a rolling restart of the engines. Any node can accept the request. Thread-safe. */
public final class RestartEndpoints implements EndpointGroup {
    private final RestartOperation operation;
    private final ClusterMonitor monitor;
    private final OperationRegistry registry;
    private final OperationEndpoints operations;

    /** Creates the endpoint, and shares {@code operation} with {@code registry}. */
    public RestartEndpoints(
            RestartOperation operation,
            ClusterMonitor monitor,
            OperationRegistry registry,
            OperationEndpoints operations) {
        this.operation = operation;
        this.monitor = monitor;
        this.registry = registry;
        this.operations = operations;
        registry.share(operation);
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.post("/v1/cluster/restart", Scope.OPERATE, this::restart));
    }

    private Response restart(Request request) {
        JsonNode body = request.json();
        RestartPreview checks = RestartPreview.of(
                operation.state().redundancy(), body.path("pending").asBoolean(), monitor.operations());
        if (request.dryRun()) {
            return Response.json(checks.preview());
        }
        return operations.findRetried(request, RestartOperation.KIND, null).orElseGet(() -> {
            checks.preview().requireAllowed();
            RestartPlan plan = start(request, body.path("force").asBoolean(), checks.nodes());
            return OperationEndpoints.accepted(operation.describe(plan));
        });
    }

    private RestartPlan start(Request request, boolean force, List<Member> nodes) {
        RollingRestart restart = operation
                .restart()
                .get()
                .orElseThrow(() -> new ProblemException(Problem.unavailable("this node has not joined its cluster")));
        try {
            return restart.start(
                    new RestartPlan.Request(
                            registry.newId(),
                            request.caller().name(),
                            request.idempotencyKey().orElse(null),
                            request.idempotencyKey()
                                    .map(_ -> request.fingerprint())
                                    .orElse(null),
                            monitor.clock().instant().toString(),
                            force),
                    nodes.stream().map(Member::id).toList());
        } catch (OperationException e) {
            throw new ProblemException(Problem.conflict(String.valueOf(e.getMessage())));
        }
    }
}
