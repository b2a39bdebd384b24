package io.shareddb.engine;

import java.util.List;

/**
 * The node that owned an external engine until its operator disappeared, and the state in which it left the engine.
 *
 * @param cluster the id of that node's cluster
 * @param node the id of that node
 * @param voters the ids of the cluster's voters with an engine, including future voters; empty if unknown
 * @param progress the engine's position in the history of that cluster
 * @param complete false if a reseed was interrupted
 * @param writable whether the engine still accepts writes, as the engine of a killed leader does
 */
public record PreviousOwner(
        String cluster, String node, List<String> voters, EngineProgress progress, boolean complete, boolean writable) {
    public PreviousOwner {
        voters = List.copyOf(voters);
    }
}
