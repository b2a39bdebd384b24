package io.shareddb.cluster.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.NodeStatus.DiskLevel;
import io.shareddb.cluster.peer.NodeStatus.DiskStatus;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.LogSegment;
import io.shareddb.log.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StorageManagerTest {
    private static final long GIGABYTE = 1_000_000_000;
    private static final int HOUR_MILLIS = 3_600_000;

    /**
     * A history with segments of 100 entries and 1 GB each. Entry n holds transaction n.
     */
    private static final class FakeHistory implements StorageManager.History {
        final List<LogSegment> segments = new ArrayList<>();
        long released;
        int trimCount;

        FakeHistory(int segmentCount) {
            for (int i = 0; i < segmentCount; i++) {
                segments.add(new LogSegment(i * 100L + 1, GIGABYTE));
            }
        }

        @Override
        public List<LogSegment> segments() {
            return List.copyOf(segments);
        }

        @Override
        public void release(long seq, long lastIndex) {
            released = Math.min(seq, lastIndex);
            while (segments.size() > 1 && segments.get(1).firstIndex() - 1 <= released) {
                segments.remove(0);
            }
        }

        @Override
        public void trimEngine() {
            trimCount++;
        }
    }

    @TempDir
    Path directory;

    private final FakeHistory history = new FakeHistory(10);
    private final List<PeerStatus> peers = new ArrayList<>();
    private long freeBytes = 100 * GIGABYTE;
    private Optional<String> failure = Optional.empty();
    private long nowMillis = 1_000 * 60_000;
    private NodeStatus localStatus = status(NodeState.FOLLOWING, 1_000, 1_000);

    private StorageManager storage(long logGigabytes, Duration age) {
        return new StorageManager(
                "db1",
                () -> new NodeDisk.State(freeBytes, 200 * GIGABYTE, failure),
                new StorageLimits(logGigabytes * GIGABYTE, age, 2 * GIGABYTE, GIGABYTE),
                history,
                () -> localStatus,
                () -> peers,
                directory.resolve("ages.json"),
                () -> nowMillis * 1_000_000);
    }

    private static NodeStatus status(NodeState state, long committed, long applied) {
        boolean isLeader = state == NodeState.LEADING;
        return new NodeStatus(state, "", 1, null, isLeader, true, committed, applied, 0, 1, null, null, null);
    }

    private static PeerStatus peer(String name, boolean reachable, NodeStatus status) {
        return peer(name, NodeKind.FULL, reachable, status);
    }

    private static PeerStatus peer(String name, NodeKind kind, boolean reachable, NodeStatus status) {
        Member member = new Member(new NodeId(name), name, "127.0.0.1", 1, 2, 3, kind);
        return new PeerStatus(member, reachable, status, Duration.ZERO, "");
    }

    private static NodeStatus withDisk(NodeStatus status, DiskLevel level) {
        return status.withDisk(new DiskStatus(level, 1, 2, 3));
    }

    @Test
    void dropsOldestSegmentsWhenLogIsTooLarge() {
        storage(4, Duration.ofDays(9)).poll();
        assertThat(history.segments).extracting(LogSegment::firstIndex).containsExactly(601L, 701L, 801L, 901L);
    }

    @Test
    void keepsTheLogWhileTheQuorumNeedsAnUnreachableVoter() {
        peers.add(peer("db2", false, status(NodeState.FOLLOWING, 50, 50)));
        peers.add(peer("db3", false, status(NodeState.FOLLOWING, 1_000, 1_000)));
        storage(4, Duration.ofDays(9)).poll();
        assertThat(history.segments).hasSize(10);

        peers.set(1, peer("db3", true, status(NodeState.FOLLOWING, 1_000, 1_000)));
        storage(4, Duration.ofDays(9)).poll();
        assertThat(history.segments).hasSize(4);
    }

    @Test
    void keepsTheLogWhenOnlyAnotherDiskIsFull() {
        NodeDisk disks = new NodeDisk() {
            @Override
            public State poll() {
                return new State(0, GIGABYTE);
            }

            @Override
            public long logFreeBytes() {
                return 100 * GIGABYTE;
            }
        };
        StorageLimits limits = new StorageLimits(50 * GIGABYTE, Duration.ofDays(9), 2 * GIGABYTE, GIGABYTE);
        StorageManager storage = new StorageManager(
                "db1",
                disks,
                limits,
                history,
                () -> localStatus,
                () -> peers,
                directory.resolve("ages.json"),
                () -> nowMillis * 1_000_000);
        storage.poll();
        assertThat(storage.writeRefusal()).isPresent();
        assertThat(history.segments).hasSize(10);
    }

    @Test
    void segmentsAgeOnlyWhileTheNodeRuns() {
        StorageManager storage = storage(50, Duration.ofHours(10));
        runFor(storage, 6);
        history.segments.addAll(new FakeHistory(15).segments.subList(10, 15));

        nowMillis += 1_000L * HOUR_MILLIS;
        StorageManager restarted = storage(50, Duration.ofHours(10));
        runFor(restarted, 3);
        assertThat(history.segments).hasSize(15);

        runFor(restarted, 1);
        assertThat(history.segments.get(0).firstIndex()).isEqualTo(901);
    }

    private void runFor(StorageManager storage, int hours) {
        storage.poll();
        nowMillis += (long) hours * HOUR_MILLIS;
        for (int i = 0; i < 10; i++) {
            storage.poll();
        }
    }

    @Test
    void keepsNewestSegmentsRegardlessOfAge() {
        runFor(storage(50, Duration.ofMinutes(1)), 100);
        assertThat(history.segments).hasSize(2);
    }

    @Test
    void keepsEntriesThatEngineHasNotApplied() {
        localStatus = status(NodeState.FOLLOWING, 1_000, 250);
        storage(1, Duration.ofMinutes(1)).poll();
        assertThat(history.segments.get(0).firstIndex()).isEqualTo(201);
    }

    @Test
    void keepsEntriesThatAPeerLacks() {
        peers.add(peer("db2", true, status(NodeState.FOLLOWING, 320, 100)));
        storage(1, Duration.ofMinutes(1)).poll();
        assertThat(history.segments.get(0).firstIndex()).isEqualTo(301);
    }

    @Test
    void unreachableAndFailedPeersDoNotBlockCleanup() {
        peers.add(peer("db2", false, status(NodeState.FOLLOWING, 320, 100)));
        peers.add(peer("db3", true, status(NodeState.FAILED, 0, 0)));
        storage(4, Duration.ofDays(9)).poll();
        assertThat(history.segments).hasSize(4);
    }

    @Test
    void dropsNothingUntilProgressIsKnown() {
        localStatus = status(NodeState.STARTING, 0, 0);
        storage(1, Duration.ofMinutes(1)).poll();
        assertThat(history.segments).hasSize(10);
    }

    @Test
    void keepsOnlyMinimumWhenSpaceIsLow() {
        freeBytes = 2 * GIGABYTE - 1;
        storage(50, Duration.ofDays(9)).poll();
        assertThat(history.segments).hasSize(2);
    }

    @Test
    void trimsEngineOnlyOnLeader() {
        storage(50, Duration.ofDays(9)).poll();
        assertThat(history.trimCount).isZero();
        localStatus = status(NodeState.LEADING, 1_000, 1_000);
        storage(50, Duration.ofDays(9)).poll();
        assertThat(history.trimCount).isEqualTo(1);
    }

    @Test
    void writesAreRefusedBeforeDiskIsFullAndResumeAutomatically() {
        StorageManager storage = storage(50, Duration.ofDays(9));
        storage.poll();
        assertThat(storage.status().level()).isEqualTo(DiskLevel.OK);
        assertThat(storage.writeRefusal()).isEmpty();

        freeBytes = 2 * GIGABYTE - 1;
        storage.poll();
        assertThat(storage.status().level()).isEqualTo(DiskLevel.WARN);
        assertThat(storage.writeRefusal()).isEmpty();

        freeBytes = GIGABYTE - 1;
        storage.poll();
        assertThat(storage.status().level()).isEqualTo(DiskLevel.REFUSE);
        assertThat(storage.writeRefusal()).contains("the disk of db1 is nearly full");

        freeBytes = GIGABYTE + 1; // This is within the hysteresis margin.
        storage.poll();
        assertThat(storage.writeRefusal()).isPresent();

        freeBytes = GIGABYTE * 3 / 2;
        storage.poll();
        assertThat(storage.status().level()).isEqualTo(DiskLevel.WARN);
        assertThat(storage.writeRefusal()).isEmpty();

        freeBytes = 3 * GIGABYTE;
        storage.poll();
        assertThat(storage.status())
                .isEqualTo(new DiskStatus(DiskLevel.OK, 3 * GIGABYTE, 200 * GIGABYTE, 2 * GIGABYTE));
    }

    @Test
    void failedDiskRefusesWritesRegardlessOfFreeSpace() {
        NodeStatus healthy = withDisk(status(NodeState.FOLLOWING, 9, 9), DiskLevel.OK);
        localStatus = status(NodeState.LEADING, 9, 9);
        peers.add(peer("db2", true, healthy));
        peers.add(peer("db3", true, healthy));
        StorageManager storage = storage(4, Duration.ofDays(9));
        failure = Optional.of("Input/output error");
        storage.poll();
        assertThat(storage.status().level()).isEqualTo(DiskLevel.FAILED);
        assertThat(storage.writeRefusal()).contains("the disk of db1 cannot be written");
        assertThat(storage.problem()).contains("its disk cannot be written: Input/output error");
        assertThat(storage.shouldSwitchOver())
                .isFalse(); // A switchover would wait for the disk. The watchdog steps down.
        assertThat(history.segments).hasSize(10); // A failed disk is not cleaned up.

        failure = Optional.empty();
        storage.poll();
        assertThat(storage.status().level()).isEqualTo(DiskLevel.OK);
        assertThat(storage.writeRefusal()).isEmpty();
        assertThat(storage.shouldSwitchOver()).isFalse();
    }

    @Test
    void doesNotYieldLeadershipToPeersWithFailedDisks() {
        NodeStatus failed = withDisk(status(NodeState.FOLLOWING, 9, 9), DiskLevel.FAILED);
        localStatus = status(NodeState.LEADING, 9, 9);
        peers.add(peer("db2", true, failed));
        peers.add(peer("db3", true, failed));
        freeBytes = GIGABYTE / 2;
        StorageManager storage = storage(4, Duration.ofDays(9));
        storage.poll();
        assertThat(storage.shouldSwitchOver()).isFalse();
    }

    @Test
    void oneFullDiskOfThreeDoesNotBlockWritesWhileOtherNodesAreReachable() {
        NodeStatus full = withDisk(status(NodeState.FOLLOWING, 9, 9), DiskLevel.REFUSE);
        NodeStatus healthy = withDisk(status(NodeState.FOLLOWING, 9, 9), DiskLevel.WARN);
        peers.add(peer("db2", true, full));
        peers.add(peer("db3", true, healthy));
        StorageManager storage = storage(50, Duration.ofDays(9));
        storage.poll();
        assertThat(storage.writeRefusal()).isEmpty();

        peers.set(1, peer("db3", false, healthy));
        storage.poll();
        assertThat(storage.writeRefusal())
                .hasValueSatisfying(reason -> assertThat(reason).contains("the disks of db2"));

        peers.set(1, peer("db3", true, full));
        storage.poll();
        assertThat(storage.writeRefusal())
                .hasValueSatisfying(reason -> assertThat(reason).contains("db2, db3"));
    }

    @Test
    void replicasAreNotCounted() {
        NodeStatus full = withDisk(status(NodeState.FOLLOWING, 9, 9), DiskLevel.REFUSE);
        NodeStatus healthy = withDisk(status(NodeState.FOLLOWING, 9, 9), DiskLevel.OK);
        for (String name : List.of("replica1", "replica2")) {
            peers.add(peer(name, NodeKind.REPLICA, true, full));
        }
        peers.add(peer("db2", true, healthy));
        peers.add(peer("db3", true, healthy));
        localStatus = status(NodeState.LEADING, 9, 9);
        StorageManager storage = storage(50, Duration.ofDays(9));
        storage.poll();
        assertThat(storage.writeRefusal()).isEmpty();

        freeBytes = GIGABYTE / 2;
        storage.poll();
        assertThat(storage.shouldSwitchOver()).isTrue();

        peers.set(2, peer("db2", true, full));
        storage.poll();
        assertThat(storage.shouldSwitchOver()).isFalse();
    }

    @Test
    void nodeWithFullDiskYieldsLeadershipToHealthyPeers() {
        NodeStatus healthy = withDisk(status(NodeState.FOLLOWING, 9, 9), DiskLevel.OK);
        NodeStatus full = withDisk(status(NodeState.FOLLOWING, 9, 9), DiskLevel.REFUSE);
        localStatus = status(NodeState.LEADING, 9, 9);
        peers.add(peer("db2", true, healthy));
        peers.add(peer("db3", true, healthy));
        StorageManager storage = storage(50, Duration.ofDays(9));
        storage.poll();
        assertThat(storage.shouldSwitchOver()).isFalse();
        assertThat(storage.problem()).isEmpty();

        freeBytes = GIGABYTE / 2;
        storage.poll();
        assertThat(storage.shouldSwitchOver()).isTrue();
        assertThat(storage.problem())
                .contains("its disk is nearly full: 500 MB of 200000 MB free (DISK_REFUSE=1000 MB)");

        freeBytes = 100 * GIGABYTE;
        storage.poll();
        assertThat(storage.shouldSwitchOver()).isFalse();
        assertThat(storage.wasRecentlyFull())
                .as("the disk was full a moment ago")
                .isTrue();
        nowMillis += Duration.ofSeconds(71).toMillis();
        assertThat(storage.wasRecentlyFull()).isFalse();
        freeBytes = GIGABYTE / 2;
        storage.poll();

        peers.set(1, peer("db3", true, full)); // The other two nodes have no quorum without this one.
        storage.poll();
        assertThat(storage.shouldSwitchOver()).isFalse();

        peers.set(1, peer("db3", false, healthy));
        storage.poll();
        assertThat(storage.shouldSwitchOver()).isFalse();
    }

    @Test
    void freeSpaceIsCheckedMoreOftenAsTheDiskFills() {
        StorageManager storage = storage(50, Duration.ofDays(9));
        storage.checkFreeSpace();
        assertThat(storage.nextCheckDelay()).hasSeconds(2);

        freeBytes = 2 * GIGABYTE;
        storage.checkFreeSpace();
        assertThat(storage.nextCheckDelay()).hasMillis(500);

        freeBytes = 0;
        storage.checkFreeSpace();
        assertThat(storage.nextCheckDelay()).hasMillis(100);
    }
}
