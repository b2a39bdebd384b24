package io.shareddb.proxy.mysql.execution;

import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.stats.Execution;
import io.shareddb.proxy.stats.SlowStatement;
import io.shareddb.proxy.stats.SlowStatements;
import io.shareddb.proxy.stats.StatementCounter;
import io.shareddb.proxy.stats.StatementStatistics;
import org.jspecify.annotations.Nullable;

/**
 * Counts a session's statements, and remembers slow ones. Those of other nodes' sessions are counted there; here only
 * what their engine did is remembered. Event loop only.
 */
public final class StatementRecorder {
    private final Session session;

    StatementRecorder(Session session) {
        this.session = session;
    }

    /** Finds the counter for a statement that arrives; null where it is not counted. */
    public @Nullable StatementCounter counter(String key, String sql) {
        return session.isPeer()
                ? null
                : session.context()
                        .statistics()
                        .counter(key, sql, session.state().backslashEscapes());
    }

    /** The same for executions of a prepared statement. */
    public @Nullable StatementCounter counter(PreparedStatement prepared) {
        StatementCounter known = prepared.counter();
        if (known == null || known.isRetired()) {
            String sql = prepared.sql() == null ? "" : prepared.text();
            known = sql.isEmpty() ? null : counter(sql, sql);
            prepared.counter(known);
        }
        return known;
    }

    /** {@code request} was not executed, or nobody knows what became of it. */
    public void failed(Request request) {
        StatementCounter counter = request.counter();
        if (counter != null) {
            long micros = (System.nanoTime() - request.receivedNanos()) / 1_000;
            Execution execution = new Execution(micros, !session.servesLocally(), true, false, 0, 0);
            session.context().statistics().count(counter, database(), execution);
            if (SlowStatements.isSlow(micros)) {
                remember(request, execution, 0, new SlowStatement.Waits(micros, 0, 0, null, null));
            }
        }
    }

    /** {@code done} was answered. */
    public void answered(InFlightCommand done) {
        Request request = done.request();
        StatementCounter counter = request.counter();
        if (counter == null && !session.isPeer()) {
            return;
        }
        long micros = (System.nanoTime() - request.receivedNanos()) / 1_000;
        boolean slow = SlowStatements.isSlow(micros);
        if (counter != null || slow) {
            Execution execution = done.execution(micros);
            if (counter != null) {
                session.context().statistics().count(counter, database(), execution);
            }
            if (slow) {
                remember(request, execution, done.backend().threadId(), done.waits());
            }
        }
    }

    private String database() {
        return session.state().journal().database();
    }

    private void remember(Request request, Execution execution, long connection, SlowStatement.Waits waits) {
        String text = ShownStatement.of(request).summary();
        if (text == null) {
            return;
        }
        StatementStatistics statistics = session.context().statistics();
        String database = database();
        statistics
                .slow()
                .add(new SlowStatement(
                        System.currentTimeMillis(),
                        session.id(),
                        session.isPeer(),
                        connection,
                        session.account().map(account -> account.user()).orElse(""),
                        database.isEmpty() ? null : database,
                        text,
                        execution,
                        waits));
    }
}
