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
 * The parts of a transaction that were rolled back. Immutable.
 *
 * <p>Engines usually remove these parts from the binlog. If the transaction has also created a temporary table or
 * changed a non-transactional table, they log the parts, followed by the {@code ROLLBACK}. The rows of a
 * non-transactional table are logged as a separate transaction.
 */
final class RolledBackEvents {
    /** Bounds the memory use of a reader. */
    static final int MAX_ROLLBACKS = 10_000;

    /** Maps the start of each range to its end, as byte offsets in the transaction. The ranges do not overlap. */
    private final NavigableMap<Long, Long> ranges;

    private RolledBackEvents(Map<Long, Long> ranges) {
        this.ranges = new TreeMap<>(ranges);
    }

    /**
     * Finds the rolled-back events of a transaction. Returns empty if there are too many rollbacks or a savepoint is
     * not found. Performs file I/O.
     */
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
        return rollbacks == 0 ? Optional.of(new RolledBackEvents(Map.of())) : resolveSavepoints(transaction, targets);
    }

    private static Optional<RolledBackEvents> resolveSavepoints(TransactionRecord transaction, Set<String> targets) {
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

    /** Returns whether {@code event} was rolled back. */
    boolean contains(EventCursor event) {
        Map.Entry<Long, Long> range = ranges.floorEntry(event.start());
        return range != null && event.start() < range.getValue();
    }
}
