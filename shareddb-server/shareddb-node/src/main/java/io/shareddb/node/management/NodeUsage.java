package io.shareddb.node.management;

import io.shareddb.api.admin.monitor.NodeCounters;
import io.shareddb.engine.CommitTimings;
import io.shareddb.log.io.FolderCopy;
import io.shareddb.node.member.ClusterMember;
import io.shareddb.proxy.ClientEndpoint;
import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.proxy.stats.ProxyMetrics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports this node's client activity and the disk usage of its engine. Not thread-safe. */
final class NodeUsage implements NodeCounters {
    private static final Logger log = LoggerFactory.getLogger(NodeUsage.class);
    private static final Duration MEASURE_INTERVAL = Duration.ofMinutes(1);

    private final ClientEndpoint proxy;
    private final Supplier<Optional<ClusterMember>> member;
    private final Path engineDataDirectory;
    private long dataBytes;
    private long measuredNanos = System.nanoTime() - MEASURE_INTERVAL.toNanos();

    /**
     * Creates the counters of this node.
     *
     * @param member supplies the cluster member, or empty before the node has joined
     * @param engineDataDirectory the engine's data directory, which does not exist for an external engine
     */
    NodeUsage(ClientEndpoint proxy, Supplier<Optional<ClusterMember>> member, Path engineDataDirectory) {
        this.proxy = proxy;
        this.member = member;
        this.engineDataDirectory = engineDataDirectory;
    }

    @Override
    public int clients() {
        return proxy.clientCount();
    }

    @Override
    public long reads() {
        ProxyMetrics metrics = proxy.metrics();
        return metrics.count(ProxyCounter.LOCAL_STATEMENTS)
                + metrics.count(ProxyCounter.LEADER_STATEMENTS)
                - metrics.count(ProxyCounter.PASSED_COMMITS)
                - metrics.count(ProxyCounter.HELD_COMMITS);
    }

    @Override
    public int waitingStatements() {
        return proxy.metrics().waitingForLeader.intValue();
    }

    @Override
    public Optional<String> pollFailoverSummary() {
        return proxy.metrics().failovers().pollSummary();
    }

    @Override
    public Histogram commitLatencies() {
        return member.get()
                .flatMap(ClusterMember::captureTimings)
                .map(CommitTimings::log)
                .orElseGet(() -> proxy.metrics().engineCommitMicros());
    }

    @Override
    public long dataBytes() {
        long now = System.nanoTime();
        if (now - measuredNanos >= MEASURE_INTERVAL.toNanos() && Files.isDirectory(engineDataDirectory)) {
            measuredNanos = now;
            dataBytes = directorySize(engineDataDirectory);
        }
        return dataBytes;
    }

    private static long directorySize(Path directory) {
        try {
            return FolderCopy.totalBytes(directory);
        } catch (IOException e) {
            log.debug("{} cannot be measured: {}", directory, e.toString());
            return 0;
        }
    }

    @Override
    public long oldestSeq() {
        return member.get()
                .filter(joined -> joined.membershipManager().members().isPresent()) // The Raft log is running.
                .map(joined -> joined.history().firstSeq())
                .orElse(0L);
    }
}
