package io.shareddb.api.admin.check;

import com.fasterxml.jackson.core.type.TypeReference;
import io.shareddb.api.admin.Json;
import io.shareddb.api.admin.monitor.NodeView;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.admin.remote.Peers;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The coordinator's side of one self-check session on several nodes. Not thread-safe; methods block. */
public final class CheckCoordinator implements AutoCloseable {
    /**
     * The caller of the coordinator's requests. Its address is empty, so no request on the admin port can impersonate
     * it.
     */
    public static final Caller COORDINATOR = new Caller("cluster", Scope.ADMIN, "", null);

    private final String id = UUID.randomUUID().toString();
    private final Map<String, NodeId> members = new TreeMap<>();
    private final Map<NodeId, String> names = new LinkedHashMap<>(); // Has the same order as members.
    private final NodeRequests requests;
    private final CheckParticipant localParticipant;
    private int stepNumber;

    /** Signals that a node failed to run a step. */
    static final class NodeException extends Exception {
        private static final long serialVersionUID = 1;

        private final String node;

        NodeException(String node, @Nullable String reason) {
            super(reason);
            this.node = node;
        }

        String node() {
            return node;
        }

        ProblemException asProblem() {
            return new ProblemException(Problem.unavailable(node + ": " + getMessage()));
        }
    }

    CheckCoordinator(List<NodeView> nodes, NodeRequests requests, CheckParticipant localParticipant) {
        nodes.forEach(node -> members.put(node.id(), new NodeId(node.memberId())));
        members.forEach((node, member) -> names.put(member, node));
        this.requests = requests;
        this.localParticipant = localParticipant;
    }

    /** Begins a consistent read at the same sequence number on all nodes, and returns that number. */
    long beginConsistentRead(String leader) throws NodeException, InterruptedException {
        TypeReference<Long> type = new TypeReference<>() {};
        long pausedSeq = Collections.max(runOnAll(new Step.Hold(), type).values());
        long seq = runOn(leader, new Step.BeginOnLeader(pausedSeq), type);
        runOn(node -> !node.equals(leader), new Step.BeginOnFollower(seq), type);
        return seq;
    }

    /** Runs {@code step} on all nodes, and returns the results by node. */
    <T> Map<String, T> runOnAll(Step step, TypeReference<T> type) throws NodeException, InterruptedException {
        return runOn(node -> true, step, type);
    }

    <T> T runOn(String node, Step step, TypeReference<T> type) throws NodeException, InterruptedException {
        return Objects.requireNonNull(runOn(node::equals, step, type).get(node));
    }

    private <T> Map<String, T> runOn(Predicate<String> selected, Step step, TypeReference<T> type)
            throws NodeException, InterruptedException {
        stepNumber++;
        Map<String, T> results = new TreeMap<>();
        Predicate<String> pending = selected.and(node -> !results.containsKey(node));
        while (members.keySet().stream().anyMatch(pending)) {
            for (var entry : send(node ->
                            new CheckParticipant.Call(id, stepNumber, pending.test(node) ? step : null, 0))
                    .entrySet()) {
                try {
                    ForwardedResponse response = entry.getValue().get(); // Requests have their own timeout.
                    if (response.status() == 200) {
                        results.put(entry.getKey(), ClusterJson.mapper().readValue(response.body(), type));
                    } else if (response.status() != 204) {
                        throw new NodeException(
                                entry.getKey(), response.json().path("detail").asText());
                    }
                } catch (ExecutionException | IOException e) {
                    throw new NodeException(entry.getKey(), FailureText.of(e));
                }
            }
        }
        return results;
    }

    /** Sends one request to each node. The local node is called last, because that call blocks. */
    private Map<String, Future<ForwardedResponse>> send(Function<String, CheckParticipant.Call> calls)
            throws InterruptedException {
        Map<String, Future<ForwardedResponse>> responses = new LinkedHashMap<>();
        Peers.send(requests, names.keySet(), member -> request(calls.apply(Objects.requireNonNull(names.get(member)))))
                .responses()
                .forEach((member, response) -> responses.put(Objects.requireNonNull(names.get(member)), response));
        for (String node : members.keySet()) {
            if (!responses.containsKey(node)) {
                responses.put(node, handleLocally(calls.apply(node)));
            }
        }
        return responses;
    }

    /** Notifies the other nodes that DDL up to {@code seq} was checked. Does not wait for responses. */
    static void announceChecked(List<NodeView> nodes, NodeRequests requests, long seq) {
        List<NodeId> targets =
                nodes.stream().map(node -> new NodeId(node.memberId())).toList();
        Peers.send(requests, targets, member -> request(new CheckParticipant.Call("", 0, null, seq)));
    }

    private static ForwardedRequest request(CheckParticipant.Call call) {
        return new ForwardedRequest("POST", "/v1/check/steps", Map.of(), COORDINATOR, Json.toBytes(call));
    }

    private Future<ForwardedResponse> handleLocally(CheckParticipant.Call call) throws InterruptedException {
        try {
            return CompletableFuture.completedFuture(localParticipant
                    .handle(call)
                    .map(json -> new ForwardedResponse(200, "application/json", json, Map.of()))
                    .orElseGet(() -> new ForwardedResponse(204, "", new byte[0], Map.of())));
        } catch (ProblemException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Closes the session on all nodes without waiting. A node that misses the request closes its session after a
     * timeout.
     */
    @Override
    public void close() {
        try {
            send(node -> new CheckParticipant.Call(id, CheckParticipant.CLOSE_SESSION, null, 0));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
