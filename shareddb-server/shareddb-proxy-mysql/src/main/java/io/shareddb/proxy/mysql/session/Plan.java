package io.shareddb.proxy.mysql.session;

import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.command.LongStatementCheck;
import io.shareddb.proxy.mysql.local.Reply;
import io.shareddb.proxy.mysql.sql.KillStatement;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The action that a client command requires. The {@link ProxySession} executes it. */
sealed interface Plan {
    Plan OK = new Local(Reply.OK);
    Plan SILENT = new Silent();

    /** Returns a plan that responds with {@code error}. */
    static Plan reject(ErrPacket error) {
        return new Reject(error, Reject.Mode.NOW);
    }

    /** Returns a plan that responds with {@code error} and closes the session. */
    static Plan fatal(ErrPacket error) {
        return new Reject(error, Reject.Mode.AND_CLOSE);
    }

    /** Returns a plan that sends {@code reply} when it completes. */
    static Plan replyWith(CompletionStage<Reply> reply) {
        return new Deferred(reply.thenApply(Local::new));
    }

    /** Forwards {@code command} to an engine. The plan owns the command. */
    record Forward(ClientCommand command) implements Plan {}

    /** Sends a reply from the proxy itself. */
    record Local(Reply reply) implements Plan {}

    /** Responds with {@code error} instead of executing the command. */
    record Reject(ErrPacket error, Mode mode) implements Plan {
        enum Mode {
            NOW,
            /** The client is still sending a long statement, and expects the response after it. */
            WHEN_RECEIVED,
            AND_CLOSE
        }
    }

    /** Completes the command without a response. */
    record Silent() implements Plan {}

    /** Waits for a plan that depends on a lookup. The stage completes on the session's event loop. */
    record Deferred(CompletionStage<Plan> plan) implements Plan {}

    /** Runs a query on the leader in the client's session. The client gets its error, or else {@code next}. */
    record Ask(String sql, Function<InternalQuery.Result, Plan> next) implements Plan {}

    /** Lets an engine compute the id of the session to kill. */
    record ComputeKill(KillStatement.Computed kill) implements Plan {}

    /** Receives and checks the rest of a long statement. */
    record ReceiveLong(int command, int textOffset, LongStatementCheck check) implements Plan {}
}
