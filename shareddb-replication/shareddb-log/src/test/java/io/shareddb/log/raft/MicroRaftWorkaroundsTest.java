package io.shareddb.log.raft;

import static io.microraft.MembershipChangeMode.ADD_LEARNER;
import static io.microraft.MembershipChangeMode.REMOVE_MEMBER;
import static io.shareddb.log.raft.ScriptedNode.N1;
import static io.shareddb.log.raft.ScriptedNode.N2;
import static io.shareddb.log.raft.ScriptedNode.N3;
import static io.shareddb.log.raft.ScriptedNode.N4;
import static io.shareddb.log.raft.ScriptedNode.N5;
import static io.shareddb.log.raft.ScriptedNode.N6;
import static io.shareddb.log.raft.ScriptedNode.SNAPSHOT_EVERY;
import static io.shareddb.log.raft.ScriptedNode.entries;
import static io.shareddb.log.raft.ScriptedNode.membershipEntry;
import static io.shareddb.log.raft.ScriptedNode.payload;
import static org.assertj.core.api.Assertions.assertThat;

import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import io.shareddb.log.raft.InboundMessage.FetchRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Reproduces each MicroRaft bug that this package works around. The number after each test method refers to the table
 * in ADR 2.
 */
class MicroRaftWorkaroundsTest {
    private static final List<NodeId> VOTERS = List.of(N1, N2, N3);
    private static final Members WITH_N4 = new Members(1, List.of(N1, N2, N3, N4), VOTERS);
    private static final Members WITH_N5 = new Members(2, List.of(N1, N2, N3, N4, N5), VOTERS);

    private final ScriptedNode node = new ScriptedNode(N1, N2, N3);

    @Test
    void leaderIgnoresResponsesFromEarlierTerms() { // 1
        node.winElection();
        AppendEntriesRequest ofTerm1 = node.takeLastSent(N2, AppendEntriesRequest.class);
        node.receiveAppend(N3, 2, 0, 0, entries(2, 1, 1)); // Replaces the entry that n2 has received.
        node.winElection();

        node.acknowledge(N2, ofTerm1);

        assertThat(node.state().matchIndex()).containsEntry(N2, 0L);
    }

    @Test
    void firstCommitOfATermNeedsThreeOfFourVoters() { // 18
        ScriptedNode leader = new ScriptedNode(N1, N2, N3, N4);
        leader.winElection(N3);

        leader.replicateTo(N2);
        assertThat(leader.state().commitIndex()).isZero();

        leader.replicateTo(N3);
        assertThat(leader.state().commitIndex()).isOne();
    }

    @Test
    void preCandidateAdoptsTheLaterTermOfAVoter() { // 19
        node.receivePreVoteRejection(N2, 1); // This response only repeats the proposed term.
        assertThat(node.state().term()).isZero();

        node.receivePreVoteRejection(N2, 4);
        node.forgetSent();
        node.advance(700);

        assertThat(node.takeLastSent(N2, PreVoteRequest.class).getTerm()).isEqualTo(5);
    }

    @Test
    void retiredFollowerAcknowledgesNothing() {
        node.log().retire();
        node.advance(0);

        node.receiveAppend(N2, 1, 0, 0, entries(1, 1, 1));

        assertThat(node.takeSent(N2, AppendEntriesSuccessResponse.class)).isEmpty();
    }

    @Test
    void followerAcceptsAppendThatStartsBeforeItsSnapshot() { // 2
        long last = SNAPSHOT_EVERY + 2;
        node.receiveAppend(N2, 1, 0, last, entries(1, 1, last));
        node.forgetSent();

        node.receiveAppend(N2, 1, 5, last, entries(1, 6, last + 1));
        long resumeAfter =
                node.takeLastSent(N2, AppendEntriesSuccessResponse.class).getLastLogIndex();
        node.receiveAppend(N2, 1, resumeAfter, last, entries(1, resumeAfter + 1, last + 1));

        assertThat(resumeAfter).isEqualTo(last);
        assertThat(node.takeLastSent(N2, AppendEntriesSuccessResponse.class).getLastLogIndex())
                .isEqualTo(last + 1);
        assertThat(node.state().lastIndex()).isEqualTo(last + 1);
    }

    @Test
    void restartedFollowerAcceptsAppendThatStartsBeforeItsPreviousSnapshot() throws IOException { // 2
        ScriptedNode follower = new ScriptedNode(100, N1, N2, N3);
        follower.restartFromSnapshot(new Position(1, 98));
        // After the snapshot at 100, MicroRaft counts entries 91 to 98 as retained, although it never had them.
        follower.receiveAppend(N2, 1, 98, 100, entries(1, 99, 100));
        follower.forgetSent();

        follower.receiveAppend(N2, 1, 95, 100, entries(1, 96, 101));
        long resumeAfter =
                follower.takeLastSent(N2, AppendEntriesSuccessResponse.class).getLastLogIndex();
        follower.receiveAppend(N2, 1, resumeAfter, 100, entries(1, resumeAfter + 1, 101));

        assertThat(resumeAfter).isEqualTo(100);
        assertThat(follower.takeLastSent(N2, AppendEntriesSuccessResponse.class).getLastLogIndex())
                .isEqualTo(101);
        assertThat(follower.state().lastIndex()).isEqualTo(101);
    }

    @Test
    void followerDropsConflictingEntriesWhenItCatchesUp() { // 3
        node.receiveAppend(N3, 1, 0, 0, entries(1, 1, 4));

        node.receiveBehind(N2, 2, 2);
        node.respondToFetch(N2, node.takeLastSent(N2, FetchRequest.class), entries(2, 1, 2));

        assertThat(node.listener().entries()).containsExactly("1 of term 2", "2 of term 2");
        assertThat(node.state().lastIndex()).isEqualTo(2);
    }

    @Test
    void followerStopsFetchingEntriesThatTheLeaderHasSentMeanwhile() {
        node.receiveBehind(N2, 1, 5);
        FetchRequest fetch = node.takeLastSent(N2, FetchRequest.class);
        node.receiveAppend(N2, 1, 0, 3 * SNAPSHOT_EVERY, entries(1, 1, 3 * SNAPSHOT_EVERY));

        node.respondToFetch(N2, fetch, List.of());

        assertThat(node.takeSent(N3, FetchRequest.class)).isEmpty();
    }

    @Test
    void followerRepeatsPreVoteWhenItLosesTheLeaderAgain() { // 4
        node.receiveHeartbeat(N2, 1);
        node.forgetSent();
        node.advance(700);
        assertThat(node.takeSent(N3, PreVoteRequest.class)).isNotEmpty();

        node.receiveHeartbeat(N2, 1);
        node.advance(950); // The late heartbeat has extended the timeout by half.

        assertThat(node.takeSent(N3, PreVoteRequest.class)).isNotEmpty();
    }

    @Test
    void voterAwaitsElectionResultBeforeItsOwnPreVote() { // 5
        node.advance(50);
        node.receiveVoteRequest(N2, 1, false);
        node.forgetSent();

        node.advance(475);
        assertThat(node.takeSent(N3, PreVoteRequest.class)).isEmpty();

        node.advance(200);
        assertThat(node.takeSent(N3, PreVoteRequest.class)).isNotEmpty();
    }

    @Test
    void voterWithoutLeaderGrantsRepeatedVoteRequest() { // 6
        node.receiveHeartbeat(N3, 1);
        node.receiveVoteRequest(N2, 2, false); // n3 transfers its leadership to n2, and the votes are lost.
        node.advance(100);

        node.receiveVoteRequest(N2, 3, true);

        assertThat(node.takeSent(N2, VoteResponse.class))
                .extracting(VoteResponse::isGranted)
                .containsExactly(true, true);
    }

    @Test
    void timeoutOfEarlierCandidacyDoesNotEndTheCurrentOne() { // 7
        node.receivePreVote(N2, 1); // This candidacy times out at 100 ms.
        node.advance(50);
        node.receiveHeartbeat(N2, 1);
        node.receiveTakeOver(N2, 1); // This candidacy times out at 150 ms.
        node.receiveRejection(N3, 2);

        node.advance(75);
        assertThat(node.state().term()).isEqualTo(2);

        node.advance(50);
        assertThat(node.state().term()).isEqualTo(3);
    }

    @Test
    void readBarrierIgnoresHeartbeatSentBeforeIt() { // 8
        becomeLeader();
        CompletableFuture<Long> early = node.log().readBarrier().toCompletableFuture();
        AppendEntriesRequest heartbeat = node.takeLastSent(N2, AppendEntriesRequest.class);
        CompletableFuture<Long> late = node.log().readBarrier().toCompletableFuture();
        node.advance(0);

        node.acknowledge(N2, heartbeat);
        assertThat(early).isCompleted();
        assertThat(late).isNotDone();

        node.replicateTo(N2);
        assertThat(late).isCompleted();
    }

    @Test
    void entryAppendedDuringReadBarrierDoesNotWaitForNextHeartbeat() { // 9
        becomeLeader();
        var _ = node.log().readBarrier();
        node.advance(0);
        var append = node.log().append(1, payload("a")).toCompletableFuture();

        node.replicateTo(N2); // No time passes.

        assertThat(append).isCompleted();
    }

    @Test
    void leaderDoesNotOfferEntriesFromBeforeItJoined() throws IOException {
        ScriptedNode joined = new ScriptedNode(100, N1, N2, N3);
        joined.restartFromSnapshot(new Position(1, 98));
        joined.receiveAppend(N2, 1, 98, 100, entries(1, 99, 100));
        joined.winElection();

        joined.reject(N3, joined.takeLastSent(N3, AppendEntriesRequest.class), 95);

        assertThat(joined.takeSent(N3, InboundMessage.Behind.class)).isNotEmpty();
    }

    @Test
    void leaderFindsEndOfFollowersLogWithOneMessage() { // 10
        node.receiveAppend(N3, 1, 0, 0, entries(1, 1, 50));
        node.winElection();

        node.reject(N2, node.takeLastSent(N2, AppendEntriesRequest.class), 5);

        assertThat(node.takeSent(N2, AppendEntriesRequest.class))
                .extracting(AppendEntriesRequest::getPreviousLogIndex)
                .containsExactly(5L);
    }

    @Test
    void reorderedAppendDoesNotLowerCommitIndex() { // 11
        node.receiveAppend(N2, 1, 0, 3, entries(1, 1, 3));
        node.forgetSent();

        node.receiveAppend(N2, 1, 1, 4, List.of());
        assertThat(node.takeSent(N2, AppendEntriesSuccessResponse.class)).hasSize(1);

        node.receiveBehind(N2, 1, 20); // A fetch starts after the commit index, which makes that index visible.
        assertThat(node.takeLastSent(N2, FetchRequest.class).fromIndex()).isEqualTo(4);
    }

    @Test
    void secondMembershipChangeCommitsTheFirst() { // 12
        node.receiveAppend(N2, 1, 0, 0, List.of(membershipEntry(ADD_LEARNER, N4, WITH_N4)));

        node.receiveAppend(N2, 1, 1, 0, List.of(membershipEntry(ADD_LEARNER, N5, WITH_N5)));

        assertThat(node.state().committedMembers()).isEqualTo(WITH_N4);
        assertThat(node.state().members()).isEqualTo(WITH_N5);
        assertThat(node.state().commitIndex()).isEqualTo(1);
    }

    @Test
    void followerAcceptsOneUncommittedMembershipChangePerRequest() { // 12
        node.receiveAppend(
                N2,
                1,
                0,
                0,
                List.of(membershipEntry(ADD_LEARNER, N4, WITH_N4), membershipEntry(ADD_LEARNER, N5, WITH_N5)));

        assertThat(node.takeLastSent(N2, AppendEntriesSuccessResponse.class).getLastLogIndex())
                .isEqualTo(1);
        assertThat(node.state().members()).isEqualTo(WITH_N4);
    }

    @Test
    void removedNodeDoesNotCountItsOwnVote() { // 13
        Members withoutN1 = new Members(1, List.of(N2, N3), List.of(N2, N3));
        node.receiveAppend(N2, 1, 0, 0, List.of(membershipEntry(REMOVE_MEMBER, N1, withoutN1)));
        node.forgetSent();
        node.advance(700);

        node.receivePreVote(N3, node.takeLastSent(N3, PreVoteRequest.class).getTerm());

        assertThat(node.takeSent(N3, VoteRequest.class)).isEmpty();
    }

    @Test
    void restartedLearnerDetectsLossOfLeader() { // 13
        ScriptedNode learner = new ScriptedNode(N2, N3);
        learner.receiveHeartbeat(N2, 1);
        learner.restart(); // Starts a pre-vote. While that is pending, MicroRaft ignores the leader timeout.
        learner.receiveHeartbeat(N2, 1);
        assertThat(learner.state().leader()).contains(N2);

        learner.advance(700);

        assertThat(learner.state().leader()).isEmpty();
    }

    @Test
    void leaderStepsDownWhenOnlyLearnersRespond() { // 14
        becomeLeader();
        CompletableFuture<Members> added = node.addLearner(N4);
        node.replicateTo(N2);
        assertThat(added).isCompleted();

        for (int heartbeat = 0; heartbeat < 7; heartbeat++) {
            node.replicateTo(N4);
            node.advance(100);
        }

        assertThat(node.listener().leadingTerm()).isZero();
    }

    @Test
    void leaderAddsMoreThanTwoLearners() { // 15
        becomeLeader();

        for (NodeId learner : List.of(N4, N5, N6)) {
            CompletableFuture<Members> added = node.addLearner(learner);
            node.replicateTo(N2);
            assertThat(added).as("addition of %s", learner).isCompleted();
        }
    }

    @Test
    void leaderRejectsMembershipChangeDuringTransfer() { // 15
        becomeLeader();
        var _ = node.log().transferLeadership(N2, Duration.ofSeconds(1));

        assertThat(node.addLearner(N4)).isCompletedExceptionally();
        assertThat(node.state().members().all()).isEqualTo(VOTERS);
    }

    @Test
    void diskFailureStopsTheLog() { // 16
        node.receiveHeartbeat(N2, 1);
        node.forgetSent();
        node.disk().failAfter(0, 0);

        node.receiveAppend(N2, 1, 0, 0, entries(1, 1, 1));
        // MicroRaft has the entry in memory and would acknowledge it.
        node.receiveAppend(N2, 1, 0, 0, entries(1, 1, 1));

        assertThat(node.takeSent(N2, AppendEntriesSuccessResponse.class)).isEmpty();
        assertThat(node.listener().events()).anyMatch(event -> event.startsWith("fatal"));
    }

    /** Elects the node in term 1 and commits its first entry. */
    private void becomeLeader() {
        node.winElection();
        node.replicateTo(N2);
        assertThat(node.listener().leadingTerm()).isEqualTo(1);
    }
}
