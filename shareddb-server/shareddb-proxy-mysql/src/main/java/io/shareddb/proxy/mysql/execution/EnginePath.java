package io.shareddb.proxy.mysql.execution;

import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.engine.mysql.history.MarkerSavepoint;
import io.shareddb.protocol.relay.ResponseStream;
import io.shareddb.proxy.CommitGate;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.OneShotQueries;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.programs.HazardCache;
import io.shareddb.proxy.mysql.programs.ProgramState;
import io.shareddb.proxy.mysql.programs.StoredPrograms;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.StateUsage;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.TracedCommit;
import io.shareddb.proxy.mysql.state.LostState;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The path to this node's engine. A follower checks the programs that a read uses. The leader refuses hazards,
 * rewrites DDL and predicts the effects of stored programs, also for the clients of other nodes. Event loop only.
 */
final class EnginePath extends BackendPath {
    private static final long POLL_MILLIS = 20;

    private final CommitAttribution attribution;
    private final CommitGate gate;
    private final OneShotQueries queries;

    EnginePath(
            Session session,
            CurrentExecution active,
            ResponseListener.Events events,
            CommitAttribution attribution,
            CommitGate gate,
            OneShotQueries queries) {
        super(session, active, events);
        this.attribution = attribution;
        this.gate = gate;
        this.queries = queries;
    }

    @Override
    boolean beginStep(Execution execution, ClientCommand request, Backend backend, Execution.StepListener step) {
        if (backend.route().role() == ConnectionRole.READER) {
            return session.clusterAccess()
                    .programs()
                    .filter(programs -> checkPrograms(programs, execution, request, step))
                    .isPresent();
        }
        return checkHazards(request, backend, step)
                || rewriteDdl(execution, request, backend, step)
                || requirePrograms(execution, request, step)
                || loadStoredPrograms(request, step)
                || proveValues(execution, request, backend, step)
                || writeMarker(execution, request, backend, step);
    }

    /**
     * Holds a call of a routine until the definitions are known, and refuses it at its deadline. The routine could
     * otherwise read or leave session state unnoticed. Returns true if a step has begun.
     */
    private boolean requirePrograms(Execution execution, ClientCommand request, Execution.StepListener step) {
        StoredPrograms programs = request.statement().callsStoredRoutine() && request.runsStatement()
                ? session.clusterAccess().programs().orElse(null)
                : null;
        if (programs == null || programs.hasLoaded(execution.requireProgramsVersion(programs.version()))) {
            return false;
        }
        execution.stopTimer();
        var unused = programs.refresh();
        long waitedNanos = session.nanoTime() - execution.startNanos();
        if (waitedNanos < session.config().timeouts().leaderWait().toNanos()) {
            var unusedTimer =
                    session.channel().eventLoop().schedule(step::stepCompleted, POLL_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            step.stepFailed(ProxyErrors.definitionsUnreadable());
        }
        return true;
    }

    /** Asks the engine whether the session has set a lost value again. Returns true if a step has begun. */
    private boolean proveValues(
            Execution execution, ClientCommand request, Backend backend, Execution.StepListener step) {
        LostState lost = session.state().lost();
        if (lost.values().isEmpty()) {
            return false;
        }
        Set<StateKind> used = new HashSet<>(request.reads(session, lost.values()));
        if (lost.values().contains(StateKind.INSERT_ID)
                && ProgramState.mayRunPrograms(request.statement())
                && session.clusterAccess()
                        .programs()
                        .filter(StoredPrograms::isUnknown)
                        .isPresent()) {
            used.add(StateKind.INSERT_ID);
        }
        used.removeAll(execution.provenValues());
        if (used.isEmpty()) {
            return false;
        }
        StateKind kind = used.iterator().next();
        // The text does not show which sequences a program reads.
        String text = request.readsInPrograms(session, Set.of(kind)).isEmpty() ? request.executedText() : "";
        String proof = StateUsage.proofOf(kind, text, session.state().backslashEscapes());
        InternalQuery.run(backend, "SELECT " + proof + " LIMIT 1").thenAccept(result -> {
            if (result.value().equals(Optional.of("1"))) {
                execution.provenValues().add(kind);
                lost.values().removeIf(value -> value == kind && kind != StateKind.SEQUENCE_VALUE);
            } else if (!result.isLost()) {
                session.client().refuseAndClose(ProxyErrors.stateLost(kind));
            }
            step.stepCompleted();
        });
        return true;
    }

    /** Writes the marker of a peer's commit. Returns true if a step has begun. */
    private boolean writeMarker(
            Execution execution, ClientCommand request, Backend backend, Execution.StepListener step) {
        TracedCommit trace = request.trace();
        if (trace == null || execution.tracing() == Execution.Tracing.MARKED) {
            return false;
        }
        InternalQuery.run(backend, MarkerSavepoint.sql(trace.marker())).thenAccept(result -> {
            if (result.error().isPresent() && !result.isLost()) { // For example, the transaction has used Aria.
                step.stepFailed(ProxyErrors.untraceable());
            } else {
                execution.tracing(Execution.Tracing.MARKED);
                step.stepCompleted();
            }
        });
        return true;
    }

    /**
     * Sends a read to the leader if it uses a view or a function that needs the leader, or if the definitions are
     * unknown and a leader exists. Returns true if a step has begun.
     */
    private boolean checkPrograms(
            StoredPrograms programs, Execution execution, ClientCommand request, Execution.StepListener step) {
        if (request.isContinuation()
                || request.statement().target() == Statement.Target.LAST
                || (!request.readsRows() && request.executedText().indexOf('(') < 0)) {
            return false;
        }
        boolean stale = programs.isStale();
        if (awaitPrograms(step)) {
            return true;
        }
        PreparedStatement prepared = request.prepared();
        String database = prepared == null ? session.state().variables().database() : prepared.database();
        if (programs.needsLeader(
                request::executedText, database, session.state().backslashEscapes())) {
            execution.markRefusedLocally();
        } else if (stale
                && programs.isStale()
                && session.cluster().leaderAddress().isPresent()) {
            execution.preferLeader();
        } else {
            return false;
        }
        step.stepCompleted();
        return true;
    }

    private boolean checkHazards(ClientCommand request, Backend backend, Execution.StepListener step) {
        Optional<HazardCache> hazards = session.clusterAccess().hazards();
        return hazards.isPresent()
                && !session.config().unsafeRowChanges()
                && new HazardStep(session, hazards.get(), request, backend, step).begin();
    }

    private boolean rewriteDdl(
            Execution execution, ClientCommand request, Backend backend, Execution.StepListener step) {
        return DdlRewriter.mayBeDdl(request)
                && new DdlRewriter(session.engine(), execution, step).begin(backend, request, session.state());
    }

    /**
     * Predicts how the stored programs that the request invokes may change the session state. Returns true if their
     * definitions must be loaded first.
     */
    private boolean loadStoredPrograms(ClientCommand request, Execution.StepListener step) {
        Optional<StoredPrograms> programs = session.clusterAccess().programs();
        if (programs.isEmpty()) {
            return false;
        }
        SessionState state = session.state();
        PreparedStatement prepared =
                request.responseType() == ResponseStream.ResponseType.EXECUTION ? request.prepared() : null;
        Optional<CompletionStage<?>> loading = state.programs()
                .predictEffects(
                        programs.get(),
                        request.statement(),
                        prepared == null ? request::text : prepared::text,
                        prepared == null ? state.variables().database() : prepared.database(),
                        state.backslashEscapes());
        loading.ifPresent(stage ->
                stage.thenRunAsync(step::stepCompleted, session.channel().eventLoop()));
        return loading.isPresent();
    }

    @Override
    boolean beforeSend(ClientCommand request, Backend backend) {
        if (backend.route().role() == ConnectionRole.WRITER) {
            TracedCommit trace = request.trace();
            if (trace != null && !currentGeneration().equals(Optional.of(trace.generation()))) {
                active.fail(ProxyErrors.untraceable());
                return false;
            }
            attribution.beforeSend();
        }
        return true;
    }

    @Override
    ResponseListener newResponseListener(Execution execution, ClientCommand request, Backend backend) {
        return new EngineResponseListener(session, events, execution, request, backend, gate, attribution, queries);
    }
}
