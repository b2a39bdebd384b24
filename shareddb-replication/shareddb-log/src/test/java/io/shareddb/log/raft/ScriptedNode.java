package io.shareddb.log.raft;

import io.microraft.MembershipChangeMode;
import io.microraft.model.impl.groupop.DefaultUpdateRaftGroupMembersOpOrBuilder;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.RaftMessage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.log.LogState;
import io.shareddb.log.MemberChange;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import io.shareddb.log.ReadDemand;
import io.shareddb.log.raft.internal.EntryKind;
import io.shareddb.log.segment.LogRecord;
import io.shareddb.log.segment.MemoryDisk;
import io.shareddb.log.simulation.VirtualTime;
import io.shareddb.log.transport.LogThread;
import io.shareddb.log.transport.LogTransport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One real log, {@code n1}, in virtual time. The test plays all other nodes: it chooses each message that the log
 * receives, and inspects the messages that the log sends.
 *
 * <p>The heartbeat and the election timeout are 100 ms, and the leader timeout is 500 ms. The log takes a snapshot
 * every {@value #SNAPSHOT_EVERY} entries.
 */
final class ScriptedNode {
    static final NodeId N1 = new NodeId("n1");
    static final NodeId N2 = new NodeId("n2");
    static final NodeId N3 = new NodeId("n3");
    static final NodeId N4 = new NodeId("n4");
    static final NodeId N5 = new NodeId("n5");
    static final NodeId N6 = new NodeId("n6");
    static final int SNAPSHOT_EVERY = 10;

    private record Sent(NodeId to, Object message) {}

    private final VirtualTime time = new VirtualTime();
    private final MessageCodec codec = new MessageCodec();
    private final MemoryDisk disk = new MemoryDisk("disk of n1");
    private final RecordingListener listener = new RecordingListener();
    private final List<Sent> sent = new ArrayList<>();
    private final Set<NodeId> witnesses = new HashSet<>();
    private final LogSettings settings;
    private Transport transport;
    private RaftReplicatedLog log;

    /** Starts the log with the given initial voters. If they do not include {@code n1}, that node is a learner. */
    ScriptedNode(NodeId... voters) {
        this(SNAPSHOT_EVERY, voters);
    }

    ScriptedNode(int snapshotEvery, NodeId... voters) {
        settings = LogSettings.of("scripted", N1, List.of(voters))
                .withSegmentBytes(1 << 16)
                .withSnapshotEvery(snapshotEvery);
        transport = new Transport();
        log = start(transport);
    }

    private RaftReplicatedLog start(Transport newTransport) {
        RaftReplicatedLog started = new RaftReplicatedLog(settings, disk, newTransport, Runnable::run, new NoJitter());
        started.setWitnesses(witnesses::contains);
        started.start(listener);
        return started;
    }

    /** Kills the process and starts a new log on the same disk. */
    void restart() {
        transport.close();
        disk.kill();
        transport = new Transport();
        log = start(transport);
    }

    /** Restarts the log from another node's snapshot at {@code position}, as a joining node does. */
    void restartFromSnapshot(Position position) throws IOException {
        transport.close();
        disk.kill();
        RaftReplicatedLog.reset(disk, position, Members.ofVoters(settings.voters()), listener.takeSnapshot());
        transport = new Transport();
        log = start(transport);
    }

    void addWitness(NodeId member) {
        witnesses.add(member);
    }

    void rejectTasks() {
        transport.rejecting = true;
    }

    void failNextClockRead() {
        transport.clockFails = true;
    }

    RaftReplicatedLog log() {
        return log;
    }

    LogState state() {
        return log.state();
    }

    MemoryDisk disk() {
        return disk;
    }

    RecordingListener listener() {
        return listener;
    }

    /** Advances the time and runs all tasks that become due. */
    void advance(long millis) {
        long until = time.nanos() + Duration.ofMillis(millis).toNanos();
        while (time.step(until)) {
            // The loop condition runs the tasks.
        }
    }

    /** Returns and forgets the messages of one type that the log has sent to {@code peer}, oldest first. */
    <T> List<T> takeSent(NodeId peer, Class<T> type) {
        advance(0);
        List<Sent> matching = sent.stream()
                .filter(each -> each.to().equals(peer) && type.isInstance(each.message()))
                .toList();
        sent.removeAll(matching);
        return matching.stream().map(each -> type.cast(each.message())).toList();
    }

    /** Like {@link #takeSent}, but returns only the newest message, which must exist. */
    <T> T takeLastSent(NodeId peer, Class<T> type) {
        List<T> messages = takeSent(peer, type);
        if (messages.isEmpty()) {
            throw new AssertionError("n1 sent no " + type.getSimpleName() + " to " + peer);
        }
        return messages.get(messages.size() - 1);
    }

    void forgetSent() {
        sent.clear();
    }

    // --- Steps of the protocol

    /** Waits for the leader timeout, and lets {@code n2} and {@code others} grant the pre-vote and the vote. */
    void winElection(NodeId... others) {
        forgetSent();
        advance(700);
        int term = takeLastSent(N2, PreVoteRequest.class).getTerm();
        List<NodeId> voters = Stream.concat(Stream.of(N2), Stream.of(others)).toList();
        voters.forEach(voter -> receivePreVote(voter, term));
        voters.forEach(voter ->
                receive(voter, frame -> frame.writeByte(5).writeInt(term).writeBoolean(true)));
    }

    /** Lets {@code follower} acknowledge each append request until the leader has nothing more to send. */
    void replicateTo(NodeId follower) {
        List<AppendEntriesRequest> requests = takeSent(follower, AppendEntriesRequest.class);
        while (!requests.isEmpty()) {
            requests.forEach(request -> acknowledge(follower, request));
            requests = takeSent(follower, AppendEntriesRequest.class);
        }
    }

    /** Asks the leader to add a learner, without replicating the change. */
    CompletableFuture<Members> addLearner(NodeId learner) {
        MemberChange change = new MemberChange(
                MemberChange.Kind.ADD, learner, state().members().index());
        CompletableFuture<Members> result = log.changeMembers(change).toCompletableFuture();
        advance(0);
        return result;
    }

    // --- Messages from the other nodes. MessageCodec documents their layout.

    /** Delivers an append request. The previous entry and the new ones belong to {@code term}. */
    void receiveAppend(NodeId leader, int term, long previousIndex, long commitIndex, List<RaftEntry> entries) {
        int previousTerm = previousIndex == 0 ? 0 : term;
        RaftMessage request =
                codec.append(new Endpoint(leader), term, previousTerm, previousIndex, commitIndex, 0, 0, entries);
        receive(leader, frame -> codec.write(frame, request, 0));
    }

    void receiveHeartbeat(NodeId leader, int term) {
        receiveAppend(leader, term, 0, 0, List.of());
    }

    void acknowledge(NodeId follower, AppendEntriesRequest request) {
        long lastIndex = request.getPreviousLogIndex() + request.getLogEntries().size();
        receive(
                follower,
                frame -> frame.writeByte(2)
                        .writeInt(request.getTerm())
                        .writeLong(lastIndex)
                        .writeLong(request.getQuerySequenceNumber())
                        .writeLong(request.getFlowControlSequenceNumber()));
    }

    /** Lets {@code follower} reject {@code request} because its log ends at {@code lastIndex}. */
    void reject(NodeId follower, AppendEntriesRequest request, long lastIndex) {
        RaftMessage response = codec.failureResponse(
                new Endpoint(follower),
                request.getTerm(),
                request.getPreviousLogIndex() + 1,
                request.getQuerySequenceNumber(),
                request.getFlowControlSequenceNumber());
        receive(follower, frame -> codec.write(frame, response, lastIndex));
    }

    /**
     * Delivers the vote request of a candidate with an empty log. A sticky request is rejected while the current leader
     * is alive; only a leadership transfer sends a non-sticky one.
     */
    void receiveVoteRequest(NodeId candidate, int term, boolean sticky) {
        receive(
                candidate,
                frame -> frame.writeByte(4)
                        .writeInt(term)
                        .writeInt(0)
                        .writeLong(0)
                        .writeBoolean(sticky));
    }

    void receiveRejection(NodeId voter, int term) {
        receive(voter, frame -> frame.writeByte(5).writeInt(term).writeBoolean(false));
    }

    /** Delivers the pre-vote request of a node with an empty log. */
    void receivePreVoteRequest(NodeId candidate, int term) {
        receive(
                candidate,
                frame -> frame.writeByte(6).writeInt(term).writeInt(0).writeLong(0));
    }

    void receivePreVote(NodeId voter, int term) {
        receive(voter, frame -> frame.writeByte(7).writeInt(term).writeBoolean(true));
    }

    void receivePreVoteRejection(NodeId voter, int term) {
        receive(voter, frame -> frame.writeByte(7).writeInt(term).writeBoolean(false));
    }

    /** Delivers a leadership transfer request from a leader whose log is empty. */
    void receiveTakeOver(NodeId leader, int term) {
        receive(leader, frame -> frame.writeByte(8).writeInt(term).writeInt(0).writeLong(0));
    }

    void receiveExpedite(NodeId follower, ReadDemand demand) {
        receive(follower, frame -> codec.writeExpedite(frame, demand));
    }

    void receiveBehind(NodeId leader, int term, long committedIndex) {
        receive(
                leader,
                frame -> frame.writeByte(9)
                        .writeInt(term)
                        .writeLong(committedIndex)
                        .writeLong(0));
    }

    void respondToFetch(NodeId source, InboundMessage.FetchRequest fetch, List<RaftEntry> entries) {
        List<LogRecord> records = entries.stream()
                .map(entry ->
                        new LogRecord(entry.getIndex(), entry.getTerm(), RaftEntry.kind(entry), RaftEntry.bytes(entry)))
                .toList();
        receive(source, frame -> codec.writeFetchResponse(frame, fetch.requestId(), 1, fetch.fromIndex(), records));
    }

    private void receive(NodeId from, Consumer<ByteBuf> writer) {
        ByteBuf frame = Unpooled.buffer();
        writer.accept(frame);
        LogTransport.Receiver receiver = Objects.requireNonNull(transport.receiver);
        receiver.onFrame(from, frame);
        frame.release();
        receiver.onBatchEnd();
        advance(0);
    }

    /** Returns the entries {@code first} to {@code last}. Each has a payload such as "3 of term 1". */
    static List<RaftEntry> entries(int term, long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(
                        index -> RaftEntry.of(index, term, EntryKind.APPLICATION, payload(index + " of term " + term)))
                .toList();
    }

    static ByteBuffer payload(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns an entry of term 1 that adds or removes {@code node} and results in {@code members}. */
    static RaftEntry membershipEntry(MembershipChangeMode mode, NodeId node, Members members) {
        return new RaftEntry()
                .setIndex(members.index())
                .setTerm(1)
                .setOperation(new DefaultUpdateRaftGroupMembersOpOrBuilder()
                        .setMode(mode)
                        .setEndpoint(new Endpoint(node))
                        .setMembers(Endpoint.listOf(members.all()))
                        .setVotingMembers(Endpoint.listOf(members.voters()))
                        .build())
                .build();
    }

    private static final class NoJitter extends Random {
        private static final long serialVersionUID = 1;

        @Override
        public int nextInt(int bound) {
            return 0;
        }
    }

    /** Records outgoing messages instead of sending them. No task runs after it is closed. */
    private final class Transport implements LogTransport, LogThread {
        private @Nullable Receiver receiver;
        private boolean closed;
        private boolean rejecting;
        private boolean clockFails;

        @Override
        public LogThread thread() {
            return this;
        }

        @Override
        public void start(Receiver started) {
            receiver = started;
        }

        @Override
        public ByteBuf allocateFrame(int expectedBytes) {
            return Unpooled.buffer(expectedBytes);
        }

        @Override
        public void send(NodeId to, ByteBuf frame) {
            InboundMessage message = codec.read(N1, frame);
            frame.release();
            sent.add(new Sent(to, message instanceof InboundMessage.Plain plain ? plain.message() : message));
        }

        @Override
        public void flush() {}

        @Override
        public boolean isConnected(NodeId peer) {
            return true;
        }

        @Override
        public void disconnect() {}

        @Override
        public void close() {
            closed = true;
        }

        @Override
        public void execute(Runnable task) {
            if (rejecting) {
                throw new RejectedExecutionException();
            }
            schedule(task, Duration.ZERO);
        }

        @Override
        public void schedule(Runnable task, Duration delay) {
            time.after(delay.toNanos(), () -> {
                if (!closed) {
                    task.run();
                }
            });
        }

        @Override
        public boolean isCurrent() {
            return true;
        }

        @Override
        public long nanoTime() {
            if (clockFails) {
                clockFails = false;
                throw new IllegalStateException("injected failure");
            }
            return time.nanos();
        }
    }
}
