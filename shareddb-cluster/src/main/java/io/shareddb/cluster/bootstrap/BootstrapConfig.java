package io.shareddb.cluster.bootstrap;

import java.time.Duration;

/**
 * The bootstrap settings, which must be the same on all nodes of a cluster.
 *
 * @param clusterName the name that keeps nodes of different clusters apart
 * @param clusterSize the number of new nodes that form the cluster, 1 to 9
 * @param pollInterval the interval between two polls of the peers
 * @param adopt the name of the node whose database the cluster starts with; if empty, the only node that holds data, if
 *     any
 */
public record BootstrapConfig(String clusterName, int clusterSize, Duration pollInterval, String adopt) {
    public BootstrapConfig {
        if (clusterName.isBlank()) {
            throw new IllegalArgumentException("clusterName: '" + clusterName + "' (expected: a name)");
        }
        if (clusterSize < 1 || clusterSize > 9) {
            throw new IllegalArgumentException("clusterSize: " + clusterSize + " (expected: 1 to 9)");
        }
    }
}
