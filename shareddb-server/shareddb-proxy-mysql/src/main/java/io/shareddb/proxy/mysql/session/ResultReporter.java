package io.shareddb.proxy.mysql.session;

import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.listener.StatementResult;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Tells an embedder's listener how the statements of one session end. Idle without a listener. Event loop only. */
final class ResultReporter {
    /** The class of SQLSTATE for a lost connection. */
    private static final String CONNECTION_EXCEPTION = "08";

    private static final String GENERAL_ERROR = "HY000";

    private final Session session;
    private @Nullable ListenerCall current;

    ResultReporter(Session session) {
        this.session = session;
    }

    /** Begins a command with a statement, and returns its call of the listener, if there is a listener. */
    Optional<ListenerCall> begin() {
        Optional<ListenerCall> call =
                session.clusterAccess().statementListener().map(listener -> new ListenerCall(listener, session));
        if (call.isPresent()) {
            current = call.get();
            session.client().clearSentError();
        }
        return call;
    }

    /** Reports the current statement, whose response is complete. */
    void onAnswered() {
        if (current != null) {
            report(current, outcomeOf(session.client().sentError()));
        }
    }

    /** Reports the current statement, whose session has ended. */
    void onClosed() {
        if (current != null) {
            report(current, new StatementResult.Unknown());
        }
    }

    private static StatementResult.Outcome outcomeOf(@Nullable ErrPacket error) {
        if (error == null) {
            return new StatementResult.Succeeded();
        }
        String sqlState = Objects.requireNonNullElse(error.sqlState(), GENERAL_ERROR);
        return sqlState.startsWith(CONNECTION_EXCEPTION)
                ? new StatementResult.Unknown()
                : new StatementResult.Failed(error.number(), sqlState, error.message());
    }

    private void report(ListenerCall call, StatementResult.Outcome outcome) {
        current = null;
        call.reportResult(outcome);
    }
}
