package io.shareddb.engine.mysql.flavor.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class MySqlTransactionIdTest {
    private static final String SOURCE = "3e11fa47-71ca-11e1-9e33-c80aa9429562";

    @Test
    void parsesSingleGtid() {
        assertThat(parse(":23")).isEqualTo(SOURCE + ":23");
        assertThat(parse(":orders:23")).isEqualTo(SOURCE + ":orders:23");
    }

    /** A procedure can commit several times while other sessions commit in between. */
    @Test
    void gtidSetIsReducedToItsLastGtid() {
        assertThat(parse(":5-204")).isEqualTo(SOURCE + ":204");
        assertThat(parse(":5:7:9")).isEqualTo(SOURCE + ":9");
        assertThat(parse(":5-6:9:11-12")).isEqualTo(SOURCE + ":12");
        assertThat(parse(":5-6:9")).isEqualTo(SOURCE + ":9");
    }

    @Test
    void malformedTextIsRejected() {
        for (String text : new String[] {"", "0-1-2", SOURCE, SOURCE + ":", SOURCE + ":x", SOURCE + ":5:"}) {
            assertThatThrownBy(() -> MySqlTransactionId.parse(text))
                    .as(text)
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    private static String parse(String suffix) {
        return MySqlTransactionId.parse(SOURCE + suffix).text();
    }
}
