package io.shareddb.api.admin.access;

import io.shareddb.engine.admin.Scope;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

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
