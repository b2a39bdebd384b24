package io.shareddb.proxy.core;

import java.net.InetAddress;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Tracks the connections that have not logged in yet, by session id. Thread-safe. */
public final class LoginSlots {
    private final Set<Long> pending = ConcurrentHashMap.newKeySet();
    // A subset of the pending connections.
    private final Map<Long, InetAddress> unknownAddresses = new ConcurrentHashMap<>();

    /**
     * Acquires a slot for a connection.
     *
     * @param unknownAddress the connection's address if it belongs to no known client or node
     */
    public void acquire(long id, Optional<InetAddress> unknownAddress) {
        pending.add(id);
        unknownAddress.ifPresent(address -> unknownAddresses.put(id, address));
    }

    /** Releases the slot of a connection that has logged in or closed. Idempotent. */
    public void release(long id) {
        pending.remove(id);
        unknownAddresses.remove(id);
    }

    public int usedSlots() {
        return pending.size();
    }

    /**
     * Returns whether a connection from an unknown address is within its quota. Unknown addresses share half of the
     * {@code slots}, and each address may use a tenth of the {@code slots}.
     */
    public boolean hasRoomForUnknownAddress(InetAddress address, int slots) {
        return unknownAddresses.size() <= slots / 2
                && Collections.frequency(unknownAddresses.values(), address) <= slots / 10;
    }
}
