package io.shareddb.engine.mysql.flavor.mariadb;

import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;
import io.shareddb.protocol.binlog.MariaDbGtid;
import java.util.Optional;

/**
 * The replication position of a MariaDB engine: the last GTID of domain 0, which is the only domain in use.
 *
 * @param last the last GTID, or empty before the first transaction
 */
public record MariaDbPosition(Optional<MariaDbGtid> last) implements EnginePosition {
    /** The name of the engine family, which is stored with a position in the log and in snapshots. */
    static final String FAMILY = "mariadb";

    static final MariaDbPosition EMPTY = new MariaDbPosition(Optional.empty());

    static MariaDbPosition parse(String text) {
        if (text.isEmpty()) {
            return EMPTY;
        }
        if (text.contains(",")) {
            throw new IllegalArgumentException("position: '" + text + "' (expected: one GTID domain)");
        }
        return new MariaDbPosition(Optional.of(MariaDbGtid.parse(text)));
    }

    @Override
    public String text() {
        return last.map(MariaDbGtid::toString).orElse("");
    }

    @Override
    public boolean contains(TransactionId gtid) {
        return contains(((MariaDbTransactionId) gtid).gtid());
    }

    boolean contains(MariaDbGtid gtid) {
        return last.isPresent()
                && Long.compareUnsigned(gtid.sequence(), last.get().sequence()) <= 0;
    }

    @Override
    public EnginePosition plus(TransactionId gtid) {
        return new MariaDbPosition(Optional.of(((MariaDbTransactionId) gtid).gtid()));
    }

    @Override
    public String toString() {
        return text();
    }
}
