package io.shareddb.api.admin.access;

import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.metadata.ClusterTables;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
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

    private final ClusterTables tables;
    private final Clock clock;
    private final Map<String, Long> expiryById = new ConcurrentHashMap<>();
    private final AtomicLong refreshedNanos = new AtomicLong(System.nanoTime());
    private volatile boolean loaded;

    Logouts(ClusterTables tables, Clock clock) {
        this.tables = tables;
        this.clock = clock;
    }

    /** Counts on this node at once. Does not block. */
    void add(BrowserSession session) {
        expiryById.put(session.id(), session.expiresMillis());
        tables.note(connection -> {
            ClusterTables.update(connection, "DELETE FROM shareddb.logouts WHERE expires_millis < ?", clock.millis());
            return ClusterTables.update(
                    connection,
                    "INSERT IGNORE INTO shareddb.logouts (id, expires_millis) VALUES (?, ?)",
                    session.id(),
                    session.expiresMillis());
        });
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
            expiryById.putAll(tables.readLocally(Map.of(), Logouts::all));

        } catch (ProblemException e) { // the pages are needed most while the database is in trouble
            log.debug("cannot read the list of logouts: {}", e.getMessage());
        }
        loaded = true;
        expiryById.values().removeIf(expires -> expires < clock.millis());
    }

    private static Map<String, Long> all(Connection connection) throws SQLException {
        Map<String, Long> all = new HashMap<>();
        try (PreparedStatement query = connection.prepareStatement("SELECT id, expires_millis FROM shareddb.logouts");
                ResultSet rows = query.executeQuery()) {
            while (rows.next()) {
                all.put(rows.getString(1), rows.getLong(2));
            }
        }
        return all;
    }
}
