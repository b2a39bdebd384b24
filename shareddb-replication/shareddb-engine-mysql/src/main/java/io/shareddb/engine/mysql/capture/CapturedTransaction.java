package io.shareddb.engine.mysql.capture;

import io.shareddb.log.position.TransactionId;

/**
 * A captured transaction that is not committed yet.
 *
 * @param connectionNumber the number of the connection that delivered the transaction
 * @param gtid the GTID of the transaction
 * @param end the end of the transaction in the engine's binlog
 * @param ackRequested whether the engine waits for an acknowledgement
 * @param beginNanos the arrival time of the first event, from {@link System#nanoTime}
 * @param completeNanos the arrival time of the last event
 */
record CapturedTransaction(
        long connectionNumber,
        TransactionId gtid,
        BinlogCoordinates end,
        boolean ackRequested,
        long beginNanos,
        long completeNanos) {}
