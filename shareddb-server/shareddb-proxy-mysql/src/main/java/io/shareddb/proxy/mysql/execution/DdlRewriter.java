package io.shareddb.proxy.mysql.execution;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.mysql.flavor.DdlDialect;
import io.shareddb.engine.mysql.flavor.DdlDialect.RewriteResult;
import io.shareddb.engine.mysql.flavor.StatementPolicy.Refusal;
import io.shareddb.engine.mysql.sql.ClientCharset;
import io.shareddb.engine.mysql.sql.TextTooLargeException;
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

    /** The preparation would commit the open transaction unnoticed, and a failover could then replay it. */
    private static final Refusal CANNOT_PREPARE = new Refusal(
            "numbering rows that have no key in a transaction or a prepared statement",
            "send COMMIT, and then the statement as a plain query");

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
            step.stepFailed(ProxyErrors.refused(tooLarge(e)));
            return true;
        }
        backend.diagnostics().clear();
        InternalQuery.run(backend, lookupSql).thenAccept(lookupResult -> {
            if (lookupResult.isLost() || request.packet() == null) { // A request without a packet has timed out.
                step.stepCompleted();
            } else if (lookupResult.error().isPresent()) {
                step.stepFailed(lookupResult.error().get());
            } else {
                applyRewriting(
                        backend,
                        request,
                        state,
                        sql,
                        rewrite(dialect.get(), sql, lookupResult.value().orElse(""), state));
            }
        });
        return true;
    }

    private static RewriteResult rewrite(DdlDialect dialect, String sql, String lookupResult, SessionState state) {
        try {
            return dialect.rewrite(sql, state.backslashEscapes(), lookupResult, name -> isTemporaryTable(state, name));
        } catch (TextTooLargeException e) {
            return new RewriteResult(sql, List.of(), Optional.of(tooLarge(e)));
        }
    }

    static Refusal tooLarge(TextTooLargeException cause) {
        return new Refusal("this text", cause.getMessage() + " to be replicated; send it in smaller parts");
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

    private void applyRewriting(
            Backend backend, ClientCommand request, SessionState state, String sql, RewriteResult rewriteResult) {
        Optional<Refusal> refusal = rewriteResult.takesLocks() && state.pins().isPinnedBy(StateKind.TABLE_LOCK)
                ? Optional.of(UNDER_LOCK_TABLES)
                : rewriteResult.refusal();
        if (refusal.isPresent()) {
            step.stepFailed(ProxyErrors.refused(refusal.get()));
            return;
        }
        boolean prepares = !rewriteResult.preparation().isEmpty();
        if (prepares && (state.inTransaction() || request.command() != CommandCode.QUERY)) {
            step.stepFailed(ProxyErrors.refused(CANNOT_PREPARE));
            return;
        }
        request.cleanup(
                rewriteResult.cleanup().stream()
                        .map(ClientCharset::unmarkTrailingBytes)
                        .toList(),
                prepares);
        request.rewrite(sql.length(), ClientCharset.unmarkTrailingBytes(rewriteResult.sql()));
        prepare(backend, request, rewriteResult.preparation().iterator());
    }

    private void prepare(Backend backend, ClientCommand request, Iterator<RewriteResult.Step> steps) {
        if (request.packet() == null) {
            cleanUp(backend, request.cleanup().iterator(), step::stepCompleted);
        } else if (steps.hasNext()) {
            execution.stopTimer(); // A step takes as long as the table needs.
            RewriteResult.Step next = steps.next();
            InternalQuery.run(backend, ClientCharset.unmarkTrailingBytes(next.sql()))
                    .thenAccept(result -> result.error()
                            .filter(error -> !next.expectedErrors().contains(error.number()))
                            .ifPresentOrElse(
                                    error -> cleanUp(
                                            backend, request.cleanup().iterator(), () -> step.stepFailed(error)),
                                    () -> prepare(backend, request, steps)));
        } else {
            step.stepCompleted();
        }
    }

    private static void cleanUp(Backend backend, Iterator<String> statements, Runnable done) {
        if (statements.hasNext() && backend.isOpen()) {
            InternalQuery.run(backend, statements.next()).thenRun(() -> cleanUp(backend, statements, done));
        } else {
            done.run();
        }
    }
}
