package io.shareddb.log;

import java.util.List;

/**
 * The membership of the log. Immutable.
 *
 * @param index the index of the entry that established this membership; 0 for the initial one
 * @param all every member
 * @param voters the members that count toward the quorum and may become the leader; the remaining members only follow
 */
public record Members(long index, List<NodeId> all, List<NodeId> voters) {
    public Members {
        all = List.copyOf(all);
        voters = List.copyOf(voters);
        if (!all.containsAll(voters)) {
            throw new IllegalArgumentException("voters: " + voters + " (expected: members, which are " + all + ")");
        }
    }

    /** Returns an initial membership in which every member is a voter. */
    public static Members ofVoters(List<NodeId> voters) {
        return new Members(0, voters, voters);
    }

    public boolean contains(NodeId node) {
        return all.contains(node);
    }

    public boolean isVoter(NodeId node) {
        return voters.contains(node);
    }
}
