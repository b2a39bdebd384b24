package io.shareddb.proxy.mysql.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.proxy.continuity.SessionValues;
import java.util.List;
import org.junit.jupiter.api.Test;

class HandoverDecoderTest {
    private static final String HANDOVER = "0c000001" // 12 bytes, sequence number 1
            + "fd" // header
            + "000000014b000000000161"; // kind "K", NULL, name "a"
    private static final String ERROR = "03000001ff2923"; // 9001
    private static final SessionValues VALUES = new SessionValues(List.of(new SessionValues.Entry("K", "a", null)));

    @Test
    void handoverIsRemovedWhereverTheInputIsSplit() {
        assertEachSplitYieldsTheError(HANDOVER + ERROR, VALUES);
    }

    @Test
    void otherResponsePassesWhereverItIsSplit() {
        assertEachSplitYieldsTheError(ERROR, SessionValues.NONE);
    }

    @Test
    void rowCannotImitateAHandover() {
        HandoverDecoder decoder = new HandoverDecoder();
        String columnCount = "0100000101";

        assertThat(decode(decoder, columnCount)).isEqualTo(columnCount);
        assertThat(decode(decoder, HANDOVER)).isEqualTo(HANDOVER);
        assertThat(decoder.values()).isEqualTo(SessionValues.NONE);

        decoder.onResponseEnded();
        assertThat(decode(decoder, HANDOVER)).isEmpty();
        assertThat(decoder.values()).isEqualTo(VALUES);
    }

    @Test
    void oversizedHandoverIsRefusedBeforeItsBodyArrives() {
        assertThat(decode(new HandoverDecoder(), "01001001fd")).isEmpty();
        assertThatThrownBy(() -> decode(new HandoverDecoder(), "02001001fd"))
                .isInstanceOf(MalformedPacketException.class);
    }

    private static void assertEachSplitYieldsTheError(String input, SessionValues expected) {
        for (int split = 0; split <= input.length(); split += 2) {
            HandoverDecoder decoder = new HandoverDecoder();

            assertThat(decode(decoder, input.substring(0, split)) + decode(decoder, input.substring(split)))
                    .isEqualTo(ERROR);
            assertThat(decoder.values()).isEqualTo(expected);
        }
    }

    private static String decode(HandoverDecoder decoder, String hex) {
        ByteBuf rest = decoder.decode(Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump(hex)));
        return rest == null ? "" : ByteBufUtil.hexDump(rest);
    }
}
