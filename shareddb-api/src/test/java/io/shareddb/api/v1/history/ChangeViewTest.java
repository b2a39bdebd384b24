package io.shareddb.api.v1.history;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ChangeViewTest {
    @Test
    void integersThatJavaScriptWouldRoundBecomeStrings() {
        assertThat(ChangeView.toJsonValue(Long.MIN_VALUE)).isEqualTo("-9223372036854775808");
        assertThat(ChangeView.toJsonValue(Long.MAX_VALUE)).isEqualTo("9223372036854775807");
        assertThat(ChangeView.toJsonValue(-(1L << 53))).isEqualTo(-(1L << 53));
        assertThat(ChangeView.toJsonValue(1L << 53)).isEqualTo(1L << 53);
    }
}
