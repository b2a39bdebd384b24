package io.shareddb.proxy.examples;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.mysql.flavor.mariadb.MariaDbFlavor;
import io.shareddb.proxy.config.AddressAllowList;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.auth.PeerCredentials;
import io.shareddb.proxy.mysql.cluster.LocalEngine;
import io.shareddb.proxy.mysql.cluster.SingleEngine;
import io.shareddb.proxy.mysql.node.MySqlEndpoint;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;

/** Runs the proxy in front of one MariaDB server, without a node or a cluster. */
final class ProxyAlone {
    private ProxyAlone() {}

    /**
     * Starts a proxy on a free port. The caller closes it.
     *
     * @param version the result of {@code SELECT VERSION()} on the engine
     * @param account an account of the engine, with which clients also log in at the proxy
     */
    static MySqlEndpoint start(int enginePort, String version, Credentials account) throws IOException {
        SingleEngine engine = new SingleEngine(new LocalEngine(
                "127.0.0.1", enginePort, Optional.empty(), version, Optional.of(account), new MariaDbFlavor()));
        return MySqlEndpoint.start(
                ProxyConfig.of("127.0.0.1", 0, AddressAllowList.parse("127.0.0.1")),
                engine,
                engine,
                Accounts.single(account),
                PeerCredentials.of(UUID.randomUUID().toString(), Optional.empty())); // No peer knows this key.
    }
}
