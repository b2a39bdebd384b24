package io.shareddb.api.admin.monitor;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.netty.util.NetUtil;
import io.shareddb.api.admin.monitor.NodeReport.NodeStatistics;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.NodeStatus.Condition;
import io.shareddb.cluster.peer.NodeStatus.DiskLevel;
import io.shareddb.cluster.peer.NodeStatus.DiskStatus;
import io.shareddb.cluster.peer.NodeStatus.EngineSummary;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.peer.Redundancy;
import io.shareddb.cluster.peer.Takeover;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.Members;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One node in the response to {@code GET /v1/cluster}. Unknown values are null. Sequence numbers are strings.
 *
 * @param id the node's ID in the API; see {@link NodeNames}
 * @param memberId the member ID, which changes whenever the node loses its data
 * @param role {@code leader}, {@code follower}, {@code witness} or {@code none}
 * @param state a {@link NodeState}, or {@code UNREACHABLE}, in which case the other values are the last known ones
 * @param reason a human-readable explanation of the state; may be empty
 * @param kind {@code full}, {@code replica} or {@code witness}
 * @param votes whether the node is a voter
 * @param canVote whether the node's Raft log runs and is reachable, and its disk works
 * @param inSync whether the node is the leader, or the leader replicates to it; null if no leader is reachable
 * @param busy whether the node recovers, copies or rebuilds its data; {@code reason} shows the progress
 * @param takeover whether the node could replace the leader promptly; null unless it is a voting follower with an
 *     engine
 * @param address the host at which peers reach the node
 * @param clientAddress the client endpoint, as {@code host:port}
 * @param ui the endpoint of the API and the web UI, as {@code host:port}
 * @param console the URL of the web UI
 * @param committedSeq the last transaction that the node knows to be committed
 * @param receivedSeq equal to {@code committedSeq}; the node's log is complete up to this transaction
 * @param appliedSeq the last transaction that the engine has applied
 * @param lagTransactions the number of transactions known to be committed in the cluster that the engine has not
 *     applied
 * @param lagSeconds how long the oldest unapplied transaction has been waiting
 * @param operatorPid the process ID of the operator
 * @param disk the disk of the data directory
 * @param copyPercent the progress of loading a snapshot or of replaying the log, from 0 to 100
 * @param ageSeconds the age of these values
 * @param clients the number of connected clients
 * @param readsPerSecond the rate of statements that complete without a commit
 * @param roundTripMillis the round-trip time from the responding node; 0 for the responding node itself
 * @param startedAt the start time of the operator, in ISO 8601 and UTC
 * @param version the version of Shared DB
 */
public record NodeView(
        String id,
        String memberId,
        String name,
        String role,
        String state,
        String reason,
        String kind,
        @Nullable Boolean votes,
        boolean canVote,
        @Nullable Boolean inSync,
        boolean busy,
        @Nullable Takeover takeover,
        @JsonIgnore Set<Condition> conditions,
        String address,
        String clientAddress,
        String ui,
        String console,
        @Nullable String committedSeq,
        @Nullable String receivedSeq,
        @Nullable String appliedSeq,
        @Nullable Long lagTransactions,
        @Nullable Double lagSeconds,
        @Nullable Long operatorPid,
        @Nullable EngineSummary engine,
        @Nullable Disk disk,
        @Nullable Double copyPercent,
        double ageSeconds,
        @Nullable Integer clients,
        @Nullable Double readsPerSecond,
        @Nullable Double roundTripMillis,
        @Nullable String startedAt,
        @Nullable String version) {
    /** The state of a node that does not respond. */
    public static final String UNREACHABLE = "UNREACHABLE";

    /** The reason shown for an unreachable node whose last status was a graceful shutdown. */
    static final String WAS_STOPPED = "was stopped";

    /** The reason shown for a follower to which the leader does not replicate. */
    private static final String OUT_OF_SYNC = "has not acknowledged the leader's recent requests, or is far behind";

    /**
     * The disk of a node, and the {@link DiskUsage} of its files. The sizes are null until they have been measured.
     *
     * @param level the name of a {@link io.shareddb.cluster.peer.NodeStatus.DiskLevel}
     * @param freeBytes the space available to the node
     * @param totalBytes the size of the disk
     * @param logBytes the files of the Raft log; until they have been measured, the size of its entries
     * @param dataBytes also null without a managed engine
     */
    public record Disk(
            String level,
            long freeBytes,
            long totalBytes,
            long logBytes,
            @Nullable Long dataBytes,
            @Nullable Long historyBytes,
            @Nullable Long backupBytes,
            @Nullable Long otherBytes,
            @Nullable Long usedBytes,
            @Nullable String measuredAt) {
        static @Nullable Disk of(@Nullable DiskStatus disk, @Nullable NodeStatistics stats) {
            if (disk == null) {
                return null;
            }
            Optional<DiskUsage> usage = Optional.ofNullable(stats).map(NodeStatistics::diskUsage);
            return new Disk(
                    disk.level().name(),
                    disk.freeBytes(),
                    disk.totalBytes(),
                    usage.map(DiskUsage::logBytes).orElse(disk.logBytes()),
                    stats == null || stats.dataBytes() == 0 ? null : Long.valueOf(stats.dataBytes()),
                    usage.map(DiskUsage::historyBytes).orElse(null),
                    usage.map(DiskUsage::backupBytes).orElse(null),
                    usage.map(DiskUsage::otherBytes).orElse(null),
                    usage.map(DiskUsage::usedBytes).orElse(null),
                    usage.map(DiskUsage::measuredAt).orElse(null));
        }
    }

    /** Returns whether the node is leading or following, receives the log, and its disk accepts writes. */
    public boolean healthy() {
        return serves() && !isOutOfSync() && !conditions.contains(Condition.LOGINS_FAIL) && hasWritableDisk();
    }

    boolean hasWritableDisk() {
        return disk == null || DiskLevel.valueOf(disk.level()).acceptsWrites();
    }

    /** Returns whether the leader reports that it does not replicate to this node. */
    public boolean isOutOfSync() {
        return Boolean.FALSE.equals(inSync);
    }

    /** Returns whether the node is a voter that works and, if there is a leader, receives its log. */
    public boolean countsTowardQuorum() {
        return Boolean.TRUE.equals(votes) && canVote && !isOutOfSync();
    }

    /** Returns whether the node is leading or following, regardless of the state of its disk. */
    public boolean serves() {
        return leads() || hasState(NodeState.FOLLOWING);
    }

    /** Returns whether this voter could take over once its log or its applier has caught up. */
    public boolean catchesUp() {
        return takeover == Takeover.LAGGING
                || takeover == Takeover.UNREPLICATED
                || takeover == Takeover.UNCONFIRMED
                || (takeover == Takeover.STALLED && isStillApplying());
    }

    /** Returns whether the applier is stalled without having failed. */
    boolean isStillApplying() {
        return hasState(NodeState.STALLED)
                && !conditions.contains(Condition.HALTED)
                && !awaitsConfirmation()
                && !differs();
    }

    /** Returns whether the node follows, but a self-check has found that its data differs from the leader's. */
    public boolean differs() {
        return reachable() && conditions.contains(Condition.DIFFERS);
    }

    /** Returns whether a self-check can read the node's data. */
    @JsonIgnore
    public boolean isComparable() {
        return serves() || differs();
    }

    /** Returns whether the node follows, but has a table that the leader must compare with its own. */
    public boolean awaitsConfirmation() {
        return reachable() && conditions.contains(Condition.UNCONFIRMED);
    }

    /** Returns whether the node is reachable and is the leader. */
    public boolean leads() {
        return hasState(NodeState.LEADING);
    }

    /** Returns whether the node responded to the last poll. */
    public boolean reachable() {
        return !state.equals(UNREACHABLE);
    }

    /** Returns whether the node is reachable and in the given state. */
    public boolean hasState(NodeState expected) {
        return state.equals(expected.name());
    }

    /** Returns whether the node is of the given kind. */
    public boolean hasKind(NodeKind expected) {
        return kind.equalsIgnoreCase(expected.name());
    }

    /** Returns whether a node is in a graceful shutdown, or has completed one. */
    static boolean isStopping(String state, String reason) {
        return state.equals(NodeState.STOPPED.name())
                || (state.equals(NodeState.DRAINING.name()) && reason.startsWith(NodeStatus.STOPPING));
    }

    /** Builds node views from the cluster-wide data that they share. */
    record Context(NodeNames names, Optional<Members> members, long committedSeq, Redundancy redundancy) {
        NodeView localView(Member member, NodeStatus status, @Nullable NodeStatistics stats) {
            return reachableView(member, status, 0, new ReportedStats(stats, 0.0));
        }

        NodeView peerView(PeerStatus peer, ReportedStats reported) {
            double ageSeconds = peer.age().toMillis() / 1000.0;
            NodeStatus status = peer.lastKnown();
            if (peer.reachable() && status != null) {
                return reachableView(peer.member(), status, ageSeconds, reported);
            }
            String reason = unreachableReason(peer);
            return view(peer.member(), status, UNREACHABLE, "none", reason, ageSeconds, reported.asUnreachable());
        }

        private NodeView reachableView(Member member, NodeStatus status, double ageSeconds, ReportedStats reported) {
            String state = status.state().name();
            boolean deceptive = status.state() == NodeState.FOLLOWING && isOutOfSync(member);
            String reason = status.withAddedReason(deceptive ? OUT_OF_SYNC : "").reason();
            return view(member, status, state, role(member, status), reason, ageSeconds, reported);
        }

        private boolean isOutOfSync(Member member) {
            return Boolean.FALSE.equals(redundancy.isInSync(member.id()));
        }

        private @Nullable Takeover takeover(Member member, @Nullable NodeStatus current) {
            if (member.kind() != NodeKind.FULL
                    || members.filter(log -> log.isVoter(member.id())).isEmpty()) {
                return null;
            }
            if (current == null) {
                return Takeover.UNREACHABLE;
            }
            if (current.state() == NodeState.LEADING || member.id().equals(current.leader())) {
                return null;
            }
            Takeover reported = Takeover.of(current);
            return isOutOfSync(member) ? reported.withoutReplication() : reported;
        }

        private static String unreachableReason(PeerStatus peer) {
            NodeStatus last = peer.lastKnown();
            boolean stopped = last != null && isStopping(last.state().name(), last.reason());
            return stopped ? WAS_STOPPED : peer.problem();
        }

        private NodeView view(
                Member member,
                @Nullable NodeStatus status,
                String state,
                String role,
                String reason,
                double ageSeconds,
                ReportedStats reported) {
            String admin = NetUtil.toSocketAddressString(member.host(), member.adminPort());
            NodeStatistics stats = reported.figures();
            NodeStatus current = state.equals(UNREACHABLE) ? null : status;
            String seq = status == null ? null : String.valueOf(status.committedSeq());
            return new NodeView(
                    names.of(member),
                    member.id().value(),
                    member.name(),
                    role,
                    state,
                    reason,
                    member.kind().name().toLowerCase(Locale.ROOT),
                    members.map(log -> log.isVoter(member.id())).orElse(null),
                    current != null && current.canVote(),
                    redundancy.isInSync(member.id()),
                    current != null && isBusy(current),
                    takeover(member, current),
                    current == null ? Set.of() : current.conditions(),
                    member.host(),
                    NetUtil.toSocketAddressString(member.host(), member.clientPort()),
                    admin,
                    "http://" + admin,
                    seq,
                    seq,
                    status == null ? null : String.valueOf(status.appliedSeq()),
                    status == null ? null : Long.valueOf(Math.max(0, committedSeq - status.appliedSeq())),
                    status == null ? null : Double.valueOf(status.lagSeconds()),
                    status == null ? null : Long.valueOf(status.operatorPid()),
                    status == null ? null : status.engine(),
                    status == null ? null : Disk.of(status.disk(), stats),
                    status == null ? null : status.copyPercent(),
                    ageSeconds,
                    stats == null ? null : Integer.valueOf(stats.clients()),
                    stats == null ? null : Double.valueOf(stats.readsPerSecond()),
                    reported.roundTripMillis(),
                    stats == null ? null : stats.startedAt(),
                    stats == null ? null : stats.version());
        }
    }

    /**
     * The statistics that a node last reported.
     *
     * @param figures null if the node has not reported yet
     * @param roundTripMillis the time that the node took to respond
     */
    record ReportedStats(
            @Nullable NodeStatistics figures, @Nullable Double roundTripMillis) {
        static final ReportedStats NONE = new ReportedStats(null, null);

        /** Returns the statistics to show for an unreachable node, with all client activity reset to zero. */
        ReportedStats asUnreachable() {
            NodeStatistics lastStats = figures;
            return lastStats == null
                    ? NONE
                    : new ReportedStats(
                            new NodeStatistics(
                                    lastStats.startedAt(),
                                    lastStats.version(),
                                    0,
                                    0,
                                    0,
                                    null,
                                    null,
                                    lastStats.dataBytes(),
                                    lastStats.oldestSeq(),
                                    lastStats.diskUsage()),
                            null);
        }
    }

    private static boolean isBusy(NodeStatus status) {
        return status.copyPercent() != null || status.conditions().contains(Condition.LOADING_DATA);
    }

    private static String role(Member member, NodeStatus status) {
        if (member.kind() == NodeKind.WITNESS) {
            return status.state() == NodeState.FOLLOWING ? "witness" : "none";
        }
        return status.state() == NodeState.LEADING
                ? "leader"
                : status.state() == NodeState.FOLLOWING || status.state() == NodeState.STALLED ? "follower" : "none";
    }
}
