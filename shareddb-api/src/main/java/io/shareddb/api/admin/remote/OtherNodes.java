package io.shareddb.api.admin.remote;

import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * One question to all other nodes, under way. One thread.
 *
 * <pre>{@code
 * OtherNodes others = OtherNodes.ask(nodes, node -> ForwardedRequest.get(…), Duration.ofSeconds(2));
 * …                                      // what this node has to say itself
 * others.answers();                      // those that came in time
 * }</pre>
 */
public final class OtherNodes {
    private final Map<NodeId, CompletableFuture<ForwardedResponse>> asked;

    private OtherNodes(Map<NodeId, CompletableFuture<ForwardedResponse>> asked) {
        this.asked = asked;
    }

    /** Sends each node its question; does not block. */
    public static OtherNodes ask(NodeRequests nodes, Function<NodeId, ForwardedRequest> question, Duration limit) {
        Map<NodeId, CompletableFuture<ForwardedResponse>> asked = new LinkedHashMap<>();
        for (NodeId node : nodes.others()) {
            asked.put(
                    node,
                    nodes.send(node, question.apply(node))
                            .toCompletableFuture()
                            .copy()
                            .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS));
        }
        return new OtherNodes(asked);
    }

    /** What each of them answered, empty for those that did not in time. Blocks until then. */
    public Map<NodeId, Optional<ForwardedResponse>> answers() {
        Map<NodeId, Optional<ForwardedResponse>> answers = new LinkedHashMap<>();
        asked.forEach((node, answer) -> answers.put(
                node,
                answer.handle((response, failure) -> Optional.ofNullable(failure == null ? response : null))
                        .join()));
        return answers;
    }
}
