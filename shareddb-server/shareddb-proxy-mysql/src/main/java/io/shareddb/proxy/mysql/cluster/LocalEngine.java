package io.shareddb.proxy.mysql.cluster;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.mysql.flavor.NetworkPath;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;

/**
 * This node's engine, as client sessions use it.
 *
 * @param host the engine's address
 * @param port the TCP port
 * @param socket the Unix socket; empty if none can be used
 * @param path how the engine sees the connections of this node
 * @param version the version in the engine's greeting, for example {@code 11.4.5-MariaDB-log}; the proxy announces it
 *     as its own
 * @param operator the cluster's own account on the engine; empty if the node has no engine
 * @param flavor the flavor, which defines how sessions are set up, awaited and killed, and which statements are
 *     rejected
 * @param encrypted whether all connections must use TLS
 */
public record LocalEngine(
        String host,
        int port,
        Optional<Path> socket,
        NetworkPath path,
        String version,
        Optional<Credentials> operator,
        MySqlFlavor flavor,
        boolean encrypted) {
    /** Describes an engine that needs no TLS. */
    public LocalEngine(
            String host,
            int port,
            Optional<Path> socket,
            NetworkPath path,
            String version,
            Optional<Credentials> operator,
            MySqlFlavor flavor) {
        this(host, port, socket, path, version, operator, flavor, false);
    }

    /** Returns the engine's TCP address. */
    public InetSocketAddress address() {
        return new InetSocketAddress(host, port);
    }
}
