package io.shareddb.log;

/**
 * A membership change that affects one node. Changes are applied one at a time, and each is an entry of the log.
 *
 * @param kind the type of change
 * @param node the affected node
 * @param expectedIndex the {@link Members#index} of the membership known to the caller; the change is rejected if the
 *     membership has changed since
 */
public record MemberChange(Kind kind, NodeId node, long expectedIndex) {
    /** The type of a membership change. */
    public enum Kind {
        /** Adds a member that receives the log but does not vote. The id of a former member is never added again. */
        ADD,
        /** Makes a member a voter. The member should be up to date, or the next loss of a voter stalls the log. */
        PROMOTE,
        /** Takes the vote from a member other than the leader. The member keeps receiving the log. */
        DEMOTE,
        /** Removes a member. The leader cannot remove itself and must transfer its leadership first. */
        REMOVE
    }
}
