package io.shareddb.engine.mysql.variables;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SystemZoneTest {

    @ParameterizedTest
    @CsvSource({"Etc/UTC, +00:00", "Asia/Tokyo, +09:00", "America/Sao_Paulo, America/Sao_Paulo"})
    void zoneHasANameThatHoldsOnAnyMachine(String zone, String name) {
        assertThat(SystemZone.of(ZoneId.of(zone)).name()).isEqualTo(name);
    }

    @Test
    void zonesWithOneAbbreviationDiffer() {
        SystemZone chicago = SystemZone.of(ZoneId.of("America/Chicago"));

        assertThat(chicago.is(chicago.name())).isTrue();
        assertThat(chicago.is("Asia/Shanghai")).isFalse();
        assertThat(chicago.is("-06:00")).isFalse();
        assertThat(chicago.is("nowhere")).isFalse();
    }
}
