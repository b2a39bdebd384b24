package io.shareddb.proxy.postgresql.session;

import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.proxy.postgresql.sql.Effect;
import io.shareddb.proxy.postgresql.sql.Effects;
import io.shareddb.proxy.postgresql.sql.Refusals;
import io.shareddb.proxy.stats.ProxyCounter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Decides whether the responses of one attempt may reveal a commit. The leader's engine normally answers only after the
 * quorum has the commit. Where it may not have waited, the guard holds the response until the log has confirmed all
 * commits. Event loop only.
 */
final class CommitGuard {
    /** The function in the engine that warns of an abandoned wait for the quorum. */
    static final String WAIT_ROUTINE = "SyncRepWaitForLSN";

    private static final Duration CONFIRM_TIMEOUT = Duration.ofMinutes(1);

    private final Session session;
    private final Backend backend;
    private final boolean startedAsynchronous;
    private boolean inBlock;
    private boolean mayCommit;
    private boolean readOutsideBlock;
    private boolean interrupted;
    private long confirmedBytes;
    private long waitNanos;

    CommitGuard(Session session, Backend backend) {
        this.session = session;
        this.backend = backend;
        this.startedAsynchronous = backend.commits() == Backend.Commits.ASYNCHRONOUS;
        this.inBlock = session.state().inTransaction();
    }

    /** Asks an idle primary whether its session waits for the quorum, and would warn of an abandoned wait. */
    static void checkSettings(Backend primary) {
        primary.query("SHOW synchronous_commit; SHOW client_min_messages", result -> {
            if (result.isEmpty() || Refusals.isAsynchronous(result.get().get(0).get(0))) {
                primary.commits(Backend.Commits.ASYNCHRONOUS);
            } else {
                boolean silent = result.get().get(1).get(0).equals("error");
                primary.commits(silent ? Backend.Commits.UNRELIABLE : Backend.Commits.RELIABLE);
            }
        });
    }

    /** Records a statement that is sent for execution. */
    void onExecute(Effects effects) {
        inBlock = (inBlock || effects.has(Effect.BEGINS)) && !effects.has(Effect.ENDS);
        boolean commits =
                effects.has(Effect.COMMITS) || (!inBlock && (effects.has(Effect.WRITES) || effects.has(Effect.CALLS)));
        mayCommit |= commits && backend.kind() != Backend.Kind.STANDBY;
        readOutsideBlock |= !inBlock && effects.has(Effect.READS) && backend.kind() != Backend.Kind.STANDBY;
        if (effects.has(Effect.EVADES_QUORUM)) {
            backend.commits(Backend.Commits.UNCHECKED);
        }
    }

    /** Records that a signal may have ended a commit's wait. */
    void onInterrupt() {
        interrupted = true;
    }

    boolean mayCommit() {
        return mayCommit;
    }

    /** Returns whether an apparent read would have committed any write in a function or a view. */
    boolean mayCommitUnseen() {
        return readOutsideBlock;
    }

    long waitNanos() {
        return waitNanos;
    }

    /**
     * Returns whether the next message may go to the client. Otherwise the session's pump waits for a confirmation,
     * which covers all input so far. If that fails, the guard closes the backend, so the outcome is unknown.
     */
    boolean admits(byte type) {
        boolean suspect = interrupted
                || (mayCommit && backend.commits() != Backend.Commits.RELIABLE)
                || (readOutsideBlock && startedAsynchronous);
        if (!suspect
                || backend.kind() != Backend.Kind.PRIMARY
                || !revealsOutcome(type)
                || backend.link().consumedBytes() < confirmedBytes) {
            return true;
        }
        long receivedBytes = backend.link().receivedBytes();
        long startNanos = System.nanoTime();
        CompletionStage<Boolean> confirmation = session.node()
                .engine()
                .server()
                .filter(server -> !backend.isStale(session.node().host().role()))
                .map(PostgresServer::confirmCommits)
                .orElseGet(() -> CompletableFuture.completedFuture(false));
        session.count(ProxyCounter.HELD_COMMITS);
        session.pump().await(confirmation, CONFIRM_TIMEOUT, confirmed -> {
            waitNanos += System.nanoTime() - startNanos;
            if (confirmed.orElse(false)) {
                confirmedBytes = receivedBytes;
            } else {
                backend.link().close();
            }
        });
        return false;
    }

    private static boolean revealsOutcome(byte type) {
        return type == BackendMessages.COMMAND_COMPLETE
                || type == BackendMessages.ERROR_RESPONSE
                || type == BackendMessages.READY_FOR_QUERY;
    }
}
