package io.shareddb.cluster.policy;

import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.repair.LogReplacement;
import io.shareddb.cluster.role.Role;
import io.shareddb.log.LeadershipListener;
import io.shareddb.log.LogCorruptException;
import io.shareddb.log.NodeId;
import io.shareddb.log.RemovedException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Forwards the log's events to the role, and decides whether a failure of the log replaces the log, ends the membership
 * or ends the process. Thread-safe.
 */
public final class LogEventRouter implements LeadershipListener {
    private final LocalNode local;
    private final LogReplacement replacement;
    private final Supplier<Role> role;
    private final Consumer<Throwable> onFailure;

    /**
     * Creates a router.
     *
     * @param role supplies the role, which is created after the log, but before the log starts
     * @param onFailure receives a failure that only a restart can repair; must not block
     */
    public LogEventRouter(
            LocalNode local, LogReplacement replacement, Supplier<Role> role, Consumer<Throwable> onFailure) {
        this.local = local;
        this.replacement = replacement;
        this.role = role;
        this.onFailure = onFailure;
    }

    private LeadershipListener target() {
        return role.get().leadershipListener();
    }

    @Override
    public void onLeader(long term) {
        target().onLeader(term);
    }

    @Override
    public void onNotLeader(long term) {
        target().onNotLeader(term);
    }

    @Override
    public void onLeaderChanged(Optional<NodeId> leader, long term) {
        target().onLeaderChanged(leader, term);
    }

    @Override
    public void onReseedRequired(long firstAvailable) {
        target().onReseedRequired(firstAvailable);
        replacement.request("its Raft log lacks entries that no other node retains, up to " + (firstAvailable - 1));
    }

    @Override
    public void onDamaged(LogCorruptException cause) {
        replacement.request(String.valueOf(cause.getMessage()));
    }

    @Override
    public void onFatal(Throwable cause) {
        if (cause instanceof RemovedException && replacement.isRequested()) {
            replacement.onRemoved(); // The node has asked for this removal, so its role must not report a failure.
            return;
        }
        target().onFatal(cause);
        switch (cause) {
            case RemovedException removal -> local.markRemoved(removal.reason()); // The node stays up to report it.
            case LogCorruptException damage -> onDamaged(damage); // The node stays up until the log is replaced.
            default -> onFailure.accept(cause);
        }
    }
}
