package io.shareddb.cluster.peer;

import io.shareddb.log.NodeId;

/**
 * The result of a switchover. The new leader may need a moment before it accepts writes.
 *
 * @param leader the new leader
 */
public record TransferResult(NodeId leader) {}
