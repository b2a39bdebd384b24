package io.shareddb.engine;

import static org.assertj.core.api.Assertions.assertThat;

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
}
