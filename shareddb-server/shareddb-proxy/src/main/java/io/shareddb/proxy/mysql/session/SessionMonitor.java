package io.shareddb.proxy.mysql.session;

import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.client.Observation;
import io.shareddb.proxy.mysql.client.SessionActivity;
import io.shareddb.proxy.mysql.client.SessionHandle;
import io.shareddb.proxy.mysql.client.SessionRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Lets administrators inspect and kill the sessions of one proxy. Thread-safe and non-blocking. */
public final class SessionMonitor {
    private final SessionRegistry sessions;

    public SessionMonitor(SessionRegistry sessions) {
        this.sessions = sessions;
    }

    /** Returns the activity of all authenticated sessions, including peer sessions. */
    public CompletionStage<List<SessionActivity>> all() {
        List<CompletableFuture<Optional<SessionActivity>>> futures = new ArrayList<>();
        for (SessionHandle session : sessions.all()) {
            futures.add(CompletableFuture.supplyAsync(session::activity, session.eventLoop()));
        }
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(all -> futures.stream()
                        .flatMap(future -> future.join().stream())
                        .toList());
    }

    /** Returns whether any statement has been running for longer than {@code limit}. This check is cheap. */
    public boolean hasStatementLongerThan(Duration limit) {
        return sessions.all().stream().anyMatch(session -> session.isExecutingLongerThan(limit.toNanos()));
    }

    /**
     * Passes the local engine's observations to the statements that have been running for longer than {@code limit}.
     *
     * @param engine returns the observation for an engine connection id, or null for an unknown connection
     */
    public void observe(Duration limit, LongFunction<@Nullable Observation> engine) {
        sessions.all().stream()
                .filter(session -> session.isExecutingLongerThan(limit.toNanos()))
                .forEach(session -> session.eventLoop().execute(() -> session.observe(engine)));
    }

    /** Returns the account of a client session, or empty if this proxy has no client session with that id. */
    public CompletionStage<Optional<Accounts.Account>> owner(long id) {
        return sessions.find(id)
                .filter(session -> !session.isPeer())
                .map(session -> CompletableFuture.supplyAsync(session::account, session.eventLoop()))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
    }

    /**
     * Kills a session or its current statement. Succeeds if the session no longer exists.
     *
     * @return the error, or empty on success
     */
    public CompletionStage<Optional<ErrPacket>> kill(long id, boolean queryOnly) {
        return sessions.find(id)
                .map(session -> session.onLoop(() -> session.kill(queryOnly)))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
    }
}
