package io.shareddb.proxy.mysql.execution;

import io.shareddb.engine.mysql.history.TransactionDecoder;
import io.shareddb.engine.mysql.origin.Origin;
import io.shareddb.log.position.Gtid;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.history.NodeHistory;
import io.shareddb.proxy.mysql.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Records in the transaction history which client made the transactions that a session commits on the local engine.
 * Event loop only.
 */
final class SessionOrigin {
    private static final int MOST_STATEMENTS = 10;
    private static final int LONGEST_PROGRAM = 64;

    private final Session session;
    private final List<String> statements = new ArrayList<>(0);
    private @Nullable Origin plain;

    SessionOrigin(Session session) {
        this.session = session;
    }

    /** Called when the engine has executed {@code request}, or its first statement. */
    void executed(Request request) {
        Statement statement = request.statement();
        if (!(statement.changesRows() || statement.callsRoutine())
                || statements.size() > MOST_STATEMENTS
                || history().filter(NodeHistory::recordsStatements).isEmpty()) {
            return;
        }
        String text =
                statements.size() < MOST_STATEMENTS ? ShownStatement.of(request).summary() : null;
        statements.add(text == null ? "…" : TransactionDecoder.withoutCredentials(text));
    }

    /** Called when the log contains {@code gtid}, which the session has just committed. */
    void committed(Gtid gtid) {
        if (plain == null) {
            plain = of(session.login().orElseThrow());
        }
        Origin origin = statements.isEmpty()
                ? plain
                : new Origin(plain.account(), plain.address(), plain.program(), statements);
        statements.clear();
        history().ifPresent(history -> history.committed(gtid, origin));
    }

    private static Origin of(SessionLogin login) {
        String program = login.program();
        return new Origin(
                login.holder().account().user(),
                login.holder().address().getHostAddress(),
                program.substring(0, Math.min(program.length(), LONGEST_PROGRAM)),
                List.of());
    }

    private Optional<NodeHistory> history() {
        return session.context().cluster().nodeHistory();
    }

    /** Called before a command is sent. */
    void sending() {
        if (!session.state().inTransaction()) {
            statements.clear();
        }
    }

    /** Called when the session is reset, possibly for a different user. */
    void reset() {
        plain = null;
    }
}
