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
final class ReceivedAppends {
    private final RaftNodeImpl node;
    private final MessageCodec codec;
    private final Outbox outbox;
    private final Consumer<RaftMessage> library;
    private final BooleanSupplier stopped;
    private final Consumer<Throwable> fail;

    /**
     * Creates the filter.
     *
     * @param library passes a message to MicroRaft synchronously
     * @param stopped returns whether the log has stopped
     * @param fail stops the log after a fatal error
     */
    ReceivedAppends(
            RaftNodeImpl node,
            MessageCodec codec,
            Outbox outbox,
            Consumer<RaftMessage> library,
            BooleanSupplier stopped,
            Consumer<Throwable> fail) {
        this.node = node;
        this.codec = codec;
        this.outbox = outbox;
        this.library = library;
        this.stopped = stopped;
        this.fail = fail;
    }

    void append(AppendEntriesRequest received) {
        RaftState state = node.state();
        RaftLog memory = state.log();
        AppendEntriesRequest request = corrected(received);
        long marker = memory.snapshotIndex();
        long previous = request.getPreviousLogIndex();
        if (request.getTerm() < state.term()
                || marker == 0
                || previous > marker
                || holds(memory, previous)
                || (previous == marker && memory.lastLogOrSnapshotIndex() == marker)) {
            library.accept(request);
            return;
        }
        if (previous == marker
                && request.getPreviousLogTerm() != memory.snapshotEntry().getTerm()) {
            fail.accept(new IllegalStateException(
                    "the leader " + request.getSender() + " has entry " + previous + " of term "
                            + request.getPreviousLogTerm() + ", which was committed here in term "
                            + memory.snapshotEntry().getTerm()));
            return;
        }
        // All entries up to the snapshot are committed, so they match the leader's. The later entries are passed with a
        // previous index of 0, which MicroRaft does not verify. The outbox then corrects the last index in the
        // response.
        List<LogEntry> behind = new ArrayList<>();
        for (LogEntry entry : untilSecondChange(request.getLogEntries(), 0)) {
            if (entry.getIndex() > marker) {
                behind.add(entry);
            }
        }
        withOffset(
                marker,
                codec.append(
                        (Endpoint) request.getSender(),
                        request.getTerm(),
                        0,
                        0,
                        0,
                        request.getQuerySequenceNumber(),
                        request.getFlowControlSequenceNumber(),
                        behind));
        commitBehindMarker(request, behind);
    }

    /**
     * Returns whether the entry is really in memory. After a restart, MicroRaft reports entries before the snapshot as
     * present although their slots are empty.
     */
    private static boolean holds(RaftLog memory, long index) {
        return memory.containsLogEntry(index)
                && memory.getLogEntriesBetween(index, index).get(0) != null;
    }

    /**
     * Advances the commit index after {@link #append} has trimmed a request, because the entries appended after the
     * snapshot may already be committed.
     */
    private void commitBehindMarker(AppendEntriesRequest request, List<LogEntry> behind) {
        RaftState state = node.state();
        if (stopped.getAsBoolean() || behind.isEmpty() || state.term() != request.getTerm()) {
            return;
        }
        long last =
                Math.min(behind.get(behind.size() - 1).getIndex(), state.log().lastLogOrSnapshotIndex());
        LogEntry entry = state.log().getLogEntry(last);
        if (entry != null && Math.min(last, request.getCommitIndex()) > state.commitIndex()) {
            library.accept(codec.append(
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
    private AppendEntriesRequest corrected(AppendEntriesRequest request) {
        List<LogEntry> entries = untilSecondChange(request.getLogEntries(), request.getCommitIndex());
        long committed = request.getCommitIndex();
        long known = node.state().effectiveGroupMembers().getLogIndex();
        if (known > committed
                && known <= request.getPreviousLogIndex()
                && entries.stream().anyMatch(ReceivedAppends::changesMembers)) {
            committed = known;
        }
        long current = node.state().commitIndex();
        if (committed > current && request.getPreviousLogIndex() + entries.size() < current) {
            committed = current;
        }
        if (committed == request.getCommitIndex() && entries == request.getLogEntries()) {
            return request;
        }
        return codec.append(
                (Endpoint) request.getSender(),
                request.getTerm(),
                request.getPreviousLogTerm(),
                request.getPreviousLogIndex(),
                committed,
                request.getQuerySequenceNumber(),
                request.getFlowControlSequenceNumber(),
                entries);
    }

    /**
     * Returns the entries before the second membership change, not counting changes up to {@code committed}. The leader
     * resends the rest, because the response reports this node's last index.
     */
    private static List<LogEntry> untilSecondChange(List<LogEntry> entries, long committed) {
        boolean changed = false;
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).getIndex() > committed && changesMembers(entries.get(i))) {
                if (changed) {
                    return entries.subList(0, i);
                }
                changed = true;
            }
        }
        return entries;
    }

    private static boolean changesMembers(LogEntry entry) {
        return entry.getOperation() instanceof UpdateRaftGroupMembersOp;
    }

    /** Passes a request to MicroRaft, and adds {@code offset} to the last index in its response. */
    void withOffset(long offset, AppendEntriesRequest request) {
        outbox.successOffset(offset);
        try {
            library.accept(request);
        } finally {
            outbox.successOffset(0);
        }
    }
}
