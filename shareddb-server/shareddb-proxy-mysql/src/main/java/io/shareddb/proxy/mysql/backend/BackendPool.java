package io.shareddb.proxy.mysql.backend;

import io.netty.channel.EventLoop;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.proxy.stats.ProxyMetrics;
import java.net.InetAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pools released backends for later sessions with the same login, so that short-lived client connections do not each
 * require an engine login. A backend is reset when it is acquired, not when it is released, so that it picks up the
 * current global variables. A backend never changes its event loop.
 *
 * <p>A backend has the privileges from the time of its login. The pool therefore keeps none that is older than a minute
 * or that predates an account change in the transaction history.
 *
 * <p>Thread-safe. {@link #acquire} and {@link #release} must be called on the backend's event loop.
 */
public final class BackendPool implements Backend.Owner {
    private static final Logger log = LoggerFactory.getLogger(BackendPool.class);
    private static final int MAX_IDLE = 64;
    private static final Duration MAX_AGE = Duration.ofMinutes(1);

    private final Duration idleTimeout;
    private final ProxyMetrics metrics;
    private final LongSupplier accountsSeq;
    private final Map<EventLoop, Map<Key, Deque<IdleBackend>>> idleByLoop = new ConcurrentHashMap<>();
    private final Map<Integer, String> setNamesByCollation = new ConcurrentHashMap<>();
    private final AtomicInteger idleCount = new AtomicInteger();

    /**
     * The properties that two backends must share to be interchangeable after a reset.
     *
     * @param route the route; for a local reader, the epoch is ignored
     * @param encrypted whether the client uses TLS, which its account may require
     * @param client the client's address; null if the engine does not receive it
     * @param database the default database; empty for none
     */
    private record Key(
            SocketAddress address,
            Backend.Route route,
            Capabilities capabilities,
            Map<String, String> attributes,
            int collation,
            Accounts.Account account,
            Object secret,
            boolean encrypted,
            @Nullable InetAddress client,
            String database) {}

    private record IdleBackend(Backend backend, long sinceNanos) {}

    /**
     * Creates an empty pool.
     *
     * @param idleTimeout how long an idle backend is kept
     * @param accountsSeq supplies the sequence number of the last account change
     */
    public BackendPool(Duration idleTimeout, ProxyMetrics metrics, LongSupplier accountsSeq) {
        this.idleTimeout = idleTimeout;
        this.accountsSeq = accountsSeq;
        this.metrics = metrics;
    }

    private static Key key(SocketAddress address, Backend.Route route, SessionLogin login, String database) {
        SessionLogin.Principal principal = login.principal();
        return new Key(
                address,
                route.role() == ConnectionRole.READER
                        ? new Backend.Route(route.role(), route.local(), 0, Optional.empty())
                        : route,
                login.capabilities(),
                login.attributes(),
                login.collation(),
                principal.account(),
                principal.secret(),
                principal.encrypted(),
                route.local() && principal.account().identity().isEmpty() ? null : principal.address(),
                database);
    }

    /** Removes and returns a matching backend, if there is one. The caller owns it and must {@link #reset reset} it. */
    public Optional<Backend> acquire(
            EventLoop loop, SocketAddress address, Backend.Route route, SessionLogin login, String database) {
        Map<Key, Deque<IdleBackend>> idleByKey = idleByLoop.getOrDefault(loop, Map.of());
        Key key = key(address, route, login, database);
        Deque<IdleBackend> candidates = idleByKey.get(key);
        if (candidates == null) {
            return Optional.empty();
        }
        Backend found = candidates.removeLast().backend();
        idleCount.decrementAndGet();
        if (candidates.isEmpty()) {
            idleByKey.remove(key);
        }
        if (!hasCurrentPrivileges(found)) {
            found.close();
            return Optional.empty();
        }
        metrics.increment(ProxyCounter.ENGINE_CONNECTIONS_REUSED);
        return Optional.of(found);
    }

    /** Adds {@code backend} to the pool if another session can reuse it, and otherwise closes it. */
    public void release(Backend backend) {
        Backend.Origin origin = backend.origin();
        boolean withinMaxAge = System.nanoTime() - backend.openedNanos() < MAX_AGE.toNanos();
        if (origin == null
                || !hasCurrentPrivileges(backend)
                || !backend.isIdle()
                || !withinMaxAge
                || idleCount.get() >= MAX_IDLE) {
            backend.close();
            return;
        }
        idleCount.incrementAndGet();
        backend.transferTo(this);
        Key key = key(origin.address(), backend.route(), origin.login(), backend.database());
        idleByLoop
                .computeIfAbsent(backend.channel().eventLoop(), loop -> new HashMap<>())
                .computeIfAbsent(key, unusedKey -> new ArrayDeque<>())
                .addLast(new IdleBackend(backend, System.nanoTime()));
    }

    /** Returns whether no account has changed since {@code backend} logged in. */
    private boolean hasCurrentPrivileges(Backend backend) {
        Backend.Origin origin = backend.origin();
        return origin != null && origin.seq() >= accountsSeq.getAsLong();
    }

    /**
     * Resets an acquired backend to the state that it would have right after {@code login}.
     *
     * @param resetRestoresDefaultCharset whether a reset selects the engine's default character set instead of the
     *     login's
     * @return whether the backend is usable; if not, it has been closed
     */
    public CompletionStage<Boolean> reset(Backend backend, SessionLogin login, boolean resetRestoresDefaultCharset) {
        String database = backend.database();
        return closeOnError(backend, InternalQuery.reset(backend))
                .thenCompose(succeeded -> !succeeded || !resetRestoresDefaultCharset || login.collation() == 0
                        ? CompletableFuture.completedFuture(succeeded)
                        : setCharset(backend, login.collation()))
                .thenCompose(succeeded -> !succeeded || database.isEmpty()
                        ? CompletableFuture.completedFuture(succeeded)
                        : closeOnError(backend, checkDatabase(backend, database)));
    }

    /** Gives {@code owner} a remote backend whose preamble resets it. Returns false if {@link #reset} must run. */
    public boolean resetLater(Backend backend, SessionLogin login, boolean resetsCharset, Backend.Owner owner) {
        String setNames = resetsCharset && login.collation() != 0 ? setNamesByCollation.get(login.collation()) : "";
        if (setNames == null) {
            return false;
        }
        backend.transferTo(owner);
        backend.preamble().addReset();
        if (!setNames.isEmpty()) {
            backend.preamble().addStatement(setNames);
        }
        return true;
    }

    /**
     * Checks that the default database still exists. A remote proxy defers {@code USE} until the next
     * statement, so a remote backend is checked with a no-op statement.
     */
    private static CompletionStage<InternalQuery.Result> checkDatabase(Backend backend, String database) {
        return backend.route().local() ? InternalQuery.use(backend, database) : InternalQuery.run(backend, "DO 0");
    }

    private static CompletionStage<Boolean> closeOnError(
            Backend backend, CompletionStage<InternalQuery.Result> response) {
        return response.thenApply(result -> {
            Optional<ErrPacket> error = result.error();
            if (error.isPresent()) {
                log.debug("cannot reuse a pooled connection: {}", error.get().message());
                backend.close();
            }
            return error.isEmpty();
        });
    }

    private CompletionStage<Boolean> setCharset(Backend backend, int collation) {
        String cachedSql = setNamesByCollation.get(collation);
        if (cachedSql != null) {
            return closeOnError(backend, InternalQuery.run(backend, cachedSql));
        }
        String sql = "SELECT CONCAT('SET NAMES ', CHARACTER_SET_NAME, ' COLLATE ', COLLATION_NAME)"
                + " FROM information_schema.COLLATIONS WHERE ID = " + collation;
        return InternalQuery.run(backend, sql).thenCompose(response -> {
            Optional<String> statement = response.value();
            if (statement.isEmpty()) {
                backend.close();
                return CompletableFuture.completedFuture(false);
            }
            setNamesByCollation.put(collation, statement.get());
            return closeOnError(backend, InternalQuery.run(backend, statement.get()));
        });
    }

    /** Closes the backends that have been idle too long or are too old. May be called from any thread. */
    public void evictExpired() {
        long now = System.nanoTime();
        closeIf(pooled -> now - pooled.sinceNanos() > idleTimeout.toNanos()
                || now - pooled.backend().openedNanos() > MAX_AGE.toNanos());
    }

    /**
     * Closes all pooled backends, because the engine is out of connections or the role has changed. May be called from
     * any thread.
     */
    public void clear() {
        closeIf(pooled -> true);
    }

    private void closeIf(Predicate<IdleBackend> shouldClose) {
        idleByLoop.forEach((loop, pooled) -> loop.execute(() -> {
            List<IdleBackend> all = new ArrayList<>();
            pooled.values().forEach(all::addAll);
            all.stream().filter(shouldClose).map(IdleBackend::backend).forEach(backend -> {
                remove(backend);
                backend.close();
            });
        }));
    }

    private void remove(Backend backend) {
        Map<Key, Deque<IdleBackend>> idleByKey =
                idleByLoop.getOrDefault(backend.channel().eventLoop(), Map.of());
        for (Deque<IdleBackend> pooled : idleByKey.values()) {
            if (pooled.removeIf(entry -> entry.backend() == backend)) {
                idleCount.decrementAndGet();
            }
        }
        idleByKey.values().removeIf(Deque::isEmpty);
    }

    @Override
    public void lost(Backend backend) {
        remove(backend);
    }

    @Override
    public void killed(Backend backend) {
        remove(backend);
        backend.close();
    }
}
