package io.shareddb.api.admin.monitor;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.log.NodeId;
import java.util.ArrayList;
import java.util.List;

/**
 * What nodes are called in the API: by their name, or by their member id while several members have the same name, as
 * when one has lost its disk and comes back. Immutable.
 */
public record NodeNames(List<Member> members) {
    public NodeNames {
        members = List.copyOf(members);
    }

    /** Of all that {@code state} knows. */
    public static NodeNames of(ClusterState state) {
        List<Member> all = new ArrayList<>();
        all.add(state.member());
        state.peers().stream().map(PeerStatus::member).forEach(all::add);
        return new NodeNames(all);
    }

    /** Its member id if it is no member. */
    public String of(NodeId id) {
        return members.stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .map(this::of)
                .orElse(id.value());
    }

    String of(Member member) {
        boolean alone = members.stream()
                .noneMatch(other ->
                        other.name().equals(member.name()) && !other.id().equals(member.id()));
        return alone ? member.name() : member.id().value();
    }
}
