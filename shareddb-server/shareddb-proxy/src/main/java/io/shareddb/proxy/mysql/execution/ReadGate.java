package io.shareddb.proxy.mysql.execution;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.shareddb.engine.mysql.flavor.SessionDialect;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.CommittedHistory;
import io.shareddb.proxy.config.Consistency;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.AppliedWatermark;
import io.shareddb.proxy.mysql.client.ProxyContext;
import io.shareddb.proxy.mysql.cluster.LocalEngine;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import io.shareddb.proxy.stats.ProxyCounter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Delays a read until it satisfies its consistency level. The gate obtains the read index from the leader, waits until
 * the local log and engine have reached it, and routes the read to the leader on a timeout. Runs one step at a time.
 * Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The event loop outlives the session.
final class ReadGate {
    private static final long RETRY_MILLIS = 20;

    private final ProxyContext context;
    private final EventLoop loop;
    private final Runnable onStepDone;

    /**
     * Creates a gate for one session.
     *
     * @param onStepDone called after each asynchronous step has completed
     */
    ReadGate(ProxyContext context, EventLoop loop, Runnable onStepDone) {
        this.context = context;
        this.loop = loop;
        this.onStepDone = onStepDone;
    }

    /**
     * Returns whether {@code request} needs a read index first. This is true for strong reads. It is also true if the
     * read requires a higher sequence number than this leader has committed, because the leader may have been deposed
     * without noticing.
     *
     * @param isLeader whether this node believes that it is the leader
     * @param peer whether the session belongs to another node, which has already obtained any read index that it needs
     */
    boolean needsReadIndex(Request request, SessionState state, boolean isLeader, boolean peer) {
        if (!request.readsRows() || request.readIndexKnown() || state.inTransaction()) {
            return false;
        }
        return (!peer && consistency(request, state) == Consistency.STRONG)
                || (isLeader
                        && requiredSeq(request, state)
                                > context.cluster().history().committedSeq());
    }

    /**
     * Returns the minimum sequence number that the read must see. For the node level, the first call fixes the node's
     * acknowledged sequence number.
     */
    private long requiredSeq(Request request, SessionState state) {
        return switch (consistency(request, state)) {
            case EVENTUAL -> request.minSeq();
            case SESSION, STRONG -> Math.max(state.position().minSeq(), request.minSeq());
            case NODE -> {
                request.requireAcknowledgedSeq(context.watermark().seenSeq());
                yield Math.max(state.position().minSeq(), request.minSeq());
            }
        };
    }

    /** Returns an error if the local engine may be far behind and {@code request} does not accept stale data. */
    Optional<ErrPacket> staleReadError(Request request, SessionState state) {
        boolean requiresFreshData = request.readsRows() && consistency(request, state) != Consistency.EVENTUAL;
        return requiresFreshData
                ? context.cluster().readRefusalDuration().map(ProxyErrors::staleRead)
                : Optional.empty();
    }

    private Consistency consistency(Request request, SessionState state) {
        return request.hint()
                .consistency()
                .or(state.position()::consistency)
                .orElse(context.config().consistency());
    }

    /** Obtains the read index from the local log. This node must be the leader. */
    void requestLocalReadIndex(Request request) {
        AtomicBoolean completed = new AtomicBoolean();
        Future<?> waitTimeout = loop.schedule(
                () -> {
                    if (completed.compareAndSet(false, true)) {
                        onStepDone.run(); // Retries until the command reaches its deadline.
                    }
                },
                context.config().timeouts().ownWriteWait().toMillis() + 1,
                TimeUnit.MILLISECONDS);
        context.cluster()
                .history()
                .readIndex()
                .whenComplete((seq, failure) -> loop.execute(() -> {
                    if (completed.compareAndSet(false, true)) {
                        waitTimeout.cancel(false);
                        if (failure == null) {
                            request.readIndexKnown(seq);
                            onStepDone.run();
                        } else {
                            loop.schedule(onStepDone, RETRY_MILLIS, TimeUnit.MILLISECONDS);
                        }
                    }
                }));
    }

    /** Obtains the read index from the leader through {@code writer}. */
    void requestRemoteReadIndex(Backend writer, Request request) {
        InternalQuery.run(writer, "SHOW SHAREDDB BARRIER").thenAccept(response -> {
            Optional<String> seq = response.value();
            if (seq.isPresent()) {
                request.readIndexKnown(Long.parseLong(seq.get()));
                onStepDone.run();
            } else {
                writer.channel().close(); // The node is not the leader. The session handles this as a lost connection.
                loop.schedule(onStepDone, RETRY_MILLIS, TimeUnit.MILLISECONDS);
            }
        });
    }

    /**
     * Starts the next wait on {@code reader}. Returns false if no wait is needed and statements that depend on data may
     * run.
     */
    boolean startNextStep(Backend reader, Request request, SessionState state) {
        Consistency consistency = consistency(request, state);
        boolean eventual = consistency == Consistency.EVENTUAL;
        if (eventual && request.minSeq() == 0) {
            return false;
        }
        LocalEngine engine = context.engine()
                .lastKnown()
                .orElseThrow(() -> new IllegalStateException("a connection to an engine that never was"));
        SessionDialect dialect = engine.flavor().sessions();
        Duration waitTimeout = context.config().timeouts().ownWriteWait();
        String gtid = state.position().awaitedGtid();
        if (gtid != null && !eventual) {
            String sql = dialect.awaitAppliedQuery(engine.flavor().parseTransactionId(gtid), waitTimeout);
            awaitEngine(reader, request, sql, outcome -> {
                if (outcome == AppliedWatermark.Outcome.APPLIED) {
                    state.position().recordApplied(gtid);
                }
            });
            return true;
        }
        long seq = requiredSeq(request, state);
        AppliedWatermark progress = context.watermark();
        if (seq <= state.position().appliedSeq() || progress.isApplied(seq)) {
            return false;
        }
        if (progress.isFarBehind()) {
            request.requiresLeader(true);
            onStepDone.run();
            return true;
        }
        Optional<CompletionStage<AppliedWatermark.Outcome>> sharedWait = progress.join(seq);
        if (sharedWait.isPresent()) {
            joinWait(sharedWait.get(), request);
            return true;
        }
        CommittedHistory history = context.cluster().history();
        long committedSeq = history.committedSeq();
        if (committedSeq < seq) {
            awaitLog(seq, waitTimeout, request);
            return true;
        }
        AppliedWatermark.Wait wait = progress.begin(committedSeq);
        awaitEngine(reader, request, dialect.awaitAppliedQuery(history.position(), waitTimeout), outcome -> {
            if (outcome == AppliedWatermark.Outcome.APPLIED) {
                state.position().appliedSeq(committedSeq);
            }
            wait.complete(outcome);
        });
        return true;
    }

    /** Joins the wait of another session for the same sequence number. */
    private void joinWait(CompletionStage<AppliedWatermark.Outcome> sharedWait, Request request) {
        context.metrics().increment(ProxyCounter.READ_WAITS);
        sharedWait.thenAccept(outcome -> loop.execute(() -> {
            if (outcome == AppliedWatermark.Outcome.TIMED_OUT) {
                rerouteToLeader(request);
            }
            onStepDone.run();
        }));
    }

    private void awaitEngine(
            Backend reader, Request request, String sql, Consumer<AppliedWatermark.Outcome> onOutcome) {
        context.metrics().increment(ProxyCounter.READ_WAITS);
        InternalQuery.run(reader, sql).thenAccept(response -> {
            boolean applied = response.value().equals(Optional.of("0"));
            onOutcome.accept(
                    applied
                            ? AppliedWatermark.Outcome.APPLIED
                            : response.error().isPresent()
                                    ? AppliedWatermark.Outcome.UNKNOWN
                                    : AppliedWatermark.Outcome.TIMED_OUT);
            if (!applied) {
                rerouteToLeader(request);
            }
            onStepDone.run();
        });
    }

    private void awaitLog(long seq, Duration waitTimeout, Request request) {
        context.metrics().increment(ProxyCounter.READ_WAITS);
        CompletableFuture<Void> logged =
                context.cluster().history().whenCommitted(seq).toCompletableFuture();
        AtomicBoolean completed = new AtomicBoolean();
        Future<?> timeout = loop.schedule(
                () -> {
                    if (completed.compareAndSet(false, true)) {
                        logged.cancel(false);
                        context.watermark().logTimedOut(seq);
                        rerouteToLeader(request);
                        onStepDone.run();
                    }
                },
                waitTimeout.toMillis(),
                TimeUnit.MILLISECONDS);
        logged.whenComplete((reached, failure) -> loop.execute(() -> {
            if (completed.compareAndSet(false, true)) {
                timeout.cancel(false);
                onStepDone.run();
            }
        }));
    }

    private void rerouteToLeader(Request request) {
        context.metrics().increment(ProxyCounter.READ_WAIT_TIMEOUTS);
        request.requiresLeader(true);
    }
}
