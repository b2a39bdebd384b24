package io.shareddb.engine.mysql.changes;

import io.shareddb.engine.mysql.sql.LoggedSql;
import io.shareddb.log.archive.TransactionRecord;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.util.HashSet;
import java.util.Set;

/**
 * Decides which events of one transaction a binlog reader gets: none of system databases, and no statement texts that
 * accompany rows. One statement may change tables of both kinds, so it is read ahead to find its last visible rows,
 * which have to end it. One thread.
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

    /** @param accounts whether the reader may see statements about accounts */
    public EventFilter(TransactionRecord transaction, boolean accounts) {
        this.ahead = new EventCursor(transaction);
        this.accounts = accounts;
    }

    /** Whether events of {@code type} are known to hold no change. */
    static boolean isKnown(int type) {
        return HARMLESS.contains(type) || ANNOTATIONS.contains(type);
    }

    /**
     * Whether to send {@code event}, whose flags may be changed. To be asked for each event in order.
     *
     * @throws MalformedPacketException if nobody can tell what it holds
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
