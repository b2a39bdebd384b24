package io.shareddb.api.http.server;

import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.log.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A fake cluster with a single node, which is the leader. */
record SingleNodeRequests(NodeId localId) implements NodeRequests {
    @Override
    public Optional<NodeId> leader() {
        return Optional.of(localId);
    }

    @Override
    public Optional<NodeId> findMember(String node) {
        return Optional.of(localId).filter(id -> id.value().equals(node));
    }

    @Override
    public List<NodeId> peerIds() {
        return List.of();
    }

    @Override
    public CompletionStage<ForwardedResponse> send(NodeId node, ForwardedRequest request) {
        return CompletableFuture.failedFuture(new IllegalArgumentException(node + " (expected: " + localId + ")"));
    }
}
