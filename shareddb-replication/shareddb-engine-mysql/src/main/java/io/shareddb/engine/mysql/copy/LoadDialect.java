package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.snapshot.SnapshotFrame;
import io.shareddb.log.position.EnginePosition;
import java.util.List;

/** The flavor-specific steps of loading a snapshot. Stateless. */
public interface LoadDialect {
    /**
     * The assignments that all loading sessions share.
     */
    String SESSION_SETUP = "SET SESSION sql_log_bin=0, time_zone='+00:00', foreign_key_checks=0, innodb_strict_mode=0,"
            + " net_read_timeout=3600, lock_wait_timeout=60";

    /** The start of the statement that configures the session that creates objects. */
    String DDL_SESSION_SETUP = SESSION_SETUP + ", sql_mode='NO_AUTO_VALUE_ON_ZERO'";

    /** The start of the statement that configures a session that loads rows. */
    String ROW_SESSION_SETUP = SESSION_SETUP
            + ", sql_mode='NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', max_error_count=1000, autocommit=0";

    /**
     * The names, statements and limits of one flavor.
     *
     * @param family the name of the flavor, as in the snapshot's header
     * @param product the product name for messages
     * @param setup the statements that run before the first change; they configure the session and stop replication
     * @param rowSessionSetup the statement that configures a connection that loads rows
     * @param statementBytes the amount of data in bytes after which a {@code LOAD DATA} statement is ended
     */
    record Settings(String family, String product, List<String> setup, String rowSessionSetup, long statementBytes) {}

    Settings settings();

    EnginePosition position(String text);

    /** Removes the accounts and any other remaining data. Called after all databases are dropped. */
    void clear(AdminSession session);

    /** Called after accounts and their privileges are loaded, and before views are created. */
    void afterAccounts(AdminSession session);

    /** Returns the statements that a connection executes before it loads the rows of {@code table}. */
    List<String> beforeRows(SnapshotFrame.Table table);

    /** Called after the last row. The changes are committed afterwards. */
    void afterRows(AdminSession session);

    /**
     * Empties the binlog, sets the engine's position and makes the engine read-only. Called after everything is
     * committed.
     */
    void finish(AdminSession session, EnginePosition position);
}
