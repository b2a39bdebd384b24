package io.shareddb.proxy.continuity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.CorruptedFrameException;
import io.shareddb.proxy.continuity.SessionValues.Entry;
import java.util.List;
import org.junit.jupiter.api.Test;

class SessionValuesTest {
    private static final String ENTRY = "000000014b" // kind "K"
            + "01" // has a value
            + "0000000161" // name "a"
            + "00000002c3a9"; // value "é"

    @Test
    void entriesHaveTheDocumentedLayout() {
        SessionValues values = new SessionValues(List.of(new Entry("K", "a", "é"), new Entry("K", "", null)));
        String bytes = ENTRY + "000000014b" + "00" + "00000000";

        assertThat(ByteBufUtil.hexDump(encode(values))).isEqualTo(bytes);
        assertThat(SessionValues.read(hex(bytes))).isEqualTo(values);
    }

    @Test
    void anyTextSurvives() {
        for (String text : List.of("", " ,\n\0%+", "😀", "x".repeat(70_000))) {
            SessionValues values = new SessionValues(List.of(new Entry("K", text, text)));

            assertThat(SessionValues.read(encode(values))).isEqualTo(values);
        }
    }

    @Test
    void absentStateTakesNoBytes() {
        assertThat(encode(SessionValues.NONE).readableBytes()).isZero();
        assertThat(SessionValues.read(hex(""))).isEqualTo(SessionValues.NONE);
    }

    @Test
    void entryThatIsCutAtAnyPositionIsRefused() {
        for (int end = 2; end < ENTRY.length(); end += 2) {
            assertRefused(ENTRY.substring(0, end));
        }
    }

    @Test
    void lengthBeyondTheMessageIsRefused() {
        assertRefused("7fffffff4b");
        assertRefused("ffffffff4b");
    }

    private static void assertRefused(String bytes) {
        assertThatThrownBy(() -> SessionValues.read(hex(bytes))).isInstanceOf(CorruptedFrameException.class);
    }

    private static ByteBuf encode(SessionValues values) {
        ByteBuf out = Unpooled.buffer();
        values.write(out);
        assertThat(values.encodedBytes()).isEqualTo(out.readableBytes());
        return out;
    }

    private static ByteBuf hex(String bytes) {
        return Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump(bytes));
    }
}
