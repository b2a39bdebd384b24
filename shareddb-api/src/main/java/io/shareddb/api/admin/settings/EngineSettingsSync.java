package io.shareddb.api.admin.settings;

import io.shareddb.api.admin.Json;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.admin.remote.Peers;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Scope;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.IdleDetector;
import io.shareddb.log.io.RepeatedTask;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps {@link LocalEngineSettings} current. A node exchanges reports with the leader when its engine enters service,
 * and with all nodes after a change. The monitor's reports bring a node the changes that it has missed. Thread-safe.
 */
public final class EngineSettingsSync implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(EngineSettingsSync.class);

    /** The internal endpoint that takes an {@link Offer}, and returns the receiver's {@link EngineReport}. */
    public static final String PATH = "/v1/engine/settings/exchange";

    /** The interval at which changes are found that did not come through this class, such as direct ones. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    private static final Duration EXCHANGE_TIMEOUT = Duration.ofSeconds(4);
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);
    private static final int MAX_RETRIES = 50;
    private static final Caller CLUSTER = new Caller("cluster", Scope.ADMIN, "", null);

    /** The report of the node that starts an exchange. */
    public record Offer(NodeId node, EngineReport report) {}

    private final LocalEngineSettings local;
    private final NodeRequests nodes;
    private final ScheduledExecutorService executor;
    private final AtomicBoolean woken = new AtomicBoolean();
    private String lastFailure = ""; // This field and the next are confined to the executor.
    private int retries;

    public EngineSettingsSync(LocalEngineSettings local, NodeRequests nodes, String nodeName) {
        this.local = local;
        this.nodes = nodes;
        this.executor = Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory(nodeName + "-settings"));
    }

    /** Starts to poll the engine. */
    void start(IdleDetector idleDetector) {
        RepeatedTask.schedule(executor, idleDetector, POLL_INTERVAL, "check the engine settings", this::synchronize);
    }

    /** Receives each change of the node's role, before the proxy does. Does not block. */
    public void onRole(RoleView role) {
        if (local.setRole(role)) {
            wake();
        }
    }

    /** Takes in a report that the monitor has fetched. */
    public void onPeerReport(NodeId node, EngineReport report) {
        if (local.receive(node, report)) {
            wake();
        }
    }

    /** Examines the engine soon. Does not block. */
    void wake() {
        if (woken.compareAndSet(false, true)) {
            try {
                executor.execute(this::synchronize);
            } catch (RejectedExecutionException _) {
                log.debug("the engine settings are not checked, because the node is shutting down");
            }
        }
    }

    private void synchronize() {
        woken.set(false);
        long outages = local.outageCount();
        if (local.configurator().isEmpty()) {
            return;
        }
        try {
            if (askLeader()) {
                var _ = executor.schedule(this::wake, RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS);
                return;
            }
            local.examine();
            lastFailure = "";
        } catch (RuntimeException e) {
            if (local.outageCount() == outages
                    && !executor.isShutdown()
                    && !e.toString().equals(lastFailure)) {
                log.info("cannot check the engine settings, will retry: {}", FailureText.of(e));
            }
            lastFailure = e.toString();
        }
        local.markCompared(outages); // After a failure, the last verdict stands until the next poll.
    }

    /** Gets the leader's report if necessary, and returns whether to wait for the leader's engine to enter service. */
    private boolean askLeader() {
        boolean leaderStarts = exchange(local.leaderToAsk().stream().toList()).values().stream()
                .flatMap(Optional::stream)
                .anyMatch(report -> report.engine() == null);
        retries = leaderStarts && retries < MAX_RETRIES ? retries + 1 : 0;
        return retries > 0;
    }

    /** Answers the exchange that another node has started, after the engine has received that node's values. */
    public EngineReport answer(Offer offer) {
        var _ = local.receive(offer.node(), offer.report());
        try {
            local.examine();
        } catch (EngineException e) {
            log.debug("cannot check the engine settings for {}: {}", offer.node(), e.toString());
        }
        return local.report();
    }

    /** Exchanges reports with all other nodes. A value is empty if its node did not answer. Blocks. */
    Map<NodeId, Optional<EngineReport>> exchangeWithAll() {
        return exchange(nodes.peerIds());
    }

    private Map<NodeId, Optional<EngineReport>> exchange(Collection<NodeId> targets) {
        byte[] offer = Json.toBytes(new Offer(nodes.localId(), local.report()));
        Map<NodeId, Optional<EngineReport>> reports = new LinkedHashMap<>();
        Peers.send(nodes, targets, _ -> new ForwardedRequest("POST", PATH, Map.of(), CLUSTER, offer))
                .within(EXCHANGE_TIMEOUT)
                .awaitAll()
                .forEach((node, response) -> {
                    Optional<EngineReport> report = response.flatMap(EngineSettingsSync::parse);
                    report.ifPresent(received -> onPeerReport(node, received));
                    reports.put(node, report);
                });
        return reports;
    }

    private static Optional<EngineReport> parse(ForwardedResponse response) {
        try {
            return response.status() == 200
                    ? Optional.of(ClusterJson.mapper().readValue(response.body(), EngineReport.class))
                    : Optional.empty();
        } catch (IOException e) {
            log.debug("cannot parse a node's engine settings: {}", e.toString());
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
