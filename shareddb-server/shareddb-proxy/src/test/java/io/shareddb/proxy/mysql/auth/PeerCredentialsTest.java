package io.shareddb.proxy.mysql.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.protocol.auth.LoginSecret;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PeerCredentialsTest {
    private final PeerCredentials before = PeerCredentials.of("old key", Optional.empty());
    private final PeerCredentials first = PeerCredentials.of("old key", Optional.of("new key"));
    private final PeerCredentials second = PeerCredentials.of("new key", Optional.of("old key"));
    private final PeerCredentials third = PeerCredentials.of("new key", Optional.empty());

    private static Map<String, String> sentBy(PeerCredentials peer) {
        Accounts.Account account = new Accounts.Account("app", Optional.empty(), false);
        return peer.attributes(new SessionLogin.Holder(
                account, new LoginSecret.Password("hers"), InetAddress.getLoopbackAddress(), false));
    }

    private static Optional<String> key(PeerCredentials at, PeerCredentials of) {
        return at.keyOf(PeerCredentials.USER, sentBy(of));
    }

    @Test
    void aKeyIsReplacedInThreeStepsWithEveryTwoNeighboursConnected() {
        assertThat(key(first, before)).contains("old key");
        assertThat(key(before, first)).contains("old key");
        assertThat(key(first, second)).contains("new key");
        assertThat(key(second, first)).contains("old key");
        assertThat(key(third, second)).contains("new key");
        assertThat(key(second, third)).contains("new key");
        assertThat(key(third, first)).isEmpty();
        assertThat(third.keyOf("root", sentBy(third))).isEmpty();
        assertThat(third.keyOf(PeerCredentials.USER, Map.of())).isEmpty();
    }

    @Test
    void neverShowsItsKey() {
        assertThat(first.toString()).doesNotContain("key");
    }
}
