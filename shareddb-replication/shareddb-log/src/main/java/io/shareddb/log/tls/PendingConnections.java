package io.shareddb.log.tls;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the accepted connections on which a server still waits for a handshake or a request. Thread-safe.
 *
 * <p>At the limit, this class closes the oldest connection from the address with the most pending connections. Refusing
 * new connections instead would let one client lock out all others.
 */
public final class PendingConnections {
    private final int limit;
    private final Map<InetSocketAddress, Pending> connectionsOldestFirst = new LinkedHashMap<>(); // guarded by this

    private record Pending(BooleanSupplier open, Runnable close) {}

    public PendingConnections(int limit) {
        this.limit = limit;
    }

    /**
     * Adds a connection, and closes another one if the limit is exceeded.
     *
     * @param open tells whether the connection is still open; a closed one does not count
     * @param close closes the connection without blocking; it runs on the thread of a later call of this method
     */
    public void add(InetSocketAddress peer, BooleanSupplier open, Runnable close) {
        Pending evicted = put(peer, new Pending(open, close));
        if (evicted != null) {
            evicted.close().run();
        }
    }

    /** Exempts a connection from the limit. Idempotent. */
    public synchronized void remove(InetSocketAddress peer) {
        connectionsOldestFirst.remove(peer);
    }

    private synchronized @Nullable Pending put(InetSocketAddress peer, Pending added) {
        connectionsOldestFirst.values().removeIf(pending -> !pending.open().getAsBoolean());
        connectionsOldestFirst.put(peer, added);
        if (connectionsOldestFirst.size() <= limit) {
            return null;
        }
        Map<InetAddress, Integer> counts = new HashMap<>();
        connectionsOldestFirst.keySet().forEach(pending -> counts.merge(pending.getAddress(), 1, Integer::sum));
        Integer maxCount = Collections.max(counts.values());
        return connectionsOldestFirst.remove(connectionsOldestFirst.keySet().stream()
                .filter(pending -> maxCount.equals(counts.get(pending.getAddress())))
                .findFirst()
                .orElseThrow());
    }
}
