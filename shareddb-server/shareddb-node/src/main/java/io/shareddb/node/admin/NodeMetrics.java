package io.shareddb.node.admin;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.shareddb.api.admin.monitor.ArchiveStatus;
import io.shareddb.api.admin.monitor.BackupStatus;
import io.shareddb.api.admin.monitor.ClusterView;
import io.shareddb.api.admin.monitor.NodeView;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.NodeStatus.DiskLevel;
import io.shareddb.cluster.peer.NodeStatus.DiskStatus;
import io.shareddb.cluster.peer.Takeover;
import io.shareddb.engine.monitor.EngineMetric;
import io.shareddb.engine.role.NodeState;
import io.shareddb.node.tls.CertificateUse;
import io.shareddb.node.tls.CertificateWatcher;
import io.shareddb.node.tls.LoadedCertificate;
import io.shareddb.node.tls.LoadedCertificate.Role;
import io.shareddb.proxy.stats.FailoverStatistics;
import io.shareddb.proxy.stats.Obstacle;
import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.proxy.stats.ProxyMetrics;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The Prometheus metrics of a node. Thread-safe.
 *
 * <p>Values are read only during a scrape, so they cost nothing in between. Every metric exists from the start. Labels
 * have few distinct values and never contain client names.
 *
 * @see <a href="https://prometheus.io/docs/practices/naming/">Metric and label naming</a>
 */
public final class NodeMetrics implements AutoCloseable {
    private static final Duration ENGINE_TIMEOUT = Duration.ofMillis(300);

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Sources sources;
    private final JvmGcMetrics gcMetrics = new JvmGcMetrics();
    private volatile ScrapeValues latestSample;

    /**
     * The sources of the metric values.
     *
     * @param status the node's status
     * @param cluster the cluster as this node sees it
     * @param sessions the current number of client sessions
     * @param proxy the proxy's counters
     * @param engine provides the engine's metrics
     * @param archive the state of the archive, if there is one
     * @param certificates the node's certificates
     */
    public record Sources(
            Supplier<NodeStatus> status,
            Supplier<ClusterView> cluster,
            Supplier<Integer> sessions,
            ProxyMetrics proxy,
            EngineMonitor engine,
            Supplier<Optional<ArchiveStatus>> archive,
            CertificateWatcher certificates) {}

    /** The values of one scrape, shared by several metrics. */
    private record ScrapeValues(
            NodeStatus status, ClusterView cluster, Map<String, Long> pins, Map<EngineMetric, Double> engine) {
        List<NodeView> nodes() {
            return cluster.nodes();
        }

        Optional<NodeView.Disk> localDisk() {
            return nodes().stream()
                    .filter(node -> node.id().equals(cluster.answeredBy()))
                    .findFirst()
                    .map(NodeView::disk);
        }
    }

    /**
     * Registers all metrics.
     *
     * @param durations the metrics that keep their own histograms
     */
    public NodeMetrics(Sources sources, DurationMetrics durations) {
        this.sources = sources;
        this.latestSample = takeSample(Map.of());
        registerNodeMetrics();
        registerDiskMetrics();
        registerBackupMetrics();
        registerArchiveMetrics();
        registerCertificateMetrics();
        registerProxyMetrics();
        registerEngineMetrics();
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        gcMetrics.bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        registry.getPrometheusRegistry().register(durations::commitStages);
        registry.getPrometheusRegistry().register(durations::statements);
        registry.getPrometheusRegistry().register(durations::errors);
    }

    private ScrapeValues takeSample(Map<EngineMetric, Double> engine) {
        return new ScrapeValues(
                sources.status().get(), sources.cluster().get(), sources.proxy().pinCounts(), engine);
    }

    /** Returns the metrics in the Prometheus text format. Blocks briefly for the engine's status. */
    public String scrape() {
        latestSample = takeSample(sources.engine().metrics(ENGINE_TIMEOUT));
        return registry.scrape();
    }

    private void gauge(String name, String help, String unit, ToDoubleFunction<ScrapeValues> value) {
        gauge(name, help, unit, Tags.empty(), value);
    }

    private void gauge(String name, String help, String unit, Tags tags, ToDoubleFunction<ScrapeValues> value) {
        Gauge.builder("shareddb." + name, () -> value.applyAsDouble(latestSample))
                .description(help)
                .baseUnit(unit.isEmpty() ? null : unit)
                .tags(tags)
                .register(registry);
    }

    private void counter(String name, String help, String unit, Tags tags, ToDoubleFunction<ScrapeValues> value) {
        FunctionCounter.builder("shareddb." + name, this, self -> value.applyAsDouble(self.latestSample))
                .description(help)
                .baseUnit(unit.isEmpty() ? null : unit)
                .tags(tags)
                .register(registry);
    }

    private void statusGauge(String name, String help, String unit, ToDoubleFunction<NodeStatus> value) {
        gauge(name, help, unit, sample -> value.applyAsDouble(sample.status()));
    }

    private void registerNodeMetrics() {
        statusGauge(
                "committed.seq",
                "Sequence number of the last committed transaction known to this node",
                "",
                NodeStatus::committedSeq);
        statusGauge(
                "applied.seq",
                "Sequence number of the last transaction applied to the engine",
                "",
                NodeStatus::appliedSeq);
        statusGauge(
                "lag.transactions",
                "Committed transactions that the engine has not applied yet",
                "",
                status -> Math.max(0, status.committedSeq() - status.appliedSeq()));
        statusGauge(
                "lag",
                "Age of the oldest transaction that the engine has not applied yet",
                "seconds",
                NodeStatus::lagSeconds);
        statusGauge("epoch", "Current epoch, which increases with every leader change", "", NodeStatus::epoch);
        statusGauge("writable", "1 if this node accepts writes, otherwise 0", "", status -> status.writable() ? 1 : 0);
        statusGauge("readable", "1 if this node serves reads, otherwise 0", "", status -> status.readable() ? 1 : 0);
        statusGauge(
                "leader.known",
                "1 if this node knows the leader, otherwise 0",
                "",
                status -> status.leader() == null ? 0 : 1);
        statusGauge("copy.ratio", "Progress of the current reseed from 0 to 1, or 0 if none is running", "", status -> {
            Double percent = status.copyPercent();
            return percent == null ? 0 : percent / 100;
        });
        gauge(
                "members",
                "Nodes in the cluster, including this node",
                "",
                sample -> sample.nodes().size());
        gauge(
                "members.reachable",
                "Nodes that this node can reach, including itself",
                "",
                sample -> sample.nodes().stream().filter(NodeView::reachable).count());
        gauge(
                "voters",
                "Voters in the cluster",
                "",
                sample -> sample.cluster().quorum().voters());
        gauge(
                "voters.alive",
                "Voters that work and, if there is a leader, are in sync with it",
                "",
                sample -> sample.cluster().quorum().alive());
        gauge(
                "voters.can.fail",
                "Voters, including the leader, that can fail without an outage",
                "",
                sample -> sample.cluster().quorum().canLose());
        for (Takeover takeover : Takeover.values()) {
            gauge(
                    "successors",
                    "Voting followers that could take over promptly (ready), or the reason why they could not",
                    "",
                    Tags.of("takeover", takeover.label()),
                    sample -> sample.nodes().stream()
                            .filter(node -> node.takeover() == takeover)
                            .count());
        }
        for (NodeState state : NodeState.values()) {
            gauge(
                    "state",
                    "1 for the current state of the node, otherwise 0",
                    "",
                    Tags.of("state", state.name()),
                    sample -> sample.status().state() == state ? 1 : 0);
        }
    }

    private void registerDiskMetrics() {
        diskGauge("disk.free", "Free space on the disk of the data directory", DiskStatus::freeBytes);
        diskGauge("disk.size", "Size of the data directory's disk", DiskStatus::totalBytes);
        gauge(
                "log.size",
                "Size of the Raft log files",
                "bytes",
                sample -> sample.localDisk().map(NodeView.Disk::logBytes).orElse(0L));
        diskUsageGauge("data", NodeView.Disk::dataBytes);
        diskUsageGauge("log", NodeView.Disk::logBytes);
        diskUsageGauge("history", NodeView.Disk::historyBytes);
        diskUsageGauge("backups", NodeView.Disk::backupBytes);
        diskUsageGauge("other", NodeView.Disk::otherBytes);
        for (DiskLevel level : DiskLevel.values()) {
            gauge(
                    "disk.level",
                    "1 for the current level of the data directory's disk, otherwise 0",
                    "",
                    Tags.of("level", level.name()),
                    sample -> {
                        DiskStatus disk = sample.status().disk();
                        return disk != null && disk.level() == level ? 1 : 0;
                    });
        }
    }

    private void diskUsageGauge(String part, Function<NodeView.Disk, @Nullable Long> bytes) {
        gauge(
                "disk.used",
                "Space that the node's data, log, history, backups and other files occupy",
                "bytes",
                Tags.of("part", part),
                sample -> sample.localDisk().map(bytes).orElse(0L));
    }

    private void diskGauge(String name, String help, ToLongFunction<DiskStatus> value) {
        statusGauge(name, help, "bytes", status -> {
            DiskStatus disk = status.disk();
            return disk == null ? 0 : value.applyAsLong(disk);
        });
    }

    private void registerBackupMetrics() {
        backupGauge("last.success", "Time since 1970 of the last successful backup, or 0", "seconds", backups -> {
            BackupStatus.Success success = backups.lastSuccess();
            return success == null ? 0 : epochSeconds(success.at());
        });
        backupGauge(
                "last.failure",
                "Time since 1970 of the last failed backup, upload or verification, or 0",
                "seconds",
                backups -> {
                    BackupStatus.Failure failure = backups.lastFailure();
                    return failure == null ? 0 : epochSeconds(failure.at());
                });
        backupGauge(
                "failing",
                "1 from a failure until a backup or a retry of the failed step succeeds, otherwise 0",
                "",
                backups -> backups.failing() ? 1 : 0);
        backupGauge(
                "scheduled", "1 if the backup schedule is on, otherwise 0", "", backups -> backups.scheduled() ? 1 : 0);
    }

    private void backupGauge(String name, String help, String unit, ToDoubleFunction<BackupStatus> value) {
        gauge(
                "backup." + name,
                help,
                unit,
                sample -> value.applyAsDouble(sample.cluster().backups()));
    }

    private void registerArchiveMetrics() {
        archiveGauge(
                "from",
                "Time since 1970 of the oldest state that BACKUP_TARGET can rebuild, or 0",
                "seconds",
                archive -> epochSeconds(archive.from()));
        archiveGauge(
                "to",
                "Time since 1970 of the newest state that BACKUP_TARGET can rebuild, or 0",
                "seconds",
                archive -> epochSeconds(archive.to()));
        archiveGauge("gaps", "Gaps in the archived log", "", ArchiveStatus::gaps);
        archiveGauge(
                "problem",
                "1 if archiving fails, lags or has no backup to start from, otherwise 0",
                "",
                archive -> archive.problem().isEmpty() ? 0 : 1);
    }

    private void archiveGauge(String name, String help, String unit, ToDoubleFunction<ArchiveStatus> value) {
        gauge(
                "archive." + name,
                help,
                unit,
                sample -> sources.archive().get().map(value::applyAsDouble).orElse(0.0));
    }

    private static double epochSeconds(@Nullable String time) {
        return time == null ? 0 : Instant.parse(time).toEpochMilli() / 1000.0;
    }

    private void registerCertificateMetrics() {
        CertificateWatcher watcher = sources.certificates();
        for (CertificateUse use : CertificateUse.values()) {
            Tags tags = Tags.of("use", use.name().toLowerCase(Locale.ROOT));
            gauge(
                    "certificate.reload.failing",
                    "1 if the certificate files are unusable and the previous certificates remain, otherwise 0",
                    "",
                    tags,
                    sample -> watcher.isReloadFailing(use) ? 1 : 0);
            for (Role role : List.of(Role.LEAF, Role.AUTHORITY)) {
                Tags roleTags = tags.and("role", role.name().toLowerCase(Locale.ROOT));
                gauge(
                        "certificate.expiry",
                        "Time since 1970 at which the first certificate of this use and role expires, or 0 if none",
                        "seconds",
                        roleTags,
                        sample -> certificates(use, role)
                                .mapToLong(loaded -> loaded.expiresAt().getEpochSecond())
                                .min()
                                .orElse(0));
                gauge(
                        "certificate.renewals.due",
                        "Certificates that expire soon or have expired",
                        "",
                        roleTags,
                        sample -> certificates(use, role)
                                .filter(loaded -> watcher.state(loaded).needsRenewal())
                                .count());
            }
        }
    }

    private Stream<LoadedCertificate> certificates(CertificateUse use, Role role) {
        return sources.certificates().certificates().stream()
                .filter(loaded -> loaded.use() == use && loaded.role() == role);
    }

    private void registerProxyMetrics() {
        gauge(
                "proxy.sessions",
                "Open client sessions",
                "",
                sample -> sources.sessions().get());
        for (ProxyCounter counter : ProxyCounter.values()) {
            counter.metricName()
                    .ifPresent(name -> counter(
                            "proxy." + name,
                            counter.help(),
                            "",
                            Tags.empty(),
                            sample -> sources.proxy().count(counter)));
        }
        FailoverStatistics failovers = sources.proxy().failovers();
        counter(
                "failover.resolved.commits",
                "Commits that lost their leader and whose outcome the log has proven",
                "",
                Tags.empty(),
                sample -> failovers.totals().resolved());
        counter(
                "failover.replayed.transactions",
                "Transactions and autocommit writes that were repeated after the loss of the leader",
                "",
                Tags.empty(),
                sample -> failovers.totals().replayed());
        for (Obstacle obstacle : Obstacle.values()) {
            counter(
                    "failover.errors",
                    "Errors that clients got after the loss of the leader, by reason",
                    "",
                    Tags.of("reason", obstacle.label()),
                    sample -> failovers.totals().errors().getOrDefault(obstacle, 0L));
        }
        for (String reason : latestSample.pins().keySet()) {
            counter(
                    "proxy.pinned.sessions",
                    "Sessions pinned to the leader, by the first reason",
                    "",
                    Tags.of("reason", reason),
                    sample -> sample.pins().getOrDefault(reason, 0L));
        }
    }

    private void registerEngineMetrics() {
        gauge(
                "engine.up",
                "1 if this node's engine responds, otherwise 0",
                "",
                sample -> sample.engine().isEmpty() ? 0 : 1);
        for (EngineMetric metric : EngineMetric.values()) {
            ToDoubleFunction<ScrapeValues> value = sample -> sample.engine().getOrDefault(metric, 0.0);
            if (metric.isCounter) {
                counter(metric.metricName, metric.help, metric.unit, Tags.empty(), value);
            } else {
                gauge(metric.metricName, metric.help, metric.unit, value);
            }
        }
    }

    @Override
    public void close() {
        gcMetrics.close();
        registry.close();
    }
}
