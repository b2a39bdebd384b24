package io.shareddb.cluster.storage;

import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.peer.DiskLevel;
import io.shareddb.cluster.peer.DiskStatus;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.LogSegment;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node's disk from filling up. Drops history that is no longer needed and decides when writes must be refused.
 * One thread calls {@link #look} and {@link #watch()}; all other methods are thread-safe.
 */
public final class Storage {
    private static final Logger log = LoggerFactory.getLogger(Storage.class);
    private static final int LOOKS_PER_CLEANING = 10;

    /** MariaDB checks only once a minute whether disk space is available again. */
    private static final Duration NOTICED = Duration.ofSeconds(70);

    /** The transaction history that is stored on the disk. */
    public interface History {
        /** Returns the log segments, oldest first, or an empty list if the log has not started. */
        List<LogSegment> segments();

        /**
         * Returns the index of the last log entry that is older than {@code millis} since 1970, or 0 if there is none.
         */
        long indexBefore(long millis);

        /** Drops the files that contain nothing beyond transaction {@code seq} and log entry {@code lastIndex}. */
        void release(long seq, long lastIndex);

        /** Lets the leader's engine purge its own copy of the logged transactions. */
        void trimEngine();
    }

    private final String node;
    private final DiskWatch watch;
    private final StorageLimits limits;
    private final History history;
    private final Supplier<NodeStatus> own;
    private final Supplier<List<PeerStatus>> peers;
    private final InstantSource clock;
    private volatile Optional<String> refusal = Optional.empty();
    private volatile boolean yields;
    private volatile long fullMillis = -NOTICED.toMillis();
    private int looks;

    /**
     * Creates an instance, which does nothing until {@link #look} is called.
     *
     * @param node the node name for messages
     * @param own supplies the status of this node
     * @param peers supplies the status of the other nodes
     */
    public Storage(
            String node,
            NodeDisk disk,
            StorageLimits limits,
            History history,
            Supplier<NodeStatus> own,
            Supplier<List<PeerStatus>> peers,
            InstantSource clock) {
        this.node = node;
        this.watch = new DiskWatch(node, disk, limits);
        this.limits = limits;
        this.history = history;
        this.own = own;
        this.peers = peers;
        this.clock = clock;
    }

    /** Returns the status of the disk as of the last poll. */
    public DiskStatus status() {
        NodeDisk.State disk = watch.state();
        return new DiskStatus(
                watch.level(), disk.freeBytes(), disk.totalBytes(), LogRetention.bytes(history.segments()));
    }

    /**
     * Returns the reason why this node must refuse writes as the leader, or empty if it may accept them. Writes are
     * refused if the local disk is nearly full or failing, or if so many other disks are that the remaining nodes form
     * no quorum. Cheap to call.
     */
    public Optional<String> refusal() {
        return refusal;
    }

    /**
     * Returns whether another node should lead, because the local disk is nearly full or failing and a quorum has
     * healthy disks. Cheap to call.
     */
    public boolean yields() {
        return yields;
    }

    /**
     * Returns whether the disk refuses writes now, or did so recently enough that the engine may not have noticed the
     * freed space. Cheap to call.
     */
    public boolean wasFull() {
        return clock.millis() - fullMillis < NOTICED.toMillis();
    }

    /** Returns a human-readable reason while the disk accepts no writes, and empty otherwise. */
    public Optional<String> trouble() {
        return watch.level().takesWrites() ? Optional.empty() : Optional.of("its disk " + watch.trouble());
    }

    /**
     * Checks the free space without cleaning up. This is cheap enough to call many times per second, for a disk that
     * fills quickly.
     */
    public void watch() {
        watch.look();
        if (!watch.level().takesWrites()) {
            fullMillis = clock.millis();
        }
        refusal = judge();
        yields = !watch.level().takesWrites() && othersTakeWrites();
    }

    /**
     * Checks the free space, and cleans up periodically or when space is low. Call this method once per second. Reads
     * and writes files.
     */
    public void look() {
        watch();
        boolean due = looks++ % LOOKS_PER_CLEANING == 0 || watch.level() != DiskLevel.OK;
        if (due && watch.level() != DiskLevel.FAILED) {
            clean();
        }
    }

    private Optional<String> judge() {
        if (!watch.level().takesWrites()) {
            return Optional.of("the disk of " + node
                    + (watch.level() == DiskLevel.REFUSE ? " is nearly full" : " cannot be written"));
        }
        List<PeerStatus> others = voters();
        List<String> full = new ArrayList<>();
        int good = 1;
        for (PeerStatus peer : others) {
            NodeStatus status = peer.lastKnown();
            if (status != null
                    && status.disk() != null
                    && !status.disk().level().takesWrites()) {
                full.add(peer.member().name());
            } else if (peer.reachable()) {
                good++;
            }
        }
        int majority = majority(others);
        return full.isEmpty() || good >= majority
                ? Optional.empty()
                : Optional.of("the disks of " + String.join(", ", full)
                        + " are nearly full or failing, and the other nodes do not form a quorum");
    }

    /** Returns whether the other nodes form a quorum with healthy disks, and one of them can lead. */
    private boolean othersTakeWrites() {
        List<PeerStatus> others = voters();
        int able = 0;
        boolean canLead = false;
        for (PeerStatus peer : others) {
            NodeStatus status = peer.lastKnown();
            if (peer.reachable()
                    && status != null
                    && status.disk() != null
                    && status.disk().level().takesWrites()) {
                able++;
                canLead |=
                        status.state() == NodeState.FOLLOWING && peer.member().kind() == NodeKind.FULL;
            }
        }
        return canLead && able >= majority(others);
    }

    /** Returns the other voters. The disks of non-voting nodes do not affect commits. */
    private List<PeerStatus> voters() {
        return peers.get().stream().filter(peer -> peer.member().kind().votes()).toList();
    }

    private static int majority(List<PeerStatus> others) {
        return (others.size() + 1) / 2 + 1;
    }

    private void clean() {
        List<LogSegment> segments = history.segments();
        if (segments.isEmpty()) {
            return;
        }
        NodeStatus status = own.get();
        if (status.writable()) {
            history.trimEngine();
        }
        long old = history.indexBefore(clock.millis() - limits.logAge().toMillis());
        long drop = LogRetention.lastToDrop(segments, limits, old, watch.level() != DiskLevel.OK);
        long needed = needed(status);
        if (drop > 0 && needed > 0) {
            history.release(needed, drop);
            long first = history.segments().stream()
                    .mapToLong(LogSegment::firstIndex)
                    .findFirst()
                    .orElse(0);
            log.debug("{} drops its log up to {} where nobody needs it: it begins at {}", node, drop, first);
        }
    }

    /**
     * Returns the last sequence number that both the local engine and the logs of all reachable nodes have. A node that
     * stays unreachable for too long has to reset its log.
     */
    private long needed(NodeStatus status) {
        long seq = status.writable() ? status.committedSeq() : status.appliedSeq();
        for (PeerStatus peer : peers.get()) {
            NodeStatus known = peer.lastKnown();
            if (peer.reachable() && known != null && known.state() != NodeState.FAILED) {
                seq = Math.min(seq, known.committedSeq());
            }
        }
        return seq;
    }
}
