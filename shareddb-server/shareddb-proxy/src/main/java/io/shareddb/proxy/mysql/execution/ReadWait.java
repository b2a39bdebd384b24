package io.shareddb.proxy.mysql.execution;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.shareddb.engine.mysql.flavor.SessionDialect;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.ProxyContext;
import io.shareddb.proxy.mysql.client.ReadProgress;
import io.shareddb.proxy.mysql.cluster.CommittedHistory;
import io.shareddb.proxy.mysql.cluster.LocalEngine;
import io.shareddb.proxy.mysql.sql.Consistency;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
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
final class ReadWait {
    private static final long RETRY_MILLIS = 20;

    private final ProxyContext context;
    private final EventLoop loop;
    private final Runnable done;

    /**
     * Creates a gate for one session.
     *
     * @param done called after each asynchronous step has completed
     */
    ReadWait(ProxyContext context, EventLoop loop, Runnable done) {
        this.context = context;
        this.loop = loop;
        this.done = done;
    }

    /**
     * Returns whether {@code request} needs a read index first. This is true for strong reads. It is also true if the
     * read requires a higher sequence number than this leader has committed, because the leader may have been deposed
     * without noticing.
     *
     * @param leads whether this node believes that it is the leader
     * @param peer whether the session belongs to another node, which has already obtained any read index that it needs
     */
    boolean needsBarrier(Request request, SessionState state, boolean leads, boolean peer) {
        if (!request.readsRows() || request.barrierPassed() || state.inTransaction()) {
            return false;
        }
        return (!peer && consistency(request, state) == Consistency.STRONG)
                || (leads
                        && wantedSeq(request, state)
                                > context.cluster().history().committedSeq());
    }

    /**
     * Returns the minimum sequence number that the read must see. For the node level, the first call fixes the node's
     * acknowledged sequence number.
     */
    private long wantedSeq(Request request, SessionState state) {
        return switch (consistency(request, state)) {
            case EVENTUAL -> request.minSeq();
            case SESSION, STRONG -> Math.max(state.position().minSeq(), request.minSeq());
            case NODE -> {
                request.sees(context.progress().seenSeq());
                yield Math.max(state.position().minSeq(), request.minSeq());
            }
        };
    }

    /** Returns an error if the local engine may be far behind and {@code request} does not accept stale data. */
    Optional<ErrPacket> staleRefusal(Request request, SessionState state) {
        boolean asksForFresh = request.readsRows() && consistency(request, state) != Consistency.EVENTUAL;
        return asksForFresh ? context.cluster().refusesReads().map(ProxyErrors::staleRead) : Optional.empty();
    }

    private Consistency consistency(Request request, SessionState state) {
        return request.hint()
                .consistency()
                .or(state.position()::consistency)
                .orElse(context.config().consistency());
    }

    /** Obtains the read index from the local log. This node must be the leader. */
    void barrierHere(Request request) {
        AtomicBoolean answered = new AtomicBoolean();
        Future<?> limit = loop.schedule(
                () -> {
                    if (answered.compareAndSet(false, true)) {
                        done.run(); // Retries until the command reaches its deadline.
                    }
                },
                context.config().times().ownWriteWait().toMillis() + 1,
                TimeUnit.MILLISECONDS);
        context.cluster()
                .history()
                .readBarrier()
                .whenComplete((seq, failure) -> loop.execute(() -> {
                    if (answered.compareAndSet(false, true)) {
                        limit.cancel(false);
                        if (failure == null) {
                            request.barrierPassed(seq);
                            done.run();
                        } else {
                            loop.schedule(done, RETRY_MILLIS, TimeUnit.MILLISECONDS);
                        }
                    }
                }));
    }

    /** Obtains the read index from the leader through {@code writer}. */
    void barrierAt(Backend writer, Request request) {
        InternalQuery.run(writer, "SHOW SHAREDDB BARRIER").thenAccept(answer -> {
            Optional<String> seq = answer.value();
            if (seq.isPresent()) {
                request.barrierPassed(Long.parseLong(seq.get()));
                done.run();
            } else {
                writer.channel().close(); // The node is not the leader. The session handles this as a lost connection.
                loop.schedule(done, RETRY_MILLIS, TimeUnit.MILLISECONDS);
            }
        });
    }

    /**
     * Starts the next wait on {@code reader}. Returns false if no wait is needed and statements that depend on data may
     * run.
     */
    boolean begin(Backend reader, Request request, SessionState state) {
        Consistency consistency = consistency(request, state);
        boolean eventual = consistency == Consistency.EVENTUAL;
        if (eventual && request.minSeq() == 0) {
            return false;
        }
        LocalEngine engine = context.engine()
                .last()
                .orElseThrow(() -> new IllegalStateException("a connection to an engine that never was"));
        SessionDialect dialect = engine.family().sessions();
        Duration limit = context.config().times().ownWriteWait();
        String gtid = state.position().awaitedGtid();
        if (gtid != null && !eventual) {
            String sql = dialect.awaitApplied(engine.family().gtid(gtid), limit);
            awaitEngine(reader, request, sql, outcome -> {
                if (outcome == ReadProgress.Outcome.APPLIED) {
                    state.position().applied(gtid);
                }
            });
            return true;
        }
        long seq = wantedSeq(request, state);
        ReadProgress progress = context.progress();
        if (seq <= state.position().appliedSeq() || progress.isApplied(seq)) {
            return false;
        }
        if (progress.isFarBehind()) {
            request.forLeader(true);
            done.run();
            return true;
        }
        Optional<CompletionStage<ReadProgress.Outcome>> other = progress.join(seq);
        if (other.isPresent()) {
            awaitOther(other.get(), request);
            return true;
        }
        CommittedHistory history = context.cluster().history();
        long committed = history.committedSeq();
        if (committed < seq) {
            awaitLog(seq, limit, request);
            return true;
        }
        ReadProgress.Wait wait = progress.begin(committed);
        awaitEngine(reader, request, dialect.awaitApplied(history.position(), limit), outcome -> {
            if (outcome == ReadProgress.Outcome.APPLIED) {
                state.position().appliedSeq(committed);
            }
            wait.end(outcome);
        });
        return true;
    }

    /** Joins the wait of another session for the same sequence number. */
    private void awaitOther(CompletionStage<ReadProgress.Outcome> other, Request request) {
        context.metrics().ownWriteWaits.increment();
        other.thenAccept(outcome -> loop.execute(() -> {
            if (outcome == ReadProgress.Outcome.TIMED_OUT) {
                toLeader(request);
            }
            done.run();
        }));
    }

    private void awaitEngine(Backend reader, Request request, String sql, Consumer<ReadProgress.Outcome> ended) {
        context.metrics().ownWriteWaits.increment();
        InternalQuery.run(reader, sql).thenAccept(answer -> {
            boolean applied = answer.value().equals(Optional.of("0"));
            ended.accept(
                    applied
                            ? ReadProgress.Outcome.APPLIED
                            : answer.error().isPresent()
                                    ? ReadProgress.Outcome.UNKNOWN
                                    : ReadProgress.Outcome.TIMED_OUT);
            if (!applied) {
                toLeader(request);
            }
            done.run();
        });
    }

    private void awaitLog(long seq, Duration limit, Request request) {
        context.metrics().ownWriteWaits.increment();
        CompletableFuture<Void> logged =
                context.cluster().history().whenSeq(seq).toCompletableFuture();
        AtomicBoolean answered = new AtomicBoolean();
        Future<?> timeout = loop.schedule(
                () -> {
                    if (answered.compareAndSet(false, true)) {
                        logged.cancel(false);
                        context.progress().logTimedOut(seq);
                        toLeader(request);
                        done.run();
                    }
                },
                limit.toMillis(),
                TimeUnit.MILLISECONDS);
        logged.whenComplete((reached, failure) -> loop.execute(() -> {
            if (answered.compareAndSet(false, true)) {
                timeout.cancel(false);
                done.run();
            }
        }));
    }

    private void toLeader(Request request) {
        context.metrics().ownWriteTimeouts.increment();
        request.forLeader(true);
    }
}
