package io.shareddb.protocol.handshake;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.wire.Bytes;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoginPacketTest {
    private static final Capabilities CAPABILITIES =
            Capabilities.of(Capability.PROTOCOL_41, Capability.SECURE_CONNECTION, Capability.CONNECT_WITH_DB);

    /** The collation id selects the character set. With {@code binary}, names are in UTF-8, as servers store them. */
    @ParameterizedTest
    @CsvSource({"8, windows-1252, café", "45, UTF-8, café", "63, UTF-8, café", "28, GBK, 誠", "1, Big5, 功"})
    void namesAreInTheClientsCharacterSet(int collation, String charset, String name) {
        LoginPacket login =
                new LoginPacket(CAPABILITIES, 1 << 24, collation, name, Bytes.EMPTY, name, null, Map.of(), 0);
        ByteBuf written = Unpooled.buffer();
        login.write(written);
        String bytes = written.toString(StandardCharsets.ISO_8859_1);
        String expected = new String(name.getBytes(Charset.forName(charset)), StandardCharsets.ISO_8859_1);
        assertThat(bytes).contains(expected + "\0\0" + expected + "\0"); // user, no password, database
        LoginPacket read = LoginPacket.read(written);
        assertThat(read.user()).isEqualTo(name);
        assertThat(read.database()).isEqualTo(name);
        written.release();
    }
}
