package io.shareddb.cluster.membership;

import io.shareddb.cluster.bootstrap.EngineSeries;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.MemberDirectory;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.OperationClient.JoinRequest;
import io.shareddb.cluster.peer.OperationClient.JoinResult;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.PeerClient;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.EngineProbeResult;
import io.shareddb.engine.PreviousOwner;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.AppendException;
import io.shareddb.log.LogSegment;
import io.shareddb.log.LogState;
import io.shareddb.log.MemberChange;
import io.shareddb.log.MemberChange.Kind;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.ReplicatedLog;
import io.shareddb.log.io.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the cluster's membership. Changes are made one at a time, and each is an entry in the Raft log. Thread-safe,
 * except for {@link #tick}.
 *
 * <pre>
 * join          adds a new node as a learner; first removes an unreachable member with the same address
 * tick          on the leader: promotes a learner, except a replica, once it has caught up and its engine
 *               follows; demotes a voter that has restarted as a replica, and removes one that has long been
 *               unreachable, if enough voters remain
 * remove        removes a node at an administrator's request
 * replace       removes a node whose log is unusable, so that it can rejoin under a new id
 * onPeerReport  on every node: detects that this node was removed, or left out of a recovery
 * </pre>
 *
 * <p>This class keeps no state about a change in progress. The next step follows from the membership in the log, so any
 * leader can continue where its predecessor stopped.
 */
public final class MembershipManager {
    private static final Logger log = LoggerFactory.getLogger(MembershipManager.class);

    /** The number of entries by which a learner may lag when it is promoted. It receives them a moment later. */
    private static final long MAX_PROMOTION_LAG_ENTRIES = 1_000;

    /**
     * The settings for membership changes.
     *
     * @param size the number of voters to keep when unreachable voters are removed
     * @param replaceAfter how long a voter may be unreachable before it is removed, or empty to never remove it
     * @param maxReplayBytes the maximum size of the log, in bytes, that a node with an empty engine replays. Beyond
     *     this limit a snapshot is cheaper, so the node's log starts at the current index and its engine is reseeded.
     */
    public record Settings(int size, Optional<Duration> replaceAfter, long maxReplayBytes) {}

    private final Member self;
    private final Membership formation;
    private final ReplicatedLog raftLog;
    private final Supplier<Optional<LogState>> logState;
    private final MemberDirectory directory;
    private final Supplier<List<PeerStatus>> peers;
    private final PeerClient client;
    private final Settings settings;
    private final Supplier<Optional<EngineKind>> engine;
    private final Consumer<String> removalListener;
    private volatile Function<MemberChange, CompletionStage<Void>> beforeChange =
            change -> CompletableFuture.completedFuture(null);
    private final AtomicBoolean changeInProgress = new AtomicBoolean();
    private final AtomicBoolean leftBehind = new AtomicBoolean();
    private volatile @Nullable Members reportedMembers; // The newest committed membership reported by a peer.

    /**
     * Creates a manager.
     *
     * @param logState supplies the state of the Raft log, or empty before the log has started
     * @param peers supplies the last known status of the other members
     * @param engine supplies the kind of this node's engine, or empty before the engine has started
     * @param removalListener called with the reason when the cluster continues without this node; may be called more
     *     than once
     */
    public MembershipManager(
            Member self,
            Membership formation,
            ReplicatedLog raftLog,
            Supplier<Optional<LogState>> logState,
            MemberDirectory directory,
            Supplier<List<PeerStatus>> peers,
            PeerClient client,
            Settings settings,
            Supplier<Optional<EngineKind>> engine,
            Consumer<String> removalListener) {
        this.self = self;
        this.formation = formation;
        this.raftLog = raftLog;
        this.logState = logState;
        this.directory = directory;
        this.peers = peers;
        this.client = client;
        this.settings = settings;
        this.engine = engine;
        this.removalListener = removalListener;
    }

    /** Sets a step that must succeed before each change of the log's members. The step must not block. */
    public void beforeChange(Function<MemberChange, CompletionStage<Void>> step) {
        beforeChange = step;
    }

    /** Returns the latest membership that this node knows to be committed. */
    public Optional<Members> members() {
        return logState.get().map(LogState::committedMembers);
    }

    private static <T> CompletionStage<T> refuse(String reason) {
        return CompletableFuture.failedFuture(new OperationException(reason));
    }

    private Optional<LogState> stateIfLeader() {
        return logState.get()
                .filter(current -> current.ready()
                        && current.leader().filter(self.id()::equals).isPresent());
    }

    /**
     * Admits a new node as a learner. The stage fails with {@link OperationException} if the request is refused, and
     * the node then retries.
     */
    public CompletionStage<JoinResult> join(JoinRequest request) {
        Member joining = request.member();
        Optional<LogState> current = stateIfLeader();
        if (!request.clusterName().equals(formation.clusterName())) {
            return refuse("the cluster's name is '" + formation.clusterName() + "', not '" + request.clusterName()
                    + "' (see CLUSTER_NAME)");
        }
        if (current.isEmpty()) {
            return refuse(self.describe() + " is not the leader");
        }
        if (current.get().committedMembers().contains(joining.id())) {
            directory.addIfAbsent(joining);
            return buildJoinResult(request);
        }
        return client.fetchReport(joining.clusterAddress())
                .handle((report, failure) -> {
                    if (failure != null || !report.member().id().equals(joining.id())) {
                        String cause = failure == null
                                ? "another node answers there"
                                : Failures.unwrap(failure).getMessage();
                        throw new OperationException(
                                "the node does not answer at its advertised address " + joining.clusterAddress() + ": "
                                        + cause + " (check ADVERTISE_HOST and ADVERTISE_CLUSTER_PORT)");
                    }
                    checkEngine(report.found());
                    return report;
                })
                .thenCompose(report -> removePredecessor(joining, report.found()))
                .thenCompose(_ -> {
                    directory.addJoining(joining);
                    log.info("{} joins as {}", joining.describe(), joining.kind());
                    return applyChange(Kind.ADD, joining.id());
                })
                .thenCompose(members -> buildJoinResult(request));
    }

    private void checkEngine(@Nullable EngineProbeResult joining) {
        engine.get()
                .flatMap(localKind -> Optional.ofNullable(joining)
                        .map(EngineProbeResult::kind)
                        .flatMap(kind -> EngineSeries.findIncompatibility(localKind, kind)))
                .ifPresent(problem -> {
                    throw new OperationException(problem);
                });
    }

    /**
     * Builds the response to a join request. The new member's log starts at index 1 or, if this node's log is
     * compacted, at the latest snapshot. If its engine is empty and a replay is impossible or too costly, the log
     * starts at the current index.
     */
    private CompletionStage<JoinResult> buildJoinResult(JoinRequest request) {
        List<Member> members = directory.members();
        boolean logStartsAtFirstEntry =
                logState.get().filter(current -> current.firstIndex() <= 1).isPresent();
        if (request.empty() && (!logStartsAtFirstEntry || closedSegmentBytes() > settings.maxReplayBytes())) {
            return raftLog.currentSnapshot()
                    .thenApply(start -> new JoinResult(formation, members, JoinResult.Start.of(start)));
        }
        return logStartsAtFirstEntry
                ? CompletableFuture.completedFuture(new JoinResult(formation, members, null))
                : raftLog.latestSnapshot()
                        .thenApply(start -> new JoinResult(
                                formation,
                                members,
                                JoinResult.Start.of(start.orElseThrow(() -> new OperationException(
                                        "the Raft log has lost its first entries, but has no marker")))));
    }

    /** Returns the size of all log segments except the newest, which contains unused space. */
    private long closedSegmentBytes() {
        List<LogSegment> segments = raftLog.segments();
        return segments.stream()
                .limit(Math.max(0, segments.size() - 1))
                .mapToLong(LogSegment::bytes)
                .sum();
    }

    /** Removes the member that lost its data directory: the previous owner of the joining node's engine or address. */
    private CompletionStage<Void> removePredecessor(Member joining, @Nullable EngineProbeResult found) {
        Members members = stateIfLeader()
                .map(LogState::committedMembers)
                .orElseThrow(() -> new OperationException("leadership was lost"));
        Optional<String> owner =
                Optional.ofNullable(found).map(EngineProbeResult::previous).map(PreviousOwner::node);
        if (owner.equals(Optional.of(self.id().value()))) {
            return refuse("its engine belongs to the leader (check ENGINE_HOST)");
        }
        for (PeerStatus peer : peers.get()) {
            Member former = peer.member();
            boolean replaced = owner.equals(Optional.of(former.id().value()))
                    || former.clusterAddress().equals(joining.clusterAddress());
            if (replaced && !former.id().equals(joining.id()) && members.contains(former.id())) {
                if (peer.reachable()) {
                    return refuse(former.describe() + " was reachable a moment ago and is being checked again");
                }
                log.info("{} replaces {}, which is removed", joining.describe(), former.id());
                return applyChange(Kind.REMOVE, former.id()).thenAccept(_ -> {});
            }
        }
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Removes a node other than the leader. Must be called on the leader. The stage fails with
     * {@link OperationException} if the removal is refused.
     *
     * @param force whether to remove the node even if too few of the remaining nodes are reachable or have an
     *     up-to-date engine
     */
    public CompletionStage<Members> remove(NodeId node, boolean force) {
        return remove(node, force, true);
    }

    /**
     * Removes a node from the Raft log's membership.
     *
     * @param permanent whether the node's engine leaves the cluster too
     */
    private CompletionStage<Members> remove(NodeId node, boolean force, boolean permanent) {
        Optional<LogState> current = stateIfLeader();
        if (current.isEmpty()) {
            return refuse(self.describe() + " is not the leader");
        }
        Members members = current.get().committedMembers();
        if (!members.contains(node)) {
            return CompletableFuture.completedFuture(members);
        }
        if (node.equals(self.id())) {
            return refuse(node + " is the leader: run 'shareddb cluster switchover' first");
        }
        if (members.isVoter(node) && !force && !hasQuorumWithout(current.get(), node)) {
            return refuse("without " + node + " only " + countLiveVoters(current.get(), node) + " of "
                    + (members.voters().size() - 1) + " voters are reachable (expected: more than half)");
        }
        Optional<String> shortage = permanent && !force ? findEngineShortage(node) : Optional.empty();
        if (shortage.isPresent()) {
            return refuse(shortage.get());
        }
        return applyChange(Kind.REMOVE, node);
    }

    /**
     * Removes a node whose log is unusable, so that it can rejoin under a new id. Must be called on the leader. The
     * stage fails with {@link OperationException} if the removal is refused.
     *
     * <p>Nodes are normally replaced one at a time, because each counts as lost until it has rejoined. If an
     * administrator has shrunk the cluster, no node is expected to return. It is then enough that at least two voters
     * remain and all of them are reachable.
     *
     * @param reason the human-readable reason
     */
    public CompletionStage<Members> replace(NodeId node, String reason) {
        Optional<LogState> current = stateIfLeader();
        Optional<Members> members = current.map(LogState::committedMembers);
        if (members.isPresent() && members.get().isVoter(node)) {
            int remaining = members.get().voters().size() - 1;
            long liveVoters = countLiveVoters(current.get(), node);
            if (remaining < settings.size() - 1 && (remaining < 2 || liveVoters < remaining)) {
                return refuse("without " + node + " only " + remaining
                        + " voters are left, of which " + liveVoters + " are reachable (expected: at least "
                        + (settings.size() - 1) + ", or two that are both reachable; add voters first)");
            }
            log.warn("{} will be replaced: {}", node, reason);
        }
        return remove(node, false, false);
    }

    /**
     * Counts the voters other than {@code excluded} that are reachable, and to which the log replicates. A voter that
     * lacks entries which this node has compacted cannot acknowledge new ones.
     */
    private long countLiveVoters(LogState current, NodeId excluded) {
        List<PeerStatus> statuses = peers.get();
        return current.committedMembers().voters().stream()
                .filter(voter -> !voter.equals(excluded))
                .filter(voter -> voter.equals(self.id())
                        || (current.matchIndex().getOrDefault(voter, 0L) >= current.firstIndex() - 1
                                && raftLog.followersInSync().contains(voter)
                                && statuses.stream()
                                        .anyMatch(peer -> peer.reachable()
                                                && peer.member().id().equals(voter))))
                .count();
    }

    /**
     * Returns why too few up-to-date engines would remain without {@code node}. Returns empty if enough remain, or if
     * that node has no up-to-date engine.
     */
    private Optional<String> findEngineShortage(NodeId node) {
        List<PeerStatus> statuses = peers.get();
        boolean hasUpToDateEngine = statuses.stream()
                .anyMatch(peer -> peer.member().id().equals(node) && hasEngine(peer) && isUpToDate(peer));
        List<PeerStatus> remaining = statuses.stream()
                .filter(peer -> hasEngine(peer) && !peer.member().id().equals(node))
                .filter(peer -> members()
                        .filter(current -> current.contains(peer.member().id()))
                        .isPresent())
                .toList();
        List<String> outdated = remaining.stream()
                .filter(peer -> !peer.reachable() || !isUpToDate(peer))
                .map(peer -> peer.member().name())
                .toList();
        int engines = remaining.size() + 1;
        int upToDate = engines - outdated.size();
        return hasUpToDateEngine && upToDate * 2 <= engines
                ? Optional.of("without " + node + " only " + upToDate + " of " + engines + " engines "
                        + (upToDate == 1 ? "is" : "are")
                        + " known to be up to date (expected: more than half; wait for "
                        + String.join(", ", outdated) + ", or use force)")
                : Optional.empty();
    }

    private static boolean hasEngine(PeerStatus peer) {
        return peer.member().kind() != NodeKind.WITNESS;
    }

    private static boolean isUpToDate(PeerStatus peer) {
        NodeStatus status = peer.lastKnown();
        return status != null && status.state() == NodeState.FOLLOWING;
    }

    private boolean hasQuorumWithout(LogState current, NodeId node) {
        return countLiveVoters(current, node) * 2
                > current.committedMembers().voters().size() - 1;
    }

    private CompletionStage<Members> applyChange(Kind kind, NodeId node) {
        Optional<LogState> current = stateIfLeader();
        if (current.isEmpty()) {
            return refuse(self.describe() + " is not the leader");
        }
        MemberChange change =
                new MemberChange(kind, node, current.get().committedMembers().index());
        CompletionStage<Void> prepared = beforeChange.apply(change);
        return prepared.thenCompose(_ -> raftLog.changeMembers(change)).handle((members, failure) -> {
            if (failure != null) {
                Throwable cause = Failures.unwrap(failure);
                throw cause instanceof AppendException || cause instanceof IllegalArgumentException
                        ? new OperationException(String.valueOf(cause.getMessage()))
                        : new CompletionException(cause);
            }
            log.info("{} decided: {} {}; voters {} of {}", self.id(), kind, node, members.voters(), members.all());
            return members;
        });
    }

    /**
     * Starts the next pending membership change, if any. Must be called periodically from a single thread.
     *
     * @param promotable accepts the learners that may be promoted
     */
    public void tick(Predicate<NodeId> promotable) {
        Optional<LogState> current = logState.get();
        current.map(LogState::members).map(this::newestMembership).ifPresent(directory::applyMembership);
        Optional<LogState> leading = stateIfLeader();
        if (leading.isEmpty()
                || !leading.get().isMembershipCommitted()
                || !changeInProgress.compareAndSet(false, true)) {
            return;
        }
        MemberChange pendingChange = nextChange(leading.get(), promotable);
        if (pendingChange == null) {
            changeInProgress.set(false);
            return;
        }
        applyChange(pendingChange.kind(), pendingChange.node()).whenComplete((members, failure) -> {
            changeInProgress.set(false);
            if (failure != null) {
                log.info(
                        "{} {} will be retried: {}",
                        pendingChange.kind(),
                        pendingChange.node(),
                        Failures.unwrap(failure).getMessage());
            }
        });
    }

    /**
     * Returns the newer of the local membership and the one reported by peers. A node whose log lags must find members
     * that joined in the meantime, because they may be the only ones that can help it catch up.
     */
    private Members newestMembership(Members localMembers) {
        Members peerMembers = reportedMembers;
        return peerMembers != null && peerMembers.index() > localMembers.index() && peerMembers.contains(self.id())
                ? peerMembers
                : localMembers;
    }

    private @Nullable MemberChange nextChange(LogState current, Predicate<NodeId> promotable) {
        Members members = current.committedMembers();
        for (PeerStatus peer : peers.get()) {
            NodeId id = peer.member().id();
            if (members.contains(id)
                    && !members.isVoter(id)
                    && peer.member().kind().votes()
                    && hasCaughtUp(peer, current)
                    && promotable.test(id)) {
                return new MemberChange(Kind.PROMOTE, id, members.index());
            }
            if (members.isVoter(id) && shouldEvict(peer, current)) {
                log.warn(
                        "{} has been unreachable for {}s and is being removed",
                        peer.member().describe(),
                        peer.age().toSeconds());
                return new MemberChange(Kind.REMOVE, id, members.index());
            }
        }
        return peers.get().stream()
                .filter(peer -> shouldDemote(peer, current))
                .map(peer -> new MemberChange(Kind.DEMOTE, peer.member().id(), members.index()))
                .findFirst()
                .orElse(null);
    }

    /** A wrong setting must neither stop writes nor end failover, so a working quorum with two engines remains. */
    private boolean shouldDemote(PeerStatus peer, LogState current) {
        Members members = current.committedMembers();
        if (self.kind() != NodeKind.FULL
                || peer.member().kind().votes()
                || !peer.reachable()
                || !members.isVoter(peer.member().id())) {
            return false;
        }
        List<PeerStatus> staying = peers.get().stream()
                .filter(other -> !other.member().id().equals(peer.member().id()))
                .filter(other -> members.isVoter(other.member().id()) && hasCaughtUp(other, current))
                .toList();
        return (staying.size() + 1) * 2 > members.voters().size() - 1
                && (settings.size() == 1 || staying.stream().anyMatch(MembershipManager::hasEngine));
    }

    private boolean hasCaughtUp(PeerStatus peer, LogState current) {
        long match = current.matchIndex().getOrDefault(peer.member().id(), 0L);
        return peer.reachable()
                && peer.lastKnown() != null
                && peer.lastKnown().state() == NodeState.FOLLOWING
                && raftLog.followersInSync().contains(peer.member().id())
                && current.commitIndex() - match <= MAX_PROMOTION_LAG_ENTRIES;
    }

    private boolean shouldEvict(PeerStatus peer, LogState current) {
        return settings.replaceAfter().isPresent()
                && !peer.reachable()
                && peer.age().compareTo(settings.replaceAfter().get()) > 0
                && current.committedMembers().voters().size() > settings.size()
                && hasQuorumWithout(current, peer.member().id())
                && findEngineShortage(peer.member().id()).isEmpty();
    }

    /** Handles a report from another member of this cluster or of its successor. */
    public void onPeerReport(PeerReport report) {
        if (report.promotes(formation.clusterId(), self.id())) {
            return;
        }
        Membership peerCluster = report.agreed();
        if (peerCluster != null && report.leavesBehind(formation.clusterId(), self.id())) {
            if (!leftBehind.getAndSet(true)) { // Peers repeat it at every poll.
                log.error(
                        "{} reports that this cluster was recovered as {} without this node",
                        report.member().describe(),
                        peerCluster.clusterId());
            }
            removalListener.accept(report.describeLeftBehind());
            return;
        }
        Members peerMembers = report.log();
        Members before = reportedMembers;
        if (peerMembers != null && (before == null || peerMembers.index() > before.index())) {
            reportedMembers = peerMembers;
        }
        Members localMembers = members().orElse(null);
        if (peerMembers != null
                && localMembers != null
                && peerMembers.index() > localMembers.index()
                && localMembers.contains(self.id())
                && !peerMembers.contains(self.id())) {
            if (before == null || peerMembers.index() > before.index()) { // Peers repeat it at every poll.
                log.warn(
                        "{} reports that this node was removed: members {}",
                        report.member().describe(),
                        peerMembers.all());
            }
            removalListener.accept("was removed from the cluster");
        }
    }
}
