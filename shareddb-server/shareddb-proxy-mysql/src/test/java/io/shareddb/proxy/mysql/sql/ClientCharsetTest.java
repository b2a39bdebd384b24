package io.shareddb.proxy.mysql.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.flavor.mariadb.MariaDbFlavor;
import io.shareddb.engine.mysql.sql.ClientCharset;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientCharsetTest {
    /** The last byte of each character is 0x5c, which is also the code of a backslash. */
    @ParameterizedTest
    @CsvSource({"big5, Big5, 功", "gbk, GBK, 誠", "sjis, Shift_JIS, 表", "cp932, windows-31j, 表", "gb18030, GB18030, 誠"})
    void trailingBackslashByteIsNotAnEscape(String name, String javaName, String character) {
        byte[] bytes = ("SELECT '" + character + "', GET_LOCK('a', 1)").getBytes(Charset.forName(javaName));
        String sql = new String(bytes, StandardCharsets.ISO_8859_1);
        assertThat(bytes[9]).isEqualTo((byte) '\\');
        assertThat(StatementClassifier.classify(sql).mayPin()).isFalse();
        String hidden = ClientCharset.of(name).hideTrailingBytes(sql);
        assertThat(hidden).hasSameSizeAs(sql);
        assertThat(StatementClassifier.classify(hidden).mayPin()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"big5, Big5, 功", "gbk, GBK, 誠", "sjis, Shift_JIS, 表", "gb18030, GB18030, 誠"})
    void rewrittenDdlKeepsMultiByteCharacters(String name, String javaName, String character) {
        Charset javaCharset = Charset.forName(javaName);
        String comment = "COMMENT '" + character + "', ADD u UUID DEFAULT UUID()";
        String sql =
                new String(("ALTER TABLE t ADD a INT " + comment).getBytes(javaCharset), StandardCharsets.ISO_8859_1);
        String marked = ClientCharset.of(name).markTrailingBytes(sql);
        assertThat(ClientCharset.unmarkTrailingBytes(marked)).isEqualTo(sql);
        String rewritten = new MariaDbFlavor()
                .ddl()
                .rewrite(marked, true, "3-", table -> false)
                .sql();
        byte[] bytes = ClientCharset.unmarkTrailingBytes(rewritten).getBytes(StandardCharsets.ISO_8859_1);
        assertThat(new String(bytes, javaCharset))
                .contains("''" + character + "''")
                .containsPattern("shareddb_\\p{XDigit}+_rows");
    }

    @Test
    void invalidTrailingByteIsASeparateCharacter() {
        String sql = "SELECT '\u00bf', GET_LOCK('a', 1)"; // A quote is not a valid trailing byte.
        for (ClientCharset charset : ClientCharset.values()) {
            assertThat(charset.hideTrailingBytes(sql)).isEqualTo(sql);
        }
    }

    @Test
    void fourBytesAreOneCharacterOfGb18030() {
        assertThat(ClientCharset.GB18030.hideTrailingBytes("\u00810\u00810'")).isEqualTo("\u0081\u00b0\u0081\u00b0'");
    }

    @Test
    void charsetIsDerivedFromLoginCollation() {
        assertThat(ClientCharset.of("big5")).isEqualTo(ClientCharset.BIG5);
        assertThat(ClientCharset.of("utf8mb4")).isEqualTo(ClientCharset.PLAIN);
    }
}
