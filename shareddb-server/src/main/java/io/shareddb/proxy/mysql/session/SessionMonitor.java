package io.shareddb.proxy.mysql.session;

import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.state.SessionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Shows what the sessions of one proxy do, and ends them, for those who manage it. Thread-safe, does not block. */
public final class SessionMonitor {
    private final SessionRegistry sessions;

    public SessionMonitor(SessionRegistry sessions) {
        this.sessions = sessions;
    }

    /** All that have logged in, those of other nodes' proxies included. */
    public CompletionStage<List<SessionActivity>> all() {
        List<CompletableFuture<Optional<SessionActivity>>> answers = new ArrayList<>();
        for (ProxySession session : sessions.all()) {
            answers.add(CompletableFuture.supplyAsync(
                    () -> activity(session), session.channel().eventLoop()));
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(all -> answers.stream()
                        .flatMap(answer -> answer.join().stream())
                        .toList());
    }

    /** Empty before the login and after the end. On the event loop of {@code session}. */
    private static Optional<SessionActivity> activity(ProxySession session) {
        Request request = session.current();
        SessionState state = session.state();
        Backend working = session.executing().orElse(session.links().at(ConnectionRole.WRITER));
        String database = state.journal().database();
        long transactionMillis = state.inTransaction()
                ? Duration.ofNanos(System.nanoTime() - state.transactionNanos()).toMillis()
                : -1;
        return session.login()
                .filter(login -> !session.isClosed())
                .map(login -> new SessionActivity(
                        session.id(),
                        session.isPeer(),
                        login.holder().account().user(),
                        session.clientAddress(),
                        login.program(),
                        database.isEmpty() ? null : database,
                        phase(request, session.inFlight()),
                        session.millisInState(),
                        (request == null ? session.lastStatement() : ShownStatement.of(request)).summary(),
                        List.copyOf(state.ties()),
                        transactionMillis,
                        working == null ? 0 : working.threadId(),
                        working != null && working.route().local()));
    }

    private static SessionActivity.Phase phase(@Nullable Request request, @Nullable InFlightCommand executing) {
        if (request == null) {
            return SessionActivity.Phase.IDLE;
        }
        if (executing == null) {
            return SessionActivity.Phase.WAITING_FOR_NODE;
        }
        return executing.isHeld() ? SessionActivity.Phase.WAITING_FOR_LOG : SessionActivity.Phase.EXECUTING;
    }

    /** Whether some statement has been running for longer than {@code limit}. Cheap. */
    public boolean hasStatementOver(Duration limit) {
        return sessions.all().stream().anyMatch(session -> session.executesFor(limit.toNanos()));
    }

    /**
     * Tells such statements what this node's engine says of them.
     *
     * @param engine by its number of the connection; null for connections that it does not have
     */
    public void observe(Duration limit, LongFunction<@Nullable Observation> engine) {
        sessions.all().stream()
                .filter(session -> session.executesFor(limit.toNanos()))
                .forEach(session -> session.channel().eventLoop().execute(() -> session.observe(engine)));
    }

    /** Whose session that is; empty if this proxy has none with this id. */
    public CompletionStage<Optional<Accounts.Account>> owner(long id) {
        return sessions.find(id)
                .filter(session -> !session.isPeer())
                .map(session -> CompletableFuture.supplyAsync(
                        session::account, session.channel().eventLoop()))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
    }

    /**
     * Ends a session or its statement; one that is gone has ended.
     *
     * @return what stands against it
     */
    public CompletionStage<Optional<ErrPacket>> end(long id, boolean queryOnly) {
        return sessions.find(id)
                .map(session -> KillHandler.on(session, () -> KillHandler.end(session, queryOnly)))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
    }
}
