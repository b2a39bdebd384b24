package io.shareddb.proxy.mongodb.session;

import io.shareddb.proxy.ProxyHost;
import io.shareddb.proxy.WireProtocol;
import io.shareddb.proxy.config.AddressAllowList;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.core.FailedLogins;
import java.util.List;

/** Creates the services of a proxy for tests. */
public final class TestNodes {
    private TestNodes() {}

    /** Creates the services of a proxy on {@code host}, with a frozen clock for failed logins. */
    public static ProxyNode create(ProxyHost host, String allowedClients, boolean leaderOnly) {
        ProxyNode node = ProxyNode.create(
                ProxyConfig.of("127.0.0.1", 0, AddressAllowList.parse(allowedClients)),
                new WireProtocol.LoginPolicy(user -> true, leaderOnly, "", () -> true, () -> List.of("00".repeat(32))),
                host);
        return new ProxyNode(
                node.currentConfig(),
                node.logins(),
                node.host(),
                node.sessions(),
                node.engine(),
                new FailedLogins(() -> 0),
                node.transactions(),
                node.memory(),
                node.metrics(),
                node.statistics());
    }
}
