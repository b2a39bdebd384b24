package io.shareddb.api.admin.access;

import io.shareddb.api.admin.Scope;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What is known of a token; not the token itself.
 *
 * @param scope {@code secrets}, {@code read}, {@code write}, {@code operate} or {@code admin}
 * @param expiresAt null: never
 * @param usedAt to some minutes; null: not yet
 */
public record ApiToken(
        String id,
        String name,
        String scope,
        String createdBy,
        String createdAt,
        @Nullable String expiresAt,
        @Nullable String usedAt) {
    static @Nullable String time(long millis) {
        return millis == 0 ? null : Instant.ofEpochMilli(millis).toString();
    }

    public Scope granted() {
        return Scope.valueOf(scope.toUpperCase(Locale.ROOT));
    }
}
