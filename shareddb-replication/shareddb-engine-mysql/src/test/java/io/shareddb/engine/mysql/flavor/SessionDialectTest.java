package io.shareddb.engine.mysql.flavor;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.flavor.mariadb.MariaDbFlavor;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SessionDialectTest {
    private final SessionDialect dialect = new MariaDbFlavor().sessions();

    @Test
    void clientNamesComeFirst() {
        assertThat(dialect.restoreTracking(new LinkedHashSet<>(List.of("transaction_isolation", "autocommit"))))
                .contains("='transaction_isolation,autocommit,character_set_client,")
                .contains(",tx_isolation,")
                .containsOnlyOnce("autocommit");
    }

    @Test
    void wildcardReplacesAllNames() {
        assertThat(dialect.restoreTracking(Set.of("*", "autocommit"))).contains("session_track_system_variables='*',");
    }
}
