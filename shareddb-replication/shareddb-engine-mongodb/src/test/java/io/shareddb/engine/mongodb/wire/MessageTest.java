package io.shareddb.engine.mongodb.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageTest {
    private static final String PING = "0f000000 10 70696e6700 01000000 00"; // {ping: 1}
    private static final String OP_MSG = "dd070000";

    private static byte[] frame(String operationAndPayload) {
        byte[] bytes = HexFormat.of().parseHex(("00000000 07000000 00000000" + operationAndPayload).replace(" ", ""));
        return littleEndian(bytes).putInt(bytes.length).array();
    }

    private static ByteBuffer littleEndian(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static void assertMalformed(byte[] bytes) {
        assertThatThrownBy(() -> Message.readRequest(bytes).body().find("a"))
                .isInstanceOf(MalformedMessageException.class);
    }

    @Test
    void sequenceMayPrecedeTheBody() {
        Message request = Message.readRequest(frame(OP_MSG + "02000000" // moreToCome
                + "01 17000000 6f707300" + PING // the sequence "ops"
                + "00" + PING));
        assertThat(request.envelope()).isEqualTo(new Message.Envelope(7, false, false));
        assertThat(request.body().find("ping").number(0)).isEqualTo(1);
        assertThat(request.anyMatch("ops", document -> document.find("ping").exists()))
                .isTrue();
        assertThat(request.anyMatch("nsInfo", document -> true)).isFalse();
    }

    @Test
    void legacyQueryIsUnwrappedAndGetsALegacyReply() {
        Message request = Message.readRequest(frame(
                "d4070000 00000000" // OP_QUERY, flags
                        + "612e24636d6400 00000000 ffffffff" // "a.$cmd", skip, limit
                        + "1c000000 03 24717565727900" + PING + "00")); // {$query: ...}
        assertThat(HexFormat.of()
                        .formatHex(request.envelope()
                                .reply(request.body().decode())
                                .bytes()))
                .isEqualToIgnoringWhitespace(
                        "33000000 00000000 07000000 01000000" // OP_REPLY to request 7
                                + "00000000 0000000000000000 00000000 01000000" + PING);
    }

    @Test
    void checksumIsVerifiedAndRemovedWithTheExhaustFlag() {
        byte[] bytes = frame(OP_MSG + "01000100 00" + PING + "00000000");
        assertMalformed(bytes);
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, 0, bytes.length - 4);
        littleEndian(bytes).putInt(bytes.length - 4, (int) checksum.getValue());
        Message request = Message.readRequest(bytes);
        assertThat(Arrays.copyOf(request.bytes(), request.length())).isEqualTo(frame(OP_MSG + "00000000 00" + PING));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "dc070000 00000000 00" + PING, // OP_COMPRESSED
                OP_MSG + "04000000 00" + PING, // unknown required flag
                OP_MSG + "00000000 00" + PING + "00" + PING, // two bodies
                OP_MSG + "00000000 01 08000000 6f707300", // no body
                OP_MSG + "00000000 00" + PING + "01 06000000 7800", // unknown sequence
                OP_MSG + "00000000 00" + PING + "02" + PING, // unknown section
                OP_MSG + "00000000 00 0c000000 02 6100 ffffff7f 00", // huge string
                OP_MSG + "00000000 00 0c000000 05 6100 f8ffffff 00", // negative length
                OP_MSG + "00000000 00 08000000 42 6100 00", // unknown type
                OP_MSG + "00000000 00 0b000000 0a 6100 0a 6100 00" // duplicate field
            })
    void invalidRequestIsMalformed(String hex) {
        assertMalformed(frame(hex));
    }

    @Test
    void cursorSkipsEveryTypeAndRejectsEveryTruncation() {
        Message request = Message.request(BsonDocument.parse("""
                {a: 1.5, b: 'x', c: {d: 1}, e: [1], f: BinData(0, 'AQI='), g: undefined, h: true, i: null, j: /a/i,
                 k: ObjectId('000000000000000000000001'), l: {$date: 1}, m: {$code: 'f'}, n: {$symbol: 's'},
                 o: {$code: 'f', $scope: {}}, p: Timestamp(1, 1), q: NumberDecimal('1'), r: MinKey, s: MaxKey,
                 t: {$dbPointer: {'$ref': 'a', '$id': {'$oid': '000000000000000000000001'}}},
                 last: NumberLong(-5)}"""));
        assertThat(request.body().find("last").number(0)).isEqualTo(-5);
        assertThat(request.body().find("f").binary()).containsExactly(1, 2);
        for (int length = 4; length < request.length(); length++) {
            assertMalformed(littleEndian(Arrays.copyOf(request.bytes(), length))
                    .putInt(length)
                    .array());
        }
    }
}
