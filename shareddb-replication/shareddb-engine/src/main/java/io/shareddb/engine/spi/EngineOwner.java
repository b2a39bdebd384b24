package io.shareddb.engine.spi;

/**
 * The node for which an operator claims an engine.
 *
 * @param cluster the id of the node's cluster
 * @param node the id of the node
 * @param formerNode the id that the node had before it lost its Raft log or its data directory; empty if none
 */
public record EngineOwner(String cluster, String node, String formerNode) {
    /** Describes a node that never had another id. */
    public EngineOwner(String cluster, String node) {
        this(cluster, node, "");
    }
}
