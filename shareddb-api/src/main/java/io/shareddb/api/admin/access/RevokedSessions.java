package io.shareddb.api.admin.access;

import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.metadata.LogoutRecords;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The browser sessions that were revoked before their cookies expire. They are also stored in the database, for nodes
 * that were unreachable or started later. Thread-safe.
 */
final class RevokedSessions {
    private static final Logger log = LoggerFactory.getLogger(RevokedSessions.class);
    private static final long REFRESH_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

    private final LogoutRecords records;
    private final Clock clock;
    private final Map<String, Long> expiryById = new ConcurrentHashMap<>();
    private final AtomicLong refreshedNanos = new AtomicLong(System.nanoTime());
    private volatile boolean loaded;

    RevokedSessions(LogoutRecords records, Clock clock) {
        this.records = records;
        this.clock = clock;
    }

    /** Revokes {@code session}, with immediate effect on this node. Does not block. */
    void add(BrowserSession session) {
        expiryById.put(session.id(), session.expiresMillis());
        records.add(session.id(), session.expiresMillis(), clock.millis());
    }

    /**
     * Returns whether {@code session} was revoked. The first call blocks to query the database, and so does one call
     * every ten seconds after that.
     */
    boolean contains(BrowserSession session) {
        long now = System.nanoTime();
        long last = refreshedNanos.get();
        if (!loaded || (now - last > REFRESH_INTERVAL_NANOS && refreshedNanos.compareAndSet(last, now))) {
            refresh();
        }
        return expiryById.containsKey(session.id());
    }

    private void refresh() {
        try {
            expiryById.putAll(records.readLocally());

            // Keep the old list: users need the web UI most while the database is unavailable.
        } catch (ProblemException e) {
            log.debug("cannot read the list of logouts: {}", e.getMessage());
        }
        loaded = true;
        expiryById.values().removeIf(expires -> expires < clock.millis());
    }
}
