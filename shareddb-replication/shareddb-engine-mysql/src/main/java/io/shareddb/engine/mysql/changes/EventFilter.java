package io.shareddb.engine.mysql.changes;

import io.shareddb.engine.mysql.sql.LoggedSql;
import io.shareddb.log.archive.TransactionRecord;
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
    private static final Set<Integer> HARMLESS = Set.of(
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

    private final EventCursor ahead;
    private final boolean accounts;
    private final Set<Long> visibleTables = new HashSet<>();
    private long lastVisibleRows = NONE;

    /**
     * Creates a filter for one transaction.
     *
     * @param accounts whether the reader may see account management statements
     */
    public EventFilter(TransactionRecord transaction, boolean accounts) {
        this.ahead = new EventCursor(transaction);
        this.accounts = accounts;
    }

    /** Returns whether events of {@code type} are known to contain no data change. */
    static boolean isKnown(int type) {
        return HARMLESS.contains(type) || ANNOTATIONS.contains(type);
    }

    /**
     * Returns whether to send {@code event}, and may modify its flags. Call this method for every event, in order.
     *
     * @throws MalformedPacketException if the event type is unknown
     */
    public boolean admit(EventCursor event) {
        if (event.type() == EventType.QUERY) {
            LoggedSql.Subject subject = event.statement().subject();
            return subject != LoggedSql.Subject.SYSTEM && (accounts || subject != LoggedSql.Subject.ACCOUNTS);
        }
        if (event.type() == EventType.TABLE_MAP || event.hasRows()) {
            if (ahead.end() <= event.start()) {
                readStatement();
            }
            if (event.start() == lastVisibleRows) {
                event.endStatement();
            }
            return event.start() <= lastVisibleRows && visibleTables.contains(event.tableId());
        }
        if (!isKnown(event.type())) {
            throw new MalformedPacketException("an event of unknown type " + event.type());
        }
        return HARMLESS.contains(event.type());
    }

    private void readStatement() {
        visibleTables.clear();
        lastVisibleRows = NONE;
        while (ahead.next()) {
            if (ahead.type() == EventType.TABLE_MAP && !LoggedSql.isSystem(ahead.database())) {
                visibleTables.add(ahead.tableId());
            } else if (ahead.hasRows()) {
                if (visibleTables.contains(ahead.tableId())) {
                    lastVisibleRows = ahead.start();
                }
                if (ahead.endsStatement()) {
                    return;
                }
            }
        }
    }
}
