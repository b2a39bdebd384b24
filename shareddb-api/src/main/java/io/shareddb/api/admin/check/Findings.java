package io.shareddb.api.admin.check;

import io.shareddb.api.admin.monitor.NodeView;
import io.shareddb.engine.check.DatabaseObject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The result of a comparison, without the limits of its report.
 *
 * @param nodes the nodes that were compared
 * @param dataNodeCount the number of nodes with an engine, including those that are down
 * @param differences the votes on each object that differs
 * @param unverified the names of the objects that could not be compared
 */
record Findings(
        List<NodeView> nodes,
        String leader,
        int dataNodeCount,
        Map<DatabaseObject, ChecksumVotes> differences,
        Set<String> unverified) {

    /** Returns the names of the objects in which two nodes differ. */
    Set<String> between(String first, String second) {
        return differences.entrySet().stream()
                .filter(difference -> !difference.getValue().agree(first, second))
                .map(difference -> difference.getKey().qualifiedName())
                .collect(Collectors.toSet());
    }

    /** Returns the nodes that equal {@code reference} in every object, including that node. */
    List<NodeView> agreeingWith(String reference) {
        return nodes.stream()
                .filter(node -> between(node.id(), reference).isEmpty())
                .toList();
    }

    List<NodeView> differingFrom(String reference) {
        return nodes.stream()
                .filter(node -> !between(node.id(), reference).isEmpty())
                .toList();
    }

    /** Returns the followers that differ from the leader, but only in objects on which a majority supports it. */
    List<NodeView> outvotedFollowers() {
        return differingFrom(leader).stream()
                .filter(node -> differences.values().stream()
                        .allMatch(votes -> votes.agree(node.id(), leader)
                                || votes.majority(dataNodeCount).contains(leader)))
                .toList();
    }
}
