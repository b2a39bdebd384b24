package io.shareddb.api.admin.monitor;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.peer.DiskLevel;
import io.shareddb.cluster.peer.DiskStatus;
import io.shareddb.cluster.peer.EngineSummary;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.Members;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One node in {@code GET /v1/cluster}. What is not known is null. Sequence numbers are strings.
 *
 * @param id what the API calls it, see {@link NodeNames}
 * @param memberId another one whenever it has lost its data
 * @param role {@code leader}, {@code follower}, {@code witness} or {@code none}
 * @param state of {@link NodeState}, or {@code UNREACHABLE}: then the figures are the last known ones
 * @param reason for people; empty when there is nothing to say
 * @param kind {@code full}, {@code replica} or {@code witness}
 * @param votes whether its disk counts and it may lead; null when that is not known
 * @param address host under which the others reach it
 * @param mysql where clients connect, {@code host:port}
 * @param ui where the management API and the pages are, {@code host:port}
 * @param console the same as URL
 * @param committedSeq the last transaction that it knows to be committed
 * @param receivedSeq the same: its log has everything up to there
 * @param appliedSeq the last transaction that its engine holds
 * @param lagTransactions how many committed ones its engine lacks, as far as the cluster knows
 * @param lagSeconds how long the oldest transaction that its engine lacks has been waiting
 * @param operatorPid its process
 * @param disk where its data lies
 * @param copyPercent how much of the copy that its engine gets is loaded, 0 to 100
 * @param ageSeconds how old these figures are
 * @param clients that are connected to it
 * @param readsPerSecond statements that it answers without a commit
 * @param roundTripMillis how long it takes to answer the node that is asked; 0 for that one itself
 * @param startedAt its operator; ISO 8601, UTC
 * @param version of Shared DB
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
        String address,
        String mysql,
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
    /** The state of a node that does not answer. */
    public static final String UNREACHABLE = "UNREACHABLE";

    /** The reason of a node that does not answer, and said that last. */
    static final String WAS_STOPPED = "was stopped";

    /**
     * The disk of its data directory.
     *
     * @param level of {@link io.shareddb.cluster.peer.DiskLevel}
     * @param freeBytes what is left for the node
     * @param totalBytes its size
     * @param logBytes what the replicated log takes of it
     * @param dataBytes what the engine's files take; null if that is not known
     */
    public record Disk(
            String level,
            long freeBytes,
            long totalBytes,
            long logBytes,
            @Nullable Long dataBytes) {
        private static @Nullable Disk of(@Nullable DiskStatus disk, @Nullable NodeFigures figures) {
            return disk == null
                    ? null
                    : new Disk(
                            disk.level().name(),
                            disk.freeBytes(),
                            disk.totalBytes(),
                            disk.logBytes(),
                            figures == null || figures.dataBytes() == 0 ? null : Long.valueOf(figures.dataBytes()));
        }
    }

    /** Tells whether the node leads or follows, and has a disk that takes writes. */
    public boolean healthy() {
        return serves() && (disk == null || DiskLevel.valueOf(disk.level()).takesWrites());
    }

    /** Tells whether the node leads or follows, whatever the state of its disk. */
    public boolean serves() {
        return state.equals(NodeState.LEADING.name()) || state.equals(NodeState.FOLLOWING.name());
    }

    /** Tells whether a node is in a graceful shutdown, or has completed one. */
    static boolean isStopping(String state, String reason) {
        return state.equals(NodeState.STOPPED.name())
                || (state.equals(NodeState.DRAINING.name()) && reason.startsWith(NodeStatus.STOPPING));
    }

    /** How a node is to be shown, beside its member and its status. */
    record Context(NodeNames names, Optional<Members> members, long committedSeq) {
        NodeView own(Member member, NodeStatus status, @Nullable NodeFigures figures) {
            return view(
                    member,
                    status,
                    status.state().name(),
                    role(member, status),
                    status.reason(),
                    0,
                    new Heard(figures, 0.0));
        }

        NodeView peer(PeerStatus peer, Heard heard) {
            double age = peer.age().toMillis() / 1000.0;
            NodeStatus status = peer.lastKnown();
            return peer.reachable() && status != null
                    ? view(
                            peer.member(),
                            status,
                            status.state().name(),
                            role(peer.member(), status),
                            status.reason(),
                            age,
                            heard)
                    : view(peer.member(), status, UNREACHABLE, "none", absence(peer), age, heard.lost());
        }

        private static String absence(PeerStatus peer) {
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
                double age,
                Heard heard) {
            String host = member.host().indexOf(':') >= 0 ? "[" + member.host() + "]" : member.host();
            NodeFigures figures = heard.figures();
            String seq = status == null ? null : String.valueOf(status.committedSeq());
            return new NodeView(
                    names.of(member),
                    member.id().value(),
                    member.name(),
                    role,
                    state,
                    reason,
                    member.kind().name().toLowerCase(Locale.ROOT),
                    members.map(log -> log.votes(member.id())).orElse(null),
                    member.host(),
                    host + ":" + member.mysqlPort(),
                    host + ":" + member.uiPort(),
                    "http://" + host + ":" + member.uiPort(),
                    seq,
                    seq,
                    status == null ? null : String.valueOf(status.appliedSeq()),
                    status == null ? null : Long.valueOf(Math.max(0, committedSeq - status.appliedSeq())),
                    status == null ? null : Double.valueOf(status.lagSeconds()),
                    status == null ? null : Long.valueOf(status.operatorPid()),
                    status == null ? null : status.engine(),
                    status == null ? null : Disk.of(status.disk(), figures),
                    status == null ? null : status.copyPercent(),
                    age,
                    figures == null ? null : Integer.valueOf(figures.clients()),
                    figures == null ? null : Double.valueOf(figures.readsPerSecond()),
                    heard.roundTripMillis(),
                    figures == null ? null : figures.startedAt(),
                    figures == null ? null : figures.version());
        }
    }

    /**
     * What a node said of itself last.
     *
     * @param figures null if it said nothing yet
     * @param roundTripMillis how long it took to answer
     */
    record Heard(@Nullable NodeFigures figures, @Nullable Double roundTripMillis) {
        static final Heard NOTHING = new Heard(null, null);

        /** It does not answer any more, so it serves nobody that is known of. */
        Heard lost() {
            NodeFigures known = figures;
            return known == null
                    ? NOTHING
                    : new Heard(
                            new NodeFigures(
                                    known.startedAt(),
                                    known.version(),
                                    0,
                                    0,
                                    0,
                                    null,
                                    null,
                                    known.dataBytes(),
                                    known.oldestSeq()),
                            null);
        }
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
