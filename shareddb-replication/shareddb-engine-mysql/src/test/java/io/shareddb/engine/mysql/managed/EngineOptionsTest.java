package io.shareddb.engine.mysql.managed;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EngineOptionsTest {
    @ParameterizedTest
    @CsvSource({"0, 256", "500, 16", "2048, 32", "16384, 256", "1000000, 256"})
    void binlogFilesShrinkWithTheDisk(long diskMebibytes, long expected) {
        assertThat(EngineOptions.binlogMebibytes(diskMebibytes << 20)).isEqualTo(expected);
    }
}
