package io.shareddb.protocol.binlog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.protocol.Golden;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GtidTest {
    private static final String UUID_A = "44db9d9b-e6ce-11f1-aaeb-02fc00000001";
    private static final String UUID_B = "f4db9d9b-e6ce-11f1-aaeb-02fc00000001";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'' | ''",
                UUID_A + ":1-5 | " + UUID_A + ":1-5",
                UUID_A + ":1 | " + UUID_A + ":1",
                UUID_A + ":3-5:1-2:9 | " + UUID_A + ":1-5:9", // MySQL merges adjacent ranges.
                UUID_A + ":5-4 | ''",
                "' " + UUID_B + ":1,\n" + UUID_A + ":2 ' | " + UUID_A + ":2," + UUID_B
                        + ":1", // UUIDs sort as unsigned bytes.
                UUID_A + ":1-3:tag_a:5:b:1-2 | " + UUID_A + ":1-3:b:1-2:tag_a:5",
                "44DB9D9B-E6CE-11F1-AAEB-02FC00000001:Tag:7 | " + UUID_A + ":tag:7",
            })
    void setSurvivesTextAndBinaryRoundTrip(String text, String canonical) {
        MySqlGtidSet set = MySqlGtidSet.parse(text);
        assertThat(set).hasToString(canonical);
        assertThat(MySqlGtidSet.parse(canonical)).isEqualTo(set).hasSameHashCodeAs(set);
        ByteBuf out = Unpooled.buffer();
        GtidSetCodec.write(set, out);
        for (ByteBuf truncated : Golden.truncations(out)) {
            assertThatThrownBy(() -> GtidSetCodec.read(truncated)).isInstanceOf(MalformedPacketException.class);
        }
        assertThat(GtidSetCodec.read(out)).isEqualTo(set);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "x",
                UUID_A,
                UUID_A + ":0",
                UUID_A + ":-1",
                UUID_A + ":1-",
                UUID_A + ":9223372036854775807",
                UUID_A + "::1",
                "44db9d9b:1",
                UUID_A + ":t\u00e4g:1"
            })
    void rejectsMalformedText(String text) {
        if (text.equals(UUID_A)) {
            assertThat(MySqlGtidSet.parse(text).isEmpty()).isTrue(); // MySQL also accepts a source without numbers.
        } else {
            assertThatThrownBy(() -> MySqlGtidSet.parse(text)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void writesTaggedFormatOnlyForTags() {
        ByteBuf out = Unpooled.buffer();
        GtidSetCodec.write(MySqlGtidSet.parse(UUID_A + ":1:t:2"), out);
        assertThat(ByteBufUtil.hexDump(out))
                .isEqualTo("01" + "020000000000" + "01" // two sources
                        + "44db9d9be6ce11f1aaeb02fc00000001" + "00" // no tag
                        + "0100000000000000" + "0100000000000000" + "0200000000000000"
                        + "44db9d9be6ce11f1aaeb02fc00000001" + "0274" // tag "t"
                        + "0100000000000000" + "0200000000000000" + "0300000000000000");
        assertThat(GtidSetCodec.read(Golden.hex("0000000000000000"))).isEqualTo(MySqlGtidSet.EMPTY);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ffffffffffffff00", // 2^56 - 1 sources
                "01ffffffffffff01",
                "0000000000000002", // unknown format
                "0100000000000000 44db9d9be6ce11f1aaeb02fc00000001 ffffffffffffff7f",
                "0100000000000000 44db9d9be6ce11f1aaeb02fc00000001 ffffffffffffffff",
                "0100000000000000 44db9d9be6ce11f1aaeb02fc00000001 0100000000000000 0500000000000000 0500000000000000",
                "0100000000000000 44db9d9be6ce11f1aaeb02fc00000001 0100000000000000 0000000000000000 0500000000000000",
                "0101000000000001 44db9d9be6ce11f1aaeb02fc00000001 0220 0000000000000000",
            })
    void rejectsMalformedBytes(String hex) {
        assertThatThrownBy(() -> GtidSetCodec.read(Golden.hex(hex))).isInstanceOf(MalformedPacketException.class);
    }

    @Test
    void setOperationsAgreeWithAPlainSetOfNumbers() {
        Random random = new Random(1);
        GtidSource source = GtidSource.of(UUID_A, "");
        for (int round = 0; round < 2000; round++) {
            TreeSet<Integer> left = new TreeSet<>();
            TreeSet<Integer> right = new TreeSet<>();
            MySqlGtidSet leftSet = MySqlGtidSet.EMPTY;
            MySqlGtidSet rightSet = MySqlGtidSet.EMPTY;
            for (int i = random.nextInt(12); i > 0; i--) {
                int a = 1 + random.nextInt(14);
                int b = 1 + random.nextInt(14);
                left.add(a);
                right.add(b);
                leftSet = leftSet.plus(new MySqlGtid(source, a));
                rightSet = rightSet.plus(new MySqlGtid(source, b));
            }
            TreeSet<Integer> difference = new TreeSet<>(left);
            difference.removeAll(right);
            TreeSet<Integer> union = new TreeSet<>(left);
            union.addAll(right);
            assertThat(numbers(leftSet.minus(rightSet))).isEqualTo(difference);
            assertThat(numbers(leftSet.plus(rightSet))).isEqualTo(union);
            assertThat(leftSet.containsAll(rightSet)).isEqualTo(left.containsAll(right));
        }
    }

    private static Set<Integer> numbers(MySqlGtidSet set) {
        TreeSet<Integer> numbers = new TreeSet<>();
        for (int i = 1; i < 20; i++) {
            if (set.contains(MySqlGtid.parse(UUID_A + ":" + i))) {
                numbers.add(i);
            }
        }
        return numbers;
    }

    @Test
    void parsesGtidsFromSessionTracking() {
        assertThat(MySqlGtid.parse(UUID_A + ":mytag:1"))
                .isEqualTo(new MySqlGtid(GtidSource.of(UUID_A, "mytag"), 1))
                .hasToString(UUID_A + ":mytag:1");
        assertThat(MariaDbGtid.parse("4294967295-4294967295-18446744073709551615"))
                .isEqualTo(new MariaDbGtid(0xffffffffL, 0xffffffffL, -1))
                .hasToString("4294967295-4294967295-18446744073709551615");
        assertThatThrownBy(() -> MariaDbGtid.parse("0-1")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> MariaDbGtid.parse("0-1-x")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> MySqlGtid.parse(UUID_A + ":0")).isInstanceOf(IllegalArgumentException.class);
    }
}
