package io.shareddb.engine.mysql.changes;

import io.shareddb.engine.mysql.sql.LoggedSql;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.util.HashSet;
import java.util.Set;

/**
 * Decides which events of one transaction are sent to a binlog reader. Events of system databases and the statement
 * texts that accompany rows are dropped. Not thread-safe.
 *
 * <p>One statement may change both system and user tables. The filter therefore reads ahead to the statement's last
 * visible rows event, which must be marked as the end of the statement.
 */
public final class EventFilter {
    private static final Set<Integer> CONTROL_EVENTS = Set.of(
            EventType.GTID,
            EventType.GTID_TAGGED,
            EventType.MARIADB_GTID,
            EventType.XID,
            EventType.XA_PREPARE,
            EventType.INTVAR,
            EventType.RAND,
            EventType.USER_VAR);
    private static final Set<Integer> ANNOTATIONS = Set.of(EventType.ANNOTATE_ROWS, EventType.ROWS_QUERY);
    private static final long NONE = -1;

    private final EventCursor lookahead;
    private final boolean includeAccounts;
    private final Set<Long> visibleTables = new HashSet<>();
    private long lastVisibleRowsOffset = NONE;

    /**
     * Creates a filter for one transaction.
     *
     * @param includeAccounts whether the reader may see account management statements
     */
    public EventFilter(TransactionRecord transaction, boolean includeAccounts) {
        this.lookahead = new EventCursor(transaction);
        this.includeAccounts = includeAccounts;
    }

    /** Returns whether events of {@code type} are known to contain no data change. */
    static boolean isMetadata(int type) {
        return CONTROL_EVENTS.contains(type) || ANNOTATIONS.contains(type);
    }

    /**
     * Returns whether to send {@code event}, and may modify its flags. Call this method for every event, in order.
     *
     * @throws MalformedPacketException if the event type is unknown
     */
    public boolean accept(EventCursor event) {
        if (event.type() == EventType.QUERY) {
            LoggedSql.Subject subject = event.statement().subject();
            return subject != LoggedSql.Subject.SYSTEM && (includeAccounts || subject != LoggedSql.Subject.ACCOUNTS);
        }
        if (event.type() == EventType.TABLE_MAP || event.hasRows()) {
            if (lookahead.end() <= event.start()) {
                scanAheadToStatementEnd();
            }
            if (event.start() == lastVisibleRowsOffset) {
                event.markStatementEnd();
            }
            return event.start() <= lastVisibleRowsOffset && visibleTables.contains(event.tableId());
        }
        if (!isMetadata(event.type())) {
            throw new MalformedPacketException("an event of unknown type " + event.type());
        }
        return CONTROL_EVENTS.contains(event.type());
    }

    private void scanAheadToStatementEnd() {
        visibleTables.clear();
        lastVisibleRowsOffset = NONE;
        while (lookahead.next()) {
            if (lookahead.type() == EventType.TABLE_MAP && !LoggedSql.isSystemDatabase(lookahead.database())) {
                visibleTables.add(lookahead.tableId());
            } else if (lookahead.hasRows()) {
                if (visibleTables.contains(lookahead.tableId())) {
                    lastVisibleRowsOffset = lookahead.start();
                }
                if (lookahead.endsStatement()) {
                    return;
                }
            }
        }
    }
}
