package io.shareddb.cluster.policy;

import io.shareddb.cluster.membership.MembershipManager;
import io.shareddb.cluster.repair.LogReplacement;
import io.shareddb.cluster.role.Role;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Runs the periodic policies of a member. The server and the simulation share this class. Poll thread only. */
public final class MemberPolicies {
    /** The interval at which the owner must call {@link #poll}, unless the node is idle. */
    public static final Duration INTERVAL = Duration.ofMillis(500);

    private final MembershipManager membership;
    private final VoterRecorder voters;
    private final LogReplacement replacement;
    private final BadDiskPolicy badDisk;
    private final LeaderReturn leaderReturn;

    public MemberPolicies(
            MembershipManager membership,
            VoterRecorder voters,
            LogReplacement replacement,
            BadDiskPolicy badDisk,
            LeaderReturn leaderReturn) {
        this.membership = membership;
        this.voters = voters;
        this.replacement = replacement;
        this.badDisk = badDisk;
        this.leaderReturn = leaderReturn;
    }

    /** Makes {@code membership} wait until the role is ready for each change of the voters. */
    public static void guardChanges(MembershipManager membership, Role role) {
        membership.beforeChange(change -> switch (change.kind()) {
            case REMOVE -> role.releaseMember(change.node());
            case DEMOTE -> role.prepareRemoval();
            case ADD, PROMOTE -> CompletableFuture.completedFuture(null);
        });
    }

    /** Takes the next step of each policy. May write the node's state files. */
    public void poll() {
        membership.tick(voters.recordVoters());
        replacement.tick();
        badDisk.switchOverIfFull();
        leaderReturn.poll();
    }
}
