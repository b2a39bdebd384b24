package io.shareddb.engine.mongodb.oplog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OplogPositionTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "1-0-1700000000.1", "12-34-4294967295.4294967295"})
    void textIsWrittenBack(String text) {
        assertThat(OplogPosition.parse(text).text()).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "1.2", "1-2.3", "1-2-3", "-1-2-3.4", "1-2--3.4", "1-2-3.", "1-2-4294967296.1"})
    void malformedTextIsRefused(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> OplogPosition.parse(text));
    }

    @Test
    void replayStaysWithinAChain() {
        OplogPosition early = OplogPosition.parse("1-1-5.1");
        OplogPosition afterGap = OplogPosition.parse("2-1-9.1");
        assertThat(OplogPosition.START.leadsTo(early)).isTrue();
        assertThat(afterGap.leadsTo(OplogPosition.parse("2-4-10.1"))).isTrue();
        assertThat(OplogPosition.START.leadsTo(afterGap)).isFalse();
        assertThat(early.leadsTo(afterGap)).isFalse();
    }
}
