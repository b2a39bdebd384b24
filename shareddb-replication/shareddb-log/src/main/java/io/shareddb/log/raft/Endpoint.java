package io.shareddb.log.raft;

import io.microraft.RaftEndpoint;
import io.shareddb.log.NodeId;

/** Adapts a {@link NodeId} to MicroRaft's endpoint interface. */
record Endpoint(NodeId id) implements RaftEndpoint {
    @Override
    public Object getId() {
        return id;
    }

    static NodeId id(RaftEndpoint endpoint) {
        return ((Endpoint) endpoint).id();
    }

    @Override
    public String toString() {
        return id.toString();
    }
}
