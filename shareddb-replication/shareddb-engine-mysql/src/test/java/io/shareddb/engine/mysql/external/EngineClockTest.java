package io.shareddb.engine.mysql.external;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class EngineClockTest {
    @Test
    void reportsLargeSkew() {
        assertThat(EngineClock.checkSkew(100_000, 160_000, 161_000).orElseThrow())
                .startsWith("its clock is 60 s behind");
        assertThat(EngineClock.checkSkew(160_000, 100_000, 100_500).orElseThrow())
                .startsWith("its clock is 59 s ahead of");
    }

    /** A slow response makes it less certain when the engine read its clock. */
    @Test
    void slowResponseIsNotReportedAsSkew() {
        assertThat(EngineClock.checkSkew(100_000, 100_100, 100_200)).isEmpty();
        assertThat(EngineClock.checkSkew(100_000, 80_000, 130_000)).isEmpty();
    }
}
