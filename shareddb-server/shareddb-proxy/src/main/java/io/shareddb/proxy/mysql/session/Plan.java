package io.shareddb.proxy.mysql.session;

import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.mysql.execution.LongStatementCheck;
import io.shareddb.proxy.mysql.execution.Request;
import io.shareddb.proxy.mysql.local.Reply;
import io.shareddb.proxy.mysql.sql.KillStatement;
import java.util.concurrent.CompletionStage;

/** The action that a client command requires. The {@link CommandHandler} executes it. */
sealed interface Plan {
    Plan OK = new Local(Reply.OK);
    Plan SILENT = new Silent();

    /** Returns a plan that responds with {@code error}. */
    static Plan reject(ErrPacket error) {
        return new Local(new Reply.Failure(error));
    }

    /** Returns a plan that responds with {@code error} and closes the session. */
    static Plan fatal(ErrPacket error) {
        return new Local(new Reply.Fatal(error));
    }

    /** Returns a plan that sends {@code reply} when it completes. */
    static Plan replyWith(CompletionStage<Reply> reply) {
        return new Deferred(reply.thenApply(Local::new));
    }

    /** Forwards {@code request} to an engine. The plan owns the request. */
    record Forward(Request request) implements Plan {}

    /** Sends a reply from the proxy itself. */
    record Local(Reply reply) implements Plan {}

    /** Completes the command without a response. */
    record Silent() implements Plan {}

    /** Waits for a plan that depends on a lookup. The stage completes on the session's event loop. */
    record Deferred(CompletionStage<Plan> plan) implements Plan {}

    /** Lets an engine compute the id of the session to kill. */
    record ComputeKill(KillStatement.Computed kill) implements Plan {}

    /** Receives and checks the rest of a long statement. */
    record ReceiveLong(int command, int textOffset, LongStatementCheck check) implements Plan {}

    /** Rejects a long statement after the client has sent all of it. */
    record RejectLong(ErrPacket error) implements Plan {}
}
