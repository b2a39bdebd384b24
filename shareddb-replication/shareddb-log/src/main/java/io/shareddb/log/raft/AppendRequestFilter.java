package io.shareddb.log.raft;

import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.log.RaftLog;
import io.microraft.impl.state.RaftState;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.RaftMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Corrects the leader's append requests on a follower before MicroRaft handles them. Log thread only. */
final class AppendRequestFilter {
    private final RaftNodeImpl node;
    private final MessageCodec codec;
    private final Outbox outbox;
    private final Consumer<RaftMessage> raftHandler;
    private final BooleanSupplier stopped;
    private final Consumer<Throwable> onFailure;

    /**
     * Creates the filter.
     *
     * @param raftHandler passes a message to MicroRaft synchronously
     * @param stopped returns whether the log has stopped
     * @param onFailure stops the log after a fatal error
     */
    AppendRequestFilter(
            RaftNodeImpl node,
            MessageCodec codec,
            Outbox outbox,
            Consumer<RaftMessage> raftHandler,
            BooleanSupplier stopped,
            Consumer<Throwable> onFailure) {
        this.node = node;
        this.codec = codec;
        this.outbox = outbox;
        this.raftHandler = raftHandler;
        this.stopped = stopped;
        this.onFailure = onFailure;
    }

    void append(AppendEntriesRequest received) {
        RaftState state = node.state();
        RaftLog raftLog = state.log();
        AppendEntriesRequest request = correct(received);
        long snapshotIndex = raftLog.snapshotIndex();
        long previousIndex = request.getPreviousLogIndex();
        if (request.getTerm() < state.term()
                || snapshotIndex == 0
                || previousIndex > snapshotIndex
                || containsEntry(raftLog, previousIndex)
                || (previousIndex == snapshotIndex && raftLog.lastLogOrSnapshotIndex() == snapshotIndex)) {
            raftHandler.accept(request);
            return;
        }
        if (previousIndex == snapshotIndex
                && request.getPreviousLogTerm() != raftLog.snapshotEntry().getTerm()) {
            onFailure.accept(new IllegalStateException(
                    "the leader " + request.getSender() + " has entry " + previousIndex + " of term "
                            + request.getPreviousLogTerm() + ", which was committed here in term "
                            + raftLog.snapshotEntry().getTerm()));
            return;
        }
        // All entries up to the snapshot are committed, so they match the leader's. The later entries are passed with a
        // previous index of 0, which MicroRaft does not verify. The outbox then corrects the last index in the
        // response.
        List<LogEntry> afterSnapshot = new ArrayList<>();
        for (LogEntry entry : entriesBeforeSecondChange(request.getLogEntries(), 0)) {
            if (entry.getIndex() > snapshotIndex) {
                afterSnapshot.add(entry);
            }
        }
        appendWithOffset(
                snapshotIndex,
                codec.append(
                        (Endpoint) request.getSender(),
                        request.getTerm(),
                        0,
                        0,
                        0,
                        request.getQuerySequenceNumber(),
                        request.getFlowControlSequenceNumber(),
                        afterSnapshot));
        commitAfterSnapshot(request, afterSnapshot);
    }

    /**
     * Returns whether the entry is really in memory. After a restart, MicroRaft reports entries before the snapshot as
     * present although their slots are empty.
     */
    private static boolean containsEntry(RaftLog raftLog, long index) {
        return raftLog.containsLogEntry(index)
                && raftLog.getLogEntriesBetween(index, index).get(0) != null;
    }

    /**
     * Advances the commit index after {@link #append} has trimmed a request, because the entries appended after the
     * snapshot may already be committed.
     */
    private void commitAfterSnapshot(AppendEntriesRequest request, List<LogEntry> afterSnapshot) {
        RaftState state = node.state();
        if (stopped.getAsBoolean() || afterSnapshot.isEmpty() || state.term() != request.getTerm()) {
            return;
        }
        long last = Math.min(
                afterSnapshot.get(afterSnapshot.size() - 1).getIndex(),
                state.log().lastLogOrSnapshotIndex());
        LogEntry entry = state.log().getLogEntry(last);
        if (entry != null && Math.min(last, request.getCommitIndex()) > state.commitIndex()) {
            raftHandler.accept(codec.append(
                    (Endpoint) request.getSender(),
                    request.getTerm(),
                    entry.getTerm(),
                    last,
                    request.getCommitIndex(),
                    0,
                    0,
                    List.of()));
        }
    }

    /**
     * Adjusts a request so that MicroRaft handles it correctly.
     *
     * <p>A leader appends a membership change only after the previous one is committed, so a new change raises the
     * commit index to the previous change.
     *
     * <p>A reordered request may end before this node's commit index. If it also carries a higher commit index,
     * MicroRaft would lower the local one to the end of the request, so the local commit index is used instead.
     */
    private AppendEntriesRequest correct(AppendEntriesRequest request) {
        List<LogEntry> entries = entriesBeforeSecondChange(request.getLogEntries(), request.getCommitIndex());
        long commitIndex = request.getCommitIndex();
        long membersIndex = node.state().effectiveGroupMembers().getLogIndex();
        if (membersIndex > commitIndex
                && membersIndex <= request.getPreviousLogIndex()
                && entries.stream().anyMatch(AppendRequestFilter::isMembershipChange)) {
            commitIndex = membersIndex;
        }
        long localCommitIndex = node.state().commitIndex();
        if (commitIndex > localCommitIndex && request.getPreviousLogIndex() + entries.size() < localCommitIndex) {
            commitIndex = localCommitIndex;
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

    /** Passes a request to MicroRaft, and adds {@code offset} to the last index in its response. */
    void appendWithOffset(long offset, AppendEntriesRequest request) {
        outbox.setSuccessOffset(offset);
        try {
            raftHandler.accept(request);
        } finally {
            outbox.setSuccessOffset(0);
        }
    }
}
