package io.shareddb.cluster.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.role.NodeState;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a node whose engine serves its open sessions, but answers no new connection. */
class UnansweredLoginsTest {
    private static final Duration DETECTION_TIME = Duration.ofSeconds(23);

    private final RoleFixture node = new RoleFixture();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void leaderYieldsToAHealthyNode(boolean managed) {
        node.engine.managed = managed;
        lead();

        node.engine.ignoresNewConnections = true;
        node.executor.advance(DETECTION_TIME);

        assertThat(node.log.transfers).isNotEmpty();
        assertThat(node.engine.calls).contains("kill");
    }

    @Test
    void followerStopsLocalReadsAndThenRestartsItsEngine() {
        node.start();
        node.depose(5);
        node.awaitFollowing();

        node.engine.ignoresNewConnections = true;
        node.executor.advance(Duration.ofSeconds(13));
        assertThat(node.role.view().readable()).isFalse();
        assertThat(node.role.view().reason()).contains("new connections");
        assertThat(node.engine.calls).doesNotContain("kill");

        node.executor.advance(Duration.ofSeconds(10));
        assertThat(node.engine.calls).containsOnlyOnce("kill");
        node.awaitFollowing();
    }

    @Test
    void leaderOfAnExternalEngineStaysIfTheOtherNodesHaveTheSameFault() {
        node.engine.managed = false;
        lead();
        node.peers.clear();
        node.report("b", NodeState.STARTING, 0);
        node.report("c", NodeState.STARTING, 0);

        node.engine.ignoresNewConnections = true;

        assertKeepsLeading();
    }

    @Test
    void shortSilenceAndAPauseOfTheOperatorAreTolerated() {
        lead();
        node.engine.ignoresNewConnections = true;
        node.executor.advance(Duration.ofSeconds(10));
        node.executor.simulateBlocking(Duration.ofMinutes(1));
        node.executor.advance(Duration.ofSeconds(1));

        node.engine.ignoresNewConnections = false;

        assertKeepsLeading();
        assertThat(node.role.view().readable()).isTrue();
    }

    @Test
    void refusalIsAnAnswer() {
        lead();
        node.engine.refusesNewConnections = true;
        assertKeepsLeading();
    }

    @Test
    void loginThatWaitsForALockIsAnAnswer() {
        lead();
        node.engine.loginsWaitForLock = true;
        assertKeepsLeading();
    }

    private void lead() {
        node.addDonor();
        node.start();
        node.elect(5);
        node.awaitLeading();
    }

    private void assertKeepsLeading() {
        node.executor.advance(RoleFixture.LONG_TIMEOUT);
        assertThat(node.isLeading()).as(node::describe).isTrue();
        assertThat(node.log.transfers).isEmpty();
        assertThat(node.engine.calls).doesNotContain("kill");
    }
}
