package io.shareddb.cluster.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.FakeLog;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.ReplicaSetEngine.MemberState;
import io.shareddb.engine.role.NodeState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests each decision of {@link ReplicaSetRole} to delete data, or to start without it, on virtual time. The node under
 * test is {@code a}. The leader is {@code b}, and {@code c} is the third voter.
 */
class ReplicaSetRepairTest extends ReplicaSetFixture {
    /** Long enough for a marker and a wipe, but shorter than the wait after which an engine restarts on its files. */
    private static final Duration MOMENT = Duration.ofSeconds(5);

    private static final Duration LONG_TIME = Duration.ofMinutes(5);

    /** The events that begin a reseed. */
    enum Cause {
        REQUEST,
        LOST_FILES,
        FAILED_STARTS,
        EARLY_CRASHES,
        STALE
    }

    /** The conditions in which the other nodes cannot replace this node's copy. */
    enum Shortage {
        VOTER_UNREACHABLE,
        VOTER_RESEEDS,
        ONLY_A_REPLICA,
        NO_PRIMARY,
        PRIMARY_OF_EARLIER_TERM,
        NO_LEADER,
        LOG_FAILED
    }

    @BeforeEach
    void follow() {
        history.openEpoch(TERM);
        history.commit("1-1");
        log.term = TERM;
        log.barrierSucceeds = true;
        applied(1, "b", "c");
        startOperator();
        assertThat(role.view().state()).isEqualTo(NodeState.FOLLOWING);
    }

    @ParameterizedTest
    @EnumSource
    void dataIsDeletedOnlyAfterEnoughVotersHaveAppliedTheMarker(Cause cause) {
        begin(cause);
        executor.advance(MOMENT);
        assertThat(markers).hasSize(1);
        assertWaiting();

        markers.get(0).complete(7L);
        applied(7, "b");
        applied(6, "c");
        executor.advance(MOMENT);
        assertWaiting();

        applied(7, "c");
        assertWipes();
        engine.state = MemberState.SECONDARY;
        executor.advance(LONG_TIME);
        assertThat(role.view().state()).isEqualTo(NodeState.FOLLOWING);
        assertThat(engine.wipes).isOne();
    }

    /** The history lags, and {@code c} lacks transaction 101, which this node acknowledged. */
    @Test
    void wipeWaitsForTheMarker() {
        begin(Cause.LOST_FILES);
        for (int seq = 2; seq <= 100; seq++) {
            history.commit("1-" + seq);
        }
        applied(100, "b", "c");
        executor.advance(MOMENT);
        assertWaiting();

        markers.get(0).complete(102L);
        applied(102, "b", "c");
        assertWipes();
    }

    @Test
    void failedRequestForAMarkerIsRepeated() {
        begin(Cause.REQUEST);
        executor.advance(MOMENT);
        markers.get(0).completeExceptionally(new OperationException("no majority"));
        executor.advance(MOMENT);
        assertThat(markers).hasSize(2);
        assertWaiting();

        markers.get(1).complete(1L);
        assertWipes();
    }

    @Test
    void markerOfAnAbandonedReseedDoesNotCountForTheNext() {
        CompletionStage<Void> first = role.reseed("a test");
        executor.advance(LONG_TIME);
        assertRefused(first, "keeps its data");

        begin(Cause.REQUEST);
        markers.get(0).complete(1L);
        executor.advance(MOMENT);
        assertThat(markers).hasSize(2);
        assertWaiting();
    }

    @ParameterizedTest
    @EnumSource
    void requestIsRefusedWithoutOtherCopies(Shortage shortage) {
        cause(shortage);
        assertRefused(role.reseed("a test"), "too few other voters are healthy");
        assertThat(engine.starts).isOne();
        assertThat(engine.isAlive()).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void engineRestartsOnItsFilesIfOtherCopiesVanishDuringTheWait(Shortage shortage) {
        CompletionStage<Void> reseed = role.reseed("a test");
        executor.advance(MOMENT);
        markers.get(0).complete(1L);
        cause(shortage);
        executor.advance(LONG_TIME);
        assertRefused(reseed, "keeps its data");
        assertThat(engine.isAlive()).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void engineThatLostItsFilesStaysStoppedWithoutOtherCopies(Shortage shortage) {
        cause(shortage);
        engine.loseFiles();
        executor.advance(LONG_TIME);
        assertThat(engine.starts).isOne();
        assertThat(markers).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void staleOrCorruptDataIsKeptWithoutOtherCopies(Shortage shortage) {
        cause(shortage);
        engine.state = MemberState.STALE;
        executor.advance(LONG_TIME);
        assertThat(engine.starts).isOne();
        assertThat(engine.isAlive()).isTrue();

        engine.corrupt();
        executor.advance(LONG_TIME);
        assertThat(engine.starts).isGreaterThan(10);
        assertNoReseed();
    }

    @Test
    void lostFilesAreNoticedAfterARestartOfTheOperator() {
        engine.loseFiles();
        startOperator();
        executor.advance(LONG_TIME);
        assertThat(engine.starts).isOne();
        assertWaiting();
    }

    @Test
    void engineThatNeverCompletedItsCopyStartsEmptyAtOnce() {
        begin(Cause.REQUEST);
        executor.advance(MOMENT);
        markers.get(0).complete(1L);
        assertWipes();

        cause(Shortage.VOTER_UNREACHABLE);
        engine.loseFiles();
        startOperator();
        assertThat(engine.isAlive()).isTrue();
    }

    @Test
    void brieflyStaleEngineKeepsItsData() {
        for (MemberState state : List.of(MemberState.STALE, MemberState.RECOVERING, MemberState.STALE)) {
            engine.state = state;
            executor.advance(Duration.ofSeconds(8));
        }
        assertThat(engine.isAlive()).isTrue();
        assertNoReseed();
    }

    @Test
    void hungEngineRestartsOnItsData() {
        engine.unresponsive = true;
        executor.advance(LONG_TIME);
        assertThat(engine.starts).isEqualTo(2);
        assertNoReseed();
    }

    @Test
    void engineThatWaitsForAHungDiskKeepsRunning() {
        role.excuseEngine(true);
        engine.unresponsive = true;
        executor.advance(LONG_TIME);
        assertThat(engine.starts).isEqualTo(1);
    }

    @Test
    void failuresOnAFullDiskDeleteNothing() {
        engine.hasDiskSpace = false;
        engine.corrupt();
        executor.advance(LONG_TIME);
        assertNoReseed();
    }

    @Test
    void failuresThatDoNotConcernTheDataDeleteNothing() {
        engine.startFailure = Optional.of(new EngineException("the port is in use"));
        engine.kill();
        executor.advance(LONG_TIME);
        assertNoReseed();
    }

    @Test
    void verdictOfCorruptionEndsWhenTheEngineServesAgain() {
        cause(Shortage.VOTER_UNREACHABLE);
        engine.state = MemberState.RECOVERING;
        for (int i = 0; i < 6; i++) {
            crashAfterStart();
        }
        engine.state = MemberState.SECONDARY;
        executor.advance(Duration.ofSeconds(15));
        applied(1, "c");
        engine.kill();
        executor.advance(LONG_TIME);
        assertNoReseed();
    }

    @Test
    void pairNeedsNeitherAMarkerNorAPrimary() {
        voters("a", "b");
        begin(Cause.REQUEST);
        report("b", true, status(TERM, false, true, 1));
        assertWipes();
        assertThat(markers).isEmpty();
    }

    @Test
    void pairDoesNotDeleteBothCopiesAtOnce() {
        voters("a", "b");
        begin(Cause.REQUEST);
        executor.advance(Duration.ofSeconds(1));
        report("b", true, status(TERM, false, false, 1));
        executor.advance(LONG_TIME);
        assertNoReseed();
    }

    @Test
    void onlyVoterNeverDeletesItsData() {
        voters("a");
        assertRefused(role.reseed("a test"), "too few other voters are healthy");
        engine.corrupt();
        executor.advance(LONG_TIME);
        assertNoReseed();
    }

    @Test
    void fiveVotersNeedThreeOtherCopies() {
        voters("a", "b", "c", "d", "e");
        applied(1, "d", "e");
        begin(Cause.REQUEST);
        executor.advance(MOMENT);
        markers.get(0).complete(2L);
        applied(2, "b", "c");
        executor.advance(MOMENT);
        assertWaiting();

        applied(2, "e");
        assertWipes();
    }

    @Test
    void stoppingNodeAbandonsItsReseed() {
        begin(Cause.REQUEST);
        executor.advance(MOMENT);
        markers.get(0).complete(1L);
        var _ = role.stop(Duration.ZERO);
        assertRefused(role.reseed("a test"), "starts or stops");
    }

    @Test
    void leaderRefusesAReseedAndProvidesMarkers() {
        assertRefused(role.captureMarker(), "not primary");

        log.leader = Optional.of(FakeLog.LOCAL_ID);
        log.term = TERM + 1;
        role.leadershipListener().onLeaderChanged(log.leader, log.term);
        role.leadershipListener().onLeader(log.term);
        CompletionStage<Void> reseed = role.reseed("a test");
        assertRefused(reseed, "is the leader");
        assertThat(role.view().writable()).isTrue();

        CompletionStage<Long> marker = role.captureMarker();
        executor.advance(MOMENT);
        assertThat(marker).isCompletedWithValue(2L);
    }

    /** Makes the node stop its engine for a reseed. */
    private void begin(Cause cause) {
        switch (cause) {
            case REQUEST -> {
                var _ = role.reseed("a test");
            }
            case LOST_FILES -> engine.loseFiles();
            case FAILED_STARTS -> engine.corrupt();
            case EARLY_CRASHES -> {
                engine.state = MemberState.RECOVERING;
                for (int i = 0; i < 5; i++) {
                    crashAfterStart();
                }
            }
            case STALE -> engine.state = MemberState.STALE;
        }
        assertThat(executor.advanceUntil(
                        () -> role.status().reason().contains("waiting until enough") || !markers.isEmpty(), LONG_TIME))
                .isTrue();
    }

    private void crashAfterStart() {
        assertThat(executor.advanceUntil(engine::isAlive, LONG_TIME)).isTrue();
        executor.advance(Duration.ofSeconds(1));
        engine.kill();
    }

    private void cause(Shortage shortage) {
        switch (shortage) {
            case VOTER_UNREACHABLE -> report("c", false, status(TERM, false, true, 1));
            case VOTER_RESEEDS -> report("c", true, status(TERM, false, false, 1));
            case ONLY_A_REPLICA -> voters("a", "b", "d");
            case NO_PRIMARY -> report("b", true, status(TERM, false, true, 1));
            case PRIMARY_OF_EARLIER_TERM -> report("b", true, status(TERM - 1, true, true, 1));
            case NO_LEADER -> role.leadershipListener().onLeaderChanged(Optional.empty(), TERM);
            case LOG_FAILED -> role.leadershipListener().onFatal(new IllegalStateException("the disk failed"));
        }
    }

    private void assertWaiting() {
        assertThat(engine.wipes).isZero();
        assertThat(engine.isAlive()).isFalse();
    }

    private void assertWipes() {
        executor.advance(MOMENT);
        assertThat(engine.wipes).isOne();
        assertThat(engine.isAlive()).isTrue();
        assertThat(role.view().state()).isEqualTo(NodeState.RESEEDING);
    }

    private void assertNoReseed() {
        assertThat(engine.wipes).isZero();
        assertThat(markers).isEmpty();
    }

    private void assertRefused(CompletionStage<?> request, String reason) {
        executor.advance(MOMENT);
        assertThat(request)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(OperationException.class)
                .withMessageContaining(reason);
        assertThat(engine.wipes).isZero();
    }
}
