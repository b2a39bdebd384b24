package io.shareddb.engine.mysql.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VersionCommentsTest {
    @ParameterizedTest
    @ValueSource(strings = {"/*!50700 a */", "/*!80023 it's */ /*!99999 b */", "/*M!999999\\- sandbox */", "/*!80000"})
    void skippedCommentsBecomeOrdinaryOnes(String sql) {
        assertThat(VersionComments.disableSkippedByMariaDb(sql, true)).isEqualTo(sql.replace('!', ' '));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/*!50699 a */ /*!100500 b */ /*M!80000 c */ /*! d */",
                "'it\\'s /*!80000 a */'",
                "`/*!80000`",
                "-- /*!80000\n",
                "/* /*!80000 */"
            })
    void otherTextIsUnchanged(String sql) {
        assertThat(VersionComments.disableSkippedByMariaDb(sql, true)).isEqualTo(sql);
    }

    @Test
    void longStringDoesNotOverflowTheStack() {
        String string = "'" + "a\\n".repeat(300_000) + "'";

        assertThat(VersionComments.disableSkippedByMariaDb(string + "/*!80000 */", true))
                .isEqualTo(string + "/* 80000 */");
    }

    @Test
    void emptyLineCommentEndsAtItsLineFeed() {
        assertThat(VersionComments.disableSkippedByMariaDb("--\n/*!80000 a */", true))
                .isEqualTo("--\n/* 80000 a */");
    }
}
