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

/** Shows what the sessions of one proxy do, and ends them, for those who manage it. Thread-safe, does not block. */
public final class SessionMonitor {
    private final SessionRegistry sessions;

    public SessionMonitor(SessionRegistry sessions) {
        this.sessions = sessions;
    }

    /** All that have logged in, those of other nodes' proxies included. */
    public CompletionStage<List<SessionActivity>> all() {
        List<CompletableFuture<Optional<SessionActivity>>> answers = new ArrayList<>();
        for (SessionHandle session : sessions.all()) {
            answers.add(CompletableFuture.supplyAsync(session::activity, session.eventLoop()));
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(all -> answers.stream()
                        .flatMap(answer -> answer.join().stream())
                        .toList());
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
                .forEach(session -> session.eventLoop().execute(() -> session.observe(engine)));
    }

    /** Whose session that is; empty if this proxy has none with this id. */
    public CompletionStage<Optional<Accounts.Account>> owner(long id) {
        return sessions.find(id)
                .filter(session -> !session.isPeer())
                .map(session -> CompletableFuture.supplyAsync(session::account, session.eventLoop()))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
    }

    /**
     * Ends a session or its statement; one that is gone has ended.
     *
     * @return what stands against it
     */
    public CompletionStage<Optional<ErrPacket>> end(long id, boolean queryOnly) {
        return sessions.find(id)
                .map(session -> session.onLoop(() -> session.kill(queryOnly)))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
    }
}
