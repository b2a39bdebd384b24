package io.shareddb.proxy.mysql.session;

import io.shareddb.engine.role.Clients.Work;
import io.shareddb.proxy.mysql.client.SessionHandle;
import io.shareddb.proxy.mysql.client.SessionRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Counts the running statements and open transactions on the local engine while this node is the leader. Thread-safe.
 */
public final class WorkCounter {
    private final SessionRegistry sessions;

    public WorkCounter(SessionRegistry sessions) {
        this.sessions = sessions;
    }

    /**
     * Polls each session on its event loop. Any command that starts after the poll is therefore guaranteed to see the
     * node's current role.
     */
    public CompletionStage<Work> count() {
        List<CompletableFuture<Work>> futures = new ArrayList<>();
        for (SessionHandle session : sessions.all()) {
            CompletableFuture<Work> future = new CompletableFuture<>();
            session.eventLoop().execute(() -> future.complete(of(session)));
            futures.add(future);
        }
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(
                        all -> futures.stream().map(CompletableFuture::join).reduce(new Work(0, 0), WorkCounter::sum));
    }

    private static Work of(SessionHandle session) {
        return switch (session.load()) {
            case NONE -> new Work(0, 0);
            case EXECUTING -> new Work(1, 0);
            case IN_TRANSACTION -> new Work(0, 1);
        };
    }

    private static Work sum(Work a, Work b) {
        return new Work(a.executing() + b.executing(), a.inTransaction() + b.inTransaction());
    }
}
