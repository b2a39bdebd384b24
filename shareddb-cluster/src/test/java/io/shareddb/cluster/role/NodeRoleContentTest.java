package io.shareddb.cluster.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.role.NodeState;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests how a node reconciles its engine's data with the transaction history. */
class NodeRoleContentTest {
    private final RoleFixture node = new RoleFixture();

    @Test
    void followsFromLastLocalTransactionIfCommitted() {
        node.history.commit("0-1-1", "0-5-2", "0-5-3", "0-7-4");
        node.engine.applied = "0-1-1"; // This position predates the node's term as leader.
        node.engine.originated = Optional.of("0-5-3");
        node.start();
        node.awaitFollowing();
        assertThat(node.engine.calls).contains("follow 0-5-3");
    }

    @Test
    void followsFromAppliedPositionIfNewerThanLastLocalTransaction() {
        node.history.commit("0-5-1", "0-7-2", "0-7-3");
        node.engine.applied = "0-7-2";
        node.engine.originated = Optional.of("0-5-1");
        node.start();
        node.awaitFollowing();
        assertThat(node.engine.calls).contains("follow 0-7-2");
    }

    @Test
    void uncommittedLocalTransactionWaitsUntilHistoryIsSettled() {
        node.history.commit("0-1-1");
        node.engine.applied = "0-1-1";
        node.engine.originated = Optional.of("0-5-2");
        node.start();
        node.executor.advance(Duration.ofSeconds(5));
        assertThat(node.role.view().state()).isEqualTo(NodeState.STARTING);
        assertThat(node.role.view().reason()).contains("0-5-2");
        node.history.commit("0-5-2"); // The new leader had the transaction.
        node.log.barrierSucceeds = true;
        node.awaitFollowing();
        assertThat(node.engine.calls).contains("follow 0-5-2").doesNotContain("wipe");
    }

    @Test
    void localTransactionThatNeverCommittedCausesReseed() {
        node.history.commit("0-1-1");
        node.engine.applied = "0-1-1";
        node.engine.originated = Optional.of("0-5-2");
        node.log.barrierSucceeds = true;
        node.start();
        node.awaitFollowing();
        assertThat(node.engine.calls).containsSubsequence("kill", "wipe", "start", "prepare", "follow ");
        assertThat(node.engine.applied).isEqualTo("0-1-1");
        assertThat(node.views)
                .anyMatch(view ->
                        view.state() == NodeState.RESEEDING && view.reason().contains("0-5-2") && !view.readable());
    }

    @Test
    void lastLeaderAppendsUnreplicatedWritesWhenReelected() {
        makeEngineAheadOfLog("0-105-2");
        node.start();
        node.elect(6);
        assertThat(node.executor.advanceUntil(
                        () -> node.engine.calls.contains("openEpoch") && node.history.hasWaiter(2),
                        RoleFixture.LONG_TIMEOUT))
                .as(node::describe)
                .isTrue();
        assertThat(node.role.view().writable()).isFalse();
        assertThat(node.role.view().readable()).isFalse();
        assertThat(node.role.view().decidingEpoch(RoleFixture.LOCAL_ID, node.history))
                .isZero();
        node.history.commit("0-105-2"); // The capture appends the transaction.
        node.awaitLeading();
        assertThat(node.role.view().decidingEpoch(RoleFixture.LOCAL_ID, node.history))
                .isEqualTo(6);
        assertThat(node.engine.calls)
                .containsSubsequence("prepareToLead 6", "connectCapture 6", "openEpoch", "openForWrites")
                .noneMatch(call -> call.startsWith("follow"))
                .doesNotContain("wipe");
    }

    @Test
    void lastLeaderKeepsUnreplicatedWritesUntilAnotherEpochOpens() {
        makeEngineAheadOfLog("0-105-2");
        node.log.barrierSucceeds = true;
        node.start();
        node.depose(6);
        node.executor.advance(Duration.ofSeconds(10));
        assertThat(node.role.view().state()).isEqualTo(NodeState.STARTING);
        assertThat(node.role.view().reason()).contains("0-105-2");
        assertThat(node.engine.calls).doesNotContain("wipe");
        node.history.openEpoch(6); // Another node opens an epoch, so clients may have seen a rollback.
        node.awaitFollowing();
        assertThat(node.engine.calls).contains("wipe");
    }

    @Test
    void unreplicatedWritesAreDiscardedIfAnEpochOpensBetweenTwoSteps() {
        makeEngineAheadOfLog("0-105-2");
        node.addFollower("10.6.0"); // The node yields to an older series, so it does not start a promotion.
        node.start();
        node.elect(6);
        node.executor.advance(Duration.ofMillis(100));
        assertThat(node.engine.calls).doesNotContain("wipe", "openEpoch");
        node.peers.clear();
        node.depose(7);
        node.history.openEpoch(7);
        node.elect(8);
        node.awaitLeading();
        assertThat(node.engine.calls).contains("wipe");
    }

    @Test
    void unreplicatedWritesOfEarlierEpochAreDiscarded() {
        makeEngineAheadOfLog("0-104-2");
        node.start();
        node.elect(6);
        node.awaitLeading();
        assertThat(node.engine.calls).contains("wipe");
    }

    @Test
    void writesThatCannotBeAppendedAreDiscarded() {
        makeEngineAheadOfLog("0-105-2");
        node.engine.opensEpochImmediately = false;
        node.start();
        node.elect(6);
        assertThat(node.executor.advanceUntil(() -> node.engine.calls.contains("wipe"), RoleFixture.LONG_TIMEOUT))
                .as(node::describe)
                .isTrue();
    }

    /** Simulates an engine that was killed while leading and kept a DDL statement that the log lacks. */
    private void makeEngineAheadOfLog(String transactionId) {
        node.history.commit("0-105-1");
        node.history.openEpoch(5, RoleFixture.LOCAL_ID.value());
        node.engine.applied = "";
        node.engine.empty = false;
        node.engine.originated = Optional.of(transactionId);
    }

    @Test
    void epochOfAnotherNodeSettlesHistory() {
        node.history.commit("0-1-1");
        node.engine.originated = Optional.of("0-5-2");
        node.start();
        node.depose(6);
        node.executor.advance(Duration.ofSeconds(1));
        assertThat(node.role.view().state()).isEqualTo(NodeState.STARTING);
        node.history.openEpoch(6);
        node.addLeader(6, 1);
        node.awaitFollowing();
        assertThat(node.engine.calls).contains("wipe");
    }

    @Test
    void restartedFollowerWaitsForCommitPointOfLeader() {
        node.history.commit("0-6-1");
        node.engine.applied = "0-6-2"; // Committed in the current epoch, but the restart lost the commit point.
        node.start();
        node.depose(6);
        node.history.openEpoch(6);
        node.executor.advance(Duration.ofSeconds(3));
        node.addLeader(6, 2);
        node.executor.advance(Duration.ofSeconds(3));
        assertThat(node.role.view().state()).isEqualTo(NodeState.STARTING);
        node.history.commit("0-6-2");
        node.awaitFollowing();
        assertThat(node.engine.calls).doesNotContain("wipe");
    }

    @Test
    void deposedLeaderWaitsForSuccessorBeforeReconciling() {
        node.start();
        node.elect(5);
        node.awaitLeading();
        node.engine.originated = Optional.of("0-5-1");
        node.depose(6);
        node.executor.advance(Duration.ofSeconds(2));
        assertThat(node.isFollowing()).isFalse();
        assertThat(node.engine.calls).doesNotContain("wipe");
        node.history.commit("0-5-1");
        node.awaitFollowing();
        assertThat(node.engine.calls).doesNotContain("wipe");
    }

    @Test
    void emptyEngineReplaysAShortHistory() {
        node.history.commit("0-1-1", "0-1-2");
        node.engine.empty = true;
        node.log.barrierSucceeds = true;
        node.start();
        node.awaitFollowing();
        assertThat(node.engine.calls).contains("follow ").doesNotContain("load");
        assertThat(node.engine.applied).isEqualTo("0-1-2");
    }

    @Test
    void engineThatLacksDroppedTransactionsLoadsSnapshot() {
        node.history.commit("0-1-1", "0-1-2", "0-1-3");
        node.history.dropBelow(3);
        node.engine.applied = "0-1-1";
        node.log.barrierSucceeds = true;
        node.addDonor();
        node.snapshot = "0-1-2";
        node.start();
        node.awaitFollowing();
        assertThat(node.engine.calls).containsSubsequence("load", "follow 0-1-2");
    }

    @Test
    void transactionThatCannotBeAppliedIsBypassedWithSnapshot() {
        node.history.commit("0-1-1", "0-1-2", "0-1-3");
        node.engine.applied = "0-1-1";
        node.engine.refusesTransactions = true;
        node.log.barrierSucceeds = true;
        node.addDonor(3);
        node.snapshot = "0-1-3";
        node.start();
        assertThat(node.executor.advanceUntil(
                        () -> node.isFollowing() && node.engine.applied.equals("0-1-3"), RoleFixture.LONG_TIMEOUT))
                .as(node::describe)
                .isTrue();
        // The history is not replayed.
        assertThat(node.engine.calls)
                .containsSubsequence("load", "follow 0-1-3")
                .doesNotContain("follow ");
    }

    @Test
    void followerStuckAtSameTransactionIsNotADonor() {
        node.history.commit("0-1-1", "0-1-2", "0-1-3");
        node.history.dropBelow(2);
        node.engine.applied = "0-1-2";
        node.engine.refusesTransactions = true;
        node.log.barrierSucceeds = true;
        node.addDonor(2);
        node.snapshot = "0-1-2";
        node.start();
        node.executor.advance(RoleFixture.LONG_TIMEOUT);
        assertThat(node.engine.calls).doesNotContain("wipe", "load");
        assertThat(node.role.view().reason()).contains("stopped at seq=3", "error 1005", "keep the leader running");

        node.addLeader(1, 3);
        node.snapshot = "0-1-3";
        node.awaitFollowing();
        assertThat(node.engine.calls).containsOnlyOnce("load").contains("follow 0-1-3");
    }

    @Test
    void reseedIsRetriedUntilADonorProvidesSnapshot() {
        node.history.commit("0-1-1", "0-1-2", "0-1-3");
        node.history.dropBelow(3);
        node.log.barrierSucceeds = true;
        node.start();
        node.executor.advance(Duration.ofSeconds(5));
        assertThat(node.role.view().state()).isEqualTo(NodeState.RESEEDING);
        assertThat(node.role.view().reason()).contains("no other node can provide a copy");
        assertThat(node.engine.calls).doesNotContain("wipe");
        node.addDonor();
        node.snapshot = "0-1-3";
        node.awaitFollowing();
        assertThat(node.engine.calls).containsSubsequence("wipe", "start", "load", "follow 0-1-3");
    }

    @Test
    void longHistoryIsReplayedIfNoDonorExists() {
        node.engine.empty = true;
        for (int i = 1; i <= RoleSettings.defaults().replayLimit() + 1; i++) {
            node.history.commit("0-1-" + i);
        }
        node.log.barrierSucceeds = true;
        node.start();
        assertThat(node.role.view().state()).isEqualTo(NodeState.RESEEDING);
        node.awaitFollowing();
        assertThat(node.engine.calls).contains("follow ").doesNotContain("load");
    }

    @Test
    void interruptedReseedIsRepeatedAfterOperatorRestart() {
        node.history.commit("0-1-1", "0-1-2");
        node.history.dropBelow(2);
        node.log.barrierSucceeds = true;
        node.start(); // No donor exists, but the reseed request is persisted.
        assertThat(node.role.view().state()).isEqualTo(NodeState.RESEEDING);
        node.engine.kill();
        node.engine.applied = "0-1-2"; // The data appears complete, but it is not.
        node.engine.calls.clear();
        node.addDonor();
        node.snapshot = "0-1-2";
        node.newRole();
        node.start();
        node.awaitFollowing();
        assertThat(node.engine.calls).contains("load");
    }

    @Test
    void partlyLoadedEngineIsReseededRegardlessOfPersistedState() {
        node.history.commit("0-1-1", "0-1-2");
        node.history.dropBelow(2);
        node.engine.applied = "0-1-2";
        node.engine.partlyLoaded = true;
        node.log.barrierSucceeds = true;
        node.addDonor();
        node.snapshot = "0-1-2";
        node.start();
        node.awaitFollowing();
        assertThat(node.engine.calls).containsSubsequence("prepare", "load", "follow 0-1-2");
    }

    @Test
    void reseedingNodeDoesNotLead() {
        node.history.commit("0-1-1", "0-1-2");
        node.history.dropBelow(2);
        node.log.barrierSucceeds = true;
        node.log.transfersSucceed = true;
        node.log.onTransfer = to -> node.depose(6);
        node.start();
        node.elect(5);
        assertThat(node.executor.advanceUntil(
                        () -> node.isLeading() || !node.log.transfers.isEmpty(), Duration.ofSeconds(20)))
                .isTrue();
        assertThat(node.isLeading()).isFalse();
    }

    @Test
    void localTransactionStaysVerifiedAfterRetentionDropsIt() {
        node.history.commit("0-5-1", "0-7-2", "0-7-3");
        node.engine.originated = Optional.of("0-5-1");
        node.engine.applied = "0-7-2";
        node.start();
        node.awaitFollowing();
        node.history.dropBelow(3);
        node.engine.crash();
        node.awaitFollowing();
        assertThat(node.engine.calls).doesNotContain("wipe");
    }

    @Test
    void appendOfUnreplicatedWritesResumesAfterAnOperatorRestart() {
        makeEngineAheadOfLog("0-105-2");
        node.start();
        node.elect(6);
        node.executor.advance(Duration.ofSeconds(1));
        assertThat(node.history.committed().epoch()).isEqualTo(6);

        node.engine.kill();
        node.newRole();
        node.start();
        node.elect(7);
        node.executor.advance(Duration.ofSeconds(1));
        node.history.commit("0-105-2");
        node.awaitLeading();
        assertThat(node.engine.calls).doesNotContain("wipe");
    }

    @Test
    void slowAppendOfUnreplicatedWritesContinuesWhileItAdvances() {
        makeEngineAheadOfLog("0-105-9");
        node.start();
        node.elect(6);
        for (int seq = 2; seq <= 9; seq++) {
            node.executor.advance(RoleSettings.defaults().openTimeout().dividedBy(2));
            node.history.commit("0-105-" + seq);
        }
        node.awaitLeading();
        assertThat(node.engine.calls).containsOnlyOnce("openEpoch").doesNotContain("wipe");
    }
}
