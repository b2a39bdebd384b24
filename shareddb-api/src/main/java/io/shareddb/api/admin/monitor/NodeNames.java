package io.shareddb.api.admin.monitor;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.log.NodeId;
import java.util.ArrayList;
import java.util.List;

/**
 * Maps nodes to their IDs in the API. The ID is normally the node's name. The member ID is used while several members
 * share a name, for example when a node rejoins after losing its disk. Immutable.
 */
public record NodeNames(List<Member> members) {
    public NodeNames {
        members = List.copyOf(members);
    }

    /** Returns the names of all members in {@code state}. */
    public static NodeNames of(ClusterState state) {
        List<Member> all = new ArrayList<>();
        all.add(state.member());
        state.peers().stream().map(PeerStatus::member).forEach(all::add);
        return new NodeNames(all);
    }

    /** Returns the API ID of a node, or its member ID if the node is not a member. */
    public String of(NodeId id) {
        return members.stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .map(this::of)
                .orElse(id.value());
    }

    String of(Member member) {
        boolean unique = members.stream()
                .noneMatch(other ->
                        other.name().equals(member.name()) && !other.id().equals(member.id()));
        return unique ? member.name() : member.id().value();
    }
}
