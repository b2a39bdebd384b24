package io.shareddb.api.admin.access;

import io.shareddb.api.admin.Caller;
import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.Scope;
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
public final class Logins {
    private static final long FRESH_NANOS = Duration.ofMinutes(1).toNanos();
    private static final long USABLE_NANOS = Duration.ofHours(1).toNanos();
    private static final int MAX_KNOWN = 1000;

    /** Responses to wrong passwords are delayed, so this limit keeps failed logins from occupying all threads. */
    private static final int AT_A_TIME = 8;

    /** The maximum time that a request waits for another request's check of the same login. */
    private static final int SHARE_SECONDS = 2;

    private record Known(Scope scope, long version, long nanos) {}

    private final DatabaseAccounts accounts;
    private final LongSupplier nanos;
    private final Semaphore places = new Semaphore(AT_A_TIME);
    private final Map<String, CompletableFuture<Scope>> underWay = new ConcurrentHashMap<>();
    private final SecretKeySpec nameKey; // Cache keys are HMACs, so the cache keeps no password in memory.

    private final Map<String, Known> known = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Known> eldest) {
            return size() > MAX_KNOWN;
        }
    }; // Guarded by itself.

    /**
     * Creates an empty cache.
     *
     * @param nanos a monotonic clock such as {@link System#nanoTime}
     */
    public Logins(DatabaseAccounts accounts, LongSupplier nanos) {
        this.accounts = accounts;
        this.nanos = nanos;
        byte[] random = new byte[32];
        new SecureRandom().nextBytes(random);
        nameKey = new SecretKeySpec(random, "HmacSHA256");
    }

    /**
     * Verifies a login like {@link DatabaseAccounts#check}, using the cache if possible. Fails with status 429 if too
     * many other logins are being verified.
     *
     * @param otherwise the scope to use if the database is unavailable and the login is not cached; null to fail
     *     instead
     */
    public Scope check(Caller.Login login, InetAddress client, @Nullable Scope otherwise) {
        String name = name(login, client);
        Optional<Known> before = known(name, USABLE_NANOS);
        boolean outdated = before.isPresent() && before.get().version() != accounts.version();
        String key = name + " " + accounts.version();
        if (before.isPresent()
                && !outdated
                && (nanos.getAsLong() - before.get().nanos() < FRESH_NANOS || underWay.containsKey(key))) {
            return before.get().scope();
        }
        try {
            return checkOnce(key, login, client);
        } catch (ProblemException e) {
            if (e.problem().status() == 401) {
                synchronized (known) {
                    known.remove(name);
                }
                throw e;
            }
            Scope last = before.map(Known::scope).orElse(otherwise);
            // Any client can provoke a 429, so it must not enable the fallback.
            boolean provoked = before.isEmpty() && e.problem().status() == 429;
            if (last == null || outdated || provoked) {
                throw e;
            }
            return last;
        }
    }

    /** Shares one check among concurrent requests with the same login, such as the requests of one web page. */
    private Scope checkOnce(String key, Caller.Login login, InetAddress client) {
        CompletableFuture<Scope> own = new CompletableFuture<>();
        CompletableFuture<Scope> first = underWay.putIfAbsent(key, own);
        if (first != null) {
            return shared(first).orElseGet(() -> checkNow(login, client));
        }
        try {
            Scope scope = checkNow(login, client);
            own.complete(scope);
            return scope;
        } finally {
            underWay.remove(key);
            own.completeExceptionally(new IllegalStateException("the login check failed"));
        }
    }

    private static Optional<Scope> shared(CompletableFuture<Scope> check) {
        return check.handle((scope, failure) -> Optional.ofNullable(scope))
                .completeOnTimeout(Optional.empty(), SHARE_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    /** Verifies a login at the database, bypassing the cache, and caches the result. */
    public Scope checkNow(Caller.Login login, InetAddress client) {
        if (!places.tryAcquire()) {
            throw new ProblemException(new Problem(
                    429,
                    "too-many-logins",
                    "Too many concurrent logins",
                    AT_A_TIME + " other logins are being verified",
                    "try again in a few seconds"));
        }
        try {
            // Read the version first, so that a concurrent change invalidates the result.
            long version = accounts.version();
            Scope scope = accounts.check(login, client);
            synchronized (known) {
                known.put(name(login, client), new Known(scope, version, nanos.getAsLong()));
            }
            return scope;
        } finally {
            places.release();
        }
    }

    private Optional<Known> known(String name, long maxNanos) {
        synchronized (known) {
            return Optional.ofNullable(known.get(name)).filter(entry -> nanos.getAsLong() - entry.nanos() < maxNanos);
        }
    }

    private String name(Caller.Login login, InetAddress client) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(nameKey);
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
