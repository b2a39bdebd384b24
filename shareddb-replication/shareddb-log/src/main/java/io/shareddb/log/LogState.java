package io.shareddb.log;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * This node's view of the log at one instant.
 *
 * @param term the current Raft term
 * @param leader the leader in that term, if known
 * @param ready whether this node is the leader and has delivered every entry of earlier terms
 * @param commitIndex the last entry known to be on the disks of a quorum
 * @param appliedIndex the last entry delivered to the listener
 * @param firstIndex the first entry that can still be read
 * @param lastIndex the last entry on this node's disk, committed or not
 * @param members the latest membership in this node's log, which is in effect even before it is committed
 * @param committedMembers the latest membership that this node knows to be committed
 * @param matchIndex the last entry known to be on each other member's disk; empty unless this node is the leader
 */
public record LogState(
        long term,
        Optional<NodeId> leader,
        boolean ready,
        long commitIndex,
        long appliedIndex,
        long firstIndex,
        long lastIndex,
        Members members,
        Members committedMembers,
        Map<NodeId, Long> matchIndex) {

    /** Returns the voting members. */
    public List<NodeId> voters() {
        return members.voters();
    }

    /** Returns whether the latest membership is committed, so that no membership change is in progress. */
    public boolean isMembershipCommitted() {
        return members.index() == committedMembers.index();
    }
}
