package io.shareddb.log.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.log.NodeId;
import io.shareddb.log.raft.LogSettings;
import io.shareddb.testing.Depth;
import io.shareddb.testing.Tags;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Transfers leadership repeatedly between nodes on a healthy network. */
@Tag(Tags.RANDOM)
class TransferTest {
    private static final int TRANSFERS = Depth.rounds("shareddb.transfers", 40, 250, 1_000);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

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
                    LogSettings.of("transfers", id, ids).withSegmentBytes(SEGMENT_BYTES),
                    network,
                    time,
                    random,
                    checker))
            .toList();

    /**
     * Covers the occasional race in which a voter's heartbeat timer fires before the voter has learned of the new
     * leader.
     */
    @Test
    void eachTransferTakesExactlyOneTerm() {
        nodes.forEach(SimulatedNode::start);
        runUntil(() -> nodes.stream().anyMatch(node -> node.leadingTerm() > 0), TIMEOUT);
        long firstTerm = leader().leadingTerm();
        for (int i = 1; i <= TRANSFERS; i++) {
            SimulatedNode from = leader();
            SimulatedNode to = nodes.get((nodes.indexOf(from) + 1 + random.nextInt(2)) % nodes.size());
            var _ = from.log().transferLeadership(to.id(), TIMEOUT);
            runUntil(() -> to.leadingTerm() > 0, TIMEOUT);
            assertThat(to.leadingTerm()).as("after %d transfers", i).isEqualTo(firstTerm + i);
            runUntil(() -> false, Duration.ofMillis(550 + random.nextInt(100)));
            assertThat(leader()).as("leader, after %d transfers", i).isSameAs(to);
        }
    }

    @Test
    void transferWithAShortTimeoutStillWaitsForAnUncommittedEntry() {
        nodes.forEach(SimulatedNode::start);
        runUntil(() -> nodes.stream().anyMatch(node -> node.leadingTerm() > 0), TIMEOUT);
        SimulatedNode from = leader();
        NodeId to = ids.get((nodes.indexOf(from) + 1) % ids.size());
        Duration heartbeat = LogSettings.of("transfers", to, ids).heartbeat();

        from.append("uncommitted");
        CompletableFuture<Void> transfer =
                from.log().transferLeadership(to, heartbeat).toCompletableFuture();
        runUntil(transfer::isDone, TIMEOUT);

        assertThat(transfer).isCompleted();
    }

    private SimulatedNode leader() {
        return nodes.stream().filter(node -> node.leadingTerm() > 0).findFirst().orElseThrow();
    }

    private void runUntil(BooleanSupplier condition, Duration timeout) {
        long deadline = time.nanos() + timeout.toNanos();
        while (!condition.getAsBoolean() && time.step(deadline)) {
            // The loop condition advances the simulation.
        }
    }
}
