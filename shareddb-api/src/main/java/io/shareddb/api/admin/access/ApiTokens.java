package io.shareddb.api.admin.access;

import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.Scope;
import io.shareddb.api.admin.metadata.TokenRecords;
import io.shareddb.api.admin.metadata.TokenRecords.Token;
import io.shareddb.protocol.auth.Digests;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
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

    /** While the database is available, a revoked token remains valid for at most this long. */
    private static final long FRESH_MILLIS = Duration.ofSeconds(5).toMillis();

    private static final long USABLE_MILLIS = Duration.ofHours(1).toMillis();
    private static final long NOTE_USE_MILLIS = Duration.ofMinutes(10).toMillis();
    private static final long STUCK_MILLIS = 500;
    private static final int MAX_KNOWN = 1000;

    private final TokenRecords records;
    private final Clock clock;
    private final Map<String, Known> known = new ConcurrentHashMap<>(); // The key is the token's hash.
    // Maps a token's hash to the start time of its refresh.
    private final Map<String, Long> refreshing = new ConcurrentHashMap<>();

    private record Known(Token row, long sinceMillis) {}

    /** A newly created token. Its secret value cannot be retrieved again later. */
    public record Created(ApiToken about, String token) {}

    public ApiTokens(TokenRecords records, Clock clock) {
        this.records = records;
        this.clock = clock;
    }

    public List<ApiToken> list() {
        return records.list().stream().map(ApiTokens::describe).toList();
    }

    /** Returns the metadata of the token that a client presented, or empty if the token is unknown or has expired. */
    public Optional<ApiToken> find(String text) {
        if (!text.startsWith(PREFIX)) {
            return Optional.empty();
        }
        String hash = hash(text);
        long now = clock.millis();
        Known before = known.get(hash);
        if (before == null) {
            before = ask(hash, null, now);
        } else if (now - before.sinceMillis() > FRESH_MILLIS) {
            before = refresh(hash, before, now);
        }
        return Optional.ofNullable(before)
                .map(Known::row)
                .filter(row -> row.expiresMillis() == 0 || row.expiresMillis() > now)
                .map(ApiTokens::describe);
    }

    /** Reloads a cached token. While one request is stalled on the database, other requests use the cached entry. */
    private @Nullable Known refresh(String hash, Known before, long now) {
        Long began = refreshing.putIfAbsent(hash, now);
        if (began != null && now - began > STUCK_MILLIS && now - before.sinceMillis() < USABLE_MILLIS) {
            return before;
        }
        try {
            return ask(hash, before, now);
        } finally {
            refreshing.remove(hash, now);
        }
    }

    private @Nullable Known ask(String hash, @Nullable Known before, long now) {
        Optional<Token> found;
        try {
            found = records.find(hash);
        } catch (ProblemException e) { // Fall back to the cached entry if it is recent enough.
            if (before != null && now - before.sinceMillis() < USABLE_MILLIS) {
                return before;
            }
            throw e;
        }
        if (found.isEmpty()) {
            known.remove(hash);
            return null;
        }
        if (known.size() >= MAX_KNOWN) {
            known.clear();
        }
        Known next = new Known(found.get(), now);
        known.put(hash, next);
        if (now - next.row().usedMillis() > NOTE_USE_MILLIS) {
            records.recordUse(hash, now);
        }
        return next;
    }

    /**
     * Creates and stores a token.
     *
     * @param life the token's lifetime; null if it is valid until it is revoked
     */
    public Created add(String name, Scope scope, @Nullable Duration life, String by) {
        byte[] random = new byte[RANDOM_BYTES];
        RANDOM.nextBytes(random);
        String text = PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
        String hash = hash(text);
        String id = "t-" + hash.substring(0, 8);
        long now = clock.millis();
        long expires = life == null ? 0 : now + life.toMillis();
        Token token = new Token(id, name, scope.label(), by, now, expires, 0);
        records.add(hash, token);
        return new Created(describe(token), text);
    }

    public void revoke(String id) {
        boolean deleted = records.delete(id);
        known.clear();
        if (!deleted) {
            throw missing(id);
        }
    }

    /**
     * Returns the token with the given id.
     *
     * @throws ProblemException with status 404 if the token does not exist
     */
    public ApiToken require(String id) {
        return list().stream()
                .filter(token -> token.id().equals(id))
                .findFirst()
                .orElseThrow(() -> missing(id));
    }

    private static ProblemException missing(String id) {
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
                String.valueOf(ApiToken.time(token.createdMillis())),
                ApiToken.time(token.expiresMillis()),
                ApiToken.time(token.usedMillis()));
    }

    private static String hash(String token) {
        return Digests.sha256Hex(token);
    }
}
