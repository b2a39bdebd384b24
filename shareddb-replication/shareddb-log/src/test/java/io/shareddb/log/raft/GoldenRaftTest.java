package io.shareddb.log.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.microraft.MembershipChangeMode;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.impl.groupop.DefaultUpdateRaftGroupMembersOpOrBuilder;
import io.microraft.model.message.RaftMessage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import io.shareddb.log.ReadDemand;
import io.shareddb.log.lease.LeaseMessage;
import io.shareddb.log.raft.internal.EntryKind;
import io.shareddb.log.segment.DirectoryDisk;
import io.shareddb.log.segment.Disk;
import io.shareddb.log.segment.LogRecord;
import io.shareddb.log.segment.SegmentLog;
import io.shareddb.log.segment.SnapshotMetadataStore;
import io.shareddb.log.segment.TermStore;
import io.shareddb.testing.GoldenFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Pins the files of the Raft log and the messages between its members. */
@ExtendWith(GoldenFiles.class)
class GoldenRaftTest {
    private static final int SEGMENT_BYTES = 1 << 10;
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final Endpoint SENDER = new Endpoint(N1);
    private static final TermStore.State TERM =
            new TermStore.State("shop", N1, true, List.of(N1, N2), List.of(N1), 3, Optional.of(N2));
    private static final SnapshotMetadataStore.StoredSnapshot SNAPSHOT = new SnapshotMetadataStore.StoredSnapshot(
            new Position(2, 7), true, 5, List.of(N1, N2), List.of(N1), UTF_8.encode("state"));
    /** The last record does not fit in the first segment. */
    private static final List<LogRecord> RECORDS = List.of(
            new LogRecord(8, 3, EntryKind.NEW_TERM, UTF_8.encode("")),
            new LogRecord(9, 3, EntryKind.MEMBERS, membersEntry(MembershipChangeMode.ADD_LEARNER)),
            new LogRecord(10, 3, EntryKind.MEMBERS, membersEntry(MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER)),
            new LogRecord(11, 3, EntryKind.MEMBERS, membersEntry(MembershipChangeMode.REMOVE_MEMBER)),
            new LogRecord(12, 3, EntryKind.APPLICATION, UTF_8.encode("x".repeat(801))));

    private final MessageCodec codec = new MessageCodec();
    private final RaftModels models = new RaftModels();

    private static ByteBuffer membersEntry(MembershipChangeMode mode) {
        return MembersCodec.write(new DefaultUpdateRaftGroupMembersOpOrBuilder()
                .setMode(mode)
                .setEndpoint(new Endpoint(N2))
                .setMembers(Endpoint.listOf(List.of(N1, N2)))
                .setVotingMembers(Endpoint.listOf(List.of(N1)))
                .build());
    }

    @Test
    void filesAreWrittenAsBefore(@TempDir Path directory) throws IOException {
        try (Disk disk = DirectoryDisk.open(directory);
                SegmentLog log = open(disk, record -> {})) {
            TermStore.open(disk).save(TERM);
            SnapshotMetadataStore.open(disk).save(SNAPSHOT);
            for (LogRecord record : RECORDS) {
                log.append(record.index(), record.term(), record.kind(), record.payload());
                log.sync();
            }
        }
        Files.delete(directory.resolve("lock"));

        GoldenFiles.assertDirectory("raft-log", directory);
    }

    @Test
    void filesAreRead(@TempDir Path directory) throws IOException {
        List<LogRecord> records = new ArrayList<>();
        try (Disk disk = DirectoryDisk.open(GoldenFiles.copy("raft-log", directory))) {
            assertThat(TermStore.open(disk).state()).contains(TERM);
            assertThat(SnapshotMetadataStore.open(disk).metadata()).contains(SNAPSHOT);
            open(disk, record -> records.add(detach(record))).close();
        }

        assertThat(records).isEqualTo(RECORDS);
        UpdateRaftGroupMembersOp change = MembersCodec.read(records.get(1).payload());
        assertThat(change.getMode()).isEqualTo(MembershipChangeMode.ADD_LEARNER);
        assertThat(Endpoint.ids(change.getMembers())).containsExactly(N1, N2);
        assertThat(Endpoint.ids(change.getVotingMembers())).containsExactly(N1);
    }

    private static SegmentLog open(Disk disk, Consumer<LogRecord> records) throws IOException {
        return SegmentLog.open(
                disk,
                SEGMENT_BYTES,
                Runnable::run,
                SNAPSHOT.position(),
                true,
                (record, location) -> records.accept(record));
    }

    private static LogRecord detach(LogRecord record) {
        ByteBuffer payload = ByteBuffer.allocate(record.payload().remaining())
                .put(record.payload().duplicate());
        return new LogRecord(record.index(), record.term(), record.kind(), payload.flip());
    }

    @Test
    void messagesAreWrittenAsBefore() throws IOException {
        Map<String, byte[]> frames = new HashMap<>();
        plainMessages().forEach((label, message) -> frames.put(label, encode(message)));
        frames.put("mismatch", encode(codec.failureResponse(SENDER, 3, 8, 5, 4)));
        frames.put(
                "behind",
                encode(models.createInstallSnapshotRequestBuilder()
                        .setGroupId(MessageCodec.GROUP)
                        .setSender(SENDER)
                        .setTerm(3)
                        .setSnapshotIndex(7)
                        .setQuerySequenceNumber(5)
                        .build()));
        frames.put("fetch", bytes(out -> codec.writeFetchRequest(out, new InboundMessage.FetchRequest(1, 8, 9))));
        frames.put("fetched", bytes(out -> codec.writeFetchResponse(out, 1, 2, 8, RECORDS.subList(0, 1))));
        frames.put("expedite", bytes(out -> codec.writeExpedite(out, ReadDemand.WAITING)));

        GoldenFiles.assertHex("raft-messages.hex", frames);
    }

    @Test
    void leaseMessagesAreWrittenAsBeforeAndRead() throws IOException {
        LeaseMessage.Round round = new LeaseMessage.Round(-2, 6);
        Map<String, LeaseMessage> messages = Map.of(
                "request", new LeaseMessage.Request(3, round, Duration.ofMillis(250)),
                "grant", new LeaseMessage.Grant(round, 9),
                "revoke", new LeaseMessage.Revoke(),
                "release", new LeaseMessage.Release(round));
        Map<String, byte[]> frames = new HashMap<>();
        messages.forEach((label, message) -> frames.put(label, bytes(out -> codec.writeLease(out, message))));

        GoldenFiles.assertHex("lease-messages.hex", frames);
        messages.forEach((label, message) -> assertThat(codec.read(N1, Unpooled.wrappedBuffer(frames.get(label))))
                .isEqualTo(new InboundMessage.Lease(Optional.of(message))));
    }

    @Test
    void optionalMessageOfALaterVersionIsIgnored() {
        LogRecord content = new LogRecord(0, 0, EntryKind.APPLICATION, ByteBuffer.wrap(new byte[] {99, 1}));
        byte[] frame = bytes(out -> codec.writeFetchResponse(out, 0, 0, 0, List.of(content)));

        assertThat(codec.read(N1, Unpooled.wrappedBuffer(frame))).isEqualTo(new InboundMessage.Lease(Optional.empty()));
    }

    @Test
    void messagesAreRead() {
        plainMessages()
                .forEach((label, message) -> assertThat(read(label))
                        .isInstanceOfSatisfying(
                                InboundMessage.Plain.class,
                                plain -> assertThat(encode(plain.message()))
                                        .as(label)
                                        .isEqualTo(encode(message))));
        assertThat(read("mismatch")).isInstanceOfSatisfying(InboundMessage.Mismatch.class, mismatch -> {
            assertThat(mismatch.message().getExpectedNextIndex()).isEqualTo(8);
            assertThat(mismatch.lastIndex()).isEqualTo(9);
        });
        assertThat(read("behind")).isEqualTo(new InboundMessage.Behind(3, 7, 5));
        assertThat(read("fetch")).isEqualTo(new InboundMessage.FetchRequest(1, 8, 9));
        assertThat(read("fetched")).isInstanceOfSatisfying(InboundMessage.FetchResponse.class, fetched -> {
            assertThat(fetched.firstIndex()).isEqualTo(2);
            assertThat(fetched.entries()).extracting(RaftEntry::getIndex).containsExactly(8L);
        });
        assertThat(read("expedite")).isEqualTo(new InboundMessage.Expedite(ReadDemand.WAITING));
    }

    private Map<String, RaftMessage> plainMessages() {
        List<RaftEntry> entries = List.of(RaftEntry.of(8, 3, EntryKind.APPLICATION, UTF_8.encode("eight")));
        return Map.of(
                "append", codec.append(SENDER, 3, 2, 7, 6, 5, 4, entries),
                "success",
                        models.createAppendEntriesSuccessResponseBuilder()
                                .setGroupId(MessageCodec.GROUP)
                                .setSender(SENDER)
                                .setTerm(3)
                                .setLastLogIndex(8)
                                .setQuerySequenceNumber(5)
                                .setFlowControlSequenceNumber(4)
                                .build(),
                "vote-request",
                        models.createVoteRequestBuilder()
                                .setGroupId(MessageCodec.GROUP)
                                .setSender(SENDER)
                                .setTerm(3)
                                .setLastLogTerm(2)
                                .setLastLogIndex(7)
                                .setSticky(true)
                                .build(),
                "vote",
                        models.createVoteResponseBuilder()
                                .setGroupId(MessageCodec.GROUP)
                                .setSender(SENDER)
                                .setTerm(3)
                                .setGranted(true)
                                .build(),
                "pre-vote-request",
                        models.createPreVoteRequestBuilder()
                                .setGroupId(MessageCodec.GROUP)
                                .setSender(SENDER)
                                .setTerm(3)
                                .setLastLogTerm(2)
                                .setLastLogIndex(7)
                                .build(),
                "pre-vote",
                        models.createPreVoteResponseBuilder()
                                .setGroupId(MessageCodec.GROUP)
                                .setSender(SENDER)
                                .setTerm(3)
                                .setGranted(true)
                                .build(),
                "take-over",
                        models.createTriggerLeaderElectionRequestBuilder()
                                .setGroupId(MessageCodec.GROUP)
                                .setSender(SENDER)
                                .setTerm(3)
                                .setLastLogTerm(2)
                                .setLastLogIndex(7)
                                .build());
    }

    private InboundMessage read(String label) {
        return codec.read(N1, Unpooled.wrappedBuffer(GoldenFiles.readHex("raft-messages.hex", label)));
    }

    private byte[] encode(RaftMessage message) {
        return bytes(out -> codec.write(out, message, 9));
    }

    private static byte[] bytes(Consumer<ByteBuf> writer) {
        ByteBuf out = Unpooled.buffer();
        writer.accept(out);
        return ByteBufUtil.getBytes(out);
    }
}
