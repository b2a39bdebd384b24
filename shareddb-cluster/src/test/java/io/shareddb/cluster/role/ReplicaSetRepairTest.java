package io.shareddb.cluster.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.MemoryStateStore;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.repair.SnapshotInstaller;
import io.shareddb.cluster.role.StaleReadPolicy.LeaderlessTimer;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.ReplicaSetEngine.MemberState;
import io.shareddb.engine.role.CaptureSession;
import io.shareddb.engine.role.Clients;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.IdleDetector;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests each decision of {@link ReplicaSetRole} to delete data, or to start without it, on virtual time. The node under
 * test is {@code a}. The leader is {@code b}, and {@code c} is the third voter.
 */
class ReplicaSetRepairTest {
    private static final long TERM = 2;

    /** Long enough for a marker and a wipe, but shorter than the wait after which an engine restarts on its files. */
    private static final Duration MOMENT = Duration.ofSeconds(5);

    private static final Duration LONG_TIME = Duration.ofMinutes(5);

    private final ManualRoleExecutor executor = new ManualRoleExecutor();
    private final FakeArchive archive = new FakeArchive(() -> {});
    private final FakeLog log = new FakeLog();
    private final FakeReplicaSetEngine engine = new FakeReplicaSetEngine(archive);
    private final MemoryStateStore store = new MemoryStateStore();
    private final Map<String, PeerStatus> peers = new TreeMap<>();
    private final List<CompletableFuture<Long>> markers = new ArrayList<>();
    private ReplicaSetRole role;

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
        archive.openEpoch(TERM);
        archive.commit("1-1");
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

    /** The archive lags, and {@code c} lacks transaction 101, which this node acknowledged. */
    @ParameterizedTest
    @ValueSource(longs = {-86_400, -3, 0, 3, 86_400})
    void clockSkewNeitherHastensNorDelaysTheWipe(long skewSeconds) {
        executor.clockSkew = Duration.ofSeconds(skewSeconds);
        begin(Cause.LOST_FILES);
        for (int seq = 2; seq <= 100; seq++) {
            archive.commit("1-" + seq);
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
        var unused = role.stop();
        assertRefused(role.reseed("a test"), "starts or stops");
    }

    @Test
    void leaderRefusesAReseedAndProvidesMarkers() {
        assertRefused(role.archiveMarker(), "not primary");

        log.leader = Optional.of(FakeLog.LOCAL_ID);
        log.term = TERM + 1;
        role.leadershipListener().onLeaderChanged(log.leader, log.term);
        role.leadershipListener().onLeader(log.term);
        CompletionStage<Void> reseed = role.reseed("a test");
        assertRefused(reseed, "is the leader");
        assertThat(role.view().writable()).isTrue();

        CompletionStage<Long> marker = role.archiveMarker();
        executor.advance(MOMENT);
        assertThat(marker).isCompletedWithValue(2L);
    }

    /** Makes the node stop its engine for a reseed. */
    private void begin(Cause cause) {
        switch (cause) {
            case REQUEST -> {
                var unused = role.reseed("a test");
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

    private void voters(String... names) {
        log.voters = Stream.of(names).map(NodeId::new).toList();
    }

    /** Lets healthy nodes report that they have applied {@code seq}. */
    private void applied(long seq, String... names) {
        for (String name : names) {
            report(name, true, status(TERM, name.equals("b"), true, seq));
        }
    }

    private void report(String name, boolean reachable, NodeStatus status) {
        Member member = new Member(new NodeId(name), name, name + ".example", 1, 2, 3);
        peers.put(name, new PeerStatus(member, reachable, status, Duration.ZERO, ""));
    }

    private static NodeStatus status(long epoch, boolean writable, boolean readable, long seq) {
        NodeState state = writable ? NodeState.LEADING : NodeState.FOLLOWING;
        return new NodeStatus(state, "", epoch, null, writable, readable, seq, seq, 0, 1, null, null, null);
    }

    private CompletionStage<Long> requestMarker(PeerAddress address) {
        assertThat(address.host()).isEqualTo("b.example");
        assertThat(engine.isAlive())
                .as("the engine could acknowledge later writes")
                .isFalse();
        CompletableFuture<Long> marker = new CompletableFuture<>();
        markers.add(marker);
        return marker;
    }

    /** Starts a new role on the same persistent state. */
    private void startOperator() {
        executor.close();
        RoleDependencies dependencies = new RoleDependencies(
                FakeLog.LOCAL_ID,
                engine,
                log,
                () -> {},
                archive,
                (epoch, onFailure) -> new IdleCapture(),
                () -> {
                    throw new AssertionError("a replica set needs no relay");
                },
                new SnapshotInstaller(List::of, () -> 0, (donor, format) -> InputStream.nullInputStream()),
                store,
                () -> List.copyOf(peers.values()),
                new NoClients(),
                new IdleDetector(executor::nanoTime),
                Optional.empty(),
                "");
        StaleReadPolicy staleReads = new StaleReadPolicy(
                FakeLog.LOCAL_ID, new LeaderlessTimer(executor::nanoTime), Optional.empty(), Optional::empty, List::of);
        role = new ReplicaSetRole(
                dependencies, engine, List.of(), this::requestMarker, RoleSettings.defaults(), executor, staleReads);
        log.leader = Optional.of(new NodeId("b"));
        role.leadershipListener().onLeaderChanged(log.leader, TERM);
        role.start();
        executor.advance(Duration.ofSeconds(1));
    }

    private static final class IdleCapture implements CaptureSession {
        @Override
        public CompletionStage<Void> openEpoch() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void close() {}
    }

    private static final class NoClients implements Clients {
        @Override
        public int pollWriterCount() {
            return 0;
        }

        @Override
        public int pollLostStatementCount() {
            return 0;
        }

        @Override
        public CompletionStage<Activity> activity() {
            return CompletableFuture.completedFuture(new Activity(0, 0));
        }
    }
}
