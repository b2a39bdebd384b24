package io.shareddb.api.admin.access;

import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.DatabaseAccounts;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Caches successful logins of database accounts, so that not every request needs a login at the database. A change of
 * accounts invalidates the cache immediately. While the database is unavailable, results that were cached since the
 * last change remain valid. Thread-safe.
 */
public final class LoginCache {
    private static final long CACHE_TTL_NANOS = Duration.ofMinutes(1).toNanos();
    private static final long MAX_STALE_NANOS = Duration.ofHours(1).toNanos();
    private static final int MAX_CACHE_SIZE = 1000;

    /** Responses to wrong passwords are delayed, so this limit keeps failed logins from occupying all threads. */
    private static final int MAX_CONCURRENT_CHECKS = 8;

    /** The maximum time that a request waits for another request's check of the same login. */
    private static final int SHARED_CHECK_TIMEOUT_SECONDS = 2;

    private record CachedLogin(Scope scope, long version, long verifiedNanos) {}

    private final DatabaseAccounts accounts;
    private final LongSupplier nanoClock;
    private final Semaphore permits = new Semaphore(MAX_CONCURRENT_CHECKS);
    private final Map<String, CompletableFuture<Scope>> inFlight = new ConcurrentHashMap<>();
    private final SecretKeySpec hmacKey; // Cache keys are HMACs, so the cache keeps no password in memory.

    private final Map<String, CachedLogin> entries = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, CachedLogin> eldest) {
            return size() > MAX_CACHE_SIZE;
        }
    }; // Guarded by itself.

    /**
     * Creates an empty cache.
     *
     * @param nanoClock a monotonic clock such as {@link System#nanoTime}
     */
    public LoginCache(DatabaseAccounts accounts, LongSupplier nanoClock) {
        this.accounts = accounts;
        this.nanoClock = nanoClock;
        byte[] random = new byte[32];
        new SecureRandom().nextBytes(random);
        hmacKey = new SecretKeySpec(random, "HmacSHA256");
    }

    /**
     * Verifies a login like {@link DatabaseAccounts#authenticate}, using the cache if possible. Fails with status 429
     * if too many other logins are being verified.
     *
     * @param fallback the scope to use if the database is unavailable and the login is not cached; null to fail instead
     */
    public Scope authenticate(Caller.Login login, InetAddress client, @Nullable Scope fallback) {
        String cacheKey = cacheKey(login, client);
        Optional<CachedLogin> cached = findCached(cacheKey, MAX_STALE_NANOS);
        boolean outdated = cached.isPresent() && cached.get().version() != accounts.version();
        String inFlightKey = cacheKey + " " + accounts.version();
        if (cached.isPresent()
                && !outdated
                && (nanoClock.getAsLong() - cached.get().verifiedNanos() < CACHE_TTL_NANOS
                        || inFlight.containsKey(inFlightKey))) {
            return cached.get().scope();
        }
        try {
            return authenticateShared(inFlightKey, login, client);
        } catch (ProblemException e) {
            if (e.problem().status() == 401) {
                synchronized (entries) {
                    entries.remove(cacheKey);
                }
                throw e;
            }
            Scope fallbackScope = cached.map(CachedLogin::scope).orElse(fallback);
            // Any client can provoke a 429, so it must not enable the fallback.
            boolean throttled = cached.isEmpty() && e.problem().status() == 429;
            if (fallbackScope == null || outdated || throttled) {
                throw e;
            }
            return fallbackScope;
        }
    }

    /** Shares one check among concurrent requests with the same login, such as the requests of one web page. */
    private Scope authenticateShared(String inFlightKey, Caller.Login login, InetAddress client) {
        CompletableFuture<Scope> result = new CompletableFuture<>();
        CompletableFuture<Scope> pending = inFlight.putIfAbsent(inFlightKey, result);
        if (pending != null) {
            return awaitResult(pending).orElseGet(() -> authenticateUncached(login, client));
        }
        try {
            Scope scope = authenticateUncached(login, client);
            result.complete(scope);
            return scope;
        } finally {
            inFlight.remove(inFlightKey);
            result.completeExceptionally(new IllegalStateException("the login check failed"));
        }
    }

    private static Optional<Scope> awaitResult(CompletableFuture<Scope> check) {
        return check.handle((scope, failure) -> Optional.ofNullable(scope))
                .completeOnTimeout(Optional.empty(), SHARED_CHECK_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    /** Verifies a login at the database, bypassing the cache, and caches the result. */
    public Scope authenticateUncached(Caller.Login login, InetAddress client) {
        if (!permits.tryAcquire()) {
            throw new ProblemException(new Problem(
                    429,
                    "too-many-logins",
                    "Too many concurrent logins",
                    MAX_CONCURRENT_CHECKS + " other logins are being verified",
                    "try again in a few seconds"));
        }
        try {
            // Read the version first, so that a concurrent change invalidates the result.
            long version = accounts.version();
            Scope scope = accounts.authenticate(login, client);
            synchronized (entries) {
                entries.put(cacheKey(login, client), new CachedLogin(scope, version, nanoClock.getAsLong()));
            }
            return scope;
        } finally {
            permits.release();
        }
    }

    private Optional<CachedLogin> findCached(String cacheKey, long maxAgeNanos) {
        synchronized (entries) {
            return Optional.ofNullable(entries.get(cacheKey))
                    .filter(entry -> nanoClock.getAsLong() - entry.verifiedNanos() < maxAgeNanos);
        }
    }

    private String cacheKey(Caller.Login login, InetAddress client) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(hmacKey);
            for (String part : new String[] {login.user(), login.password(), client.getHostAddress()}) {
                byte[] bytes = part.getBytes(StandardCharsets.UTF_8);
                mac.update(new byte[] {(byte) (bytes.length >> 8), (byte) bytes.length});
                mac.update(bytes);
            }
            return HexFormat.of().formatHex(mac.doFinal());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HmacSHA256 is part of every JDK", e);
        }
    }
}
