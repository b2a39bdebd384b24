package io.shareddb.cluster.discovery;

import io.shareddb.cluster.member.PeerAddress;
import java.util.Set;

/** Finds the addresses at which nodes may be running. Thread-safe. */
@FunctionalInterface
public interface Discovery {
    /**
     * Returns the current candidate addresses. They may include this node, nodes of other clusters and unreachable
     * addresses.
     *
     * <p>This method may block for a few seconds. It never fails, but omits addresses that cannot be resolved.
     */
    Set<PeerAddress> addresses();
}
