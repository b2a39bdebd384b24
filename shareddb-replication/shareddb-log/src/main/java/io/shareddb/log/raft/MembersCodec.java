package io.shareddb.log.raft;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.impl.groupop.DefaultUpdateRaftGroupMembersOpOrBuilder;
import io.shareddb.log.LogCorruptException;
import io.shareddb.log.segment.NodeIdCodec;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes and decodes a membership change.
 *
 * <pre>
 * int&lt;1&gt;  mode: 0 add learner, 1 add or promote to voter, 2 remove
 * id      the node that is added or removed
 * int&lt;2&gt;  number of members, followed by their ids
 * int&lt;2&gt;  number of voters, followed by their ids
 *
 * id: int&lt;1&gt; length, followed by ASCII characters
 * </pre>
 */
final class MembersCodec {
    private static final MembershipChangeMode[] MODES = {
        MembershipChangeMode.ADD_LEARNER,
        MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER,
        MembershipChangeMode.REMOVE_MEMBER
    };

    private MembersCodec() {}

    static ByteBuffer write(UpdateRaftGroupMembersOp change) {
        int idCount = 1 + change.getMembers().size() + change.getVotingMembers().size();
        ByteBuffer out = ByteBuffer.allocate(5 + idCount * NodeIdCodec.MAX_BYTES);
        out.put((byte) List.of(MODES).indexOf(change.getMode()));
        NodeIdCodec.write(out, Endpoint.id(change.getEndpoint()));
        NodeIdCodec.writeList(out, Endpoint.ids(change.getMembers()));
        NodeIdCodec.writeList(out, Endpoint.ids(change.getVotingMembers()));
        return out.flip();
    }

    static UpdateRaftGroupMembersOp read(ByteBuffer payload) {
        try {
            ByteBuffer in = payload.duplicate();
            MembershipChangeMode mode = MODES[in.get()];
            RaftEndpoint changed = new Endpoint(NodeIdCodec.read(in));
            List<RaftEndpoint> members = Endpoint.listOf(NodeIdCodec.readList(in));
            return new DefaultUpdateRaftGroupMembersOpOrBuilder()
                    .setMode(mode)
                    .setEndpoint(changed)
                    .setMembers(members)
                    .setVotingMembers(Endpoint.listOf(NodeIdCodec.readList(in)))
                    .build();
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new LogCorruptException("malformed membership change", e);
        }
    }
}
