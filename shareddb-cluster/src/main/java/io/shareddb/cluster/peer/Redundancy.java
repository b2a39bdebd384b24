package io.shareddb.cluster.peer;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides which voters count, and which of them can fail without an outage. The evidence is the {@link
 * NodeStatus.Links} in the reports of the reachable nodes. Immutable.
 */
public final class Redundancy {
    private final List<Member> nodes = new ArrayList<>();
    private final Map<NodeId, NodeStatus> reports = new HashMap<>();
    private final List<NodeId> voters;
    private final Optional<NodeId> leader;

    /** Evaluates the knowledge of the node {@code self}. {@code members} is empty before its log has started. */
    public Redundancy(Member self, NodeStatus status, List<PeerStatus> peers, Optional<Members> members) {
        nodes.add(self);
        reports.put(self.id(), status);
        for (PeerStatus peer : peers) {
            nodes.add(peer.member());
            if (peer.reachable() && peer.lastKnown() != null) {
                reports.put(peer.member().id(), peer.lastKnown());
            }
        }
        nodes.sort(Comparator.comparing(Member::name).thenComparing(Member::id));
        this.voters = nodes.stream()
                .map(Member::id)
                .filter(node -> members.filter(log -> log.isVoter(node)).isPresent())
                .toList();
        // A deposed leader may not know of its successor, and a successor has no evidence before it has taken over.
        this.leader = reports.entrySet().stream()
                .filter(entry -> entry.getKey().equals(entry.getValue().leader()))
                .max(Comparator.comparingLong(entry -> entry.getValue().epoch()))
                .filter(entry -> entry.getValue().state() == NodeState.LEADING)
                .map(Map.Entry::getKey);
    }

    /** Returns all members, ordered by name. */
    public List<Member> nodes() {
        return List.copyOf(nodes);
    }

    /** Returns the status of a node, or empty if the node is unreachable. */
    public Optional<NodeStatus> report(NodeId node) {
        return Optional.ofNullable(reports.get(node));
    }

    public boolean hasLeader() {
        return leader.isPresent();
    }

    public boolean isLeader(NodeId node) {
        return leader.equals(Optional.of(node));
    }

    /** Returns whether {@code node} is the leader or the leader replicates to it, or null without a leader's report. */
    public @Nullable Boolean isInSync(NodeId node) {
        if (leader.isEmpty()) {
            return null;
        }
        return isLeader(node)
                || links(leader.get())
                        .map(links -> links.replicatesTo().contains(node))
                        .orElse(false);
    }

    /** Returns the number of voters that form a quorum. */
    public int needed() {
        return voters.size() / 2 + 1;
    }

    /** Returns the number of voters that may fail, including the leader, without a long pause of writes. */
    public int canLose() {
        List<NodeId> dependable = dependableVoters();
        int canLose = 0;
        while (canLose < dependable.size() - needed() && survives(dependable, canLose + 1, 0)) {
            canLose++;
        }
        return canLose;
    }

    /** Returns whether the cluster has a voter with an engine besides {@code node}. */
    public boolean hasSuccessor(NodeId node) {
        return voters.stream().anyMatch(voter -> !voter.equals(node) && isFull(voter));
    }

    /** Returns the followers that could take over promptly. */
    public List<NodeId> readySuccessors() {
        List<NodeId> dependable = dependableVoters();
        return dependable.stream()
                .filter(voter -> !isLeader(voter) && canWinElection(voter, dependable))
                .toList();
    }

    /** Returns whether the cluster accepts writes without {@code node} when all other nodes are healthy. */
    public boolean canSpare(NodeId node) {
        return !voters.contains(node) || (voters.size() > needed() && hasSuccessor(node));
    }

    /**
     * Returns the reason why {@code node} should not stop now. All other nodes must be healthy, and must accept writes
     * without it unless the cluster {@linkplain #canSpare is too small for that}.
     */
    public Optional<String> findStopObstacle(NodeId node) {
        if (leader.isEmpty() || voters.isEmpty()) {
            return Optional.of("the cluster has no leader");
        }
        Optional<String> problem = nodes.stream()
                .filter(other -> !other.id().equals(node))
                .flatMap(other -> findProblem(other).stream())
                .findFirst();
        List<NodeId> remaining =
                dependableVoters().stream().filter(voter -> !voter.equals(node)).toList();
        if (problem.isPresent() || !canSpare(node) || (remaining.size() >= needed() && survives(remaining, 0, 0))) {
            return problem;
        }
        return Optional.of(
                isLeader(node) ? "no other node could take over" : "the other voters would not form a quorum");
    }

    /** Returns a clause that says why {@code node} is not healthy. A drained node counts as healthy. */
    public Optional<String> findProblem(Member node) {
        NodeStatus status = reports.get(node.id());
        if (status == null) {
            return Optional.of(Takeover.UNREACHABLE.describe(node.name()));
        }
        if (status.conditions().contains(NodeStatus.Condition.RESTARTING)) {
            return Optional.of(node.name() + " " + NodeStatus.Condition.RESTARTING.text());
        }
        Takeover verdict = Takeover.of(status);
        if (verdict == Takeover.DRAINED) {
            if (status.reason().startsWith(NodeStatus.STOPPING)) {
                return Optional.of(node.name() + " " + NodeStatus.STOPPING);
            }
            verdict = status.lagSeconds() < Takeover.LAG_THRESHOLD_SECONDS ? Takeover.READY : Takeover.LAGGING;
        }
        if (!Boolean.TRUE.equals(isInSync(node.id())) || !followsLeader(node.id())) {
            verdict = verdict.withoutReplication();
        }
        return verdict == Takeover.READY ? Optional.empty() : Optional.of(verdict.describe(node.name()));
    }

    /** Describes each pair of voting followers that are in sync with the leader, but could not vote for each other. */
    public List<String> describeBrokenLinks(Function<NodeId, String> names) {
        List<NodeId> followers =
                dependableVoters().stream().filter(node -> !isLeader(node)).toList();
        List<String> broken = new ArrayList<>();
        for (int i = 0; i < followers.size(); i++) {
            NodeId first = followers.get(i);
            for (NodeId second : followers.subList(i + 1, followers.size())) {
                if (!areLinked(first, second)) {
                    broken.add(names.apply(first) + " and " + names.apply(second) + " have no working connection");
                }
            }
        }
        return broken;
    }

    private boolean followsLeader(NodeId node) {
        return leader.isPresent() && report(node).map(NodeStatus::leader).equals(leader);
    }

    private Optional<NodeStatus.Links> links(NodeId node) {
        return report(node).map(NodeStatus::links);
    }

    /**
     * Returns the voters that could store a commit now. Their own reports must agree with the leader's, because
     * followers notice the loss of the leader before its last report expires. A failover needs new connections, which
     * an expired certificate prevents.
     */
    private List<NodeId> dependableVoters() {
        return voters.stream()
                .filter(node -> Boolean.TRUE.equals(isInSync(node)) && followsLeader(node))
                .filter(node -> report(node).filter(Redundancy::isDependable).isPresent())
                .toList();
    }

    private static boolean isDependable(NodeStatus status) {
        return status.canVote()
                && (status.disk() == null || status.disk().level().acceptsWrites())
                && !status.conditions().contains(NodeStatus.Condition.CERTIFICATE_EXPIRED);
    }

    /** Returns whether writes resume after any {@code failures} of the voters from index {@code from} fail. */
    private boolean survives(List<NodeId> alive, int failures, int from) {
        if (failures == 0) {
            return alive.stream().anyMatch(voter -> isLeader(voter) || canWinElection(voter, alive));
        }
        for (int failed = from; failed < alive.size(); failed++) {
            List<NodeId> remaining = new ArrayList<>(alive);
            remaining.remove(failed);
            if (!survives(remaining, failures - 1, failed)) {
                return false;
            }
        }
        return true;
    }

    private boolean canWinElection(NodeId candidate, List<NodeId> alive) {
        long votes = alive.stream()
                .filter(voter -> voter.equals(candidate) || areLinked(candidate, voter))
                .count();
        boolean ready = report(candidate).map(Takeover::of).equals(Optional.of(Takeover.READY));
        return isFull(candidate) && ready && votes >= needed();
    }

    private boolean isFull(NodeId node) {
        return nodes.stream().anyMatch(member -> member.id().equals(node) && member.kind() == NodeKind.FULL);
    }

    private boolean areLinked(NodeId first, NodeId second) {
        return reaches(first, second) && reaches(second, first);
    }

    private boolean reaches(NodeId from, NodeId to) {
        return links(from).map(links -> links.reaches().contains(to)).orElse(false);
    }
}
