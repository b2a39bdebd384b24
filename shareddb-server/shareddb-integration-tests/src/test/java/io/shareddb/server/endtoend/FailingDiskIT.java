package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a node whose disk no longer accepts writes. The other nodes continue, and the node reports the reason and
 * recovers automatically once it can.
 */
@Tag(Tags.SOAK) // Mounts file systems.
@ExpectedLog({
    "the disk of",
    "the Raft log of",
    "exit code [35]",
    "No space left",
    "Input/output error",
    "Read-only file system"
})
class FailingDiskIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int WRITERS = 3;
    private static final int MEGABYTE = 1 << 20;
    private static final int MIN_FREE_MEGABYTES = 200;

    @TempDir
    private Path directory;

    /** Selects the node whose disk fails: the leader or a follower. */
    private interface NodeSelector {
        TestNode select(TestCluster cluster);
    }

    @Test
    void followerWithAFullDiskDoesNotBlockWrites() throws Exception {
        fillDisk(TestCluster::follower);
    }

    @Test
    void leaderWithAFullDiskStepsDown() throws Exception {
        fillDisk(TestCluster::leader);
    }

    private void fillDisk(NodeSelector selector) throws Exception {
        List<SmallDisk> disks = new ArrayList<>();
        try {
            Path home = directory.resolve("cluster");
            for (int node = 0; node < 3; node++) {
                disks.add(SmallDisk.mount(home.resolve("node" + (node + 1)), 1_000));
            }
            try (TestCluster cluster = startOnSmallDisks(home)) {
                try (RowWriters writers = RowWriters.start(cluster, "full", WRITERS)) {
                    writers.awaitAcknowledged(100, TIMEOUT);
                    TestNode node = selector.select(cluster);
                    disks.get(node.index()).fill();
                    Poll.until(
                            () -> "another node leads; " + cluster.describe(), TIMEOUT, () -> cluster.leader() != node);
                    writers.awaitAcknowledged(2_000, TIMEOUT);
                    // The operator may exit instead, if its log had no space left even to store the new leader's
                    // term.

                    Poll.until(
                            () -> "the node exits or reports the full disk; " + cluster.describe(),
                            TIMEOUT,
                            () -> node.lastExitCode().isPresent()
                                    || node.reason().matches(".*its disk is (nearly )?full.*"));
                    // The node may have deleted old log segments since, but that does not free enough space.
                    assertThat(disks.get(node.index()).freeBytes()).isLessThan(MIN_FREE_MEGABYTES * (long) MEGABYTE);
                    disks.get(node.index()).removeFiller();
                    assertRecovered(writers);
                }
            }
        } finally {
            for (SmallDisk disk : disks) {
                disk.close();
            }
        }
    }

    /**
     * The disk fails permanently: every sync and every read from the device fails, and the file system becomes
     * read-only.
     */
    @Test
    void leaderWithABrokenDiskStepsDownAndRecoversOnANewDisk() throws Exception {
        List<SmallDisk> disks = new ArrayList<>();
        try {
            Path home = directory.resolve("cluster");
            for (int node = 0; node < 3; node++) {
                Path image = directory.resolve("node" + (node + 1) + ".disk");
                Optional<SmallDisk> disk = SmallDisk.mount(home.resolve("node" + (node + 1)), image, 1_500);
                assertThat(disk).as("permission to mount a file system image").isPresent();
                disks.add(disk.get());
            }
            try (TestCluster cluster = startOnSmallDisks(home)) {
                TestNode node = cluster.leader();
                disks.get(node.index()).fail();
                // The failure is detected even though no client writes.
                Poll.until(() -> "another node leads; " + cluster.describe(), TIMEOUT, () -> cluster.leader() != node);
                try (RowWriters writers = RowWriters.start(cluster, "broken", WRITERS)) {
                    writers.awaitAcknowledged(500, TIMEOUT);

                    Poll.until(
                            "the operator exits",
                            TIMEOUT,
                            () -> node.lastExitCode().isPresent());
                    disks.get(node.index()).replace();
                    assertRecovered(writers);
                }
            }
        } finally {
            for (SmallDisk disk : disks) {
                disk.close();
            }
        }
    }

    /** Asserts that writes continue, that every node recovers, and that no row is lost or duplicated. */
    private static void assertRecovered(RowWriters writers) throws Exception {
        writers.awaitAcknowledged(100, TIMEOUT);
        writers.stopAndVerify();
    }

    private static TestCluster startOnSmallDisks(Path home) throws IOException {
        return TestCluster.builder()
                .mode(NodeMode.PROCESS)
                .directory(home)
                .set(Setting.LEADER_TIMEOUT, "1s")
                .set(Setting.HISTORY_RETENTION_SIZE, "128MB")
                .set(Setting.DISK_WARN, "300MB")
                .set(Setting.DISK_REFUSE, MIN_FREE_MEGABYTES + "MB")
                .start();
    }
}
