package io.shareddb.cluster.membership;

import io.shareddb.cluster.bootstrap.EngineSeries;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.MemberDirectory;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.peer.Failures;
import io.shareddb.cluster.peer.JoinRequest;
import io.shareddb.cluster.peer.JoinResult;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.PeerClient;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.FoundEngine;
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
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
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
 *               follows; removes a voter that has long been unreachable, if enough voters remain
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
    private static final long NEARLY_CAUGHT_UP = 1_000;

    /**
     * The settings for membership changes.
     *
     * @param size the number of voters to keep when unreachable voters are removed
     * @param replaceAfter how long a voter may be unreachable before it is removed, or empty to never remove it
     * @param sentLogBytes the most old log data, in bytes, to send to a node with an empty engine for replay. Beyond
     *     this limit a snapshot is cheaper, so the node's log starts at the current index and its engine is reseeded.
     */
    public record Settings(int size, Optional<Duration> replaceAfter, long sentLogBytes) {}

    private final Member own;
    private final Membership formation;
    private final ReplicatedLog replicated;
    private final Supplier<Optional<LogState>> state;
    private final MemberDirectory directory;
    private final Supplier<List<PeerStatus>> peers;
    private final PeerClient client;
    private final Settings settings;
    private final Supplier<Optional<EngineKind>> engine;
    private final Consumer<String> removed;
    private final AtomicBoolean changing = new AtomicBoolean();
    private volatile @Nullable Members decided; // The newest committed membership reported by a peer.

    /**
     * Creates a manager.
     *
     * @param state supplies the state of the Raft log, or empty before the log has started
     * @param peers supplies the last known status of the other members
     * @param engine supplies the kind of this node's engine, or empty before the engine has started
     * @param removed called with the reason when the cluster continues without this node; may be called more than once
     */
    public MembershipManager(
            Member own,
            Membership formation,
            ReplicatedLog replicated,
            Supplier<Optional<LogState>> state,
            MemberDirectory directory,
            Supplier<List<PeerStatus>> peers,
            PeerClient client,
            Settings settings,
            Supplier<Optional<EngineKind>> engine,
            Consumer<String> removed) {
        this.own = own;
        this.formation = formation;
        this.replicated = replicated;
        this.state = state;
        this.directory = directory;
        this.peers = peers;
        this.client = client;
        this.settings = settings;
        this.engine = engine;
        this.removed = removed;
    }

    /** Returns the latest membership that this node knows to be committed. */
    public Optional<Members> members() {
        return state.get().map(LogState::committedMembers);
    }

    private static OperationException refused(String why) {
        return new OperationException(why);
    }

    private Optional<LogState> leading() {
        return state.get()
                .filter(now ->
                        now.ready() && now.leader().filter(own.id()::equals).isPresent());
    }

    /**
     * Admits a new node as a learner. The stage fails with {@link OperationException} if the request is refused, and
     * the node then retries.
     */
    public CompletionStage<JoinResult> join(JoinRequest request) {
        Member joining = request.member();
        Optional<LogState> now = leading();
        if (!request.clusterName().equals(formation.clusterName())) {
            return CompletableFuture.failedFuture(refused("the cluster's name is '" + formation.clusterName()
                    + "', not '" + request.clusterName() + "' (see CLUSTER_NAME)"));
        }
        if (now.isEmpty()) {
            return CompletableFuture.failedFuture(refused(own.describe() + " is not the leader"));
        }
        if (now.get().committedMembers().has(joining.id())) {
            directory.update(joining);
            return result(request);
        }
        return client.report(joining.api())
                .handle((report, failure) -> {
                    if (failure != null || !report.member().id().equals(joining.id())) {
                        String cause = failure == null
                                ? "another node answers there"
                                : Failures.cause(failure).getMessage();
                        throw refused("the node does not answer at its advertised address " + joining.api() + ": "
                                + cause + " (check ADVERTISE_HOST and ADVERTISE_CLUSTER_PORT)");
                    }
                    checkEngine(report.found());
                    return report;
                })
                .thenCompose(report -> removePredecessor(joining, report.found()))
                .thenCompose(done -> {
                    directory.expect(joining);
                    log.info("{} joins as {}", joining.describe(), joining.kind());
                    return change(Kind.ADD, joining.id());
                })
                .thenCompose(members -> result(request));
    }

    private void checkEngine(@Nullable FoundEngine joining) {
        engine.get()
                .flatMap(own -> Optional.ofNullable(joining)
                        .map(FoundEngine::kind)
                        .flatMap(kind -> EngineSeries.problem(own, kind)))
                .ifPresent(problem -> {
                    throw refused(problem);
                });
    }

    /**
     * Builds the response to a join request. The new member's log starts at index 1 or, if this node's log is
     * compacted, at the latest snapshot. If its engine is empty and a replay is impossible or too costly, the log
     * starts at the current index.
     */
    private CompletionStage<JoinResult> result(JoinRequest request) {
        List<Member> members = directory.members();
        boolean whole = state.get().filter(now -> now.firstIndex() <= 1).isPresent();
        if (request.empty() && (!whole || oldBytes() > settings.sentLogBytes())) {
            return replicated
                    .presentStart()
                    .thenApply(start -> new JoinResult(formation, members, JoinResult.Start.of(start)));
        }
        return whole
                ? CompletableFuture.completedFuture(new JoinResult(formation, members, null))
                : replicated
                        .newestStart()
                        .thenApply(start -> new JoinResult(
                                formation,
                                members,
                                JoinResult.Start.of(start.orElseThrow(
                                        () -> refused("the Raft log has lost its first entries, but has no marker")))));
    }

    /** Returns the size of all log segments except the newest, which contains unused space. */
    private long oldBytes() {
        List<LogSegment> files = replicated.segments();
        return files.stream()
                .limit(Math.max(0, files.size() - 1))
                .mapToLong(LogSegment::bytes)
                .sum();
    }

    /** Removes the member that lost its data directory: the previous owner of the engine, or of the address. */
    private CompletionStage<Void> removePredecessor(Member joining, @Nullable FoundEngine found) {
        Members members = leading().map(LogState::committedMembers).orElseThrow(() -> refused("leadership was lost"));
        Optional<String> owner =
                Optional.ofNullable(found).map(FoundEngine::previous).map(PreviousOwner::node);
        if (owner.equals(Optional.of(own.id().value()))) {
            return CompletableFuture.failedFuture(refused("its engine belongs to the leader (check ENGINE_HOST)"));
        }
        for (PeerStatus peer : peers.get()) {
            Member former = peer.member();
            boolean replaced = owner.equals(Optional.of(former.id().value()))
                    || former.api().equals(joining.api());
            if (replaced && !former.id().equals(joining.id()) && members.has(former.id())) {
                if (peer.reachable()) {
                    return CompletableFuture.failedFuture(
                            refused(former.describe() + " was reachable a moment ago and is being checked again"));
                }
                log.info("{} replaces {}, which is removed", joining.describe(), former.id());
                return change(Kind.REMOVE, former.id()).thenAccept(done -> {});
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
     * @param forGood whether the node's engine leaves the cluster too
     */
    private CompletionStage<Members> remove(NodeId node, boolean force, boolean forGood) {
        Optional<LogState> now = leading();
        if (now.isEmpty()) {
            return CompletableFuture.failedFuture(refused(own.describe() + " is not the leader"));
        }
        Members members = now.get().committedMembers();
        if (!members.has(node)) {
            return CompletableFuture.completedFuture(members);
        }
        if (node.equals(own.id())) {
            return CompletableFuture.failedFuture(
                    refused(node + " is the leader: run 'shareddb cluster switchover' first"));
        }
        if (members.votes(node) && !force && !enoughWithout(now.get(), node)) {
            return CompletableFuture.failedFuture(refused("without " + node + " only " + living(now.get(), node)
                    + " of " + (members.voters().size() - 1) + " voters are reachable (expected: more than half)"));
        }
        Optional<String> tooFew = forGood && !force ? tooFewEngines(node) : Optional.empty();
        if (tooFew.isPresent()) {
            return CompletableFuture.failedFuture(refused(tooFew.get()));
        }
        return change(Kind.REMOVE, node);
    }

    /**
     * Removes a node whose log is unusable, so that it can rejoin under a new id. Must be called on the leader. The
     * stage fails with {@link OperationException} if the removal is refused.
     *
     * <p>Nodes are normally replaced one at a time, because each counts as lost until it has rejoined. If an
     * administrator has shrunk the cluster, no node is expected to return. It is then enough that at least two voters
     * remain and all of them are reachable.
     *
     * @param why the human-readable reason
     */
    public CompletionStage<Members> replace(NodeId node, String why) {
        Optional<LogState> now = leading();
        Optional<Members> members = now.map(LogState::committedMembers);
        if (members.isPresent() && members.get().votes(node)) {
            int left = members.get().voters().size() - 1;
            long living = living(now.get(), node);
            if (left < settings.size() - 1 && (left < 2 || living < left)) {
                return CompletableFuture.failedFuture(refused("without " + node + " only " + left
                        + " voters are left, of which " + living + " are reachable (expected: at least "
                        + (settings.size() - 1) + ", or two that are both reachable; add voters first)"));
            }
            log.warn("{} will be replaced: {}", node, why);
        }
        return remove(node, false, false);
    }

    /**
     * Counts the voters other than {@code without} that are reachable and can replicate. A voter that lacks entries
     * which this node has compacted cannot acknowledge new ones.
     */
    private long living(LogState now, NodeId without) {
        List<PeerStatus> statuses = peers.get();
        return now.committedMembers().voters().stream()
                .filter(voter -> !voter.equals(without))
                .filter(voter -> voter.equals(own.id())
                        || (now.matchIndex().getOrDefault(voter, 0L) >= now.firstIndex() - 1
                                && statuses.stream()
                                        .anyMatch(peer -> peer.reachable()
                                                && peer.member().id().equals(voter))))
                .count();
    }

    /**
     * Returns why too few up-to-date engines would remain without {@code node}. Returns empty if enough remain, or if
     * that node has no up-to-date engine.
     */
    private Optional<String> tooFewEngines(NodeId node) {
        List<PeerStatus> statuses = peers.get();
        boolean counts =
                statuses.stream().anyMatch(peer -> peer.member().id().equals(node) && hasEngine(peer) && isWhole(peer));
        List<PeerStatus> left = statuses.stream()
                .filter(peer -> hasEngine(peer) && !peer.member().id().equals(node))
                .filter(peer ->
                        members().filter(now -> now.has(peer.member().id())).isPresent())
                .toList();
        List<String> lacking = left.stream()
                .filter(peer -> !peer.reachable() || !isWhole(peer))
                .map(peer -> peer.member().name())
                .toList();
        int engines = left.size() + 1;
        int whole = engines - lacking.size();
        return counts && whole * 2 <= engines
                ? Optional.of("without " + node + " only " + whole + " of " + engines + " engines "
                        + (whole == 1 ? "is" : "are") + " known to be up to date (expected: more than half; wait for "
                        + String.join(", ", lacking) + ", or use force)")
                : Optional.empty();
    }

    private static boolean hasEngine(PeerStatus peer) {
        return peer.member().kind() != NodeKind.WITNESS;
    }

    private static boolean isWhole(PeerStatus peer) {
        NodeStatus status = peer.lastKnown();
        return status != null && status.state() == NodeState.FOLLOWING;
    }

    private boolean enoughWithout(LogState now, NodeId node) {
        return living(now, node) * 2 > now.committedMembers().voters().size() - 1;
    }

    private CompletionStage<Members> change(Kind kind, NodeId node) {
        Optional<LogState> now = leading();
        if (now.isEmpty()) {
            return CompletableFuture.failedFuture(refused(own.describe() + " is not the leader"));
        }
        return replicated
                .change(new MemberChange(
                        kind, node, now.get().committedMembers().index()))
                .handle((members, failure) -> {
                    if (failure != null) {
                        Throwable cause = Failures.cause(failure);
                        throw cause instanceof AppendException || cause instanceof IllegalArgumentException
                                ? refused(String.valueOf(cause.getMessage()))
                                : new CompletionException(cause);
                    }
                    log.info(
                            "{} decided: {} {}; voters {} of {}",
                            own.id(),
                            kind,
                            node,
                            members.voters(),
                            members.all());
                    return members;
                });
    }

    /** Starts the next pending membership change, if any. Must be called periodically from a single thread. */
    public void tick() {
        tick(node -> true);
    }

    /** Works like {@link #tick()}, but promotes only the learners that {@code promotable} accepts. */
    public void tick(Predicate<NodeId> promotable) {
        Optional<LogState> now = state.get();
        now.map(LogState::members).map(this::newest).ifPresent(directory::follow);
        Optional<LogState> leading = leading();
        if (leading.isEmpty() || !leading.get().settled() || !changing.compareAndSet(false, true)) {
            return;
        }
        MemberChange due = due(leading.get(), promotable);
        if (due == null) {
            changing.set(false);
            return;
        }
        change(due.kind(), due.node()).whenComplete((members, failure) -> {
            changing.set(false);
            if (failure != null) {
                log.info(
                        "{} {} will be retried: {}",
                        due.kind(),
                        due.node(),
                        Failures.cause(failure).getMessage());
            }
        });
    }

    /**
     * Returns the newer of the local membership and the one reported by peers. A node whose log lags must find members
     * that joined in the meantime, because they may be the only ones that can help it catch up.
     */
    private Members newest(Members mine) {
        Members theirs = decided;
        return theirs != null && theirs.index() > mine.index() && theirs.has(own.id()) ? theirs : mine;
    }

    private @Nullable MemberChange due(LogState now, Predicate<NodeId> promotable) {
        Members members = now.committedMembers();
        for (PeerStatus peer : peers.get()) {
            NodeId id = peer.member().id();
            if (members.has(id) && !members.votes(id) && hasCaughtUp(peer, now) && promotable.test(id)) {
                return new MemberChange(Kind.PROMOTE, id, members.index());
            }
            if (members.votes(id) && isLost(peer, now)) {
                log.warn(
                        "{} has been unreachable for {}s and is being removed",
                        peer.member().describe(),
                        peer.age().toSeconds());
                return new MemberChange(Kind.REMOVE, id, members.index());
            }
        }
        return null;
    }

    private static boolean hasCaughtUp(PeerStatus peer, LogState now) {
        long match = now.matchIndex().getOrDefault(peer.member().id(), 0L);
        return peer.member().kind().votes()
                && peer.reachable()
                && peer.lastKnown() != null
                && peer.lastKnown().state() == NodeState.FOLLOWING
                && now.commitIndex() - match <= NEARLY_CAUGHT_UP;
    }

    private boolean isLost(PeerStatus peer, LogState now) {
        return settings.replaceAfter().isPresent()
                && !peer.reachable()
                && peer.age().compareTo(settings.replaceAfter().get()) > 0
                && now.committedMembers().voters().size() > settings.size()
                && enoughWithout(now, peer.member().id())
                && tooFewEngines(peer.member().id()).isEmpty();
    }

    /** Handles a report from another member of this cluster or of its successor. */
    public void heard(PeerReport report) {
        Membership agreed = report.agreed();
        if (agreed != null && agreed.replaces().contains(formation.clusterId())) {
            log.error(
                    "{} reports that this cluster was recovered as {} without this node",
                    report.member().describe(),
                    agreed.clusterId());
            removed.accept("was left behind: " + report.member().describe()
                    + " reports that the cluster was recovered without this node after a quorum loss, so"
                    + " the data on this node may differ");
            return;
        }
        Members theirs = report.log();
        Members before = decided;
        if (theirs != null && (before == null || theirs.index() > before.index())) {
            decided = theirs;
        }
        Members mine = members().orElse(null);
        if (theirs != null
                && mine != null
                && theirs.index() > mine.index()
                && mine.has(own.id())
                && !theirs.has(own.id())) {
            log.warn(
                    "{} reports that this node was removed: members {}",
                    report.member().describe(),
                    theirs.all());
            removed.accept("was removed from the cluster");
        }
    }

    /** Records the address that a node has announced. */
    public void announced(Member member) {
        if (directory.update(member)) {
            log.info("{} moved: {}", member.id(), member);
        }
    }
}
