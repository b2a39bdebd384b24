package io.shareddb.proxy.mysql.cluster;

import io.shareddb.log.NodeId;
import java.util.BitSet;
import java.util.Collection;
import java.util.TreeSet;

/** A small number for each member of a cluster, from which ids of sessions are made. Stateless. */
public final class NodeNumber {
    /** How many bits it has. */
    public static final int BITS = 8;

    private static final int COUNT = 1 << BITS;

    private NodeNumber() {}

    /**
     * The number of {@code own}, the same on every node that knows the same members. It comes from the id alone unless
     * two ids would have the same.
     */
    public static int of(NodeId own, Collection<NodeId> members) {
        TreeSet<NodeId> ordered = new TreeSet<>(members);
        ordered.add(own);
        BitSet taken = new BitSet(COUNT);
        for (NodeId member : ordered) {
            int number = Math.floorMod(member.value().hashCode(), COUNT);
            while (taken.get(number) && taken.cardinality() < COUNT) {
                number = (number + 1) % COUNT;
            }
            if (member.equals(own)) {
                return number;
            }
            taken.set(number);
        }
        throw new IllegalStateException("own id is among the members");
    }
}
