package io.shareddb.log.simulation;

import io.shareddb.log.AppendException;
import io.shareddb.log.AppendException.Reason;
import io.shareddb.log.LogEntry;
import io.shareddb.log.LogListener;
import io.shareddb.log.MemberChange;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import io.shareddb.log.RemovedException;
import io.shareddb.log.raft.LogSettings;
import io.shareddb.log.raft.RaftReplicatedLog;
import io.shareddb.log.segment.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A simulated node that can be restarted. The disk survives a restart, and the log and the application are recreated.
 * The application verifies every callback from the log.
 */
final class SimulatedNode implements LogListener {
    private static final double MAX_DRIFT = 0.04;

    private final NodeId id;
    private final NavigableMap<Long, Long> announced = new TreeMap<>(); // The term of each undelivered entry.
    private final LogSettings settings;
    private final MemoryDisk disk;
    private final SimulatedNetwork network;
    private final VirtualTime time;
    private final Random random;
    private final SafetyChecker checker;
    private @Nullable SimulatedTransport transport;
    private @Nullable RaftReplicatedLog log;
    private long lastIndex;
    private long leadingTerm;
    private long lastSeenTerm;
    private boolean failed;
    private boolean reseedRequired;
    private boolean removed;
    private boolean wasReset;

    SimulatedNode(
            NodeId id,
            LogSettings settings,
            SimulatedNetwork network,
            VirtualTime time,
            Random random,
            SafetyChecker checker) {
        this.id = id;
        this.settings = settings;
        this.disk = new MemoryDisk("disk of " + id);
        this.network = network;
        this.time = time;
        this.random = random;
        this.checker = checker;
    }

    NodeId id() {
        return id;
    }

    MemoryDisk disk() {
        return disk;
    }

    boolean isUp() {
        return log != null && !failed && !removed;
    }

    boolean hasFailed() {
        return failed;
    }

    boolean needsReseed() {
        return reseedRequired;
    }

    long lastIndex() {
        return lastIndex;
    }

    long leadingTerm() {
        return leadingTerm;
    }

    RaftReplicatedLog log() {
        RaftReplicatedLog running = log;
        if (running == null) {
            throw new IllegalStateException(id + " is down");
        }
        return running;
    }

    /** Starts the node. An injected disk fault can make it fail immediately. */
    void start() {
        SimulatedTransport started = new SimulatedTransport(id, network, time, Runnable::run);
        started.setClockRate(1 + MAX_DRIFT * (2 * random.nextDouble() - 1));
        announced.clear();
        lastIndex = 0;
        leadingTerm = 0;
        failed = false;
        reseedRequired = false;
        transport = started;
        RaftReplicatedLog opened = new RaftReplicatedLog(settings, disk, started, Runnable::run, random);
        log = opened;
        try {
            opened.start(this);
        } catch (RuntimeException e) {
            if (!isInjectedFault(e)) {
                throw e;
            }
            failed = true;
        }
    }

    private static boolean isInjectedFault(@Nullable Throwable cause) {
        for (Throwable current = cause; current != null; current = current.getCause()) {
            if (current instanceof MemoryDisk.Fault) {
                return true;
            }
        }
        return false;
    }

    /** Stops the node abruptly. None of its pending tasks run afterwards. */
    void kill() {
        SimulatedTransport running = transport;
        if (running != null) {
            running.kill();
        }
        transport = null;
        log = null;
        leadingTerm = 0;
        failed = false;
    }

    /** Withholds CPU time from the node, if it is running. */
    void pause(Duration duration) {
        SimulatedTransport running = transport;
        if (running != null) {
            running.pause(duration);
        }
    }

    /** Suspends the node's machine, if the node is running. */
    void suspend(Duration duration) {
        SimulatedTransport running = transport;
        if (running != null) {
            running.suspend(duration);
        }
    }

    /** Sets the wall clock forward or back, if the node is running. */
    void shiftWallClock(Duration offset) {
        SimulatedTransport running = transport;
        if (running != null) {
            running.shiftWallClock(offset.toMillis());
        }
    }

    /**
     * Checks that a lease covers every entry that any node has delivered, and returns whether the node holds one. A
     * proxy's threads can read while the log thread is paused.
     */
    boolean readWithLease() {
        SimulatedTransport running = transport;
        OptionalLong leased = running == null || running.isSuspended() ? OptionalLong.empty() : log().leasedIndex();
        if (leased.isPresent()) {
            long committed = checker.lastIndex();
            boolean known = committed <= lastIndex
                    || Long.valueOf(checker.termOf(committed)).equals(announced.get(committed));
            SafetyChecker.check(
                    leased.getAsLong() >= committed && known,
                    () -> "the lease of " + id + " covers entry " + leased.getAsLong() + " with " + announced
                            + " undelivered, but entry " + committed + " is committed");
        }
        return leased.isPresent();
    }

    /** Returns whether the node has learned that it was removed from the cluster. */
    boolean wasRemoved() {
        return removed;
    }

    void changeMembership(MemberChange.Kind kind, NodeId node) {
        long expected = log().state().members().index();
        var _ = log().changeMembers(new MemberChange(kind, node, expected));
    }

    void checkMembers() {
        if (isUp() && !removed && !wasReset) {
            checker.recordMembers(id, log().state().committedMembers());
        }
    }

    /** Replaces the log and the application state with a snapshot of the donor's last entry. The node must be down. */
    void reseed(SimulatedNode donor) {
        long index = donor.lastIndex();
        wasReset = true;
        try {
            Members members = donor.log().state().committedMembers();
            RaftReplicatedLog.reset(disk, new Position(checker.termOf(index), index), members, snapshotPayload(index));
        } catch (IOException e) {
            throw new AssertionError("cannot reset " + id, e);
        }
    }

    void append(String text) {
        long term = leadingTerm > 0 && random.nextInt(10) > 0 ? leadingTerm : lastSeenTerm;
        var _ = log().append(term, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)))
                .whenComplete((position, failure) -> onAppendCompleted(text, position, failure));
    }

    private void onAppendCompleted(String text, @Nullable Position position, @Nullable Throwable failure) {
        if (position != null) {
            checker.recordAcknowledged(text, position);
        } else if (cause(failure) instanceof AppendException e) {
            if (e.reason() == Reason.NOT_LEADER || e.reason() == Reason.OVERLOADED) {
                checker.recordRejected(text);
            }
        } else {
            throw new AssertionError("append failed with an unexpected exception", failure);
        }
    }

    private static @Nullable Throwable cause(@Nullable Throwable failure) {
        return failure != null && failure.getCause() != null ? failure.getCause() : failure;
    }

    void readBarrier() {
        long acknowledged = checker.lastAcknowledgedIndex();
        var _ = log().readBarrier()
                .whenComplete((index, failure) -> SafetyChecker.check(
                        index == null || index >= acknowledged,
                        () -> "a read barrier on " + id + " gave " + index + " after entry " + acknowledged
                                + " was acknowledged"));
    }

    @Override
    public void onAppended(LogEntry entry) {
        announced.tailMap(entry.position().index()).clear();
        announced.put(entry.position().index(), entry.position().term());
    }

    @Override
    public void onCommitted(LogEntry entry) {
        announced.remove(entry.position().index());
        Position position = entry.position();
        SafetyChecker.check(
                position.index() == lastIndex + 1,
                () -> id + " received entry " + position.index() + " after entry " + lastIndex);
        checker.recordCommitted(
                id, position, StandardCharsets.UTF_8.decode(entry.payload()).toString());
        lastIndex = position.index();
    }

    private ByteBuffer snapshotPayload(long index) {
        return ByteBuffer.allocate(16)
                .putLong(index)
                .putLong(checker.hash(index))
                .flip();
    }

    @Override
    public ByteBuffer takeSnapshot() {
        return snapshotPayload(lastIndex);
    }

    @Override
    public void onSnapshot(Position position, ByteBuffer snapshot, long firstIndex) {
        long index = snapshot.getLong();
        SafetyChecker.check(
                index == position.index(), () -> id + " received the snapshot of entry " + index + " for " + position);
        long hash = snapshot.getLong();
        SafetyChecker.check(
                hash == checker.hash(index), () -> id + " received a snapshot with a wrong hash at " + position);
        SafetyChecker.check(lastIndex == 0, () -> id + " received a snapshot while running");
        lastIndex = index;
    }

    @Override
    public void onLeader(long term) {
        checker.recordLeader(term, id);
        leadingTerm = term;
        for (long index = checker.lastIndex(); index > lastIndex; index--) {
            long missing = index;
            SafetyChecker.check(
                    checker.termOf(index) >= term,
                    () -> id + " leads in term " + term + " before it received " + missing);
        }
    }

    @Override
    public void onNotLeader(long term) {
        SafetyChecker.check(
                leadingTerm == term, () -> id + " stopped leading in term " + term + ", but led in " + leadingTerm);
        leadingTerm = 0;
    }

    @Override
    public void onLeaderChanged(Optional<NodeId> leader, long term) {
        SafetyChecker.check(term >= lastSeenTerm || leadingTerm == 0, () -> id + " went back to term " + term);
        lastSeenTerm = term;
        leader.ifPresent(node -> checker.recordLeader(term, node));
    }

    @Override
    public void onReseedRequired(long firstAvailable) {
        reseedRequired = true;
    }

    @Override
    public void onFatal(Throwable cause) {
        if (cause instanceof RemovedException) {
            removed = true;
            return;
        }
        if (!isInjectedFault(cause)) {
            throw new AssertionError(id + " failed", cause);
        }
        failed = true;
    }
}
