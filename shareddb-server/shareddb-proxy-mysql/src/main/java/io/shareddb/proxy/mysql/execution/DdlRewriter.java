package io.shareddb.proxy.mysql.execution;

import io.shareddb.proxy.mysql.command.ClientCommand;
import io.netty.buffer.ByteBuf;
import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.engine.mysql.flavor.DdlDialect;
import io.shareddb.engine.mysql.flavor.DdlDialect.RewriteResult;
import io.shareddb.engine.mysql.flavor.StatementPolicy.Refusal;
import io.shareddb.engine.mysql.sql.ClientCharset;
import io.shareddb.engine.mysql.sql.TextTooLargeException;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.relay.StatementText;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.Packets;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.cluster.EngineCache;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Rewrites DDL on the leader so that it has the same result on every engine. Statements from clients of other nodes
 * also pass through this class. Event loop only.
 */
final class DdlRewriter {
    private static final Refusal UNDER_LOCK_TABLES =
            new Refusal("this ALTER TABLE under LOCK TABLES", "it needs its own lock; send UNLOCK TABLES first");

    private final EngineCache engine;
    private final Execution execution;
    private final Execution.StepListener step;

    DdlRewriter(EngineCache engine, Execution execution, Execution.StepListener step) {
        this.execution = execution;
        this.engine = engine;
        this.step = step;
    }

    /**
     * Starts rewriting {@code request} if it is DDL that needs it. Returns false if the request can be sent unchanged.
     */
    boolean begin(Backend backend, ClientCommand request, SessionState state) {
        ByteBuf packet = request.packet();
        if (packet == null || request.isRewritten()) {
            return false;
        }
        Optional<DdlDialect> dialect =
                engine.lastKnown().map(localEngine -> localEngine.flavor().ddl());
        Optional<String> text = StatementText.of(
                        packet, Packets.HEADER_BYTES, backend.handshake().capabilities())
                .map(state.charset()::markTrailingBytes);
        if (dialect.isEmpty() || text.isEmpty() || !dialect.get().appliesTo(text.get())) {
            return false;
        }
        String sql = text.get();
        boolean backslashEscapes = state.backslashEscapes();
        String lookupSql;
        try {
            lookupSql = ClientCharset.unmarkTrailingBytes(dialect.get().contextQuery(sql, backslashEscapes));
            TextTooLargeException.check(lookupSql);
        } catch (TextTooLargeException e) {
            step.stepFailed(ProxyErrors.refused(ProxyErrors.tooLarge(e)));
            return true;
        }
        backend.diagnostics().clear();
        InternalQuery.run(backend, lookupSql).thenAccept(lookupResult -> {
            if (lookupResult.isLost() || request.packet() == null) { // A request without a packet has timed out.
                step.stepCompleted();
            } else if (lookupResult.error().isPresent()) {
                step.stepFailed(lookupResult.error().get());
            } else {
                RewriteResult result =
                        rewrite(dialect.get(), sql, lookupResult.value().orElse(""), state);
                Runnable withoutSteps = () -> apply(request, state, sql, rewrite(dialect.get(), sql, "", state));
                if (result.preparation().isEmpty()) {
                    apply(request, state, sql, result);
                } else if (mayRunSteps(request, state)) {
                    request.cleanup(cleanupOf(result), true);
                    prepare(
                            backend,
                            request,
                            result.preparation().iterator(),
                            () -> apply(request, state, sql, result),
                            withoutSteps);
                } else {
                    withoutSteps.run();
                }
            }
        });
        return true;
    }

    private static RewriteResult rewrite(DdlDialect dialect, String sql, String lookupResult, SessionState state) {
        try {
            return dialect.rewrite(sql, state.backslashEscapes(), lookupResult, name -> isTemporaryTable(state, name));
        } catch (TextTooLargeException e) {
            return new RewriteResult(sql, List.of(), Optional.of(ProxyErrors.tooLarge(e)));
        }
    }

    private static boolean isTemporaryTable(SessionState state, String markedName) {
        return state.pins()
                .isTemporaryTable(state.charset().hideTrailingBytes(ClientCharset.unmarkTrailingBytes(markedName)));
    }

    /** Returns whether {@link #begin} must be called for {@code request}. */
    static boolean mayBeDdl(ClientCommand request) {
        Statement prepared = request.statementToPrepare();
        return switch (request.command()) {
            case CommandCode.QUERY -> mayBeDdl(request.statement());
            case CommandCode.STMT_PREPARE -> prepared != null && mayBeDdl(prepared);
            default -> false;
        };
    }

    /** Returns whether the statement may be DDL. {@code PREPARE} is classified as maintenance. */
    private static boolean mayBeDdl(Statement statement) {
        return statement.kind() == Statement.Kind.OTHER || statement.kind() == Statement.Kind.MAINTENANCE;
    }

    /** A step would release the client's locks, or commit a transaction that a failover could then replay. */
    private static boolean mayRunSteps(ClientCommand request, SessionState state) {
        return request.command() == CommandCode.QUERY
                && !state.inTransaction()
                && !state.pins().isPinnedBy(StateKind.TABLE_LOCK);
    }

    private void apply(ClientCommand request, SessionState state, String sql, RewriteResult result) {
        Optional<Refusal> refusal = result.takesLocks() && state.pins().isPinnedBy(StateKind.TABLE_LOCK)
                ? Optional.of(UNDER_LOCK_TABLES)
                : result.refusal();
        if (refusal.isPresent()) {
            step.stepFailed(ProxyErrors.refused(refusal.get()));
            return;
        }
        if (request.packet() != null) {
            request.cleanup(cleanupOf(result), !result.preparation().isEmpty());
            request.rewrite(sql.length(), ClientCharset.unmarkTrailingBytes(result.sql()));
        }
        step.stepCompleted();
    }

    private static List<String> cleanupOf(RewriteResult result) {
        return result.cleanup().stream().map(ClientCharset::unmarkTrailingBytes).toList();
    }

    /** Runs the steps and then {@code done}, or {@code denied} if the account lacks a privilege for one of them. */
    private void prepare(
            Backend backend,
            ClientCommand request,
            Iterator<RewriteResult.Step> steps,
            Runnable done,
            Runnable denied) {
        if (request.packet() == null) {
            cleanUp(backend, request.cleanup().iterator(), step::stepCompleted);
            return;
        }
        if (!steps.hasNext()) {
            done.run();
            return;
        }
        execution.stopTimer(); // A step takes as long as the table needs.
        RewriteResult.Step next = steps.next();
        InternalQuery.run(backend, ClientCharset.unmarkTrailingBytes(next.sql()))
                .thenAccept(result -> {
                    ErrPacket error = result.error().orElse(null);
                    if (error == null || next.expectedErrors().contains(error.number())) {
                        prepare(backend, request, steps, done, denied);
                    } else if (EngineErrors.ACCESS_DENIED.contains(error.number())) {
                        cleanUp(backend, request.cleanup().iterator(), denied);
                    } else {
                        cleanUp(backend, request.cleanup().iterator(), () -> step.stepFailed(error));
                    }
                });
    }

    private static void cleanUp(Backend backend, Iterator<String> statements, Runnable done) {
        if (statements.hasNext() && backend.isOpen()) {
            InternalQuery.run(backend, statements.next()).thenRun(() -> cleanUp(backend, statements, done));
        } else {
            done.run();
        }
    }
}
