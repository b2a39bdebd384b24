package io.shareddb.proxy.mysql.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.protocol.auth.LoginSecret;
import io.shareddb.protocol.wire.Bytes;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PeerLoginTest {
    @Test
    void attributesCarryThePrincipalAndNeverReachTheEngine() {
        Accounts.Account account = new Accounts.Account("app", Optional.of("app@10.%"), true);
        for (LoginSecret secret : List.of(
                new LoginSecret.Password(""),
                new LoginSecret.Password("it's \\ sëcret"),
                new LoginSecret.NativeKey(Bytes.of(new byte[20])))) {
            var principal = new SessionLogin.Principal(account, secret, InetAddress.getLoopbackAddress(), true);
            Map<String, String> attributes = PeerLogin.attributes(principal);
            assertThat(PeerLogin.principal(attributes)).contains(principal);
            assertThat(PeerLogin.withoutPeerAttributes(attributes)).isEmpty();
        }
    }

    @Test
    void incompleteAttributesNameNoPrincipal() {
        assertThat(PeerLogin.principal(Map.of("shareddb_account", "root", "shareddb_client_address", "::1")))
                .isEmpty();
        assertThat(PeerLogin.principal(Map.of("shareddb_account", "root", "shareddb_account_secret", "AQ==")))
                .isEmpty();
        assertThat(PeerLogin.principal(Map.of())).isEmpty();
    }
}
