package io.shareddb.proxy.postgresql;

import io.netty.channel.Channel;
import io.shareddb.engine.role.Clients;
import io.shareddb.proxy.ClientEndpoint;
import io.shareddb.proxy.ProxyHost;
import io.shareddb.proxy.SessionMonitor;
import io.shareddb.proxy.Topology;
import io.shareddb.proxy.WireProtocol;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.core.ApiLogin;
import io.shareddb.proxy.endpoint.Admission;
import io.shareddb.proxy.endpoint.ClientListener;
import io.shareddb.proxy.endpoint.Origin;
import io.shareddb.proxy.endpoint.SessionClients;
import io.shareddb.proxy.endpoint.SessionTable;
import io.shareddb.proxy.postgresql.node.ProxyNode;
import io.shareddb.proxy.postgresql.node.Roles;
import io.shareddb.proxy.postgresql.session.StateKind;
import io.shareddb.proxy.stats.ProxyMetrics;
import io.shareddb.proxy.stats.StatementStatistics;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** The PostgreSQL endpoint of a node. Thread-safe. */
final class PostgresProxy implements ClientEndpoint {
    private static final int IDLE_CHECK_SECONDS = 2;

    private final AtomicReference<ProxyConfig> config;
    private final SessionTable<ClientConnection> connections;
    private final ClientListener listener;
    private final ProxyNode node;
    private final Topology.Registration registration;

    PostgresProxy(ProxyConfig initial, WireProtocol.LoginPolicy logins, ProxyHost host) {
        ProxyMetrics metrics = new ProxyMetrics(Arrays.stream(StateKind.values())
                .filter(StateKind::pins)
                .map(StateKind::label)
                .toList());
        this.config = new AtomicReference<>(initial);
        this.connections = new SessionTable<>(new SecureRandom(), new Admission(config::get, metrics));
        this.listener = new ClientListener(initial, connections);
        this.node = ProxyNode.create(
                config::get, logins, host, metrics, listener.loops().next());
        this.registration = host.onChange(role -> {
            node.roleChanged();
            connections.forEach(ClientConnection::roleChanged);
        });
        var unused = listener.loops()
                .scheduleAtFixedRate(
                        () -> connections.forEach(connection -> connection.checkIdle(System.nanoTime(), false)),
                        IDLE_CHECK_SECONDS,
                        IDLE_CHECK_SECONDS,
                        TimeUnit.SECONDS);
    }

    /** Returns the credentials with which this node's management API logs in to this proxy. */
    ApiLogin apiLogin() {
        return node.api();
    }

    Roles roles() {
        return node.roles();
    }

    @Override
    public void listen() throws IOException {
        listener.listen(channel -> ClientConnection.accept(node, connections, channel, Origin.CLIENT));
    }

    @Override
    public void acceptTunnel(Channel tunnel) {
        listener.acceptTunnel(tunnel, stream -> ClientConnection.accept(node, connections, stream, Origin.PEER));
    }

    /** Returns the loopback port for the management API. Like the client port, it serves nothing during startup. */
    InetSocketAddress apiAddress() {
        return listener.apiAddress(
                listener.whileListening(channel -> ClientConnection.accept(node, connections, channel, Origin.API)));
    }

    @Override
    public int port() {
        return listener.port();
    }

    @Override
    public void reconfigure(ProxyConfig other) {
        config.updateAndGet(previous -> previous.toBuilder()
                .limits(other.limits())
                .timeouts(other.timeouts())
                .consistency(other.consistency())
                .build());
    }

    @Override
    public Clients clients() {
        return new SessionClients(connections, node.metrics());
    }

    @Override
    public int clientCount() {
        return connections.clientCount();
    }

    @Override
    public SessionMonitor monitor() {
        return new PostgresSessionMonitor(connections, node.roles());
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
        node.close();
    }
}
