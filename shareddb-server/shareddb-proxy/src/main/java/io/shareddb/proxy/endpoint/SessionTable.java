package io.shareddb.proxy.endpoint;

import io.shareddb.proxy.NodeNumber;
import io.shareddb.proxy.Topology;
import io.shareddb.proxy.config.ProxyConfig;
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
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The sessions of one proxy, indexed by the id that their clients were sent. Thread-safe.
 *
 * <p>Ids are unique in the cluster. They are above 2^30, which the engines' connection ids do not reach, and below
 * 2^31, because drivers read them as signed numbers.
 *
 * <pre>
 * bit 30: 1 | 8 bits: {@link NodeNumber} | 22 bits: counter
 * </pre>
 *
 * @param <S> the type of the sessions
 */
public class SessionTable<S extends ManagedSession> {
    private static final int MARKER_BIT = 30;
    private static final int COUNTER_BITS = MARKER_BIT - NodeNumber.BITS;

    private final Map<Long, S> sessions = new ConcurrentHashMap<>();
    private final LoginSlots loginSlots = new LoginSlots();
    private final Map<Long, InetAddress> clients = new ConcurrentHashMap<>();
    private final Map<InetAddress, Integer> clientsPerAddress = new ConcurrentHashMap<>();
    private final AtomicInteger counter;

    /**
     * Creates an empty table.
     *
     * @param random chooses the initial counter, so that an id from before a restart is unlikely to match a session
     */
    public SessionTable(SecureRandom random) {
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
    public void add(S session, Optional<InetAddress> unknownAddress) {
        sessions.put(session.id(), session);
        loginSlots.acquire(session.id(), unknownAddress);
    }

    /** Returns {@code address} if it belongs to no known client or node. A new node can have such an address. */
    public static Optional<InetAddress> unknownAddress(InetAddress address, ProxyConfig config, Topology cluster) {
        boolean known = address.isLoopbackAddress()
                || config.clients().allows(address)
                || cluster.otherEndpoints().stream().anyMatch(other -> address.equals(other.getAddress()));
        return known ? Optional.empty() : Optional.of(address);
    }

    /** Returns whether a new connection may start its login. */
    public boolean hasRoom(ProxyConfig.Limits limits, Optional<InetAddress> unknownAddress) {
        int slots = limits.maxUnauthenticated();
        // Peers do not count toward maxConnections, but look like clients until they log in, so allow twice as many.
        return sessions.size() < 2L * limits.maxConnections()
                && loginSlots.usedSlots() < slots
                && (unknownAddress.isEmpty() || loginSlots.hasRoomForUnknownAddress(unknownAddress.get(), slots));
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

    public void remove(S session) {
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

    public Optional<S> find(long id) {
        return Optional.ofNullable(sessions.get(id));
    }

    public Collection<S> all() {
        return sessions.values();
    }

    /** Runs {@code action} for each session on its event loop. */
    public void forEach(Consumer<S> action) {
        all().forEach(session -> session.eventLoop().execute(() -> action.accept(session)));
    }

    /** Applies {@code query} to each session on its event loop, and collects the results that are present. */
    public <T> CompletionStage<List<T>> collect(Function<S, Optional<T>> query) {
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
