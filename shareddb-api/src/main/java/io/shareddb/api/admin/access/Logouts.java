package io.shareddb.api.admin.access;

import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.metadata.LogoutRecords;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Browser sessions that were ended before their cookies expire. They are in the database too, for nodes that were away
 * or have started since. Thread-safe.
 */
final class Logouts {
    private static final Logger log = LoggerFactory.getLogger(Logouts.class);
    private static final long REFRESH_NANOS = Duration.ofSeconds(10).toNanos();

    private final LogoutRecords records;
    private final Clock clock;
    private final Map<String, Long> expiryById = new ConcurrentHashMap<>();
    private final AtomicLong refreshedNanos = new AtomicLong(System.nanoTime());
    private volatile boolean loaded;

    Logouts(LogoutRecords records, Clock clock) {
        this.records = records;
        this.clock = clock;
    }

    /** Counts on this node at once. Does not block. */
    void add(BrowserSession session) {
        expiryById.put(session.id(), session.expiresMillis());
        records.add(session.id(), session.expiresMillis(), clock.millis());
    }

    /** Blocks while it asks the database: at the first call, and then one caller every ten seconds. */
    boolean contains(BrowserSession session) {
        long now = System.nanoTime();
        long last = refreshedNanos.get();
        if (!loaded || (now - last > REFRESH_NANOS && refreshedNanos.compareAndSet(last, now))) {
            refresh();
        }
        return expiryById.containsKey(session.id());
    }

    private void refresh() {
        try {
            expiryById.putAll(records.readLocally());

        } catch (ProblemException e) { // the pages are needed most while the database is in trouble
            log.debug("cannot read the list of logouts: {}", e.getMessage());
        }
        loaded = true;
        expiryById.values().removeIf(expires -> expires < clock.millis());
    }
}
