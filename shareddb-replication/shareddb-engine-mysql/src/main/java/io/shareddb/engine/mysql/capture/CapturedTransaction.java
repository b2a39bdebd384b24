package io.shareddb.engine.mysql.capture;

import io.shareddb.log.position.Gtid;

/**
 * A transaction on its way into the log.
 *
 * @param connection the number of the connection that delivered the transaction
 * @param gtid its identity
 * @param end where it ends in the engine's binlog
 * @param wanted the engine waits for the acknowledgement
 * @param beginNanos when its first event came, by {@link System#nanoTime}
 * @param completeNanos when its last event came
 */
record CapturedTransaction(
        long connection, Gtid gtid, BinlogPlace end, boolean wanted, long beginNanos, long completeNanos) {}
