package io.shareddb.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class EngineKindTest {
    @Test
    void seriesOfAVersionWithTwoNumbersIsItsFirstNumber() {
        EngineKind kind = EngineKind.of("PostgreSQL", "18.6");

        assertThat(kind.describe()).isEqualTo("PostgreSQL 18.6");
        assertThat(kind.series()).isEqualTo("PostgreSQL 18");
        assertThat(kind.isCompatibleWith(EngineKind.of("PostgreSQL", "18.1"))).isTrue();
        assertThat(kind.isCompatibleWith(EngineKind.of("PostgreSQL", "17.6"))).isFalse();
    }

    @Test
    void onlyAPatchReleaseCanReplaceARunningEngine() {
        EngineKind running = EngineKind.of("MariaDB", "11.4.5");

        EngineKind.of("MariaDB", "11.4.9").requireSeriesOf(running);
        assertThatThrownBy(() -> EngineKind.of("MariaDB", "11.8.2").requireSeriesOf(running))
                .hasMessageContaining("the installed engine is MariaDB 11.8.2 (expected: MariaDB 11.4)");
    }
}
