package io.shareddb.proxy.endpoint;

import io.shareddb.proxy.NodeNumber;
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
    private final Admission admission;
    private final Dismissal dismissal = new Dismissal();
    private final AtomicInteger counter;

    /**
     * Creates an empty table.
     *
     * @param random chooses the initial counter, so that an id from before a restart is unlikely to match a session
     */
    public SessionTable(SecureRandom random, Admission admission) {
        this.admission = admission;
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

    public Admission admission() {
        return admission;
    }

    public Dismissal dismissal() {
        return dismissal;
    }

    /** Registers a connection that {@link Admission#open} has accepted. */
    public void add(S session) {
        sessions.put(session.id(), session);
    }

    /** Removes a session and releases its slot. Idempotent. */
    public void remove(S session) {
        admission.release(session.id());
        sessions.remove(session.id(), session);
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

    /** Returns the number of logged-in clients, excluding peers and the management API. */
    public int clientCount() {
        return admission.clientCount();
    }
}
