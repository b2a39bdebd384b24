package io.shareddb.api.admin.monitor;

/**
 * The space that a node's files occupy on its disks, in bytes, as {@code du} counts it. The parts do not overlap.
 *
 * @param dataBytes the files of a managed engine, including its own replication log; 0 without such an engine
 * @param logBytes the Raft log, including preallocated segments
 * @param historyBytes the indexes of the transaction history, and the origins of transactions
 * @param backupBytes the backups on this node
 * @param otherBytes all other files of the node, such as scratch engines and log messages
 * @param measuredAt the start of the measurement, in ISO 8601 and UTC
 */
public record DiskUsage(
        long dataBytes, long logBytes, long historyBytes, long backupBytes, long otherBytes, String measuredAt) {
    /** Returns the sum of all parts. */
    public long usedBytes() {
        return dataBytes + logBytes + historyBytes + backupBytes + otherBytes;
    }
}
