package io.shareddb.cluster.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.peer.OperationException;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.role.Clients.Work;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SwitchoverTest {
    private static final List<Work> OPEN_TRANSACTION =
            List.of(new Work("session 7 has had an open transaction", Duration.ofSeconds(40), Work.Kind.TRANSACTION));
    private static final List<Work> RECENT_TRANSACTION =
            List.of(new Work("session 8 has had an open transaction", Duration.ZERO, Work.Kind.TRANSACTION));

    private final RoleFixture node = new RoleFixture();

    private void lead() {
        node.log.transfersSucceed = true;
        node.log.onTransfer = to -> node.depose(6);
        node.addDonor();
        node.start();
        node.elect(5);
        node.awaitLeading();
        node.engine.calls.clear();
        node.views.clear();
    }

    private CompletableFuture<NodeId> transferLeadership(boolean force) {
        return node.role.transferLeadership(Optional.empty(), force).toCompletableFuture();
    }

    private RoleView view() {
        return node.role.view();
    }

    @Test
    void drainsClientsAndFencesEngineBeforeTransfer() {
        lead();
        node.activity = OPEN_TRANSACTION;
        List<Boolean> writableWhileBusy = new ArrayList<>();
        node.onActivityQuery = () -> writableWhileBusy.add(view().writable() && view().switching());
        var leader = transferLeadership(false);
        node.executor.advance(Duration.ofMillis(30));
        assertThat(writableWhileBusy).isNotEmpty().doesNotContain(false);
        assertThat(node.engine.calls).isEmpty();

        node.activity = List.of();
        node.awaitFollowing();

        assertThat(leader).isCompletedWithValue(RoleFixture.PEER_ID);
        assertThat(node.engine.calls)
                .containsExactly("closeForWrites", "closeCapture", "closeForWrites", "prepare", "follow ");
        assertThat(node.views).anyMatch(view -> !view.writable() && view.switching());
        assertThat(view().switching()).isFalse();
    }

    @Test
    void continuousClientActivityPreventsTransfer() {
        lead();
        node.activity = OPEN_TRANSACTION;
        var leader = transferLeadership(false);
        assertThat(node.executor.advanceUntil(leader::isDone, Duration.ofSeconds(10)))
                .isTrue();
        assertThat(leader)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(OperationException.class)
                .withMessageContaining("session 7 has had an open transaction for 40 s");
        assertThat(node.isLeading()).isTrue();
        assertThat(view().switching()).isFalse();
        assertThat(node.engine.calls).as("the engine was not touched").isEmpty();
        assertThat(node.views).as("clients continue between the attempts").anyMatch(view -> !view.switching());
    }

    @Test
    void forcedTransferInterruptsClientActivity() {
        lead();
        node.activity = OPEN_TRANSACTION;
        var leader = transferLeadership(true);
        node.awaitFollowing();
        assertThat(leader).isCompletedWithValue(RoleFixture.PEER_ID);
    }

    @Test
    void transferEndsALockAfterWaitingForIt() {
        lead();
        node.activity = List.of(new Work("session 7 has been idle with a lock", Duration.ZERO, Work.Kind.LOCK));
        var leader = transferLeadership(false);
        node.executor.advance(Duration.ofSeconds(4));
        assertThat(leader).isNotDone();
        node.awaitFollowing();
        assertThat(leader).isCompletedWithValue(RoleFixture.PEER_ID);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void drainWaitsForALongTransactionWithoutHoldingOtherClients(boolean forced) {
        lead();
        node.activity = OPEN_TRANSACTION;
        node.role.drain(true);
        node.executor.advance(Duration.ofSeconds(6));
        node.views.clear();
        node.executor.advance(Duration.ofMinutes(1));
        assertThat(node.views).noneMatch(RoleView::switching);
        assertThat(view().reason()).startsWith("switches over when clients have finished their transactions");

        if (forced) {
            var _ = transferLeadership(true);
        } else {
            node.activity = List.of();
        }
        node.executor.advance(Duration.ofSeconds(4));
        assertThat(node.log.transfers).containsExactly(RoleFixture.PEER_ID);
    }

    @Test
    void stopRollsATransactionBackOnlyWhenItsTimeIsUp() {
        lead();
        node.activity = OPEN_TRANSACTION;
        var stopped = node.role.stop(Duration.ofSeconds(30));
        node.executor.advance(Duration.ofSeconds(29));
        assertThat(view().writable()).isTrue();

        node.executor.advance(Duration.ofSeconds(6));
        assertThat(stopped).isCompleted();
        assertThat(node.log.transfers).containsExactly(RoleFixture.PEER_ID);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void drainOrStopThatCannotFinishHoldsClientsEverMoreRarely(boolean stops) {
        lead();
        node.activity = RECENT_TRANSACTION;
        if (stops) {
            var _ = node.role.stop(Duration.ofMinutes(10));
        } else {
            node.role.drain(true);
        }

        assertThat(measureHolds(Duration.ofMinutes(1))).isBetween(Duration.ofSeconds(7), Duration.ofSeconds(15));
        assertThat(measureHolds(Duration.ofMinutes(5))).isBetween(Duration.ofSeconds(7), Duration.ofSeconds(20));

        node.activity = List.of();
        node.executor.advance(Duration.ofSeconds(4));
        assertThat(node.log.transfers).as("idle clients end the delay").containsExactly(RoleFixture.PEER_ID);
    }

    @Test
    void delayDoesNotProlongAStop() {
        lead();
        node.activity = RECENT_TRANSACTION;
        var stopped = node.role.stop(Duration.ofMinutes(5));

        node.executor.advance(Duration.ofMinutes(5).plusSeconds(4));

        assertThat(stopped).isCompleted();
        assertThat(node.log.transfers).containsExactly(RoleFixture.PEER_ID);
    }

    @Test
    void drainBacksOffAfterASlowTransferHasFailed() {
        lead();
        node.log.onTransfer = to -> {};
        node.log.transferResult = new CompletableFuture<>();
        node.role.drain(true);
        node.executor.advance(Duration.ofSeconds(2));
        node.log.transferResult.completeExceptionally(new IllegalStateException("timed out"));
        node.executor.advance(Duration.ofMillis(10));
        node.log.transfers.clear();

        node.executor.advance(Duration.ofSeconds(5));
        assertThat(node.log.transfers).isEmpty();
        node.executor.advance(Duration.ofSeconds(2));
        assertThat(node.log.transfers).isNotEmpty();
    }

    /** Lets {@code period} pass, and returns the part of it in which the node has held its clients. */
    private Duration measureHolds(Duration period) {
        Duration step = Duration.ofMillis(50);
        Duration held = Duration.ZERO;
        for (long i = 0; i < period.dividedBy(step); i++) {
            node.executor.advance(step);
            held = view().switching() ? held.plus(step) : held;
        }
        return held;
    }

    @Test
    void acceptsWritesAgainWhenTransferFails() {
        lead();
        node.log.transfersSucceed = false;
        var leader = transferLeadership(false);
        node.executor.advance(Duration.ofSeconds(1));
        assertThat(leader).isCompletedExceptionally();
        assertThat(node.engine.calls).containsExactly("closeForWrites", "openForWrites");
        assertThat(node.isLeading()).isTrue();
        assertThat(view().switching()).isFalse();
    }

    @Test
    void unknownOrIneligibleSuccessorIsRejected() {
        lead();
        var leader = node.role
                .transferLeadership(Optional.of(new NodeId("x")), false)
                .toCompletableFuture();
        node.executor.advance(Duration.ofMillis(10));
        assertThat(leader)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("x cannot lead now (expected: one of [b, c])");
        assertThat(node.isLeading()).isTrue();
    }

    @Test
    void transferFailsOnFollower() {
        node.start();
        var leader = transferLeadership(false);
        node.executor.advance(Duration.ofMillis(10));
        assertThat(leader).isCompletedExceptionally();
    }

    @Test
    void engineCrashCompletesPendingTransfer() {
        lead();
        node.activity = OPEN_TRANSACTION;
        var leader = transferLeadership(false);
        node.executor.advance(Duration.ofMillis(10));
        node.engine.crash();
        node.executor.advance(Duration.ofSeconds(1));
        assertThat(leader).isDone();
        assertThat(view().switching()).isFalse();
    }

    @Test
    void drainedNodeDeclinesLeadershipUntilUndrained() {
        lead();
        node.role.drain(true);
        assertThat(node.executor.advanceUntil(() -> view().state() == NodeState.DRAINING, Duration.ofSeconds(5)))
                .isTrue();
        assertThat(view().readable()).isTrue();
        assertThat(view().reason()).contains("drained");
        node.log.onTransfer = to -> node.depose(8);
        node.elect(7);
        node.executor.advance(Duration.ofSeconds(2));
        assertThat(node.isLeading()).isFalse();
        assertThat(node.log.transfers).hasSize(2);

        node.role.drain(false);
        node.awaitFollowing();
        node.elect(9);
        node.awaitLeading();
    }

    @Test
    void nodeWithNewerSeriesYieldsLeadershipToOlderSeries() {
        node.addFollower("10.11.14-MariaDB-log");
        node.log.transfersSucceed = true;
        node.log.onTransfer = to -> node.depose(6);
        node.start();
        node.elect(5);
        node.executor.advance(Duration.ofSeconds(2));
        assertThat(node.isLeading()).isFalse();
        assertThat(node.log.transfers).containsExactly(RoleFixture.PEER_ID);

        node.peers.clear();
        node.addFollower("11.4.2-MariaDB-log"); // Only the patch version differs.
        node.awaitFollowing();
        node.elect(7);
        node.awaitLeading();
    }

    @Test
    void drainedNodeLeadsIfNoOtherNodeCan() {
        node.log.members = Members.ofVoters(List.of(RoleFixture.LOCAL_ID));
        node.start();
        node.role.drain(true);
        node.elect(5);
        node.awaitLeading();
        assertThat(view().reason()).isEqualTo("drained, but no other node can lead");
    }

    @Test
    void requestedSuccessorIsTheOnlyCandidate() {
        lead();
        var first = transferLeadership(false);
        node.awaitFollowing();
        assertThat(first).isCompleted();
        node.elect(7);
        node.awaitLeading();
        node.log.transfers.clear();
        node.log.transfersSucceed = false;

        var second = node.role.transferLeadership(Optional.of(RoleFixture.PEER_ID), false);
        node.executor.advance(Duration.ofSeconds(1));
        assertThat(second).isCompletedExceptionally();
        assertThat(node.log.transfers).containsExactly(RoleFixture.PEER_ID);
    }

    @Test
    void onlyVoterRefusesASwitchoverWithoutClosingItsEngine() {
        node.log.members = Members.ofVoters(List.of(RoleFixture.LOCAL_ID));
        lead();
        var leader = transferLeadership(true);
        node.executor.advance(Duration.ofSeconds(1));
        assertThat(leader).isCompletedExceptionally();
        assertThat(node.engine.calls).isEmpty();
    }

    @Test
    void forcedRequestOverridesAWaitingSwitchover() {
        lead();
        node.activity = OPEN_TRANSACTION;
        var waiting = transferLeadership(false);
        var forced = transferLeadership(true);
        node.awaitFollowing();
        assertThat(waiting).isCompletedWithValue(RoleFixture.PEER_ID);
        assertThat(forced).isCompletedWithValue(RoleFixture.PEER_ID);
    }

    @Test
    void transferThatFailsAfterAnElectionDoesNotReopenTheEngine() {
        lead();
        node.report("c", NodeState.FOLLOWING, 0);
        node.log.transferResult = new CompletableFuture<>();
        var leader = node.role.transferLeadership(Optional.of(new NodeId("c")), false);
        node.awaitFollowing();

        node.log.transferResult.completeExceptionally(new IllegalStateException("timed out"));
        node.executor.advance(Duration.ofSeconds(1));
        assertThat(leader).isCompletedWithValue(RoleFixture.PEER_ID);
        assertThat(node.engine.calls).doesNotContain("openForWrites");
    }

    @Test
    void switchoverThatAnEngineCrashInterruptsReportsNoSuccess() {
        lead();
        node.activity = OPEN_TRANSACTION;
        var leader = transferLeadership(false);
        node.executor.advance(Duration.ofMillis(10));
        node.engine.crash();
        node.executor.advance(Duration.ofSeconds(1));
        assertThat(leader).isCompletedExceptionally();
    }

    @Test
    void engineThatCannotReopenAfterAFailedTransferIsRestarted() {
        lead();
        node.log.transfersSucceed = false;
        node.engine.failingCalls.put("openForWrites", new EngineException("timed out"));
        var leader = transferLeadership(false);
        node.executor.advance(Duration.ofSeconds(1));
        assertThat(leader).isCompletedExceptionally();
        node.awaitLeading();
        assertThat(node.engine.calls).contains("kill");
    }

    @Test
    void drainedLeaderAcceptsWritesBetweenFailedTransfers() {
        lead();
        node.log.transfersSucceed = false;
        node.role.drain(true);
        assertThat(node.executor.advanceUntil(() -> node.log.transfers.size() > 20, Duration.ofSeconds(5)))
                .isFalse();
        assertThat(node.isLeading()).isTrue();
    }
}
