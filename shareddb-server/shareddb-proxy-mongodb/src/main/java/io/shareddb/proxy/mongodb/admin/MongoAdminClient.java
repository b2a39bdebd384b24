package io.shareddb.proxy.mongodb.admin;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.admin.DatabaseAccounts;
import io.shareddb.engine.backup.RestoreEngine;
import io.shareddb.engine.metadata.MetadataStore;
import io.shareddb.engine.mongodb.process.KeyFile;
import io.shareddb.proxy.AdminClient;
import io.shareddb.proxy.mongodb.session.ProxyNode;
import java.net.InetSocketAddress;
import java.util.Map;

/** The management API's client of the proxy's loopback port. Thread-safe. */
public final class MongoAdminClient implements AdminClient {
    private final ProxyNode node;
    private final InetSocketAddress proxy;
    private final UserAccounts accounts;

    public MongoAdminClient(ProxyNode node, InetSocketAddress proxy) {
        this.node = node;
        this.proxy = proxy;
        this.accounts = new UserAccounts(node, proxy.getPort());
    }

    @Override
    public MetadataStore newMetadataStore() {
        return new MongoMetadataStore(new MetadataDatabase(node, proxy.getPort()));
    }

    @Override
    public DatabaseAccounts accounts() {
        accounts.start();
        return accounts;
    }

    @Override
    public RestoreEngine.ProxyLogin clusterLogin() {
        return new RestoreEngine.ProxyLogin(
                proxy, new Credentials(KeyFile.USER, node.keyFile().keys().get(0)), Map.of());
    }

    @Override
    public void close() {
        accounts.close();
    }
}
