package io.shareddb.engine.mysql.admin;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.catalog.Catalog.Program;
import io.shareddb.engine.mysql.catalog.ShowCreateReader;
import io.shareddb.engine.mysql.catalog.ShowCreateReader.Definition;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.log.io.Sha256;
import io.shareddb.protocol.capability.CharacterSet;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps disabled events disabled across leader changes. On a follower, the applier marks every event as disabled,
 * regardless of its declared state. The leader therefore records which events do not run, and the next leader enables
 * all other events. Thread-safe.
 *
 * <p>The rows are stored in the table of {@link GlobalVariables}, which is replicated and included in snapshots. Their
 * change number is 0, so no engine treats them as variables.
 */
public final class EventStates {
    private static final Logger log = LoggerFactory.getLogger(EventStates.class);

    private static final String PREFIX = "EVENT ";
    private static final String ENABLED = "ENABLED";
    private static final String DISABLED = "DISABLED";

    /**
     * Records the changed event states and returns when a quorum has them. Does nothing unless the event scheduler runs
     * on this engine.
     */
    synchronized void record(AdminSession session) {
        if (!session.value("SELECT @@GLOBAL.event_scheduler").equals("ON")) {
            return; // The states are still those that the applier set.
        }
        Map<String, String> stale = recordedStates(session);
        currentStates(session).forEach((key, status) -> {
            if (!status.equals(stale.remove(key))) {
                session.execute("REPLACE INTO " + GlobalVariables.TABLE + " (name, value, changed) VALUES ("
                        + Quoting.string(key) + ", " + Quoting.string(status) + ", 0)");
            }
        });
        for (String key : stale.keySet()) {
            session.execute("DELETE FROM " + GlobalVariables.TABLE + " WHERE name = " + Quoting.string(key));
        }
    }

    /** Restores the states that the events had on the previous leader. */
    public static void restore(EngineAccess engine, AdminSession session) {
        restore(engine, session, () -> recordedStates(session));
    }

    /** Returns the rows that a leader would record for the current event states. */
    public static Map<String, String> currentStates(AdminSession session) {
        Map<String, String> states = new HashMap<>();
        for (Program event : Catalog.of(session).events()) {
            if (!event.status().equals(ENABLED)) {
                states.put(key(event), event.status());
            }
        }
        return states;
    }

    /**
     * Restores the states of the events that an applier has disabled. The states come from {@code rows}, which is
     * called only if needed.
     */
    public static void restore(EngineAccess engine, AdminSession session, Supplier<Map<String, String>> rows) {
        List<Program> events = disabledByApplier(session);
        Map<String, String> recorded = events.isEmpty() ? Map.of() : rows.get();
        for (Program event : events) {
            String status = recorded.get(key(event));
            try {
                if (status == null || status.equals(DISABLED)) {
                    alter(engine, session, event, status == null ? "ENABLE" : "DISABLE");
                }
            } catch (EngineException e) { // A single event must not block writes to the cluster.
                log.warn("cannot restore the state of the event {}: {}", event.quoted(), e.getMessage());
            }
        }
    }

    /**
     * Changes only the state of an event, and only on this engine. {@code ALTER EVENT} gives the event the user, the
     * character set and the collation of its session, so the statement repeats the original ones.
     */
    public static void alter(EngineAccess engine, AdminSession session, Program event, String state) {
        Definition original = ShowCreateReader.definition(session, event.kind(), event.quoted());
        session.execute("COMMIT"); // Releases the lock on the event if autocommit is off.
        String name = Quoting.identifier(event.name());
        String sql = "ALTER DEFINER=" + Quoting.account(event.definer()) + " EVENT " + name + " " + state;
        Optional<byte[]> encoded = CharacterSet.named(original.charset()).encode(sql);
        byte[] bytes = encoded.orElse(sql.getBytes(StandardCharsets.UTF_8));
        try (BulkConnection connection = BulkConnection.open(engine)) {
            connection.execute("USE " + Quoting.identifier(event.database()));
            connection.execute("SET sql_log_bin=0, lock_wait_timeout=5, collation_connection=" + original.collation()
                    + ", character_set_client=" + (encoded.isPresent() ? original.charset() : "utf8mb4"));
            connection.execute(new ByteArrayInputStream(bytes), bytes.length, sql);
        } catch (IOException e) {
            throw new EngineException("cannot alter the event " + event.quoted() + ": " + e.getMessage(), e);
        }
    }

    /**
     * Returns the quoted names of the events that run on the leader but that the applier has disabled on this engine.
     */
    public static Set<String> enabledOnLeader(AdminSession session) {
        Map<String, String> recorded = recordedStates(session);
        return disabledByApplier(session).stream()
                .filter(event -> !recorded.containsKey(key(event)))
                .map(Program::quoted)
                .collect(Collectors.toSet());
    }

    private static List<Program> disabledByApplier(AdminSession session) {
        return Catalog.of(session).events().stream()
                .filter(event ->
                        !event.status().equals(ENABLED) && !event.status().equals(DISABLED))
                .toList();
    }

    /** Returns the name of the row that records the state of {@code event}. */
    private static String key(Program event) {
        return PREFIX + Sha256.hex(hex(event.database()) + "." + hex(event.name()));
    }

    private static String hex(String name) {
        return HexFormat.of().withUpperCase().formatHex(name.getBytes(StandardCharsets.UTF_8));
    }

    private static Map<String, String> recordedStates(AdminSession session) {
        Map<String, String> states = new HashMap<>();
        session.rows("SELECT name, value FROM " + GlobalVariables.TABLE + " WHERE name LIKE '" + PREFIX + "%'")
                .forEach(row -> states.put(AdminSession.text(row, "name"), AdminSession.text(row, "value")));
        return states;
    }
}
