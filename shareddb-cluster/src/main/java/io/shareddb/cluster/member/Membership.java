package io.shareddb.cluster.member;

import io.shareddb.log.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A cluster's identity and the nodes that formed it. Immutable, and equal on all nodes.
 *
 * @param clusterId the permanent, random id
 * @param clusterName the display name, which also keeps nodes of different clusters apart
 * @param members the initial voters of the Raft log, ordered by id and without duplicates
 * @param adopted the member whose database starts the transaction history, or null if the cluster started empty
 * @param replaces the ids of the earlier clusters that this one replaces, whose lost members must not rejoin; null is
 *     treated as empty. See {@link io.shareddb.cluster.recovery}.
 * @param rebuild the archived state that the members install before they start, or null; {@code adopted} leads first
 */
public record Membership(
        String clusterId,
        String clusterName,
        List<Member> members,
        @Nullable NodeId adopted,
        List<String> replaces,
        @Nullable RebuildPoint rebuild) {
    public Membership {
        replaces = List.copyOf(Objects.requireNonNullElse(replaces, List.of()));
        members = members.stream().sorted(Comparator.comparing(Member::id)).toList();
        Set<NodeId> ids = new HashSet<>();
        for (Member member : members) {
            if (!ids.add(member.id())) {
                throw new IllegalArgumentException("members: " + member.id() + " is listed twice");
            }
        }
        if (clusterId.isBlank() || members.isEmpty()) {
            throw new IllegalArgumentException("a membership requires a cluster id and at least one member");
        }
        if (adopted != null && !ids.contains(adopted)) {
            throw new IllegalArgumentException("adopted: " + adopted + " (expected: a member)");
        }
    }

    /** Creates the plan of a cluster that rebuilds nothing. */
    public Membership(
            String clusterId,
            String clusterName,
            List<Member> members,
            @Nullable NodeId adopted,
            List<String> replaces) {
        this(clusterId, clusterName, members, adopted, replaces, null);
    }

    /** Returns the successor of this cluster, which has a new id but the same history and initial members. */
    public Membership replacedBy(String newClusterId) {
        List<String> former = new ArrayList<>(replaces);
        former.add(clusterId);
        return new Membership(newClusterId, clusterName, members, adopted, former, rebuild);
    }

    /** Returns whether this cluster has the given id or succeeds the cluster with that id. */
    public boolean isOrReplaces(String cluster) {
        return clusterId.equals(cluster) || replaces.contains(cluster);
    }

    /** Returns whether the transaction history starts with the database of the member with this name or host. */
    public boolean adopts(String nameOrHost) {
        return members.stream().anyMatch(member -> member.id().equals(adopted) && member.hasNameOrHost(nameOrHost));
    }

    public Optional<Member> member(NodeId id) {
        return members.stream().filter(member -> member.id().equals(id)).findFirst();
    }

    /** Returns the members' ids in ascending order. */
    public List<NodeId> ids() {
        return members.stream().map(Member::id).toList();
    }

    /** Returns a description for log and error messages. */
    public String describe() {
        return clusterName + " (" + clusterId + ": "
                + String.join(", ", members.stream().map(Member::describe).toList())
                + (rebuild != null
                        ? "; rebuilds transaction " + rebuild.seq() + " of " + rebuild.cluster()
                        : adopted == null ? "" : "; starts with the database of " + adopted)
                + ")";
    }
}
