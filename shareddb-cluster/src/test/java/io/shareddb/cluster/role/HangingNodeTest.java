package io.shareddb.cluster.role;

import static io.shareddb.cluster.role.RoleFixture.LOCAL_ID;
import static io.shareddb.cluster.role.RoleFixture.PEER_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.FakeDiskProbe;
import io.shareddb.cluster.peer.NodeStatus.Condition;
import io.shareddb.cluster.policy.BadDiskPolicy;
import io.shareddb.cluster.policy.ForcedSwitchover;
import io.shareddb.cluster.policy.PolicyContext;
import io.shareddb.cluster.watchdog.Watchdog;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.Members;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests a role together with its {@link Watchdog}, while the log thread, the role thread or the disk hangs. */
class HangingNodeTest {
    private final RoleFixture node = new RoleFixture();
    private final FakeDiskProbe disk = new FakeDiskProbe();
    private final PolicyContext context = new PolicyContext(
            LOCAL_ID,
            node.role,
            node.log,
            () -> node.logStarted,
            () -> node.peers,
            node.idleDetector,
            node.executor::nanoTime);
    private final Watchdog watchdog = new Watchdog(
            context,
            () -> node.history.committed().seq(),
            disk,
            new BadDiskPolicy(context, disk, () -> false, new ForcedSwitchover(context)),
            Duration.ofSeconds(1),
            Duration.ofSeconds(10));

    private void lead() {
        node.log.transfersSucceed = true;
        node.log.onTransfer = to -> node.depose(6);
        node.report("b", NodeState.FOLLOWING, 0);
        node.start();
        node.elect(5);
        node.awaitLeading();
        run(6);
        node.engine.calls.clear();
    }

    private void follow() {
        node.start();
        node.depose(5);
        node.addLeader(5, 0);
        node.awaitFollowing();
        run(1);
    }

    private void run(int seconds) {
        watch(seconds, node.executor::advance);
    }

    private void runWithoutRoleThread(int seconds) {
        watch(seconds, node.executor::simulateBlocking);
    }

    private void watch(int seconds, Consumer<Duration> clock) {
        for (long i = 0; i < Duration.ofSeconds(seconds).dividedBy(Watchdog.INTERVAL); i++) {
            watchdog.check();
            clock.accept(Watchdog.INTERVAL);
        }
    }

    private void hangLog() {
        node.log.pingResult = new CompletableFuture<>();
    }

    /** Checks both the view and the listeners, which end the waits of running statements. */
    private void assertFenced() {
        RoleView view = node.role.view();
        assertThat(view.state()).isEqualTo(NodeState.FAILED);
        assertThat(view.writable()).isFalse();
        assertThat(view.readable()).isFalse();
        assertThat(node.views).endsWith(view);
    }

    @Test
    void replacedLeaderWithAHungLogForwardsToItsSuccessor() {
        lead();
        node.history.commit("0-105-1");
        hangLog();
        node.peers.clear();
        node.addLeader(6, 0);

        run(2);

        assertFenced();
        assertThat(node.role.view().leader()).contains(PEER_ID);
        assertThat(node.role.view().epoch()).isEqualTo(6);
        assertThat(node.role.progress().seq()).isEqualTo(1);
    }

    @Test
    void leaderWithAHungLogIsFencedWithoutNewsFromItsPeers() {
        lead();
        hangLog();

        run(10);
        assertThat(node.isLeading()).isTrue();
        run(2);

        assertFenced();
        assertThat(node.role.view().leader()).isEmpty();
    }

    @Test
    void followerWithAHungLogForwardsItsReadsUntilTheLogRuns() {
        follow();
        hangLog();

        run(12);
        assertFenced();
        assertThat(node.role.view().leader()).contains(PEER_ID);

        node.log.pingResult.complete(null);
        run(1);
        assertThat(node.isFollowing()).isTrue();
        assertThat(node.views).endsWith(node.role.view());
    }

    @Test
    void fencedLeaderServesAgainOnlyWhenAQuorumConfirmsIt() {
        lead();
        hangLog();
        run(12);

        node.log.pingResult.complete(null);
        run(2);
        assertFenced();

        node.log.barrierSucceeds = true;
        run(1);
        assertThat(node.isLeading()).isTrue();
    }

    @Test
    void pauseOfTheWholeProcessIsNoHang() {
        lead();
        hangLog();
        watchdog.check();
        node.views.clear();

        node.executor.simulateBlocking(Duration.ofMinutes(1));
        disk.hung = true;
        watchdog.check();
        disk.hung = false;
        node.log.pingResult.complete(null);
        run(2);

        assertThat(node.views).isEmpty();
        assertThat(node.log.transfers).isEmpty();
    }

    @Test
    void leaderWithAHungDiskStepsDownWithoutItsRoleThreadAndItsEngine() {
        lead();
        disk.hung = true;

        runWithoutRoleThread(1);

        assertThat(node.log.transfers).containsExactly(PEER_ID);
        assertThat(node.engine.calls).isEmpty();
        assertFenced();
    }

    @Test
    void leaderWithABrokenDiskStepsDownAndStillServesReads() {
        lead();
        disk.failure = Optional.of("Read-only file system");

        run(1);

        assertThat(node.log.transfers).containsExactly(PEER_ID);
        node.awaitFollowing();
    }

    @Test
    void leaderThatCommitsHasOnlyABusyDisk() {
        lead();
        disk.hung = true;

        for (int seq = 1; seq <= 10; seq++) {
            node.history.commit("0-105-" + seq);
            run(2);
        }

        assertThat(node.isLeading()).isTrue();
        assertThat(node.log.transfers).isEmpty();
    }

    @Test
    void hangOfAllDisksMovesNoLeadershipAndRestartsNoEngine() {
        lead();
        node.report("b", NodeState.FOLLOWING, 0, Condition.DISK_SLOW);
        node.report("c", NodeState.FOLLOWING, 0, Condition.DISK_SLOW);
        node.engine.unresponsive = true;
        run(7);
        disk.hung = true;
        run(13);
        assertThat(node.isLeading()).as("sessions survive a short stall").isTrue();
        disk.failure = Optional.of("no answer for 20 s");
        run(40);
        assertFenced();

        disk.hung = false;
        disk.failure = Optional.empty();
        node.engine.unresponsive = false;
        node.log.barrierSucceeds = true;
        node.report("b", NodeState.FOLLOWING, 0);
        run(2);

        assertThat(node.isLeading()).isTrue();
        assertThat(node.log.transfers).isEmpty();
        assertThat(node.engine.calls).doesNotContain("kill");
    }

    @Test
    void onlyVoterWithAHungLogPausesBeforeItIsFenced() {
        lead();
        node.peers.clear();
        node.log.members = Members.ofVoters(List.of(LOCAL_ID));
        hangLog();

        run(19);
        assertThat(node.isLeading()).isTrue();
        run(2);

        assertFenced();
    }

    @Test
    void isolatedFollowerWithAHungRoleThreadStopsServingReads() {
        follow();
        node.peers.clear();
        node.loseQuorum();

        runWithoutRoleThread(4);

        assertFenced();
        assertThat(node.role.view().leader()).isEmpty();
    }

    @Test
    void stoppingLeaderDoesNotWaitForAnEngineThatHangs() {
        lead();
        node.peerHasApplied = position -> false;
        var _ = node.role.stop(Duration.ofMinutes(5));
        node.engine.unresponsive = true;

        run(7);

        assertThat(node.log.transfers).containsExactly(PEER_ID);
        assertThat(node.engine.calls).contains("kill").doesNotContain("closeForWrites");
    }
}
