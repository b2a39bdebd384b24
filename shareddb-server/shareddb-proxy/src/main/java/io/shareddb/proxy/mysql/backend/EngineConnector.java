package io.shareddb.proxy.mysql.backend;

import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import io.shareddb.protocol.auth.LoginSecret;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.auth.ApiLogin;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.cluster.LocalEngine;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections to this node's engine with a client's account, using the first {@link EngineRoute} that works.
 * Thread-safe.
 */
public final class EngineConnector {
    /**
     * How long an account keeps using the fallback route. An account that also exists at {@code localhost} is rejected
     * on the Unix socket, and each rejection adds a line to the engine's log.
     */
    private static final long ROUNDABOUT_NANOS = Duration.ofMinutes(1).toNanos();

    private final Map<Accounts.Account, Long> roundabout = new ConcurrentHashMap<>();
    private final Map<Accounts.Account, Long> requiresTls = new ConcurrentHashMap<>();

    /**
     * Connects and logs in on {@code loop}, where the result also completes.
     *
     * @param database the default database to select at login; empty for none
     * @param owner receives the backend's events after it has been returned
     * @return the backend; fails with {@link SqlException} if the engine rejects the login, and otherwise with the
     *     underlying cause
     */
    public CompletionStage<Backend> connect(
            EventLoop loop,
            LocalEngine engine,
            SessionLogin login,
            String database,
            Backend.Route route,
            Backend.Owner owner) {
        List<EngineRoute> ways = EngineRoute.of(login.holder(), engine);
        List<EngineRoute> last = ways.subList(ways.size() - 1, ways.size());
        Accounts.Account account = login.holder().account();
        boolean encrypted = login.holder().encrypted();
        Attempt plain = new Attempt(loop, atEngine(login, engine), database, route, null);
        CompletionStage<Backend> connection = encrypted && isRecent(requiresTls.get(account))
                ? connect(plain.withTls(), last)
                : connect(plain, isRecent(roundabout.get(account)) ? last : ways)
                        .exceptionallyCompose(failure -> encrypted && isDenied(cause(failure))
                                ? retryWithTls(plain, last, cause(failure))
                                : CompletableFuture.failedFuture(cause(failure)));
        return connection.thenApply(backend -> {
            backend.owner(owner);
            return backend;
        });
    }

    private static boolean isRecent(@Nullable Long sinceNanos) {
        return sinceNanos != null && System.nanoTime() - sinceNanos <= ROUNDABOUT_NANOS;
    }

    /**
     * Retries with TLS, because the account may have {@code REQUIRE SSL}. Only clients that use TLS themselves get this
     * retry, so the engine decides as if they were connected directly.
     *
     * @param denial the error for the client if the engine does not offer TLS
     */
    private CompletionStage<Backend> retryWithTls(Attempt plain, List<EngineRoute> ways, Throwable denial) {
        return connect(plain.withTls(), ways)
                .thenApply(backend -> {
                    requiresTls.put(plain.login().holder().account(), System.nanoTime());
                    return backend;
                })
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        cause(failure) instanceof SqlException refused ? refused : denial));
    }

    /** Substitutes the engine's operator account if the login is the cluster's own. */
    private static SessionLogin atEngine(SessionLogin login, LocalEngine engine) {
        return login.holder().account().user().equals(ApiLogin.CLUSTER)
                ? engine.operator()
                        .map(operator -> login.as(operator.user(), new LoginSecret.Password(operator.password())))
                        .orElse(login)
                : login;
    }

    private record Attempt(
            EventLoop loop,
            SessionLogin login,
            String database,
            Backend.Route route,
            @Nullable SslContext tls) {
        Attempt withTls() {
            return new Attempt(loop, login, database, route, EngineTls.CLIENT);
        }
    }

    private CompletionStage<Backend> connect(Attempt attempt, List<EngineRoute> ways) {
        EngineRoute way = ways.get(0);
        return BackendConnector.connect(
                        attempt.loop(),
                        way.address(),
                        way.header(),
                        attempt.login().atEngine(attempt.database()).withTls(attempt.tls()),
                        attempt.route(),
                        Backend.Owner.NOBODY)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(way.explain(cause(failure))))
                .thenCompose(way::check)
                .exceptionallyCompose(failure -> {
                    Throwable cause = cause(failure);
                    if (ways.size() == 1 || isFull(cause)) {
                        return CompletableFuture.failedFuture(cause);
                    }
                    return connect(attempt, ways.subList(1, ways.size())).thenApply(backend -> {
                        roundabout.put(attempt.login().holder().account(), System.nanoTime());
                        return backend;
                    });
                });
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    private static boolean isFull(Throwable cause) {
        return cause instanceof SqlException refused && ProxyErrors.isTooManyConnections(refused.error());
    }

    private static boolean isDenied(Throwable cause) {
        return cause instanceof SqlException refused && ProxyErrors.isAccessDenied(refused.error());
    }
}
