package io.shareddb.api.admin.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterMonitorTest {
    @Test
    void lagOfANodeDoesNotReplaceTheMetricOfTheSameName() {
        assertThat(ClusterMonitor.withLags(Map.of("writes", 500.0), Map.of("writes", 1.0, "node2", 2.0)))
                .isEqualTo(Map.of("writes", 500.0, "node2", 2.0));
    }
}
