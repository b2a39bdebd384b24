package io.shareddb.proxy.postgresql;

import io.shareddb.proxy.NodeProxy;
import io.shareddb.proxy.ProxyHost;
import io.shareddb.proxy.WireProtocol;
import io.shareddb.proxy.config.ProxyConfig;

/** PostgreSQL's frontend/backend protocol. Stateless. */
public final class PostgresWireProtocol implements WireProtocol {
    @Override
    public String family() {
        return "postgresql";
    }

    @Override
    public NodeProxy create(ProxyConfig config, WireProtocol.LoginPolicy logins, ProxyHost host) {
        return new PostgresProxy(config, logins, host);
    }
}
