package io.shareddb.proxy.mysql.execution;

import static io.shareddb.proxy.mysql.execution.StepResult.NEXT;
import static io.shareddb.proxy.mysql.execution.StepResult.RESTART;
import static io.shareddb.proxy.mysql.execution.StepResult.completed;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.relay.ResponseStream.ResponseType;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.execution.StepResult.Fail;
import io.shareddb.proxy.mysql.execution.StepResult.Pending;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.state.SessionState;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Runs a forwarded autocommit write as {@code BEGIN}, the statement and a traced {@code COMMIT}. The client's
 * connection holds the statement's response until the commit is certain, so that response survives the leader. Event
 * loop only.
 */
final class AutocommitWrapper {
    private static final Statement COMMIT = Statement.of(Kind.COMMIT, Statement.Target.LEADER);

    private final Session session;
    private final TransactionJournal journal;
    private @Nullable ClientCommand original; // A copy of the wrapped command.
    private @Nullable ClientCommand commit;

    AutocommitWrapper(Session session, TransactionJournal journal) {
        this.session = session;
        this.journal = journal;
    }

    /** Returns whether the session's transaction exists only for the client's current command. */
    boolean isActive() {
        return original != null;
    }

    boolean isCommitting() {
        return commit != null;
    }

    /** The step that opens the transaction, if {@code command} needs one. */
    StepResult begin(Execution execution, ClientCommand command, Backend leader) {
        if (!appliesTo(command)) {
            return NEXT;
        }
        journal.begin(true);
        if (!journal.isRepeatable(command)) {
            return NEXT;
        }
        return new Pending(InternalQuery.run(leader, "START TRANSACTION").thenCompose(result -> {
            ErrPacket error = result.error().orElse(null);
            if (error != null && !result.isLost()) {
                return completed(new Fail(error));
            }
            if (error != null || !execution.isWaiting()) {
                return leader.disconnect().thenApply(closed -> RESTART);
            }
            original = command.copy();
            session.state().onResponse(ConnectionRole.WRITER, result.status());
            session.client().holdResponse();
            return completed(RESTART);
        }));
    }

    private boolean appliesTo(ClientCommand request) {
        SessionState state = session.state();
        return request.statement().kind() == Kind.DML
                && state.replaysTransactions(session.config())
                && !state.isPinned()
                && !state.mayExpireTransactions()
                && !state.tracked().reportsCommits()
                && state.commitsPlainly()
                && session.cluster().transactions().isPresent();
    }

    /** Returns the command that ends the transaction. The caller owns it. */
    ClientCommand commit() {
        ByteBuf packet = InternalQuery.queryPacket(session.channel().alloc(), "COMMIT", session.capabilities());
        commit = new ClientCommand(CommandCode.QUERY, COMMIT, ResponseType.RESULTS, packet).withText("COMMIT");
        return commit;
    }

    /** Passes the held response to the client. */
    void acknowledge() {
        end();
        session.client().releaseHeld();
    }

    /** Drops the response of a lost transaction, and returns the client's command for another attempt. */
    ClientCommand restart() {
        ClientCommand request = Objects.requireNonNull(original);
        end();
        session.client().discardHeld();
        return request;
    }

    void end() {
        original = null;
        commit = null;
    }
}
