package io.shareddb.api.v1.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.api.admin.backup.BackupFeature;
import io.shareddb.api.admin.backup.RestorePoint;
import io.shareddb.api.admin.backup.Restores;
import io.shareddb.api.admin.backup.store.StoredBackup;
import io.shareddb.api.admin.operation.OperationRegistry.Task;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.Endpoint.Routing;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.api.v1.cluster.OperationEndpoints;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.shareddb.engine.spi.Feature;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The endpoints for restores and branches. Thread-safe. */
public record RestoreEndpoints(BackupFeature feature, OperationEndpoints operations, Set<Feature> supported)
        implements EndpointGroup {
    /** The time to wait for a preview. It is shorter than the timeout of a forwarded request. */
    private static final int PREVIEW_TIMEOUT_SECONDS = 10;

    private static final long DEFAULT_BRANCH_SECONDS = 3600;
    private static final long MAX_BRANCH_SECONDS = Duration.ofDays(30).toSeconds();

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.post("/v1/restore", Scope.ADMIN, this::restoreToPoint).routedTo(Routing.LEADER),
                Endpoint.post("/v1/backups/{id}/restore", Scope.ADMIN, this::restoreBackup)
                        .routedTo(Routing.LEADER),
                Endpoint.get("/v1/previews/{id}", Scope.ADMIN, this::findPreview)
                        .routedTo(Routing.LEADER),
                Endpoint.get(
                        "/v1/branches",
                        Scope.ADMIN,
                        request -> Response.items(feature.branches().list())),
                Endpoint.post("/v1/branches", Scope.ADMIN, this::createBranch),
                Endpoint.delete("/v1/branches/{id}", Scope.ADMIN, this::deleteBranch));
    }

    private Response restoreToPoint(Request request) throws InterruptedException {
        JsonNode body = request.json();
        if (body.hasNonNull("toSeq") == body.hasNonNull("toTime")) {
            throw new ProblemException(Problem.badRequest("the request body must contain either toSeq or toTime"));
        }
        feature.requireRestoreSupport();
        boolean bySeq = body.hasNonNull("toSeq");
        String field = bySeq ? "toSeq" : "toTime";
        String target = body.path(field).asText();
        try {
            RestorePoint point = bySeq
                    ? feature.resolver().atSeq(target)
                    : feature.resolver().atTime(target);
            return restore(request, point, target, body.path("only"));
        } catch (ProblemException e) {
            throw inRequestField(field, e);
        }
    }

    /** Moves the resolver's objection to a time or a sequence number to the request's field {@code name}. */
    private static ProblemException inRequestField(String name, ProblemException refusal) {
        Problem.InvalidField field = refusal.problem().field();
        return field == null ? refusal : new ProblemException(refusal.problem().inField(name, field.expected()));
    }

    private Response restoreBackup(Request request) throws InterruptedException {
        feature.requireRestoreSupport();
        StoredBackup stored = feature.catalog().find(request.path("id"));
        return restore(
                request,
                feature.resolver().ofBackup(stored),
                stored.backup().id(),
                request.json().path("only"));
    }

    private Response restore(Request request, RestorePoint point, String target, JsonNode onlyField)
            throws InterruptedException {
        List<String> selection = onlyField.valueStream().map(JsonNode::asText).toList();
        if (!selection.isEmpty() && !supported.contains(Feature.PARTIAL_RESTORE)) {
            throw new ProblemException(Problem.notSupported("the restore of a single database or table"));
        }

        if (request.dryRun()) {
            return preview(request, point, selection);
        }
        String user = request.caller().name();
        Task task = feature.jobs().task(job -> feature.restores().restore(point, target, selection, user, job));
        return operations.startOnce(request, "restore", "Restore " + point.label(), task);
    }

    /**
     * Runs a preview as an operation. Returns the preview if it finishes in time, and otherwise the running operation.
     * The operation's result omits row values, because every caller can read operations.
     */
    private Response preview(Request request, RestorePoint point, List<String> selection) throws InterruptedException {
        CompletableFuture<Response> response = new CompletableFuture<>();
        Request withoutIdempotencyKey =
                new Request(request.caller(), Map.of(), Map.of(), InputStream.nullInputStream());
        Response started =
                operations.start(withoutIdempotencyKey, "preview", "Preview " + point.label(), null, progress -> {
                    try {
                        Restores.PreviewResponse preview = feature.jobs()
                                .run(
                                        Optional.of(progress),
                                        job -> feature.restores().preview(point, selection, job));
                        response.complete(Response.json(preview));
                        return preview.withoutExamples();
                    } catch (RuntimeException | InterruptedException e) {
                        response.completeExceptionally(e);
                        throw e;
                    }
                });
        try {
            return response.get(PREVIEW_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            return started;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ProblemException problem) {
                throw problem;
            }
            return started; // The operation reports any other failure.
        }
    }

    private Response findPreview(Request request) {
        String id = request.path("id");
        return Response.json(feature.restores()
                .findPreview(id)
                .orElseThrow(() -> new ProblemException(Problem.notFound("/v1/previews/" + id))));
    }

    private Response createBranch(Request request) throws InterruptedException {
        JsonNode body = request.json();
        long seconds = body.path("seconds").asLong(DEFAULT_BRANCH_SECONDS);
        if (seconds < 1 || seconds > MAX_BRANCH_SECONDS) {
            throw new ProblemException(
                    Problem.badRequest("seconds: " + seconds + " (expected: 1 to " + MAX_BRANCH_SECONDS + ")")
                            .inField("seconds", "a lifetime of at most 30 days"));
        }
        feature.backups().requireSupport();
        RestorePoint point;
        try {
            point = body.hasNonNull("at")
                    ? feature.resolver().resolve(body.path("at").asText())
                    : feature.resolver().latest();
        } catch (ProblemException e) {
            throw inRequestField("at", e);
        }
        feature.requireScratchProgram();
        if (request.dryRun()) {
            feature.branches().requireRoom();
            return Response.preview("A scratch engine will be loaded with the state of " + point.label() + ".");
        }
        Duration lifetime = Duration.ofSeconds(seconds);
        Task task = feature.jobs().task(job -> Map.of("id", feature.branches().create(point, lifetime, job)));
        return operations.startOnce(request, "branch", "Branch at " + point.label(), task);
    }

    private Response deleteBranch(Request request) {
        String id = request.path("id");
        if (feature.branches().list().stream().noneMatch(branch -> branch.id().equals(id))) {
            throw new ProblemException(new Problem(
                    404,
                    "no-such-branch",
                    "Branch " + id + " does not exist",
                    "the branch has expired or is on another node"));
        }
        if (request.dryRun()) {
            return Response.preview("The branch and its data will be deleted.");
        }
        feature.branches().delete(id);
        return Response.noContent();
    }
}
