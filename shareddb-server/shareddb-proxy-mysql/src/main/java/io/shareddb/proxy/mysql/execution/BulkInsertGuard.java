package io.shareddb.proxy.mysql.execution;

import static io.shareddb.proxy.mysql.execution.StepResult.NEXT;

import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.sql.Statement;
import java.util.regex.Pattern;

/**
 * Keeps a failed statement from discarding the earlier rows of its transaction. With {@code unique_checks} and
 * {@code foreign_key_checks} off, MariaDB fills an empty table without undo records. An error then rolls back all of
 * those rows, but leaves their events in the binlog. A savepoint ends that mode. Event loop only.
 */
final class BulkInsertGuard {
    private static final String VARIABLE = "unique_checks";
    private static final Pattern MENTION = Pattern.compile("(?i)" + VARIABLE + "(?!\\s*=\\s*(?:1|ON)\\s*(?:,|$))");

    private final Session session;

    BulkInsertGuard(Session session) {
        this.session = session;
    }

    /** The step that sets a savepoint before a change of rows, if the session may have turned the checks off. */
    StepResult run(Execution execution, ClientCommand command, Backend writer) {
        Statement statement = command.statement();
        if (!writer.isMariaDb() || statement.kind() == Statement.Kind.READ || !command.runsStatement()) {
            return NEXT;
        }
        // A BINLOG statement can leave its last rows event open, and followers reject a savepoint in that place.
        if (command.executedText().startsWith("BINLOG ")) {
            session.state().markWritesEvents();
        }
        if (session.state().writesEvents()) {
            return NEXT;
        }
        if (!statement.changesRows()) {
            if (mayDisable(command.executedText())) {
                session.state().markMayLoadInBulk();
            }
            return NEXT;
        }
        if (!session.state().inTransaction()
                || execution.hasEndedBulkMode()
                || !(session.state().mayLoadInBulk()
                        || session.state().variables().statementsFor(VARIABLE).anyMatch(BulkInsertGuard::mayDisable))
                || !Diagnostics.allowsQueriesBefore(session, command)) {
            return NEXT;
        }
        execution.markBulkModeEnded();
        // The savepoint fails if the transaction has used Aria, which must not fail the client's statement.
        return StepResult.restartAfter(InternalQuery.run(writer, "SAVEPOINT shareddb_bulk"));
    }

    private static boolean mayDisable(String sql) {
        return MENTION.matcher(sql).find();
    }
}
