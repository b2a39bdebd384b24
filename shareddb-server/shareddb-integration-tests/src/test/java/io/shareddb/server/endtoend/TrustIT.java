package io.shareddb.server.endtoend;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the cluster rejects a node with the wrong secret and logs the reason. */
@OnFeatureCluster
class TrustIT {
    private static final String ADVICE = "is CLUSTER_SECRET the same on all nodes?";

    @Test
    void nodeWithWrongSecretIsRejectedAndBothSidesLogTheReason(TestCluster cluster) throws Exception {
        TestNode untrustedNode =
                cluster.addNode().set(Setting.CLUSTER_SECRET, "another one").start();
        for (TestNode node : cluster.nodes()) {
            Poll.until(
                    "both nodes log the reason",
                    Duration.ofSeconds(60),
                    () -> hasLineContaining(
                                    Layout.of(untrustedNode).operatorLog(),
                                    "127.0.0.1:" + node.clusterPort(),
                                    "its certificate (CN=" + node.name() + " of CN=shareddb authority",
                                    ADVICE)
                            && hasLineContaining(
                                    Layout.of(node).operatorLog(),
                                    node.name() + " has no connection with a peer at 127.0.0.1:",
                                    "it rejects this node's certificate"));
        }
    }

    /** Returns whether a line of {@code file} contains all of {@code parts}. */
    private static boolean hasLineContaining(Path file, String... parts) throws Exception {
        return Files.readAllLines(file).stream()
                .anyMatch(line -> List.of(parts).stream().allMatch(line::contains));
    }
}
