package io.shareddb.proxy;

import io.shareddb.log.NodeId;
import java.util.BitSet;
import java.util.Collection;
import java.util.TreeSet;

/** Assigns each member of a cluster a small number that becomes part of its session ids. Stateless. */
public final class NodeNumber {
    /** The width of a node number in bits. */
    public static final int BITS = 8;

    private static final int COUNT = 1 << BITS;

    private NodeNumber() {}

    /**
     * Returns the number of {@code nodeId}. Every node that knows the same members computes the same result. The number
     * depends only on the node id, unless two ids collide.
     */
    public static int of(NodeId nodeId, Collection<NodeId> members) {
        TreeSet<NodeId> ordered = new TreeSet<>(members);
        ordered.add(nodeId);
        BitSet taken = new BitSet(COUNT);
        for (NodeId member : ordered) {
            int number = Math.floorMod(member.value().hashCode(), COUNT);
            while (taken.get(number) && taken.cardinality() < COUNT) {
                number = (number + 1) % COUNT;
            }
            if (member.equals(nodeId)) {
                return number;
            }
            taken.set(number);
        }
        throw new IllegalStateException("node " + nodeId + " is missing from the sorted members");
    }
}
