package io.shareddb.proxy.mysql.execution;

import static io.shareddb.proxy.mysql.execution.StepResult.NEXT;
import static io.shareddb.proxy.mysql.sql.StateKind.DATABASE;
import static io.shareddb.proxy.mysql.sql.StateKind.FOUND_ROWS;
import static io.shareddb.proxy.mysql.sql.StateKind.ROW_COUNT;
import static io.shareddb.proxy.mysql.sql.StateKind.WARNINGS;

import io.shareddb.engine.mysql.flavor.StatementPolicy.Refusal;
import io.shareddb.engine.mysql.sql.HintScanner;
import io.shareddb.protocol.packet.ColumnDefinition;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.TextResult;
import io.shareddb.protocol.packet.TextRow;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.command.Request;
import io.shareddb.proxy.mysql.sql.SessionReferences;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.StateUsage;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Keeps a session's warnings and counts those of one server. A command that reads such a value runs only on a backend
 * that {@linkplain Backend#diagnostics has it}. Three rules make that the usual case:
 *
 * <ol>
 *   <li>A session keeps its backends until the engine runs short.
 *   <li>It changes the backend only for a statement that uses a table or needs the leader.
 *   <li>The proxy defers its own queries until {@link #allowsQueriesBefore} permits them.
 * </ol>
 *
 * <p>Event loop only.
 */
public final class Diagnostics {
    private static final List<ColumnDefinition> COLUMNS =
            List.of(ColumnDefinition.text("Level"), ColumnDefinition.number("Code"), ColumnDefinition.text("Message"));

    /** The answer for lost warnings. An error would make a driver fail the write that they belong to. */
    private static final TextRow NOTICE =
            TextRow.of("Warning", "1105", "The warnings of the previous statement are no longer available");

    /** MariaDB clears the list only for a statement with a table. A derived table needs no privilege. */
    private static final String CLEARING_QUERY = "DO (SELECT 1 FROM (SELECT 1) t)";

    private static final HintScanner COUNTING = new HintScanner(List.of("sql_calc_found_rows"));

    private Diagnostics() {}

    /** Records an error that the proxy itself sends to the client. */
    public static void onOwnError(Session session, ErrPacket error) {
        session.backends().forget(ROW_COUNT, null);
        session.backends().forget(WARNINGS, null);
        if (!error.equals(refusal(WARNINGS))) { // That error advises the client to ask again.
            session.state().warnings(TextRow.of("Error", Integer.toString(error.number()), error.message()));
        }
    }

    /** Records a statement that the proxy itself executes. A peer sends such statements without a client's request. */
    public static void onOwnStatement(Session session) {
        if (!session.isPeer()) {
            session.backends().forget(ROW_COUNT, null);
            if (!session.engine().isMariaDb()) {
                session.backends().forget(WARNINGS, null);
                session.state().warnings(null);
            }
        }
    }

    /** Records a response that the client receives. */
    static void onCompleted(Session session, ResponseListener response) {
        Backend backend = response.backend();
        ClientCommand command = response.request();
        Set<StateKind> held = backend.diagnostics();
        boolean escapes = session.state().backslashEscapes();
        boolean present = session.state().warnings() != null;
        boolean raised = response.failed() || response.warned();
        if (raised || ((present || backend.mayListWarnings()) && replacesWarnings(session, command, backend))) {
            held.add(WARNINGS);
            backend.mayListWarnings(raised);
            present = raised;
        }
        session.state().warnings(present ? NOTICE : null);
        if (command.runsStatement() || response.failed()) {
            held.add(ROW_COUNT);
        }
        if (!held.contains(FOUND_ROWS)
                && !response.failed()
                && command.runsStatement()
                && StateUsage.countsRows(command.executedText(), escapes, response.returnedRows())) {
            held.add(FOUND_ROWS);
        }
        if (command.runsStatement()) {
            boolean counts = response.returnedRows() && COUNTING.occursIn(command.executedText());
            session.backends().counting(counts ? backend : null);
        }
        for (StateKind kind : StateUsage.DIAGNOSTICS) {
            session.backends().forget(kind, backend);
            if (command.statement().mayPin() && StateUsage.isQuoted(kind, command.executedText(), escapes)) {
                session.state().quotedReads().add(kind);
            }
        }
    }

    private static boolean replacesWarnings(Session session, ClientCommand command, Backend backend) {
        Statement prepared = command.statementToPrepare();
        if (prepared != null) {
            return !backend.isMariaDb()
                    || prepared.changesRows()
                    || command.statement().target() == Statement.Target.ANY;
        }
        return command.statement().changesRows()
                || command.command() == CommandCode.FIELD_LIST
                || StateUsage.replaces(
                        WARNINGS, command.executedText(), session.state().backslashEscapes(), backend.isMariaDb());
    }

    /** Returns whether {@code request} will overwrite the traces of the proxy's queries, instead of reading them. */
    static boolean allowsQueriesBefore(Session session, Request request) {
        return request instanceof ClientCommand command
                && command.runsStatement()
                && command.reads(session, StateUsage.DIAGNOSTICS).isEmpty();
    }

    /** The step that clears the warnings which the session has left behind on {@code backend}. */
    static StepResult clearWarnings(Session session, ClientCommand command, Backend backend) {
        if (session.state().warnings() != null
                || !backend.mayListWarnings()
                || !command.hasResponse()
                || (replacesWarnings(session, command, backend)
                        && command.reads(session, Set.of(WARNINGS)).isEmpty())) {
            return NEXT;
        }
        backend.diagnostics().clear();
        return StepResult.restartAfter(InternalQuery.run(backend, CLEARING_QUERY)
                .thenAccept(result -> {
                    backend.mayListWarnings(false);
                    result.error().ifPresent(error -> session.state().warnings(NOTICE));
                }));
    }

    /** Answers or refuses {@code command} if it reads a value that {@code backend} lacks. Returns true if so. */
    static boolean answer(
            Session session, Execution execution, ClientCommand command, Backend backend, Consumer<ErrPacket> refuse) {
        TextRow substitute = session.state().warnings();
        Set<StateKind> missing =
                substitute == null ? EnumSet.of(ROW_COUNT, FOUND_ROWS) : EnumSet.of(ROW_COUNT, FOUND_ROWS, WARNINGS);
        missing.removeAll(backend.diagnostics());
        if (execution.isDatabaseUnavailable() && backend.database().isEmpty()) {
            missing.add(DATABASE);
        }
        Set<StateKind> used = command.reads(session, missing);
        if (used.isEmpty()) {
            return false;
        }
        if (substitute != null
                && command.command() == CommandCode.QUERY
                && SessionReferences.isShowWarnings(command.text())) {
            session.backends().forget(ROW_COUNT, null);
            List<TextRow> saved = session.state().savedWarnings();
            session.client()
                    .reply(new TextResult(COLUMNS, saved.isEmpty() ? List.of(substitute) : saved)
                            .payloads(session.capabilities(), session.state().lastStatus()));
        } else {
            refuse.accept(refusal(used.iterator().next()));
        }
        return true;
    }

    private static ErrPacket refusal(StateKind kind) {
        return ProxyErrors.refused(
                switch (kind) {
                    case DATABASE ->
                        new Refusal("DATABASE()", "the default database is gone; select another one with USE");
                    case WARNINGS ->
                        new Refusal(
                                "this query of the warnings",
                                "the warnings of the previous statement are not on this engine connection;"
                                        + " send only SHOW WARNINGS");
                    default ->
                        new Refusal(
                                kind.name(),
                                "this engine connection does not have the value; ask directly after the"
                                        + " statement and in the same transaction, or use the driver's row count");
                });
    }
}
