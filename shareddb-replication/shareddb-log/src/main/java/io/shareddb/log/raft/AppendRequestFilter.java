package io.shareddb.log.raft;

import io.microraft.impl.RaftNodeImpl;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.RaftMessage;
import java.util.List;
import java.util.function.Consumer;

/** Corrects the leader's append requests on a follower before MicroRaft handles them. Log thread only. */
final class AppendRequestFilter {
    private final RaftNodeImpl node;
    private final MessageCodec codec;
    private final Consumer<RaftMessage> raftHandler;
    private final Consumer<Throwable> onFailure;

    /**
     * Creates the filter.
     *
     * @param raftHandler passes a message to MicroRaft synchronously
     * @param onFailure stops the log after a fatal error
     */
    AppendRequestFilter(
            RaftNodeImpl node, MessageCodec codec, Consumer<RaftMessage> raftHandler, Consumer<Throwable> onFailure) {
        this.node = node;
        this.codec = codec;
        this.raftHandler = raftHandler;
        this.onFailure = onFailure;
    }

    void append(AppendEntriesRequest request) {
        SnapshotEntry snapshot = node.state().log().snapshotEntry();
        if (request.getTerm() >= node.state().term()
                && snapshot.getIndex() > 0
                && request.getPreviousLogIndex() == snapshot.getIndex()
                && request.getPreviousLogTerm() != snapshot.getTerm()) {
            onFailure.accept(new IllegalStateException("the leader " + request.getSender() + " has entry "
                    + snapshot.getIndex() + " of term " + request.getPreviousLogTerm()
                    + ", which was committed here in term " + snapshot.getTerm()));
        } else {
            raftHandler.accept(correct(request));
        }
    }

    /**
     * Adjusts a request so that MicroRaft handles it correctly.
     *
     * <p>A leader appends a membership change only after the previous one is committed, so a new change raises the
     * commit index to the previous change.
     */
    @SuppressWarnings("ReferenceEquality") // The question is whether it is still the same object.
    private AppendEntriesRequest correct(AppendEntriesRequest request) {
        List<LogEntry> entries = entriesBeforeSecondChange(request.getLogEntries(), request.getCommitIndex());
        long commitIndex = request.getCommitIndex();
        long membersIndex = node.state().effectiveGroupMembers().getLogIndex();
        if (membersIndex > commitIndex
                && membersIndex <= request.getPreviousLogIndex()
                && entries.stream().anyMatch(AppendRequestFilter::isMembershipChange)) {
            commitIndex = membersIndex;
        }
        if (commitIndex == request.getCommitIndex() && entries == request.getLogEntries()) {
            return request;
        }
        return codec.append(
                (Endpoint) request.getSender(),
                request.getTerm(),
                request.getPreviousLogTerm(),
                request.getPreviousLogIndex(),
                commitIndex,
                request.getQuerySequenceNumber(),
                request.getFlowControlSequenceNumber(),
                entries);
    }

    /**
     * Returns the entries before the second membership change, not counting changes up to {@code commitIndex}. The
     * leader resends the rest, because the response reports this node's last index.
     */
    private static List<LogEntry> entriesBeforeSecondChange(List<LogEntry> entries, long commitIndex) {
        boolean seenChange = false;
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).getIndex() > commitIndex && isMembershipChange(entries.get(i))) {
                if (seenChange) {
                    return entries.subList(0, i);
                }
                seenChange = true;
            }
        }
        return entries;
    }

    private static boolean isMembershipChange(LogEntry entry) {
        return entry.getOperation() instanceof UpdateRaftGroupMembersOp;
    }
}
