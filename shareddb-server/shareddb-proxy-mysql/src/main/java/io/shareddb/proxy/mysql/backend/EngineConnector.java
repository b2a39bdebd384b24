package io.shareddb.proxy.mysql.backend;

import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.EngineTls;
import io.shareddb.log.io.Failures;
import io.shareddb.protocol.auth.LoginSecret;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.proxy.core.ApiLogin;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.cluster.LocalEngine;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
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
    private static final long FALLBACK_TTL_NANOS = Duration.ofMinutes(1).toNanos();

    private static final Pattern TLS_REQUIREMENT = Pattern.compile(" REQUIRE (SSL|X509|ISSUER|SUBJECT|CIPHER)\\b");

    private final Map<Accounts.Account, Long> fallbackRouteSinceNanos = new ConcurrentHashMap<>();
    private final Map<Accounts.Account, Long> requiresTlsSinceNanos = new ConcurrentHashMap<>();
    private final BackendConnector.Dialer dialer;

    public EngineConnector(BackendConnector.Dialer dialer) {
        this.dialer = dialer;
    }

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
            SessionLogin sessionLogin,
            String database,
            Backend.Route route,
            Backend.Owner owner) {
        SessionLogin login = resolveLogin(sessionLogin, engine);
        List<EngineRoute> routes = EngineRoute.of(login.principal(), engine);
        List<EngineRoute> fallbackRoute = routes.subList(routes.size() - 1, routes.size());
        Accounts.Account account = login.principal().account();
        // An engine may count each failed attempt, so such an account gets only one.
        List<EngineRoute> candidates =
                account.limits().concernsLogins() || isRecent(fallbackRouteSinceNanos.get(account))
                        ? fallbackRoute
                        : routes;
        boolean encrypted = login.principal().encrypted();
        Attempt plain = new Attempt(loop, login, database, route, null);
        CompletionStage<Backend> connection;
        if (engine.encrypted()) {
            connection = connect(plain.withTls(), candidates)
                    .thenCompose(backend -> checkTlsRequirement(backend, login.principal()));
        } else if (encrypted && isRecent(requiresTlsSinceNanos.get(account))) {
            connection = connect(plain.withTls(), fallbackRoute);
        } else {
            connection = connect(plain, candidates)
                    .exceptionallyCompose(failure -> encrypted && isAccessDenied(Failures.unwrap(failure))
                            ? retryWithTls(plain, fallbackRoute, Failures.unwrap(failure))
                            : CompletableFuture.failedFuture(Failures.unwrap(failure)));
        }
        return connection.thenApply(backend -> {
            backend.transferTo(owner);
            return backend;
        });
    }

    /** Enforces {@code REQUIRE SSL}, for which the engine sees only the TLS of this node's own connection. */
    private static CompletionStage<Backend> checkTlsRequirement(Backend backend, SessionLogin.Principal client) {
        if (client.encrypted() || EngineAccess.isNodeUser(client.account().user())) {
            return CompletableFuture.completedFuture(backend);
        }
        return InternalQuery.run(backend, "SHOW CREATE USER CURRENT_USER()").thenCompose(answer -> {
            if (answer.value().filter(TLS_REQUIREMENT.asPredicate().negate()).isPresent()) {
                return CompletableFuture.completedFuture(backend);
            }
            backend.close();
            ErrPacket denial = ProxyErrors.accessDenied(
                    client.account().user(), client.address().getHostAddress(), /* usingPassword= */ true);
            return CompletableFuture.failedFuture(
                    answer.isLost()
                            ? new IOException("the engine connection was lost while its account was being verified")
                            : new SqlException(answer.error().orElse(denial)));
        });
    }

    private static boolean isRecent(@Nullable Long sinceNanos) {
        return sinceNanos != null && System.nanoTime() - sinceNanos <= FALLBACK_TTL_NANOS;
    }

    /**
     * Retries with TLS, because the account may have {@code REQUIRE SSL}. Only clients that use TLS themselves get this
     * retry, so the result is the same as for a direct connection.
     *
     * @param denial the error for the client if the engine does not offer TLS
     */
    private CompletionStage<Backend> retryWithTls(Attempt plain, List<EngineRoute> routes, Throwable denial) {
        return connect(plain.withTls(), routes)
                .thenApply(backend -> {
                    requiresTlsSinceNanos.put(plain.login().principal().account(), System.nanoTime());
                    return backend;
                })
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        Failures.unwrap(failure) instanceof SqlException refused ? refused : denial));
    }

    /** Substitutes this engine's password if the session runs on one of the node's own accounts. */
    private static SessionLogin resolveLogin(SessionLogin login, LocalEngine engine) {
        String user = login.attributes()
                .getOrDefault(
                        ApiLogin.RUN_AS_ATTRIBUTE, login.principal().account().user());
        return engine.operator()
                .filter(operator -> EngineAccess.isNodeUser(user))
                .map(operator -> login.withAccount(user, new LoginSecret.Password(operator.password())))
                .orElse(login);
    }

    private record Attempt(
            EventLoop loop,
            SessionLogin login,
            String database,
            Backend.Route route,
            @Nullable SslContext tls) {
        Attempt withTls() {
            return new Attempt(loop, login, database, route, EngineTls.client());
        }
    }

    private CompletionStage<Backend> connect(Attempt attempt, List<EngineRoute> routes) {
        EngineRoute engineRoute = routes.get(0);
        return BackendConnector.connect(
                        dialer,
                        attempt.loop(),
                        engineRoute.address(),
                        engineRoute.header(),
                        attempt.login().engineConfig(attempt.database()).withTls(attempt.tls()),
                        attempt.route())
                .exceptionallyCompose(failure ->
                        CompletableFuture.failedFuture(engineRoute.translateFailure(Failures.unwrap(failure))))
                .thenCompose(engineRoute::verifyAccount)
                .exceptionallyCompose(failure -> {
                    Throwable cause = Failures.unwrap(failure);
                    if (routes.size() == 1 || isTooManyConnections(cause)) {
                        return CompletableFuture.failedFuture(cause);
                    }
                    return connect(attempt, routes.subList(1, routes.size())).thenApply(backend -> {
                        fallbackRouteSinceNanos.put(attempt.login().principal().account(), System.nanoTime());
                        return backend;
                    });
                });
    }

    private static boolean isTooManyConnections(Throwable cause) {
        return cause instanceof SqlException refused && ProxyErrors.isTooManyConnections(refused.error());
    }

    private static boolean isAccessDenied(Throwable cause) {
        return cause instanceof SqlException refused && ProxyErrors.isAccessDenied(refused.error());
    }
}
