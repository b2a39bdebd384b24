package io.shareddb.api.admin.access;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.shareddb.api.admin.Caller;
import io.shareddb.api.admin.Scope;
import io.shareddb.api.admin.metadata.LogoutRecords;
import io.shareddb.cluster.member.ClusterJson;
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
    public static final Duration LIFE = Duration.ofHours(12);
    private static final String ABOUT = "browser session";
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Sealer sealer;
    private final Clock clock;
    private final Logouts logouts;

    public BrowserSessions(Sealer sealer, LogoutRecords records, Clock clock) {
        this.logouts = new Logouts(records, clock);
        this.sealer = sealer;
        this.clock = clock;
    }

    public BrowserSession begin(Caller.Login login, Scope scope) {
        long expires = clock.millis() + LIFE.toMillis();
        return new BrowserSession(random(), random(), login.user(), login.password(), scope, expires);
    }

    private static String random() {
        byte[] bytes = new byte[18];
        RANDOM.nextBytes(bytes);
        return Base64.getUrlEncoder().encodeToString(bytes);
    }

    public String cookie(BrowserSession session) {
        try {
            return Base64.getUrlEncoder()
                    .withoutPadding()
                    .encodeToString(sealer.seal(ClusterJson.mapper().writeValueAsBytes(session), ABOUT));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize the login as JSON", e);
        }
    }

    /**
     * Returns the session in {@code cookie}, or empty if the session is not from this cluster, has expired or was
     * revoked. May block.
     */
    public Optional<BrowserSession> open(String cookie) {
        try {
            Optional<byte[]> content = sealer.open(Base64.getUrlDecoder().decode(cookie), ABOUT);
            if (content.isEmpty()) {
                return Optional.empty();
            }
            BrowserSession session = ClusterJson.mapper().readValue(content.get(), BrowserSession.class);
            return Optional.of(session)
                    .filter(open -> open.expiresMillis() > clock.millis() && !logouts.contains(open));
        } catch (IllegalArgumentException | IOException e) {
            return Optional.empty(); // The cookie is malformed or was written by another version.
        }
    }

    /** Revokes {@code session}. This node rejects it immediately. */
    public void end(BrowserSession session) {
        logouts.add(session);
    }
}
