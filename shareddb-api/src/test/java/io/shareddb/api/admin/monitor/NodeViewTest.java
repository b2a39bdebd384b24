package io.shareddb.api.admin.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.api.admin.monitor.NodeReport.NodeStatistics;
import io.shareddb.api.admin.monitor.NodeView.Disk;
import io.shareddb.cluster.peer.NodeStatus.DiskLevel;
import io.shareddb.cluster.peer.NodeStatus.DiskStatus;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class NodeViewTest {
    private static final String TIME = "2026-12-01T10:00:00Z";
    private static final DiskStatus DISK = new DiskStatus(DiskLevel.OK, 500, 900, 17);

    private static NodeStatistics statistics(@Nullable DiskUsage usage) {
        return new NodeStatistics(TIME, "1.0", 0, 0, 0, null, null, 100, 1, usage);
    }

    @Test
    void diskShowsTheFilesOfTheLogInsteadOfItsEntries() {
        assertThat(Disk.of(DISK, statistics(new DiskUsage(100, 73, 4, 20, 3, TIME))))
                .isEqualTo(new Disk("OK", 500, 900, 73, 100L, 4L, 20L, 3L, 200L, TIME));
    }

    @Test
    void diskWithoutAMeasurementClaimsNoSizes() {
        assertThat(Disk.of(DISK, statistics(null)))
                .isEqualTo(new Disk("OK", 500, 900, 17, 100L, null, null, null, null, null));
    }
}
