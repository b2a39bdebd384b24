package io.shareddb.cluster.role.successor;

import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.NodeStatus.DiskLevel;
import io.shareddb.cluster.peer.NodeStatus.DiskStatus;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.peer.Takeover;
import io.shareddb.engine.EngineInfo;
import io.shareddb.engine.EngineVersion;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.LogState;
import io.shareddb.log.NodeId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Selects the nodes that should lead instead of this node. Stateless. */
public final class SuccessorSelector {
    private SuccessorSelector() {}

    /**
     * Returns the voters that can take over, best first. Voters whose engine follows come first, then voters with no
     * known problem. Within each group, voters with a lagging applier come last. A higher priority wins, and then a
     * higher match index.
     *
     * <p>If a following voter has an engine of an older series, voters with a newer series are excluded.
     */
    public static List<NodeId> candidates(NodeId selfId, LogState log, List<PeerStatus> peers) {
        Map<NodeId, Integer> ranks = new HashMap<>();
        Map<NodeId, EngineVersion> versions = new HashMap<>();
        for (PeerStatus peer : peers) {
            ranks.put(peer.member().id(), rank(peer));
            version(peer.lastKnown())
                    .ifPresent(version -> versions.put(peer.member().id(), version));
        }
        Optional<EngineVersion> oldest = oldestReadyVersion(selfId, log, peers);
        return log.voters().stream()
                .filter(voter -> !voter.equals(selfId))
                .filter(voter -> !isNewerSeries(Optional.ofNullable(versions.get(voter)), oldest))
                .filter(voter -> ranks.getOrDefault(voter, 1) < 2)
                .sorted(Comparator.comparing((NodeId voter) -> ranks.getOrDefault(voter, 1))
                        .thenComparing(voter -> isLagging(voter, peers))
                        .thenComparingInt(voter -> -priority(voter, peers))
                        .thenComparingLong(voter -> -log.matchIndex().getOrDefault(voter, 0L))
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    /** Returns whether the applier of {@code node} is so far behind that writes would wait noticeably for it. */
    public static boolean isLagging(NodeId node, List<PeerStatus> peers) {
        return lastStatus(node, peers)
                .filter(status -> status.lagSeconds() >= Takeover.LAG_THRESHOLD_SECONDS)
                .isPresent();
    }

    /** Returns whether the engine of {@code node} has reported transaction {@code seq}, and could lead from there. */
    public static boolean hasApplied(NodeId node, long seq, List<PeerStatus> peers) {
        return lastStatus(node, peers)
                .filter(status -> Takeover.of(status) != Takeover.FAILED)
                .filter(status -> status.conditions().contains(NodeStatus.Condition.AHEAD_OF_LOG)
                        || (status.state() == NodeState.FOLLOWING && status.appliedSeq() >= seq))
                .isPresent();
    }

    static int priority(NodeId node, List<PeerStatus> peers) {
        return lastStatus(node, peers).map(NodeStatus::leaderPriority).orElse(0);
    }

    /** Returns whether {@code node} is a better leader than {@code self}. The series counts before the priority. */
    static boolean outranks(NodeId node, NodeStatus self, List<PeerStatus> peers) {
        Optional<EngineVersion> own = version(self);
        Optional<EngineVersion> other = lastStatus(node, peers).flatMap(SuccessorSelector::version);
        return isNewerSeries(own, other)
                || (!isNewerSeries(other, own) && priority(node, peers) > self.leaderPriority());
    }

    /** Returns whether {@code node} has reported a disk that accepts no writes. */
    public static boolean hasUnwritableDisk(NodeId node, List<PeerStatus> peers) {
        return lastStatus(node, peers)
                .map(NodeStatus::disk)
                .filter(disk -> !disk.level().acceptsWrites())
                .isPresent();
    }

    /** Returns whether the engine of {@code node} has a newer series than {@code engine}. */
    public static boolean hasNewerSeries(NodeId node, Optional<EngineInfo> engine, List<PeerStatus> peers) {
        return isNewerSeries(
                lastStatus(node, peers).flatMap(SuccessorSelector::version),
                engine.map(info -> EngineVersion.parse(info.version())));
    }

    /** Returns whether {@code node} has reported an engine, which it does after the engine's first start. */
    public static boolean hasStartedEngine(NodeId node, List<PeerStatus> peers) {
        return lastStatus(node, peers).map(NodeStatus::engine).isPresent();
    }

    private static Optional<NodeStatus> lastStatus(NodeId node, List<PeerStatus> peers) {
        return peers.stream()
                .filter(peer -> peer.member().id().equals(node))
                .findFirst()
                .map(PeerStatus::lastKnown);
    }

    /** Returns whether {@code candidate} last reported a following engine and enough disk space. */
    public static boolean isReady(NodeId candidate, List<PeerStatus> peers) {
        return peers.stream().anyMatch(peer -> peer.member().id().equals(candidate) && rank(peer) == 0);
    }

    /**
     * Returns the reason to yield leadership to a voter with an older engine series, or empty if no such voter is
     * ready. An older engine is not guaranteed to replicate from a newer one.
     *
     * @param engine this node's engine
     */
    public static Optional<String> findVersionProblem(
            Optional<EngineInfo> engine, NodeId selfId, LogState log, List<PeerStatus> peers) {
        Optional<EngineVersion> oldest = oldestReadyVersion(selfId, log, peers);
        return engine.map(info -> EngineVersion.parse(info.version()))
                .filter(version -> isNewerSeries(Optional.of(version), oldest))
                .map(version -> "the engine series " + version + " is newer than another node's, "
                        + oldest.map(EngineVersion::toString).orElse(""));
    }

    /**
     * Returns the oldest engine version among the other voters that are ready to lead. The former leader counts only
     * once it follows, because it may have stopped.
     */
    private static Optional<EngineVersion> oldestReadyVersion(NodeId selfId, LogState log, List<PeerStatus> peers) {
        return peers.stream()
                .filter(peer -> log.voters().contains(peer.member().id())
                        && !peer.member().id().equals(selfId))
                .filter(peer -> rank(peer) == 0
                        && peer.lastKnown() != null
                        && peer.lastKnown().state() == NodeState.FOLLOWING)
                .flatMap(peer -> version(peer.lastKnown()).stream())
                .min(Comparator.naturalOrder());
    }

    private static boolean isNewerSeries(Optional<EngineVersion> version, Optional<EngineVersion> oldest) {
        return version.isPresent() && oldest.isPresent() && version.get().isNewerSeriesThan(oldest.get());
    }

    private static Optional<EngineVersion> version(@Nullable NodeStatus status) {
        return Optional.ofNullable(status)
                .map(NodeStatus::engine)
                .map(engine -> engine.kind().version());
    }

    /**
     * Ranks a peer: 0 if it is ready to lead, 2 if it cannot lead, and 1 if its state is unknown, its disk is full,
     * its engine refuses a setting, or it is about to lose its vote.
     */
    private static int rank(PeerStatus peer) {
        if (peer.member().kind() == NodeKind.WITNESS) {
            return 2;
        }
        if (!peer.reachable() || peer.lastKnown() == null) {
            return peer.lastKnown() == null ? 1 : 2;
        }
        DiskStatus disk = peer.lastKnown().disk();
        if ((disk != null && disk.level() == DiskLevel.FAILED)
                || peer.lastKnown().conditions().contains(NodeStatus.Condition.DISK_SLOW)) {
            return 2;
        }
        boolean lastResort = (disk != null && disk.level() == DiskLevel.REFUSE)
                || peer.lastKnown().conditions().contains(NodeStatus.Condition.SETTING_REFUSED);
        return switch (peer.lastKnown().state()) {
            case FOLLOWING, LEADING -> lastResort || peer.member().kind() == NodeKind.REPLICA ? 1 : 0;
            case STARTING -> 1;
            case STALLED, RESEEDING, DRAINING, STOPPED, FAILED -> 2;
        };
    }
}
