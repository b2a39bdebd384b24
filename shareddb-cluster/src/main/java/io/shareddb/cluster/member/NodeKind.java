package io.shareddb.cluster.member;

/** The function of a node in the cluster. */
public enum NodeKind {
    /** A node that votes, can lead, and serves clients. */
    FULL(true),
    /**
     * A node that follows and serves reads, but never votes or leads. Replicas do not slow down writes, however many
     * there are.
     */
    REPLICA(false),
    /**
     * A node that votes and stores the Raft log, but has no engine. It forwards clients to other nodes, and leads only
     * until it has transferred leadership.
     */
    WITNESS(true);

    private final boolean votes;

    NodeKind(boolean votes) {
        this.votes = votes;
    }

    /** Returns whether a node of this kind counts toward the quorum. */
    public boolean votes() {
        return votes;
    }
}
