package io.shareddb.proxy.core;

import java.net.InetAddress;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The connections that have not logged in yet, by session id. Thread-safe. */
public final class LoginSlots {
    private final Set<Long> pending = ConcurrentHashMap.newKeySet();
    private final Map<Long, InetAddress> strangers = new ConcurrentHashMap<>(); // a subset of the pending ones

    /** Takes a slot. {@code stranger} is the connection's address if that belongs to no known client or node. */
    public void take(long id, Optional<InetAddress> stranger) {
        pending.add(id);
        stranger.ifPresent(address -> strangers.put(id, address));
    }

    /** Frees the slot of a connection that has logged in or ended. Idempotent. */
    public void free(long id) {
        pending.remove(id);
        strangers.remove(id);
    }

    public int taken() {
        return pending.size();
    }

    /** Unknown addresses get half of the {@code slots} together, and each of them a tenth. */
    public boolean hasRoomForStranger(InetAddress address, int slots) {
        return strangers.size() <= slots / 2 && Collections.frequency(strangers.values(), address) <= slots / 10;
    }
}
