package io.shareddb.api.admin.check;

import com.fasterxml.jackson.core.type.TypeReference;
import io.shareddb.api.admin.Caller;
import io.shareddb.api.admin.JsonBytes;
import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.Scope;
import io.shareddb.api.admin.monitor.NodeView;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.admin.remote.Peers;
import io.shareddb.cluster.member.ClusterJson;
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
public final class Round implements AutoCloseable {
    /**
     * The caller of the coordinator's requests. Its address is empty, so no request on the admin port can impersonate
     * it.
     */
    public static final Caller COORDINATOR = new Caller("cluster", Scope.ADMIN, "", null);

    private final String id = UUID.randomUUID().toString();
    private final Map<String, NodeId> members = new TreeMap<>();
    private final Map<NodeId, String> names = new LinkedHashMap<>(); // Has the same order as members.
    private final NodeRequests requests;
    private final Participant own;
    private int number;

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

    Round(List<NodeView> nodes, NodeRequests requests, Participant own) {
        nodes.forEach(node -> members.put(node.id(), new NodeId(node.memberId())));
        members.forEach((node, member) -> names.put(member, node));
        this.requests = requests;
        this.own = own;
    }

    /** Begins a consistent read at the same sequence number on all nodes, and returns that number. */
    long begin(String leader) throws NodeException, InterruptedException {
        TypeReference<Long> type = new TypeReference<>() {};
        long held = Collections.max(askAll(new Step.Hold(), type).values());
        long seq = ask(leader, new Step.BeginOnLeader(held), type);
        ask(node -> !node.equals(leader), new Step.BeginOnFollower(seq), type);
        return seq;
    }

    /** Runs {@code step} on all nodes, and returns the results by node. */
    <T> Map<String, T> askAll(Step step, TypeReference<T> type) throws NodeException, InterruptedException {
        return ask(node -> true, step, type);
    }

    <T> T ask(String node, Step step, TypeReference<T> type) throws NodeException, InterruptedException {
        return Objects.requireNonNull(ask(node::equals, step, type).get(node));
    }

    private <T> Map<String, T> ask(Predicate<String> asked, Step step, TypeReference<T> type)
            throws NodeException, InterruptedException {
        number++;
        Map<String, T> results = new TreeMap<>();
        Predicate<String> pending = asked.and(node -> !results.containsKey(node));
        while (members.keySet().stream().anyMatch(pending)) {
            for (var answer : send(node -> new Participant.Call(id, number, pending.test(node) ? step : null, 0))
                    .entrySet()) {
                try {
                    ForwardedResponse response = answer.getValue().get(); // Requests have their own timeout.
                    if (response.status() == 200) {
                        results.put(answer.getKey(), ClusterJson.mapper().readValue(response.body(), type));
                    } else if (response.status() != 204) {
                        throw new NodeException(
                                answer.getKey(), response.json().path("detail").asText());
                    }
                } catch (ExecutionException | IOException e) {
                    throw new NodeException(answer.getKey(), FailureText.of(e));
                }
            }
        }
        return results;
    }

    /** Sends one request to each node. The local node is called last, because that call blocks. */
    private Map<String, Future<ForwardedResponse>> send(Function<String, Participant.Call> calls)
            throws InterruptedException {
        Map<String, Future<ForwardedResponse>> answers = new LinkedHashMap<>();
        Peers.ask(requests, names.keySet(), member -> request(calls.apply(Objects.requireNonNull(names.get(member)))))
                .responses()
                .forEach((member, response) -> answers.put(Objects.requireNonNull(names.get(member)), response));
        for (String node : members.keySet()) {
            if (!answers.containsKey(node)) {
                answers.put(node, answerHere(calls.apply(node)));
            }
        }
        return answers;
    }

    /** Notifies the other nodes that DDL up to {@code seq} was checked. Does not wait for responses. */
    static void announceChecked(List<NodeView> nodes, NodeRequests requests, long seq) {
        List<NodeId> targets =
                nodes.stream().map(node -> new NodeId(node.memberId())).toList();
        Peers.ask(requests, targets, member -> request(new Participant.Call("", 0, null, seq)));
    }

    private static ForwardedRequest request(Participant.Call call) {
        return new ForwardedRequest("POST", "/v1/check/steps", Map.of(), COORDINATOR, JsonBytes.of(call));
    }

    private Future<ForwardedResponse> answerHere(Participant.Call call) throws InterruptedException {
        try {
            return CompletableFuture.completedFuture(own.answer(call)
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
            send(node -> new Participant.Call(id, Participant.END, null, 0));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
