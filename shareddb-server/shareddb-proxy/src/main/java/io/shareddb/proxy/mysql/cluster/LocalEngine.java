package io.shareddb.proxy.mysql.cluster;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The engine of this node as clients' sessions use it.
 *
 * @param host address
 * @param port TCP port
 * @param socket its Unix socket; empty where there is none to be used
 * @param version as its greeting gives it, for example {@code 11.4.5-MariaDB-log}; becomes the proxy's own
 * @param operator the account that the cluster itself works as; empty where there is no engine
 * @param family how its sessions are set up, waited for and killed, and what is refused
 */
public record LocalEngine(
        String host,
        int port,
        Optional<Path> socket,
        String version,
        Optional<Credentials> operator,
        MySqlFlavor family) {
    /** Where it is over TCP. */
    public InetSocketAddress address() {
        return new InetSocketAddress(host, port);
    }
}
