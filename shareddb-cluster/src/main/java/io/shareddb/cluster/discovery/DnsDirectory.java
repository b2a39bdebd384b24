package io.shareddb.cluster.discovery;

import io.shareddb.cluster.member.PeerAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * A DNS name with one address record per node, such as the name of a headless service. Thread-safe.
 *
 * @param name the name to pass to the resolver
 * @param port the port of the cluster API on all nodes
 * @param resolver performs the DNS lookup
 */
public record DnsDirectory(String name, int port, Resolver resolver) implements CachedDiscovery.Directory {
    /** Resolves a DNS name. */
    @FunctionalInterface
    public interface Resolver {
        InetAddress[] resolve(String name) throws IOException;
    }

    @Override
    public Set<PeerAddress> lookup() throws IOException {
        Set<PeerAddress> found = new LinkedHashSet<>();
        for (InetAddress address : resolver.resolve(name)) {
            found.add(new PeerAddress(address.getHostAddress(), port));
        }
        return found;
    }

    @Override
    public String describe() {
        return "dns:" + name;
    }
}
