package io.shareddb.log.raft;

import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.log.NodeId;
import io.shareddb.log.ReadDemand;
import io.shareddb.log.lease.LeaseMessage;
import io.shareddb.log.raft.internal.EntryKind;
import io.shareddb.log.segment.LogRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes the messages between nodes. Messages omit the sender, because the transport has authenticated it.
 * All numbers are big endian.
 *
 * <pre>
 * int&lt;1&gt; type, then by type
 *  1 append     int&lt;4&gt; term | int&lt;4&gt; previous term | int&lt;8&gt; previous index
 *               | int&lt;8&gt; commit index | int&lt;8&gt; query | int&lt;8&gt; flow | entries
 *  2 success    int&lt;4&gt; term | int&lt;8&gt; last index | int&lt;8&gt; query | int&lt;8&gt; flow
 *  3 mismatch   int&lt;4&gt; term | int&lt;8&gt; expected next index | int&lt;8&gt; query
 *               | int&lt;8&gt; flow | int&lt;8&gt; sender's last index
 *  4 vote?      int&lt;4&gt; term | int&lt;4&gt; last term | int&lt;8&gt; last index
 *               | int&lt;1&gt; 1 if sticky
 *  5 vote       int&lt;4&gt; term | int&lt;1&gt; 1 if granted
 *  6 pre-vote?  int&lt;4&gt; term | int&lt;4&gt; last term | int&lt;8&gt; last index
 *  7 pre-vote   int&lt;4&gt; term | int&lt;1&gt; 1 if granted
 *  8 take over  int&lt;4&gt; term | int&lt;4&gt; last term | int&lt;8&gt; last index
 *  9 behind     int&lt;4&gt; term | int&lt;8&gt; committed index | int&lt;8&gt; query
 * 10 fetch      int&lt;8&gt; request id | int&lt;8&gt; from index | int&lt;8&gt; to index
 * 11 fetched    int&lt;8&gt; request id | int&lt;8&gt; first index | int&lt;8&gt; from index | entries
 * 12 expedite   int&lt;1&gt; 1 if a read waits, 0 if clients read without waiting
 *
 * entries: int&lt;4&gt; count, then for each entry, with consecutive indexes:
 *          int&lt;4&gt; term | int&lt;1&gt; kind | int&lt;4&gt; length | payload
 * query, flow: MicroRaft's query and flow control sequence numbers
 * A question mark denotes a request.
 * </pre>
 *
 * <p>An unknown type closes the connection. An optional message therefore travels as the only entry of a response to
 * fetch request 0, which no node sends. A node ignores such a response unless it knows the content, which is a {@link
 * LeaseMessage}.
 */
final class MessageCodec {
    /** The size after which no more entries are added to a message. The first entry is always included. */
    static final int BATCH_BYTES = 1 << 20;

    /** The id of the only Raft group. MicroRaft requires it in each message, but it is not transmitted. */
    static final String GROUP = "log";

    static final int MAX_PAYLOAD_BYTES = 4 << 20;

    private static final int MAX_ENTRIES = 100_000;

    private static final int APPEND = 1;
    private static final int APPEND_SUCCESS = 2;
    private static final int APPEND_MISMATCH = 3;
    private static final int VOTE_REQUEST = 4;
    private static final int VOTE_RESPONSE = 5;
    private static final int PRE_VOTE_REQUEST = 6;
    private static final int PRE_VOTE_RESPONSE = 7;
    private static final int TAKE_OVER = 8;
    private static final int BEHIND = 9;
    private static final int FETCH_REQUEST = 10;
    private static final int FETCH_RESPONSE = 11;
    private static final int EXPEDITE = 12;

    private static final int ENTRY_HEADER_BYTES = 9;
    private static final long OPTIONAL_MESSAGE = 0;

    private final RaftModels models = new RaftModels();

    /**
     * Writes a MicroRaft message. The caller keeps ownership of {@code out}.
     *
     * @param lastIndex the last index of this node's log, which is sent with an append failure
     */
    void write(ByteBuf out, RaftMessage message, long lastIndex) {
        switch (message) {
            case AppendEntriesRequest append -> {
                out.writeByte(APPEND).writeInt(append.getTerm()).writeInt(append.getPreviousLogTerm());
                out.writeLong(append.getPreviousLogIndex()).writeLong(append.getCommitIndex());
                out.writeLong(append.getQuerySequenceNumber()).writeLong(append.getFlowControlSequenceNumber());
                writeEntries(out, append.getLogEntries());
            }
            case AppendEntriesSuccessResponse success -> {
                out.writeByte(APPEND_SUCCESS).writeInt(success.getTerm()).writeLong(success.getLastLogIndex());
                out.writeLong(success.getQuerySequenceNumber()).writeLong(success.getFlowControlSequenceNumber());
            }
            case AppendEntriesFailureResponse failure -> {
                out.writeByte(APPEND_MISMATCH).writeInt(failure.getTerm()).writeLong(failure.getExpectedNextIndex());
                out.writeLong(failure.getQuerySequenceNumber()).writeLong(failure.getFlowControlSequenceNumber());
                out.writeLong(lastIndex);
            }
            case VoteRequest vote -> {
                out.writeByte(VOTE_REQUEST)
                        .writeInt(vote.getTerm())
                        .writeInt(vote.getLastLogTerm())
                        .writeLong(vote.getLastLogIndex());
                out.writeBoolean(vote.isSticky());
            }
            case VoteResponse vote ->
                out.writeByte(VOTE_RESPONSE).writeInt(vote.getTerm()).writeBoolean(vote.isGranted());
            case PreVoteRequest vote ->
                out.writeByte(PRE_VOTE_REQUEST)
                        .writeInt(vote.getTerm())
                        .writeInt(vote.getLastLogTerm())
                        .writeLong(vote.getLastLogIndex());
            case PreVoteResponse vote ->
                out.writeByte(PRE_VOTE_RESPONSE).writeInt(vote.getTerm()).writeBoolean(vote.isGranted());
            case TriggerLeaderElectionRequest transfer -> {
                out.writeByte(TAKE_OVER).writeInt(transfer.getTerm()).writeInt(transfer.getLastLogTerm());
                out.writeLong(transfer.getLastLogIndex());
            }
            case InstallSnapshotRequest snapshot -> {
                out.writeByte(BEHIND).writeInt(snapshot.getTerm()).writeLong(snapshot.getSnapshotIndex());
                out.writeLong(snapshot.getQuerySequenceNumber());
            }
            default -> throw new IllegalArgumentException("unsupported message type: " + message.getClass());
        }
    }

    void writeExpedite(ByteBuf out, ReadDemand demand) {
        out.writeByte(EXPEDITE).writeBoolean(demand == ReadDemand.WAITING);
    }

    void writeLease(ByteBuf out, LeaseMessage message) {
        ByteBuf content = Unpooled.buffer();
        message.write(content);
        out.writeByte(FETCH_RESPONSE).writeLong(OPTIONAL_MESSAGE).writeLong(0).writeLong(0);
        writeEntry(out.writeInt(1), 0, EntryKind.APPLICATION, content.nioBuffer());
        content.release();
    }

    void writeFetchRequest(ByteBuf out, InboundMessage.FetchRequest fetch) {
        out.writeByte(FETCH_REQUEST)
                .writeLong(fetch.requestId())
                .writeLong(fetch.fromIndex())
                .writeLong(fetch.toIndex());
    }

    void writeFetchResponse(ByteBuf out, long requestId, long firstIndex, long fromIndex, List<LogRecord> entries) {
        out.writeByte(FETCH_RESPONSE)
                .writeLong(requestId)
                .writeLong(firstIndex)
                .writeLong(fromIndex)
                .writeInt(entries.size());
        for (LogRecord entry : entries) {
            writeEntry(out, (int) entry.term(), entry.kind(), entry.payload());
        }
    }

    private static void writeEntries(ByteBuf out, List<LogEntry> entries) {
        int countOffset = out.writerIndex();
        out.writeInt(0);
        int start = out.writerIndex();
        int count = 0;
        for (LogEntry entry : entries) {
            writeEntry(out, entry.getTerm(), RaftEntry.kind(entry), RaftEntry.bytes(entry));
            count++;
            if (out.writerIndex() - start >= BATCH_BYTES) {
                break; // The receiver reports its last index, and the next request carries the rest.
            }
        }
        out.setInt(countOffset, count);
    }

    /** Returns the size of an entry in a message, without reading its payload. */
    static int encodedBytes(LogEntry entry) {
        return ENTRY_HEADER_BYTES
                + (entry.getOperation() instanceof EntryData data
                        ? data.length()
                        : RaftEntry.bytes(entry).remaining());
    }

    private static void writeEntry(ByteBuf out, int term, int kind, ByteBuffer payload) {
        out.writeInt(term).writeByte(kind).writeInt(payload.remaining()).writeBytes(payload.duplicate());
    }

    /**
     * Reads one message. The caller keeps ownership of {@code in}, and the result does not refer to it.
     *
     * @throws IllegalArgumentException if the message is malformed
     */
    InboundMessage read(NodeId from, ByteBuf in) {
        try {
            InboundMessage message = read(in.readByte(), new Endpoint(from), in);
            if (in.isReadable()) {
                throw new IllegalArgumentException(in.readableBytes() + " unexpected trailing bytes");
            }
            return message;
        } catch (IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("message from " + from + " is truncated", e);
        }
    }

    private InboundMessage read(int type, Endpoint sender, ByteBuf in) {
        return switch (type) {
            case APPEND -> readAppend(sender, in);
            case APPEND_SUCCESS -> readSuccess(sender, in);
            case APPEND_MISMATCH ->
                new InboundMessage.Mismatch(
                        models.createAppendEntriesFailureResponseBuilder()
                                .setGroupId(GROUP)
                                .setSender(sender)
                                .setTerm(readTerm(in))
                                .setExpectedNextIndex(readNonNegativeLong(in))
                                .setQuerySequenceNumber(readNonNegativeLong(in))
                                .setFlowControlSequenceNumber(readNonNegativeLong(in))
                                .build(),
                        readNonNegativeLong(in));
            case VOTE_REQUEST ->
                new InboundMessage.Plain(models.createVoteRequestBuilder()
                        .setGroupId(GROUP)
                        .setSender(sender)
                        .setTerm(readTerm(in))
                        .setLastLogTerm(readTerm(in))
                        .setLastLogIndex(readNonNegativeLong(in))
                        .setSticky(in.readBoolean())
                        .build());
            case VOTE_RESPONSE ->
                new InboundMessage.Plain(models.createVoteResponseBuilder()
                        .setGroupId(GROUP)
                        .setSender(sender)
                        .setTerm(readTerm(in))
                        .setGranted(in.readBoolean())
                        .build());
            case PRE_VOTE_REQUEST ->
                new InboundMessage.Plain(models.createPreVoteRequestBuilder()
                        .setGroupId(GROUP)
                        .setSender(sender)
                        .setTerm(readTerm(in))
                        .setLastLogTerm(readTerm(in))
                        .setLastLogIndex(readNonNegativeLong(in))
                        .build());
            case PRE_VOTE_RESPONSE ->
                new InboundMessage.Plain(models.createPreVoteResponseBuilder()
                        .setGroupId(GROUP)
                        .setSender(sender)
                        .setTerm(readTerm(in))
                        .setGranted(in.readBoolean())
                        .build());
            case TAKE_OVER ->
                new InboundMessage.Plain(models.createTriggerLeaderElectionRequestBuilder()
                        .setGroupId(GROUP)
                        .setSender(sender)
                        .setTerm(readTerm(in))
                        .setLastLogTerm(readTerm(in))
                        .setLastLogIndex(readNonNegativeLong(in))
                        .build());
            case BEHIND -> new InboundMessage.Behind(readTerm(in), readNonNegativeLong(in), readNonNegativeLong(in));
            case FETCH_REQUEST ->
                new InboundMessage.FetchRequest(
                        readNonNegativeLong(in), readNonNegativeLong(in), readNonNegativeLong(in));
            case FETCH_RESPONSE -> readFetchResponse(in);
            case EXPEDITE -> new InboundMessage.Expedite(in.readBoolean() ? ReadDemand.WAITING : ReadDemand.READING);
            default -> throw new IllegalArgumentException("message type " + type + " (expected: 1 to 12)");
        };
    }

    private InboundMessage readSuccess(Endpoint sender, ByteBuf in) {
        return new InboundMessage.Plain(models.createAppendEntriesSuccessResponseBuilder()
                .setGroupId(GROUP)
                .setSender(sender)
                .setTerm(readTerm(in))
                .setLastLogIndex(readNonNegativeLong(in))
                .setQuerySequenceNumber(readNonNegativeLong(in))
                .setFlowControlSequenceNumber(readNonNegativeLong(in))
                .build());
    }

    private InboundMessage readAppend(Endpoint sender, ByteBuf in) {
        int term = readTerm(in);
        int previousTerm = readTerm(in);
        long previousIndex = readNonNegativeLong(in);
        long commitIndex = readNonNegativeLong(in);
        long querySequence = readNonNegativeLong(in);
        long flowControlSequence = readNonNegativeLong(in);
        return new InboundMessage.Plain(append(
                sender,
                term,
                previousTerm,
                previousIndex,
                commitIndex,
                querySequence,
                flowControlSequence,
                readEntries(in, previousIndex + 1)));
    }

    /** Creates a request that appends {@code entries} after {@code previousIndex}. */
    AppendEntriesRequest append(
            Endpoint sender,
            int term,
            int previousTerm,
            long previousIndex,
            long commitIndex,
            long querySequence,
            long flowControlSequence,
            List<? extends LogEntry> entries) {
        return models.createAppendEntriesRequestBuilder()
                .setGroupId(GROUP)
                .setSender(sender)
                .setTerm(term)
                .setPreviousLogTerm(previousTerm)
                .setPreviousLogIndex(previousIndex)
                .setCommitIndex(commitIndex)
                .setQuerySequenceNumber(querySequence)
                .setFlowControlSequenceNumber(flowControlSequence)
                .setLogEntries(List.copyOf(entries))
                .build();
    }

    /** Returns a copy of {@code success} with the given last index. */
    AppendEntriesSuccessResponse withLastIndex(AppendEntriesSuccessResponse success, long lastIndex) {
        return models.createAppendEntriesSuccessResponseBuilder()
                .setGroupId(GROUP)
                .setSender(success.getSender())
                .setTerm(success.getTerm())
                .setLastLogIndex(lastIndex)
                .setQuerySequenceNumber(success.getQuerySequenceNumber())
                .setFlowControlSequenceNumber(success.getFlowControlSequenceNumber())
                .build();
    }

    /**
     * Returns a copy of {@code request} without leader stickiness, so that the voter need not wait for its leader to
     * time out.
     */
    VoteRequest withoutStickiness(VoteRequest request) {
        return models.createVoteRequestBuilder()
                .setGroupId(GROUP)
                .setSender(request.getSender())
                .setTerm(request.getTerm())
                .setLastLogTerm(request.getLastLogTerm())
                .setLastLogIndex(request.getLastLogIndex())
                .setSticky(false)
                .build();
    }

    /** Creates a response that rejects the entry at {@code expectedNextIndex}. */
    AppendEntriesFailureResponse failureResponse(
            Endpoint sender, int term, long expectedNextIndex, long querySequence, long flowControlSequence) {
        return models.createAppendEntriesFailureResponseBuilder()
                .setGroupId(GROUP)
                .setSender(sender)
                .setTerm(term)
                .setExpectedNextIndex(expectedNextIndex)
                .setQuerySequenceNumber(querySequence)
                .setFlowControlSequenceNumber(flowControlSequence)
                .build();
    }

    private static InboundMessage readFetchResponse(ByteBuf in) {
        long requestId = readNonNegativeLong(in);
        long firstIndex = readNonNegativeLong(in);
        List<RaftEntry> entries = readEntries(in, readNonNegativeLong(in));
        return requestId == OPTIONAL_MESSAGE && entries.size() == 1
                ? new InboundMessage.Lease(LeaseMessage.read(Unpooled.wrappedBuffer(RaftEntry.bytes(entries.get(0)))))
                : new InboundMessage.FetchResponse(requestId, firstIndex, entries);
    }

    private static List<RaftEntry> readEntries(ByteBuf in, long fromIndex) {
        int count = in.readInt();
        if (count < 0 || count > MAX_ENTRIES) {
            throw new IllegalArgumentException(count + " entries (expected: 0 to " + MAX_ENTRIES + ")");
        }
        List<RaftEntry> entries = new ArrayList<>(Math.min(count, in.readableBytes() / ENTRY_HEADER_BYTES + 1));
        for (int i = 0; i < count; i++) {
            int term = readTerm(in);
            int kind = in.readUnsignedByte();
            int length = in.readInt();
            if (length < 0 || length > MAX_PAYLOAD_BYTES || length > in.readableBytes()) {
                throw new IllegalArgumentException("invalid payload length: " + length);
            }
            byte[] payload = new byte[length];
            in.readBytes(payload);
            entries.add(RaftEntry.of(fromIndex + i, term, kind, ByteBuffer.wrap(payload)));
        }
        return entries;
    }

    private static int readTerm(ByteBuf in) {
        int term = in.readInt();
        if (term < 0) {
            throw new IllegalArgumentException("term: " + term + " (expected: >= 0)");
        }
        return term;
    }

    private static long readNonNegativeLong(ByteBuf in) {
        long number = in.readLong();
        if (number < 0) {
            throw new IllegalArgumentException("value: " + number + " (expected: >= 0)");
        }
        return number;
    }
}
