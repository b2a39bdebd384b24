package io.shareddb.api.admin.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HealthTest {
    @Test
    void nodeWithoutClusterDoesNotCountVoters() {
        Health health = Health.of(List.of(), null, Set.of(), new Quorum(0, 1, 0, 0), List.of(), false, "");

        assertThat(health.advice()).isEqualTo("Writes wait until this node has formed or joined a cluster.");
    }
}
