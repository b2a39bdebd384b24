package io.shareddb.proxy.mysql.execution;

import io.shareddb.proxy.mysql.command.ClientCommand;
import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.relay.ResponseStream.ResponseType;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.Session;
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

    /** Opens the transaction if {@code request} needs one. Returns true if a step has begun. */
    boolean begin(Execution execution, ClientCommand request, Backend backend, Execution.StepListener step) {
        if (!appliesTo(request, backend)) {
            return false;
        }
        journal.begin(true);
        if (!journal.isRepeatable(request)) {
            return false;
        }
        InternalQuery.run(backend, "START TRANSACTION").thenAccept(result -> {
            ErrPacket error = result.error().orElse(null);
            if (error != null && !result.isLost()) {
                step.stepFailed(error);
            } else if (error != null || !execution.isWaiting()) {
                backend.channel().close().addListener(closed -> step.stepCompleted());
            } else {
                original = request.copy();
                session.state().onResponse(ConnectionRole.WRITER, result.status());
                session.client().holdResponse();
                step.stepCompleted();
            }
        });
        return true;
    }

    private boolean appliesTo(ClientCommand request, Backend backend) {
        SessionState state = session.state();
        return request.statement().kind() == Kind.DML
                && !backend.route().local()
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
