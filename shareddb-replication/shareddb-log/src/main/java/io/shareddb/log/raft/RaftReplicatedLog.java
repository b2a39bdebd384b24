package io.shareddb.log.raft;

import io.shareddb.log.AppendException;
import io.shareddb.log.AppendException.Reason;
import io.shareddb.log.LogCorruptException;
import io.shareddb.log.LogCursor;
import io.shareddb.log.LogListener;
import io.shareddb.log.LogSegment;
import io.shareddb.log.LogStart;
import io.shareddb.log.LogState;
import io.shareddb.log.LogTimings;
import io.shareddb.log.MemberChange;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import io.shareddb.log.ReadDemand;
import io.shareddb.log.ReplicatedLog;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.raft.internal.PublishedLogState;
import io.shareddb.log.raft.internal.RecordedTimings;
import io.shareddb.log.raft.internal.SegmentCursor;
import io.shareddb.log.segment.DirectoryDisk;
import io.shareddb.log.segment.Disk;
import io.shareddb.log.segment.SegmentLog;
import io.shareddb.log.segment.SnapshotMetadataStore;
import io.shareddb.log.segment.SnapshotMetadataStore.StoredSnapshot;
import io.shareddb.log.segment.TermStore;
import io.shareddb.log.transport.LogTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replicated log that combines MicroRaft's consensus with this module's segment files and transport. Thread-safe.
 *
 * <p>An append completes when the entry is on the disks of a quorum. With an even number of voters, half of them
 * suffice (2 of 4), because an election requires more than half of the votes.
 */
public final class RaftReplicatedLog implements ReplicatedLog {
    private static final Logger log = LoggerFactory.getLogger(RaftReplicatedLog.class);
    private static final int START_TIMEOUT_SECONDS = 60;
    private static final int CLOSE_TIMEOUT_SECONDS = 10;

    private final LogSettings settings;
    private final Disk disk;
    private final LogTransport transport;
    private final Executor background;
    private final Random random;
    private final @Nullable ExecutorService ownExecutor;
    private final PublishedLogState publishedState = new PublishedLogState();
    private final RecordedTimings timings = new RecordedTimings();
    private final AppendQueue appends;
    private final long openedNanos;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile @Nullable SegmentLog segments;
    private volatile @Nullable RaftCore core;

    private boolean expectExisting;
    private Predicate<NodeId> isWitness = member -> false;

    /**
     * Opens a log in {@code directory}, which stays locked until the log is closed. The caller must close the log even
     * if {@link #start} fails.
     *
     * @param transport closed together with the log, or immediately if this method fails
     */
    public static RaftReplicatedLog open(LogSettings settings, Path directory, LogTransport transport)
            throws IOException {
        Disk disk;
        try {
            disk = DirectoryDisk.open(directory);
        } catch (IOException | RuntimeException e) {
            transport.close();
            throw e;
        }
        ExecutorService fileExecutor =
                Executors.newFixedThreadPool(2, DaemonThreads.factory("shareddb-log-files-" + settings.self()));
        return new RaftReplicatedLog(settings, disk, transport, fileExecutor, new Random(), fileExecutor);
    }

    /**
     * Creates a log from the given components. Closing the log closes {@code disk} and {@code transport}, but not
     * {@code background}.
     */
    public RaftReplicatedLog(
            LogSettings settings, Disk disk, LogTransport transport, Executor background, Random random) {
        this(settings, disk, transport, background, random, null);
    }

    private RaftReplicatedLog(
            LogSettings settings,
            Disk disk,
            LogTransport transport,
            Executor background,
            Random random,
            @Nullable ExecutorService ownExecutor) {
        this.settings = settings;
        this.disk = disk;
        this.transport = transport;
        this.background = background;
        this.random = random;
        this.ownExecutor = ownExecutor;
        this.appends = new AppendQueue(transport.thread(), settings.maxPendingBytes());
        this.openedNanos = transport.thread().nanoTime();
    }

    /**
     * Resets a log to start after {@code position}, because the database has been reseeded from another node at that
     * position. The node keeps its term and vote. Must be called before {@link #start}, while no log is open on
     * {@code disk}.
     *
     * @param members the other node's committed membership, at that position or later
     * @param payload the result of {@link LogListener#takeSnapshot} on the other node at that position
     */
    public static void reset(Disk disk, Position position, Members members, ByteBuffer payload) throws IOException {
        SnapshotMetadataStore.open(disk)
                .save(new StoredSnapshot(
                        position,
                        true,
                        // Membership changes after the snapshot are replayed from the log.
                        Math.min(members.index(), position.index()),
                        members.all(),
                        members.voters(),
                        payload));
    }

    /** Calls {@link #reset(Disk, Position, Members, ByteBuffer)} for a directory, which is created if it is missing. */
    public static void reset(Path directory, Position position, Members members, ByteBuffer payload)
            throws IOException {
        try (Disk disk = DirectoryDisk.open(directory)) {
            reset(disk, position, members, payload);
        }
    }

    /**
     * Creates the files of a new log, so that the caller can record that the log exists before the node joins the
     * cluster. Does nothing if the log already exists. Must be called before {@link #start}.
     *
     * @throws LogCorruptException if only part of a log exists
     */
    public void createIfAbsent() throws IOException {
        var _ = RecoveredLog.loadOrCreateState(
                disk, settings, TermStore.open(disk), SnapshotMetadataStore.open(disk), expectExisting);
    }

    /**
     * Declares that the log existed before, so that missing files mean data loss instead of a new log. Must be called
     * before {@link #start}.
     */
    public void requireExisting() {
        expectExisting = true;
    }

    /**
     * Tells the log which members are witnesses. The leader does not let a witness take the place of another follower
     * in the quorum that receives entries without delay, so that a suitable successor has the newest entries. Must be
     * called before {@link #start}.
     *
     * @param isWitness called often on the log thread; must not block
     */
    public void setWitnesses(Predicate<NodeId> isWitness) {
        this.isWitness = isWitness;
    }

    @Override
    public void start(LogListener listener) {
        if (core != null || closed.get()) {
            throw new IllegalStateException("the Raft log was already started");
        }
        try {
            RecoveredLog recovered = RecoveredLog.of(disk, settings, background, expectExisting);
            segments = recovered.segments();
            runOnLogThread(() -> createCore(recovered, listener));
            transport.start(requireCore());
            runOnLogThread(requireCore()::start);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "the Raft log of " + settings.self() + " cannot start: " + e.getMessage(), e);
        }
    }

    /** Runs a startup step on the log thread and waits for it. */
    private void runOnLogThread(Runnable step) throws IOException {
        if (transport.thread().isCurrent()) {
            step.run();
            return;
        }
        CompletableFuture<Void> completion = new CompletableFuture<>();
        transport.thread().execute(() -> {
            try {
                step.run();
                completion.complete(null);
            } catch (RuntimeException | Error e) {
                completion.completeExceptionally(e);
            }
        });
        try {
            completion.get(START_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } catch (TimeoutException e) {
            throw new IOException("did not start within " + START_TIMEOUT_SECONDS + "s", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new IOException(e.getCause());
        }
    }

    private void createCore(RecoveredLog recovered, LogListener listener) {
        Optional<StoredSnapshot> snapshot = recovered.snapshots().metadata();
        snapshot.ifPresent(metadata -> {
            publishedState.advanceIndexes(
                    metadata.position().index(), metadata.position().index());
            listener.onSnapshot(
                    metadata.position(),
                    metadata.payload().duplicate(),
                    recovered.segments().firstIndex());
        });
        core = new RaftCore(
                new RaftCore.Dependencies(
                        settings,
                        transport,
                        publishedState,
                        timings,
                        listener,
                        background,
                        random,
                        isWitness,
                        openedNanos,
                        this::onStopped),
                recovered);
    }

    @Override
    public CompletionStage<Position> append(long term, ByteBuffer payload) {
        return appends.add(term, payload, closed.get() ? null : core);
    }

    private void onStopped(AppendException cause) {
        closed.set(true);
        appends.failAll(cause);
    }

    @Override
    public CompletionStage<Long> readBarrier() {
        CompletableFuture<Long> barrier = new CompletableFuture<>();
        return submit(barrier, running -> running.readBarrier(barrier));
    }

    @Override
    public OptionalLong leasedIndex() {
        RaftCore running = core;
        return running == null ? OptionalLong.empty() : running.leasedIndex();
    }

    @Override
    public CompletionStage<Void> ping() {
        CompletableFuture<Void> future = new CompletableFuture<>();
        return submit(future, running -> future.complete(null));
    }

    /** Runs {@code call} on the log thread, or fails {@code future} if the log is not open. */
    private <T> CompletionStage<T> submit(CompletableFuture<T> future, Consumer<RaftCore> call) {
        RaftCore running = core;
        if (running == null || closed.get() || !transport.thread().tryExecute(() -> call.accept(running))) {
            future.completeExceptionally(new AppendException(Reason.CLOSED, "the Raft log is not open"));
        }
        return future;
    }

    private RaftCore requireCore() {
        RaftCore running = core;
        if (running == null) {
            throw new IllegalStateException("the Raft log was not started");
        }
        return running;
    }

    private SegmentLog requireSegments() {
        SegmentLog opened = segments;
        if (opened == null) {
            throw new IllegalStateException("the Raft log was not started");
        }
        return opened;
    }

    @Override
    public LogState state() {
        SegmentLog opened = requireSegments();
        return publishedState.state(opened.firstIndex(), opened.lastIndex());
    }

    @Override
    public Set<NodeId> followersInSync() {
        RaftCore running = core;
        return running == null ? Set.of() : running.followersInSync();
    }

    @Override
    public LogCursor read(long fromIndex) {
        return new SegmentCursor(
                requireSegments(),
                publishedState,
                fromIndex,
                damage -> requireCore().onDamaged(damage));
    }

    @Override
    public List<LogSegment> segments() {
        SegmentLog opened = segments;
        return opened == null ? List.of() : opened.files();
    }

    @Override
    public CompletionStage<Optional<LogStart>> latestSnapshot() {
        CompletableFuture<Optional<LogStart>> future = new CompletableFuture<>();
        return submit(future, running -> future.complete(running.latestSnapshot()));
    }

    /** Makes a started log stop voting and acknowledging. Its entries stay readable. Idempotent; does not block. */
    public void retire() {
        var _ = submit(new CompletableFuture<>(), RaftCore::retire);
    }

    /** Returns the position of this node's last entry, committed or not. */
    public CompletionStage<Position> lastPosition() {
        CompletableFuture<Position> future = new CompletableFuture<>();
        return submit(future, running -> future.complete(running.lastPosition()));
    }

    @Override
    public CompletionStage<LogStart> currentSnapshot() {
        CompletableFuture<LogStart> future = new CompletableFuture<>();
        return submit(future, running -> running.currentSnapshot(future));
    }

    @Override
    public void expedite(ReadDemand demand) {
        RaftCore running = core;
        if (running != null && !closed.get()) {
            transport.thread().tryExecute(() -> running.expedite(demand));
        }
    }

    @Override
    public void compact(long index) {
        RaftCore running = core;
        if (running != null && !closed.get()) {
            transport.thread().tryExecute(() -> running.compact(index));
        }
    }

    @Override
    public CompletionStage<Void> transferLeadership(NodeId to, Duration timeout) {
        CompletableFuture<Void> future = new CompletableFuture<>();
        Duration effective = LogSettings.transferTimeout(timeout, settings.heartbeat());
        return submit(future, running -> running.transferLeadership(to, effective, future));
    }

    @Override
    public CompletionStage<Members> changeMembers(MemberChange change) {
        CompletableFuture<Members> future = new CompletableFuture<>();
        return submit(future, running -> running.changeMembers(change, future));
    }

    @Override
    public LogTimings timings() {
        return timings.snapshot();
    }

    /**
     * Closes the log immediately, and leaves the other nodes to detect the loss. To avoid a failover, transfer the
     * leadership first.
     */
    @Override
    public void close() {
        closed.set(true);
        RaftCore running = core;
        if (running != null) {
            CompletableFuture<Void> completion = new CompletableFuture<>();
            try {
                if (transport.thread().isCurrent()) {
                    running.close();
                } else {
                    transport.thread().execute(() -> {
                        running.close();
                        completion.complete(null);
                    });
                    completion.get(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
                log.warn("the Raft log of {} did not stop cleanly", settings.self(), e);
            }
        }
        transport.close();
        if (ownExecutor != null) {
            ownExecutor.shutdown();
        }
        try {
            SegmentLog opened = segments;
            if (opened != null) {
                opened.close();
            }
            disk.close();
        } catch (IOException e) {
            log.warn("cannot close the Raft log of {} in {}", settings.self(), disk.describe(), e);
        }
    }
}
