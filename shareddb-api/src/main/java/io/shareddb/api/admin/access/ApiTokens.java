package io.shareddb.api.admin.access;

import io.shareddb.engine.admin.Freshness;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.shareddb.engine.metadata.MetadataStore.TokenRecords;
import io.shareddb.engine.metadata.MetadataStore.TokenRecords.Token;
import io.shareddb.log.io.Sha256;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Creates, verifies and revokes API tokens. The database stores only their hashes, which is sufficient because tokens
 * are long and random. Thread-safe.
 *
 * <p>Token format:
 *
 * <pre>
 * sdb_RANDOM
 * </pre>
 */
public final class ApiTokens {
    static final String PREFIX = "sdb_";
    private static final int RANDOM_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** A revoked token remains valid for at most this long. A failed check never falls back to an older entry. */
    private static final long CACHE_TTL_MILLIS = Duration.ofSeconds(5).toMillis();

    private static final long RECORD_USE_INTERVAL_MILLIS =
            Duration.ofMinutes(10).toMillis();
    private static final int MAX_CACHE_SIZE = 1000;

    private final TokenRecords records;
    private final Clock clock;
    private final Map<String, CachedToken> cache = new ConcurrentHashMap<>(); // The key is the token's hash.

    private record CachedToken(Token row, long loadedMillis) {}

    /** A newly created token. Its secret value cannot be retrieved again later. */
    public record Created(ApiToken about, String token) {}

    public ApiTokens(TokenRecords records, Clock clock) {
        this.records = records;
        this.clock = clock;
    }

    public List<ApiToken> list() {
        return records.list().stream().map(ApiTokens::describe).toList();
    }

    /**
     * Returns the metadata of the token that a client presented, or empty if the token is unknown or has expired.
     *
     * @throws ProblemException if the token cannot be checked now
     */
    public Optional<ApiToken> find(String text, Freshness freshness) {
        if (!text.startsWith(PREFIX)) {
            return Optional.empty();
        }
        String hash = Sha256.hex(text);
        long now = clock.millis();
        return Optional.ofNullable(cache.get(hash))
                .filter(cached -> cached.loadedMillis() <= now && now - cached.loadedMillis() < CACHE_TTL_MILLIS)
                .map(CachedToken::row)
                .or(() -> load(hash, freshness, now))
                .filter(row -> row.expiresMillis() == 0 || row.expiresMillis() > now)
                .map(ApiTokens::describe);
    }

    private Optional<Token> load(String hash, Freshness freshness, long now) {
        Optional<Token> found = records.find(hash, freshness);
        if (found.isPresent() && freshness == Freshness.CONFIRMED) {
            if (cache.size() >= MAX_CACHE_SIZE) {
                cache.clear();
            }
            cache.put(hash, new CachedToken(found.get(), now));
            if (now - found.get().usedMillis() > RECORD_USE_INTERVAL_MILLIS) {
                records.recordUse(hash, now);
            }
        }
        return found;
    }

    /**
     * Creates and stores a token.
     *
     * @param lifetime the token's lifetime; null if it is valid until it is revoked
     */
    public Created add(String name, Scope scope, @Nullable Duration lifetime, String createdBy) {
        byte[] random = new byte[RANDOM_BYTES];
        RANDOM.nextBytes(random);
        String text = PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
        String hash = Sha256.hex(text);
        String id = "t-" + hash.substring(0, 8);
        long now = clock.millis();
        long expires = lifetime == null ? 0 : now + lifetime.toMillis();
        Token token = new Token(id, name, scope.label(), createdBy, now, expires, 0);
        records.add(hash, token);
        return new Created(describe(token), text);
    }

    public void revoke(String id) {
        boolean deleted = records.delete(id);
        cache.clear();
        if (!deleted) {
            throw noSuchToken(id);
        }
    }

    /**
     * Returns the metadata of the token with the given id.
     *
     * @throws ProblemException with status 404 if the token does not exist
     */
    public ApiToken require(String id) {
        return list().stream()
                .filter(token -> token.id().equals(id))
                .findFirst()
                .orElseThrow(() -> noSuchToken(id));
    }

    private static ProblemException noSuchToken(String id) {
        return new ProblemException(new Problem(
                404,
                "no-such-token",
                "API token " + id + " does not exist",
                "the API token may already have been revoked"));
    }

    private static ApiToken describe(Token token) {
        return new ApiToken(
                token.id(),
                token.name(),
                token.scope(),
                token.createdBy(),
                String.valueOf(ApiToken.formatTime(token.createdMillis())),
                ApiToken.formatTime(token.expiresMillis()),
                ApiToken.formatTime(token.usedMillis()));
    }

    /**
     * The metadata of an API token, without its secret value.
     *
     * @param scope {@code secrets}, {@code read}, {@code write}, {@code operate} or {@code admin}
     * @param expiresAt the expiry time; null if the token never expires
     * @param usedAt the time of the last use, accurate to several minutes; null if the token was never used
     */
    public record ApiToken(
            String id,
            String name,
            String scope,
            String createdBy,
            String createdAt,
            @Nullable String expiresAt,
            @Nullable String usedAt) {
        static @Nullable String formatTime(long millis) {
            return millis == 0 ? null : Instant.ofEpochMilli(millis).toString();
        }

        public Scope grantedScope() {
            return Scope.valueOf(scope.toUpperCase(Locale.ROOT));
        }
    }
}
