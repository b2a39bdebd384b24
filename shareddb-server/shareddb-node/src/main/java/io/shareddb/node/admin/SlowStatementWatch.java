package io.shareddb.node.admin;

import io.shareddb.engine.mysql.flavor.ConnectionActivity;
import io.shareddb.proxy.mysql.client.Observation;
import io.shareddb.proxy.mysql.client.SessionActivity;
import io.shareddb.proxy.mysql.session.SessionMonitor;
import io.shareddb.proxy.stats.StatementStatistics;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Polls the engine once per second for the wait state of statements that have run for at least a second. The samples
 * later explain why a statement was slow. The engine is not queried while there is no such statement. Thread-safe.
 */
public final class SlowStatementWatch implements AutoCloseable {
    private static final Duration LONG = Duration.ofSeconds(1);

    private final SessionMonitor sessions;
    private final StatementStatistics statistics;
    private final EngineMonitor engine;
    private final ScheduledExecutorService timer;

    /** Creates the sampler and starts polling. */
    public SlowStatementWatch(SessionMonitor sessions, StatementStatistics statistics, EngineMonitor engine) {
        this.sessions = sessions;
        this.statistics = statistics;
        this.engine = engine;
        timer = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "slow-statements");
            thread.setDaemon(true);
            return thread;
        });
        var unused = timer.scheduleWithFixedDelay(this::look, 1, 1, TimeUnit.SECONDS);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A failed query only means a missing sample.
    private void look() {
        statistics.roll();
        if (sessions.hasStatementOver(LONG)) {
            engine.now().thenAccept(this::observe);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    private void observe(Map<Long, ConnectionActivity> connections) {
        boolean blocked = connections.values().stream().anyMatch(connection -> connection.blockedBy() != 0);
        (blocked ? sessions.all() : CompletableFuture.completedFuture(List.<SessionActivity>of())).thenAccept(known -> {
            Map<Long, String> names = names(known);
            sessions.observe(LONG, id -> observation(connections.get(id), names));
        });
    }

    private static Map<Long, String> names(List<SessionActivity> sessions) {
        Map<Long, String> names = new HashMap<>();
        for (SessionActivity session : sessions) {
            if (session.local()) {
                names.put(session.connection(), session.user() + " from " + session.client());
            }
        }
        return names;
    }

    private static @Nullable Observation observation(@Nullable ConnectionActivity seen, Map<Long, String> names) {
        return seen == null
                ? null
                : new Observation(seen.isLocked(), seen.isReplicating(), names.get(seen.blockedBy()), seen.rowsRead());
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
