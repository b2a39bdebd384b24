package io.shareddb.proxy.mysql.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.protocol.auth.LoginSecret;
import io.shareddb.protocol.wire.Bytes;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SealedSecretTest {
    private static final List<LoginSecret> SECRETS = List.of(
            new LoginSecret.Password(""),
            new LoginSecret.Password("it's \\ sëcret"),
            new LoginSecret.NativeKey(Bytes.of(new byte[20])));

    @Test
    void opensForTheSameKeyAndUserOnly() {
        for (LoginSecret secret : SECRETS) {
            String sealed = SealedSecret.seal(secret, "app", "key");
            assertThat(SealedSecret.open(sealed, "app", "key")).contains(secret);
            assertThat(SealedSecret.open(sealed, "root", "key")).isEmpty();
            assertThat(SealedSecret.open(sealed, "app", "kez")).isEmpty();
            assertThat(SealedSecret.seal(secret, "app", "key")).isNotEqualTo(sealed);
            for (int end = 0; end < sealed.length(); end++) {
                assertThat(SealedSecret.open(sealed.substring(0, end), "app", "key"))
                        .isEmpty();
            }
        }
    }

    @Test
    void peerAttributesCarryThePrincipal() {
        PeerCredentials peers = new PeerCredentials("key", List.of("key"));
        Accounts.Account account = new Accounts.Account("app", Optional.of("app@10.%"), true);
        SessionLogin.Principal principal =
                new SessionLogin.Principal(account, SECRETS.get(1), InetAddress.getLoopbackAddress(), true);
        Map<String, String> attributes = peers.attributes(principal);
        assertThat(attributes.toString()).doesNotContain("secret'").doesNotContain("sëcret");
        assertThat(peers.principal(PeerCredentials.USER, attributes)).contains(principal);
        assertThat(new PeerCredentials("other", List.of("other")).principal(PeerCredentials.USER, attributes))
                .isEmpty();
        assertThat(peers.principal(PeerCredentials.USER, Map.of())).isEmpty();
    }
}
