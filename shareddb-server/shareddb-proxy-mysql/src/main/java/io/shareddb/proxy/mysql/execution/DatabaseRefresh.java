package io.shareddb.proxy.mysql.execution;

import static io.shareddb.proxy.mysql.execution.StepResult.NEXT;
import static io.shareddb.proxy.mysql.execution.StepResult.RESTART;
import static io.shareddb.proxy.mysql.execution.StepResult.completed;

import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.execution.StepResult.Fail;
import io.shareddb.proxy.mysql.execution.StepResult.Outcome;
import io.shareddb.proxy.mysql.execution.StepResult.Pending;
import io.shareddb.proxy.mysql.wire.ProxyErrors;

/**
 * The step that gives DDL the current collation of the default database. A MariaDB connection keeps that collation
 * until it selects another database, even after another session has altered it. The followers would then create a table
 * with another character set than the leader. Event loop only.
 */
final class DatabaseRefresh {
    private static final String IS_OUTDATED = "SELECT CAST(COUNT(*) AS BINARY) FROM information_schema.schemata"
            + " WHERE schema_name = DATABASE() AND default_collation_name <> @@collation_database LIMIT 1";
    private static final String OTHER_DATABASE = "information_schema";
    private static final int TOO_BIG_SELECT = 1104; // The session's max_join_size also limits the query.

    private DatabaseRefresh() {}

    /** Leaves a default database whose collation is outdated. The next pass of the steps selects it again. */
    static StepResult run(Session session, ClientCommand command, Backend writer) {
        long seq = session.clusterAccess().databasesSeq();
        if (seq <= writer.databaseSeq() || !command.statement().mayCommitRepeatedly() || !writer.isMariaDb()) {
            return NEXT;
        }
        writer.diagnostics().clear();
        return new Pending(InternalQuery.run(writer, IS_OUTDATED).thenCompose(outdated -> {
            boolean unknown = outdated.error()
                    .filter(error -> error.number() == TOO_BIG_SELECT)
                    .isPresent();
            if (!unknown && outdated.value().filter(count -> !count.equals("0")).isEmpty()) {
                return completed(onChecked(writer, seq, outdated));
            }
            return InternalQuery.use(writer, OTHER_DATABASE).thenApply(left -> onChecked(writer, seq, left));
        }));
    }

    private static Outcome onChecked(Backend writer, long seq, InternalQuery.Result result) {
        if (result.error()
                .filter(error -> !ProxyErrors.isPasswordExpired(error))
                .isEmpty()) {
            writer.databaseSeq(seq);
            return RESTART;
        }
        return result.isLost() ? RESTART : new Fail(result.error().orElseThrow());
    }
}
