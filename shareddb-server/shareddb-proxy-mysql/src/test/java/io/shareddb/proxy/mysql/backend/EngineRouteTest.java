package io.shareddb.proxy.mysql.backend;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.NetUtil;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.mysql.flavor.NetworkPath;
import io.shareddb.engine.mysql.managed.ManagedEngine;
import io.shareddb.protocol.auth.LoginSecret;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.cluster.LocalEngine;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class EngineRouteTest {
    /** An external engine that resolves host names would choose {@code app@localhost} for such a client. */
    @ParameterizedTest
    @EnumSource
    void accountOfALoopbackClientIsVerifiedOnAnExternalEngine(NetworkPath path) {
        Accounts.Account account = new Accounts.Account("app", Optional.of("app@%"), false);
        var client = new SessionLogin.Principal(account, new LoginSecret.Password("secret"), NetUtil.LOCALHOST4, false);
        for (MySqlFlavor flavor : ManagedEngine.flavors()) {
            LocalEngine engine =
                    new LocalEngine("192.0.2.1", 3306, Optional.empty(), path, "", Optional.empty(), flavor);

            List<EngineRoute> routes = EngineRoute.of(client, engine);

            assertThat(routes).extracting(EngineRoute::expectedIdentity).containsOnly("app@%");
            assertThat(routes)
                    .as("a route that hides the loopback address")
                    .anyMatch(route -> route.header().isEmpty());
        }
    }

    /** A route without the header cannot match such an account, and its error would hide the real one. */
    @Test
    void accountOfTheLoopbackAddressHasNoFallback() {
        Accounts.Account account = new Accounts.Account("app", Optional.of("app@127.0.0.1"), false);
        var client = new SessionLogin.Principal(account, new LoginSecret.Password("secret"), NetUtil.LOCALHOST4, false);
        for (MySqlFlavor flavor : ManagedEngine.flavors()) {
            LocalEngine engine = new LocalEngine(
                    "192.0.2.1", 3306, Optional.empty(), NetworkPath.DIRECT, "", Optional.empty(), flavor);

            assertThat(EngineRoute.of(client, engine))
                    .extracting(EngineRoute::expectedIdentity)
                    .containsExactly("app@127.0.0.1");
        }
    }
}
