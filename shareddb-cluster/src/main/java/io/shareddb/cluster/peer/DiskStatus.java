package io.shareddb.cluster.peer;

/**
 * The status of the disk that holds a node's data directory.
 *
 * @param level the health of the disk
 * @param freeBytes the space available to the node
 * @param totalBytes the size of the disk
 * @param logBytes the space used by the Raft log
 */
public record DiskStatus(DiskLevel level, long freeBytes, long totalBytes, long logBytes) {}
