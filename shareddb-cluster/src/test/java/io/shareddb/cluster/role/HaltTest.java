package io.shareddb.cluster.role;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.shareddb.cluster.peer.NodeStatus.Condition;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.role.reconcile.PersistentRoleState;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.NodeId;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Tests the node {@code a} when no follower can apply the second transaction. */
class HaltTest {
    private final RoleFixture node = new RoleFixture();

    HaltTest() {
        node.history.commit("0-1-1", "0-1-2");
        node.engine.applied = "0-1-1";
        node.engine.refusesTransactions = true;
        node.log.barrierSucceeds = true;
        node.snapshot = "0-1-2";
    }

    private void assertKeepsItsData() {
        node.executor.advance(Duration.ofSeconds(100));
        assertThat(node.engine.calls).doesNotContain("wipe", "load").containsOnlyOnce("kill");
        assertThat(node.role.view().state()).isEqualTo(NodeState.STALLED);
        assertThat(node.role.view().readable()).isTrue();
        assertThat(node.role.condition()).contains(Condition.HALTED);
        assertThat(new PersistentRoleState(node.store).haltedAfter()).isEqualTo(1);
    }

    private void assertRecovers() {
        node.awaitFollowing();
        node.executor.advance(Duration.ofSeconds(1));
        assertThat(node.engine.applied).isEqualTo("0-1-2");
        assertThat(node.role.condition()).isEmpty();
        assertThat(new PersistentRoleState(node.store).haltedAfter()).isNull();
    }

    @Test
    void haltLogsItsCondition() { // The chaos tests find halts by this field.
        Logger logger = (Logger) LoggerFactory.getLogger(FollowerState.class);
        Level level = logger.getLevel();
        ListAppender<ILoggingEvent> events = new ListAppender<>();
        events.start();
        logger.addAppender(events);
        logger.setLevel(Level.WARN);
        try {
            node.report("b", NodeState.STALLED, 1);
            node.start();
            assertKeepsItsData();
        } finally {
            logger.setLevel(level);
            logger.detachAppender(events);
        }
        assertThat(events.list)
                .anyMatch(event -> event.getFormattedMessage().contains("condition=" + Condition.HALTED));
    }

    @Test
    void electedFollowerKeepsItsDataAndYieldsToTheFormerLeader() {
        node.report("b", NodeState.STALLED, 1);
        node.start();
        node.elect(5);
        assertKeepsItsData();
        node.log.transfers.clear();
        node.log.transfersSucceed = true;
        node.log.onTransfer = to -> node.depose(6);
        node.report("c", NodeState.FOLLOWING, 2);
        assertRecovers();
        assertThat(node.log.transfers).containsExactly(new NodeId("c"));
    }

    @ParameterizedTest
    @CsvSource({"0, STALLED", "0, STARTING", "0, FOLLOWING", "b, RESEEDING"})
    void followersReseedFromTheLeaderOneAtATime(String other, NodeState state) {
        node.report("c", NodeState.LEADING, 2);
        node.report(other, state, 1);
        node.start();
        assertKeepsItsData();
        node.report(other, NodeState.FOLLOWING, 2);
        assertRecovers();
    }

    @Test
    void followerDoesNotWaitForeverForOneThatCannotReseed() {
        node.report("0", NodeState.STALLED, 1, Condition.HALTED);
        node.start();
        node.executor.advance(Duration.ofMinutes(10)); // The turn begins when a donor appears.
        node.report("c", NodeState.LEADING, 2);
        assertKeepsItsData();
        assertRecovers();
    }

    @Test
    void lastFollowerKeepsItsDataWhileTheOtherIsStoppedForARecovery() {
        node.report("b", NodeState.STALLED, 1, Condition.HALTED);
        PeerStatus halted = node.peers.remove(0);
        node.peers.add(new PeerStatus(halted.member(), false, halted.lastKnown(), Duration.ZERO, "refused"));
        node.start();
        assertKeepsItsData();
    }

    @Test
    void retryDoesNotPreventARecovery() {
        node.report("b", NodeState.STALLED, 1);
        node.start();
        assertKeepsItsData();
        node.engine.refusesTransactions = false;
        node.engine.catchesUp = false;
        assertKeepsItsData();
    }

    @Test
    void administratorCanReseedOutOfTurn() {
        node.report("c", NodeState.LEADING, 2);
        node.report("0", NodeState.STALLED, 1);
        node.start();
        assertKeepsItsData();
        var _ = node.role.reseed("a test");
        assertRecovers();
    }

    @Test
    void haltEndsWhenItsCausePasses() {
        node.report("b", NodeState.STALLED, 1);
        node.start();
        assertKeepsItsData();
        node.engine.refusesTransactions = false;
        assertRecovers();
        assertThat(node.engine.calls).doesNotContain("wipe", "load");
    }
}
