package io.shareddb.node.proxy;

import io.shareddb.node.config.LimitsConfig;
import io.shareddb.node.config.NodeConfig;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.mysql.auth.ClientAddresses;
import io.shareddb.proxy.mysql.auth.ClientTls;

/** Derives the configuration of the MySQL proxy from the node's configuration. */
public final class ProxySettings {
    private ProxySettings() {}

    public static ProxyConfig of(NodeConfig config, ClientAddresses clients, ClientTls tls) {
        LimitsConfig limits = config.limits();
        ProxyConfig defaults =
                ProxyConfig.of(config.ports().bindAddress(), config.ports().mysql(), clients);
        return defaults.with(new ProxyConfig.Limits(
                        limits.maxConnections(),
                        limits.maxConnectionsPerAddress(),
                        limits.maxUnauthenticated(),
                        (long) limits.maxPacketMegabytes() << 20))
                .with(new ProxyConfig.Times(
                        limits.handshake(),
                        limits.idle(),
                        limits.interactiveIdle(),
                        limits.slowReader(),
                        limits.engineIdle(),
                        config.access().leaderWait(),
                        defaults.times().ownWriteWait()))
                .with(config.access().consistency())
                .with(tls);
    }
}
