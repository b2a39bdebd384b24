package io.shareddb.cluster.member;

import io.shareddb.log.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * A node and the addresses at which peers and clients reach it. Immutable.
 *
 * @param id the permanent id
 * @param name the display name, for example {@code node1}
 * @param host an address or host name that the other nodes can reach
 * @param clientPort the port for database clients, 1 to 65535
 * @param clusterPort the port for other nodes, which carries the cluster API and the Raft log
 * @param adminPort the port of the management API and the web UI
 * @param kind the node's function in the cluster
 * @param instance a random value that changes at each start and so tells a node from its copies, or null if unknown
 */
public record Member(
        NodeId id,
        String name,
        String host,
        int clientPort,
        int clusterPort,
        int adminPort,
        NodeKind kind,
        @Nullable String instance) {
    public Member {
        if (host.isBlank()) {
            throw new IllegalArgumentException("host: '" + host + "' (expected: an address or name)");
        }
        checkPort("clientPort", clientPort);
        checkPort("clusterPort", clusterPort);
        checkPort("adminPort", adminPort);
    }

    public Member(NodeId id, String name, String host, int clientPort, int clusterPort, int adminPort, NodeKind kind) {
        this(id, name, host, clientPort, clusterPort, adminPort, kind, null);
    }

    /** Creates a member of kind {@link NodeKind#FULL}. */
    public Member(NodeId id, String name, String host, int clientPort, int clusterPort, int adminPort) {
        this(id, name, host, clientPort, clusterPort, adminPort, NodeKind.FULL);
    }

    public Member withInstance(@Nullable String newInstance) {
        return new Member(id, name, host, clientPort, clusterPort, adminPort, kind, newInstance);
    }

    private static void checkPort(String name, int port) {
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException(name + ": " + port + " (expected: 1 to 65535)");
        }
    }

    /** Returns whether {@code nameOrHost} is this node's name or its advertised host. */
    public boolean hasNameOrHost(String nameOrHost) {
        return name.equals(nameOrHost) || host.equals(nameOrHost);
    }

    /** Returns the address of this node's cluster API. */
    public PeerAddress clusterAddress() {
        return new PeerAddress(host, clusterPort);
    }

    /** Returns the name, id and address, for log and error messages. */
    public String describe() {
        return name + " (" + id + " at " + host + ":" + clusterPort + ")";
    }
}
