package io.shareddb.proxy.mongodb;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.mongodb.backup.MongoRestores;
import io.shareddb.engine.role.Clients;
import io.shareddb.proxy.ClientEndpoint;
import io.shareddb.proxy.SessionMonitor;
import io.shareddb.proxy.Topology;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.endpoint.ClientListener;
import io.shareddb.proxy.endpoint.ManagedSession;
import io.shareddb.proxy.endpoint.Origin;
import io.shareddb.proxy.endpoint.SessionClients;
import io.shareddb.proxy.mongodb.admin.MongoSessionMonitor;
import io.shareddb.proxy.mongodb.session.Link;
import io.shareddb.proxy.mongodb.session.ProxyNode;
import io.shareddb.proxy.mongodb.session.Session;
import io.shareddb.proxy.stats.ProxyMetrics;
import io.shareddb.proxy.stats.StatementStatistics;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** The MongoDB endpoint of a node. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // The timer ends with the event loops.
final class MongoProxy implements ClientEndpoint {

    private final ProxyNode node;
    private final ClientListener listener;
    private final Topology.Registration registration;

    MongoProxy(ProxyNode node) {
        this.node = node;
        this.listener = new ClientListener(node.config(), node.sessions());
        this.registration = node.host().onChange(role -> node.sessions().forEach(ManagedSession::roleChanged));
        listener.loops()
                .scheduleWithFixedDelay(
                        () -> node.sessions().forEach(session -> session.checkIdle(System.nanoTime(), false)),
                        1,
                        1,
                        TimeUnit.SECONDS);
    }

    @Override
    public void listen() throws IOException {
        listener.listen(channel -> {
            SslContext tls = node.config().tls().context();
            if (tls != null) {
                channel.pipeline().addLast(new TlsDetector(tls));
            }
            Session.accept(node, new Link(channel), Origin.CLIENT);
        });
    }

    /** Returns the loopback port for the management API, which the first call opens. */
    InetSocketAddress apiAddress() {
        return listener.apiAddress(channel -> Session.accept(node, new Link(channel), Origin.API));
    }

    @Override
    public void acceptTunnel(Channel tunnel) {
        listener.acceptTunnel(tunnel, stream -> Session.accept(node, new Link(stream), Origin.PEER));
    }

    @Override
    public int port() {
        return listener.port();
    }

    @Override
    public void reconfigure(ProxyConfig other) {
        node.currentConfig().updateAndGet(previous -> previous.toBuilder()
                .limits(other.limits())
                .timeouts(other.timeouts())
                .build());
    }

    @Override
    public Clients clients() {
        return new SessionClients(node.sessions(), node.metrics()) {
            @Override
            public void beforeWrites(EngineProcess engine) {
                node.host()
                        .restoreFence()
                        .ifPresent(fence -> fence.setUnfinished(MongoRestores.hasUnfinishedRestore(engine)));
            }

            @Override
            public CompletionStage<Activity> activity() {
                // A commit that starts during the poll has left the count, but may not appear as executing.
                int before = node.transactions().count();
                return super.activity()
                        .thenApply(polled -> new Activity(
                                polled.executing(),
                                Math.max(before, node.transactions().count())));
            }
        };
    }

    @Override
    public int clientCount() {
        return node.sessions().clientCount();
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
    public ProxyMetrics metrics() {
        return node.metrics();
    }

    @Override
    public void close() {
        registration.close();
        listener.close();
        node.engine().close();
    }
}
