package io.shareddb.log.raft;

import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.FollowerState;
import io.microraft.impl.state.LeaderState;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.RaftMessage;
import java.util.function.Consumer;

/**
 * Filters and corrects the followers' append responses on the leader before MicroRaft handles them. Log thread only.
 */
final class FollowerAnswers {
    private final RaftNodeImpl node;
    private final MessageCodec codec;
    private final Consumer<RaftMessage> library;

    /**
     * Creates the filter.
     *
     * @param library passes a message to MicroRaft synchronously
     */
    FollowerAnswers(RaftNodeImpl node, MessageCodec codec, Consumer<RaftMessage> library) {
        this.node = node;
        this.codec = codec;
        this.library = library;
    }

    /**
     * Returns whether a response is from an earlier term. A term has only one leadership, so a response from the
     * current term always belongs to the current leadership.
     */
    private boolean isStale(RaftMessage answer) {
        return answer.getTerm() < node.state().term();
    }

    void success(AppendEntriesSuccessResponse response) {
        if (isStale(response)) {
            return;
        }
        library.accept(response);
        LeaderState leaderState = node.state().leaderState();
        FollowerState follower = leaderState == null ? null : leaderState.getFollowerStateOrNull(response.getSender());
        if (follower != null
                && !follower.isRequestBackoffSet()
                && follower.matchIndex() > 0
                && follower.nextIndex() <= node.state().log().lastLogOrSnapshotIndex()) {
            node.sendAppendEntriesRequest(response.getSender());
        }
    }

    /**
     * Handles a response from a follower whose log ends at {@code lastIndex} or conflicts. MicroRaft moves back only
     * one entry per failure response, so this method passes it as many responses as needed. Only the last one carries
     * the flow control number, so that MicroRaft sends nothing before it.
     */
    void mismatch(AppendEntriesFailureResponse response, long lastIndex) {
        LeaderState leaderState = node.state().leaderState();
        if (isStale(response)) {
            return;
        }
        FollowerState follower = leaderState == null ? null : leaderState.getFollowerStateOrNull(response.getSender());
        if (follower == null
                || response.getTerm() > node.state().term()
                || response.getExpectedNextIndex() != follower.nextIndex()) {
            library.accept(response);
            return;
        }
        Endpoint sender = (Endpoint) response.getSender();
        if (follower.nextIndex() - 1 <= follower.matchIndex()) {
            // This is a late response to an earlier request, and the follower now has the missing entries. It only
            // proves that the follower is alive.
            library.accept(codec.mismatch(
                    sender,
                    response.getTerm(),
                    0,
                    response.getQuerySequenceNumber(),
                    response.getFlowControlSequenceNumber()));
            return;
        }
        long next = Math.max(follower.matchIndex() + 1, Math.min(follower.nextIndex() - 1, lastIndex + 1));
        for (long expected = follower.nextIndex(); expected > next + 1 && follower.isRequestBackoffSet(); expected--) {
            library.accept(codec.mismatch(sender, response.getTerm(), expected, 0, 0));
        }
        library.accept(codec.mismatch(
                sender,
                response.getTerm(),
                follower.nextIndex(),
                response.getQuerySequenceNumber(),
                response.getFlowControlSequenceNumber()));
    }
}
