package io.shareddb.node.admin;

import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.peer.HttpPeerClient;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.PeerException;
import io.shareddb.log.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Forwards management API requests to other members of the cluster. Thread-safe.
 *
 * @param localId this node's ID
 * @param currentLeader supplies the leader, or empty while it is unknown
 * @param members supplies all members including this node, or an empty list before this node has joined
 * @param client sends the requests
 */
public record PeerRequests(
        NodeId localId, Supplier<Optional<NodeId>> currentLeader, Supplier<List<Member>> members, HttpPeerClient client)
        implements NodeRequests {
    @Override
    public Optional<NodeId> leader() {
        return currentLeader.get();
    }

    @Override
    public Optional<NodeId> findMember(String node) {
        return members.get().stream()
                .filter(member ->
                        member.id().value().equals(node) || member.name().equals(node))
                .map(Member::id)
                .findFirst();
    }

    @Override
    public List<NodeId> peerIds() {
        return members.get().stream()
                .map(Member::id)
                .filter(id -> !id.equals(localId))
                .toList();
    }

    @Override
    public CompletionStage<ForwardedResponse> send(NodeId node, ForwardedRequest request) {
        return members.get().stream()
                .filter(member -> member.id().equals(node))
                .findFirst()
                .map(member -> client.forward(member.clusterAddress(), request))
                .orElseGet(() -> CompletableFuture.failedFuture(
                        new PeerException(PeerException.Reason.UNREACHABLE, node + " is no longer a member")));
    }
}
