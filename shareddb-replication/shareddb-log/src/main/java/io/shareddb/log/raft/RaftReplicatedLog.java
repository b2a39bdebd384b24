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
import io.shareddb.log.ReplicatedLog;
import io.shareddb.log.raft.internal.PublishedLogState;
import io.shareddb.log.raft.internal.RecordedTimings;
import io.shareddb.log.raft.internal.SegmentCursor;
import io.shareddb.log.segment.DirectoryDisk;
import io.shareddb.log.segment.Disk;
import io.shareddb.log.segment.MarkerStore;
import io.shareddb.log.segment.MarkerStore.Marker;
import io.shareddb.log.segment.SegmentLog;
import io.shareddb.log.segment.TermStore;
import io.shareddb.log.transport.LogTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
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
    private static final int START_SECONDS = 60;
    private static final int CLOSE_SECONDS = 10;

    private final LogSettings settings;
    private final Disk disk;
    private final LogTransport transport;
    private final Executor background;
    private final Random random;
    private final @Nullable ExecutorService ownExecutor;
    private final PublishedLogState board = new PublishedLogState();
    private final RecordedTimings timings = new RecordedTimings();
    private final AppendQueue appends;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile @Nullable SegmentLog segments;
    private volatile @Nullable RaftCore core;
    private volatile @Nullable SegmentRaftStore store;
    private boolean existing;

    /**
     * Opens a log in {@code directory}, which stays locked until {@link #close}. The caller must close the log even if
     * {@link #start} fails.
     *
     * @param transport closed together with the log, or immediately if this method fails
     */
    public static RaftReplicatedLog open(LogSettings settings, Path directory, LogTransport transport)
            throws IOException {
        Disk disk;
        try {
            disk = DirectoryDisk.open(directory);
        } catch (IOException e) {
            transport.close();
            throw e;
        }
        ExecutorService files = Executors.newFixedThreadPool(2, task -> {
            Thread thread = new Thread(task, "shareddb-log-files-" + settings.self());
            thread.setDaemon(true);
            return thread;
        });
        return new RaftReplicatedLog(settings, disk, transport, files, new Random(), files);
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
    }

    /**
     * Resets a log to start after {@code position}, because the database has been reseeded from another node at that
     * position. The node keeps its term and vote. Must be called before {@link #start}, while no log is open on
     * {@code disk}.
     *
     * @param members the other node's committed membership, at that position or later
     * @param payload the result of {@link LogListener#takeMarker} on the other node at that position
     */
    public static void reset(Disk disk, Position position, Members members, ByteBuffer payload) throws IOException {
        MarkerStore.open(disk)
                .save(new Marker(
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
     * Creates the files of a new log, so that the owner can record the log's existence before it joins the cluster.
     * Does nothing if the log already exists. Must be called before {@link #start}.
     *
     * @throws LogCorruptException if only part of a log exists
     */
    public void begin() throws IOException {
        var unused = RecoveredLog.identity(disk, settings, TermStore.open(disk), MarkerStore.open(disk), existing);
    }

    /**
     * Declares that the log existed before, so that missing files mean data loss instead of a new log. Must be called
     * before {@link #start}.
     */
    public void mustExist() {
        existing = true;
    }

    @Override
    public void start(LogListener listener) {
        if (core != null || closed.get()) {
            throw new IllegalStateException("the Raft log was already started");
        }
        try {
            RecoveredLog recovered = RecoveredLog.of(disk, settings, background, existing);
            segments = recovered.segments();
            onThread(() -> prepare(recovered, listener));
            transport.start(core());
            onThread(core()::start);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "the Raft log of " + settings.self() + " cannot start: " + e.getMessage(), e);
        }
    }

    /** Runs a startup step on the log thread and waits for it. */
    private void onThread(Runnable step) throws IOException {
        if (transport.thread().isCurrent()) {
            step.run();
            return;
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        transport.thread().execute(() -> {
            try {
                step.run();
                done.complete(null);
            } catch (RuntimeException | Error e) {
                done.completeExceptionally(e);
            }
        });
        try {
            done.get(START_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } catch (TimeoutException e) {
            throw new IOException("did not start within " + START_SECONDS + "s", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new IOException(e.getCause());
        }
    }

    private void prepare(RecoveredLog recovered, LogListener listener) {
        Optional<Marker> marker = recovered.markers().marker();
        marker.ifPresent(m -> {
            board.progress(m.position().index(), m.position().index());
            listener.onMarker(
                    m.position(), m.payload().duplicate(), recovered.segments().firstIndex());
        });
        PayloadCache cache = new PayloadCache(settings.cacheBytes(), recovered.segments());
        DeferredObserver observer = new DeferredObserver();
        SegmentRaftStore raftStore = new SegmentRaftStore(
                recovered.terms(), recovered.markers(), recovered.segments(), cache, observer, observer::fail);
        RaftCore started = new RaftCore(
                new RaftCore.Parts(
                        settings,
                        transport,
                        recovered.segments(),
                        board,
                        timings,
                        listener,
                        background,
                        random,
                        this::stopped),
                raftStore,
                recovered.restored());
        observer.core = started;
        store = raftStore;
        core = started;
    }

    /** Breaks the dependency cycle between the store, which notifies the core, and the core, which needs the store. */
    private static final class DeferredObserver implements SegmentRaftStore.SyncObserver {
        @Nullable
        RaftCore core;

        private RaftCore core() {
            RaftCore known = core;
            if (known == null) {
                throw new IllegalStateException("not started");
            }
            return known;
        }

        void fail(Throwable cause) {
            core().fail(cause);
        }

        @Override
        public void beforeWrite() {
            core().beforeWrite();
        }

        @Override
        public void afterWrite() {
            core().afterWrite();
        }

        @Override
        public void afterSync() {
            core().afterSync();
        }
    }

    @Override
    public CompletionStage<Position> append(long term, ByteBuffer payload) {
        return appends.add(term, payload, closed.get() ? null : core);
    }

    private void stopped(AppendException cause) {
        closed.set(true);
        appends.fail(cause);
    }

    @Override
    public CompletionStage<Long> readBarrier() {
        CompletableFuture<Long> barrier = new CompletableFuture<>();
        return onThread(barrier, running -> running.readBarrier(barrier));
    }

    private <T> CompletionStage<T> onThread(CompletableFuture<T> future, java.util.function.Consumer<RaftCore> call) {
        RaftCore running = core;
        if (running == null || closed.get()) {
            future.completeExceptionally(new AppendException(Reason.CLOSED, "the Raft log is not open"));
        } else {
            transport.thread().execute(() -> call.accept(running));
        }
        return future;
    }

    private RaftCore core() {
        RaftCore running = core;
        if (running == null) {
            throw new IllegalStateException("the Raft log was not started");
        }
        return running;
    }

    private SegmentLog openSegments() {
        SegmentLog opened = segments;
        if (opened == null) {
            throw new IllegalStateException("the Raft log was not started");
        }
        return opened;
    }

    @Override
    public LogState state() {
        SegmentLog opened = openSegments();
        return board.state(opened.firstIndex(), opened.lastIndex());
    }

    @Override
    public LogCursor read(long fromIndex) {
        return new SegmentCursor(openSegments(), board, fromIndex, damage -> core().damaged(damage));
    }

    @Override
    public List<LogSegment> segments() {
        SegmentLog opened = segments;
        return opened == null ? List.of() : opened.files();
    }

    @Override
    public CompletionStage<Optional<LogStart>> newestStart() {
        CompletableFuture<Optional<LogStart>> future = new CompletableFuture<>();
        return onThread(future, running -> {
            SegmentRaftStore opened = store;
            future.complete(opened == null ? Optional.empty() : opened.newestStart());
        });
    }

    @Override
    public CompletionStage<LogStart> presentStart() {
        CompletableFuture<LogStart> future = new CompletableFuture<>();
        return onThread(future, running -> running.presentStart(future));
    }

    @Override
    public void releaseUpTo(long index) {
        SegmentRaftStore opened = store;
        if (opened != null && !closed.get()) {
            transport.thread().execute(() -> core().release(opened, index));
        }
    }

    @Override
    public CompletionStage<Void> transferLeadership(NodeId to, Duration timeout) {
        CompletableFuture<Void> future = new CompletableFuture<>();
        return onThread(future, running -> running.transfer(to, timeout, future));
    }

    @Override
    public CompletionStage<Members> change(MemberChange change) {
        CompletableFuture<Members> future = new CompletableFuture<>();
        return onThread(future, running -> running.change(change, future));
    }

    @Override
    public LogTimings timings() {
        return timings;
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
            CompletableFuture<Void> done = new CompletableFuture<>();
            try {
                if (transport.thread().isCurrent()) {
                    running.close();
                } else {
                    transport.thread().execute(() -> {
                        running.close();
                        done.complete(null);
                    });
                    done.get(CLOSE_SECONDS, TimeUnit.SECONDS);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (ExecutionException | TimeoutException | java.util.concurrent.RejectedExecutionException e) {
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
