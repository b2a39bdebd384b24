package io.shareddb.proxy;

import io.netty.channel.Channel;
import io.shareddb.engine.role.Clients;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.stats.ProxyMetrics;
import io.shareddb.proxy.stats.StatementStatistics;
import java.io.IOException;

/** The port on which a proxy serves database clients, and the sessions of those clients. Thread-safe. */
public interface ClientEndpoint extends Clients, AutoCloseable {
    /** The name of the tunnels in which proxies forward their sessions to each other. */
    String TUNNEL_SERVICE = "sessions";

    /**
     * Opens the port, unless it is already open or the endpoint is closed. The first call blocks briefly and must not
     * come from an event loop of this endpoint.
     *
     * @throws IOException if the address is not available; the message names it
     */
    void listen() throws IOException;

    /**
     * Serves the streams of another node's proxy, and owns {@code tunnel} from now on. The caller has authenticated
     * that node, and must be on the tunnel's event loop.
     */
    void acceptTunnel(Channel tunnel);

    /** Returns the TCP port. If the system chooses the port, the result is 0 until {@link #listen} is called. */
    int port();

    /** Applies the limits, timeouts and read consistency of {@code other}. Clients stay connected. */
    void reconfigure(ProxyConfig other);

    /** Returns the number of logged-in clients, excluding peers and the management API. */
    int clientCount();

    /** Returns a monitor for the activity of the sessions. */
    SessionMonitor monitor();

    /** Returns the execution statistics of statements. */
    StatementStatistics statistics();

    /** Returns the counters and timers. */
    ProxyMetrics metrics();

    /** Stops listening, waits up to three seconds for pending responses, and closes all connections. */
    @Override
    void close();
}
