package io.shareddb.engine.mysql.flavor.mysql;

import io.shareddb.log.position.TransactionId;
import io.shareddb.protocol.binlog.GtidIntervals;
import io.shareddb.protocol.binlog.GtidSource;
import io.shareddb.protocol.binlog.MySqlGtid;
import io.shareddb.protocol.binlog.MySqlGtidSet;
import java.util.List;
import java.util.Map;

/** A MySQL GTID as the identity of a transaction: {@code uuid:number} or {@code uuid:tag:number}. Immutable. */
record MySqlTransactionId(MySqlGtid gtid) implements TransactionId {
    /**
     * Parses a single GTID, or the GTID set that session tracking reports for a statement that committed several times.
     * The last GTID represents the whole set, because a session commits sequentially.
     *
     * @throws IllegalArgumentException if {@code text} is neither a GTID nor a GTID set
     */
    static MySqlTransactionId parse(String text) {
        int colon = text.indexOf(':');
        if (colon == text.lastIndexOf(':') && text.indexOf('-', colon) < 0) {
            return new MySqlTransactionId(MySqlGtid.parse(text));
        }
        Map.Entry<GtidSource, GtidIntervals> last = MySqlGtidSet.parse(text).sources().entrySet().stream()
                .reduce((former, latter) -> latter)
                .orElseThrow(() -> new IllegalArgumentException("gtid: '" + text + "' (expected: uuid:number)"));
        List<GtidIntervals.Range> ranges = last.getValue().ranges();
        return new MySqlTransactionId(
                new MySqlGtid(last.getKey(), ranges.get(ranges.size() - 1).end() - 1));
    }

    @Override
    public String text() {
        return gtid.toString();
    }

    @Override
    public String toString() {
        return text();
    }
}
