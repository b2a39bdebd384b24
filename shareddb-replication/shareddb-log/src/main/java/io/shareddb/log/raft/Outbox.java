package io.shareddb.log.raft;

import io.microraft.RaftEndpoint;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.log.RaftLog;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.transport.Transport;
import io.netty.buffer.ByteBuf;
import io.shareddb.log.NodeId;
import io.shareddb.log.segment.SegmentLog;
import io.shareddb.log.transport.LogTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the messages that MicroRaft sends during a batch, and encodes them when the batch is complete. Log thread
 * only.
 *
 * <p>The delay lets one request carry the entire batch. MicroRaft sends an append request for the first entry of a
 * batch, and nothing more until the response arrives. By the time the request is encoded, the rest of the batch is in
 * the same leader's log and is added to the request. This is safe because the leader relies only on the last index that
 * the follower reports.
 */
final class Outbox implements Transport {
    private record Outgoing(NodeId target, RaftMessage message) {}

    private static final int INITIAL_FRAME_BYTES = 64;

    private final LogTransport transport;
    private final MessageCodec codec;
    private final SegmentLog segments;
    private final Predicate<RaftMessage> dropFilter;
    private final Consumer<Throwable> onFailure;
    private final List<Outgoing> buffered = new ArrayList<>();
    private @Nullable RaftNodeImpl node;
    private long successOffset;
    private boolean stopped;

    /**
     * Creates an empty outbox.
     *
     * @param dropFilter matches the messages to discard; MicroRaft resends them as if they had been lost
     */
    Outbox(
            LogTransport transport,
            MessageCodec codec,
            SegmentLog segments,
            Predicate<RaftMessage> dropFilter,
            Consumer<Throwable> onFailure) {
        this.transport = transport;
        this.codec = codec;
        this.segments = segments;
        this.dropFilter = dropFilter;
        this.onFailure = onFailure;
    }

    void setNode(RaftNodeImpl started) {
        node = started;
    }

    /** Stops sending permanently, and discards the buffered messages. */
    void stop() {
        stopped = true;
        buffered.clear();
    }

    /**
     * Sets an offset that is added to the last index of every success response, until it is reset to 0. {@code
     * AppendRequestFilter} uses it for requests that it has trimmed.
     */
    void setSuccessOffset(long offset) {
        successOffset = offset;
    }

    @Override
    public void send(RaftEndpoint target, RaftMessage message) {
        if (stopped || dropFilter.test(message)) {
            return;
        }
        RaftMessage patched = message;
        if (successOffset > 0 && message instanceof AppendEntriesSuccessResponse success) {
            patched = codec.withLastIndex(success, success.getLastLogIndex() + successOffset);
        }
        buffered.add(new Outgoing(Endpoint.id(target), patched));
    }

    @Override
    public boolean isReachable(RaftEndpoint endpoint) {
        return true;
    }

    /** Encodes and sends all buffered messages. */
    void flush() {
        if (buffered.isEmpty()) {
            return;
        }
        for (int i = 0; i < buffered.size() && !stopped; i++) {
            Outgoing outgoing = buffered.get(i);
            ByteBuf frame = transport.allocateFrame(INITIAL_FRAME_BYTES);
            try {
                codec.write(frame, withLatestEntries(outgoing.target(), outgoing.message()), segments.lastIndex());
            } catch (RuntimeException | OutOfMemoryError e) {
                frame.release(); // An entry is unreadable, or the process is out of memory and must restart.
                onFailure.accept(e);
                return;
            }
            transport.send(outgoing.target(), frame);
        }
        buffered.clear();
        transport.flush();
    }

    /**
     * Extends an append request with the entries that have been added to the log since it was created.
     *
     * <p>A request to a node that is being removed is not extended. If that node received its removal entry, it would
     * refuse to vote for nodes that lack the entry, although its vote may still be needed.
     */
    private RaftMessage withLatestEntries(NodeId target, RaftMessage message) {
        RaftNodeImpl raft = node;
        if (!(message instanceof AppendEntriesRequest append)
                || append.getLogEntries().isEmpty()
                || raft == null
                || raft.state().leaderState() == null
                || raft.state().term() != append.getTerm()
                || !raft.state().isKnownMember(new Endpoint(target))) {
            return message;
        }
        RaftLog log = raft.state().log();
        List<LogEntry> entries = append.getLogEntries();
        long first = entries.get(0).getIndex();
        long last =
                Math.min(log.lastLogOrSnapshotIndex(), first + raft.getConfig().getAppendEntriesRequestBatchSize() - 1);
        if (last <= entries.get(entries.size() - 1).getIndex() || !log.containsLogEntry(first)) {
            return message;
        }
        return codec.append(
                (Endpoint) append.getSender(),
                append.getTerm(),
                append.getPreviousLogTerm(),
                append.getPreviousLogIndex(),
                Math.max(append.getCommitIndex(), raft.state().commitIndex()),
                append.getQuerySequenceNumber(),
                append.getFlowControlSequenceNumber(),
                log.getLogEntriesBetween(first, last));
    }
}
