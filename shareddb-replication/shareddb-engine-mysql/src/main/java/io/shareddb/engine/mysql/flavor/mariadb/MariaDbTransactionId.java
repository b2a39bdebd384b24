package io.shareddb.engine.mysql.flavor.mariadb;

import io.shareddb.log.position.TransactionId;
import io.shareddb.protocol.binlog.MariaDbGtid;

/**
 * A MariaDB GTID as the identity of a transaction in the log. Its domain is always 0, because clients cannot set it,
 * and its server ID is unique per epoch.
 *
 * @see <a href="https://mariadb.com/kb/en/gtid/">manual</a>
 */
record MariaDbTransactionId(MariaDbGtid gtid) implements TransactionId {
    static MariaDbTransactionId parse(String text) {
        return new MariaDbTransactionId(MariaDbGtid.parse(text));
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
