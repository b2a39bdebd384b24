package io.shareddb.proxy.mysql.backend;

import io.netty.channel.EventLoop;
import io.shareddb.engine.spi.AccountLimits;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.cluster.ClusterAccess;
import io.shareddb.proxy.mysql.cluster.EngineCache;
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
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Pools released backends for later sessions with the same login, so that short-lived client connections do not each
 * require an engine login. A backend never changes its event loop.
 *
 * <p>The pool prepares a backend when it is released, so that the next login does not wait for the engine. That work is
 * repeated if DDL or a change of the global variables has followed it, or if it is older than five seconds.
 *
 * <p>A backend has the privileges from the time of its login, and on MariaDB also the options of its database. The pool
 * therefore keeps none that is older than a minute, or that predates a change of either in the transaction history.
 *
 * <p>Thread-safe. {@link #acquire} and {@link #release} must be called on the backend's event loop.
 */
public final class BackendPool implements Backend.Owner {
    private static final int MAX_IDLE = 64;
    private static final Duration MAX_AGE = Duration.ofMinutes(1);
    /** Limits the time for which new sessions miss a change that bypasses the proxies and the history. */
    private static final Duration MAX_PREPARATION_AGE = Duration.ofSeconds(5);

    private final Duration idleTimeout;
    private final ProxyMetrics metrics;
    private final ClusterAccess cluster;
    private final EngineCache engine;
    private final EngineConnector connector;
    private final LongSupplier nanoTime;
    private final BackendReset reset;
    private final Map<EventLoop, Map<Key, Deque<IdleBackend>>> idleByLoop = new ConcurrentHashMap<>();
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

    /**
     * A backend that has left the pool.
     *
     * @param defaults completes when the backend is idle. If it has run its {@link SetupScript}, the value is the
     *     answer to that script's query. Otherwise the value is empty, and the backend needs a {@link BackendReset}
     */
    public record Pooled(Backend backend, CompletionStage<Optional<InternalQuery.Result>> defaults) {}

    /**
     * A backend in the pool, and the state of the engine at its release.
     *
     * @param seq the last transaction that the engine was known to have applied
     * @param globalsVersion the {@link EngineCache#globalsVersion}
     */
    private record IdleBackend(
            Backend backend,
            CompletionStage<Optional<InternalQuery.Result>> defaults,
            long sinceNanos,
            long seq,
            long globalsVersion) {}

    /**
     * Creates an empty pool.
     *
     * @param idleTimeout how long an idle backend is kept
     * @param nanoTime a monotonic clock
     */
    public BackendPool(
            Duration idleTimeout,
            ProxyMetrics metrics,
            ClusterAccess cluster,
            EngineCache engine,
            EngineConnector connector,
            LongSupplier nanoTime) {
        this.idleTimeout = idleTimeout;
        this.metrics = metrics;
        this.cluster = cluster;
        this.engine = engine;
        this.connector = connector;
        this.nanoTime = nanoTime;
        this.reset = new BackendReset(engine);
    }

    /** Returns the reset for a backend that has left the pool unprepared. */
    public BackendReset reset() {
        return reset;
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

    /** Removes and returns a matching backend, if there is one. The caller owns it. */
    public Optional<Pooled> acquire(
            EventLoop loop, SocketAddress address, Backend.Route route, SessionLogin login, String database) {
        Map<Key, Deque<IdleBackend>> idleByKey = idleByLoop.getOrDefault(loop, Map.of());
        Key key = key(address, route, login, database);
        Deque<IdleBackend> candidates = idleByKey.get(key);
        if (candidates == null) {
            return Optional.empty();
        }
        IdleBackend found = candidates.removeLast();
        idleCount.decrementAndGet();
        if (candidates.isEmpty()) {
            idleByKey.remove(key);
        }
        if (!hasCurrentLogin(found.backend())) {
            found.backend().close();
            return Optional.empty();
        }
        metrics.increment(ProxyCounter.ENGINE_CONNECTIONS_REUSED);
        return Optional.of(new Pooled(
                found.backend(),
                isCurrent(found) ? found.defaults() : found.defaults().thenApply(outdated -> Optional.empty())));
    }

    /** Returns whether a login would still find the state that the backend found at its release. */
    private boolean isCurrent(IdleBackend idle) {
        return idle.globalsVersion() == engine.globalsVersion()
                && !cluster.mayHaveDdlAfter(idle.seq())
                && nanoTime.getAsLong() - idle.sinceNanos() < MAX_PREPARATION_AGE.toNanos();
    }

    /**
     * Adds {@code backend} to the pool if another session can reuse it, and otherwise closes it.
     *
     * @param mayHoldLocks whether the reset must not wait for the next session
     */
    public void release(Backend backend, boolean mayHoldLocks) {
        Backend.Origin origin = backend.origin();
        boolean withinMaxAge = System.nanoTime() - backend.openedNanos() < MAX_AGE.toNanos();
        if (origin == null
                || !hasCurrentLogin(backend)
                || origin.login().principal().account().limits() != AccountLimits.NONE // A reset would drop them.
                || !backend.isIdle()
                || !withinMaxAge
                || idleCount.get() >= MAX_IDLE) {
            backend.close();
            return;
        }
        long seq = cluster.engineSeq();
        // A preparation is in vain if no history can show that it is still current.
        boolean prepares = backend.setupScript() != null && !cluster.mayHaveDdlAfter(seq);
        if (backend.route().local() && mayHoldLocks && !prepares) {
            backend.close();
        } else if (prepares
                && origin.database().isEmpty()
                && !backend.database().isEmpty()) {
            replace(backend, origin, seq);
        } else {
            add(backend, origin, seq, prepares);
        }
    }

    /**
     * Opens a connection for the next login without a database, because no statement can deselect one. WordPress, for
     * example, selects its database after the login.
     */
    private void replace(Backend used, Backend.Origin origin, long seq) {
        used.close();
        SetupScript script = Objects.requireNonNull(used.setupScript());
        EventLoop loop = used.channel().eventLoop();
        engine.current().ifPresent(current -> {
            var _ = connector
                    .connect(loop, current, origin.login(), "", used.route(), Backend.Owner.NONE)
                    .thenAccept(fresh -> {
                        fresh.markReusable(new Backend.Origin(origin.address(), origin.login(), "", seq));
                        fresh.setupScript(script);
                        release(fresh, /* mayHoldLocks= */ false);
                    });
        });
    }

    private void add(Backend backend, Backend.Origin origin, long seq, boolean prepares) {
        idleCount.incrementAndGet();
        backend.transferTo(this);
        Key key = key(origin.address(), backend.route(), origin.login(), backend.database());
        long globalsVersion = engine.globalsVersion();
        CompletionStage<Optional<InternalQuery.Result>> defaults = CompletableFuture.completedFuture(Optional.empty());
        if (prepares) {
            defaults = reset.prepare(backend, origin.login(), Objects.requireNonNull(backend.setupScript()));
        } else if (!backend.route().local()) {
            BackendReset.sendToLeader(backend);
        }
        IdleBackend idle = new IdleBackend(backend, defaults, nanoTime.getAsLong(), seq, globalsVersion);
        idleByLoop
                .computeIfAbsent(backend.channel().eventLoop(), loop -> new HashMap<>())
                .computeIfAbsent(key, unusedKey -> new ArrayDeque<>())
                .addLast(idle);
    }

    /** Returns whether neither an account nor a database has changed since {@code backend} logged in. */
    private boolean hasCurrentLogin(Backend backend) {
        Backend.Origin origin = backend.origin();
        return origin != null && origin.seq() >= Math.max(cluster.accountsSeq(), cluster.databasesSeq());
    }

    /** Closes the backends that have been idle too long or are too old. May be called from any thread. */
    public void evictExpired() {
        closeIf(pooled -> nanoTime.getAsLong() - pooled.sinceNanos() > idleTimeout.toNanos()
                || System.nanoTime() - pooled.backend().openedNanos() > MAX_AGE.toNanos());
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
