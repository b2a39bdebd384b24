package io.shareddb.api.admin.access;

import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.Scope;
import io.shareddb.api.admin.metadata.ClusterTables;
import io.shareddb.protocol.auth.Digests;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tokens for programs. The database has their hashes alone, which suffices: tokens are random and long. Thread-safe.
 *
 * <pre>sdb_RANDOM</pre>
 */
public final class ApiTokens {
    static final String PREFIX = "sdb_";
    private static final int RANDOM_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** A token that was revoked may be used for this long at most, while the database answers. */
    private static final long FRESH_MILLIS = Duration.ofSeconds(5).toMillis();

    private static final long USABLE_MILLIS = Duration.ofHours(1).toMillis();
    private static final long NOTE_USE_MILLIS = Duration.ofMinutes(10).toMillis();
    private static final long STUCK_MILLIS = 500;
    private static final int MAX_KNOWN = 1000;

    private final ClusterTables tables;
    private final Clock clock;
    private final Map<String, Known> known = new ConcurrentHashMap<>(); // by hash
    private final Map<String, Long> refreshing = new ConcurrentHashMap<>(); // since when, by hash

    private record Row(ApiToken token, long expiresMillis, long usedMillis) {}

    private record Known(Row row, long sinceMillis) {}

    /** A new token, which nobody can show again. */
    public record Created(ApiToken about, String token) {}

    public ApiTokens(ClusterTables tables, Clock clock) {
        this.tables = tables;
        this.clock = clock;
    }

    public List<ApiToken> list() {
        return tables.read(List.<Row>of(), connection -> rows(connection, "ORDER BY created_millis DESC", "")).stream()
                .map(Row::token)
                .toList();
    }

    /** The token that somebody shows, if it is one and has not expired. */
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
                .map(Row::token);
    }

    /** While the database keeps one request waiting, the others go on with what is known. */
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
        List<Row> found;
        try {
            found = tables.read(List.of(), connection -> rows(connection, "WHERE hash = ?", hash));
        } catch (ProblemException e) { // what was true a while ago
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
        Known next = new Known(found.get(0), now);
        known.put(hash, next);
        if (now - next.row().usedMillis() > NOTE_USE_MILLIS) {
            noteUse(hash, now);
        }
        return next;
    }

    private void noteUse(String hash, long now) {
        tables.note(connection -> ClusterTables.update(
                connection, "UPDATE shareddb.tokens SET used_millis = " + now + " WHERE hash = ?", hash));
    }

    /** @param life null: until it is revoked */
    public Created add(String name, Scope scope, @Nullable Duration life, String by) {
        byte[] random = new byte[RANDOM_BYTES];
        RANDOM.nextBytes(random);
        String text = PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
        String hash = hash(text);
        String id = "t-" + hash.substring(0, 8);
        long now = clock.millis();
        long expires = life == null ? 0 : now + life.toMillis();
        String granted = scope.label();
        tables.write(connection -> {
            try (PreparedStatement insert = connection.prepareStatement(
                    "INSERT INTO shareddb.tokens"
                            + " (id, name, scope, hash, created_by, created_millis, expires_millis) VALUES (?, ?, ?, ?, ?, ?, ?)")) {
                insert.setString(1, id);
                insert.setString(2, name);
                insert.setString(3, granted);
                insert.setString(4, hash);
                insert.setString(5, by);
                insert.setLong(6, now);
                if (expires == 0) {
                    insert.setNull(7, Types.BIGINT);
                } else {
                    insert.setLong(7, expires);
                }
                return insert.executeUpdate();
            }
        });
        return new Created(
                new ApiToken(id, name, granted, by, String.valueOf(ApiToken.time(now)), ApiToken.time(expires), null),
                text);
    }

    public void revoke(String id) {
        int count = tables.write(
                connection -> ClusterTables.update(connection, "DELETE FROM shareddb.tokens WHERE id = ?", id));
        known.clear();
        if (count == 0) {
            throw missing(id);
        }
    }

    /** Ends the request if there is no token {@code id}. */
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

    private static List<Row> rows(Connection connection, String condition, String parameter) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement("SELECT id, name, scope, created_by, created_millis,"
                + " expires_millis, used_millis FROM shareddb.tokens " + condition)) {
            if (!parameter.isEmpty()) {
                query.setString(1, parameter);
            }
            List<Row> rows = new ArrayList<>();
            try (ResultSet found = query.executeQuery()) {
                while (found.next()) {
                    long expires = found.getLong(6); // 0 for NULL
                    long used = found.getLong(7);
                    ApiToken token = new ApiToken(
                            found.getString(1),
                            found.getString(2),
                            found.getString(3),
                            found.getString(4),
                            String.valueOf(ApiToken.time(found.getLong(5))),
                            ApiToken.time(expires),
                            ApiToken.time(used));
                    rows.add(new Row(token, expires, used));
                }
            }
            return rows;
        }
    }

    private static String hash(String token) {
        return Digests.sha256Hex(token);
    }
}
