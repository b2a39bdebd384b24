package io.shareddb.cluster.role;

import io.shareddb.cluster.role.loop.BackOff;
import io.shareddb.cluster.role.reconcile.Adoption;
import io.shareddb.cluster.role.successor.SuccessorSelector;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.FailureText;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the Raft log to transfer the leadership, for both a {@link Switchover} and a {@link StepDown}. Role thread only.
 */
final class LeadershipTransfer {
    private static final Logger log = LoggerFactory.getLogger(LeadershipTransfer.class);

    private final RoleContext context;
    private final Adoption adoption;
    private final BackOff backOff;
    private boolean pending;

    LeadershipTransfer(RoleContext context, Adoption adoption) {
        this.context = context;
        this.adoption = adoption;
        this.backOff = context.newBackOff();
    }

    /** Returns the voters that can take over, best first. */
    List<NodeId> candidates() {
        RoleDependencies dependencies = context.dependencies();
        return adoption.eligibleLeaders(SuccessorSelector.candidates(
                dependencies.selfId(),
                dependencies.log().state(),
                dependencies.peers().get()));
    }

    /** Returns whether a transfer request to another node is in flight. */
    boolean isPending() {
        return pending;
    }

    /** Returns whether another node could lead and the back-off since the last failed transfer has elapsed. */
    boolean isPossible() {
        return !candidates().isEmpty() && isRetryDue();
    }

    /** Returns whether the back-off has elapsed. Otherwise wakes the role when it has. */
    boolean isRetryDue() {
        return backOff.isDue(context.wake());
    }

    /** Starts or extends the back-off. */
    void delayRetry() {
        backOff.recordFailure();
    }

    /** Wakes the role when the back-off has elapsed. */
    void scheduleRetry() {
        backOff.wakeWhenDue(context.wake());
    }

    /** Ends the back-off. */
    void allowRetry() {
        backOff.reset();
    }

    /**
     * Starts a transfer.
     *
     * @param completion called on the role thread with the failure, or with null if {@code to} leads
     */
    void start(NodeId to, Consumer<@Nullable Throwable> completion) {
        pending = true;
        context.dependencies()
                .log()
                .transferLeadership(to, context.settings().transferTimeout())
                .whenComplete((_, failure) -> context.executor().execute(() -> {
                    pending = false;
                    if (failure != null) {
                        log.info("{} did not take leadership: {}", to, FailureText.of(failure));
                    }
                    completion.accept(failure);
                    context.wake().run();
                }));
    }
}
