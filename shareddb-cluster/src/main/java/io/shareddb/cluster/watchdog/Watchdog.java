package io.shareddb.cluster.watchdog;

import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.policy.BadDiskPolicy;
import io.shareddb.cluster.policy.PolicyContext;
import io.shareddb.cluster.role.health.Fence;
import io.shareddb.cluster.storage.DiskProbe;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.LogState;
import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Judges this node from outside the threads that may hang. A node whose log thread, role thread or disk makes no
 * progress gets a {@link Fence}, and a leader with a failed disk follows the {@link BadDiskPolicy}.
 *
 * <p>The watchdog needs a thread of its own. It takes no step that touches a disk or waits for another thread, and it
 * logs only after it has acted, because the log messages may go to the disk that hangs. Not thread-safe.
 */
public final class Watchdog {
    /** The interval at which the owner must call {@link #check}, unless the node is idle. */
    public static final Duration INTERVAL = Duration.ofMillis(250);

    private static final Logger log = LoggerFactory.getLogger(Watchdog.class);

    /** After a pause of the whole process, every thread looks hung until it has run again. */
    private static final int CONFIRMING_CHECKS = 3;

    /** A slow disk blocks the log thread for several syncs in a row, however impatient the clients are. */
    private static final Duration MIN_LEADER_WAIT = Duration.ofSeconds(3);

    /** The time that the role thread has to publish a change of the leader. */
    private static final Duration PUBLICATION_TIMEOUT = Duration.ofSeconds(3);

    /** A leader that has committed this recently has a busy disk, not a hung one. */
    private static final Duration RECENT_COMMIT = Duration.ofSeconds(5);

    /** The time for which the log may hang on a leader that no other node could replace. */
    private static final Duration LAST_RESORT_TIMEOUT = Duration.ofSeconds(20);

    private final PolicyContext node;
    private final LongSupplier committedSeq;
    private final DiskProbe disk;
    private final BadDiskPolicy badDisk;
    private final Duration leaderTimeout;
    private final Duration logTimeout;

    private CompletableFuture<Void> ping = CompletableFuture.completedFuture(null);
    private long pingSentNanos;
    private long viewCurrentNanos; // The last time at which the published view named the log's leader.
    private long lastSeq;
    private long lastCommitNanos;
    private int suspiciousChecks;
    private Optional<String> fenceReason = Optional.empty();
    private @Nullable CompletableFuture<Long> quorumCheck;

    /**
     * Creates a watchdog. A node whose log thread hangs is fenced when an isolated node would refuse reads: after
     * {@code leaderTimeout} and {@code leaderWait} together.
     *
     * @param committedSeq supplies the last transaction that this node knows to be committed; must not block
     */
    public Watchdog(
            PolicyContext node,
            LongSupplier committedSeq,
            DiskProbe disk,
            BadDiskPolicy badDisk,
            Duration leaderTimeout,
            Duration leaderWait) {
        this.node = node;
        this.committedSeq = committedSeq;
        this.disk = disk;
        this.badDisk = badDisk;
        this.leaderTimeout = leaderTimeout;
        this.logTimeout = leaderTimeout.plus(leaderWait.compareTo(MIN_LEADER_WAIT) > 0 ? leaderWait : MIN_LEADER_WAIT);
        this.viewCurrentNanos = node.nanoTime().getAsLong();
    }

    /** Examines the node, and raises, updates or lifts its fence. Does not block. */
    public void check() {
        RoleView view = node.role().publishedView();
        Optional<LogState> logState = node.logState();
        Optional<NodeStatus> otherLeader = findOtherLeader();
        if (fenceReason.isPresent() || !ping.isDone() || disk.isSlow()) {
            node.idleDetector().recordActivity();
        }
        observe(view, logState);

        Optional<String> before = fenceReason;
        boolean diskHung = disk.isHung();
        updateFenceReason(findHang(view, otherLeader, diskHung).filter(hang -> !mayWaitOutHang(view, logState)), view);
        node.role().excuseEngine(diskHung || fenceReason.isPresent());
        node.role().setFence(fenceReason.map(reason -> fence(reason, otherLeader)));
        Optional<NodeId> successor = logState.filter(state -> !hasLaterEpoch(otherLeader, state.term()))
                .flatMap(state -> badDisk.stepDownIfFailed(state, fenceReason.isPresent()));
        logChange(before, view);
        successor.ifPresent(to -> log.warn("{} transfers leadership to {}: its disk has failed", node.selfId(), to));
    }

    private Optional<NodeStatus> findOtherLeader() {
        return node.peers().get().stream()
                .filter(PeerStatus::isWritableLeader)
                .flatMap(peer -> Stream.ofNullable(peer.lastKnown()))
                .max(Comparator.comparingLong(NodeStatus::epoch));
    }

    private static Fence fence(String reason, Optional<NodeStatus> otherLeader) {
        return new Fence(
                reason,
                otherLeader.map(NodeStatus::leader),
                otherLeader.map(NodeStatus::epoch).orElse(0L));
    }

    /** Records each proof of progress. */
    private void observe(RoleView view, Optional<LogState> logState) {
        long now = node.nanoTime().getAsLong();
        if (ping.isDone()) {
            pingSentNanos = now;
            ping = node.log().ping().toCompletableFuture();
        }
        boolean isCurrent =
                logState.filter(state -> !state.leader().equals(view.leader())).isEmpty();
        if (isCurrent || view.state() == NodeState.DRAINING) { // A node that stops waits for its engine to exit.
            viewCurrentNanos = now;
        }
        long seq = committedSeq.getAsLong();
        if (seq != lastSeq) {
            lastSeq = seq;
            lastCommitNanos = now;
        }
    }

    /** Returns the part of the node that makes no progress, as a status reason. */
    private Optional<String> findHang(RoleView view, Optional<NodeStatus> otherLeader, boolean diskHung) {
        boolean commits = view.writable() && !hasElapsed(RECENT_COMMIT, lastCommitNanos);
        if (diskHung && !commits) {
            return Optional.of("its disk does not respond");
        }
        boolean replaced = view.leader().equals(Optional.of(node.selfId())) && hasLaterEpoch(otherLeader, view.epoch());
        if (hasElapsed(replaced ? leaderTimeout : logTimeout, pingSentNanos)) {
            return Optional.of("its Raft log makes no progress");
        }
        if (hasElapsed(PUBLICATION_TIMEOUT, viewCurrentNanos)) {
            return Optional.of("it has not reacted to a change of the leader");
        }
        return Optional.empty();
    }

    /**
     * Returns whether this leader should only pause, as a plain server does. A fence ends open transactions, and gains
     * nothing for a while if the peers show that no other node leads or could lead.
     */
    private boolean mayWaitOutHang(RoleView view, Optional<LogState> logState) {
        boolean overdue = disk.failure().isPresent() || hasElapsed(LAST_RESORT_TIMEOUT, pingSentNanos);
        return view.writable()
                && fenceReason.isEmpty()
                && !overdue
                && logState.filter(state -> isIrreplaceable(state, view)).isPresent();
    }

    private boolean isIrreplaceable(LogState state, RoleView view) {
        boolean allAgree = node.peers().get().stream()
                .filter(peer -> state.members().isVoter(peer.member().id()))
                .allMatch(peer -> peer.reachable()
                        && peer.lastKnown() != null
                        && peer.lastKnown().epoch() <= view.epoch());
        return allAgree && state.ready() && node.readySuccessors(state).isEmpty();
    }

    private static boolean hasLaterEpoch(Optional<NodeStatus> otherLeader, long epoch) {
        return otherLeader.filter(leader -> leader.epoch() > epoch).isPresent();
    }

    private boolean hasElapsed(Duration duration, long sinceNanos) {
        return node.nanoTime().getAsLong() - sinceNanos >= duration.toNanos();
    }

    private void updateFenceReason(Optional<String> hang, RoleView view) {
        if (hang.isPresent()) {
            node.idleDetector().recordActivity();
            quorumCheck = null;
            suspiciousChecks = Math.min(suspiciousChecks + 1, CONFIRMING_CHECKS);
            if (suspiciousChecks == CONFIRMING_CHECKS) {
                fenceReason = hang;
            }
            return;
        }
        suspiciousChecks = 0;
        if (fenceReason.isPresent() && (!view.writable() || isLeadershipConfirmed())) {
            fenceReason = Optional.empty();
        }
    }

    /** Returns whether a quorum has confirmed this leader since the hang, during which it may have been replaced. */
    private boolean isLeadershipConfirmed() {
        if (quorumCheck == null || quorumCheck.isCompletedExceptionally()) {
            quorumCheck = node.log().readBarrier().toCompletableFuture();
        }
        return quorumCheck.isDone() && !quorumCheck.isCompletedExceptionally();
    }

    private void logChange(Optional<String> before, RoleView view) {
        if (before.isPresent() == fenceReason.isPresent()) {
            return;
        }
        if (fenceReason.isEmpty()) {
            log.info("{} makes progress again", node.selfId());
        } else if (Fence.isInService(view)) {
            log.warn("{} is fenced, and forwards all statements: {}", node.selfId(), fenceReason.get());
        } else {
            log.info("{} is fenced: {}", node.selfId(), fenceReason.get());
        }
    }
}
