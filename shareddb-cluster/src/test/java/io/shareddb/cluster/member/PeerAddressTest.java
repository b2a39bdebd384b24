package io.shareddb.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PeerAddressTest {
    @Test
    void readsHostsWithAndWithoutPorts() {
        assertThat(Stream.of("a", " b:7100", "[fe80::1]:7200", "[::1]", "10.0.0.1 ")
                        .map(text -> PeerAddress.parse(text, 7071)))
                .containsExactly(
                        new PeerAddress("a", 7071),
                        new PeerAddress("b", 7100),
                        new PeerAddress("fe80::1", 7200),
                        new PeerAddress("::1", 7071),
                        new PeerAddress("10.0.0.1", 7071));
    }

    @Test
    void errorDescribesTheExpectedFormat() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PeerAddress.parse("b:x", 7071))
                .withMessageContaining("host:port");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PeerAddress.parse("a:0", 7071))
                .withMessageContaining("1 to 65535");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PeerAddress.parse("[::1:7071", 7071))
                .withMessageContaining("[ipv6]:port");
    }
}
