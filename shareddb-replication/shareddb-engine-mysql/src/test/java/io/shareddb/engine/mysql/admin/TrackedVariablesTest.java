package io.shareddb.engine.mysql.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TrackedVariablesTest {
    private static final TrackedVariables OURS = TrackedVariables.of("autocommit", "tx_isolation");

    @Test
    void namesThatTheClientUsesComeFirst() {
        assertThat(OURS.with(List.of("transaction_isolation", "autocommit")))
                .isEqualTo("transaction_isolation,autocommit,tx_isolation");
    }

    @Test
    void allIsEnough() {
        assertThat(OURS.with(Set.of("*", "autocommit"))).isEqualTo("*");
    }
}
