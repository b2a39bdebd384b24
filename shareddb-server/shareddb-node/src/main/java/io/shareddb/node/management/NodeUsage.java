package io.shareddb.node.management;

import io.shareddb.api.admin.monitor.DiskUsage;
import io.shareddb.api.admin.monitor.NodeCounters;
import io.shareddb.engine.CommitTimings;
import io.shareddb.node.disk.DiskUsageMeter;
import io.shareddb.node.member.ClusterMember;
import io.shareddb.proxy.ClientEndpoint;
import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.proxy.stats.ProxyMetrics;
import java.util.Optional;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/** Reports this node's client activity and the disk usage of its files. Thread-safe. */
final class NodeUsage implements NodeCounters {
    private final ClientEndpoint proxy;
    private final Supplier<Optional<ClusterMember>> member;
    private final DiskUsageMeter disk;

    /**
     * Creates the counters of this node.
     *
     * @param member supplies the cluster member, or empty before the node has joined
     */
    NodeUsage(ClientEndpoint proxy, Supplier<Optional<ClusterMember>> member, DiskUsageMeter disk) {
        this.proxy = proxy;
        this.member = member;
        this.disk = disk;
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
    public Optional<DiskUsage> diskUsage() {
        return disk.latest();
    }

    @Override
    public long oldestSeq() {
        return member.get()
                .filter(joined -> joined.membershipManager().members().isPresent()) // The Raft log is running.
                .map(joined -> joined.history().firstSeq())
                .orElse(0L);
    }
}
