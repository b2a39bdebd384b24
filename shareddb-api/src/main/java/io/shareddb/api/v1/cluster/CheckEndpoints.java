package io.shareddb.api.v1.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.api.admin.check.CheckCoordinator;
import io.shareddb.api.admin.check.CheckParticipant;
import io.shareddb.api.admin.check.CheckReport;
import io.shareddb.api.admin.check.SelfCheck;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.admin.remote.Peers;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.Endpoint.Routing;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The endpoints for the self-check. Thread-safe. */
public final class CheckEndpoints implements EndpointGroup {
    private static final String PATH = "/v1/check";
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(4);

    private final SelfCheck check;
    private final OperationEndpoints operations;
    private final NodeRequests nodes;
    private final BooleanSupplier repairsByDefault;

    public CheckEndpoints(
            SelfCheck check, OperationEndpoints operations, NodeRequests nodes, BooleanSupplier repairsByDefault) {
        this.check = check;
        this.repairsByDefault = repairsByDefault;
        this.operations = operations;
        this.nodes = nodes;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.post(PATH, Scope.OPERATE, this::start).routedTo(Routing.LEADER),
                Endpoint.get(PATH, Scope.ADMIN, this::latestReport),
                Endpoint.post(PATH + "/steps", Scope.ADMIN, this::executeStep).routedTo(Routing.INTERNAL));
    }

    private Response start(Request request) {
        JsonNode body = request.json();
        Optional<String> source =
                body.hasNonNull("source") ? Optional.of(body.get("source").asText()) : Optional.empty();
        boolean repair = body.hasNonNull("repair")
                ? body.get("repair").asBoolean()
                : source.isPresent() || repairsByDefault.getAsBoolean();
        if (source.isPresent() && !repair) {
            throw new ProblemException(Problem.badRequest("repair: false (expected: true or absent with a source)"));
        }
        SelfCheck.Plan plan = new SelfCheck.Plan(repair, source);
        String title = source.map(node -> "Self-check with repair from " + node).orElse("Self-check");
        return operations.previewOrStart(
                request, check.preview(plan), SelfCheck.KIND, title, null, progress -> check.run(plan, progress));
    }

    /** Returns the newest report of all reachable nodes. */
    private Response latestReport(Request request) throws IOException {
        List<CheckReport> reports = new ArrayList<>();
        check.lastReport().ifPresent(reports::add);
        if (!request.caller().equals(CheckCoordinator.COORDINATOR)) {
            reports.addAll(
                    Peers.broadcast(nodes, node -> ForwardedRequest.get(PATH, Map.of(), CheckCoordinator.COORDINATOR))
                            .within(PEER_TIMEOUT)
                            .collect(CheckReport.class, unreachable -> {}));
        }
        return Response.json(reports.stream()
                .max(Comparator.comparing(report -> Instant.parse(report.endedAt())))
                .orElseThrow(() -> new ProblemException(new Problem(
                        404,
                        "no-check",
                        "No self-check report exists",
                        "no reachable node has completed a self-check"))));
    }

    private Response executeStep(Request request) throws InterruptedException {

        return check.participant()
                .handle(request.body(CheckParticipant.Call.class))
                .map(json -> new Response.Buffered(200, "application/json", json, Map.of()))
                .orElseGet(Response::noContent);
    }
}
