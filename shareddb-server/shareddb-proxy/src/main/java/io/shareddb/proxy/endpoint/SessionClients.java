package io.shareddb.proxy.endpoint;

import io.shareddb.engine.role.Clients;
import io.shareddb.proxy.stats.ProxyMetrics;
import java.util.Collections;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Reports the work of a proxy's sessions to the node's role. Thread-safe and non-blocking. */
public class SessionClients implements Clients {
    private final SessionTable<?> sessions;
    private final ProxyMetrics metrics;

    public SessionClients(SessionTable<?> sessions, ProxyMetrics metrics) {
        this.sessions = sessions;
        this.metrics = metrics;
    }

    @Override
    public int pollWriterCount() {
        return metrics.writers().countAndReset();
    }

    @Override
    public int pollLostStatementCount() {
        return (int) metrics.engineConnectionLosses.sumThenReset();
    }

    @Override
    public CompletionStage<Activity> activity() {
        // Each session answers on its event loop, so any command that starts later sees the current role.
        return sessions.collect(session -> Optional.of(session.workState()))
                .thenApply(states -> new Activity(
                        Collections.frequency(states, ManagedSession.WorkState.EXECUTING),
                        Collections.frequency(states, ManagedSession.WorkState.IN_TRANSACTION)));
    }
}
