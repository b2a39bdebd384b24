package io.shareddb.node.member;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.OperationException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** Holds a node's {@link ClusterMember}, or the reason why the node is not a member yet. Thread-safe. */
public final class CurrentMember implements Supplier<Optional<ClusterMember>> {
    private volatile Optional<ClusterMember> member = Optional.empty();
    private volatile String waitReason = "looking for its cluster";

    /** Returns the member, or empty until the node has joined its cluster. */
    @Override
    public Optional<ClusterMember> get() {
        return member;
    }

    public void set(ClusterMember joined) {
        member = Optional.of(joined);
    }

    /** Returns what the node is waiting for in order to become a member. */
    public String waitReason() {
        return waitReason;
    }

    public void setWaitReason(String reason) {
        waitReason = reason;
    }

    /** Returns the message for a request that needs a member. */
    public String notJoinedMessage() {
        return "this node is not a member yet: " + waitReason;
    }

    /** Runs {@code operation}. The result fails with an {@link OperationException} if the node is not a member yet. */
    public <T> CompletionStage<T> call(Function<ClusterMember, CompletionStage<T>> operation) {
        return member.map(operation)
                .orElseGet(() -> CompletableFuture.failedFuture(new OperationException(notJoinedMessage())));
    }

    /** Returns all members including this node, or an empty list before this node has joined. */
    public List<Member> members() {
        return member.map(ClusterMember::members).orElse(List.of());
    }
}
