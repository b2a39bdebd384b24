package io.shareddb.server.endtoend;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Processes;
import io.shareddb.testing.Depth;
import io.shareddb.testing.Seed;
import io.shareddb.testing.Tags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Kills all operators and engines at once while clients write, and restarts all or some of them in any order. No
 * acknowledged row may be lost, and all engines must hold the same data afterwards.
 */
@OnFaultCluster
@Tag(Tags.RANDOM)
@Tag(Tags.NIGHTLY)
class RestartOrderIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int MAX_PAUSE_MILLIS = 1_000 * Depth.rounds("shareddb.test.pause", 3, 20);
    private static final List<List<Integer>> ORDERS = List.of(
            List.of(0, 1, 2), List.of(2, 1, 0), List.of(1, 0, 2), List.of(1, 2, 0), List.of(2, 0, 1), List.of(0, 2, 1));

    private final Random random = new Random(Seed.of(1));
    private final TestCluster cluster;

    RestartOrderIT(TestCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void nodesThatAreKilledTogetherRestartInAnyOrder() throws Exception {
        List<List<Integer>> orders = new ArrayList<>(ORDERS);
        Collections.shuffle(orders, random);
        for (int round = 0; round < Depth.rounds("shareddb.restart.orders", 1, orders.size()); round++) {
            try (RowWriters writers = RowWriters.start(cluster, "order" + round, 3)) {
                killAllUnderLoad(writers);
                List<Integer> order = orders.get(round % orders.size());
                cluster.node(order.get(0)).start();
                for (int node : order.subList(1, order.size())) {
                    TimeUnit.MILLISECONDS.sleep(random.nextInt(MAX_PAUSE_MILLIS)); // The pause is part of the fault.
                    cluster.node(node).start();
                }
                writers.awaitAcknowledged(10, TIMEOUT);
                writers.stopAndVerify();
            }
        }
    }

    /** The first round keeps the former leader down, because its log may be the longest. */
    @Test
    void twoOfThreeRestartedNodesAcceptWritesAndTheThirdCatchesUp() throws Exception {
        for (int round = 0; round < Depth.rounds("shareddb.restart.missing", 1, 3); round++) {
            try (RowWriters writers = RowWriters.start(cluster, "missing" + round, 3)) {
                TestNode missing = cluster.node((cluster.leader().index() + round) % 3);
                killAllUnderLoad(writers);
                for (TestNode node : cluster.nodes()) {
                    if (node != missing) {
                        node.start();
                    }
                }
                cluster.awaitReady();
                writers.awaitAcknowledged(10, TIMEOUT);
                missing.start();
                writers.stopAndVerify();
            }
        }
    }

    /** Suspends every process first, so that all nodes fail within milliseconds. */
    private void killAllUnderLoad(RowWriters writers) {
        writers.awaitAcknowledged(300 + random.nextInt(300), TIMEOUT);
        cluster.nodes().stream()
                .flatMap(node -> Stream.of(node.operatorPid(), node.enginePid()))
                .toList()
                .forEach(Processes::suspend);
        cluster.nodes().forEach(TestNode::kill);
    }
}
