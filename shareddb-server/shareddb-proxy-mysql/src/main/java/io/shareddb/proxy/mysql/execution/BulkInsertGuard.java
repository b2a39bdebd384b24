package io.shareddb.proxy.mysql.execution;

import static io.shareddb.proxy.mysql.execution.StepResult.NEXT;

import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.sql.Statement;
import java.util.regex.Pattern;

/**
 * Keeps {@code unique_checks} on while a session changes rows. With that variable and {@code foreign_key_checks} off,
 * MariaDB fills an empty table without undo records, and a duplicate key then discards rows whose events stay in the
 * binlog. An applier takes both variables from the events, and fails on such a duplicate too. Event loop only.
 */
final class BulkInsertGuard {
    private static final String VARIABLE = "unique_checks";
    private static final Pattern MENTION = Pattern.compile("(?i)" + VARIABLE + "(?!\\s*=\\s*(?:1|ON)\\s*(?:,|$))");

    private final Session session;

    BulkInsertGuard(Session session) {
        this.session = session;
    }

    /** The step that turns the checks on before a statement that may change rows, if they may be off. */
    StepResult run(Execution execution, ClientCommand command, Backend writer) {
        Statement statement = command.statement();
        if (!writer.isMariaDb() || statement.kind() == Statement.Kind.READ || !command.runsStatement()) {
            return NEXT;
        }
        if (!statement.changesRows() && mayDisable(command.executedText())) {
            session.state().markMayLoadInBulk();
        }
        if (statement.kind() == Statement.Kind.SET
                || execution.hasEndedBulkMode()
                || !mayBeDisabled()
                || !Diagnostics.allowsQueriesBefore(session, command)) {
            return NEXT;
        }
        execution.markBulkModeEnded();
        return StepResult.restartAfter(InternalQuery.run(writer, "SET " + VARIABLE + " = 1"));
    }

    private boolean mayBeDisabled() {
        return session.state().mayLoadInBulk()
                || session.state().variables().statementsFor(VARIABLE).anyMatch(BulkInsertGuard::mayDisable);
    }

    private static boolean mayDisable(String sql) {
        return MENTION.matcher(sql).find();
    }
}
