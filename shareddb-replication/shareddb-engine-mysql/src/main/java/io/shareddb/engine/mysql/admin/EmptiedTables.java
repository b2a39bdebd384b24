package io.shareddb.engine.mysql.admin;

import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the {@code MEMORY} tables that the start of an engine has emptied. Thread-safe; methods block.
 *
 * <p>An engine logs a {@code TRUNCATE TABLE} when a session first opens such a table, even if the engine is read-only.
 * On a follower, that is an errant transaction. The operator therefore initializes the tables without the binlog, and
 * logs the statement itself when the engine leads. A failure only causes a warning, because the node can work without
 * these steps.
 */
public final class EmptiedTables {
    private static final Logger log = LoggerFactory.getLogger(EmptiedTables.class);

    private final EngineAccess engine;
    private @Nullable List<TableName> unannounced; // Null until the tables are listed. Guarded by this.

    EmptiedTables(EngineAccess engine) {
        this.engine = engine;
    }

    /**
     * Initializes the tables of a MySQL engine that has just started and has applied nothing. MySQL logs its statement
     * in a session of its own, which ignores {@code sql_log_bin}. Only {@code TRUNCATE TABLE} does not open the table.
     */
    public static void recreateOnMySql(EngineAccess engine) {
        try (BulkConnection connection = connect(engine)) {
            List<TableName> tables = Catalog.of(connection).memoryTables();
            if (tables.isEmpty()) {
                return;
            }
            connection.execute("SET sql_log_bin=0");
            connection.execute("SET GLOBAL super_read_only=0");
            try {
                for (TableName table : tables) {
                    connection.execute("TRUNCATE TABLE " + table.quoted());
                }
            } finally {
                connection.execute("SET GLOBAL super_read_only=1");
            }
        } catch (IOException | EngineException e) {
            log.warn("cannot initialize the MEMORY tables: {}", FailureText.of(e));
        }
    }

    /**
     * Lists the tables, unless an earlier call has done so. Changes no rows, so the engine need not have restarted.
     *
     * @param open whether to open each table without the binlog, which initializes it on MariaDB
     */
    public synchronized void record(boolean open) {
        if (unannounced != null) {
            return;
        }
        try (BulkConnection connection = connect(engine)) {
            List<TableName> tables = Catalog.of(connection).memoryTables();
            unannounced = tables;
            if (open) {
                connection.execute("SET sql_log_bin=0");
                for (TableName table : tables) {
                    var _ = isEmpty(table, connection);
                }
            }
        } catch (IOException | EngineException e) {
            log.warn("cannot initialize the MEMORY tables: {}", FailureText.of(e));
        }
    }

    /**
     * Empties on all nodes the recorded tables that are still empty here, because the other engines may have kept their
     * rows. The engine must lead, and clients must not write yet.
     */
    synchronized void announce() {
        List<TableName> tables = unannounced;
        unannounced = List.of();
        if (tables == null || tables.isEmpty()) {
            return;
        }
        try (BulkConnection connection = connect(engine)) {
            for (TableName table : tables) {
                boolean unchanged = Catalog.of(connection)
                        .table(table.database(), table.name())
                        .filter(table::equals)
                        .isPresent();
                if (unchanged && isEmpty(table, connection)) {
                    connection.execute("TRUNCATE TABLE " + table.quoted());
                }
            }
        } catch (IOException | EngineException e) {
            log.warn("cannot empty the followers' MEMORY tables: {}", FailureText.of(e));
        }
    }

    private static boolean isEmpty(TableName table, BulkConnection connection) throws IOException {
        return connection.rows("SELECT 1 FROM " + table.quoted() + " LIMIT 1").isEmpty();
    }

    private static BulkConnection connect(EngineAccess engine) throws IOException {
        BulkConnection connection = BulkConnection.open(engine);
        try {
            connection.setReadTimeout(Engine.READ_TIMEOUT);
            connection.execute("SET lock_wait_timeout=1");
            return connection;
        } catch (IOException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }
}
