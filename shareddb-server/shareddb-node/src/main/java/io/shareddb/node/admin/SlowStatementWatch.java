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
 * Asks the engine each second what statements wait for that have been running for a second, so that people can be told
 * why they were slow. While there are none, the engine is not asked. Thread-safe.
 */
public final class SlowStatementWatch implements AutoCloseable {
    private static final Duration LONG = Duration.ofSeconds(1);

    private final SessionMonitor sessions;
    private final StatementStatistics statistics;
    private final EngineMonitor engine;
    private final ScheduledExecutorService timer;

    /** Begins to watch. */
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

    @SuppressWarnings("FutureReturnValueIgnored") // without an answer nothing is known, which is no failure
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
