package io.shareddb.proxy.mysql.client;

import io.shareddb.proxy.NodeNumber;
import io.shareddb.proxy.core.LoginSlots;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * The sessions of one proxy, indexed by the connection id in their greeting. Thread-safe.
 *
 * <p>Ids are unique in the cluster. They are above 2^30, which the engines' connection ids do not reach, and below
 * 2^31, because drivers read them as signed numbers.
 *
 * <pre>
 * bit 30: 1 | 8 bits: {@link NodeNumber} | 22 bits: counter
 * </pre>
 */
public final class SessionRegistry {
    private static final int MARKER_BIT = 30;
    private static final int COUNTER_BITS = MARKER_BIT - NodeNumber.BITS;

    private final Map<Long, SessionHandle> sessions = new ConcurrentHashMap<>();
    private final LoginSlots loginSlots = new LoginSlots();
    private final Map<Long, InetAddress> clients = new ConcurrentHashMap<>();
    private final Map<InetAddress, Integer> clientsPerAddress = new ConcurrentHashMap<>();
    private final AtomicInteger counter;

    /**
     * Creates an empty registry.
     *
     * @param random chooses the initial counter, so that an id from before a restart is unlikely to match a session
     */
    public SessionRegistry(SecureRandom random) {
        counter = new AtomicInteger(random.nextInt(1 << COUNTER_BITS));
    }

    /** Returns whether {@code id} is a session id rather than an engine's connection id. */
    public static boolean isSessionId(long id) {
        return id >>> MARKER_BIT == 1;
    }

    /** Returns an unused session id for the node with the given {@link NodeNumber}. */
    public long nextId(int node) {
        long base = 1L << MARKER_BIT | (long) node << COUNTER_BITS;
        long id;
        do {
            id = base | (counter.getAndIncrement() & ((1 << COUNTER_BITS) - 1));
        } while (sessions.containsKey(id));
        return id;
    }

    /** Registers a new connection. {@code unknownAddress} is its address if that belongs to no known client or node. */
    public void add(SessionHandle session, Optional<InetAddress> unknownAddress) {
        sessions.put(session.id(), session);
        loginSlots.acquire(session.id(), unknownAddress);
    }

    /**
     * Returns whether a login slot is free for an unknown address. All unknown addresses together may use half of the
     * {@code slots}, and each one a tenth.
     */
    public boolean hasSlotForUnknownAddress(InetAddress address, int slots) {
        return loginSlots.hasRoomForUnknownAddress(address, slots);
    }

    /** Registers a client whose password has been verified, even if its login is not complete yet. */
    public void clientAdmitted(long id, InetAddress address) {
        loginSlots.release(id);
        if (clients.putIfAbsent(id, address) == null) {
            clientsPerAddress.merge(address, 1, Integer::sum);
        }
    }

    /** Releases the login slot of a peer that has logged in. */
    public void peerAdmitted(long id) {
        loginSlots.release(id);
    }

    public void remove(SessionHandle session) {
        sessions.remove(session.id(), session);
        loginSlots.release(session.id());
        InetAddress address = clients.remove(session.id());
        if (address != null) {
            clientsPerAddress.computeIfPresent(address, (key, count) -> count == 1 ? null : count - 1);
        }
    }

    /** Returns the number of connections that have not logged in. */
    public int unauthenticatedCount() {
        return loginSlots.usedSlots();
    }

    /** Returns the number of logged-in clients from {@code address}. */
    public int clientCount(InetAddress address) {
        return clientsPerAddress.getOrDefault(address, 0);
    }

    public Optional<SessionHandle> find(long id) {
        return Optional.ofNullable(sessions.get(id));
    }

    /** Returns the session whose connection to this node's engine has the given connection id. */
    public Optional<SessionHandle> findByEngineId(long id) {
        return sessions.values().stream()
                .filter(session -> session.engineId() == id && id != 0)
                .findFirst();
    }

    public Collection<SessionHandle> all() {
        return sessions.values();
    }

    /** Applies {@code query} to each session on its event loop, and collects the results that are present. */
    public <T> CompletionStage<List<T>> collect(Function<SessionHandle, Optional<T>> query) {
        List<CompletableFuture<Optional<T>>> results = all().stream()
                .map(session -> CompletableFuture.supplyAsync(() -> query.apply(session), session.eventLoop()))
                .toList();
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .thenApply(done -> results.stream()
                        .flatMap(result -> result.join().stream())
                        .toList());
    }

    /** Returns the number of logged-in clients, excluding peers. */
    public int clientCount() {
        return clients.size();
    }
}
