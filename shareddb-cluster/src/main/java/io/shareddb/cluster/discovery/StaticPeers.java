package io.shareddb.cluster.discovery;

import io.shareddb.cluster.member.PeerAddress;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * A fixed set of peers.
 *
 * @param addresses the addresses of the peers' cluster APIs
 */
public record StaticPeers(Set<PeerAddress> addresses) implements Discovery {
    public StaticPeers {
        addresses = Set.copyOf(addresses);
    }

    /**
     * Parses {@code host[:apiPort]} entries that are separated by commas or white space.
     *
     * @param defaultPort the cluster API port for entries without a port
     * @throws IllegalArgumentException if an entry is invalid; the message names the entry
     */
    public static StaticPeers parse(String peers, int defaultPort) {
        Set<PeerAddress> addresses = new LinkedHashSet<>();
        for (String entry : peers.trim().split("[,\\s]+", -1)) {
            if (!entry.isEmpty()) {
                addresses.add(parsePeer(entry, defaultPort));
            }
        }
        return new StaticPeers(addresses);
    }

    private static PeerAddress parsePeer(String entry, int defaultPort) {
        try {
            return PeerAddress.parse(entry, defaultPort);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("peer: '" + entry + "' (expected: " + e.getMessage() + ")", e);
        }
    }
}
