package io.shareddb.engine.mysql.flavor;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.List;

/** How an engine sees the connections of its node. This view decides which accounts the node can log in as. */
public enum NetworkPath {
    /** The engine knows the node as {@code localhost}, on its Unix socket or because it resolves host names. */
    LOCAL,

    /** The engine sees the node's own address. */
    DIRECT,

    /** The engine sees another address, as behind the published port of a container. Strangers may share it. */
    TRANSLATED;

    /**
     * Determines the path to the engine at {@code engineHost}. May block for a name lookup.
     *
     * @param reportedHost the node's address or name as the engine reports it in {@code USER()}
     */
    public static NetworkPath detect(String engineHost, String reportedHost) {
        try {
            InetAddress source = sourceAddress(engineHost);
            if (reportedHost.equals("localhost")) {
                return source.isLoopbackAddress() ? LOCAL : TRANSLATED;
            }
            return List.of(InetAddress.getAllByName(reportedHost)).contains(source) ? DIRECT : TRANSLATED;
        } catch (IOException e) { // A name that only the engine can resolve may stand for any address.
            return TRANSLATED;
        }
    }

    /** Returns the local address through which this machine reaches {@code host}. No packet is sent. */
    public static InetAddress sourceAddress(String host) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(InetAddress.getByName(host), 9);
            return socket.getLocalAddress();
        }
    }

    /**
     * Returns whether the node passes its clients' addresses to the engine with the PROXY protocol. An engine must not
     * trust a translated address, because everyone behind that address could then pose as any host.
     */
    public boolean passesClientAddress(AccountDialect dialect) {
        return this != TRANSLATED && dialect.trustProxyStatement().isPresent();
    }
}
