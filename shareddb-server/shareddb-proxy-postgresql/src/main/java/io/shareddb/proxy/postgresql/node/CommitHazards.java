package io.shareddb.proxy.postgresql.node;

import io.shareddb.engine.postgresql.server.PostgresServer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Tracks whether the leader's engine may show a commit that lacks its quorum. A hazard is a period in which such a
 * commit can appear. The engine is safe again when a confirmation succeeds that began after all hazards. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // After a failed confirmation, the next session starts another one.
public final class CommitHazards {
    private final LocalEngine engine;
    private volatile boolean safe = true; // Written under this.
    private long opened; // Guarded by this, like closed.
    private long closed;

    CommitHazards(LocalEngine engine) {
        this.engine = engine;
    }

    /** Returns whether a quorum has every commit that sessions have seen so far. */
    public boolean isSafe() {
        return safe;
    }

    /** Opens a hazard that lasts until {@code end} completes. */
    public synchronized void openUntil(CompletionStage<?> end) {
        opened++;
        safe = false;
        end.whenComplete((result, failure) -> close());
    }

    private synchronized void close() {
        if (++closed == opened) {
            confirm();
        }
    }

    /** See {@link PostgresServer#confirmCommits}. */
    public synchronized CompletionStage<Boolean> confirm() {
        long covered = closed;
        return engine.server()
                .map(PostgresServer::confirmCommits)
                .orElseGet(() -> CompletableFuture.completedFuture(false))
                .thenApply(confirmed -> confirmed && onConfirmed(covered));
    }

    private synchronized boolean onConfirmed(long covered) {
        safe |= covered == opened;
        return true;
    }
}
