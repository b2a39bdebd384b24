package io.shareddb.proxy.mysql.execution;

import static io.shareddb.proxy.mysql.execution.StepResult.NEXT;
import static io.shareddb.proxy.mysql.execution.StepResult.RESTART;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.shareddb.engine.mysql.flavor.SessionDialect;
import io.shareddb.log.ReadDemand;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.CommittedHistory;
import io.shareddb.proxy.config.Consistency;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.AppliedWatermark;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.cluster.LocalEngine;
import io.shareddb.proxy.mysql.state.ReadPosition;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import io.shareddb.proxy.stats.ProxyCounter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Delays a read on a follower until the local log and engine satisfy its consistency level, and routes the read to the
 * leader on a timeout. For a current read, {@link CurrentReads} has found the required commit. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The event loop outlives the session.
final class ReadGate {
    private final Session session;
    private final AppliedWatermark watermark;
    private final EventLoop loop;

    ReadGate(Session session, AppliedWatermark watermark) {
        this.session = session;
        this.watermark = watermark;
        this.loop = session.channel().eventLoop();
    }

    /**
     * Returns the minimum sequence number that the read must see. For {@link Consistency#NODE}, the first call captures
     * the highest sequence number that this node has acknowledged.
     */
    long requiredSeq(Execution execution) {
        ReadPosition position = session.state().position();
        if (execution.bound().hasSeq()) { // This covers the session's own writes and reads, as far as they matter.
            return Math.max(execution.bound().seq(), Math.max(position.tokenSeq(), execution.minSeq()));
        }
        return switch (consistency(execution)) {
            case EVENTUAL -> execution.minSeq();
            case SESSION, STRONG -> Math.max(position.minSeq(), execution.minSeq());
            case NODE -> {
                execution.requireAcknowledgedSeq(watermark.seenSeq());
                yield Math.max(position.minSeq(), execution.minSeq());
            }
        };
    }

    /** Returns an error if the local engine may be far behind and {@code execution} does not accept stale data. */
    Optional<ErrPacket> staleReadError(Execution execution) {
        boolean requiresFreshData = execution.request().readsRows() && consistency(execution) != Consistency.EVENTUAL;
        return requiresFreshData
                ? session.cluster().readRefusalDuration().map(ProxyErrors::staleRead)
                : Optional.empty();
    }

    Consistency consistency(Execution execution) {
        return execution.bound().isWaived()
                ? Consistency.NODE
                : chosenConsistency(execution).orElse(session.config().consistency());
    }

    /** Returns the level of the statement or of its session, or empty if the node's default applies. */
    Optional<Consistency> chosenConsistency(Execution execution) {
        Optional<Consistency> hinted = execution.request().hint().consistency();
        return hinted.isPresent() ? hinted : session.state().position().consistency();
    }

    /** Waits until {@code reader} has the transactions that the request must see, or reroutes it to the leader. */
    StepResult awaitWrites(Backend reader, Execution execution, SessionState state) {
        if (execution.request().readsRows()) {
            session.historyForReads().expedite(ReadDemand.READING);
        }
        boolean eventual = consistency(execution) == Consistency.EVENTUAL;
        if (eventual && execution.minSeq() == 0) {
            return NEXT;
        }
        LocalEngine engine = session.engine()
                .lastKnown()
                .orElseThrow(() -> new IllegalStateException("a reader connection is open, but the engine is unknown"));
        SessionDialect dialect = engine.flavor().sessions();
        Duration waitTimeout = session.config().timeouts().ownWriteWait();
        String gtid = state.position().awaitedGtid();
        if (gtid != null && !eventual && !execution.bound().hasSeq()) {
            String sql = dialect.awaitAppliedQuery(engine.flavor().parseTransactionId(gtid), waitTimeout);
            return awaitEngine(reader, execution, sql, outcome -> {
                if (outcome == AppliedWatermark.Outcome.APPLIED) {
                    state.position().recordApplied(gtid);
                }
            });
        }
        long seq = requiredSeq(execution);
        if (seq <= state.position().appliedSeq() || watermark.isApplied(seq)) {
            return NEXT;
        }
        if (watermark.isFarBehind()) {
            execution.requireLeader();
            return RESTART;
        }
        Optional<CompletionStage<AppliedWatermark.Outcome>> sharedWait = watermark.join(seq);
        if (sharedWait.isPresent()) {
            return joinWait(sharedWait.get(), execution);
        }
        CommittedHistory history = session.cluster().history();
        long committedSeq = history.committedSeq();
        if (committedSeq < seq) {
            return StepResult.restartAfter(awaitLog(seq, execution));
        }
        AppliedWatermark.Wait wait = watermark.begin(committedSeq);
        return awaitEngine(reader, execution, dialect.awaitAppliedQuery(history.position(), waitTimeout), outcome -> {
            if (outcome == AppliedWatermark.Outcome.APPLIED) {
                state.position().appliedSeq(committedSeq);
            }
            wait.complete(outcome);
        });
    }

    /** Joins the wait of another session for the same sequence number. */
    private StepResult joinWait(CompletionStage<AppliedWatermark.Outcome> sharedWait, Execution execution) {
        beginWait();
        return StepResult.restartAfter(sharedWait.thenAcceptAsync(
                outcome -> {
                    if (outcome == AppliedWatermark.Outcome.TIMED_OUT) {
                        rerouteToLeader(execution);
                    }
                },
                loop));
    }

    private StepResult awaitEngine(
            Backend reader, Execution execution, String sql, Consumer<AppliedWatermark.Outcome> onOutcome) {
        beginWait();
        return StepResult.restartAfter(InternalQuery.run(reader, sql).thenAccept(response -> {
            boolean applied = response.value().equals(Optional.of("0"));
            onOutcome.accept(
                    applied
                            ? AppliedWatermark.Outcome.APPLIED
                            : response.error().isPresent()
                                    ? AppliedWatermark.Outcome.UNKNOWN
                                    : AppliedWatermark.Outcome.TIMED_OUT);
            if (!applied) {
                rerouteToLeader(execution);
            }
        }));
    }

    /** Completes with true when this node's log has transaction {@code seq}, or else reroutes the request. */
    CompletionStage<Boolean> awaitLog(long seq, Execution execution) {
        CommittedHistory history = session.cluster().history();
        if (history.committedSeq() >= seq) {
            return CompletableFuture.completedFuture(true);
        }
        // The leader has no other node to which it could send the request, and would ask again at once.
        if (watermark.isFarBehind() && !session.cluster().role().writable()) {
            execution.requireLeader();
            return CompletableFuture.completedFuture(false);
        }
        return awaitCommit(history.whenCommitted(seq), execution).thenApply(reached -> {
            if (!reached) {
                watermark.recordLogTimeout(seq);
            }
            return reached;
        });
    }

    /** Completes when this node knows that entry {@code index} is committed, or has rerouted the request. */
    CompletionStage<?> awaitEntry(long index, Execution execution) {
        return awaitCommit(session.cluster().history().whenEntryCommitted(index), execution);
    }

    private CompletionStage<Boolean> awaitCommit(CompletionStage<Void> committed, Execution execution) {
        beginWait();
        return withTimeout(committed, session.config().timeouts().ownWriteWait())
                .handle((reached, failure) -> {
                    if (failure != null) {
                        committed.toCompletableFuture().cancel(false);
                        rerouteToLeader(execution);
                    }
                    return failure == null;
                });
    }

    /** Moves the result of {@code wait} to the event loop, or fails there with a {@link TimeoutException}. */
    private <T> CompletionStage<T> withTimeout(CompletionStage<T> wait, Duration timeout) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Future<?> timer = loop.schedule(
                () -> result.completeExceptionally(new TimeoutException()), timeout.toMillis(), TimeUnit.MILLISECONDS);
        wait.whenCompleteAsync(
                (value, failure) -> {
                    timer.cancel(false);
                    if (failure == null) {
                        result.complete(value);
                    } else {
                        result.completeExceptionally(failure);
                    }
                },
                loop);
        return result;
    }

    private void beginWait() {
        session.metrics().increment(ProxyCounter.READ_WAITS);
        session.cluster().history().expedite(ReadDemand.WAITING);
    }

    private void rerouteToLeader(Execution execution) {
        session.metrics().increment(ProxyCounter.READ_WAIT_TIMEOUTS);
        execution.requireLeader();
    }
}
