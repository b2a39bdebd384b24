package io.shareddb.proxy.mysql.execution;

import io.shareddb.protocol.packet.ColumnDefinition;
import io.shareddb.protocol.packet.TextResult;
import io.shareddb.protocol.packet.TextRow;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.sql.SessionReferences;
import io.shareddb.proxy.mysql.state.SessionState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Copies a statement's warnings before the proxy sends a statement of its own, which clears them on MySQL. The proxy
 * then answers {@code SHOW WARNINGS} from the copy. Event loop only.
 *
 * @see "MySQL Reference Manual: How the Diagnostics Area is Cleared and Populated"
 */
final class WarningCopy {
    /**
     * The answer for warnings that are lost. An error would make a driver fail the write that the warnings belong to.
     */
    static final TextResult UNAVAILABLE = new TextResult(
            List.of(ColumnDefinition.text("Level"), ColumnDefinition.number("Code"), ColumnDefinition.text("Message")),
            List.of(TextRow.of("Warning", "1105", "The warnings of the previous statement are no longer available")));

    private static final int MAX_ROWS = 64; // A message has at most 512 characters.
    private static final String QUERY = "SHOW WARNINGS LIMIT " + (MAX_ROWS + 1);

    private WarningCopy() {}

    /** Returns whether a copy answers {@code command}. A forwarding proxy can ask the leader's proxy for its copy. */
    static boolean answers(ClientCommand command) {
        return command.command() == CommandCode.QUERY
                && (command.text().equals(QUERY) || SessionReferences.isShowWarnings(command.text()));
    }

    /** Saves the warnings of the idle {@code backend} in the session's state, if a statement would clear them. */
    static CompletionStage<Void> save(Session session, Backend backend) {
        SessionState state = session.state();
        if (!state.hasDiagnostics()
                || session.engine().isMariaDb()
                || !state.knowsLastStatement(backend.route().role())
                || !session.backends().contains(backend)) {
            return CompletableFuture.completedFuture(null);
        }
        session.client().recordActivity(); // The backend must not be released in the meantime.
        return InternalQuery.resultSet(backend, QUERY)
                .exceptionally(failure -> UNAVAILABLE)
                .thenAccept(warnings -> state.saveWarnings(warnings.rows().size() > MAX_ROWS ? UNAVAILABLE : warnings));
    }
}
