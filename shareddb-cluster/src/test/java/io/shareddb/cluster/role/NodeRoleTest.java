package io.shareddb.cluster.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.role.health.AppliedSeq;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeRoleTest {
    private final RoleFixture node = new RoleFixture();

    @Test
    void followsAfterStart() {
        node.history.commit("0-1-1", "0-1-2");
        node.engine.applied = "0-1-1";
        node.start();
        node.awaitFollowing();
        assertThat(node.engine.calls).containsExactly("start", "prepare", "follow 0-1-1");
        assertThat(node.logStarted).isTrue();
    }

    @Test
    void electedNodeOpensEpochBeforeAcceptingWrites() {
        node.history.commit("0-1-1");
        node.start();
        node.engine.calls.clear();
        node.elect(5);
        node.awaitLeading();
        assertThat(node.engine.calls)
                .containsExactly(
                        "awaitApplied",
                        "stopFollowing",
                        "prepareToLead 5",
                        "connectCapture 5",
                        "openEpoch",
                        "openForWrites");
        assertThat(node.role.view().epoch()).isEqualTo(5);
        assertThat(node.role.view().leader()).contains(RoleFixture.LOCAL_ID);
    }

    @Test
    void acceptsNoWritesBeforeEpochIsCommitted() {
        node.engine.opensEpochImmediately = false;
        node.start();
        node.elect(5);
        node.executor.advance(Duration.ofSeconds(2));
        assertThat(node.isLeading()).isFalse();
        assertThat(node.engine.writable).isFalse();
        node.engine.epochOpened.complete(null);
        node.awaitLeading();
    }

    @Test
    void stepsDownWhenEpochDoesNotOpen() {
        node.engine.opensEpochImmediately = false;
        node.log.transfersSucceed = true;
        node.log.onTransfer = to -> node.depose(6);
        node.start();
        node.elect(5);
        assertThat(node.executor.advanceUntil(
                        () -> !node.log.transfers.isEmpty(),
                        RoleSettings.defaults().openTimeout().plusSeconds(2)))
                .isTrue();
        node.awaitFollowing();
    }

    @Test
    void waitsForTheApplierBeforeItLeads() {
        node.engine.catchesUp = false;
        node.history.commit("0-1-1", "0-1-2");
        node.engine.applied = "0-1-1";
        node.start();
        node.elect(5);
        node.executor.advance(Duration.ofMillis(500));
        assertThat(node.isLeading()).isFalse();
        node.engine.catchesUp = true;
        node.awaitLeading();
    }

    @Test
    void stepsDownWhenApplierDoesNotCatchUp() {
        node.engine.catchesUp = false;
        node.history.commit("0-1-1", "0-1-2");
        node.engine.applied = "0-1-1";
        node.log.transfersSucceed = true;
        node.log.onTransfer = to -> node.depose(6);
        node.start();
        node.elect(5);
        assertThat(node.executor.advanceUntil(() -> !node.log.transfers.isEmpty(), Duration.ofSeconds(40)))
                .isTrue();
        assertThat(node.executor.advanceUntil(
                        () -> node.role.view().state() == NodeState.STALLED, Duration.ofSeconds(20)))
                .isTrue();
        node.engine.applied = "0-1-2";
        node.awaitFollowing();
    }

    @Test
    void deposedLeaderFencesFirstAndFollowsWithoutEngineRestart() {
        node.start();
        node.elect(5);
        node.awaitLeading();
        node.engine.calls.clear();
        AtomicBoolean fencedFirst = new AtomicBoolean();
        node.role.addListener(view -> {
            if (!view.writable() && node.engine.calls.isEmpty()) {
                fencedFirst.set(true);
            }
        });
        node.engine.originated = Optional.of("0-5-1");
        node.history.commit("0-5-1");
        node.depose(6);
        node.awaitFollowing();
        assertThat(fencedFirst).isTrue();
        assertThat(node.engine.calls).containsExactly("closeCapture", "closeForWrites", "prepare", "follow 0-5-1");
    }

    /**
     * An engine that started empty and has since followed must not wait to learn the length of the history, because
     * there may be no quorum.
     */
    @Test
    void formerLeaderWithoutQuorumKeepsServingReads() {
        node.engine.empty = true;
        node.log.barrierSucceeds = true;
        node.start();
        node.history.commit("0-1-1");
        node.engine.applied = "0-1-1";
        node.elect(5);
        node.awaitLeading();
        node.log.barrierSucceeds = false;
        node.loseQuorum();
        node.executor.advance(Duration.ofSeconds(1));
        assertThat(node.role.view().state()).isEqualTo(NodeState.FOLLOWING);
        assertThat(node.role.view().readable()).isTrue();
        assertThat(node.role.view().leader()).isEmpty();
    }

    @Test
    void stuckCommitIsAbortedByKillingEngine() {
        node.start();
        node.elect(5);
        node.awaitLeading();
        node.engine.stuckCommit = true;
        node.depose(6);
        node.awaitFollowing();
        assertThat(node.engine.calls).containsSubsequence("closeCapture", "closeForWrites", "kill", "start", "prepare");
    }

    /** The position of a stuck commit would satisfy a read's wait for the new leader's transactions. */
    @Test
    void deposedLeaderServesNoReadsBeforeItsEngineIsReconciled() {
        node.start();
        node.elect(5);
        node.awaitLeading();
        node.engine.stuckCommit = true;
        node.views.clear();
        node.depose(6);
        node.awaitFollowing();
        assertThat(node.views.get(0).readable()).isFalse();
    }

    @Test
    void engineCrashOnLeaderCausesFailover() {
        node.log.transfersSucceed = true;
        node.log.onTransfer = to -> node.depose(6);
        node.addFollower("11.4.5-MariaDB-log");
        node.start();
        node.elect(5);
        node.awaitLeading();
        node.executor.advance(Duration.ofSeconds(11));
        node.engine.crash();
        node.awaitFollowing();
        assertThat(node.log.transfers).hasSize(1);
        assertThat(node.views).anyMatch(view -> !view.writable() && view.state() == NodeState.STARTING);
    }

    /**
     * A client may repeat the statement that crashed the former leader's engine, so another failover would not help.
     */
    @Test
    void newLeaderKeepsLeadershipAcrossEngineRestarts() {
        node.log.transfersSucceed = true;
        node.log.onTransfer = to -> node.depose(6);
        node.addFollower("11.4.5-MariaDB-log");
        node.start();
        node.elect(5);
        for (int i = 0; i < 4; i++) {
            node.awaitLeading();
            node.engine.crash();
            node.executor.advance(Duration.ofMillis(1));
            assertThat(node.isLeading()).isFalse();
        }
        node.awaitLeading();
        assertThat(node.log.transfers).isEmpty();
    }

    @Test
    void leadershipIsNotTransferredToUnreadyNodeWhileLocalEngineMayRecover() {
        node.log.transfersSucceed = true;
        node.log.onTransfer = to -> node.depose(6);
        node.start();
        node.elect(5);
        node.awaitLeading();
        node.executor.advance(Duration.ofSeconds(11));
        node.engine.crash();
        node.executor.advance(Duration.ofMillis(1));
        node.awaitLeading();
        assertThat(node.log.transfers).isEmpty();
        node.executor.advance(Duration.ofSeconds(11));
        node.engine.hasDiskSpace = false;
        node.engine.broken = true; // The engine cannot restart.
        node.engine.crash();
        node.executor.advance(Duration.ofSeconds(10));
        assertThat(node.log.transfers).isEmpty();
        node.addFollower("11.4.5-MariaDB-log");
        assertThat(node.executor.advanceUntil(() -> !node.log.transfers.isEmpty(), Duration.ofSeconds(1)))
                .isTrue();
    }

    @Test
    void unresponsiveEngineOnLeaderCausesFailoverAndRestart() {
        node.log.transfersSucceed = true;
        node.log.onTransfer = to -> node.depose(6);
        node.addFollower("11.4.5-MariaDB-log");
        node.start();
        node.elect(5);
        node.awaitLeading();
        node.executor.advance(Duration.ofSeconds(10));
        node.engine.unresponsive = true; // Each poll fails quickly, but the next one might succeed.
        node.executor.advance(RoleSettings.defaults().failoverTimeout().minusSeconds(1));
        assertThat(node.isLeading()).isTrue();
        node.awaitFollowing();
        assertThat(node.log.transfers).hasSize(1);
        assertThat(node.engine.calls).containsSubsequence("closeCapture", "kill", "start", "prepare");
    }

    private int countPolls(Duration time) {
        int before = node.engine.stateQueries;
        node.executor.advance(time);
        return node.engine.stateQueries - before;
    }

    @Test
    void idleEngineIsPolledOncePerSecondUntilTheNextCommit() {
        node.start();
        node.awaitFollowing();
        node.executor.advance(Duration.ofSeconds(10));
        assertThat(countPolls(Duration.ofSeconds(10))).isEqualTo(10);
        assertThat(node.engine.idle).isTrue();

        node.history.commit("0-1-1");
        assertThat(countPolls(Duration.ZERO)).isEqualTo(1);
        assertThat(countPolls(Duration.ofSeconds(10))).isEqualTo(50); // The engine does not apply the transaction.
        assertThat(node.engine.idle).isFalse();
    }

    @Test
    void roleOfAnIdleNodeWakesOnlyToPollTheEngine() {
        node.start();
        node.awaitFollowing();
        node.executor.advance(Duration.ofSeconds(30));
        int before = node.executor.timerCount;
        assertThat(countPolls(Duration.ofSeconds(10))).isEqualTo(10);
        assertThat(node.executor.timerCount - before).isEqualTo(10);
    }

    @Test
    void idleNodeIsPolledAtTheFullRateOnceItsApplierIsNotRunning() {
        node.start();
        node.awaitFollowing();
        node.executor.advance(Duration.ofSeconds(30));
        node.engine.following = false;
        int before = node.engine.stateQueries;
        assertThat(node.executor.advanceUntil(() -> node.engine.stateQueries > before, Duration.ofSeconds(1)))
                .isTrue();
        assertThat(countPolls(Duration.ofSeconds(1))).isEqualTo(5);
    }

    /** The engine is idle after 5 s, and the whole node after 20 s. The cases cover each phase of the polls. */
    @ParameterizedTest
    @ValueSource(ints = {5_000, 5_200, 5_400, 5_600, 5_800, 20_000, 20_200, 20_400, 20_600, 20_800})
    void hangOfAnIdleEngineIsDetectedWithinTheFailoverTimeout(int idleMillis) {
        RoleSettings settings = RoleSettings.defaults();
        node.start();
        node.awaitFollowing();
        node.executor.advance(Duration.ofMillis(idleMillis));
        node.engine.unresponsive = true;
        node.executor.advance(settings.failoverTimeout().minusSeconds(1));
        assertThat(node.role.view().readable()).isTrue();
        node.executor.advance(Duration.ofSeconds(1).plus(settings.pollInterval().multipliedBy(2)));
        assertThat(node.role.view().readable()).isFalse();
    }

    @Test
    void singleNodeLeadsAgainInSameTermAfterEngineCrash() {
        node.log.members = Members.ofVoters(List.of(RoleFixture.LOCAL_ID));
        node.start();
        node.elect(5);
        node.awaitLeading();
        node.engine.crash();
        node.executor.advance(Duration.ofMillis(1));
        assertThat(node.isLeading()).isFalse();
        node.awaitLeading();
    }

    @Test
    void doesNotLeadAgainInSameTermWhileItsEntriesAreUncommitted() {
        node.log.members = Members.ofVoters(List.of(RoleFixture.LOCAL_ID));
        node.start();
        node.elect(5);
        node.awaitLeading();
        node.log.lastIndex = 11;
        node.engine.crash();
        node.executor.advance(Duration.ofSeconds(10));
        assertThat(node.isLeading()).isFalse();
        node.log.commitIndex = 11;
        node.awaitLeading();
    }

    @Test
    void prefersFollowingNodeAsSuccessor() {
        node.log.transfersSucceed = true;
        node.log.onTransfer = to -> node.depose(6);
        node.log.members = Members.ofVoters(List.of(new NodeId("a"), new NodeId("aa"), new NodeId("b")));
        node.addDonor();
        node.start();
        node.elect(5);
        node.awaitLeading();
        node.executor.advance(Duration.ofSeconds(11));
        node.engine.loseCapture("connection reset");
        node.awaitFollowing();
        assertThat(node.log.transfers).containsExactly(RoleFixture.PEER_ID);
    }

    @Test
    void crashedFollowerEngineIsRestartedAndFollowsAgain() {
        node.start();
        node.engine.crash();
        node.executor.advance(Duration.ofMillis(10));
        assertThat(node.role.view().readable()).isFalse();
        node.awaitFollowing();
    }

    @Test
    void failedEngineStartIsReportedAndRetried() {
        node.engine.broken = true;
        node.start();
        assertThat(node.executor.advanceUntil(
                        () -> node.role.view().state() == NodeState.FAILED, Duration.ofSeconds(10)))
                .isTrue();
        assertThat(node.role.view().reason()).contains("Can't init tc log");
        assertThat(node.logStarted).as("the node votes without an engine").isTrue();
        node.engine.broken = false;
        node.awaitFollowing();
    }

    @Test
    void corruptEngineIsReseededOnceHistoryIsSettled() {
        node.history.commit("0-1-1");
        node.engine.broken = true;
        node.log.barrierSucceeds = true;
        node.start();
        node.awaitFollowing();
        assertThat(node.engine.calls).contains("wipe");
        assertThat(node.engine.applied).isEqualTo("0-1-1");
    }

    @Test
    void corruptEngineIsNotWipedIfNoOtherNodeHasTheData() {
        node.history.commit("0-1-1");
        node.history.dropBelow(2);
        node.engine.applied = "0-1-1";
        node.engine.broken = true;
        node.log.barrierSucceeds = true;
        node.start();
        node.executor.advance(Duration.ofMinutes(5));
        assertThat(node.role.view().state()).isEqualTo(NodeState.FAILED);
        assertThat(node.engine.calls).doesNotContain("wipe");
        node.engine.broken = false;
        node.awaitFollowing();
    }

    @Test
    void failureOnFullDiskIsNotTreatedAsCorruption() {
        node.history.commit("0-1-1");
        node.log.barrierSucceeds = true;
        node.engine.hasDiskSpace = false;
        node.engine.broken = true;
        node.start();
        node.executor.advance(Duration.ofMinutes(5));
        assertThat(node.role.view().state()).isEqualTo(NodeState.FAILED);
        node.engine.broken = false;
        node.engine.hasDiskSpace = true;
        node.awaitFollowing();
        node.engine.hasDiskSpace = false;
        for (int crash = 0; crash < 10; crash++) {
            node.engine.crash();
            node.awaitFollowing();
        }
        assertThat(node.engine.calls).doesNotContain("wipe");
    }

    @Test
    void crashLoopingEngineIsReseeded() {
        node.history.commit("0-1-1");
        node.log.barrierSucceeds = true;
        node.start();
        for (int crash = 0; crash < 5; crash++) {
            node.awaitFollowing();
            assertThat(node.engine.calls).doesNotContain("wipe");
            node.engine.crash();
            node.executor.advance(Duration.ofMillis(10));
        }
        node.awaitFollowing();
        assertThat(node.engine.calls).containsOnlyOnce("wipe");
        assertThat(node.views).anyMatch(view -> view.reason().contains("exited 5 times in a row"));
    }

    /** The clients' statements cause the crashes, so the data is not at fault. */
    @Test
    void engineCrashedByClientStatementsKeepsItsData() {
        node.history.commit("0-1-1");
        node.log.barrierSucceeds = true;
        node.lostStatements = 1;
        node.start();
        for (int crash = 0; crash < 15; crash++) {
            node.awaitFollowing();
            node.engine.crash();
            node.executor.advance(Duration.ofMillis(10));
        }
        node.awaitFollowing();
        assertThat(node.engine.calls).doesNotContain("wipe");
    }

    @Test
    void crashingTransactionIsReportedAndRetriedUntilASnapshotContainsIt() {
        node.history.commit("0-1-1", "0-1-2", "0-1-3");
        node.engine.applied = "0-1-1";
        node.engine.catchesUp = false;
        node.log.barrierSucceeds = true;
        node.start();
        int crashes = 0;
        while (!node.role.view().reason().contains("3 times")) {
            assertThat(node.executor.advanceUntil(() -> node.engine.following, Duration.ofSeconds(20)))
                    .as(node::describe)
                    .isTrue();
            crashes++;
            node.engine.crash();
            node.executor.advanceUntil(
                    () -> node.role.view().reason().contains("seq=2 transactionId=0-1-2"), Duration.ofSeconds(5));
            assertThat(node.role.view().reason()).contains("seq=2 transactionId=0-1-2");
        }
        assertThat(crashes).isEqualTo(3);
        node.snapshot = "0-1-2";
        node.addDonor(2);
        node.engine.catchesUp = true;
        node.awaitFollowing();
        assertThat(node.engine.calls).contains("load", "follow 0-1-2");
    }

    @Test
    void occasionalCrashesOnlyRestartEngine() {
        node.history.commit("0-1-1");
        node.log.barrierSucceeds = true;
        node.start();
        for (int crash = 0; crash < 8; crash++) {
            node.awaitFollowing();
            node.executor.advance(Duration.ofSeconds(40));
            node.engine.crash();
            node.executor.advance(Duration.ofMillis(10));
        }
        node.awaitFollowing();
        assertThat(node.engine.calls).doesNotContain("wipe");
    }

    @Test
    void stoppedApplierEscalatesFromRestartToEngineRestartToReseed() {
        node.history.commit("0-1-1");
        node.log.barrierSucceeds = true;
        node.start();
        for (int stop = 0; stop < 3; stop++) {
            node.engine.following = false;
            node.engine.followError = Optional.of("1062 Duplicate entry");
            int before = node.engine.calls.size();
            assertThat(node.executor.advanceUntil(() -> node.engine.calls.size() > before, Duration.ofSeconds(5)))
                    .isTrue();
            assertThat(node.engine.calls.get(before)).isEqualTo(stop == 0 ? "stopFollowing" : "kill");
            node.awaitFollowing();
        }
        assertThat(node.views)
                .anyMatch(view ->
                        view.state() == NodeState.RESEEDING && view.reason().contains("1062"));
        assertThat(node.engine.calls).containsOnlyOnce("wipe");
    }

    @Test
    void nodeMissingCompactedEntriesServesNoReadsUntilItReceivesThem() {
        node.start();
        node.depose(5);
        node.awaitFollowing();
        int calls = node.engine.calls.size();
        node.log.commitIndex = 11;
        node.role.leadershipListener().onReseedRequired(20);
        node.executor.advance(Duration.ofSeconds(1));
        assertThat(node.role.view().state()).isEqualTo(NodeState.STARTING);
        assertThat(node.role.view().readable()).isFalse();
        assertThat(node.role.view().reason()).isEqualTo("its Raft log lacks entries that no other node retains");
        node.log.commitIndex = 19;
        node.awaitFollowing();
        assertThat(node.engine.calls).hasSize(calls);
    }

    @Test
    void logFailureFencesEngineAndFailsNode() {
        node.start();
        node.elect(5);
        node.awaitLeading();
        node.role.leadershipListener().onFatal(new IllegalStateException("disk full"));
        node.executor.advance(Duration.ofSeconds(1));
        assertThat(node.role.view().state()).isEqualTo(NodeState.FAILED);
        assertThat(node.role.view().reason()).contains("disk full");
        assertThat(node.role.view().writable()).isFalse();
        assertThat(node.engine.writable).isFalse();
        assertThat(node.engine.capturing).isFalse();
    }

    @Test
    void plannedStopDrainsThenTransfersLeadershipThenStopsEngine() {
        node.log.transfersSucceed = true;
        node.start();
        node.elect(5);
        node.awaitLeading();
        node.engine.calls.clear();
        boolean[] capturingAtTransfer = new boolean[1];
        node.log.onTransfer = to -> capturingAtTransfer[0] = node.engine.capturing;
        var stopped = node.role.stop(Duration.ZERO).toCompletableFuture();
        assertThat(node.executor.advanceUntil(stopped::isDone, Duration.ofSeconds(5)))
                .isTrue();
        assertThat(node.engine.calls).containsExactly("closeForWrites", "closeCapture", "stop");
        assertThat(capturingAtTransfer[0]).isTrue();
        assertThat(node.log.transfers).hasSize(1);
        assertThat(node.role.view().state()).isEqualTo(NodeState.STOPPED);
        assertThat(node.views).anyMatch(view -> view.state() == NodeState.DRAINING && !view.writable());
    }

    @Test
    void plannedStopWithAStuckCommitKillsTheEngine() {
        node.start();
        node.elect(5);
        node.awaitLeading();
        node.engine.stuckCommit = true;
        var stopped = node.role.stop(Duration.ZERO).toCompletableFuture();
        assertThat(node.executor.advanceUntil(stopped::isDone, Duration.ofSeconds(5)))
                .isTrue();
        assertThat(node.engine.calls).contains("kill").doesNotContain("stop");
    }

    @Test
    void appliedSeqAndLagComeFromTheEnginesPosition() {
        node.engine.catchesUp = false;
        node.history.commit("0-1-1", "0-1-2", "0-1-3");
        node.engine.applied = "0-1-1";
        node.start();
        assertThat(node.role.progress().seq()).isEqualTo(1);
        double lag = node.role.progress().lagSeconds();
        assertThat(lag).as("the backlog spans one second on the leader's clock").isGreaterThanOrEqualTo(1);
        node.engine.catchesUp = true;
        node.engine.apply();
        node.executor.advance(Duration.ofMillis(300));
        assertThat(node.role.progress()).isEqualTo(new AppliedSeq.Progress(3, 0));
    }

    @Test
    void laggingFollowerTriesParallelApply() {
        node.start();
        node.awaitFollowing();
        node.engine.calls.clear();
        for (int seq = 1; seq <= 4_000; seq++) {
            node.history.commit("0-1-" + seq);
        }
        for (int seq = 100; seq <= 2_500; seq += 100) {
            node.engine.applied = "0-1-" + seq;
            node.executor.advance(Duration.ofMillis(200));
        }
        assertThat(node.engine.calls).containsOnlyOnce("applyInParallel true");
        node.engine.applied = "0-1-4000";
        node.executor.advance(Duration.ofSeconds(1));
        assertThat(node.engine.calls).containsOnlyOnce("applyInParallel false");
        node.awaitFollowing();
    }

    @Test
    void leadershipMayBeLostBetweenAnyTwoSteps() {
        int steps = injectFaultAtEachStep(fixture -> fixture.depose(6));
        assertThat(steps).isGreaterThan(5);
    }

    @Test
    void engineMayCrashBetweenAnyTwoSteps() {
        injectFaultAtEachStep(fixture -> fixture.engine.crash());
    }

    @Test
    void captureMayBeLostBetweenAnyTwoSteps() {
        injectFaultAtEachStep(fixture -> fixture.engine.loseCapture("connection reset"));
    }

    @Test
    void slowMachineBecomesTheLeaderAfterTimeouts() {
        node.start();
        node.engine.epochOpenDelay = RoleSettings.defaults().openTimeout().multipliedBy(3);
        node.elect(2);
        node.awaitLeading();
    }

    @Test
    void anyStepMayFailOnce() {
        injectFaultAtEachStep(fixture -> {
            throw new EngineException("lost connection");
        });
    }

    @Test
    void leadershipMayBeLostWithAStuckCommitAtAnyStep() {
        injectFaultAtEachStep(fixture -> {
            fixture.engine.stuckCommit = fixture.engine.writable;
            fixture.depose(6);
        });
    }

    @Test
    void newerTermMayStartBetweenAnyTwoSteps() {
        injectFaultAtEachStep(fixture -> fixture.elect(6));
    }

    @Test
    void stopMayBeRequestedBetweenAnyTwoSteps() {
        for (int step = 0; step < 20; step++) {
            RoleFixture fixture = new RoleFixture();
            int faultStep = step;
            fixture.engine.beforeCall = number -> {
                if (number == faultStep) {
                    fixture.role.stop(Duration.ZERO);
                }
            };
            fixture.start();
            fixture.elect(5);
            fixture.executor.advance(Duration.ofSeconds(5));
            fixture.role.stop(Duration.ZERO);
            fixture.executor.advance(RoleFixture.LONG_TIMEOUT);
            assertThat(fixture.role.view().state()).isEqualTo(NodeState.STOPPED);
            assertThat(fixture.engine.alive).isFalse();
            assertThat(fixture.engine.capturing).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deposedEngineThatStaysWritableIsKilledAtOnce(boolean fenceFails) {
        node.start();
        node.elect(5);
        node.awaitLeading();
        node.engine.calls.clear();
        if (fenceFails) {
            node.engine.failingCalls.put("closeForWrites", new EngineException("too many connections"));
        } else {
            node.engine.stuckCommit = true;
        }
        node.depose(6);
        node.executor.advance(Duration.ZERO);
        assertThat(node.engine.calls).startsWith("closeCapture", "closeForWrites", "kill");
    }

    @Test
    void nodeVotesBeforeItsEngineHasStartedOnceAPeerServes() {
        node.executor.jobDelay = Duration.ofMinutes(1);
        node.start();
        assertThat(node.logStarted).isFalse();
        node.addLeader(1, 0);
        node.executor.advance(Duration.ofSeconds(1));
        assertThat(node.logStarted).isTrue();
    }

    @Test
    void nodeVotesEventuallyWhileItsEngineStillStarts() {
        node.executor.jobDelay = Duration.ofMinutes(1);
        node.start();
        node.executor.advance(Duration.ofSeconds(20));
        assertThat(node.logStarted).isTrue();
    }

    @Test
    void engineIsRestartedIfItsFailedApplierCannotBeStopped() {
        node.start();
        node.engine.calls.clear();
        node.engine.failingCalls.put("stopFollowing", new EngineException("timed out"));
        node.engine.following = false;
        node.engine.followError = Optional.of("1205 Lock wait timeout");
        node.awaitFollowing();
        assertThat(node.engine.calls).startsWith("stopFollowing", "kill", "start");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leaderThatIsDeposedAsItStopsKillsItsEngineOnlyIfACommitIsStuck(boolean stuck) {
        node.start();
        node.elect(5);
        node.awaitLeading();
        node.engine.calls.clear();
        node.engine.stuckCommit = stuck;
        node.depose(6);
        var stopped = node.role.stop(Duration.ZERO);
        node.executor.advance(Duration.ofSeconds(1));
        assertThat(stopped).isCompleted();
        assertThat(node.engine.calls.stream().distinct())
                .containsExactly("closeForWrites", "closeCapture", stuck ? "kill" : "stop");
    }

    @Test
    void followerReportsAnEpochOnlyWhileItKnowsALeader() {
        node.depose(6);
        node.start();
        assertThat(node.role.view().epoch()).isEqualTo(6);
        node.loseQuorum();
        node.executor.advance(Duration.ZERO);
        assertThat(node.role.view().epoch()).isZero();
    }

    /**
     * Runs a node through start, leading, following and leading again. Each run injects a fault before a different
     * engine call. Afterwards the node's role must match the Raft log.
     *
     * @return the number of calls before which a fault was injected
     */
    private static int injectFaultAtEachStep(Consumer<RoleFixture> fault) {
        for (int step = 0; ; step++) {
            RoleFixture fixture = new RoleFixture();
            fixture.history.commit("0-1-1");
            AtomicBoolean injected = new AtomicBoolean();
            int faultStep = step;
            fixture.engine.beforeCall = number -> {
                if (number >= faultStep && !injected.getAndSet(true)) {
                    fault.accept(fixture);
                }
            };
            fixture.start();
            fixture.elect(5);
            fixture.executor.advance(Duration.ofSeconds(20));
            assertWritableOnlyIfLeading(fixture);
            fixture.depose(7);
            fixture.awaitFollowing();
            if (!injected.get()) {
                assertThat(step).isGreaterThan(5);
                return step;
            }
            fixture.elect(8);
            fixture.awaitLeading();
            fixture.depose(9);
            fixture.awaitFollowing();
        }
    }

    private static void assertWritableOnlyIfLeading(RoleFixture fixture) {
        if (fixture.isLeading()) {
            assertThat(fixture.log.leader).contains(RoleFixture.LOCAL_ID);
            assertThat(fixture.engine.writable).isTrue();
            assertThat(fixture.engine.capturing).isTrue();
        }
    }
}
