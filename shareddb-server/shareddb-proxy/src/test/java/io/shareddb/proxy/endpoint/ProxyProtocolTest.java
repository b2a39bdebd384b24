package io.shareddb.proxy.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.shareddb.log.tls.PendingConnections;
import io.shareddb.proxy.config.AddressAllowList;
import io.shareddb.proxy.config.ProxyConfig;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProxyProtocolTest {
    private static final String BALANCER = "10.0.0.9";
    private static final String HEADER = "PROXY TCP4 192.0.2.7 10.0.0.9 5000 3306\r\n";
    private static final ProxyConfig CONFIG = ProxyConfig.of("127.0.0.1", 3307, address -> true).toBuilder()
            .ingress(new ProxyConfig.Ingress(AddressAllowList.parse(BALANCER), 0))
            .build();

    private final PendingConnections pending = new PendingConnections(2);
    private final List<String> accepted = new ArrayList<>();
    private int nextPort = 1;

    private EmbeddedChannel connect(String host) {
        InetSocketAddress peer = new InetSocketAddress(host, nextPort++);
        EmbeddedChannel channel = new EmbeddedChannel() {
            @Override
            protected SocketAddress remoteAddress0() {
                return peer;
            }
        };
        ProxyProtocol.accept(
                channel,
                CONFIG,
                pending,
                ready -> accepted.add(
                        ProxyProtocol.clientAddress(ready).getAddress().getHostAddress()));
        return channel;
    }

    /** Sends {@code text}, and returns the part that passes the decoder. */
    private static String send(EmbeddedChannel channel, String text) {
        channel.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.ISO_8859_1));
        StringBuilder passed = new StringBuilder();
        for (ByteBuf bytes = channel.readInbound(); bytes != null; bytes = channel.readInbound()) {
            passed.append(bytes.toString(StandardCharsets.ISO_8859_1));
            bytes.release();
        }
        return passed.toString();
    }

    private static String version2(String hex) {
        return "\r\n\r\n\0\r\nQUIT\n"
                + new String(HexFormat.of().parseHex(hex.replace(" ", "")), StandardCharsets.ISO_8859_1);
    }

    @Test
    void unlistedPeerCannotClaimAnAddress() {
        assertThat(send(connect("10.0.0.8"), HEADER)).isEqualTo(HEADER);
        assertThat(accepted).containsExactly("10.0.0.8");
    }

    @Test
    void onlyTheFirstHeaderCountsWhereverItIsSplit() {
        String forged = HEADER.replace("192", "193");
        for (String header : List.of(HEADER, version2("21 11 000c c0000207 0a000009 1388 0cea"))) {
            for (int i = 1; i < header.length(); i++) {
                accepted.clear();
                EmbeddedChannel channel = connect(BALANCER);
                assertThat(send(channel, header.substring(0, i))).isEmpty();
                assertThat(send(channel, header.substring(i) + forged)).isEqualTo(forged);
                assertThat(accepted).containsExactly("192.0.2.7");
                assertThat(ProxyProtocol.serverAddress(channel, CONFIG).getPort())
                        .isEqualTo(3306);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UNKNOWN",
                "TCP4 127.0.0.1 127.0.0.1 1 2",
                "TCP4 0.0.0.0 127.0.0.1 1 2",
                "TCP6 ::1 ::1 1 2",
                "TCP6 ::ffff:7f00:1 ::1 1 2",
                "TCP6 ::7f00:1 ::1 1 2"
            })
    void localOrUnknownClientCountsAsTheBalancer(String fields) {
        send(connect(BALANCER), "PROXY " + fields + "\r\n");
        assertThat(accepted).containsExactly(BALANCER);
    }

    @Test
    void addressesOfTheLocalCommandAreIgnored() {
        send(connect(BALANCER), version2("20 11 000c c0000207 0a000009 1388 0cea"));
        assertThat(accepted).containsExactly(BALANCER);
    }

    @Test
    void invalidOrHugeHeaderClosesTheConnection() {
        for (String header : List.of(
                "PROXY TCP4 localhost 10.0.0.9 1 2\r\n" + HEADER,
                "x".repeat(200),
                version2("21 11 ffff" + "00".repeat(3000)))) {
            EmbeddedChannel channel = connect(BALANCER);
            send(channel, header);
            assertThat(channel.isOpen()).isFalse();
        }
        assertThat(accepted).isEmpty();
    }

    @Test
    void onlyConnectionsWithoutAHeaderAreEvictedOrTimeOut() {
        EmbeddedChannel served = connect(BALANCER);
        send(served, HEADER);
        List<EmbeddedChannel> all = List.of(served, connect(BALANCER), connect(BALANCER), connect(BALANCER));
        assertThat(all).map(EmbeddedChannel::isOpen).containsExactly(true, false, true, true);
        for (EmbeddedChannel channel : all) {
            channel.advanceTimeBy(11, TimeUnit.SECONDS);
            channel.runPendingTasks();
        }
        assertThat(all).map(EmbeddedChannel::isOpen).containsExactly(true, false, false, false);
    }
}
