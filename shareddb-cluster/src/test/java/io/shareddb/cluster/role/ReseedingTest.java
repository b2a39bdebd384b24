package io.shareddb.cluster.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.role.reconcile.PersistentRoleState.Replay;
import io.shareddb.engine.DivergedException;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.Members;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a node discards data that is suspect or has diverged, or that an administrator wants replaced. */
class ReseedingTest {
    private static final String LAST = "0-1-2";

    private final RoleFixture node = new RoleFixture();

    ReseedingTest() {
        node.history.commit("0-1-1", LAST);
        node.engine.applied = LAST;
        node.snapshot = LAST;
        node.log.barrierSucceeds = true;
    }

    @Test
    void suspectDataIsReplacedFromTheLogOnceTheHistoryIsSettled() {
        node.log.barrierSucceeds = false;
        startAfterPowerLoss();
        assertServesNothingFor(Duration.ofSeconds(30));

        node.log.barrierSucceeds = true;
        node.awaitFollowing();
        assertThat(node.engine.calls).containsOnlyOnce("wipe");
    }

    @Test
    void followerWithSuspectDataWaitsForADonor() {
        node.history.dropBelow(2);
        startAfterPowerLoss();
        assertServesNothingFor(Duration.ofSeconds(30));

        node.addDonor(2);
        node.awaitFollowing();
        assertThat(node.engine.calls).containsOnlyOnce("load");
    }

    @Test
    void leaderKeepsSuspectDataOnlyAfterAnUninterruptedWaitForADonor() {
        node.history.dropBelow(2);
        startAfterPowerLoss();
        node.elect(5);
        assertServesNothingFor(Duration.ofSeconds(10));
        node.loseQuorum();
        assertServesNothingFor(Duration.ofSeconds(10));
        node.elect(6);
        assertServesNothingFor(Duration.ofSeconds(10));

        node.awaitLeading();
        assertDataKept();
    }

    @Test
    void singleNodeKeepsSuspectDataAndLeadsAtOnce() {
        node.log.members = Members.ofVoters(List.of(RoleFixture.LOCAL_ID));
        startAfterPowerLoss();
        node.elect(5);
        node.executor.advance(Duration.ofSeconds(1));
        assertThat(node.isLeading()).isTrue();
        assertDataKept();
    }

    @Test
    void requestedReseedStopsReadsAndReplacesTheData() {
        node.addDonor(2);
        node.start();
        assertThat(requestReseed()).isCompleted();
        assertThat(node.role.view().state()).isEqualTo(NodeState.RESEEDING);

        List<Boolean> readable = new ArrayList<>();
        node.engine.beforeCall = number -> readable.add(node.role.view().readable());
        node.awaitFollowing();
        assertThat(node.engine.calls).containsOnlyOnce("wipe");
        assertThat(readable).containsOnly(false);
    }

    @Test
    void reseedLastsUntilTheLogIsReplayedEvenAcrossARestart() {
        node.addDonor(2);
        node.start();
        node.engine.catchesUp = false;
        assertThat(requestReseed()).isCompleted();
        assertReplays(NodeState.RESEEDING);

        node.engine.kill();
        node.newRole();
        node.start();
        assertReplays(NodeState.RESEEDING);

        node.engine.catchesUp = true;
        node.engine.apply();
        node.awaitFollowing();
        assertThat(node.role.replay()).isEmpty();
    }

    @Test
    void emptyEngineServesNothingUntilTheLogIsReplayed() {
        node.engine.applied = "";
        node.engine.empty = true;
        node.engine.catchesUp = false;
        node.start();
        assertReplays(NodeState.STARTING);

        node.engine.catchesUp = true;
        node.engine.apply();
        node.awaitFollowing();
    }

    private void assertReplays(NodeState state) {
        node.views.clear();
        node.executor.advance(Duration.ofMinutes(1));
        assertThat(node.engine.following).isTrue();
        assertThat(node.role.view().state()).isEqualTo(state);
        assertThat(node.role.replay()).map(Replay::untilSeq).contains(2L);
        assertThat(node.views).noneMatch(RoleView::readable);
    }

    @Test
    void requestIsRefusedWithoutADonor() {
        node.start();
        assertRefused("no other node can provide a copy");
    }

    @Test
    void requestIsRefusedOnTheLeader() {
        node.addDonor(2);
        node.start();
        node.elect(5);
        assertRefused("is the leader");
    }

    @Test
    void requestIsRefusedOnAStoppingNode() {
        node.addDonor(2);
        node.start();
        var _ = node.role.stop(Duration.ZERO);
        assertRefused("is stopping");
    }

    @Test
    void divergenceFoundByAFollowerCausesAReseed() {
        node.role.start();
        assertThat(node.executor.advanceUntil(node.engine::isAlive, Duration.ofSeconds(1)))
                .isTrue();
        node.engine.failingCalls.put("follow " + LAST, new DivergedException("an unknown transaction"));
        node.awaitFollowing();
        assertThat(node.engine.calls).containsOnlyOnce("wipe");
    }

    @Test
    void divergenceFoundByAPromotionCausesAReseedBeforeAnyWrite() {
        node.start();
        node.engine.failingCalls.put(
                "openEpoch", new EngineException("cannot open", new DivergedException("an unknown transaction")));
        node.elect(5);
        node.awaitLeading();
        assertThat(node.engine.calls)
                .containsSubsequence("wipe", "openForWrites")
                .containsOnlyOnce("openForWrites");
    }

    @Test
    void divergenceFoundByTheCaptureCausesAReseed() {
        node.start();
        node.elect(5);
        node.awaitLeading();
        node.engine.loseCapture(new DivergedException("an unknown transaction"));
        node.depose(6);
        node.awaitFollowing();
        assertThat(node.engine.calls).containsOnlyOnce("wipe");
    }

    @Test
    void directWriteThatSurvivesARestartOfAFollowerCausesAReseed() {
        node.start();
        node.engine.calls.clear();
        node.engine.originated = Optional.of("0-9-3");
        node.executor.advance(Duration.ofSeconds(2));
        node.awaitFollowing();
        assertThat(node.engine.calls).startsWith("kill", "start").containsOnlyOnce("wipe");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void barrierFromBeforeALeadersWritesDoesNotJustifyAReseed(boolean engineCrashes) {
        node.start();
        node.elect(5);
        node.awaitLeading();
        node.engine.originated = Optional.of("0-5-3");
        node.log.barrierSucceeds = false;
        if (engineCrashes) {
            node.engine.crash();
        }
        node.depose(6);
        node.executor.advance(Duration.ofSeconds(10));

        node.history.commit("0-5-3");
        node.awaitFollowing();
        assertDataKept();
    }

    @Test
    void engineThatCannotFollowIsReportedAndRestartedOnItsData() {
        node.role.start();
        assertThat(node.executor.advanceUntil(node.engine::isAlive, Duration.ofSeconds(1)))
                .isTrue();
        node.engine.failingCalls.put("follow " + LAST, new EngineException("the relay log is locked"));
        node.awaitFollowing();
        assertThat(node.views)
                .anyMatch(view ->
                        view.state() == NodeState.FAILED && view.reason().contains("is locked"));
        assertDataKept();
    }

    @Test
    void dataIsKeptUntilTheLogHasReachedTheBarrier() {
        node.engine.applied = "0-1-3";
        node.log.leaderCommitIndex = node.log.commitIndex + 1;
        node.start();
        assertServesNothingFor(Duration.ofSeconds(5));

        node.history.commit("0-1-3");
        node.log.commitIndex++;
        node.awaitFollowing();
        assertDataKept();
    }

    @Test
    void outdatedReportOfTheLeaderDoesNotJustifyAReseed() {
        node.engine.applied = "0-6-3";
        node.log.barrierSucceeds = false;
        node.history.openEpoch(6);
        node.depose(6);
        node.addLeader(4, 2);
        node.start();
        assertServesNothingFor(Duration.ofSeconds(5));

        node.peers.clear();
        node.addLeader(6, 2);
        node.peers.replaceAll(peer -> new PeerStatus(peer.member(), true, peer.lastKnown(), Duration.ofMinutes(1), ""));
        assertServesNothingFor(Duration.ofSeconds(5));
    }

    @Test
    void emptyEngineServesNoReadsUntilTheHistoryIsSettled() {
        node.engine.empty = true;
        node.engine.applied = "";
        node.log.barrierSucceeds = false;
        node.start();
        assertServesNothingFor(Duration.ofSeconds(5));
    }

    @Test
    void writesOfAnEarlierEpochAreNeverAppended() {
        node.history.openEpoch(5, RoleFixture.LOCAL_ID.value());
        node.engine.originated = Optional.of("0-104-3");
        node.start();
        node.elect(6);
        node.awaitLeading();
        assertThat(node.engine.calls).containsSubsequence("wipe", "openEpoch").containsOnlyOnce("openEpoch");
    }

    private void startAfterPowerLoss() {
        node.engine.distrustReason = Optional.of("a table may be damaged");
        node.start();
    }

    private CompletableFuture<Void> requestReseed() {
        CompletableFuture<Void> request = node.role.reseed("a test").toCompletableFuture();
        node.executor.advanceUntil(request::isDone, Duration.ofSeconds(1));
        return request;
    }

    private void assertRefused(String reason) {
        assertThat(requestReseed())
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining(reason);
        node.executor.advance(Duration.ofSeconds(5));
        assertDataKept();
    }

    private void assertServesNothingFor(Duration time) {
        node.executor.advance(time);
        assertThat(node.views).noneMatch(view -> view.readable() || view.writable());
        assertDataKept();
    }

    private void assertDataKept() {
        assertThat(node.engine.calls).doesNotContain("wipe", "load");
        assertThat(node.views).extracting(RoleView::state).doesNotContain(NodeState.RESEEDING);
    }
}
