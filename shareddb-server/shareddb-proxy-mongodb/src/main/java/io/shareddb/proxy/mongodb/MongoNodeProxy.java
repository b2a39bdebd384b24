package io.shareddb.proxy.mongodb;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.mongodb.managed.ManagedMongo;
import io.shareddb.engine.spi.EngineAccount;
import io.shareddb.log.history.LogHistory;
import io.shareddb.proxy.AdminClient;
import io.shareddb.proxy.ClientEndpoint;
import io.shareddb.proxy.InitialLoader;
import io.shareddb.proxy.NodeProxy;
import io.shareddb.proxy.mongodb.admin.MongoAdminClient;
import io.shareddb.proxy.mongodb.admin.UserAccounts;
import io.shareddb.proxy.mongodb.session.ProxyNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Adds the management API's client to a {@link MongoProxy}. Thread-safe. */
final class MongoNodeProxy implements NodeProxy {
    private final ProxyNode node;
    private final MongoProxy proxy;

    MongoNodeProxy(ProxyNode node) {
        this.node = node;
        this.proxy = new MongoProxy(node);
    }

    @Override
    public ClientEndpoint endpoint() {
        return proxy;
    }

    @Override
    public void observe(LogHistory history) {
        // The proxy caches nothing that a transaction could invalidate.
    }

    @Override
    public Optional<LoginProblem> loginProblem() {
        return Optional.empty();
    }

    @Override
    public List<EngineAccount> findAccounts(String user) {
        return List.of(); // The primary verifies all logins, so no node needs another node's accounts.
    }

    @Override
    public boolean resetPassword(EngineProcess engine, String account, String password) {
        return UserAccounts.resetPassword(((ManagedMongo) engine).server(), account, password);
    }

    @Override
    public InitialLoader initialLoader() {
        return new NoInitialData();
    }

    @Override
    public AdminClient newAdminClient(AdminClient.NodeNames names) {
        return new MongoAdminClient(node, proxy.apiAddress());
    }

    @Override
    public void close() {
        proxy.close();
    }

    /** Loads nothing, because MongoDB creates a database with its first write, and runs no SQL. */
    private static final class NoInitialData implements InitialLoader {
        @Override
        public void checkScripts(List<Path> scripts) throws IOException {
            if (!scripts.isEmpty()) {
                throw new IOException("INIT_SQL_DIR contains " + scripts.get(0).getFileName()
                        + ", but MongoDB runs no SQL; use mongorestore");
            }
        }

        @Override
        public boolean isPristine(long seq) {
            return false;
        }

        @Override
        public boolean hasMarker() {
            return false;
        }

        @Override
        public void load(Credentials account, Optional<String> database, List<Path> scripts, Path spoolDirectory)
                throws IOException {
            checkScripts(scripts);
        }
    }
}
