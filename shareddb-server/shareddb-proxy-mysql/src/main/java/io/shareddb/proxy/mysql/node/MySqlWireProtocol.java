package io.shareddb.proxy.mysql.node;

import io.shareddb.proxy.NodeProxy;
import io.shareddb.proxy.ProxyHost;
import io.shareddb.proxy.WireProtocol;
import io.shareddb.proxy.config.ProxyConfig;

/** The protocol of MariaDB and MySQL, for cluster nodes. To run a proxy without a node, see {@link MySqlEndpoint}. */
public final class MySqlWireProtocol implements WireProtocol {
    @Override
    public String family() {
        return "mysql";
    }

    @Override
    public NodeProxy create(ProxyConfig config, LoginPolicy logins, ProxyHost host) {
        return new MySqlNodeProxy(config, logins, host);
    }
}
