package io.shareddb.proxy.postgresql.session;

import static java.util.Objects.requireNonNull;

import io.shareddb.engine.postgresql.wire.ErrorResponse;
import io.shareddb.engine.postgresql.wire.TransactionStatus;
import io.shareddb.proxy.postgresql.link.FatalException;
import io.shareddb.proxy.postgresql.link.ProxyErrors;
import io.shareddb.proxy.postgresql.node.ProxyNode;
import io.shareddb.proxy.postgresql.sql.Effect;
import io.shareddb.proxy.postgresql.sql.Effects;
import io.shareddb.proxy.postgresql.sql.SqlStatement;
import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.proxy.stats.SessionActivity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Takes one batch to its {@code ReadyForQuery}, in one or more attempts. Event loop only. */
final class Execution {
    private static final String REPORT_ORIGIN = "shareddb.report_origin";

    private final Session session;
    private final SessionState state;
    private final Batch batch;
    private final Dispatch dispatch;
    private final StatementRecorder recorder;
    private final boolean wasPinned;
    private Phase phase = Phase.WAITING;
    private @Nullable Attempt attempt;
    private boolean canceled;

    enum Phase {
        WAITING,
        RELAYING,
        /** The backend has answered. The proxy takes a snapshot of the session, or applies flow control. */
        FINISHING,
        /** The proxy has reported an error of its own, and drops the remaining requests. */
        SKIPPING,
        DONE
    }

    Execution(Session session, Batch batch) {
        this.session = session;
        this.state = session.state();
        this.batch = batch;
        this.dispatch = new Dispatch(session, batch);
        this.recorder = new StatementRecorder(session);
        this.wasPinned = state.isPinned() && !state.inTransaction();
    }

    Phase phase() {
        return phase;
    }

    Dispatch dispatch() {
        return dispatch;
    }

    StatementRecorder recorder() {
        return recorder;
    }

    /** Returns the attempt whose backend is executing the batch, or null. */
    @Nullable
    Attempt running() {
        return phase == Phase.RELAYING ? attempt : null;
    }

    /** Returns the statement that is running, or else the last one that was gathered. */
    @Nullable
    SqlStatement statement() {
        SqlStatement running = attempt == null || phase != Phase.RELAYING ? null : attempt.running();
        List<SqlStatement> all = batch.statements();
        return running != null || all.isEmpty() ? running : all.get(all.size() - 1);
    }

    /** Returns whether the client awaits the outcome of a possible commit. */
    boolean mayHaveCommitted() {
        return (phase == Phase.RELAYING || phase == Phase.FINISHING)
                && requireNonNull(attempt).guard().mayCommit();
    }

    SessionActivity.Phase activity() {
        return switch (phase) {
            case WAITING -> SessionActivity.Phase.WAITING_FOR_NODE;
            case RELAYING, FINISHING ->
                session.pump().isWaiting() ? SessionActivity.Phase.WAITING_FOR_LOG : SessionActivity.Phase.EXECUTING;
            case SKIPPING, DONE -> SessionActivity.Phase.IDLE;
        };
    }

    /** Prevents further attempts. The caller cancels the one that is running. */
    void cancel() {
        canceled = true;
        if (phase == Phase.WAITING) {
            dispatch.stop();
        }
    }

    /** Takes one step, and returns whether another one is possible without a new event. */
    boolean advance() {
        switch (phase) {
            case WAITING -> dispatchBatch();
            case RELAYING -> {
                return relay(requireNonNull(attempt));
            }
            case FINISHING -> finish(requireNonNull(attempt));
            case SKIPPING -> {
                if (!batch.skipRest()) {
                    return false;
                }
                sendReadyAfterOwnError(state.inTransaction() && !batch.endsBlock(), 0);
            }
            case DONE -> {}
        }
        return true;
    }

    private void dispatchBatch() {
        ErrorResponse failure = dispatch.failure();
        if (state.isRollbackUnreported() && !startsWithRollback()) {
            session.count(ProxyCounter.ROLLBACKS);
            failure = ProxyErrors.ROLLED_BACK;
        } else if (canceled && !state.inTransaction()) {
            failure = ProxyErrors.CANCELED;
        }
        if (failure != null) {
            failUnsent(failure);
            return;
        }
        if (session.isAbortedWithoutBackend() && batch.executes() && !batch.has(Effect.ENDS)) {
            dispatch.stop();
            fail(ProxyErrors.ABORTED); // The answer is certain, so the batch need not wait for a leader.
            return;
        }
        Backend backend = dispatch.advance();
        if (backend != null) {
            dispatch.stop();
            recorder.onAttempt(backend);
            attempt = new Attempt(session, batch, backend, dispatch.catalog(), recorder);
            phase = Phase.RELAYING;
        }
    }

    private boolean startsWithRollback() {
        List<SqlStatement> all = batch.statements();
        return !all.isEmpty() && all.get(0).has(Effect.ENDS) && !all.get(0).has(Effect.COMMITS);
    }

    private void failUnsent(ErrorResponse error) {
        dispatch.stop();
        if (error.isFatal()) {
            throw new FatalException(error);
        }
        if (state.inTransaction()) {
            session.detach(); // An error aborts the transaction.
        }
        fail(error);
    }

    private void fail(ErrorResponse error) {
        recorder.onFailed(statement());
        error.write(session.client().output());
        batch.onFailed(error);
        phase = Phase.SKIPPING;
    }

    private boolean relay(Attempt current) {
        switch (current.advance()) {
            case RUNNING -> {
                return false;
            }
            case ANSWERED -> onAnswered(current);
            case LOST -> onLost(current);
        }
        return true;
    }

    private void onAnswered(Attempt current) {
        phase = Phase.FINISHING;
        Backend backend = current.backend();
        if (backend.kind() == Backend.Kind.PRIMARY && current.guard().mayCommit()) {
            onCommit(current.guard());
        }
        if (backend.status() == TransactionStatus.IDLE && !session.isPeer() && state.needsSnapshot()) {
            backend.query(
                    state.snapshotQuery(), rows -> rows.map(StateSnapshot::of).ifPresent(state::onSnapshot));
        }
    }

    private void onCommit(CommitGuard guard) {
        ProxyNode node = session.node();
        if (state.transactionEffects().has(Effect.CHANGES_CATALOG)) {
            node.catalogs().invalidate();
            node.progress().recordCatalogChange(node.host().history().committedSeq());
        }
        if (state.transactionEffects().has(Effect.WRITES)
                || state.transactionEffects().has(Effect.CALLS)) {
            session.countWriter();
            node.metrics().recordGateWait(guard.waitNanos());
            long delayNanos = node.host().reserveDelayNanos();
            if (delayNanos > 0) {
                session.count(ProxyCounter.THROTTLED_COMMITS);
                session.pump().pause(Duration.ofNanos(delayNanos));
            }
        }
    }

    private void finish(Attempt current) {
        Backend backend = current.backend();
        boolean onStandby = backend.kind() == Backend.Kind.STANDBY;
        boolean pinned = state.isPinned() && backend.status() == TransactionStatus.IDLE && !session.isPeer();
        if (pinned && !wasPinned) {
            session.node().metrics().recordPin(state.pins().iterator().next().label());
        }
        current.finish();
        session.reportProgress(backend, current.effects().within(Effects.INHERITED));
        if (reportsOrigin()) {
            long seq = onStandby
                    ? Math.max(
                            session.node().progress().appliedSeq(),
                            session.node().host().history().appliedSeq())
                    : session.seenSeq();
            session.sendParameter("shareddb.served_by", onStandby ? "follower" : "leader");
            session.sendParameter("shareddb.seq", Long.toString(seq));
        }
        if (current.hasOwnError()) {
            sendReadyAfterOwnError(
                    backend.status() != TransactionStatus.IDLE, current.guard().waitNanos());
        } else {
            sendReady(backend.status(), current.guard().waitNanos());
        }
        if (!backend.link().isOpen() && state.inTransaction()) {
            state.onTransactionLost();
        }
    }

    private boolean reportsOrigin() {
        return switch (session.principal().origin()) {
            case API, READ_ONLY_API -> true;
            case CLIENT -> session.setting(REPORT_ORIGIN).equals("on");
            case PEER -> false;
        };
    }

    /**
     * Ends every batch that the proxy itself has failed. A script or a pipeline continues after the error. Its next
     * statements must not commit one by one, and its next {@code Bind} must not run an earlier unnamed statement.
     */
    private void sendReadyAfterOwnError(boolean inBlock, long commitWaitNanos) {
        if (batch.replacesUnnamed()) {
            state.setPrepared("", null);
            Optional.ofNullable(session.backend()).ifPresent(Backend::retireUnnamed);
        }
        sendReady(inBlock || batch.mayOpenBlock() ? TransactionStatus.FAILED : TransactionStatus.IDLE, commitWaitNanos);
    }

    private void sendReady(TransactionStatus status, long commitWaitNanos) {
        status.write(session.client().output());
        // Drivers ignore the errors of their own cleanup, and would take the answer to COMMIT for a success.
        if (status != TransactionStatus.FAILED || (batch.executes() && !batch.has(Effect.RELEASES_STATE))) {
            state.onRollbackReported();
        }
        state.onReady(status);
        recorder.onBatchEnded(commitWaitNanos);
        batch.release();
        phase = Phase.DONE;
    }

    private void onLost(Attempt lost) {
        ErrorResponse farewell = lost.farewell();
        boolean executed = !ProxyErrors.NOT_LEADER.equals(farewell);
        // A backend that ends without a word may have crashed because of this batch.
        boolean suspect = farewell == null
                && !lost.guard().wasInterrupted()
                && lost.effects().has(Effect.READS);
        if (suspect) {
            recordCrash(lost);
        }
        lost.guard().onAbandoned();
        lost.finish();
        session.detach();
        if (farewell != null && session.isEndedBy(lost.backend(), farewell)) {
            throw new FatalException(farewell);
        }
        if (executed && (lost.guard().mayCommit() || lost.guard().mayCommitUnseen())) {
            session.count(ProxyCounter.UNKNOWN_OUTCOMES);
            throw new FatalException(ProxyErrors.OUTCOME_UNKNOWN);
        }
        if (!suspect && lost.isUndoable() && batch.isRepeatable() && !session.isPeer()) {
            state.onAttemptUndone();
            batch.rewind();
            session.count(ProxyCounter.RETRIED_STATEMENTS);
            dispatch.retry();
            phase = Phase.WAITING;
            return;
        }
        if (session.isPeer() && !suspect) {
            throw new FatalException(ProxyErrors.SHUTDOWN);
        }
        if (lost.isWithinMessage() || session.isPeer()) {
            session.client().close();
        }
        session.count(ProxyCounter.ROLLBACKS);
        fail(ProxyErrors.ROLLED_BACK);
    }

    private void recordCrash(Attempt lost) {
        SqlStatement running = lost.running();
        ProxyNode node = session.node();
        if (running != null
                && lost.backend().kind() != Backend.Kind.PEER
                && !lost.backend().link().isClosed()) {
            node.metrics().engineConnectionLosses.increment();
            node.poisonQueries().recordCrash(running.text().hashCode());
        }
    }
}
