package io.shareddb.proxy.mysql.execution;

import io.shareddb.engine.mysql.flavor.StatementPolicy.Refusal;
import io.shareddb.protocol.packet.ColumnDefinition;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.TextResult;
import io.shareddb.protocol.packet.TextRow;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.sql.SessionReferences;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.WarningsEffect;
import io.shareddb.proxy.mysql.state.Warnings;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Applies an engine's rules for the diagnostics area to the {@link Warnings} of a session, and answers
 * {@code SHOW WARNINGS} when no backend can. Event loop only.
 */
public final class SessionWarnings {
    private static final List<ColumnDefinition> COLUMNS =
            List.of(ColumnDefinition.text("Level"), ColumnDefinition.number("Code"), ColumnDefinition.text("Message"));

    /**
     * The answer for warnings that are lost. An error would make a driver fail the write that the warnings belong to.
     */
    private static final TextResult UNAVAILABLE = new TextResult(
            COLUMNS,
            List.of(TextRow.of("Warning", "1105", "The warnings of the previous statement are no longer available")));

    private static final ErrPacket OUT_OF_REACH = ProxyErrors.refused(new Refusal(
            "this query of the warnings",
            "the warnings of the previous statement are not on this engine connection; send only SHOW WARNINGS"));

    private static final int MAX_ROWS = 64; // A message has at most 512 characters.
    private static final String COPY_QUERY = "SHOW WARNINGS LIMIT " + (MAX_ROWS + 1);

    /** MariaDB clears the list only for a statement with a table. A derived table needs no privilege. */
    private static final String CLEARING_QUERY = "DO (SELECT 1 FROM (SELECT 1) t)";

    private SessionWarnings() {}

    /** Records an error that the proxy itself sends to the client. */
    public static void onOwnError(Session session, ErrPacket error) {
        session.state().forgetRowCount();
        if (!error.equals(OUT_OF_REACH)) { // That error advises the client to ask again.
            TextRow row = TextRow.of("Error", Integer.toString(error.number()), error.message());
            session.state().warnings().save(new TextResult(COLUMNS, List.of(row)));
        }
    }

    /** Records a statement that the proxy itself executes. A peer sends such statements without a client's request. */
    public static void onOwnStatement(Session session) {
        if (!session.isPeer()) {
            session.state().forgetRowCount();
            if (!session.engine().isMariaDb()) {
                session.state().warnings().clear();
            }
        }
    }

    /** Records a result of {@code command} that announces {@code count} warnings. */
    static void onResult(Session session, ClientCommand command, ConnectionRole role, int count) {
        Warnings warnings = session.state().warnings();
        // MySQL answers other commands, such as COM_INIT_DB, with the count of the previous statement.
        if (count > 0 && (runsStatement(command) || command.command() == CommandCode.STMT_FETCH)) {
            warnings.onRaised(role);
        } else if (warnings.arePresent() || warnings.areStaleOn(role)) {
            WarningsEffect effect = effectOf(session, command);
            if (effect == WarningsEffect.CLEARS) {
                warnings.onCleared(role);
            } else if (effect == WarningsEffect.UNKNOWN) {
                warnings.onMaybeCleared(role);
            }
        }
    }

    private static boolean runsStatement(ClientCommand command) {
        return command.command() == CommandCode.QUERY || command.isExecute();
    }

    private static WarningsEffect effectOf(Session session, ClientCommand command) {
        boolean mariaDb = session.engine().isMariaDb();
        Statement prepared = command.statementToPrepare();
        if (prepared != null) {
            boolean readsTables = prepared.kind() == Statement.Kind.READ && prepared.target() == Statement.Target.ANY;
            if (!mariaDb || prepared.changesRows() || readsTables) {
                return WarningsEffect.CLEARS;
            }
            return prepared.target() == Statement.Target.NO_TABLES ? WarningsEffect.KEEPS : WarningsEffect.UNKNOWN;
        }
        if (!runsStatement(command)) {
            return command.command() == CommandCode.FIELD_LIST ? WarningsEffect.CLEARS : WarningsEffect.KEEPS;
        }
        return command.statement().changesRows()
                ? WarningsEffect.CLEARS
                : WarningsEffect.of(command.executedText(), session.state().backslashEscapes(), mariaDb);
    }

    /** Saves the warnings of the idle {@code backend}, before a statement of the proxy clears them on MySQL. */
    static CompletionStage<Void> save(Session session, Backend backend) {
        Warnings warnings = session.state().warnings();
        if (!warnings.areOn(backend.route().role())
                || session.engine().isMariaDb()
                || !session.backends().contains(backend)) {
            return CompletableFuture.completedFuture(null);
        }
        session.client().recordActivity(); // The backend must not be released in the meantime.
        return InternalQuery.resultSet(backend, COPY_QUERY)
                .exceptionally(failure -> UNAVAILABLE)
                .thenAccept(rows -> warnings.save(rows.rows().size() > MAX_ROWS ? UNAVAILABLE : rows));
    }

    /** Clears stale warnings from {@code backend} if {@code command} would see them. Returns true if a step began. */
    static boolean beginStep(Session session, ClientCommand command, Backend backend, Runnable onCleared) {
        Warnings warnings = session.state().warnings();
        ConnectionRole role = backend.route().role();
        if (!warnings.areStaleOn(role) || !maySeeWarnings(session, command)) {
            return false;
        }
        warnings.onCleared(role);
        session.state().forgetCounts(role);
        InternalQuery.run(backend, CLEARING_QUERY).thenRun(onCleared);
        return true;
    }

    /** Answers or refuses {@code command} if it asks for warnings that {@code backend} lacks. Returns true if so. */
    static boolean answer(Session session, ClientCommand command, Backend backend, Consumer<ErrPacket> refuse) {
        Warnings warnings = session.state().warnings();
        if (!warnings.arePresent() || warnings.areOn(backend.route().role()) || !readsWarnings(session, command)) {
            return false;
        }
        // A forwarding proxy can ask the leader's proxy for its copy.
        if (command.command() == CommandCode.QUERY
                && (command.text().equals(COPY_QUERY) || SessionReferences.isShowWarnings(command.text()))) {
            TextResult rows = warnings.copy().orElse(UNAVAILABLE);
            session.state().forgetRowCount();
            session.client()
                    .reply(rows.payloads(session.capabilities(), session.state().lastStatus()));
        } else {
            refuse.accept(OUT_OF_REACH);
        }
        return true;
    }

    /** MySQL answers {@code COM_INIT_DB} with the count of earlier warnings, and appends its error to them. */
    private static boolean maySeeWarnings(Session session, ClientCommand command) {
        boolean escapes = session.state().backslashEscapes();
        return command.command() == CommandCode.INIT_DB
                || (runsStatement(command)
                        && SessionReferences.firstReaderOfWarnings(command.executedText(), escapes) >= 0);
    }

    private static boolean readsWarnings(Session session, ClientCommand command) {
        return command.command() != CommandCode.STMT_PREPARE
                && SessionReferences.readsWarnings(
                        command.executedText(), session.state().backslashEscapes());
    }
}
