package io.shareddb.node.member;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.OperationClient;
import io.shareddb.cluster.peer.OperationClient.JoinRequest;
import io.shareddb.cluster.peer.OperationClient.JoinResult;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.OperationService.DrainRequest;
import io.shareddb.cluster.peer.OperationService.RemoveRequest;
import io.shareddb.cluster.peer.OperationService.TransferRequest;
import io.shareddb.cluster.peer.OperationService.TransferResult;
import io.shareddb.log.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** Executes administrative requests on this node, or forwards them to the responsible node. Thread-safe. */
public final class Operations {
    private final Member localMember;
    private final ClusterMember member;
    private final OperationClient peers;

    public Operations(Member localMember, ClusterMember member, OperationClient peers) {
        this.localMember = localMember;
        this.member = member;
        this.peers = peers;
    }

    /** Transfers the leadership. Forwards the request if another node is the leader. */
    public CompletionStage<TransferResult> transfer(TransferRequest request) {
        return runOnLeader(() -> transferLocally(request), leader -> peers.transfer(leader.clusterAddress(), request));
    }

    /** Transfers the leadership without forwarding the request. Fails if another node is the leader. */
    public CompletionStage<TransferResult> transferLocally(TransferRequest request) {
        Optional<NodeId> targetId = Optional.empty();
        if (request.to() != null) {
            Optional<Member> target = findMember(request.to());
            if (target.isEmpty()) {
                return failWith(unknownNodeMessage(request.to()));
            }
            targetId = target.map(Member::id);
        }
        if (targetId.filter(localMember.id()::equals).isPresent()) {
            return CompletableFuture.completedFuture(new TransferResult(localMember.id()));
        }
        return member.role().transferLeadership(targetId, request.force()).thenApply(TransferResult::new);
    }

    /** Starts or stops draining a node. Forwards the request if it names another node. */
    public CompletionStage<DrainRequest> drain(DrainRequest request) {
        Optional<Member> target = findMember(request.node());
        if (target.isEmpty()) {
            return failWith(unknownNodeMessage(request.node()));
        }
        return target.get().id().equals(localMember.id())
                ? drainLocally(request)
                : peers.drain(target.get().clusterAddress(), request);
    }

    /** Starts or stops draining this node. Fails if the request names another node. */
    public CompletionStage<DrainRequest> drainLocally(DrainRequest request) {
        if (findMember(request.node())
                .filter(node -> node.id().equals(localMember.id()))
                .isEmpty()) {
            return failWith("this node is " + localMember.describe() + ", not " + request.node());
        }
        member.role().drain(request.on());
        return CompletableFuture.completedFuture(request);
    }

    /**
     * Removes a member. Forwards the request if another node is the leader. To remove itself, the leader first
     * transfers the leadership.
     */
    public CompletionStage<RemoveRequest> remove(RemoveRequest request) {
        return runOnLeader(() -> removeLocally(request), leader -> peers.remove(leader.clusterAddress(), request));
    }

    /** Removes a member on the leader. Fails if another node is the leader. */
    public CompletionStage<RemoveRequest> removeLocally(RemoveRequest request) {
        String replacing = request.replacing();
        if (replacing != null) {
            return member.membershipManager()
                    .replace(new NodeId(request.node()), replacing)
                    .thenApply(members -> request);
        }
        Optional<Member> target = findMember(request.node());
        if (target.isEmpty()) {
            return failWith(unknownNodeMessage(request.node()));
        }
        NodeId node = target.get().id();
        RemoveRequest requestById = new RemoveRequest(node.value(), request.force());
        return node.equals(localMember.id())
                ? member.role()
                        .transferLeadership(Optional.empty(), false)
                        .thenCompose(leader -> member.member(leader)
                                .map(newLeader -> peers.remove(newLeader.clusterAddress(), requestById))
                                .orElseGet(() -> failWith("the new leader's address is unknown: " + leader)))
                : member.role()
                        .prepareRemoval()
                        .thenCompose(synced -> member.membershipManager().remove(node, request.force()))
                        .thenApply(members -> request);
    }

    /** Adds a node to the cluster. Forwards the request, at most once, if another node is the leader. */
    public CompletionStage<JoinResult> join(JoinRequest request) {
        return request.forwarded()
                ? member.membershipManager().join(request)
                : runOnLeader(
                        () -> member.membershipManager().join(request),
                        leader -> peers.join(leader.clusterAddress(), request.asForwarded()));
    }

    private <T> CompletionStage<T> runOnLeader(
            Supplier<CompletionStage<T>> localAction, Function<Member, CompletionStage<T>> remoteAction) {
        Optional<NodeId> leader = member.role().view().leader();
        if (leader.isEmpty()) {
            return failWith("there is no leader now");
        }
        return leader.get().equals(localMember.id())
                ? localAction.get()
                : member.member(leader.get())
                        .map(remoteAction)
                        .orElseGet(() -> failWith("the leader's address is unknown: " + leader.get()));
    }

    private Optional<Member> findMember(String idOrName) {
        List<Member> matches = member.members().stream()
                .filter(node ->
                        node.id().value().equals(idOrName) || node.name().equals(idOrName))
                .toList();
        return matches.size() == 1 ? Optional.of(matches.get(0)) : Optional.empty();
    }

    private String unknownNodeMessage(String idOrName) {
        return "node: " + idOrName + " (expected: the id or the unique name of one of "
                + String.join(
                        ", ", member.members().stream().map(Member::describe).toList()) + ")";
    }

    private static <T> CompletionStage<T> failWith(String reason) {
        return CompletableFuture.failedFuture(new OperationException(reason));
    }
}
