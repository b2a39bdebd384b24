package io.shareddb.proxy.mysql.client;

import io.shareddb.proxy.core.LoginSlots;
import io.shareddb.proxy.mysql.cluster.NodeNumber;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The sessions of one proxy by the id in their greeting. Thread-safe.
 *
 * <p>Ids are unique in the cluster. They lie above 2^30, where no engine's connection ids are, and below 2^31, since
 * drivers read them as signed numbers.
 *
 * <pre>bit 30: 1 | 8 bits: {@link NodeNumber} | 22 bits: counter</pre>
 */
public final class SessionRegistry {
    private static final int FIRST_BIT = 30;
    private static final int COUNTER_BITS = FIRST_BIT - NodeNumber.BITS;

    private final Map<Long, SessionHandle> sessions = new ConcurrentHashMap<>();
    private final LoginSlots logins = new LoginSlots();
    private final Map<Long, InetAddress> clients = new ConcurrentHashMap<>();
    private final Map<InetAddress, Integer> perAddress = new ConcurrentHashMap<>();
    private final AtomicInteger counter;

    /** @param random says where to begin, so that an id from before a restart is most likely unknown */
    public SessionRegistry(SecureRandom random) {
        counter = new AtomicInteger(random.nextInt(1 << COUNTER_BITS));
    }

    /** Whether {@code id} is one of a session, not of an engine's connection. */
    public static boolean isSessionId(long id) {
        return id >>> FIRST_BIT == 1;
    }

    /** An id for a session of the node with that {@link NodeNumber}. */
    public long nextId(int node) {
        long base = 1L << FIRST_BIT | (long) node << COUNTER_BITS;
        long id;
        do {
            id = base | (counter.getAndIncrement() & ((1 << COUNTER_BITS) - 1));
        } while (sessions.containsKey(id));
        return id;
    }

    /** Registers a new connection. {@code stranger} is its address if that belongs to no known client or node. */
    public void add(SessionHandle session, Optional<InetAddress> stranger) {
        sessions.put(session.id(), session);
        logins.take(session.id(), stranger);
    }

    /** Unknown addresses get half of the {@code slots} for logins together, and each of them a tenth. */
    public boolean hasRoomForStranger(InetAddress address, int slots) {
        return logins.hasRoomForStranger(address, slots);
    }

    /** A client has logged in, or is about to: its password was right. */
    public void clientAdmitted(long id, InetAddress address) {
        logins.free(id);
        if (clients.putIfAbsent(id, address) == null) {
            perAddress.merge(address, 1, Integer::sum);
        }
    }

    /** A peer has logged in. */
    public void peerAdmitted(long id) {
        logins.free(id);
    }

    public void remove(SessionHandle session) {
        sessions.remove(session.id(), session);
        logins.free(session.id());
        InetAddress address = clients.remove(session.id());
        if (address != null) {
            perAddress.computeIfPresent(address, (key, count) -> count == 1 ? null : count - 1);
        }
    }

    /** Connections that have not logged in. */
    public int unauthenticated() {
        return logins.taken();
    }

    /** Clients from there that have logged in. */
    public int clients(InetAddress address) {
        return perAddress.getOrDefault(address, 0);
    }

    public Optional<SessionHandle> find(long id) {
        return Optional.ofNullable(sessions.get(id));
    }

    /** The session whose connection to this node's engine has that id there. */
    public Optional<SessionHandle> findByEngineId(long id) {
        return sessions.values().stream()
                .filter(session -> session.engineId() == id && id != 0)
                .findFirst();
    }

    public Collection<SessionHandle> all() {
        return sessions.values();
    }

    /** Clients that have logged in; peers are none. */
    public int clients() {
        return clients.size();
    }
}
