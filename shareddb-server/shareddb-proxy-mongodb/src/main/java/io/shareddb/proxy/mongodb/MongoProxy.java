package io.shareddb.proxy.mongodb;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.mongodb.backup.MongoRestores;
import io.shareddb.engine.mongodb.managed.ManagedMongo;
import io.shareddb.proxy.AdminClient;
import io.shareddb.proxy.ClientEndpoint;
import io.shareddb.proxy.InitialLoader;
import io.shareddb.proxy.NodeProxy;
import io.shareddb.proxy.SessionMonitor;
import io.shareddb.proxy.Topology;
import io.shareddb.proxy.endpoint.AbstractEndpoint;
import io.shareddb.proxy.endpoint.ManagedSession;
import io.shareddb.proxy.endpoint.Origin;
import io.shareddb.proxy.endpoint.SessionTable;
import io.shareddb.proxy.mongodb.admin.MongoAdminClient;
import io.shareddb.proxy.mongodb.admin.MongoSessionMonitor;
import io.shareddb.proxy.mongodb.admin.UserAccounts;
import io.shareddb.proxy.mongodb.session.Link;
import io.shareddb.proxy.mongodb.session.ProxyNode;
import io.shareddb.proxy.mongodb.session.Session;
import io.shareddb.proxy.stats.StatementStatistics;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** The MongoDB proxy of a node. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // The timer ends with the event loops.
final class MongoProxy extends AbstractEndpoint<SessionTable<ManagedSession>> implements NodeProxy {

    private final ProxyNode node;
    private final Topology.Registration registration;

    MongoProxy(ProxyNode node) {
        super(new State<>(node.currentConfig(), node.metrics(), node.sessions()));
        this.node = node;
        this.registration = node.host().onChange(role -> node.sessions().forEach(ManagedSession::roleChanged));
        loops().scheduleWithFixedDelay(
                        () -> node.sessions().forEach(session -> session.checkIdle(System.nanoTime(), false)),
                        1,
                        1,
                        TimeUnit.SECONDS);
    }

    @Override
    protected void accept(Channel channel, Origin origin) {
        SslContext tls = node.config().tls().context();
        if (origin == Origin.CLIENT && tls != null) {
            channel.pipeline().addLast(new TlsDetector(tls));
        }
        Session.accept(node, new Link(channel), origin);
    }

    /** Serves the management API even before the client port opens. */
    @Override
    protected void acceptApi(Channel channel) {
        accept(channel, Origin.API);
    }

    @Override
    public void beforeWrites(EngineProcess engine) {
        node.host().restoreFence().ifPresent(fence -> fence.setUnfinished(MongoRestores.hasUnfinishedRestore(engine)));
    }

    @Override
    public CompletionStage<List<Work>> unfinishedWork() {
        // A transaction can change its connection during the poll, or have none.
        int before = node.transactions().count();
        return super.unfinishedWork()
                .thenApply(
                        work -> work.isEmpty() && before + node.transactions().count() > 0
                                ? List.of(new Work(
                                        "a disconnected client has had an open transaction",
                                        Duration.ZERO,
                                        Work.Kind.TRANSACTION))
                                : work);
    }

    @Override
    public SessionMonitor monitor() {
        return new MongoSessionMonitor(node, () -> apiAddress().getPort());
    }

    @Override
    public StatementStatistics statistics() {
        return node.statistics();
    }

    @Override
    public ClientEndpoint endpoint() {
        return this;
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
        return new MongoAdminClient(node, apiAddress());
    }

    @Override
    public void close() {
        registration.close();
        super.close();
        node.engine().close();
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
