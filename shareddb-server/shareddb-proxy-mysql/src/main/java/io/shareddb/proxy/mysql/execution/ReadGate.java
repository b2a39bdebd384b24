package io.shareddb.proxy.mysql.execution;

import static io.shareddb.proxy.mysql.execution.StepResult.NEXT;
import static io.shareddb.proxy.mysql.execution.StepResult.RESTART;
import static io.shareddb.proxy.mysql.execution.StepResult.completed;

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
import io.shareddb.proxy.mysql.execution.StepResult.Pending;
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
 * Delays a read until it satisfies its consistency level. The gate obtains the read index from the leader, waits until
 * the local log and engine have reached it, and routes the read to the leader on a timeout. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The event loop outlives the session.
final class ReadGate {
    private static final Duration RETRY_DELAY = Duration.ofMillis(20);

    private final Session session;
    private final AppliedWatermark watermark;
    private final EventLoop loop;

    ReadGate(Session session, AppliedWatermark watermark) {
        this.session = session;
        this.watermark = watermark;
        this.loop = session.channel().eventLoop();
    }

    /**
     * Returns whether {@code execution} needs a read index first. This is true for strong reads. It is also true if the
     * read requires a higher sequence number than this leader has committed, because the leader may have been deposed
     * without noticing.
     *
     * @param isLeader whether this node believes that it is the leader
     * @param peer whether the session belongs to another node, which has already obtained any read index that it needs
     */
    boolean needsReadIndex(Execution execution, SessionState state, boolean isLeader, boolean peer) {
        if (!execution.request().readsRows() || execution.readIndexKnown() || state.inTransaction()) {
            return false;
        }
        return (!peer && consistency(execution, state) == Consistency.STRONG)
                || (isLeader && !session.cluster().leadsWith(requiredSeq(execution, state)));
    }

    /**
     * Returns the minimum sequence number that the read must see. For {@link Consistency#NODE}, the first call captures
     * the highest sequence number that this node has acknowledged.
     */
    private long requiredSeq(Execution execution, SessionState state) {
        return switch (consistency(execution, state)) {
            case EVENTUAL -> execution.minSeq();
            case SESSION, STRONG -> Math.max(state.position().minSeq(), execution.minSeq());
            case NODE -> {
                execution.requireAcknowledgedSeq(watermark.seenSeq());
                yield Math.max(state.position().minSeq(), execution.minSeq());
            }
        };
    }

    /** Returns an error if the local engine may be far behind and {@code execution} does not accept stale data. */
    Optional<ErrPacket> staleReadError(Execution execution, SessionState state) {
        boolean requiresFreshData =
                execution.request().readsRows() && consistency(execution, state) != Consistency.EVENTUAL;
        return requiresFreshData
                ? session.cluster().readRefusalDuration().map(ProxyErrors::staleRead)
                : Optional.empty();
    }

    private Consistency consistency(Execution execution, SessionState state) {
        return execution
                .request()
                .hint()
                .consistency()
                .or(state.position()::consistency)
                .orElse(session.config().consistency());
    }

    /** Obtains the read index from the local log. This node must be the leader. */
    StepResult requestLocalReadIndex(Execution execution) {
        Duration timeout = session.config().timeouts().ownWriteWait().plusMillis(1);
        return new Pending(withTimeout(session.cluster().history().readIndex(), timeout)
                .thenApply(seq -> {
                    execution.readIndexKnown(seq);
                    return RESTART;
                })
                .exceptionallyCompose(failure -> StepResult.delayedRestart(RETRY_DELAY, loop)));
    }

    /** Obtains the read index from the leader through {@code writer}. */
    StepResult requestRemoteReadIndex(Backend writer, Execution execution) {
        return new Pending(
                InternalQuery.askProxy(writer, "SHOW SHAREDDB BARRIER").thenCompose(response -> {
                    Optional<String> seq = response.value();
                    if (seq.isPresent()) {
                        execution.readIndexKnown(Long.parseLong(seq.get()));
                        return completed(RESTART);
                    }
                    writer.channel()
                            .close(); // The node is not the leader. The session handles this as a lost connection.
                    return StepResult.delayedRestart(RETRY_DELAY, loop);
                }));
    }

    /** Waits until {@code reader} has the transactions that the request must see, or reroutes it to the leader. */
    StepResult awaitWrites(Backend reader, Execution execution, SessionState state) {
        if (execution.request().readsRows()) {
            session.cluster().history().expedite(ReadDemand.READING);
        }
        Consistency consistency = consistency(execution, state);
        boolean eventual = consistency == Consistency.EVENTUAL;
        if (eventual && execution.minSeq() == 0) {
            return NEXT;
        }
        LocalEngine engine = session.engine()
                .lastKnown()
                .orElseThrow(() -> new IllegalStateException("a reader connection is open, but the engine is unknown"));
        SessionDialect dialect = engine.flavor().sessions();
        Duration waitTimeout = session.config().timeouts().ownWriteWait();
        String gtid = state.position().awaitedGtid();
        if (gtid != null && !eventual) {
            String sql = dialect.awaitAppliedQuery(engine.flavor().parseTransactionId(gtid), waitTimeout);
            return awaitEngine(reader, execution, sql, outcome -> {
                if (outcome == AppliedWatermark.Outcome.APPLIED) {
                    state.position().recordApplied(gtid);
                }
            });
        }
        long seq = requiredSeq(execution, state);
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
            return awaitLog(seq, waitTimeout, execution);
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

    private StepResult awaitLog(long seq, Duration waitTimeout, Execution execution) {
        beginWait();
        CompletableFuture<Void> logged =
                session.cluster().history().whenCommitted(seq).toCompletableFuture();
        return new Pending(withTimeout(logged, waitTimeout).handle((reached, failure) -> {
            if (failure instanceof TimeoutException) {
                logged.cancel(false);
                watermark.recordLogTimeout(seq);
                rerouteToLeader(execution);
            }
            return RESTART;
        }));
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
