package io.shareddb.cluster.bootstrap;

import io.shareddb.cluster.member.Membership;

/** The state of the bootstrap after one poll of the peers. */
public sealed interface BootstrapStatus {
    /**
     * This node is not a member yet.
     *
     * @param reason a human-readable description of what is missing
     */
    record Waiting(String reason) implements BootstrapStatus {}

    /**
     * This node is a member.
     *
     * @param membership the initial membership, which is the same on all members
     */
    record Formed(Membership membership) implements BootstrapStatus {}

    /**
     * This node cannot become a member.
     *
     * @param reason the problem and the remedy
     */
    record Refused(String reason) implements BootstrapStatus {}
}
