package io.shareddb.api.admin.access;

import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.DatabaseAccounts;
import io.shareddb.engine.admin.Freshness;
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
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Caches confirmed logins of database accounts for five seconds, so that not every request needs a login at the
 * database. A change of accounts invalidates the cache immediately. A failed check never falls back to an older result,
 * because a client can provoke failures. Thread-safe.
 */
public final class LoginCache {
    private static final long CACHE_TTL_NANOS = Duration.ofSeconds(5).toNanos();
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
     */
    public Scope authenticate(Caller.Login login, InetAddress client, Freshness freshness) {
        String cacheKey = cacheKey(login, client);
        long version = accounts.version();
        synchronized (entries) {
            CachedLogin cached = entries.get(cacheKey);
            if (cached != null
                    && cached.version() == version
                    && nanoClock.getAsLong() - cached.verifiedNanos() < CACHE_TTL_NANOS) {
                return cached.scope();
            }
        }
        return authenticateShared(
                cacheKey + " " + version + " " + freshness, () -> authenticateUncached(login, client, freshness));
    }

    /** Shares one check among concurrent requests with the same login, such as the requests of one web page. */
    private Scope authenticateShared(String inFlightKey, Supplier<Scope> check) {
        CompletableFuture<Scope> result = new CompletableFuture<>();
        CompletableFuture<Scope> pending = inFlight.putIfAbsent(inFlightKey, result);
        if (pending != null) {
            return awaitResult(pending).orElseGet(check);
        }
        try {
            Scope scope = check.get();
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

    /** Verifies a login at the database, bypassing the cache, and caches a confirmed result. */
    public Scope authenticateUncached(Caller.Login login, InetAddress client, Freshness freshness) {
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
            long startNanos = nanoClock.getAsLong();
            Scope scope = accounts.authenticate(login, client, freshness);
            if (freshness == Freshness.CONFIRMED) {
                synchronized (entries) {
                    entries.put(cacheKey(login, client), new CachedLogin(scope, version, startNanos));
                }
            }
            return scope;
        } finally {
            permits.release();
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
