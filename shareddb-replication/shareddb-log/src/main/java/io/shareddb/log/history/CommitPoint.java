package io.shareddb.log.history;

import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.LogMark;

/**
 * The end of the committed transaction history, as known to this node.
 *
 * @param seq the sequence number of the last transaction; 0 before the first
 * @param epoch the open epoch; 0 before the first
 * @param family the name of the writing engine's family; empty before the first epoch
 * @param position the position of an engine that has applied all committed transactions
 * @param timestampMillis the capture time of the last transaction, in milliseconds since 1970; 0 before the first
 * @param logIndex the index of the last log entry that this state includes
 * @param digest the digest of the log up to that entry
 */
public record CommitPoint(
        long seq,
        long epoch,
        String family,
        EnginePosition position,
        long timestampMillis,
        long logIndex,
        long digest) {
    public LogMark mark() {
        return new LogMark(logIndex, digest);
    }
}
