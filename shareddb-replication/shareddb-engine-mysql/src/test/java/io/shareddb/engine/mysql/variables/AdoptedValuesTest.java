package io.shareddb.engine.mysql.variables;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.variables.VariableCatalog.Origin;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AdoptedValuesTest {

    @Test
    void behaviorIsCarriedOverAndResourcesStay() {
        Map<String, String> values = Map.of(
                "time_zone", "+09:00",
                "sql_mode", "ANSI",
                "tx_isolation", "READ-COMMITTED",
                "wait_timeout", "28800",
                "innodb_buffer_pool_size", "68719476736",
                "max_connections", "5000",
                "max_allowed_packet", "16777216",
                "log_bin_trust_function_creators", "ON");
        Map<String, Origin> origins = Map.of(
                "sql_mode", Origin.OPTION,
                "innodb_buffer_pool_size", Origin.OPTION,
                "max_allowed_packet", Origin.OPTION,
                "log_bin_trust_function_creators", Origin.STATEMENT);

        assertThat(AdoptedValues.select(values, origins))
                .containsOnlyKeys("time_zone", "sql_mode", "tx_isolation", "max_connections");
    }
}
