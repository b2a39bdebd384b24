package io.shareddb.engine.mysql.flavor.mysql;

import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;
import io.shareddb.protocol.binlog.MySqlGtidSet;

/**
 * The replication position of a MySQL engine, which is its {@code gtid_executed}. Immutable.
 *
 * @param set the GTIDs of all executed transactions
 */
record MySqlPosition(MySqlGtidSet set) implements EnginePosition {
    /** The name of the engine family, which is stored with a position in the log and in snapshots. */
    static final String FAMILY = "mysql";

    static final MySqlPosition EMPTY = new MySqlPosition(MySqlGtidSet.EMPTY);

    static MySqlPosition parse(String text) {
        return text.isEmpty() ? EMPTY : new MySqlPosition(MySqlGtidSet.parse(text));
    }

    /** Reads the current position of the engine. */
    static MySqlPosition executed(AdminSession session) {
        return parse(session.value("SELECT @@GLOBAL.gtid_executed"));
    }

    @Override
    public String text() {
        return set.toString();
    }

    @Override
    public boolean contains(TransactionId gtid) {
        return set.contains(((MySqlTransactionId) gtid).gtid());
    }

    @Override
    public MySqlPosition plus(TransactionId gtid) {
        return new MySqlPosition(set.plus(((MySqlTransactionId) gtid).gtid()));
    }

    /** Returns the transactions that are in this position but not in {@code other}. */
    MySqlPosition minus(MySqlPosition other) {
        return new MySqlPosition(set.minus(other.set));
    }

    @Override
    public String toString() {
        return text();
    }
}
