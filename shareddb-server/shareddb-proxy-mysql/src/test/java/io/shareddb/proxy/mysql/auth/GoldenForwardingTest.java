package io.shareddb.proxy.mysql.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.protocol.auth.LoginSecret;
import io.shareddb.proxy.continuity.SessionValues;
import io.shareddb.proxy.mysql.wire.HandoverPacket;
import io.shareddb.testing.GoldenFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Pins the login and the handover of a forwarded session. */
@ExtendWith(GoldenFiles.class)
class GoldenForwardingTest {
    @Test
    void loginAttributesAreWrittenAndReadAsBefore() throws IOException {
        SessionLogin.Principal principal = new SessionLogin.Principal(
                new Accounts.Account("app", Optional.of("app@10.%"), true),
                new LoginSecret.Password("secret"),
                InetAddress.getByAddress(new byte[] {10, 0, 0, 1}),
                true);
        Map<String, String> attributes = new TreeMap<>(PeerLogin.attributes(principal));

        GoldenFiles.assertBytes(
                "peer-login.txt",
                attributes.entrySet().stream()
                        .map(attribute -> attribute + "\n")
                        .collect(Collectors.joining())
                        .getBytes(UTF_8));
        assertThat(PeerLogin.principal(attributes)).contains(principal);
    }

    @Test
    void handoverIsWrittenAndReadAsBefore() throws IOException {
        HandoverPacket packet = new HandoverPacket(new SessionValues(List.of(new SessionValues.Entry("K", "a", "1"))));
        ByteBuf out = Unpooled.buffer();
        packet.write(out);

        GoldenFiles.assertBytes("handover.bin", ByteBufUtil.getBytes(out));
        assertThat(HandoverPacket.read(out)).isEqualTo(packet);
    }
}
