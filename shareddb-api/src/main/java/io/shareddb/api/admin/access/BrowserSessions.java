package io.shareddb.api.admin.access;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Scope;
import io.shareddb.engine.metadata.LogoutRecords;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;

/**
 * Creates and validates browser sessions. Nodes do not store sessions: the entire state is in a cookie that only nodes
 * can decrypt or create. A login is therefore valid on any node that a load balancer picks, and survives restarts.
 * Thread-safe.
 */
public final class BrowserSessions {
    public static final Duration LIFETIME = Duration.ofHours(12);
    private static final String ASSOCIATED_DATA = "browser session";
    private static final SecureRandom RANDOM = new SecureRandom();

    private final AeadCipher cipher;
    private final Clock clock;
    private final RevokedSessions revokedSessions;

    public BrowserSessions(AeadCipher cipher, LogoutRecords records, Clock clock) {
        this.revokedSessions = new RevokedSessions(records, clock);
        this.cipher = cipher;
        this.clock = clock;
    }

    public BrowserSession create(Caller.Login login, Scope scope) {
        long expires = clock.millis() + LIFETIME.toMillis();
        return new BrowserSession(randomToken(), randomToken(), login.user(), login.password(), scope, expires);
    }

    private static String randomToken() {
        byte[] bytes = new byte[18];
        RANDOM.nextBytes(bytes);
        return Base64.getUrlEncoder().encodeToString(bytes);
    }

    public String toCookie(BrowserSession session) {
        try {
            return Base64.getUrlEncoder()
                    .withoutPadding()
                    .encodeToString(cipher.encrypt(ClusterJson.mapper().writeValueAsBytes(session), ASSOCIATED_DATA));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize the login as JSON", e);
        }
    }

    /**
     * Returns the session in {@code cookie}, or empty if the session is not from this cluster, has expired or was
     * revoked. May block.
     */
    public Optional<BrowserSession> fromCookie(String cookie) {
        try {
            Optional<byte[]> content = cipher.decrypt(Base64.getUrlDecoder().decode(cookie), ASSOCIATED_DATA);
            if (content.isEmpty()) {
                return Optional.empty();
            }
            BrowserSession session = ClusterJson.mapper().readValue(content.get(), BrowserSession.class);
            return Optional.of(session)
                    .filter(candidate ->
                            candidate.expiresMillis() > clock.millis() && !revokedSessions.contains(candidate));
        } catch (IllegalArgumentException | IOException e) {
            return Optional.empty(); // The cookie is malformed or was written by another version.
        }
    }

    /** Revokes {@code session}. This node rejects it immediately. */
    public void revoke(BrowserSession session) {
        revokedSessions.add(session);
    }
}
