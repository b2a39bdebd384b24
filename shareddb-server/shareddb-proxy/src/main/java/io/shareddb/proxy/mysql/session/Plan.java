package io.shareddb.proxy.mysql.session;

import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.mysql.execution.LongStatementCheck;
import io.shareddb.proxy.mysql.execution.Request;
import io.shareddb.proxy.mysql.local.Reply;
import io.shareddb.proxy.mysql.sql.KillStatement;
import java.util.concurrent.CompletionStage;

/** The action that a client's command asks for. The {@link CommandHandler} carries it out. */
sealed interface Plan {
    Plan OK = new Local(Reply.OK);
    Plan SILENT = new Silent();

    /** Returns a plan that answers with {@code error}. */
    static Plan reject(ErrPacket error) {
        return new Local(new Reply.Failure(error));
    }

    /** Returns a plan that answers with {@code error} and closes the session. */
    static Plan fatal(ErrPacket error) {
        return new Local(new Reply.Fatal(error));
    }

    /** Returns a plan that sends {@code reply} when it is complete. */
    static Plan answer(CompletionStage<Reply> reply) {
        return new Deferred(reply.thenApply(Local::new));
    }

    /** An engine executes {@code request}, which the plan owns. */
    record Forward(Request request) implements Plan {}

    /** The proxy answers. */
    record Local(Reply reply) implements Plan {}

    /** The command is done and has no response. */
    record Silent() implements Plan {}

    /** The plan depends on a lookup. It completes on the session's event loop. */
    record Deferred(CompletionStage<Plan> plan) implements Plan {}

    /** An engine has to compute the id of the session to kill. */
    record ComputeKill(KillStatement.Computed kill) implements Plan {}

    /** The rest of a long statement has to be received and checked. */
    record ReceiveLong(int command, int textOffset, LongStatementCheck check) implements Plan {}

    /** A long statement is refused when the client has sent all of it. */
    record RejectLong(ErrPacket error) implements Plan {}
}
