package io.shareddb.api.admin.monitor;

import io.shareddb.api.admin.monitor.NodeReport.LeadershipNote;
import io.shareddb.api.admin.monitor.NodeReport.NodeStatistics;
import io.shareddb.api.admin.monitor.NodeView.ReportedStats;
import io.shareddb.api.admin.operation.Operation;
import io.shareddb.api.admin.operation.OperationRegistry;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.admin.settings.ChangedSettings;
import io.shareddb.api.admin.settings.EngineReport;
import io.shareddb.api.admin.settings.LocalEngineSettings;
import io.shareddb.api.admin.settings.SettingsService;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Scope;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.IdleDetector;
import io.shareddb.log.io.RepeatedTask;
import io.shareddb.log.io.WorkerPools;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors the cluster from one node. The monitor fetches a peer's report when the peer announces a new version of it.
 * Once a second, unless the node is idle, the monitor detects changes and notifies subscribers. An unresponsive peer
 * delays nothing; its last report stays in use. Thread-safe.
 */
public final class ClusterMonitor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ClusterMonitor.class);
    private static final Duration FINISHED_OPERATION_WINDOW = Duration.ofMinutes(10);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration EVENT_FLUSH_TIMEOUT = Duration.ofSeconds(2);
    private static final int MAX_OPERATIONS = 50;
    private static final long PEER_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A peer is polled if it has not confirmed its report for this long. An idle peer does so every 1.5 s. */
    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofMillis(2_500);

    /** The interval at which unchanged reports are fetched while no client subscribes, to measure the round trip. */
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(30);

    /** The same interval while a client subscribes. It is slightly shorter than the monitor's period. */
    private static final Duration WATCHED_REFRESH_INTERVAL = Duration.ofMillis(900);

    private final ClusterState state;
    private final NodeCounters counters;
    private final NodeRequests nodes;
    private final OperationRegistry operations;
    private final SettingsService settings;
    private final String version;
    private final Clock clock;
    private final String startedAt;
    private final ExecutorService eventWriter;
    private final EventLog events;
    private final EventDetector detector;
    private final LeadershipWatch leadership;
    private final MetricsHistory history = new MetricsHistory();
    private final IdleDetector idleDetector = new IdleDetector();
    private final CopyOnWriteArrayList<Consumer<StreamMessage>> subscribers = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService executor;
    private final Map<NodeId, ReceivedReport> peers = new ConcurrentHashMap<>();
    private final Set<NodeId> pendingPolls = ConcurrentHashMap.newKeySet();
    private final AtomicLong reportVersion;
    private final AtomicReference<BackupResults> backupResults = new AtomicReference<>(BackupResults.NONE);
    private volatile @Nullable NodeStatistics localStats;
    private volatile Map<String, Double> rates = Map.of();
    private volatile Supplier<Optional<ArchiveStatus>> archiveSource = Optional::empty;
    private volatile Supplier<Optional<EngineReport>> engineReport = Optional::empty;
    private volatile BiConsumer<NodeId, EngineReport> engineReportListener = (_, _) -> {};
    private volatile boolean backupsScheduled;
    private volatile Optional<ArchiveStatus> localArchive = Optional.empty();
    private long previousReads; // This field and those below are confined to the monitor thread.
    private Histogram previousCommits = new Histogram(2);
    private @Nullable ChangedSettings previousSettings;
    private long previousSeq = -1;
    private long lastPollNanos;
    private double pollIntervalSeconds = 1; // The time between the last two polls.

    /**
     * The latest report received from a peer.
     *
     * @param confirmedNanos the last time at which the report was known to be current
     */
    private record ReceivedReport(
            NodeReport report, double roundTripMillis, String lastEventId, long receivedNanos, long confirmedNanos) {
        ReceivedReport confirmed() {
            return new ReceivedReport(report, roundTripMillis, lastEventId, receivedNanos, System.nanoTime());
        }

        boolean needsRefresh(Duration interval) {
            long now = System.nanoTime();
            return report.version() == null
                    || now - confirmedNanos > CONFIRMATION_TIMEOUT.toNanos()
                    || now - receivedNanos > interval.toNanos();
        }

        List<Operation> operations() {
            boolean stale = isStale();
            return report.operations().stream()
                    .map(operation -> stale && operation.running()
                            ? operation.withPhase("The node that runs this operation is unreachable")
                            : operation)
                    .toList();
        }

        boolean isStale() {
            return System.nanoTime() - confirmedNanos > PEER_TIMEOUT_NANOS;
        }
    }

    /** The status message that subscribers receive every second. */
    record Status(String now, ClusterView cluster, Map<String, Double> rates) {}

    /**
     * Creates a monitor. Polling begins with {@link #start}.
     *
     * @param eventFile the file that preserves events across restarts; empty to keep them in memory only
     * @param version the version of Shared DB
     */
    public ClusterMonitor(
            ClusterState state,
            NodeCounters counters,
            NodeRequests nodes,
            OperationRegistry operations,
            SettingsService settings,
            Optional<Path> eventFile,
            String version,
            Clock clock) {
        this.state = state;
        this.counters = counters;
        this.nodes = nodes;
        this.operations = operations;
        this.settings = settings;
        this.version = version;
        this.clock = clock;
        this.startedAt = clock.instant().toString();
        this.eventWriter =
                WorkerPools.create(1, EventLog.MAX_EVENTS, state.member().name() + "-events");
        this.events =
                new EventLog(eventFile, eventWriter, clock, nodes.localId().value());
        this.detector = new EventDetector(events, clock);
        this.leadership = new LeadershipWatch(state, clock);

        this.executor = Executors.newSingleThreadScheduledExecutor(
                DaemonThreads.factory(state.member().name() + "-monitor"));
        this.reportVersion = new AtomicLong(clock.millis() * 1000); // A restart must not repeat a version.
        events.addListener(event -> onLocalChange(StreamMessage.of(event)));
        operations.addListener(operation -> onLocalChange(StreamMessage.of(operation)));
    }

    private void onReportChanged() {
        reportVersion.incrementAndGet();
        idleDetector.recordActivity();
    }

    private void onLocalChange(StreamMessage message) {
        onReportChanged();
        publish(message);
    }

    public void start() {
        RepeatedTask.schedule(executor, idleDetector, POLL_INTERVAL, "poll the cluster state", this::poll);
    }

    /** Returns the detector for this node. The monitor reports changes, faults, operations and subscribers to it. */
    public IdleDetector idleDetector() {
        return idleDetector;
    }

    /** Returns a non-blocking listener for changes of this node's role. Register only one such listener. */
    public Consumer<RoleView> roleListener() {
        return leadership
                .andThen(view -> onReportChanged())
                .andThen(new ReseedWatch(localMember().name(), clock, this::recordLocalEvent));
    }

    /** Records an event of this node on the monitor thread, so that the role does not wait for subscribers. */
    private void recordLocalEvent(String level, String text, String detail) {
        try {
            executor.execute(() -> recordEvent("node", level, name(nodes.localId()), text, detail));
        } catch (RejectedExecutionException e) {
            log.debug("event not recorded because the node is shutting down: {}", text);
        }
    }

    private void poll() {
        try {
            NodeStatistics stats = sampleStats();
            ChangedSettings currentSettings = settings.changed();
            Optional<ArchiveStatus> archive = archiveSource.get();
            if (!stats.equals(localStats)
                    || !currentSettings.equals(previousSettings)
                    || !archive.equals(localArchive)) {
                localArchive = archive;
                localStats = stats;
                previousSettings = currentSettings;
                onReportChanged();
            }
            refreshReports();
            ClusterView cluster = view();
            rates = computeRates(cluster, stats);
            history.add(clock.instant().getEpochSecond(), rates);
            Map<NodeId, LeadershipNote> notes = new HashMap<>();
            peers.forEach((node, peer) -> {
                LeadershipNote note = peer.report().leadership();
                if (note != null) {
                    notes.put(node, note);
                }
            });
            operations.pollShared();
            List<Operation> allOperations = operations();
            detector.detect(cluster, leadership.lastChange(), notes, allOperations, NodeNames.of(state));
            String localName = name(nodes.localId());
            counters.pollFailoverSummary()
                    .ifPresent(summary -> recordEvent(
                            "node", "info", localName, "Clients of " + localName + " lost the leader", summary));
            if (!isSteady(cluster)
                    || !subscribers.isEmpty()
                    || allOperations.stream().anyMatch(Operation::running)) {
                idleDetector.recordActivity();
            }
            if (!subscribers.isEmpty()) {
                publish(statusMessage(cluster));
            }
        } catch (RuntimeException e) {
            if (!executor.isShutdown()) { // A poll can fail during shutdown.
                log.warn("cannot poll the cluster state", e);
            }
        }
    }

    private static boolean isSteady(ClusterView cluster) {
        return cluster.leader() != null
                && cluster.nodes().stream()
                        .allMatch(node -> node.reachable()
                                && (node.hasState(NodeState.LEADING) || node.hasState(NodeState.FOLLOWING)));
    }

    private NodeStatistics sampleStats() {
        long now = System.nanoTime();
        // The poll that ends an idle period comes early, and must not turn one commit into a high rate.
        pollIntervalSeconds = lastPollNanos == 0 ? 1 : Math.max(1, (now - lastPollNanos) / 1e9);
        lastPollNanos = now;
        long reads = counters.reads();
        Histogram commits = counters.commitLatencies();
        Histogram latest = histogramDelta(previousCommits, commits);
        Optional<DiskUsage> diskUsage = counters.diskUsage();
        NodeStatistics stats = new NodeStatistics(
                startedAt,
                version,
                counters.clients(),
                counters.waitingStatements(),
                Math.round(Math.max(0, reads - previousReads) / pollIntervalSeconds * 10) / 10.0,
                latest.getTotalCount() == 0 ? null : Double.valueOf(latest.getValueAtPercentile(50) / 1000.0),
                latest.getTotalCount() == 0 ? null : Double.valueOf(latest.getValueAtPercentile(99) / 1000.0),
                diskUsage.map(DiskUsage::dataBytes).orElse(0L),
                counters.oldestSeq(),
                diskUsage.orElse(null));
        previousReads = reads;
        previousCommits = commits;
        return stats;
    }

    /** Returns the values recorded since {@code before}, or all values if the histogram was reset. */
    private static Histogram histogramDelta(Histogram before, Histogram now) {
        Histogram difference = now.copy();
        if (before.getTotalCount() <= now.getTotalCount()) {
            try {
                difference.subtract(before);
            } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException e) {
                return now.copy();
            }
        }
        return difference;
    }

    private Map<String, Double> computeRates(ClusterView cluster, NodeStatistics stats) {
        Map<String, Double> all = new LinkedHashMap<>();
        long seq = Long.parseLong(cluster.committedSeq());
        all.put("writes", previousSeq < 0 ? 0.0 : Double.valueOf(Math.max(0, seq - previousSeq) / pollIntervalSeconds));
        previousSeq = cluster.findNode(cluster.answeredBy())
                        .filter(node -> node.hasState(NodeState.STARTING))
                        .isPresent()
                ? -1
                : seq; // A starting node catches up on old commits, which are not new writes.
        Map<String, Double> lags = new LinkedHashMap<>();
        double reads = 0;
        for (NodeView node : cluster.nodes()) {
            reads += node.readsPerSecond() == null ? 0 : node.readsPerSecond();
            if (node.lagTransactions() != null && node.reachable()) {
                lags.put(node.id(), Double.valueOf(node.lagTransactions()));
            }
        }
        all.put("reads", reads);
        Stream.concat(
                        Stream.of(stats),
                        peers.values().stream().map(peer -> peer.report().figures()))
                .filter(node -> node != null && node.commitP50Millis() != null)
                .findFirst()
                .ifPresent(leader -> {
                    all.put("p50", leader.commitP50Millis());
                    all.put("p99", leader.commitP99Millis());
                });
        all.putIfAbsent("p50", 0.0);
        all.putIfAbsent("p99", 0.0);
        return withLags(all, lags);
    }

    /** Merges the metrics and each node's lag. The lag of a node that has the name of a metric is omitted. */
    static Map<String, Double> withLags(Map<String, Double> metrics, Map<String, Double> lags) {
        Map<String, Double> all = new LinkedHashMap<>(metrics);
        lags.forEach(all::putIfAbsent);
        return all;
    }

    /** Polls the peers whose reports are not kept current by {@link #onPeerReport}, and forgets former peers. */
    private void refreshReports() {
        List<NodeId> peerIds = nodes.peerIds();
        Duration interval = subscribers.isEmpty() ? REFRESH_INTERVAL : WATCHED_REFRESH_INTERVAL;
        for (NodeId node : peerIds) {
            ReceivedReport last = peers.get(node);
            if (last == null || last.needsRefresh(interval)) {
                requestReport(node);
            }
        }
        peers.keySet().retainAll(peerIds);
    }

    /** Fetches a peer's report if {@code announcement} names another version of it. Does not block. */
    public void onPeerReport(PeerReport announcement) {
        NodeId node = announcement.member().id();
        Long announced = announcement.monitorVersion();
        ReceivedReport last = peers.get(node);
        if (announced == null || last == null) {
            return; // The regular poll fetches the report.
        }
        if (announced.equals(last.report().version())) {
            peers.replace(node, last, last.confirmed());
        } else {
            requestReport(node);
        }
    }

    /** Polls all peers immediately, in addition to the regular schedule. */
    public void requestReports() {
        nodes.peerIds().forEach(this::requestReport);
    }

    private void requestReport(NodeId node) {
        if (!pendingPolls.add(node)) {
            return; // The previous request is still pending.
        }
        ReceivedReport before = peers.get(node);
        Caller caller = new Caller("cluster", Scope.READ, "", null);
        long startNanos = System.nanoTime();
        nodes.send(
                        node,
                        ForwardedRequest.get(
                                "/v1/nodes/" + node + "/report",
                                before == null ? Map.of() : Map.of("after", before.lastEventId()),
                                caller))
                .whenComplete((response, failure) -> {
                    pendingPolls.remove(node);
                    if (response != null && response.status() == 200) {
                        onReport(node, before, response, (System.nanoTime() - startNanos) / 1e6);
                    }
                });
    }

    private void onReport(NodeId node, @Nullable ReceivedReport before, ForwardedResponse response, double millis) {
        try {
            NodeReport report = ClusterJson.mapper().readValue(response.body(), NodeReport.class);
            List<ClusterEvent> newEvents = report.events();
            newEvents.forEach(events::add);
            if (report.settings() != null) {
                settings.applyIfNewer(report.settings());
            }
            if (report.engineSettings() != null) {
                engineReportListener.accept(node, report.engineSettings());
            }
            BackupResults reportedResults = report.backups();
            if (reportedResults != null) {
                updateBackupResults(reportedResults::merge);
            }
            List<Operation> previous =
                    before == null ? List.of() : before.report().operations();
            String lastEventId = newEvents.isEmpty()
                    ? before == null ? "" : before.lastEventId()
                    : newEvents.get(newEvents.size() - 1).id();
            long now = System.nanoTime();
            peers.put(node, new ReceivedReport(report, Math.round(millis * 10) / 10.0, lastEventId, now, now));
            report.operations().stream()
                    .filter(operation -> !previous.contains(operation))
                    .forEach(operation -> publish(StreamMessage.of(operation)));
        } catch (IOException | RuntimeException e) {
            log.debug("{} sent a report that this version cannot parse: {}", node, e.toString());
        }
    }

    /** Returns this node's report for a peer, with the events that follow the event ID {@code afterEventId}. */
    public NodeReport report(String afterEventId) {
        long currentVersion = reportVersion(); // Read first, so that the content is at least as new.
        return new NodeReport(
                localStats,
                leadership.lastChange().map(LeadershipWatch.Change::note).orElse(null),
                settings.changed(),
                events.after(afterEventId),
                selectRecent(operations.all(), clock.instant()),
                localArchive.orElse(null),
                backupResults(),
                currentVersion,
                engineReport.get().orElse(null));
    }

    /**
     * Returns the operations that run or have just ended, and the latest restore at any age.
     *
     * @param all the operations, newest first
     */
    static List<Operation> selectRecent(List<Operation> all, Instant now) {
        Instant since = now.minus(FINISHED_OPERATION_WINDOW);
        Stream<Operation> recent = all.stream()
                .filter(operation -> operation.endedAt() == null
                        || Instant.parse(operation.endedAt()).isAfter(since))
                .limit(MAX_OPERATIONS);
        Stream<Operation> lastRestore = all.stream()
                .filter(operation -> operation.kind().equals("restore"))
                .limit(1);
        return Stream.concat(recent, lastRestore).distinct().toList();
    }

    /** Returns a number that changes after each change of this node's {@link #report}. Does not block. */
    public long reportVersion() {
        return reportVersion.get() + operations.startCount();
    }

    /** Returns whether this node is the leader. This is much cheaper than {@link #view}. */
    public boolean isLeader() {
        return state.status().state() == NodeState.LEADING;
    }

    /** Returns the current view of the cluster. Does not block. */
    public ClusterView view() {
        Map<NodeId, ReportedStats> reports = new HashMap<>();
        peers.forEach((node, peer) ->
                reports.put(node, new ReportedStats(peer.report().figures(), peer.roundTripMillis())));
        return ClusterView.of(state, localStats, reports, leaderSince(), version, hasDataDiverged(), archiveStatus())
                .withBackups(backupStatus());
    }

    /** Returns the results of backups on all nodes, as far as this node knows them. Does not block. */
    public BackupResults backupResults() {
        return Objects.requireNonNull(backupResults.get());
    }

    public BackupStatus backupStatus() {
        return backupResults().toStatus(backupsScheduled);
    }

    /** Changes the results of backups, and announces a change to the peers. {@code change} may run several times. */
    public void updateBackupResults(UnaryOperator<BackupResults> change) {
        if (!Objects.equals(backupResults.getAndUpdate(change), backupResults())) {
            onReportChanged();
        }
    }

    public void setBackupsScheduled(boolean scheduled) {
        backupsScheduled = scheduled;
    }

    /** Adds this node's engine settings to its reports, and passes those of other nodes to {@code listener}. */
    public void watchEngineSettings(LocalEngineSettings local, BiConsumer<NodeId, EngineReport> listener) {
        engineReport = () -> Optional.of(local.report());
        engineReportListener = listener;
        local.addListener(this::onReportChanged);
    }

    /** Sets the source of this node's archive status, which must not block. */
    public void watchArchive(Supplier<Optional<ArchiveStatus>> source) {
        archiveSource = source;
    }

    /** Returns the archive's state according to the leader, if it has reported one. Does not block. */
    public Optional<ArchiveStatus> archiveStatus() {
        return archiveSource
                .get()
                .or(() -> Optional.ofNullable(state.status().leader())
                        .map(peers::get)
                        .map(leader -> leader.report().archive()));
    }

    /** Returns whether the last conclusive self-check found differences. */
    private boolean hasDataDiverged() {
        return events.newest(1, ClusterEvent::isConclusiveCheck).stream()
                .anyMatch(event -> event.level().equals("error"));
    }

    private @Nullable String leaderSince() {
        String leader = Optional.ofNullable(state.status().leader())
                .map(NodeNames.of(state)::of)
                .orElse(null);
        Optional<String> fromEventLog = events.newest(1, event -> event.kind().equals("leader")).stream()
                .filter(event -> event.node() != null && event.node().equals(leader))
                .map(ClusterEvent::at)
                .findFirst();
        return fromEventLog
                .or(() -> leadership
                        .lastChange()
                        .map(change -> change.observedAt().toString()))
                .orElse(null);
    }

    /** Returns whether any reachable peer has yet to receive {@code changed}. */
    public boolean isPropagating(ChangedSettings changed) {
        return state.peers().stream()
                .anyMatch(peer -> peer.reachable() && !hasSettings(peer.member().id(), changed));
    }

    /** Returns the names of the peers that have not received {@code changed} yet. */
    public List<String> peersWithout(ChangedSettings changed) {
        return nodes.peerIds().stream()
                .filter(node -> !hasSettings(node, changed))
                .map(this::name)
                .toList();
    }

    private boolean hasSettings(NodeId node, ChangedSettings changed) {
        ReceivedReport peer = peers.get(node);
        ChangedSettings peerSettings = peer == null ? null : peer.report().settings();
        return peerSettings != null && !changed.isNewerThan(peerSettings);
    }

    /** Returns the name under which the API shows {@code node}. */
    public String name(NodeId node) {
        return NodeNames.of(state).of(node);
    }

    /** Returns this node's member record. */
    public Member localMember() {
        return state.member();
    }

    /** Finds a node by its API ID, member ID or name. */
    public Optional<NodeView> findNode(String idOrName) {
        return view().findNode(idOrName);
    }

    /** Returns the operations of this node and those that its peers have reported, newest first. */
    public List<Operation> operations() {
        List<Operation> all = new ArrayList<>(operations.all());
        operations.shared().ifPresent(all::add);
        peers.values().forEach(peer -> all.addAll(peer.operations()));
        all.sort(Comparator.comparing(Operation::startedAt).reversed());
        return all;
    }

    /** Returns whether a responsive peer is running an operation of {@code kind}. */
    public boolean isRunningOnPeer(String kind) {
        return peers.values().stream()
                .filter(peer -> !peer.isStale())
                .flatMap(peer -> peer.operations().stream())
                .anyMatch(operation -> operation.running() && operation.kind().equals(kind));
    }

    /** Records an event that originates on this node. The parameters are described at {@link ClusterEvent}. */
    public void recordEvent(String kind, String level, @Nullable String node, String text, String detail) {
        events.add(new ClusterEvent(
                events.nextId(), clock.instant().toString(), kind, level, node, null, text, detail, null));
    }

    /** Returns up to {@code limit} events, newest first, optionally filtered by {@code kind}. */
    public List<ClusterEvent> events(int limit, Optional<String> kind) {
        return events.newest(limit, event -> kind.isEmpty() || kind.get().equals(event.kind()));
    }

    /**
     * Sends the current state to {@code subscriber}, and then every change. The subscriber must not block.
     *
     * @param lastEventId the events after this one are replayed first; null for no replay
     */
    public void subscribe(@Nullable String lastEventId, Consumer<StreamMessage> subscriber) {
        // Registering inside the replay ensures that no event is published between the replay and the subscription.
        events.read(lastEventId == null ? "" : lastEventId, missed -> {
            subscriber.accept(statusMessage(view()));
            subscribers.addIfAbsent(subscriber);
            idleDetector.recordActivity();
            // A client that reconnects may still show an operation that has ended meanwhile.
            selectRecent(operations(), clock.instant()).reversed().stream()
                    .map(StreamMessage::of)
                    .forEach(subscriber);
            if (lastEventId != null) {
                missed.stream().map(StreamMessage::of).forEach(subscriber);
            }
        });
    }

    public void unsubscribe(Consumer<StreamMessage> subscriber) {
        subscribers.remove(subscriber);
    }

    public int subscriberCount() {
        return subscribers.size();
    }

    private void publish(StreamMessage message) {
        subscribers.forEach(subscriber -> subscriber.accept(message));
    }

    public MetricsHistory history() {
        return history;
    }

    public Clock clock() {
        return clock;
    }

    private StreamMessage statusMessage(ClusterView cluster) {
        return StreamMessage.of("status", new Status(clock.instant().toString(), cluster, rates), null, true);
    }

    @Override
    public void close() {
        executor.shutdownNow();
        eventWriter.shutdown();
        try {
            if (!eventWriter.awaitTermination(EVENT_FLUSH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                log.warn("cannot save the last events, because the disk does not respond");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
