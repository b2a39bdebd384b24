package io.shareddb.proxy.mysql.execution;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.mysql.flavor.DefinitionDialect;
import io.shareddb.engine.mysql.flavor.DefinitionDialect.Rewriting;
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
import io.shareddb.proxy.mysql.sql.SessionPin;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Rewrites DDL on the leader so that it has the same result on every engine. Statements from clients of other nodes
 * also pass through this class. Event loop only.
 */
final class DefinitionRewriter {
    private static final Refusal LOCKED =
            new Refusal("this ALTER TABLE under LOCK TABLES", "it needs its own lock; send UNLOCK TABLES first");

    private final EngineCache engine;
    private final Runnable done;
    private final Consumer<ErrPacket> refused;

    /**
     * Creates a rewriter.
     *
     * @param done called when a command for which {@link #begin} returned true may proceed
     * @param refused called instead if the command is rejected
     */
    DefinitionRewriter(EngineCache engine, Runnable done, Consumer<ErrPacket> refused) {
        this.engine = engine;
        this.done = done;
        this.refused = refused;
    }

    /**
     * Starts rewriting {@code request} if it is DDL that needs it. Returns false if the request can be sent unchanged.
     */
    boolean begin(Backend backend, Request request, SessionState state) {
        ByteBuf packet = request.packet();
        if (packet == null || request.isRewritten() || !backend.route().local() || !mayDefine(request)) {
            return false;
        }
        Optional<DefinitionDialect> dialect =
                engine.last().map(known -> known.family().definitions());
        Optional<String> text = StatementText.of(
                        packet, Packets.HEADER_BYTES, backend.agreed().capabilities())
                .map(state.charset()::markTrailingBytes);
        if (dialect.isEmpty() || text.isEmpty() || !dialect.get().concerns(text.get())) {
            return false;
        }
        String sql = text.get();
        boolean escapes = state.backslashEscapes();
        String question;
        try {
            question = ClientCharset.unmarkTrailingBytes(dialect.get().question(sql, escapes));
            TextTooLargeException.check(question);
        } catch (TextTooLargeException e) {
            refused.accept(ProxyErrors.refused(tooLarge(e)));
            return true;
        }
        InternalQuery.run(backend, question).thenAccept(answer -> {
            if (answer.isLost() || request.packet() == null) { // A request without a packet has timed out.
                done.run();
            } else if (answer.error().isPresent()) {
                refused.accept(answer.error().get());
            } else {
                send(
                        request,
                        state,
                        sql,
                        rewrite(dialect.get(), sql, answer.value().orElse(""), state));
            }
        });
        return true;
    }

    private static Rewriting rewrite(DefinitionDialect dialect, String sql, String answer, SessionState state) {
        try {
            return dialect.rewrite(sql, state.backslashEscapes(), answer, name -> isTemporaryTable(state, name));
        } catch (TextTooLargeException e) {
            return new Rewriting(sql, List.of(), Optional.of(tooLarge(e)));
        }
    }

    private static Refusal tooLarge(TextTooLargeException cause) {
        return new Refusal("this text", cause.getMessage() + " to be replicated; send it in smaller parts");
    }

    private static boolean isTemporaryTable(SessionState state, String marked) {
        return state.pins()
                .isTemporaryTable(state.charset().hideTrailingBytes(ClientCharset.unmarkTrailingBytes(marked)));
    }

    private static boolean mayDefine(Request request) {
        Statement prepared = request.prepares();
        return switch (request.command()) {
            case CommandCode.QUERY -> mayDefine(request.statement());
            case CommandCode.STMT_PREPARE -> prepared != null && mayDefine(prepared);
            default -> false;
        };
    }

    /** Returns whether the statement may be DDL. {@code PREPARE} is classified as maintenance. */
    private static boolean mayDefine(Statement statement) {
        return statement.kind() == Statement.Kind.OTHER || statement.kind() == Statement.Kind.UPKEEP;
    }

    private void send(Request request, SessionState state, String sql, Rewriting rewriting) {
        Optional<Refusal> refusal = rewriting.takesLocks() && state.pins().isTiedBy(SessionPin.Reason.TABLE_LOCK)
                ? Optional.of(LOCKED)
                : rewriting.refusal();
        if (refusal.isPresent()) {
            refused.accept(ProxyErrors.refused(refusal.get()));
            return;
        }
        request.cleanup(rewriting.cleanup().stream()
                .map(ClientCharset::unmarkTrailingBytes)
                .toList());
        request.rewrite(sql.length(), ClientCharset.unmarkTrailingBytes(rewriting.sql()));
        done.run();
    }
}
