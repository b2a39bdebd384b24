package io.shareddb.node.member;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.DrainRequest;
import io.shareddb.cluster.peer.JoinRequest;
import io.shareddb.cluster.peer.JoinResult;
import io.shareddb.cluster.peer.OperationClient;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.RemoveRequest;
import io.shareddb.cluster.peer.TransferRequest;
import io.shareddb.cluster.peer.TransferResult;
import io.shareddb.log.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** Executes administrative requests on this node, or forwards them to the responsible node. Thread-safe. */
public final class Operations {
    private final Member own;
    private final ClusterMember member;
    private final OperationClient peers;

    public Operations(Member own, ClusterMember member, OperationClient peers) {
        this.own = own;
        this.member = member;
        this.peers = peers;
    }

    /** Transfers the leadership. Forwards the request if another node is the leader. */
    public CompletionStage<TransferResult> transfer(TransferRequest request) {
        return atLeader(() -> transferHere(request), leader -> peers.transfer(leader.api(), request));
    }

    /** Transfers the leadership without forwarding the request. Fails if another node is the leader. */
    public CompletionStage<TransferResult> transferHere(TransferRequest request) {
        Optional<NodeId> to = Optional.empty();
        if (request.to() != null) {
            Optional<Member> named = named(request.to());
            if (named.isEmpty()) {
                return refused(unknown(request.to()));
            }
            to = named.map(Member::id);
        }
        if (to.filter(own.id()::equals).isPresent()) {
            return CompletableFuture.completedFuture(new TransferResult(own.id()));
        }
        return member.role().handOver(to, request.force()).thenApply(TransferResult::new);
    }

    /** Starts or stops draining a node. Forwards the request if it names another node. */
    public CompletionStage<DrainRequest> drain(DrainRequest request) {
        Optional<Member> named = named(request.node());
        if (named.isEmpty()) {
            return refused(unknown(request.node()));
        }
        return named.get().id().equals(own.id())
                ? drainHere(request)
                : peers.drain(named.get().api(), request);
    }

    /** Starts or stops draining this node. Fails if the request names another node. */
    public CompletionStage<DrainRequest> drainHere(DrainRequest request) {
        if (named(request.node()).filter(node -> node.id().equals(own.id())).isEmpty()) {
            return refused("this node is " + own.describe() + ", not " + request.node());
        }
        member.role().drain(request.on());
        return CompletableFuture.completedFuture(request);
    }

    /**
     * Removes a member. Forwards the request if another node is the leader. To remove itself, the leader first
     * transfers the leadership.
     */
    public CompletionStage<RemoveRequest> remove(RemoveRequest request) {
        return atLeader(() -> removeHere(request), leader -> peers.remove(leader.api(), request));
    }

    /** Removes a member on the leader. Fails if another node is the leader. */
    public CompletionStage<RemoveRequest> removeHere(RemoveRequest request) {
        String replacing = request.replacing();
        if (replacing != null) {
            return member.keeper()
                    .replace(new NodeId(request.node()), replacing)
                    .thenApply(members -> request);
        }
        Optional<Member> named = named(request.node());
        if (named.isEmpty()) {
            return refused(unknown(request.node()));
        }
        NodeId node = named.get().id();
        RemoveRequest exact = new RemoveRequest(node.value(), request.force());
        return node.equals(own.id())
                ? member.role().handOver(Optional.empty(), false).thenCompose(leader -> member.member(leader)
                        .map(next -> peers.remove(next.api(), exact))
                        .orElseGet(() -> refused("the new leader's address is unknown: " + leader)))
                : member.role()
                        .prepareRemoval()
                        .thenCompose(synced -> member.keeper().remove(node, request.force()))
                        .thenApply(members -> request);
    }

    /** Adds a node to the cluster. Forwards the request, at most once, if another node is the leader. */
    public CompletionStage<JoinResult> join(JoinRequest request) {
        return request.forwarded()
                ? member.keeper().join(request)
                : atLeader(() -> member.keeper().join(request), leader -> peers.join(leader.api(), request.passedOn()));
    }

    private <T> CompletionStage<T> atLeader(
            Supplier<CompletionStage<T>> here, Function<Member, CompletionStage<T>> elsewhere) {
        Optional<NodeId> leader = member.role().view().leader();
        if (leader.isEmpty()) {
            return refused("there is no leader now");
        }
        return leader.get().equals(own.id())
                ? here.get()
                : member.member(leader.get())
                        .map(elsewhere)
                        .orElseGet(() -> refused("the leader's address is unknown: " + leader.get()));
    }

    private Optional<Member> named(String text) {
        List<Member> found = member.members().stream()
                .filter(node -> node.id().value().equals(text) || node.name().equals(text))
                .toList();
        return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
    }

    private String unknown(String text) {
        return "node: " + text + " (expected: the id or the unique name of one of "
                + String.join(
                        ", ", member.members().stream().map(Member::describe).toList()) + ")";
    }

    private static <T> CompletionStage<T> refused(String why) {
        return CompletableFuture.failedFuture(new OperationException(why));
    }
}
