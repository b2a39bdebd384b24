package io.shareddb.log.raft;

import static io.microraft.RaftRole.LEARNER;

import io.microraft.Ordered;
import io.microraft.QueryPolicy;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.RaftNodeStatus;
import io.microraft.exception.CannotReplicateException;
import io.microraft.exception.NotLeaderException;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.LeaderState;
import io.microraft.impl.state.LeadershipTransferState;
import io.microraft.impl.state.RaftGroupMembersState;
import io.microraft.impl.state.RaftState;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import io.netty.buffer.ByteBuf;
import io.shareddb.log.AppendException;
import io.shareddb.log.AppendException.Reason;
import io.shareddb.log.LogCorruptException;
import io.shareddb.log.LogListener;
import io.shareddb.log.LogStart;
import io.shareddb.log.MemberChange;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import io.shareddb.log.ReadDemand;
import io.shareddb.log.RemovedException;
import io.shareddb.log.ReplicatedLog;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.Failures;
import io.shareddb.log.lease.LeaseMessage;
import io.shareddb.log.lease.RaftView;
import io.shareddb.log.lease.ReadLeases;
import io.shareddb.log.raft.internal.Acknowledgements;
import io.shareddb.log.raft.internal.PublishedLogState;
import io.shareddb.log.raft.internal.RecordedTimings;
import io.shareddb.log.segment.SegmentLog;
import io.shareddb.log.transport.LogTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives the MicroRaft node: passes messages and calls to it, and publishes its state. Log thread only.
 *
 * <p>The message filters work around bugs in MicroRaft; see the package documentation.
 */
final class RaftCore implements LogTransport.Receiver, SegmentRaftStore.SyncObserver, StateMachineAdapter.Callbacks {
    private static final Logger log = LoggerFactory.getLogger(RaftCore.class);
    private static final int BATCH_ENTRIES = 2_000;
    private static final int NEVER_SECONDS = 1_000_000;

    record Dependencies(
            LogSettings settings,
            LogTransport transport,
            PublishedLogState publishedState,
            RecordedTimings timings,
            LogListener listener,
            Executor background,
            Random random,
            Predicate<NodeId> isWitness,
            long openedNanos,
            Consumer<AppendException> onStopped) {}

    private record Transfer(NodeId to, CompletableFuture<Void> future) {}

    private final Dependencies dependencies;
    private final LogSettings settings;
    private final LogTransport transport;
    private final LogListener listener;
    private final PublishedLogState publishedState;
    private final SegmentLog segments;
    private final SegmentRaftStore store;
    private final MessageCodec codec = new MessageCodec();
    private final RaftThread raftThread;
    private final Outbox outbox;
    private final Replicator replicator;
    private final ReadBarriers barriers;
    private final ReadLeases leases;
    private final FetchServer fetchServer;
    private final RaftNodeImpl node;
    private final AppendResponseFilter responseFilter;
    private final AppendRequestFilter requestFilter;
    private final MemberChanges memberChanges;
    private final CatchUp catchUp;
    private final Elections elections;
    private final Acknowledgements acknowledgements;
    private final List<PendingAppend> unwritten = new ArrayList<>();
    private final ArrayDeque<PendingAppend> pending = new ArrayDeque<>();
    private final List<Transfer> transfers = new ArrayList<>();
    private boolean stopped;
    private boolean ready; // This node is the leader and has delivered the first entry of its term.
    private long announcedTerm; // The term of the last onLeader call, or 0 after onNotLeader.
    private long publishedTerm = -1;
    private @Nullable NodeId publishedLeader;
    private boolean wasLeader;
    private @Nullable RaftGroupMembersState publishedMembers;
    private @Nullable RaftGroupMembersState publishedCommittedMembers;
    private boolean closing;
    private long writeEndNanos;

    RaftCore(Dependencies dependencies, RecoveredLog recovered) {
        this.dependencies = dependencies;
        this.settings = dependencies.settings();
        this.transport = dependencies.transport();
        this.listener = dependencies.listener();
        this.publishedState = dependencies.publishedState();
        this.segments = recovered.segments();
        this.store = new SegmentRaftStore(recovered, settings.cacheBytes(), this, this::fail);
        this.raftThread = new RaftThread(
                transport.thread(),
                settings.heartbeat(),
                this::scheduleElectionTimeout,
                this::currentTransfer,
                this::tick,
                this::afterTask);
        ScaledClock clock = new ScaledClock(transport.thread(), settings.heartbeat(), settings.leaderTimeout());
        this.outbox = new Outbox(transport, codec, segments, this::isPrematurePreVote, this::fail);
        this.fetchServer = new FetchServer(
                segments, publishedState, transport, codec, dependencies.background(), this::onDamaged, this::fail);
        int recoveredEntries = recovered.entries().size();
        RaftConfig config = RaftConfig.newBuilder()
                .setLeaderHeartbeatPeriodSecs(1)
                .setLeaderHeartbeatTimeoutSecs(settings.leaderTimeout().toMillis()
                        / settings.heartbeat().toMillis())
                .setLeaderElectionTimeoutMillis(1_000)
                .setAppendEntriesRequestBatchSize(BATCH_ENTRIES)
                .setCommitCountToTakeSnapshot(settings.snapshotEvery())
                .setMaxPendingLogEntryCount(Math.max(settings.maxPendingEntries(), recoveredEntries))
                .setTransferSnapshotsFromFollowersEnabled(false)
                .setRaftNodeReportPublishPeriodSecs(NEVER_SECONDS)
                .build();
        this.node = (RaftNodeImpl) RaftNode.newBuilder()
                .setGroupId(MessageCodec.GROUP)
                .setRestoredState(recovered.toRestoredState())
                .setConfig(config)
                .setExecutor(raftThread)
                .setTransport(outbox)
                .setStateMachine(new StateMachineAdapter(listener, this, settings))
                .setModelFactory(new RaftModels())
                .setStore(store)
                .setRandom(new Elections.Jitter(dependencies.random()))
                .setClock(clock)
                .build();
        this.leases = new ReadLeases(
                settings.self(),
                transport.thread(),
                this::sendLease,
                dependencies.random().nextLong(),
                this::onPromiseEnded);
        this.replicator = new Replicator(
                node,
                codec,
                transport.thread(),
                settings.heartbeat(),
                dependencies.isWitness(),
                leases::isHolder,
                this::afterTask);
        outbox.setReplicator(replicator);
        this.responseFilter = new AppendResponseFilter(node, codec, leases, this::handle);
        this.requestFilter = new AppendRequestFilter(node, codec, this::handle, this::fail);
        this.memberChanges = new MemberChanges(node);
        this.catchUp = new CatchUp(
                node,
                transport,
                codec,
                settings.maxPendingEntries(),
                requestFilter::append,
                listener::onReseedRequired);
        this.elections = new Elections(node, clock, transport, dependencies.random(), this::isStopped, this::afterTask);
        this.barriers = new ReadBarriers(transport.thread(), this::query);
        this.acknowledgements = new Acknowledgements(transport.thread()::nanoTime, settings.leaderTimeout());
        leases.onAppended(segments.lastIndex());
        if (node.state().term() > 0) {
            leases.onRestarted(node.state().term(), dependencies.openedNanos());
        }
    }

    private CompletableFuture<Ordered<Object>> query() {
        CompletableFuture<Ordered<Object>> result = raftThread.runInline(() ->
                node.query(StateMachineAdapter.BARRIER, QueryPolicy.LINEARIZABLE, Optional.empty(), Optional.empty()));
        outbox.flush();
        return result;
    }

    /** Starts the MicroRaft node. The core accepts messages and calls from then on. */
    void start() {
        CompletableFuture<Ordered<Object>> started = raftThread.runInline(node::start);
        if (started.isCompletedExceptionally()) {
            throw new IllegalStateException("the Raft log of " + settings.self() + " could not start", cause(started));
        }
        if (node.state().role() == LEARNER) {
            node.toFollower(node.state().term()); // Cancels the pre-vote that the learner has started.
        }
        publishMembers();
        afterTask();
    }

    private static Throwable cause(CompletableFuture<?> failed) {
        Throwable failure = failed.handle((value, thrown) -> thrown).join();
        return Failures.unwrap(failure);
    }

    // --- Messages

    @Override
    public void onFrame(NodeId from, ByteBuf frame) {
        if (stopped) {
            return;
        }
        switch (codec.read(from, frame)) {
            case InboundMessage.Plain plain -> onRaftMessage(plain.message());
            case InboundMessage.Mismatch mismatch -> {
                responseFilter.onMismatch(mismatch.message(), mismatch.lastIndex());
                replicator.onMismatch(mismatch.message());
            }
            case InboundMessage.Expedite request -> replicator.onExpedite(new Endpoint(from), request.demand());
            case InboundMessage.Lease lease -> lease.message().ifPresent(message -> leases.onMessage(from, message));
            case InboundMessage.Behind behind -> onBehind(from, behind);
            case InboundMessage.FetchRequest fetch -> fetchServer.serve(from, fetch);
            case InboundMessage.FetchResponse fetched -> catchUp.onFetched(fetched);
        }
        publishChanges();
    }

    @Override
    public void onBatchEnd() {
        if (!stopped) {
            elections.recordContact();
            publishMatchIndexes();
            outbox.flush();
        }
    }

    private void handle(RaftMessage message) {
        raftThread.runInline(() -> {
            node.handle(message);
            return message;
        });
    }

    private void onRaftMessage(RaftMessage message) {
        if (message instanceof AppendEntriesRequest request) {
            requestFilter.append(request);
        } else if (message instanceof AppendEntriesSuccessResponse response) {
            recordAcknowledgement(response);
            replicator.onSuccess(response);
            responseFilter.onSuccess(response);
        } else if ((message instanceof VoteRequest || message instanceof VoteResponse)
                && leases.forbidsElection(message.getTerm())) {
            afterLeases(() -> onRaftMessage(message));
        } else if (message instanceof VoteRequest request) {
            // A node that knows no leader need not wait for a leader timeout before it votes.
            handle(elections.hasLeader() ? request : codec.withoutStickiness(request));
            elections.recordVote();
        } else if (message instanceof VoteResponse response && isVoter()) {
            elections.recordResponse(response);
            handle(response);
        } else if (message instanceof PreVoteResponse response && elections.revealsLaterTerm(response)) {
            elections.adoptTerm(response.getTerm());
        } else if (!isIgnored(message)) {
            handle(message);
        }
    }

    private void recordAcknowledgement(AppendEntriesSuccessResponse response) {
        RaftState state = node.state();
        if (state.leaderState() != null && response.getTerm() == state.term()) {
            acknowledgements.record(Endpoint.id(response.getSender()), response.getLastLogIndex(), state.commitIndex());
        }
    }

    /** Implements {@link ReplicatedLog#followersInSync}. Any thread may call this method. */
    Set<NodeId> followersInSync() {
        return acknowledgements.current();
    }

    /** A non-voter never stands for election, because MicroRaft would count its own vote. */
    private boolean isIgnored(RaftMessage message) {
        boolean isVote = message instanceof VoteResponse
                || message instanceof PreVoteResponse
                || message instanceof TriggerLeaderElectionRequest;
        return (isVote && !isVoter()) || isPrematurePreVote(message);
    }

    private @Nullable LeadershipTransferState currentTransfer() {
        return node.state().leadershipTransferState();
    }

    private void scheduleElectionTimeout(Runnable nextElection, Duration delay) {
        elections.scheduleTimeout(nextElection, delay);
    }

    private boolean isPrematurePreVote(RaftMessage message) {
        return (message instanceof PreVoteRequest || message instanceof PreVoteResponse)
                && elections.isAwaitingElectionResult();
    }

    /** Returns whether this node is a voter in the latest membership in its log. */
    private boolean isVoter() {
        return node.state().isVotingMember(node.getLocalEndpoint());
    }

    /**
     * Responds to the notice as if it were a heartbeat, so that the leader learns that this node is alive and how far
     * its log is committed. Then starts to fetch the missing entries.
     */
    private void onBehind(NodeId from, InboundMessage.Behind behind) {
        handle(codec.append(new Endpoint(from), behind.term(), 0, 0, 0, behind.querySequenceNumber(), 0, List.of()));
        RaftState state = node.state();
        if (!stopped && state.term() == behind.term() && new Endpoint(from).equals(state.leader())) {
            catchUp.onBehind(from, behind.term(), behind.committedIndex());
        }
    }

    @Override
    public void onRefused(NodeId peer) {
        if (!stopped) {
            elections.onRefused(peer);
        }
    }

    private void tick() {
        elections.tick();
        catchUp.tick();
    }

    // --- Read leases

    /** Implements {@link ReplicatedLog#leasedIndex}. Any thread may call this method. */
    OptionalLong leasedIndex() {
        return leases.leasedIndex();
    }

    private void sendLease(NodeId to, LeaseMessage message) {
        ByteBuf frame = transport.allocateFrame(80);
        codec.writeLease(frame, message);
        transport.send(to, frame);
        transport.flush();
    }

    private void afterLeases(Runnable action) {
        leases.whenReleased(() -> {
            if (!stopped) {
                action.run();
                publishChanges();
            }
        });
    }

    private void onPromiseEnded() {
        if (!stopped) {
            responseFilter.applyCommitLimit();
            afterTask();
        }
    }

    private void updateLeases() {
        RaftState state = node.state();
        leases.onViewChanged(new RaftView(
                settings.self(),
                state.term(),
                wasLeader && !ready ? null : publishedLeader,
                MemberChanges.members(state.effectiveGroupMembers()),
                state.effectiveGroupMembers() == state.committedGroupMembers(),
                state.logReplicationQuorumSize()));
    }

    // --- Calls from the application

    /** Passes an append to MicroRaft. Entries are appended in the order of the calls. */
    void append(PendingAppend append) {
        if (stopped) {
            append.future.completeExceptionally(closedException());
            return;
        }
        RaftState state = node.state();
        if (state.leaderState() == null || state.term() != append.term) {
            append.fail(
                    Reason.NOT_LEADER,
                    "cannot append in term " + append.term + ": this node "
                            + (state.leaderState() == null ? "follows" : "leads") + " in term " + state.term());
            return;
        }
        append.dequeuedNanos = transport.thread().nanoTime();
        dependencies.timings().queue.record(append.dequeuedNanos - append.submittedNanos);
        CompletableFuture<Ordered<EntryData>> replicated = raftThread.runInline(() -> node.replicate(append.entry));
        if (replicated.isCompletedExceptionally()) {
            onAppendRejected(append, cause(replicated));
            return;
        }
        unwritten.add(append);
        pending.add(append);
        var _ = replicated.whenComplete((value, failure) -> onAppendCompleted(append, failure));
    }

    private void onAppendRejected(PendingAppend append, Throwable cause) {
        if (cause instanceof NotLeaderException) {
            append.fail(Reason.NOT_LEADER, "this node is not the leader");
        } else if (cause instanceof CannotReplicateException) {
            boolean transferring = node.state().leadershipTransferState() != null;
            append.fail(
                    transferring ? Reason.NOT_LEADER : Reason.OVERLOADED,
                    transferring ? "a switchover is in progress" : "too many entries are waiting for a quorum");
        } else {
            append.fail(Reason.UNKNOWN, "the Raft log failed: " + FailureText.of(cause));
            fail(cause);
        }
    }

    private void onAppendCompleted(PendingAppend append, @Nullable Throwable failure) {
        if (failure == null) {
            dependencies.timings().quorum.record(transport.thread().nanoTime() - append.submittedNanos);
            append.future.complete(append.entry.position());
        } else {
            append.fail(Reason.UNKNOWN, "leadership was lost before a quorum had the entry; it may still commit");
        }
        while (!pending.isEmpty() && pending.element().future.isDone()) {
            pending.remove();
        }
    }

    void readBarrier(CompletableFuture<Long> barrier) {
        if (stopped) {
            barrier.completeExceptionally(closedException());
        } else {
            barriers.add(barrier);
            outbox.flush();
        }
    }

    /** Implements {@link ReplicatedLog#expedite}. */
    void expedite(ReadDemand demand) {
        RaftEndpoint leader = node.state().leader();
        if (!stopped && node.state().leaderState() != null && demand == ReadDemand.WAITING) {
            node.state().remoteMembers().forEach(follower -> replicator.onExpedite(follower, demand));
            afterTask();
        }
        if (!stopped && leader != null && node.state().leaderState() == null) {
            ByteBuf frame = transport.allocateFrame(32);
            codec.writeExpedite(frame, demand);
            transport.send(Endpoint.id(leader), frame);
            transport.flush();
        }
    }

    void transferLeadership(NodeId to, Duration timeout, CompletableFuture<Void> future) {
        if (stopped) {
            future.completeExceptionally(closedException());
            return;
        }
        if (node.state().leaderState() == null) {
            future.completeExceptionally(new AppendException(Reason.NOT_LEADER, "this node is not the leader"));
            return;
        }
        if (to.equals(settings.self())) {
            future.complete(null);
            return;
        }
        CompletableFuture<Ordered<Object>> result =
                raftThread.runInline(() -> node.transferLeadership(new Endpoint(to)));
        Transfer transfer = new Transfer(to, future);
        transfers.add(transfer);
        var _ = result.whenComplete((value, failure) -> {
            if (failure != null) {
                future.completeExceptionally(failure);
            }
        });
        transport
                .thread()
                .schedule(
                        () -> future.completeExceptionally(new TimeoutException(
                                to + " did not take over leadership within " + timeout.toMillis() + "ms")),
                        timeout);
        afterTask();
    }

    void changeMembers(MemberChange change, CompletableFuture<Members> future) {
        if (stopped) {
            future.completeExceptionally(closedException());
            return;
        }
        if (ready && (change.kind() == MemberChange.Kind.DEMOTE || change.kind() == MemberChange.Kind.REMOVE)) {
            // The member does not receive this entry before its commit, and the last voter could wait for no holder.
            leases.whenReleased(() -> appendChange(change, future));
        } else {
            appendChange(change, future);
        }
    }

    private void appendChange(MemberChange change, CompletableFuture<Members> future) {
        if (stopped) {
            future.completeExceptionally(closedException());
        } else {
            raftThread.runTask(() -> memberChanges.change(change, ready, future));
            afterTask();
        }
    }

    /** Takes a snapshot from which a new member's log can start. */
    void currentSnapshot(CompletableFuture<LogStart> future) {
        try {
            future.complete(CurrentSnapshot.of(node.state(), listener));
        } catch (RuntimeException e) {
            future.completeExceptionally(e);
        }
    }

    Optional<LogStart> latestSnapshot() {
        return store.latestSnapshot();
    }

    Position lastPosition() {
        return new Position(
                node.state().log().lastLogOrSnapshotTerm(), node.state().log().lastLogOrSnapshotIndex());
    }

    void compact(long index) {
        if (!stopped) {
            try {
                store.compact(index);
            } catch (IOException e) {
                fail(e);
            }
        }
    }

    // --- Callbacks from MicroRaft

    @Override
    public boolean isStopped() {
        return stopped;
    }

    @Override
    public long termOf(long index) {
        return node.state().log().getLogEntry(index).getTerm();
    }

    @Override
    public void onDelivered(Position position, boolean newTerm) {
        publishedState.advanceIndexes(node.state().commitIndex(), position.index());
        leases.onCommitted(position.index());
        RaftState state = node.state();
        if (newTerm && state.leaderState() != null && state.term() == position.term() && !ready) {
            ready = true;
            announcedTerm = position.term();
            publishChanges();
            publishRole();
            notifyListener(() -> listener.onLeader(position.term()));
        }
    }

    @Override
    public void requestSnapshot() {
        // A direct call could run inline, within the delivery.
        transport.thread().tryExecute(() -> {
            if (!stopped) {
                var _ = node.takeSnapshot();
            }
        });
    }

    @Override
    public void onAppended(EntryData entry) {
        listener.onAppended(entry);
        leases.onAppended(entry.position().index());
    }

    @Override
    public void beforeWrite() {
        outbox.flush();
    }

    @Override
    public void afterWrite() {
        writeEndNanos = transport.thread().nanoTime();
        for (PendingAppend append : unwritten) {
            dependencies.timings().write.record(writeEndNanos - append.dequeuedNanos);
        }
        unwritten.clear();
    }

    @Override
    public void afterSync() {
        if (node.state().leaderState() != null) {
            dependencies.timings().sync.record(transport.thread().nanoTime() - writeEndNanos);
        }
    }

    /** Publishes state changes and flushes the outbox. Called after all work outside a batch of frames. */
    void afterTask() {
        if (!stopped) {
            publishChanges();
            publishMatchIndexes();
            outbox.flush();
        }
    }

    /** Publishes changes of the role, leader and membership, and notifies the listener. */
    private void publishChanges() {
        if (stopped) {
            return;
        }
        RaftState state = node.state();
        long term = state.term();
        RaftEndpoint leaderEndpoint = state.leader();
        NodeId leader = leaderEndpoint == null ? null : Endpoint.id(leaderEndpoint);
        boolean isLeader = state.leaderState() != null;
        boolean sameLeader = Objects.equals(leader, publishedLeader);
        if (state.effectiveGroupMembers() != publishedMembers
                || state.committedGroupMembers() != publishedCommittedMembers) {
            publishMembers();
            if (term == publishedTerm && sameLeader && isLeader == wasLeader) {
                updateLeases(); // Otherwise, the new role updates them below.
            }
        }
        if (node.getStatus() == RaftNodeStatus.TERMINATED && !closing) {
            onRemoved();
            return;
        }
        if (term == publishedTerm && sameLeader && isLeader == wasLeader) {
            return;
        }
        if (wasLeader && (!isLeader || term != publishedTerm)) {
            ready = false;
            unwritten.clear();
            acknowledgements.clear();
        }
        boolean changed = term != publishedTerm || !sameLeader;
        publishedTerm = term;
        publishedLeader = leader;
        wasLeader = isLeader;
        publishRole();
        barriers.onRoleChanged(isLeader, ready);
        if (announcedTerm != 0 && !ready) {
            long previousTerm = announcedTerm;
            announcedTerm = 0;
            notifyListener(() -> listener.onNotLeader(previousTerm));
        }
        if (changed) {
            notifyListener(() -> listener.onLeaderChanged(Optional.ofNullable(leader), term));
        }
        transfers.removeIf(transfer -> transfer.future().isDone()
                || (transfer.to().equals(leader) && transfer.future().complete(null)));
    }

    private void publishRole() {
        updateLeases();
        publishedState.updateRole(publishedTerm, publishedLeader, ready);
        if (wasLeader) {
            barriers.onRoleChanged(true, ready);
        } else {
            publishedState.updateMatchIndexes(Map.of());
        }
    }

    private void publishMembers() {
        RaftState state = node.state();
        publishedMembers = state.effectiveGroupMembers();
        publishedCommittedMembers = state.committedGroupMembers();
        publishedState.updateMembers(
                MemberChanges.members(state.effectiveGroupMembers()),
                MemberChanges.members(state.committedGroupMembers()));
    }

    /** Stops the log because this node's removal has been committed. */
    private void onRemoved() {
        RemovedException cause = new RemovedException(settings.self());
        log.info("the Raft log of {} is stopping: {}", settings.self(), cause.getMessage());
        retire();
        listener.onFatal(cause);
    }

    void retire() {
        if (!stopped) {
            stop();
            transport.disconnect();
        }
    }

    private void publishMatchIndexes() {
        LeaderState leaderState = node.state().leaderState();
        if (leaderState != null) {
            Map<NodeId, Long> matchIndexes = new HashMap<>();
            leaderState
                    .getFollowerStates()
                    .forEach((endpoint, follower) -> matchIndexes.put(Endpoint.id(endpoint), follower.matchIndex()));
            publishedState.updateMatchIndexes(matchIndexes);
        }
        publishedState.advanceIndexes(node.state().commitIndex(), node.state().lastApplied());
    }

    private void notifyListener(Runnable call) {
        if (stopped) {
            return;
        }
        try {
            call.run();
        } catch (RuntimeException | Error e) {
            fail(e);
        }
    }

    /**
     * Notifies the listener that old entries are unreadable. The log keeps running, because replication does not depend
     * on them. Any thread may call this method.
     */
    void onDamaged(LogCorruptException cause) {
        transport.thread().tryExecute(() -> notifyListener(() -> listener.onDamaged(cause)));
    }

    /** Stops the log after a fatal error. From then on, this node sends, acknowledges and delivers nothing. */
    @Override
    public void fail(Throwable cause) {
        if (stopped) {
            return;
        }
        log.error(
                "the Raft log of {} is stopping: term={} lastIndex={}",
                settings.self(),
                publishedTerm,
                segments.lastIndex(),
                cause);
        stop();
        transport.disconnect();
        try {
            listener.onFatal(cause);
        } catch (RuntimeException | Error e) {
            log.error("the listener of {} threw an exception in onFatal", settings.self(), e);
        }
    }

    /** Stops the log gracefully. */
    void close() {
        if (!stopped) {
            closing = true;
            var _ = raftThread.runInline(node::terminate);
            publishChanges();
            stop();
        }
    }

    private void stop() {
        stopped = true;
        leases.stop();
        raftThread.stop();
        outbox.stop();
        replicator.stop();
        acknowledgements.clear();
        ready = false;
        publishedState.updateRole(publishedTerm, null, false);
        for (PendingAppend append : pending) {
            append.fail(Reason.CLOSED, "the Raft log was closed or its disk failed; the entry may still commit");
        }
        pending.clear();
        unwritten.clear();
        barriers.stop(closedException());
        memberChanges.stop();
        transfers.forEach(transfer -> transfer.future().completeExceptionally(closedException()));
        dependencies.onStopped().accept(closedException());
        publishedState.close();
    }

    private static AppendException closedException() {
        return new AppendException(Reason.CLOSED, "the Raft log is closed or its disk failed");
    }
}
