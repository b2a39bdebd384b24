package io.shareddb.log.raft;

import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.List;

/**
 * The configuration of one node's log.
 *
 * @param cluster the name of the cluster, 1 to 200 bytes of UTF-8; a log directory belongs to one cluster
 * @param self this node
 * @param voters the initial voters, identical on all nodes; later memberships are read from disk
 * @param segmentBytes the size of a segment file, and the bytes of entries after which a snapshot is due; larger
 *     segments mean fewer files, smaller ones finer retention and faster restarts
 * @param snapshotEvery the number of entries between two snapshots, which limits how many entries a restart delivers
 *     again and how many entry handles stay in memory
 * @param maxPendingEntries the maximum number of appends that wait for a quorum
 * @param maxPendingBytes the maximum total size of those appends
 * @param cacheBytes the size of the payload cache for followers that lag slightly; other followers are served from the
 *     segment files. Keep it small: payloads must be evicted while they are in the young generation, or the garbage
 *     collector has to scan the entire heap to free them
 * @param heartbeat the interval between the leader's heartbeats, at least 20 ms
 * @param leaderTimeout the time without a heartbeat after which the leader is considered dead; a whole multiple of
 *     {@code heartbeat}, at least 3. If it is too low, a disk stall causes a failover. If it is too high, a dead leader
 *     is detected late. Recent delays extend it up to eightfold
 */
public record LogSettings(
        String cluster,
        NodeId self,
        List<NodeId> voters,
        int segmentBytes,
        int snapshotEvery,
        int maxPendingEntries,
        long maxPendingBytes,
        long cacheBytes,
        Duration heartbeat,
        Duration leaderTimeout) {

    public LogSettings {
        voters = List.copyOf(voters);
        if (voters.isEmpty()) {
            throw new IllegalArgumentException("voters: none (expected: at least 1)");
        }
        if (heartbeat.toMillis() < 20 || leaderTimeout.toMillis() < 3 * heartbeat.toMillis()) {
            throw new IllegalArgumentException("leaderTimeout: " + leaderTimeout.toMillis() + "ms, heartbeat: "
                    + heartbeat.toMillis() + "ms (expected: heartbeat at least 20ms, timeout at least 3 times that)");
        }
        if (snapshotEvery < 10 || maxPendingEntries < 1) {
            throw new IllegalArgumentException("snapshotEvery: " + snapshotEvery + ", maxPendingEntries: "
                    + maxPendingEntries + " (expected: at least 10, at least 1)");
        }
    }

    /**
     * Returns the defaults for a server. Segments are 64 MB, and a dead leader is replaced within about 0.8 s.
     */
    public static LogSettings of(String cluster, NodeId self, List<NodeId> voters) {
        return new LogSettings(
                cluster,
                self,
                voters,
                64 << 20,
                10_000,
                5_000,
                64L << 20,
                3L << 20, // The in-flight bytes of a large transaction, plus one more message.
                Duration.ofMillis(100),
                Duration.ofMillis(500));
    }

    /**
     * Returns the time that the log allows for a leadership transfer, which is at least two heartbeats. MicroRaft waits
     * one heartbeat if the target lacks an entry, so a shorter timeout would expire just before the transfer succeeds.
     */
    public static Duration transferTimeout(Duration requested, Duration heartbeat) {
        Duration minimum = heartbeat.multipliedBy(2);
        return requested.compareTo(minimum) < 0 ? minimum : requested;
    }

    /** Returns a copy with the given segment size. */
    public LogSettings withSegmentBytes(int bytes) {
        return new LogSettings(
                cluster,
                self,
                voters,
                bytes,
                snapshotEvery,
                maxPendingEntries,
                maxPendingBytes,
                cacheBytes,
                heartbeat,
                leaderTimeout);
    }

    /** Returns a copy with the given number of entries between snapshots. */
    public LogSettings withSnapshotEvery(int entries) {
        return new LogSettings(
                cluster,
                self,
                voters,
                segmentBytes,
                entries,
                maxPendingEntries,
                maxPendingBytes,
                cacheBytes,
                heartbeat,
                leaderTimeout);
    }

    /** Returns a copy with the given heartbeat interval and leader timeout. */
    public LogSettings withTimeouts(Duration heartbeatInterval, Duration timeout) {
        return new LogSettings(
                cluster,
                self,
                voters,
                segmentBytes,
                snapshotEvery,
                maxPendingEntries,
                maxPendingBytes,
                cacheBytes,
                heartbeatInterval,
                timeout);
    }
}
