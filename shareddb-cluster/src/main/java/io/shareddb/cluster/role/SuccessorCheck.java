package io.shareddb.cluster.role;

import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.peer.Takeover;
import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.log.NodeId;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks the possible successors of a leader whether their engines have applied every commit. Their periodic reports are
 * too old for that, because the last commit may be a schema change that takes minutes. Role thread only.
 */
final class SuccessorCheck {
    private final RoleDependencies dependencies;
    private final RoleExecutor executor;
    private @Nullable CompletionStage<Boolean> pending;

    SuccessorCheck(RoleDependencies dependencies, RoleExecutor executor) {
        this.dependencies = dependencies;
        this.executor = executor;
    }

    /**
     * Asks the nodes in order, and drops those from the head of the queue that have not caught up. Then runs
     * one of the callbacks, unless {@link #cancel} was called.
     */
    void dropLagging(Deque<NodeId> nodes, Runnable ifFound, Runnable ifNone) {
        if (nodes.isEmpty()) {
            ifNone.run();
            return;
        }
        CompletionStage<Boolean> answer = ask(nodes.getFirst());
        pending = answer;
        answer.thenAccept(confirmed -> executor.execute(() -> {
            if (!answer.equals(pending)) {
                return;
            }
            pending = null;
            if (confirmed) {
                ifFound.run();
            } else {
                nodes.removeFirst();
                dropLagging(nodes, ifFound, ifNone);
            }
        }));
    }

    private CompletionStage<Boolean> ask(NodeId node) {
        return voters(Optional.of(node))
                .filter(peer -> judge(peer) != Takeover.FAILED && judge(peer) != Takeover.UNREPLICATED)
                .findFirst()
                .map(peer -> dependencies
                        .appliedProbe()
                        .apply(
                                peer.member().clusterAddress(),
                                dependencies.history().committed().position().text())
                        .exceptionally(failure -> false))
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }

    void cancel() {
        pending = null;
    }

    boolean isPending() {
        return pending != null;
    }

    /** Returns whether {@code target}, or any other voter if it is empty, can be expected to catch up. */
    boolean isWorthWaiting(Optional<NodeId> target) {
        return voters(target).anyMatch(peer -> judge(peer).isWorthAwaiting());
    }

    /** Explains why {@code target}, or every other voter if it is empty, did not confirm the last commit. */
    String describe(Optional<NodeId> target) {
        return voters(target)
                .map(peer -> (judge(peer) == Takeover.READY ? Takeover.LAGGING : judge(peer))
                        .describe(peer.member().name()))
                .collect(Collectors.joining(", "));
    }

    private Takeover judge(PeerStatus peer) {
        Takeover reported = Takeover.of(peer);
        return dependencies.log().followersInSync().contains(peer.member().id())
                ? reported
                : reported.withoutReplication();
    }

    private Stream<PeerStatus> voters(Optional<NodeId> target) {
        List<NodeId> voters = dependencies.log().state().voters();
        return dependencies.peers().get().stream()
                .filter(peer -> peer.member().kind() == NodeKind.FULL
                        && voters.contains(peer.member().id()))
                .filter(peer -> target.map(peer.member().id()::equals).orElse(true));
    }
}
