package io.shareddb.engine.mysql.admin;

import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.sql.Quoting;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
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
    private static final String DISABLED = "DISABLED";
    private static final String SELECT_INACTIVE_EVENTS =
            "SELECT event_schema AS es, event_name AS en, definer AS d, status AS s,"
                    + " CONCAT('" + PREFIX + "', SHA2(CONCAT(HEX(event_schema), '.', HEX(event_name)), 256)) AS k"
                    + " FROM information_schema.events WHERE status <> 'ENABLED'";

    /**
     * Records the changed event states and returns when a quorum has them. Does nothing unless the event scheduler runs
     * on this engine.
     */
    synchronized void record(AdminSession session) {
        if (!session.value("SELECT @@GLOBAL.event_scheduler").equals("ON")) {
            return; // The states are still those that the applier set.
        }
        Map<String, String> stale = recordedStates(session);
        toStateMap(session.rows(SELECT_INACTIVE_EVENTS)).forEach((key, status) -> {
            if (!status.equals(stale.remove(key))) {
                session.execute("REPLACE INTO " + GlobalVariables.TABLE + " (name, value, changed) VALUES ("
                        + Quoting.string(key) + ", " + Quoting.string(status) + ", 0)");
            }
        });
        for (String key : stale.keySet()) {
            session.execute("DELETE FROM " + GlobalVariables.TABLE + " WHERE name = " + Quoting.string(key));
        }
    }

    /**
     * Restores the states that the events had on the previous leader.
     *
     * @param session a session that does not write to the binlog
     */
    static void restore(AdminSession session) {
        restore(session, () -> recordedStates(session));
    }

    /** Returns the rows that a leader would record for the current event states. */
    public static Map<String, String> currentStates(AdminSession session) {
        return toStateMap(session.rows(SELECT_INACTIVE_EVENTS));
    }

    /**
     * Restores the states of the events that an applier has disabled. The states come from {@code rows}, which is
     * called only if needed.
     */
    public static void restore(AdminSession session, Supplier<Map<String, String>> rows) {
        List<Map<String, @Nullable String>> events =
                session.rows(SELECT_INACTIVE_EVENTS + " AND status <> '" + DISABLED + "'");
        Map<String, String> recorded = events.isEmpty() ? Map.of() : rows.get();
        for (Map<String, @Nullable String> event : events) {
            String status = recorded.get(AdminSession.text(event, "k"));
            if (status == null) {
                alter(session, event, "ENABLE");
            } else if (status.equals(DISABLED)) {
                alter(session, event, "DISABLE");
            }
        }
    }

    /**
     * Alters an event. The statement names the definer, because {@code ALTER EVENT} would otherwise make the current
     * user the definer.
     */
    private static void alter(AdminSession session, Map<String, @Nullable String> event, String change) {
        String name = quotedName(event);
        try {
            session.executeRaw("ALTER DEFINER=" + Quoting.account(AdminSession.text(event, "d")) + " EVENT " + name
                    + " " + change);
        } catch (SQLException e) { // A single event must not block writes to the cluster.
            log.warn("cannot {} event {}: error {} {}", change, name, e.getErrorCode(), e.getMessage());
        }
    }

    /**
     * Returns the quoted names of the events that run on the leader but that the applier has disabled on this engine.
     */
    public static Set<String> enabledOnLeader(AdminSession session) {
        Map<String, String> recorded = recordedStates(session);
        return session.rows(SELECT_INACTIVE_EVENTS + " AND status <> '" + DISABLED + "'").stream()
                .filter(event -> !recorded.containsKey(AdminSession.text(event, "k")))
                .map(EventStates::quotedName)
                .collect(Collectors.toSet());
    }

    private static String quotedName(Map<String, @Nullable String> event) {
        return Quoting.identifier(AdminSession.text(event, "es")) + "."
                + Quoting.identifier(AdminSession.text(event, "en"));
    }

    private static Map<String, String> recordedStates(AdminSession session) {
        return toStateMap(session.rows(
                "SELECT name AS k, value AS s FROM " + GlobalVariables.TABLE + " WHERE name LIKE '" + PREFIX + "%'"));
    }

    private static Map<String, String> toStateMap(List<Map<String, @Nullable String>> rows) {
        Map<String, String> states = new HashMap<>();
        rows.forEach(row -> states.put(AdminSession.text(row, "k"), AdminSession.text(row, "s")));
        return states;
    }
}
