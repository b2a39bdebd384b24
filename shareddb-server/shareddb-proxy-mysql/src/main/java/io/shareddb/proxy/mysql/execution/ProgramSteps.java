package io.shareddb.proxy.mysql.execution;

import static io.shareddb.proxy.mysql.execution.StepResult.NEXT;
import static io.shareddb.proxy.mysql.execution.StepResult.RESTART;

import io.shareddb.protocol.relay.ResponseStream;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.execution.StepResult.End;
import io.shareddb.proxy.mysql.execution.StepResult.Fail;
import io.shareddb.proxy.mysql.execution.StepResult.Pending;
import io.shareddb.proxy.mysql.programs.ProgramState;
import io.shareddb.proxy.mysql.programs.StoredPrograms;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.StateUsage;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.state.LostState;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The steps that concern the stored programs which a command may run, and the session state which they may read. Each
 * step applies to one kind of backend, as {@link ExecutionSteps} lists them. Event loop only.
 */
final class ProgramSteps {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final Session session;

    ProgramSteps(Session session) {
        this.session = session;
    }

    private @Nullable StoredPrograms programs() {
        return session.clusterAccess().programs().orElse(null);
    }

    private String databaseOf(@Nullable PreparedStatement prepared) {
        return prepared == null ? session.state().variables().database() : prepared.database();
    }

    /** Reloads the definitions if they are stale. */
    private StepResult reload(StoredPrograms programs) {
        CompletableFuture<Boolean> refresh = programs.isStale() ? programs.refresh() : null;
        return refresh == null || refresh.isDone()
                ? NEXT
                : StepResult.restartAfter(refresh, session.channel().eventLoop());
    }

    // On a follower's engine.

    /**
     * Sends a read to the leader if it uses a view or a function that needs the leader, or if the definitions are
     * unknown and a leader exists.
     */
    StepResult checkRead(Execution execution, ClientCommand command) {
        StoredPrograms programs = programs();
        if (programs == null
                || command.isContinuation()
                || command.statement().target() == Statement.Target.LAST
                || (!command.readsRows() && command.executedText().indexOf('(') < 0)) {
            return NEXT;
        }
        boolean stale = programs.isStale();
        if (reload(programs) instanceof Pending loading) {
            return loading;
        }
        if (programs.needsLeader(
                command::executedText,
                databaseOf(command.prepared()),
                session.state().backslashEscapes())) {
            execution.markRefusedLocally();
            return RESTART;
        }
        if (stale && programs.isStale() && session.cluster().leaderAddress().isPresent()) {
            execution.preferLeader();
            return RESTART;
        }
        return NEXT;
    }

    // On the way to the leader's proxy.

    /** Reloads the definitions before a routine is forwarded, because it may ask for the counts of a local read. */
    StepResult awaitDefinitions(ClientCommand command) {
        StoredPrograms programs = command.statement().callsStoredRoutine() ? programs() : null;
        return programs != null && session.cluster().role().readable() ? reload(programs) : NEXT;
    }

    /** Names the counts that the leader lacks, so that it can check a routine whose definition this node lacks. */
    StepResult reportCounts(Execution execution, ClientCommand command, Backend leader) {
        StoredPrograms programs = command.statement().callsStoredRoutine() ? programs() : null;
        if (programs == null || !programs.isStale()) {
            return NEXT;
        }
        Set<StateKind> missing = EnumSet.of(StateKind.ROW_COUNT, StateKind.FOUND_ROWS);
        missing.removeAll(leader.diagnostics());
        if (!execution.provenValues().addAll(missing)) {
            return NEXT;
        }
        String names = missing.stream().map(StateKind::name).collect(Collectors.joining(","));
        return StepResult.restartAfter(
                InternalQuery.askProxy(leader, "SET " + LostState.COUNTS_VARIABLE + " = '" + names + "'"));
    }

    // On the leader's engine.

    /**
     * Holds a call of a routine until the definitions are known, and refuses it at its deadline. The routine could
     * otherwise read or leave session state unnoticed.
     */
    StepResult requireDefinitions(Execution execution, ClientCommand command) {
        StoredPrograms programs =
                command.statement().callsStoredRoutine() && command.runsStatement() ? programs() : null;
        if (programs == null || programs.hasLoaded(execution.requireProgramsVersion(programs.version()))) {
            return NEXT;
        }
        execution.stopTimer();
        var _ = programs.refresh();
        long waitedNanos = session.nanoTime() - execution.startNanos();
        return waitedNanos < session.config().timeouts().leaderWait().toNanos()
                ? new Pending(StepResult.delayedRestart(
                        POLL_INTERVAL, session.channel().eventLoop()))
                : new Fail(ProxyErrors.definitionsUnreadable());
    }

    /** Predicts how the command's programs may change the session state. Waits if their definitions are loading. */
    StepResult predictEffects(ClientCommand command) {
        StoredPrograms programs = programs();
        if (programs == null) {
            return NEXT;
        }
        SessionState state = session.state();
        PreparedStatement prepared =
                command.responseType() == ResponseStream.ResponseType.EXECUTION ? command.prepared() : null;
        Optional<CompletionStage<?>> loading = state.programs()
                .predictEffects(
                        programs,
                        command.statement(),
                        prepared == null ? command::text : prepared::text,
                        databaseOf(prepared),
                        state.backslashEscapes());
        return loading.isPresent()
                ? StepResult.restartAfter(loading.get(), session.channel().eventLoop())
                : NEXT;
    }

    /** Asks the engine whether the session has set a lost value again, which the command or its programs may read. */
    StepResult proveValues(Execution execution, ClientCommand command, Backend writer) {
        LostState lost = session.state().lost();
        if (lost.values().isEmpty()) {
            return NEXT;
        }
        Set<StateKind> used = new HashSet<>(command.reads(session, lost.values()));
        StoredPrograms programs = programs();
        if (lost.values().contains(StateKind.INSERT_ID)
                && ProgramState.mayRunPrograms(command.statement())
                && programs != null
                && programs.isUnknown()) {
            used.add(StateKind.INSERT_ID);
        }
        used.removeAll(execution.provenValues());
        if (used.isEmpty()) {
            return NEXT;
        }
        StateKind kind = used.iterator().next();
        // The text does not show which sequences a program reads.
        String text = command.readsInPrograms(session, Set.of(kind)).isEmpty() ? command.executedText() : "";
        String proof = StateUsage.proofOf(kind, text, session.state().backslashEscapes());
        return new Pending(InternalQuery.run(writer, "SELECT " + proof + " LIMIT 1")
                .thenApply(result -> {
                    if (result.value().equals(Optional.of("1"))) {
                        execution.provenValues().add(kind);
                        lost.values().removeIf(value -> value == kind && kind != StateKind.SEQUENCE_VALUE);
                    } else if (!result.isLost()) {
                        return new End(() -> session.client().refuseAndClose(ProxyErrors.stateLost(kind)));
                    }
                    return RESTART;
                }));
    }
}
