package io.shareddb.engine.mysql.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TrackedVariablesTest {
    private static final TrackedVariables PROXY_VARIABLES = TrackedVariables.of("autocommit", "tx_isolation");

    @Test
    void clientNamesComeFirst() {
        assertThat(PROXY_VARIABLES.mergeWith(List.of("transaction_isolation", "autocommit")))
                .isEqualTo("transaction_isolation,autocommit,tx_isolation");
    }

    @Test
    void wildcardReplacesAllNames() {
        assertThat(PROXY_VARIABLES.mergeWith(Set.of("*", "autocommit"))).isEqualTo("*");
    }
}
