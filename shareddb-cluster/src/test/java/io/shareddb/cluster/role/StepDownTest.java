package io.shareddb.cluster.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.EngineException;
import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests an elected node that cannot lead. */
class StepDownTest {
    private final RoleFixture node = new RoleFixture();

    @Test
    void noEpochOpensWhileLeadershipIsBeingTransferred() {
        node.log.transfersSucceed = true;
        node.log.transferResult = new CompletableFuture<>();
        node.start();
        node.role.drain(true);
        node.elect(5);
        node.executor.advance(Duration.ofSeconds(1));
        node.role.drain(false);
        node.executor.advance(Duration.ofSeconds(1));
        assertThat(node.engine.calls).doesNotContain("openEpoch");

        node.log.transferResult.completeExceptionally(new IllegalStateException("timed out"));
        node.awaitLeading();
    }

    @Test
    void nodeWhoseEngineStillStartsYieldsToAReadyNode() {
        node.executor.jobDelay = Duration.ofMinutes(1);
        node.addDonor();
        node.start();
        node.elect(5);
        node.executor.advance(Duration.ofSeconds(1));
        assertThat(node.log.transfers).containsOnly(RoleFixture.PEER_ID);
    }

    @Test
    void nodeWithAStalledApplierYieldsAtOnceToAReadyNode() {
        node.engine.catchesUp = false;
        node.history.commit("0-1-1");
        node.addDonor(1);
        node.start();
        node.executor.advance(Duration.ofSeconds(20));
        node.elect(5);
        node.executor.advance(Duration.ofSeconds(1));
        assertThat(node.log.transfers).startsWith(RoleFixture.PEER_ID);
        assertThat(node.engine.calls).doesNotContain("awaitApplied");
    }

    @Test
    void failedPromotionIsOfferedToEachOtherVoterBeforeItIsRetried() {
        node.start();
        node.engine.failingCalls.put("openEpoch", new EngineException("timed out"));
        node.elect(5);
        node.executor.advance(Duration.ofSeconds(2));
        assertThat(node.log.transfers).contains(RoleFixture.PEER_ID, new NodeId("c"));
        assertThat(node.engine.calls).containsOnlyOnce("openEpoch");

        node.engine.failingCalls.clear();
        node.awaitLeading();
    }

    @Test
    void applierThatStopsDuringAPromotionIsRestarted() {
        node.engine.catchesUp = false;
        node.history.commit("0-1-1");
        node.start();
        node.elect(5);
        node.executor.advance(Duration.ofSeconds(1));
        node.engine.following = false;
        node.engine.followError = Optional.of("1205 Lock wait timeout");
        node.engine.catchesUp = true;
        assertThat(node.executor.advanceUntil(node::isLeading, Duration.ofSeconds(10)))
                .isTrue();
    }
}
