package io.shareddb.engine.mysql.flavor.mysql;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.admin.EventStates;
import io.shareddb.engine.mysql.admin.GlobalVariables;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.copy.LoadDialect;
import io.shareddb.engine.mysql.copy.LoadMarker;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.engine.snapshot.SnapshotFrame;
import io.shareddb.log.position.EnginePosition;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The MySQL-specific steps of loading a snapshot. */
record MySqlLoadDialect(EngineAccess access) implements LoadDialect {
    /** The size limit of a statement. Each statement is a transaction, and its undo log should stay small. */
    private static final long MAX_STATEMENT_BYTES = 64L << 20;

    /**
     * The table of previous passwords. It is the only account data that the server reads from its table on every use.
     */
    static final String PASSWORD_HISTORY_TABLE = "password_history";

    /** The system tables that define named time zones. Users may populate them. */
    static final List<String> TIME_ZONE_TABLES = List.of(
            "time_zone",
            "time_zone_name",
            "time_zone_transition",
            "time_zone_transition_type",
            "time_zone_leap_second");

    private static final Settings SETTINGS = new Settings(
            MySqlPosition.FAMILY,
            "MySQL",
            List.of(
                    "STOP REPLICA",
                    "RESET REPLICA ALL",
                    "SET GLOBAL event_scheduler=OFF",
                    "SET GLOBAL super_read_only=0", // The proxy blocks clients, and read_only blocks most of them too.
                    DDL_SESSION_SETUP + ", max_execution_time=0, unique_checks=0, sql_require_primary_key=0"),
            ROW_SESSION_SETUP + ", max_execution_time=0, unique_checks=0",
            MAX_STATEMENT_BYTES);

    @Override
    public Settings settings() {
        return SETTINGS;
    }

    @Override
    public EnginePosition position(String text) {
        return MySqlPosition.parse(text);
    }

    @Override
    public void clear(AdminSession session) {
        MySqlAccounts.dropAll(session);
        session.execute("DELETE FROM mysql." + GlobalVariables.TABLE_NAME);
        for (Map<String, @Nullable String> row : session.rows("SELECT Server_name AS n FROM mysql.servers")) {
            session.execute("DROP SERVER " + Quoting.identifier(AdminSession.text(row, "n")));
        }
    }

    /** Does nothing, because the accounts were loaded as statements. */
    @Override
    public void afterAccounts(AdminSession session) {}

    /**
     * Returns the statements that clear rows that already exist. Creating the accounts has added rows to the password
     * history, and a new engine already has time zones.
     */
    @Override
    public List<String> beforeRows(SnapshotFrame.Table table) {
        if (table.database().equals("mysql") && TIME_ZONE_TABLES.contains(table.name())) {
            return List.of("DELETE FROM mysql." + table.name());
        }
        return table.database().equals("mysql") && table.name().equals(PASSWORD_HISTORY_TABLE)
                ? List.of("DELETE FROM mysql." + PASSWORD_HISTORY_TABLE + " WHERE "
                        + MySqlAccounts.CLIENT_ACCOUNT_CONDITION)
                : List.of();
    }

    @Override
    public void afterRows(AdminSession session) {
        String disable = usesLegacySyntax(session) ? "DISABLE ON SLAVE" : "DISABLE ON REPLICA";
        for (Catalog.Program event : Catalog.of(session).events()) {
            if (event.status().equals("ENABLED")) {
                EventStates.alter(access, session, event, disable);
            }
        }
    }

    @Override
    public void finish(AdminSession session, EnginePosition position) {
        resetBinlog(session);
        session.execute("SET GLOBAL gtid_purged=" + Quoting.string(position.text()));
        MySqlPosition executed = MySqlPosition.executed(session);
        if (!executed.equals(position)) {
            throw new EngineException("after loading a copy the engine holds '" + executed.text() + "' (expected: '"
                    + position.text() + "')");
        }
        LoadMarker.clear(session);
        session.execute("SET PERSIST super_read_only=1");
    }

    /** Deletes the engine's binlog files and its executed GTIDs. */
    static void resetBinlog(AdminSession session) {
        session.execute(usesLegacySyntax(session) ? "RESET MASTER" : "RESET BINARY LOGS AND GTIDS");
    }

    private static boolean usesLegacySyntax(AdminSession session) {
        return session.value("SELECT VERSION()").matches("8\\.[01]\\..*");
    }
}
