package io.shareddb.proxy.mysql.backend;

import io.netty.channel.EventLoop;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.config.ProxyMetrics;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.auth.SessionLogin;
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
 * Keeps released backends for later sessions with the same login, so that a client that connects for each web page does
 * not cost the engine a login each time. A backend is reset when it is acquired, not when it is released, so that it
 * has the current global variables. It stays on its event loop.
 *
 * <p>A backend has the privileges from the time of its login. The pool therefore keeps none that is older than a minute
 * or that predates an account change in the transaction history.
 *
 * <p>Thread-safe. {@link #take} and {@link #give} must be called on the backend's event loop.
 */
public final class BackendPool implements Backend.Owner {
    private static final Logger log = LoggerFactory.getLogger(BackendPool.class);
    private static final int MAX_IDLE = 64;
    private static final int MAX_LOGINS = 10_000;
    private static final Duration MAX_AGE = Duration.ofMinutes(1);

    private final Duration maxIdle;
    private final ProxyMetrics metrics;
    private final LongSupplier accountsSeq;
    private final Map<EventLoop, Map<Key, Deque<Idle>>> loops = new ConcurrentHashMap<>();
    private final Map<Integer, String> charsets = new ConcurrentHashMap<>();
    private final Map<SessionLogin.Holder, Login> logins = new ConcurrentHashMap<>();
    private final AtomicInteger idle = new AtomicInteger();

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

    private record Login(long sinceNanos, long seq) {}

    private record Idle(Backend backend, long sinceNanos) {}

    /**
     * Creates an empty pool.
     *
     * @param maxIdle how long an idle backend is kept
     * @param accountsSeq supplies the sequence number of the last account change
     */
    public BackendPool(Duration maxIdle, ProxyMetrics metrics, LongSupplier accountsSeq) {
        this.maxIdle = maxIdle;
        this.accountsSeq = accountsSeq;
        this.metrics = metrics;
    }

    private static Key key(SocketAddress address, Backend.Route route, SessionLogin login, String database) {
        SessionLogin.Holder holder = login.holder();
        return new Key(
                address,
                route.link() == ConnectionRole.READER
                        ? new Backend.Route(route.link(), route.local(), 0, Optional.empty())
                        : route,
                login.capabilities(),
                login.attributes(),
                login.collation(),
                holder.account(),
                holder.secret(),
                holder.encrypted(),
                route.local() && holder.account().identity().isEmpty() ? null : holder.address(),
                database);
    }

    /** Removes and returns a matching backend, if there is one. The caller owns it and must {@link #renew reset} it. */
    public Optional<Backend> take(
            EventLoop loop, SocketAddress address, Backend.Route route, SessionLogin login, String database) {
        Map<Key, Deque<Idle>> mine = loops.getOrDefault(loop, Map.of());
        Key key = key(address, route, login, database);
        Deque<Idle> fitting = mine.get(key);
        if (fitting == null) {
            return Optional.empty();
        }
        Backend found = fitting.removeLast().backend();
        idle.decrementAndGet();
        if (fitting.isEmpty()) {
            mine.remove(key);
        }
        if (!hasPresentRights(found)) {
            found.close();
            return Optional.empty();
        }
        metrics.reused.increment();
        return Optional.of(found);
    }

    /** Adds {@code backend} to the pool if another session can reuse it, and otherwise closes it. */
    public void give(Backend backend) {
        Backend.Origin origin = backend.origin();
        boolean young = System.nanoTime() - backend.openedNanos() < MAX_AGE.toNanos();
        if (origin == null || !hasPresentRights(backend) || !backend.isIdle() || !young || idle.get() >= MAX_IDLE) {
            backend.close();
            return;
        }
        idle.incrementAndGet();
        backend.owner(this);
        Key key = key(origin.address(), backend.route(), origin.login(), backend.database());
        loops.computeIfAbsent(backend.channel().eventLoop(), loop -> new HashMap<>())
                .computeIfAbsent(key, anew -> new ArrayDeque<>())
                .addLast(new Idle(backend, System.nanoTime()));
    }

    /** Records that the engine accepted a login of {@code holder} when it had applied up to {@code seq}. Any thread. */
    public void loggedIn(SessionLogin.Holder holder, long seq) {
        if (logins.size() >= MAX_LOGINS) {
            logins.clear();
        }
        logins.put(holder, new Login(System.nanoTime(), seq));
    }

    /**
     * Returns whether the engine accepted {@code holder} recently and no account has changed since, so that another
     * login would succeed. Any thread.
     */
    public boolean wouldLogIn(SessionLogin.Holder holder) {
        Login last = logins.get(holder);
        return last != null
                && System.nanoTime() - last.sinceNanos() < MAX_AGE.toNanos()
                && last.seq() >= accountsSeq.getAsLong();
    }

    /** Returns whether no account has changed since {@code backend} logged in. */
    private boolean hasPresentRights(Backend backend) {
        Backend.Origin origin = backend.origin();
        return origin != null && origin.seq() >= accountsSeq.getAsLong();
    }

    /**
     * Resets an acquired backend to the state that it would have right after {@code login}.
     *
     * @param forgetsCharset whether a reset selects the engine's default character set instead of the login's
     * @return whether the backend is usable; if not, it has been closed
     */
    public CompletionStage<Boolean> renew(Backend backend, SessionLogin login, boolean forgetsCharset) {
        String database = backend.database();
        return step(backend, InternalQuery.reset(backend))
                .thenCompose(well -> !well || !forgetsCharset || login.collation() == 0
                        ? CompletableFuture.completedFuture(well)
                        : setCharset(backend, login.collation()))
                .thenCompose(well -> !well || database.isEmpty()
                        ? CompletableFuture.completedFuture(well)
                        : step(backend, inDatabase(backend, database)));
    }

    /**
     * Checks that the default database still exists. Another node's proxy selects the database on the first statement
     * other than {@code USE}.
     */
    private static CompletionStage<InternalQuery.Answer> inDatabase(Backend backend, String database) {
        return backend.route().local() ? InternalQuery.use(backend, database) : InternalQuery.run(backend, "DO 0");
    }

    private static CompletionStage<Boolean> step(Backend backend, CompletionStage<InternalQuery.Answer> answer) {
        return answer.thenApply(told -> {
            Optional<ErrPacket> error = told.error();
            if (error.isPresent()) {
                log.debug("a connection cannot be used again: {}", error.get().message());
                backend.close();
            }
            return error.isEmpty();
        });
    }

    private CompletionStage<Boolean> setCharset(Backend backend, int collation) {
        String known = charsets.get(collation);
        if (known != null) {
            return step(backend, InternalQuery.run(backend, known));
        }
        String question = "SELECT CONCAT('SET NAMES ', CHARACTER_SET_NAME, ' COLLATE ', COLLATION_NAME)"
                + " FROM information_schema.COLLATIONS WHERE ID = " + collation;
        return InternalQuery.run(backend, question).thenCompose(answer -> {
            Optional<String> statement = answer.value();
            if (statement.isEmpty()) {
                backend.close();
                return CompletableFuture.completedFuture(false);
            }
            charsets.put(collation, statement.get());
            return step(backend, InternalQuery.run(backend, statement.get()));
        });
    }

    /** Closes the backends that have been idle too long or are too old. Any thread. */
    public void look() {
        long now = System.nanoTime();
        onEachLoop(kept -> now - kept.sinceNanos() > maxIdle.toNanos()
                || now - kept.backend().openedNanos() > MAX_AGE.toNanos());
    }

    /** Closes all pooled backends, because the engine is out of connections or the role has changed. Any thread. */
    public void clear() {
        onEachLoop(kept -> true);
    }

    private void onEachLoop(Predicate<Idle> closed) {
        loops.forEach((loop, kept) -> loop.execute(() -> {
            List<Idle> all = new ArrayList<>();
            kept.values().forEach(all::addAll);
            all.stream().filter(closed).map(Idle::backend).forEach(backend -> {
                forget(backend);
                backend.close();
            });
        }));
    }

    private void forget(Backend backend) {
        Map<Key, Deque<Idle>> mine = loops.getOrDefault(backend.channel().eventLoop(), Map.of());
        for (Deque<Idle> kept : mine.values()) {
            if (kept.removeIf(one -> one.backend() == backend)) {
                idle.decrementAndGet();
            }
        }
        mine.values().removeIf(Deque::isEmpty);
    }

    @Override
    public void lost(Backend backend) {
        forget(backend);
    }

    @Override
    public void killed(Backend backend) {
        forget(backend);
        backend.close();
    }

    @Override
    public void readComplete(Backend backend) {}

    @Override
    public void writabilityChanged(Backend backend) {}
}
