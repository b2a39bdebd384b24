package io.shareddb.proxy.endpoint;

import io.shareddb.proxy.SessionMonitor;
import io.shareddb.proxy.stats.Observation;
import io.shareddb.proxy.stats.SessionActivity;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The part of a {@link SessionMonitor} that needs no accounts and no SQL. Thread-safe and non-blocking. */
public abstract class AbstractSessionMonitor implements SessionMonitor {
    private final SessionTable<?> sessions;

    protected AbstractSessionMonitor(SessionTable<?> sessions) {
        this.sessions = sessions;
    }

    @Override
    public CompletionStage<List<SessionActivity>> all() {
        return sessions.collect(ManagedSession::activity);
    }

    @Override
    public boolean hasStatementLongerThan(Duration limit) {
        return sessions.all().stream().anyMatch(session -> session.isExecutingLongerThan(limit.toNanos()));
    }

    @Override
    public void observe(Duration limit, LongFunction<@Nullable Observation> engine) {
        sessions.all().stream()
                .filter(session -> session.isExecutingLongerThan(limit.toNanos()))
                .forEach(session -> session.eventLoop().execute(() -> session.observe(engine)));
    }
}
