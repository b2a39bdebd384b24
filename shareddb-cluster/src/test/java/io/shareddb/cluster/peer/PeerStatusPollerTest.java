package io.shareddb.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.MemberDirectory;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.MemoryStateStore;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.cluster.peer.NodeStatus.DiskLevel;
import io.shareddb.cluster.peer.NodeStatus.DiskStatus;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.IdleDetector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerStatusPollerTest {
    private final Member self = member("a", 7001);
    private final Member other = member("b", 7002);
    private final Membership membership = new Membership("c1", "shop", List.of(self, other), null, List.of());
    private final MemberDirectory directory = new MemberDirectory(membership, self, new MemoryStateStore());
    private final Map<PeerAddress, PeerReport> responses = new HashMap<>();
    private final List<PeerReport> receivedReports = new ArrayList<>();
    private final Map<PeerAddress, Member> announced = new HashMap<>();
    private final CompletableFuture<Member> announcementResult = new CompletableFuture<>();
    private long nanos;
    private final IdleDetector idleDetector = new IdleDetector(() -> nanos);
    private boolean streamsReports;
    private final List<Predicate<PeerReport>> watchers = new ArrayList<>();
    private final CompletableFuture<Void> watchEnded = new CompletableFuture<>();

    private final PeerClient client = new PeerClient() {
        @Override
        public CompletionStage<PeerReport> fetchReport(PeerAddress address) {
            PeerReport response = responses.get(address);
            return response != null
                    ? CompletableFuture.completedFuture(response)
                    : CompletableFuture.failedFuture(
                            new PeerException(PeerException.Reason.UNREACHABLE, address + ": connection refused"));
        }

        @Override
        public CompletionStage<Void> watchReports(PeerAddress address, Predicate<PeerReport> listener) {
            if (!streamsReports) {
                return PeerClient.super.watchReports(address, listener);
            }
            watchers.add(listener);
            return watchEnded;
        }

        @Override
        public CompletionStage<Member> announce(PeerAddress address, Member sender) {
            announced.put(address, sender);
            return announcementResult;
        }

        @Override
        public CompletionStage<Membership> propose(PeerAddress address, Membership plan) {
            throw new UnsupportedOperationException();
        }
    };

    private final PeerStatusPoller poller = new PeerStatusPoller(
            self.id(),
            directory,
            () -> Set.of(new PeerAddress("127.0.0.1", 7001), new PeerAddress("127.0.0.1", 7009)),
            client,
            () -> nanos,
            idleDetector,
            receivedReports::add);

    private static Member member(String id, int clusterPort) {
        return new Member(new NodeId(id), "node-" + id, "127.0.0.1", 3307, clusterPort, 8008, NodeKind.FULL);
    }

    private PeerReport report(Member member, Membership cluster, long seq) {
        return report(member, cluster, seq, List.of());
    }

    private static PeerReport report(Member member, Membership cluster, long seq, List<Member> members) {
        return new PeerReport(
                "shop",
                2,
                member,
                cluster,
                true,
                null,
                null,
                new NodeStatus(NodeState.FOLLOWING, "", 1, null, false, true, seq, seq, 0, 1, null, null, null),
                null,
                members,
                null,
                null,
                null,
                null);
    }

    @Test
    void keepsLastStatusOfUnreachableNode() {
        responses.put(other.clusterAddress(), report(other, membership, 7));
        poller.poll();
        assertThat(poller.statuses()).singleElement().matches(PeerStatus::reachable);
        responses.clear();
        nanos += Duration.ofSeconds(3).toNanos();
        poller.poll();
        PeerStatus status = poller.statuses().get(0);
        assertThat(status.reachable()).isFalse();
        assertThat(status.lastKnown()).isNotNull();
        assertThat(status.age()).isEqualTo(Duration.ofSeconds(3));
        assertThat(status.problem()).contains("connection refused");
    }

    /** Makes the other member reachable, and returns the listener with which the poller then watches it. */
    private Predicate<PeerReport> startWatch() {
        streamsReports = true;
        responses.put(other.clusterAddress(), report(other, membership, 7));
        poller.poll();
        poller.poll();
        return watchers.get(0);
    }

    @Test
    void watchesAReachableMemberInsteadOfPollingIt() {
        Predicate<PeerReport> watcher = startWatch();
        poller.poll();
        assertThat(watchers).hasSize(1);
        assertThat(receivedReports).hasSize(1);

        PeerReport changed = report(other, membership, 8);
        assertThat(watcher.test(changed)).isTrue();
        assertThat(poller.statuses().get(0).lastKnown()).isEqualTo(changed.status());

        watchEnded.completeExceptionally(new PeerException(PeerException.Reason.UNREACHABLE, "request timed out"));
        assertThat(poller.statuses().get(0).reachable()).isFalse();
        poller.poll();
        assertThat(poller.statuses().get(0).reachable()).isTrue();
    }

    @Test
    void changeOfFreeSpaceAloneIsNoActivity() {
        Predicate<PeerReport> watcher = startWatch();
        assertThat(watcher.test(reportWithDisk(DiskLevel.OK, 900))).isTrue();
        Runnable wake = () -> {};
        assertThat(idleDetector.trySleep(wake)).isFalse();
        nanos += Duration.ofMinutes(1).toNanos();

        assertThat(watcher.test(reportWithDisk(DiskLevel.OK, 800))).isTrue();
        assertThat(idleDetector.trySleep(wake)).isTrue();
        assertThat(watcher.test(reportWithDisk(DiskLevel.WARN, 100))).isTrue();
        assertThat(idleDetector.trySleep(wake)).isFalse();
    }

    private PeerReport reportWithDisk(DiskLevel level, long freeBytes) {
        PeerReport report = report(other, membership, 7);
        return report.withStatus(report.status().withDisk(new DiskStatus(level, freeBytes, 1_000, 0)));
    }

    @Test
    void stopsWatchingARemovedMember() {
        Predicate<PeerReport> watcher = startWatch();
        directory.applyMembership(Members.ofVoters(List.of(self.id())));
        assertThat(watcher.test(report(other, membership, 7))).isFalse();
    }

    @Test
    void findsAMemberThatMoved() {
        Member moved = member("b", 7009);
        responses.put(moved.clusterAddress(), report(moved, membership, 7));
        poller.poll();
        assertThat(directory.member(other.id())).contains(moved);
        assertThat(poller.statuses().get(0).reachable()).isTrue();
    }

    @Test
    void ignoresNodesOfOtherClusters() {
        Membership otherCluster = new Membership("c2", "shop", List.of(other), null, List.of());
        responses.put(other.clusterAddress(), report(other, otherCluster, 7));
        poller.poll();
        assertThat(poller.statuses().get(0).reachable()).isFalse();
    }

    @Test
    void learnsAddressesOfNewMembersOnceTheLogListsThem() {
        Member third = member("c", 7003);
        responses.put(other.clusterAddress(), report(other, membership, 7, List.of(other, third)));
        responses.put(third.clusterAddress(), report(third, membership, 7));
        poller.poll();
        assertThat(directory.members()).containsExactly(self, other);

        directory.applyMembership(Members.ofVoters(List.of(self.id(), other.id(), third.id())));
        poller.poll();
        assertThat(directory.members()).containsExactly(self, other, third);
        poller.poll();
        assertThat(poller.statuses()).hasSize(2).allMatch(PeerStatus::reachable);
        assertThat(receivedReports).hasSizeGreaterThan(2);

        directory.applyMembership(new Members(9, List.of(self.id(), other.id()), List.of(self.id(), other.id())));
        assertThat(directory.members()).containsExactly(self, other);
        poller.poll();
        assertThat(poller.statuses()).hasSize(1);
    }

    @Test
    void announcesAddressToMemberWithOutdatedAddress() {
        responses.put(other.clusterAddress(), report(other, membership, 7, List.of(member("a", 7777), other)));
        poller.poll();
        assertThat(announced).containsEntry(other.clusterAddress(), self);
        announced.clear();
        responses.put(other.clusterAddress(), report(other, membership, 7, List.of(self, other)));
        poller.poll();
        assertThat(announced).isEmpty();
    }

    @Test
    void memberAddressesSurviveRestart() {
        MemoryStateStore store = new MemoryStateStore();
        Member moved = member("b", 7009);
        new MemberDirectory(membership, self, store).update(moved);
        assertThat(new MemberDirectory(membership, self, store).member(other.id()))
                .contains(moved);
    }

    private void run(Member member) {
        responses.put(member.clusterAddress(), report(member, membership, 7));
    }

    @ParameterizedTest
    @ValueSource(ints = {7002, 7009})
    void refusesACopyWhileTheOriginalAnswers(int advertisedPort) {
        Member copy = member("b", advertisedPort).withInstance("copy");
        run(other);
        assertThat(poller.onAnnouncement(copy)).as("before the first poll").isCompletedExceptionally();
        responses.put(new PeerAddress("127.0.0.1", 7009), report(copy, membership, 3));
        poller.poll();

        assertThat(poller.onAnnouncement(copy))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(OperationException.class);
        assertThat(directory.member(other.id())).contains(other);
        assertThat(receivedReports).extracting(PeerReport::member).containsOnly(other);
        assertThat(announced).containsEntry(other.clusterAddress(), copy);
        assertThat(poller.warning()).contains("a copy of node-b", ":" + advertisedPort);
        nanos += Duration.ofHours(1).toNanos();
        assertThat(poller.warning()).isEmpty();
    }

    @Test
    void refusesACopyOfItself() {
        assertThat(poller.onAnnouncement(member("a", 7009))).isCompletedExceptionally();
        assertThat(directory.member(self.id())).contains(self);
        assertThat(poller.warning()).contains("a copy of node-a");
    }

    @Test
    void acceptsARestartBeforeItHasNoticedTheCrash() {
        run(other);
        poller.poll();
        Member restarted = other.withInstance("restarted");
        run(restarted);
        assertThat(poller.onAnnouncement(restarted)).isCompletedWithValue(restarted);
        assertThat(poller.warning()).isEmpty();
    }

    @Test
    void moveWaitsForAFailedPollWithoutBeingRefused() {
        run(other);
        poller.poll();
        responses.clear();
        Member moved = member("b", 7005);
        assertThat(poller.onAnnouncement(moved))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(PeerException.class);
        poller.poll();
        assertThat(poller.onAnnouncement(moved)).isCompletedWithValue(moved);
    }

    @Test
    void findsAMemberWhoseAddressThisNodeHasTaken() {
        directory.update(member("b", self.clusterPort()));
        run(member("b", 7009));
        poller.poll();
        assertThat(directory.member(other.id())).contains(member("b", 7009));
    }

    @Test
    void refusedCopyDoesNotReplaceAStoppedOriginal() {
        PeerReport copy = report(member("b", 7009), membership, 7);
        responses.put(
                copy.member().clusterAddress(),
                copy.withStatus(copy.status().withCondition(NodeStatus.Condition.EXCLUDED, "")));
        poller.poll();
        assertThat(directory.member(other.id())).contains(other);
    }

    private void announceAfterRestart() {
        run(other); // The peer is still starting.
        poller.poll();
        responses.put(other.clusterAddress(), report(other, membership, 7, List.of(self.withInstance("old"), other)));
        poller.poll();
        assertThat(poller.isAcceptedBy(other.id())).isFalse();
    }

    @Test
    void actsAsAMemberOnlyAfterThePeerHasAcceptedIt() {
        announceAfterRestart();
        announcementResult.complete(self);
        assertThat(poller.isAcceptedBy(other.id())).isTrue();
    }

    @Test
    void reportsItsRefusal() {
        announceAfterRestart();
        announcementResult.completeExceptionally(new OperationException("a runs"));
        assertThat(poller.refusal()).isCompletedWithValue("was refused as a copy: a runs");
        announced.clear();
        poller.poll();
        assertThat(announced).isEmpty();
        assertThat(poller.isAcceptedBy(other.id())).isFalse();
    }

    @Test
    void failedAnnouncementIsNoRefusal() {
        announceAfterRestart();
        announcementResult.completeExceptionally(new PeerException(PeerException.Reason.UNREACHABLE, "timed out"));
        assertThat(poller.refusal()).isNotDone();
    }

    @Test
    void seeksAcceptanceByAPeerThatItsLogDoesNotListYet() {
        Member lost = member("c", 7003);
        directory.addJoining(lost);
        directory.applyMembership(Members.ofVoters(List.of(self.id(), lost.id())));
        responses.put(other.clusterAddress(), report(other, membership, 7, List.of(self, other)));
        poller.poll();
        assertThat(poller.isAcceptedBy(other.id())).isTrue();
    }
}
