package io.shareddb.proxy.mysql.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.protocol.auth.LoginSecret;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PeerCredentialsTest {
    private final PeerCredentials beforeRotation = new PeerCredentials("old key", List.of("old key"));
    private final PeerCredentials afterStep1 = new PeerCredentials("old key", List.of("old key", "new key"));
    private final PeerCredentials afterStep2 = new PeerCredentials("new key", List.of("new key", "old key"));
    private final PeerCredentials afterStep3 = new PeerCredentials("new key", List.of("new key"));

    private static Map<String, String> sentBy(PeerCredentials peer) {
        Accounts.Account account = new Accounts.Account("app", Optional.empty(), false);
        return peer.attributes(new SessionLogin.Principal(
                account, new LoginSecret.Password("hers"), InetAddress.getLoopbackAddress(), false));
    }

    private static Optional<String> acceptedKey(PeerCredentials receiver, PeerCredentials sender) {
        return receiver.keyOf(PeerCredentials.USER, sentBy(sender));
    }

    @Test
    void nodesInAdjacentStepsOfAKeyRotationAcceptEachOther() {
        assertThat(acceptedKey(afterStep1, beforeRotation)).contains("old key");
        assertThat(acceptedKey(beforeRotation, afterStep1)).contains("old key");
        assertThat(acceptedKey(afterStep1, afterStep2)).contains("new key");
        assertThat(acceptedKey(afterStep2, afterStep1)).contains("old key");
        assertThat(acceptedKey(afterStep3, afterStep2)).contains("new key");
        assertThat(acceptedKey(afterStep2, afterStep3)).contains("new key");
        assertThat(acceptedKey(afterStep3, afterStep1)).isEmpty();
        assertThat(afterStep3.keyOf("root", sentBy(afterStep3))).isEmpty();
        assertThat(afterStep3.keyOf(PeerCredentials.USER, Map.of())).isEmpty();
    }

    @Test
    void toStringOmitsTheKey() {
        assertThat(afterStep1.toString()).doesNotContain("key");
    }
}
