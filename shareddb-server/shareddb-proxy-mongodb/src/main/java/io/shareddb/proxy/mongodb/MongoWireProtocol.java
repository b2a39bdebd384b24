package io.shareddb.proxy.mongodb;

import io.shareddb.proxy.NodeProxy;
import io.shareddb.proxy.ProxyHost;
import io.shareddb.proxy.WireProtocol;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.mongodb.session.ProxyNode;

/** MongoDB's wire protocol. Stateless. */
public final class MongoWireProtocol implements WireProtocol {
    @Override
    public String family() {
        return "mongodb";
    }

    @Override
    public NodeProxy create(ProxyConfig config, WireProtocol.LoginPolicy logins, ProxyHost host) {
        return new MongoProxy(ProxyNode.create(config, logins, host));
    }
}
