package io.shareddb.log.raft;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.exception.CannotReplicateException;
import io.microraft.exception.NotLeaderException;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.RaftGroupMembersState;
import io.microraft.impl.state.RaftState;
import io.microraft.impl.task.ReplicateTask;
import io.microraft.impl.util.OrderedFuture;
import io.microraft.model.impl.groupop.DefaultUpdateRaftGroupMembersOpOrBuilder;
import io.shareddb.log.AppendException;
import io.shareddb.log.AppendException.Reason;
import io.shareddb.log.MemberChange;
import io.shareddb.log.Members;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates and appends membership changes. This class bypasses MicroRaft's own checks, which reject some valid changes
 * and allow some unsafe ones. Log thread only.
 */
final class MemberChanges {
    private static final Logger log = LoggerFactory.getLogger(MemberChanges.class);

    private final RaftNodeImpl node;
    private final List<CompletableFuture<Members>> pending = new ArrayList<>();

    MemberChanges(RaftNodeImpl node) {
        this.node = node;
    }

    /**
     * Appends a membership change.
     *
     * @param ready whether this node has delivered all entries committed before its leadership
     */
    void change(MemberChange change, boolean ready, CompletableFuture<Members> future) {
        RaftState state = node.state();
        Endpoint endpoint = new Endpoint(change.node());
        if (state.leaderState() == null) {
            future.completeExceptionally(new AppendException(Reason.NOT_LEADER, "this node is not the leader"));
            return;
        }
        Members before = members(state.effectiveGroupMembers());
        if (!ready
                || state.leadershipTransferState() != null
                || state.committedGroupMembers() != state.effectiveGroupMembers()
                || before.index() != change.expectedIndex()) {
            future.completeExceptionally(new AppendException(
                    Reason.OVERLOADED,
                    "cannot change members now: the membership is at entry " + before.index() + " (expected: "
                            + change.expectedIndex() + "), or another change or a switchover is in progress"));
            return;
        }
        Set<RaftEndpoint> all = new LinkedHashSet<>(state.members());
        Set<RaftEndpoint> voters = new LinkedHashSet<>(state.votingMembers());
        boolean valid = switch (change.kind()) {
            case ADD -> all.add(endpoint);
            case PROMOTE -> all.contains(endpoint) && voters.add(endpoint);
            case DEMOTE -> !endpoint.equals(node.getLocalEndpoint()) && voters.remove(endpoint);
            case REMOVE -> !endpoint.equals(node.getLocalEndpoint()) && all.remove(endpoint);
        };
        if (!valid) {
            future.completeExceptionally(new IllegalArgumentException("cannot " + change.kind() + " " + change.node()
                    + ": members are " + before.all() + ", voters " + before.voters() + ", the leader "
                    + node.getLocalEndpoint()));
            return;
        }
        voters.retainAll(all);
        pending.removeIf(CompletableFuture::isDone);
        pending.add(future);
        OrderedFuture<Object> replicated = new OrderedFuture<>();
        var _ = replicated.whenComplete((result, failure) -> {
            if (failure == null) {
                future.complete(members(node.state().committedGroupMembers()));
            } else if (failure instanceof CannotReplicateException || failure instanceof NotLeaderException) {
                future.completeExceptionally(new AppendException(Reason.OVERLOADED, "cannot change members now"));
            } else {
                future.completeExceptionally(new AppendException(
                        Reason.UNKNOWN, "leadership was lost before the change was committed; it may still commit"));
            }
        });
        new ReplicateTask(
                        node,
                        new DefaultUpdateRaftGroupMembersOpOrBuilder()
                                .setMode(mode(change.kind()))
                                .setEndpoint(endpoint)
                                .setMembers(all)
                                .setVotingMembers(voters)
                                .build(),
                        replicated)
                .run();
        log.info("{} changes members: {} {}", node.getLocalEndpoint(), change.kind(), change.node());
    }

    /** Fails the changes that are not committed yet, because MicroRaft no longer reports their outcome. */
    void stop() {
        for (CompletableFuture<Members> future : List.copyOf(pending)) {
            future.completeExceptionally(new AppendException(
                    Reason.CLOSED, "the Raft log was closed or its disk failed; the change may still commit"));
        }
    }

    private static MembershipChangeMode mode(MemberChange.Kind kind) {
        return switch (kind) {
            case ADD, DEMOTE -> MembershipChangeMode.ADD_LEARNER;
            case PROMOTE -> MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER;
            case REMOVE -> MembershipChangeMode.REMOVE_MEMBER;
        };
    }

    static Members members(RaftGroupMembersState state) {
        return new Members(
                state.getLogIndex(), Endpoint.ids(state.getMembers()), Endpoint.ids(state.getVotingMembers()));
    }
}
