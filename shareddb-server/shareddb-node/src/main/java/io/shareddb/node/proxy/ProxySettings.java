package io.shareddb.node.proxy;

import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.config.internal.NodeConfig.LimitsConfig;
import io.shareddb.proxy.config.AddressAllowList;
import io.shareddb.proxy.config.ClientAddresses;
import io.shareddb.proxy.config.ClientTls;
import io.shareddb.proxy.config.ProxyConfig;
import java.util.List;

/** Derives the configuration of the proxy from the node's configuration. */
public final class ProxySettings {
    private ProxySettings() {}

    public static ProxyConfig of(NodeConfig config, ClientAddresses clients, ClientTls tls) {
        LimitsConfig limits = config.limits();
        ProxyConfig defaults =
                ProxyConfig.of(config.ports().bindAddress(), config.ports().client(), clients);
        List<String> balancers = config.access().balancers();
        return defaults.toBuilder()
                .limits(new ProxyConfig.Limits(
                        limits.maxConnections(),
                        limits.maxConnectionsPerAddress(),
                        limits.maxUnauthenticated(),
                        (long) limits.maxPacketMegabytes() << 20))
                .timeouts(new ProxyConfig.Timeouts(
                        limits.handshakeTimeout(),
                        limits.idleTimeout(),
                        limits.interactiveTimeout(),
                        limits.slowReaderTimeout(),
                        limits.engineIdleTimeout(),
                        config.access().leaderWait(),
                        defaults.timeouts().ownWriteWait()))
                .consistency(config.access().consistency())
                .transactionReplay(config.access().transactionReplay())
                .unsafeRowChanges(config.access().unsafeRowChanges())
                .ingress(new ProxyConfig.Ingress(
                        balancers.isEmpty() ? address -> false : AddressAllowList.of(balancers),
                        config.ports().advertisedClient()))
                .tls(tls)
                .build();
    }
}
