package io.shareddb.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.api.admin.Json;
import io.shareddb.api.admin.operation.Operation;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Starts operations through the node's management API, and waits for their results. Thread-safe; methods block. */
record NodeOperations(Api api) {
    private static final Caller APPLICATION = new Caller("application", Scope.OPERATE, "127.0.0.1", null);
    private static final long POLL_MILLIS = 50;

    /** The node's management API, which throws a {@link ProblemException} for a refused request. */
    @FunctionalInterface
    interface Api {
        ForwardedResponse handle(ForwardedRequest request) throws Exception;
    }

    /** Returns the name of the new leader. An empty {@code target} lets the leader choose. */
    String switchover(String target, Duration timeout)
            throws OperationFailedException, InterruptedException, TimeoutException {
        return run("/v1/cluster/switchover", Map.of("to", target), timeout)
                .path("leader")
                .asText();
    }

    BackupInfo backUp(String name, Duration timeout)
            throws OperationFailedException, InterruptedException, TimeoutException {
        JsonNode backup = run("/v1/backups", Map.of("name", name), timeout);
        return new BackupInfo(
                backup.path("id").asText(),
                backup.path("name").asText(),
                Instant.parse(backup.path("at").asText()),
                backup.path("seq").asLong(),
                backup.path("bytes").asLong(),
                backup.path("locations").valueStream().map(JsonNode::asText).toList());
    }

    private JsonNode run(String path, Map<String, String> body, Duration timeout)
            throws OperationFailedException, InterruptedException, TimeoutException {
        long startNanos = System.nanoTime();
        Operation operation = call(new ForwardedRequest("POST", path, Map.of(), APPLICATION, Json.toBytes(body)));
        while (operation.running()) {
            if (Duration.ofNanos(System.nanoTime() - startNanos).compareTo(timeout) > 0) {
                throw new TimeoutException(operation.title() + " has not ended within " + timeout.toMillis()
                        + "ms, and continues as operation " + operation.id() + ": " + operation.phase());
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            operation = call(ForwardedRequest.get("/v1/operations/" + operation.id(), Map.of(), APPLICATION));
        }
        if (!operation.state().equals(Operation.DONE)) {
            throw failure(new ProblemException(Objects.requireNonNullElse(
                    operation.problem(), Problem.conflict(operation.title() + " was cancelled"))));
        }
        return Objects.requireNonNull(operation.result());
    }

    private Operation call(ForwardedRequest request) throws OperationFailedException, InterruptedException {
        try {
            JsonNode response = api.handle(request).json();
            return ClusterJson.mapper()
                    .treeToValue(response.has("operation") ? response.get("operation") : response, Operation.class);
        } catch (ProblemException e) {
            throw failure(e);
        } catch (InterruptedException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw failure(e);
        }
    }

    private static OperationFailedException failure(Exception cause) {
        Problem problem = ProblemException.findIn(cause)
                .map(ProblemException::problem)
                .orElseGet(() -> Problem.internal(cause.toString()));
        String remedy = problem.remedy() == null ? "" : " (" + problem.remedy() + ")";
        return new OperationFailedException(problem.code(), problem.detail() + remedy, cause);
    }
}
