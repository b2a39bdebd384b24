package io.shareddb.engine.mysql.flavor.mariadb;

import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.copy.LoadDialect;
import io.shareddb.engine.mysql.copy.LoadMarker;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.engine.snapshot.SnapshotFrame;
import io.shareddb.log.position.EnginePosition;
import java.util.List;

/** The MariaDB-specific steps of loading a snapshot. */
final class MariaDbLoadDialect implements LoadDialect {
    private static final long MAX_STATEMENT_BYTES = 1L << 30;

    /**
     * The session settings for loading rows. History rows are inserted unchanged.
     *
     * <p>{@code unique_checks} stays on. With it off as well, MariaDB fills an empty table in bulk, which is a quarter
     * faster but can deadlock (seen with 11.4.5). At its end, the bulk insert holds the root page and waits for the
     * index, while a reader of the table holds the index and waits for the root page.
     */
    private static final String ROW_SESSION =
            ROW_SESSION_SETUP + ", max_statement_time=0, check_constraint_checks=0, system_versioning_insert_history=1";

    private static final Settings SETTINGS = new Settings(
            MariaDbPosition.FAMILY,
            "MariaDB",
            List.of(
                    DDL_SESSION_SETUP + ", max_statement_time=0",
                    "STOP SLAVE",
                    "RESET SLAVE ALL",
                    "SET GLOBAL event_scheduler=OFF"),
            ROW_SESSION,
            MAX_STATEMENT_BYTES);

    @Override
    public Settings settings() {
        return SETTINGS;
    }

    @Override
    public EnginePosition position(String text) {
        return MariaDbPosition.parse(text);
    }

    @Override
    public void clear(AdminSession session) {
        for (String name : MariaDbSystemTables.NAMES) {
            session.execute("DELETE FROM mysql." + name + " WHERE " + MariaDbSystemTables.userRowsCondition(name));
        }
    }

    /** Reloads the privileges, because the accounts were loaded as rows of the system tables. */
    @Override
    public void afterAccounts(AdminSession session) {
        session.execute("FLUSH PRIVILEGES");
    }

    @Override
    public List<String> beforeRows(SnapshotFrame.Table table) {
        return List.of();
    }

    @Override
    public void afterRows(AdminSession session) {
        session.execute("UPDATE mysql.event SET status='SLAVESIDE_DISABLED' WHERE status='ENABLED'");
    }

    @Override
    public void finish(AdminSession session, EnginePosition position) {
        session.execute("RESET MASTER");
        session.execute("SET GLOBAL gtid_slave_pos=" + Quoting.string(position.text()));
        LoadMarker.clear(session);
    }
}
