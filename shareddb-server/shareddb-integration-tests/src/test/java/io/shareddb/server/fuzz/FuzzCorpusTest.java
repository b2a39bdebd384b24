package io.shareddb.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FuzzCorpusTest {
    @ParameterizedTest
    @EnumSource
    void everyInputIsParsedOrRefusedWithBoundedAllocation(FuzzTarget target) throws IOException {
        List<byte[]> corpus = target.corpus();
        assertThat(corpus).isNotEmpty();
        for (byte[] input : corpus) {
            assertThatCode(() -> target.check(input))
                    .as(HexFormat.of().formatHex(input))
                    .doesNotThrowAnyException();
        }
    }
}
