package io.shareddb.proxy.mysql.client;

import io.shareddb.proxy.Topology;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.mysql.cluster.ClusterAccess;
import io.shareddb.proxy.mysql.cluster.EngineCache;
import io.shareddb.proxy.stats.ProxyMetrics;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The node on which a proxy runs: its configuration, its place in the cluster, its engine and its counters.
 * Thread-safe.
 *
 * @param configuration supplies the configuration, which may change at any time
 * @param nanoTime the clock of the sessions' deadlines, which is {@link System#nanoTime} except in tests
 */
public record ProxyNode(
        Supplier<ProxyConfig> configuration,
        ClusterAccess access,
        EngineCache engine,
        ProxyMetrics metrics,
        LongSupplier nanoTime) {
    /** Returns the current configuration. */
    public ProxyConfig config() {
        return configuration.get();
    }

    public Topology cluster() {
        return access.topology();
    }
}
