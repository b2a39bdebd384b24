package io.shareddb.engine.mysql.changes;

import io.shareddb.engine.mysql.sql.LoggedSql;
import io.shareddb.log.archive.TransactionRecord;
import io.shareddb.protocol.binlog.EventType;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The parts of a transaction that it has rolled back. Engines usually cut them from the binlog. They log them, followed
 * by the {@code ROLLBACK}, if the transaction has also created a temporary table or changed one without transactions.
 * Rows of such a table are logged as a transaction of their own. Immutable.
 */
final class RolledBackEvents {
    /** Bounds the memory of a reader. */
    static final int MAX_ROLLBACKS = 10_000;

    /** From where to where, in bytes of the transaction. They do not overlap. */
    private final NavigableMap<Long, Long> ranges;

    private RolledBackEvents(Map<Long, Long> ranges) {
        this.ranges = new TreeMap<>(ranges);
    }

    /** Empty if there are too many rollbacks, or the savepoint of one is not found. Reads files. */
    static Optional<RolledBackEvents> of(TransactionRecord transaction) {
        Set<String> targets = new HashSet<>();
        int rollbacks = 0;
        for (EventCursor event = new EventCursor(transaction); event.next(); ) {
            if (event.type() != EventType.QUERY) {
                continue;
            }
            LoggedSql statement = event.statement();
            if (statement.text().equals("ROLLBACK")) {
                return Optional.of(new RolledBackEvents(Map.of(0L, event.end())));
            }
            if (isRollback(statement) && ++rollbacks <= MAX_ROLLBACKS) {
                targets.add(statement.savepoint());
            }
        }
        if (rollbacks > MAX_ROLLBACKS) {
            return Optional.empty();
        }
        return rollbacks == 0 ? Optional.of(new RolledBackEvents(Map.of())) : toSavepoints(transaction, targets);
    }

    private static Optional<RolledBackEvents> toSavepoints(TransactionRecord transaction, Set<String> targets) {
        Map<String, Long> savepoints = new HashMap<>();
        NavigableMap<Long, Long> ranges = new TreeMap<>();
        for (EventCursor event = new EventCursor(transaction); event.next(); ) {
            if (event.type() != EventType.QUERY) {
                continue;
            }
            LoggedSql statement = event.statement();
            if (isRollback(statement)) {
                Long from = savepoints.get(statement.savepoint());
                if (from == null) {
                    return Optional.empty();
                }
                ranges.tailMap(from).clear();
                ranges.put(from, event.end());
            } else if (statement.text().startsWith("SAVEPOINT ") && targets.contains(statement.savepoint())) {
                savepoints.put(statement.savepoint(), event.start());
            }
        }
        return Optional.of(new RolledBackEvents(ranges));
    }

    private static boolean isRollback(LoggedSql statement) {
        return statement.text().startsWith("ROLLBACK TO ");
    }

    /** Whether {@code event} has no effect. */
    boolean contains(EventCursor event) {
        Map.Entry<Long, Long> range = ranges.floorEntry(event.start());
        return range != null && event.start() < range.getValue();
    }
}
