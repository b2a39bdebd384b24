package io.shareddb.engine.postgresql.server;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Keeps a database's event triggers from running with the operator's rights. Stateless. */
public final class EventTriggers {
    /** Disables the triggers, and generates the statements that restore them. */
    private static final String SUSPEND = """
            UPDATE pg_event_trigger t SET evtenabled = 'D' FROM pg_event_trigger prior WHERE prior.oid = t.oid
            RETURNING format('UPDATE pg_event_trigger SET evtenabled = %L WHERE oid = %s', prior.evtenabled, t.oid)""";

    private EventTriggers() {}

    /** Runs DDL in a transaction of its own, in which no event trigger fires. Other sessions keep the triggers. */
    public static void executeWithout(Connection connection, String... statements) throws SQLException {
        connection.setAutoCommit(false);
        try {
            List<String> resume = Sql.column(connection, SUSPEND);
            Sql.execute(connection, statements);
            Sql.execute(connection, resume.toArray(String[]::new));
            connection.commit();
        } catch (SQLException e) {
            connection.rollback();
            throw e;
        } finally {
            connection.setAutoCommit(true);
        }
    }
}
