package io.shareddb.log.raft;

import io.microraft.RaftEndpoint;
import io.shareddb.log.NodeId;
import java.util.Collection;
import java.util.List;

/** Adapts a {@link NodeId} to MicroRaft's endpoint interface. */
record Endpoint(NodeId id) implements RaftEndpoint {
    @Override
    public Object getId() {
        return id;
    }

    static NodeId id(RaftEndpoint endpoint) {
        return ((Endpoint) endpoint).id();
    }

    static List<NodeId> ids(Collection<RaftEndpoint> endpoints) {
        return endpoints.stream().map(Endpoint::id).toList();
    }

    static List<RaftEndpoint> listOf(List<NodeId> ids) {
        return ids.stream().<RaftEndpoint>map(Endpoint::new).toList();
    }

    @Override
    public String toString() {
        return id.toString();
    }
}
