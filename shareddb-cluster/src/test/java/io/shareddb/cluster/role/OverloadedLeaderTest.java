package io.shareddb.cluster.role;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Checks that a leader that is slow, but not broken, keeps its leadership and its engine. */
class OverloadedLeaderTest {
    private final RoleFixture node = new RoleFixture();

    @Test
    void leaderAwaitsItsEngineWhileNoEngineHasStarted() {
        node.executor.jobDelay = Duration.ofMinutes(1);
        node.start();
        node.executor.advanceUntil(() -> node.logStarted, Duration.ofSeconds(20));
        node.executor.jobDelay = Duration.ZERO;

        node.elect(5);

        node.awaitLeading();
        assertThat(node.log.transfers).isEmpty();
    }

    @Test
    void promotionContinuesWhileItsStepsSucceed() {
        node.addDonor();
        node.start();
        node.engine.beforeCall = number -> node.executor.simulateBlocking(Duration.ofSeconds(3));

        node.elect(5);

        node.awaitLeading();
        assertThat(node.log.transfers).isEmpty();
    }

    @Test
    void slowApplierMayCatchUpIfNoOtherNodeIsReady() {
        electWithBacklog();

        applySlowly();

        node.awaitLeading();
        assertThat(node.log.transfers).isEmpty();
    }

    @Test
    void slowApplierYieldsToANodeThatHasCaughtUp() {
        node.addDonor(5);
        electWithBacklog();

        applySlowly();

        assertThat(node.log.transfers).isNotEmpty();
    }

    @Test
    void pauseOfTheOperatorDoesNotCountAgainstTheEngine() {
        leadWithUnansweredPolls();

        node.executor.simulateBlocking(Duration.ofSeconds(30));
        node.executor.advance(Duration.ofSeconds(1));

        assertStillLeading();
    }

    @Test
    void engineThatCommitsIsSlowUntilTheKillTimeout() {
        leadWithUnansweredPolls();

        commitEachSecond(1, 15);
        assertStillLeading();

        commitEachSecond(16, 21);
        assertThat(node.engine.calls).contains("kill");
    }

    private void electWithBacklog() {
        node.engine.catchesUp = false;
        node.history.commit("0-1-1", "0-1-2", "0-1-3", "0-1-4", "0-1-5");
        node.engine.applied = "0-1-1";
        node.start();
        node.elect(5);
    }

    /** Takes longer than the catch-up timeout, but never stalls. */
    private void applySlowly() {
        for (int seq = 2; seq <= 5; seq++) {
            long dueNanos = node.executor.nanoTime() + Duration.ofSeconds(10).toNanos();
            node.executor.advanceUntil(() -> node.executor.nanoTime() >= dueNanos, Duration.ofSeconds(11));
            node.engine.applied = "0-1-" + seq;
        }
    }

    private void leadWithUnansweredPolls() {
        node.addDonor();
        node.start();
        node.elect(5);
        node.awaitLeading();
        node.engine.unresponsive = true;
        node.executor.advance(Duration.ofSeconds(1));
    }

    private void commitEachSecond(int firstSeq, int lastSeq) {
        for (int seq = firstSeq; seq <= lastSeq; seq++) {
            node.history.commit("0-105-" + seq);
            node.executor.advance(Duration.ofSeconds(1));
        }
    }

    private void assertStillLeading() {
        assertThat(node.isLeading()).as(node::describe).isTrue();
        assertThat(node.log.transfers).isEmpty();
        assertThat(node.engine.calls).doesNotContain("kill");
    }
}
