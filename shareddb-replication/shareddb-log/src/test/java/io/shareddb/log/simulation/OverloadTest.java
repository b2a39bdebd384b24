package io.shareddb.log.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.log.NodeId;
import io.shareddb.log.raft.LogSettings;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Withholds CPU time from nodes on a healthy network. The heartbeat is 100 ms, and the leader timeout is 500 ms. */
class OverloadTest {
    /** The leader timeout, one heartbeat to notice it, and one split vote. */
    private static final Duration CALM_FAILOVER = Duration.ofMillis(850);

    private static final int SEGMENT_BYTES = 64 << 10; // The simulated disk copies a segment at each sync.

    private final VirtualTime time = new VirtualTime();
    private final Random random = new Random(1);
    private final SimulatedNetwork network = new SimulatedNetwork(time, random);
    private final SafetyChecker checker = new SafetyChecker();
    private final List<NodeId> ids =
            Stream.of("n1", "n2", "n3").map(NodeId::new).toList();
    private final List<SimulatedNode> nodes = ids.stream()
            .map(id -> new SimulatedNode(
                    id,
                    LogSettings.of("overload", id, ids).withSegmentBytes(SEGMENT_BYTES),
                    network,
                    time,
                    random,
                    checker))
            .toList();

    @Test
    void pauseOfAllNodesCausesNoElection() {
        SimulatedNode leader = start();
        long term = leader.leadingTerm();

        nodes.forEach(node -> node.pause(Duration.ofMillis(node == leader ? 10_150 : 10_000)));
        run(Duration.ofSeconds(15));

        assertThat(leader.leadingTerm()).isEqualTo(term);
    }

    @Test
    void starvedLeaderKeepsLeading() {
        SimulatedNode leader = start();
        long term = leader.leadingTerm();

        overload(List.of(leader));

        assertThat(leader.leadingTerm()).isEqualTo(term);
    }

    @Test
    void leaderOfStarvedFollowersKeepsLeading() {
        SimulatedNode leader = start();
        long term = leader.leadingTerm();

        overload(nodes.stream().filter(node -> node != leader).toList());

        assertThat(leader.leadingTerm()).isEqualTo(term);
    }

    @Test
    void starvedNodesElectOneLeaderInFewTerms() {
        nodes.forEach(SimulatedNode::start);

        starve(nodes, 1_000, Duration.ofMinutes(1));

        assertThat(nodes).filteredOn(node -> node.leadingTerm() > 0).hasSize(1);
        assertThat(nodes).allMatch(node -> node.log().state().term() <= 3);
    }

    @Test
    void refusedConnectionEndsTheExtendedTimeout() {
        SimulatedNode leader = start();
        overload(nodes);

        leader.kill();
        network.reportRefused(leader.id(), 1);

        assertThat(isReplacedWithin(leader, Duration.ofMillis(350))).isTrue();
    }

    @Test
    void closedConnectionGetsNoExtendedTimeout() {
        SimulatedNode leader = start();
        overload(nodes);

        leader.kill();

        assertThat(isReplacedWithin(leader, CALM_FAILOVER)).isTrue();
    }

    @Test
    void frozenLeaderIsReplacedDespiteOverload() {
        SimulatedNode leader = start();
        overload(nodes);

        leader.pause(Duration.ofMinutes(1));

        assertThat(isReplacedWithin(leader, Duration.ofMillis(4_500))).isTrue();
    }

    @Test
    void timeoutReturnsToNormalAfterOverload() {
        SimulatedNode leader = start();
        overload(nodes);
        run(Duration.ofMinutes(4));

        leader.pause(Duration.ofMinutes(1));

        assertThat(isReplacedWithin(leader, CALM_FAILOVER)).isTrue();
    }

    @Test
    void oneLongPauseBarelyDelaysTheNextFailover() {
        SimulatedNode first = start();
        first.pause(Duration.ofSeconds(10));
        assertThat(isReplacedWithin(first, CALM_FAILOVER)).isTrue();
        run(Duration.ofSeconds(11));

        SimulatedNode second = leader();
        network.isolate(second.id(), ids);

        assertThat(isReplacedWithin(second, CALM_FAILOVER.plusMillis(250))).isTrue();
    }

    private SimulatedNode start() {
        nodes.forEach(SimulatedNode::start);
        run(Duration.ofSeconds(3));
        return leader();
    }

    private SimulatedNode leader() {
        return nodes.stream().filter(node -> node.leadingTerm() > 0).findFirst().orElseThrow();
    }

    /** Starves nodes with pauses that first stay below the leader timeout, and then reach three times that timeout. */
    private void overload(List<SimulatedNode> victims) {
        starve(victims, 300, Duration.ofSeconds(10));
        starve(victims, 1_500, Duration.ofMinutes(2));
    }

    /** Pauses each victim again and again, with 10 ms of CPU time between two pauses. */
    private void starve(List<SimulatedNode> victims, int maxPauseMillis, Duration duration) {
        long endNanos = time.nanos() + duration.toNanos();
        victims.forEach(victim -> pauseUntil(endNanos, victim, maxPauseMillis));
        run(duration.plusMillis(maxPauseMillis + 100));
    }

    private void pauseUntil(long endNanos, SimulatedNode victim, int maxPauseMillis) {
        if (time.nanos() < endNanos) {
            Duration pause = Duration.ofMillis(random.nextInt(maxPauseMillis));
            victim.pause(pause);
            time.after(pause.plusMillis(10).toNanos(), () -> pauseUntil(endNanos, victim, maxPauseMillis));
        }
    }

    private boolean isReplacedWithin(SimulatedNode leader, Duration timeout) {
        return runUntil(() -> nodes.stream().anyMatch(node -> node != leader && node.leadingTerm() > 0), timeout);
    }

    private void run(Duration duration) {
        runUntil(() -> false, duration);
    }

    private boolean runUntil(BooleanSupplier condition, Duration timeout) {
        long deadline = time.nanos() + timeout.toNanos();
        while (!condition.getAsBoolean() && time.step(deadline)) {
            // The loop condition advances the simulation.
        }
        return condition.getAsBoolean();
    }
}
