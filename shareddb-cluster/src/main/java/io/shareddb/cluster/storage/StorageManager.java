package io.shareddb.cluster.storage;

import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.NodeStatus.DiskLevel;
import io.shareddb.cluster.peer.NodeStatus.DiskStatus;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.LogSegment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node's disk from filling up. Drops history that is no longer needed and decides when writes must be refused.
 * One thread calls {@link #poll} and {@link #checkFreeSpace()}; all other methods are thread-safe.
 */
public final class StorageManager {
    private static final Logger log = LoggerFactory.getLogger(StorageManager.class);
    private static final int POLLS_PER_CLEANUP = 10;
    private static final long MIN_CHECK_DELAY_MILLIS = 100;
    private static final long MAX_CHECK_DELAY_MILLIS = 2_000;

    /** The assumed maximum speed at which a disk fills, 2 GB/s. */
    private static final long FILL_BYTES_PER_MILLI = 2_000_000;

    /** MariaDB checks only once a minute whether disk space is available again. */
    private static final Duration ENGINE_RECOVERY_DELAY = Duration.ofSeconds(70);

    /**
     * The active segment and its predecessor are always kept, so that a follower can catch up after a brief absence.
     */
    private static final int MIN_RETAINED_SEGMENTS = 2;

    /** The transaction history that is stored on the disk. */
    public interface History {
        /** Returns the log segments, oldest first, or an empty list if the log has not started. */
        List<LogSegment> segments();

        /** Drops the files that contain nothing beyond transaction {@code seq} and log entry {@code lastIndex}. */
        void release(long seq, long lastIndex);

        /** Lets the leader's engine purge its own copy of the logged transactions. */
        void trimEngine();

        /** Returns whether the engine has been working on {@link #trimEngine} for several seconds. Does not block. */
        default boolean isEngineStuck() {
            return false;
        }
    }

    private final String nodeName;
    private final DiskSpaceMonitor diskMonitor;
    private final StorageLimits limits;
    private final History history;
    private final Supplier<NodeStatus> localStatus;
    private final Supplier<List<PeerStatus>> peers;
    private final ObservedAges ages;
    private final LongSupplier nanoTime;
    private volatile Optional<String> writeRefusal = Optional.empty();
    private volatile boolean shouldSwitchOver;
    private volatile long lastFullNanos;
    private int pollCount;

    /**
     * Creates an instance, which does nothing until {@link #poll} is called.
     *
     * @param nodeName the node name for messages
     * @param localStatus supplies the status of this node
     * @param peers supplies the status of the other nodes
     */
    public StorageManager(
            String nodeName,
            NodeDisk disk,
            StorageLimits limits,
            History history,
            Supplier<NodeStatus> localStatus,
            Supplier<List<PeerStatus>> peers,
            Path agesFile,
            LongSupplier nanoTime) {
        this.nodeName = nodeName;
        this.diskMonitor = new DiskSpaceMonitor(nodeName, disk, limits);
        this.limits = limits;
        this.history = history;
        this.localStatus = localStatus;
        this.peers = peers;
        this.ages = new ObservedAges(agesFile, nanoTime.getAsLong());
        this.nanoTime = nanoTime;
        this.lastFullNanos = nanoTime.getAsLong() - ENGINE_RECOVERY_DELAY.toNanos();
    }

    /** Returns the status of the disk as of the last poll. */
    public DiskStatus status() {
        NodeDisk.State disk = diskMonitor.state();
        return new DiskStatus(diskMonitor.level(), disk.freeBytes(), disk.totalBytes(), totalBytes(history.segments()));
    }

    /**
     * Returns the reason why this node must refuse writes as the leader, or empty if it may accept them. Writes are
     * refused if the local disk is nearly full or failing, or if the nodes with healthy disks do not form a quorum.
     * Cheap to call.
     */
    public Optional<String> writeRefusal() {
        return writeRefusal;
    }

    /**
     * Returns whether another node should lead, because the local disk is nearly full and a quorum has healthy disks.
     * The same holds while the engine still waits for space that has been freed. Cheap to call.
     */
    public boolean shouldSwitchOver() {
        return shouldSwitchOver || (wasRecentlyFull() && history.isEngineStuck());
    }

    /**
     * Returns whether the disk refuses writes now, or did so recently enough that the engine may not have noticed the
     * freed space. Cheap to call.
     */
    public boolean wasRecentlyFull() {
        return nanoTime.getAsLong() - lastFullNanos < ENGINE_RECOVERY_DELAY.toNanos();
    }

    /** Returns a human-readable reason while the disk accepts no writes, and empty otherwise. */
    public Optional<String> problem() {
        return diskMonitor.level().acceptsWrites()
                ? Optional.empty()
                : Optional.of("its disk " + diskMonitor.describeProblem());
    }

    /**
     * Returns the delay until the next {@link #checkFreeSpace}, from 100 ms to 2 s. Within that range, it is the time
     * in which the disk could fill up at full speed.
     */
    public Duration nextCheckDelay() {
        long millis = (diskMonitor.state().freeBytes() - limits.refuseBytes()) / FILL_BYTES_PER_MILLI;
        return Duration.ofMillis(Math.max(MIN_CHECK_DELAY_MILLIS, Math.min(millis, MAX_CHECK_DELAY_MILLIS)));
    }

    /** Checks the free space without cleaning up. This is cheap enough to call many times per second. */
    public void checkFreeSpace() {
        diskMonitor.poll();
        if (!diskMonitor.level().acceptsWrites()) {
            lastFullNanos = nanoTime.getAsLong();
        }
        writeRefusal = computeWriteRefusal();
        shouldSwitchOver = diskMonitor.level() == DiskLevel.REFUSE && peersCanAcceptWrites();
    }

    /**
     * Checks the free space, and cleans up periodically or when space is low. Call this method regularly. Reads
     * and writes files.
     */
    public void poll() {
        checkFreeSpace();
        boolean due = pollCount++ % POLLS_PER_CLEANUP == 0 || diskMonitor.level() != DiskLevel.OK;
        if (due && diskMonitor.level() != DiskLevel.FAILED) {
            cleanUp();
        }
    }

    private Optional<String> computeWriteRefusal() {
        if (!diskMonitor.level().acceptsWrites()) {
            return Optional.of("the disk of " + nodeName
                    + (diskMonitor.level() == DiskLevel.REFUSE ? " is nearly full" : " cannot be written"));
        }
        List<PeerStatus> others = otherVoters();
        List<String> fullNodes = new ArrayList<>();
        int healthyVoters = 1;
        for (PeerStatus peer : others) {
            NodeStatus status = peer.lastKnown();
            if (status != null
                    && status.disk() != null
                    && !status.disk().level().acceptsWrites()) {
                fullNodes.add(peer.member().name());
            } else if (peer.reachable()) {
                healthyVoters++;
            }
        }
        int quorum = quorumSize(others);
        return fullNodes.isEmpty() || healthyVoters >= quorum
                ? Optional.empty()
                : Optional.of("the disks of " + String.join(", ", fullNodes)
                        + " are nearly full or failing, and the other nodes do not form a quorum");
    }

    /** Returns whether the other nodes form a quorum with healthy disks, and one of them can lead. */
    private boolean peersCanAcceptWrites() {
        List<PeerStatus> others = otherVoters();
        int healthyVoters = 0;
        boolean canLead = false;
        for (PeerStatus peer : others) {
            NodeStatus status = peer.lastKnown();
            if (peer.reachable()
                    && status != null
                    && status.disk() != null
                    && status.disk().level().acceptsWrites()) {
                healthyVoters++;
                canLead |=
                        status.state() == NodeState.FOLLOWING && peer.member().kind() == NodeKind.FULL;
            }
        }
        return canLead && healthyVoters >= quorumSize(others);
    }

    /** Returns the other voters. The disks of non-voting nodes do not affect commits. */
    private List<PeerStatus> otherVoters() {
        List<PeerStatus> voters = new ArrayList<>(peers.get());
        voters.removeIf(peer -> !peer.member().kind().votes());
        return voters;
    }

    private static int quorumSize(List<PeerStatus> others) {
        return (others.size() + 1) / 2 + 1;
    }

    private void cleanUp() {
        List<LogSegment> segments = history.segments();
        if (segments.isEmpty()) {
            return;
        }
        NodeStatus status = localStatus.get();
        if (status.writable()) {
            history.trimEngine();
        }
        // The age of a segment's last entry counts from the start of the next segment.
        Set<String> ends = segments.stream()
                .map(next -> String.valueOf(next.firstIndex() - 1))
                .collect(Collectors.toSet());
        ages.observe(ends, /* complete= */ true, nanoTime.getAsLong());
        long dropIndex = lastIndexToDrop(segments, diskMonitor.isLogDiskLow());
        long releasableSeq = releasableSeq(status);
        if (dropIndex > 0 && releasableSeq > 0 && reachesQuorum()) {
            history.release(releasableSeq, dropIndex);
            long firstIndex = history.segments().stream()
                    .mapToLong(LogSegment::firstIndex)
                    .findFirst()
                    .orElse(0);
            log.debug("{} released its Raft log up to index {}: firstIndex={}", nodeName, dropIndex, firstIndex);
        }
    }

    /**
     * Returns whether the reachable voters form a quorum. If not, the next commit needs an absent voter, which cannot
     * catch up without the old entries. Its replacement would need a quorum too.
     */
    private boolean reachesQuorum() {
        List<PeerStatus> others = otherVoters();
        return 1 + others.stream().filter(PeerStatus::reachable).count() >= quorumSize(others);
    }

    /**
     * Returns the highest sequence number that the local engine has applied and that all reachable nodes have in their
     * logs. A node that stays unreachable for too long has to reset its log.
     */
    private long releasableSeq(NodeStatus status) {
        long seq = status.writable() ? status.committedSeq() : status.appliedSeq();
        for (PeerStatus peer : peers.get()) {
            NodeStatus peerStatus = peer.lastKnown();
            if (peer.reachable() && peerStatus != null && peerStatus.state() != NodeState.FAILED) {
                seq = Math.min(seq, peerStatus.committedSeq());
            }
        }
        return seq;
    }

    private static long totalBytes(List<LogSegment> segments) {
        return segments.stream().mapToLong(LogSegment::bytes).sum();
    }

    /**
     * Returns the index of the last entry that may be dropped, or 0 if all entries are retained.
     *
     * @param segments the log segments, oldest first
     * @param lowOnSpace whether disk space is so low that no history is kept beyond the required minimum
     */
    private long lastIndexToDrop(List<LogSegment> segments, boolean lowOnSpace) {
        long remainingBytes = totalBytes(segments);
        long allowedBytes = lowOnSpace ? 0 : limits.logBytes();
        long dropIndex = 0;
        for (int i = 0; i + MIN_RETAINED_SEGMENTS < segments.size(); i++) {
            long lastIndex = segments.get(i + 1).firstIndex() - 1;
            if (remainingBytes <= allowedBytes
                    && ages.of(String.valueOf(lastIndex)).compareTo(limits.logAge()) < 0) {
                break;
            }
            remainingBytes -= segments.get(i).bytes();
            dropIndex = lastIndex;
        }
        return dropIndex;
    }
}
