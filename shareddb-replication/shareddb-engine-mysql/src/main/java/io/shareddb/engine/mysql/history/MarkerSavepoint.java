package io.shareddb.engine.mysql.history;

import io.shareddb.engine.history.changes.CommitMarker;
import io.shareddb.engine.history.outcome.CommitTrace.Proof;
import io.shareddb.engine.mysql.changes.EventCursor;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.protocol.binlog.EventType;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Represents a {@link CommitMarker} as a savepoint. Engines write savepoints to the binlog, and a savepoint needs no
 * privilege and no table. Stateless.
 */
public final class MarkerSavepoint {
    private static final String PREFIX = "shareddb_";
    private static final Pattern SAVEPOINT_PATTERN =
            Pattern.compile("SAVEPOINT [`\"]?" + PREFIX + "([0-9a-f]{32})[`\"]?");

    private MarkerSavepoint() {}

    /**
     * Returns the statement that sets the marker. The engine logs it only if the transaction has already changed rows.
     */
    public static String sql(CommitMarker marker) {
        return "SAVEPOINT " + PREFIX + marker.id();
    }

    /**
     * Examines a transaction of the log. Blocks. Rows in a transaction that does not end with an {@code XID} event
     * belong to a non-transactional table, so they count as an escaped effect of any session.
     *
     * @param marker the marker to look for, or null to look only for escaped effects
     */
    public static Proof examine(TransactionRecord transaction, @Nullable CommitMarker marker) {
        EventCursor events = new EventCursor(transaction);
        boolean marked = false;
        boolean hasRows = false;
        while (events.next()) {
            hasRows |= events.hasRows();
            if (events.type() == EventType.XID) {
                return marked ? Proof.COMMITTED : Proof.ABSENT;
            }
            if (marker != null && !marked && events.type() == EventType.QUERY) {
                marked = parse(events.statement().text()).equals(Optional.of(marker));
            }
        }
        return hasRows || marked ? Proof.ESCAPED : Proof.ABSENT;
    }

    /** Returns whether the current event of the cursor sets a marker. */
    public static boolean isAt(EventCursor event) {
        return event.type() == EventType.QUERY
                && parse(event.statement().text()).isPresent();
    }

    static Optional<CommitMarker> parse(String statement) {
        Matcher matcher = SAVEPOINT_PATTERN.matcher(statement);
        return matcher.matches() ? Optional.of(new CommitMarker(matcher.group(1))) : Optional.empty();
    }
}
