package io.shareddb.cluster.discovery;

import io.shareddb.cluster.member.PeerAddress;
import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Discovers the instances of a FluxOS application, each of which is a node. Thread-safe and non-blocking.
 *
 * @param instances the source of the addresses; the caller keeps ownership
 * @param port the port of the cluster API, which is the same on all machines
 */
public record FluxPeers(FluxInstances instances, int port) implements Discovery {
    @Override
    public Set<PeerAddress> addresses() {
        Set<PeerAddress> found = new LinkedHashSet<>();
        for (InetAddress address : instances.addresses()) {
            found.add(new PeerAddress(address.getHostAddress(), port));
        }
        return found;
    }
}
