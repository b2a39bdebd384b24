package io.shareddb.cluster.peer;

/**
 * A request that a node leave leadership to other nodes, until the drain is canceled or the node's process exits.
 *
 * @param node the name or id of the node
 * @param on true to drain the node, false to cancel the drain
 */
public record DrainRequest(String node, boolean on) {}
