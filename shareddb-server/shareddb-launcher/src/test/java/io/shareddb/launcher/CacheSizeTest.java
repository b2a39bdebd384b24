package io.shareddb.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CacheSizeTest {
    @ParameterizedTest
    @CsvSource({"512, 0.5, 128", "2048, 0.5, 512", "4000, 0.5, 1408", "65536, 0.5, 32256", "65536, 0.25, 16128"})
    void cacheGetsAShareOfTheSpareMemory(long available, double share, long expected) {
        assertThat(CacheSize.choose(available, share, 128)).isEqualTo(expected);
    }
}
