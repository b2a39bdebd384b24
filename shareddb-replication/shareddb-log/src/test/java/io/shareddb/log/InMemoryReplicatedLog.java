package io.shareddb.log;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory log in which the test plays the role of the quorum. Entries commit automatically or when the test calls
 * {@link #commit}.
 *
 * <p>The listener runs on the given executor; a direct executor makes the log deterministic. {@link #restarted}
 * simulates a crash. Thread-safe.
 */
public final class InMemoryReplicatedLog implements ReplicatedLog {
    private static final NodeId SELF = new NodeId("memory");
    private static final int MAX_PAYLOAD_BYTES = 2 << 20; // The limit of the real log.

    /** The durable state, which survives {@link #restarted}. */
    private static final class Disk {
        final List<Entry> entries = new ArrayList<>();
        long firstIndex = 1;
        Position snapshotPosition = Position.START;

        @Nullable
        ByteBuffer snapshot;
    }

    private record Entry(Position position, ByteBuffer bytes) implements LogEntry {
        @Override
        public ByteBuffer payload() {
            return bytes.duplicate();
        }
    }

    private record Pending(long term, ByteBuffer bytes, CompletableFuture<Position> future) {}

    private final Disk disk;
    private final Executor logThread;
    private final Deque<Pending> pending = new ArrayDeque<>();
    private @Nullable LogListener listener;
    private boolean autoCommit = true;
    private boolean closed;
    private long term;
    private boolean leading;
    private long deliveredIndex;

    public InMemoryReplicatedLog(Executor logThread) {
        this(new Disk(), logThread);
    }

    private InMemoryReplicatedLog(Disk disk, Executor logThread) {
        this.disk = disk;
        this.logThread = logThread;
    }

    // --- Test controls

    /**
     * Simulates a crash and returns the restarted log. Committed entries survive, and those after the last snapshot are
     * delivered again.
     */
    public synchronized InMemoryReplicatedLog restarted() {
        closed = true;
        notifyAll();
        return new InMemoryReplicatedLog(disk, logThread);
    }

    /** Sets whether entries commit automatically or only when {@link #commit} is called. */
    public synchronized void autoCommit(boolean value) {
        autoCommit = value;
        if (value) {
            commit(Integer.MAX_VALUE);
        }
    }

    /** Commits up to {@code count} pending entries. */
    public synchronized void commit(int count) {
        for (int i = 0; i < count && !pending.isEmpty(); i++) {
            Pending next = pending.remove();
            store(next.term(), next.bytes(), next.future());
        }
    }

    public synchronized int pendingCount() {
        return pending.size();
    }

    /** Makes this node the leader in {@code newTerm}. */
    public synchronized void elect(long newTerm) {
        term = newTerm;
        leading = true;
        LogListener currentListener = requireListener();
        logThread.execute(() -> currentListener.onLeaderChanged(Optional.of(SELF), newTerm));
        logThread.execute(() -> currentListener.onLeader(newTerm));
    }

    /**
     * Revokes this node's leadership. Pending appends fail with {@code UNKNOWN}.
     *
     * @param commitPending whether the pending entries commit nevertheless
     */
    public synchronized void depose(boolean commitPending) {
        leading = false;
        List<Pending> unconfirmed = new ArrayList<>(pending);
        pending.clear();
        LogListener currentListener = requireListener();
        long oldTerm = term;
        logThread.execute(() -> {
            unconfirmed.forEach(entry -> entry.future()
                    .completeExceptionally(new AppendException(AppendException.Reason.UNKNOWN, "deposed")));
            currentListener.onNotLeader(oldTerm);
        });
        if (commitPending) {
            unconfirmed.forEach(entry -> store(entry.term(), entry.bytes(), new CompletableFuture<>()));
        }
    }

    /** Commits an entry as if another node had appended it. */
    public synchronized void receive(long leaderTerm, ByteBuffer payload) {
        store(leaderTerm, copy(payload), new CompletableFuture<>());
    }

    /** Stores a snapshot of the delivered entries. Must be called on the log thread. */
    public synchronized void saveSnapshot() {
        disk.snapshot = copy(requireListener().takeSnapshot());
        disk.snapshotPosition = deliveredIndex == 0
                ? Position.START
                : disk.entries.get((int) deliveredIndex - 1).position();
    }

    /** Skips ahead to another node's snapshot. The entries that the snapshot covers cannot be read from this log. */
    public synchronized void installSnapshot(InMemoryReplicatedLog from) {
        disk.entries.clear();
        disk.entries.addAll(from.disk.entries.subList(0, (int) from.disk.snapshotPosition.index()));
        disk.snapshot = from.disk.snapshot;
        disk.snapshotPosition = from.disk.snapshotPosition;
        disk.firstIndex = disk.snapshotPosition.index() + 1;
    }

    private synchronized LogListener requireListener() {
        if (listener == null) {
            throw new IllegalStateException("not started");
        }
        return listener;
    }

    private synchronized void store(long entryTerm, ByteBuffer bytes, CompletableFuture<Position> future) {
        Entry entry = new Entry(new Position(entryTerm, disk.entries.size() + 1L), bytes);
        disk.entries.add(entry);
        notifyAll();
        logThread.execute(() -> {
            deliver(entry);
            future.complete(entry.position());
        });
    }

    private void deliver(Entry entry) {
        LogListener currentListener;
        synchronized (this) {
            currentListener = requireListener();
            deliveredIndex = entry.position().index();
        }
        currentListener.onCommitted(entry);
    }

    private static ByteBuffer copy(ByteBuffer payload) {
        ByteBuffer bytes = ByteBuffer.allocate(payload.remaining());
        return bytes.put(payload.duplicate()).flip().asReadOnlyBuffer();
    }

    // --- ReplicatedLog methods

    @Override
    public synchronized void start(LogListener newListener) {
        listener = newListener;
        ByteBuffer snapshot = disk.snapshot;
        deliveredIndex = disk.snapshotPosition.index();
        if (snapshot != null) {
            logThread.execute(
                    () -> newListener.onSnapshot(disk.snapshotPosition, snapshot.duplicate(), disk.firstIndex));
        }
        for (int i = (int) disk.snapshotPosition.index(); i < disk.entries.size(); i++) {
            Entry entry = disk.entries.get(i);
            logThread.execute(() -> deliver(entry));
        }
    }

    @Override
    public synchronized CompletionStage<Position> append(long appendTerm, ByteBuffer payload) {
        if (payload.remaining() > MAX_PAYLOAD_BYTES) {
            throw new IllegalArgumentException("payload: " + payload.remaining() + " bytes");
        }
        if (!leading || appendTerm != term || closed) {
            return CompletableFuture.failedFuture(
                    new AppendException(AppendException.Reason.NOT_LEADER, "term=" + term + " leading=" + leading));
        }
        Pending entry = new Pending(appendTerm, copy(payload), new CompletableFuture<>());
        pending.add(entry);
        if (autoCommit) {
            commit(Integer.MAX_VALUE);
        }
        return entry.future();
    }

    @Override
    public synchronized CompletionStage<Long> readBarrier() {
        return CompletableFuture.completedFuture((long) disk.entries.size());
    }

    @Override
    public synchronized LogState state() {
        long last = disk.entries.size();
        return new LogState(
                term,
                leading ? Optional.of(SELF) : Optional.empty(),
                leading,
                last,
                deliveredIndex,
                disk.firstIndex,
                last,
                Members.ofVoters(List.of(SELF)),
                Members.ofVoters(List.of(SELF)),
                Map.of());
    }

    @Override
    public Set<NodeId> followersInSync() {
        return Set.of();
    }

    @Override
    public LogCursor read(long fromIndex) {
        return new LogCursor() {
            private long next = fromIndex;

            @Override
            public @Nullable LogEntry next(Duration timeout) throws InterruptedException {
                LogEntry entry = entry(next, timeout);
                next += entry == null ? 0 : 1;
                return entry;
            }

            @Override
            public void close() {}
        };
    }

    private synchronized @Nullable LogEntry entry(long index, Duration timeout) throws InterruptedException {
        if (index < disk.firstIndex) {
            throw new IllegalStateException("entry " + index + " was dropped");
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        while (disk.entries.size() < index && !closed) {
            long millis = (deadline - System.nanoTime()) / 1_000_000;
            if (millis <= 0) {
                return null;
            }
            wait(millis);
        }
        return disk.entries.size() < index ? null : disk.entries.get((int) index - 1);
    }

    @Override
    public synchronized List<LogSegment> segments() {
        return List.of(new LogSegment(disk.firstIndex, 0));
    }

    @Override
    public CompletionStage<Void> ping() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Optional<LogStart>> latestSnapshot() {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    @Override
    public CompletionStage<LogStart> currentSnapshot() {
        return CompletableFuture.failedFuture(new IllegalStateException("this log has only one node"));
    }

    @Override
    public synchronized void compact(long index) {
        disk.firstIndex = Math.max(disk.firstIndex, index + 1);
    }

    @Override
    public CompletionStage<Void> transferLeadership(NodeId to, Duration timeout) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Members> changeMembers(MemberChange change) {
        return CompletableFuture.failedFuture(new IllegalArgumentException("this log has only one node"));
    }

    @Override
    public LogTimings timings() {
        Histogram none = new Histogram(2);
        return new LogTimings(none, none, none, none);
    }

    @Override
    public synchronized void close() {
        closed = true;
        notifyAll();
    }
}
