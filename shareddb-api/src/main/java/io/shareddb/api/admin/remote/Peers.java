package io.shareddb.api.admin.remote;

import com.fasterxml.jackson.databind.JavaType;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.log.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Concurrent requests to other nodes. The factory methods send them without blocking, so the caller can do its local
 * work before it waits. Responses are listed in the order of the nodes. Thread-safe.
 *
 * <pre>{@code
 * Peers peers = Peers.broadcast(nodes, node -> ForwardedRequest.get(path, query, caller)).within(timeout);
 * List<Part> parts = peers.collect(Part.class, missing::add);
 * }</pre>
 */
public final class Peers {
    private final Map<NodeId, CompletableFuture<ForwardedResponse>> responses;

    private Peers(Map<NodeId, CompletableFuture<ForwardedResponse>> responses) {
        this.responses = Collections.unmodifiableMap(responses);
    }

    /** Sends a request to every member except this node. Only the transport's timeout applies. */
    public static Peers broadcast(NodeRequests nodes, Function<NodeId, ForwardedRequest> request) {
        return send(nodes, nodes.peerIds(), request);
    }

    /** Sends a request to each of {@code targets} except this node. Only the transport's timeout applies. */
    public static Peers send(
            NodeRequests nodes, Collection<NodeId> targets, Function<NodeId, ForwardedRequest> request) {
        Map<NodeId, CompletableFuture<ForwardedResponse>> responses = new LinkedHashMap<>();
        for (NodeId node : targets) {
            if (!node.equals(nodes.localId())) {
                responses.put(node, nodes.send(node, request.apply(node)).toCompletableFuture());
            }
        }
        return new Peers(responses);
    }

    /** Returns the same requests with one deadline, counted from now. A late request is not cancelled. */
    public Peers within(Duration timeout) {
        Map<NodeId, CompletableFuture<ForwardedResponse>> limited = new LinkedHashMap<>();
        responses.forEach((node, response) ->
                limited.put(node, response.copy().orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)));
        return new Peers(limited);
    }

    /** Returns the pending responses, for callers that report failures, stop early or wait interruptibly. */
    public Map<NodeId, CompletableFuture<ForwardedResponse>> responses() {
        return responses;
    }

    /** Waits uninterruptibly for all responses. A value is empty if its node was unreachable or late. */
    public Map<NodeId, Optional<ForwardedResponse>> awaitAll() {
        Map<NodeId, Optional<ForwardedResponse>> received = new LinkedHashMap<>();
        responses.forEach((node, response) -> received.put(
                node,
                response.thenApply(Optional::ofNullable)
                        .exceptionally(failure -> Optional.empty())
                        .join()));
        return received;
    }

    /**
     * Waits like {@link #awaitAll}, and parses the JSON of every response with status 200.
     *
     * @param missing receives each node that was unreachable, late, or responded with another status
     * @throws IOException if a body is not a {@code type}
     */
    public <T> List<T> collect(Class<T> type, Consumer<NodeId> missing) throws IOException {
        return collect(ClusterJson.mapper().constructType(type), missing);
    }

    /** Works like {@link #collect(Class, Consumer)}, for a generic type. */
    public <T> List<T> collect(JavaType type, Consumer<NodeId> missing) throws IOException {
        List<T> bodies = new ArrayList<>();
        for (Map.Entry<NodeId, Optional<ForwardedResponse>> entry : awaitAll().entrySet()) {
            Optional<ForwardedResponse> success = entry.getValue().filter(response -> response.status() == 200);
            if (success.isPresent()) {
                bodies.add(ClusterJson.mapper().readValue(success.get().body(), type));
            } else {
                missing.accept(entry.getKey());
            }
        }
        return bodies;
    }
}
