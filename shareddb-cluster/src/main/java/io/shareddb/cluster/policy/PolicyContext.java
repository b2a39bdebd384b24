package io.shareddb.cluster.policy;

import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.role.Role;
import io.shareddb.cluster.role.successor.SuccessorSelector;
import io.shareddb.log.LogState;
import io.shareddb.log.NodeId;
import io.shareddb.log.ReplicatedLog;
import io.shareddb.log.io.IdleDetector;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The parts of a member that its policies observe and control. No supplier may block.
 *
 * @param isLogStarted tells whether the state of {@code log} can be read
 * @param peers supplies the last known status of the other members, which does not depend on the Raft log
 * @param nanoTime a monotonic clock, in nanoseconds
 */
public record PolicyContext(
        NodeId selfId,
        Role role,
        ReplicatedLog log,
        BooleanSupplier isLogStarted,
        Supplier<List<PeerStatus>> peers,
        IdleDetector idleDetector,
        LongSupplier nanoTime) {
    /** Returns the state of the log, or empty before the log has started. */
    public Optional<LogState> logState() {
        return isLogStarted.getAsBoolean() ? Optional.of(log.state()) : Optional.empty();
    }

    /** Returns the voters that could accept writes at once, best first. */
    public List<NodeId> readySuccessors(LogState state) {
        List<PeerStatus> statuses = peers.get();
        return SuccessorSelector.candidates(selfId, state, statuses).stream()
                .filter(candidate -> SuccessorSelector.isReady(candidate, statuses))
                .toList();
    }
}
