package io.shareddb.engine.mysql.flavor.mariadb;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.admin.AdminSession;
import io.shareddb.engine.mysql.admin.Columns;
import io.shareddb.engine.mysql.admin.Content;
import io.shareddb.engine.mysql.admin.Quoting;
import io.shareddb.engine.mysql.admin.TableName;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.engine.mysql.copy.CopyTarget;
import io.shareddb.engine.mysql.copy.CopyWriter;
import io.shareddb.engine.mysql.copy.RowReaders;
import io.shareddb.engine.mysql.copy.SqlSnapshotSource;
import io.shareddb.engine.mysql.copy.TableCopy;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.snapshot.SnapshotFrame;
import io.shareddb.engine.snapshot.SnapshotFrame.Statement.Kind;
import io.shareddb.engine.snapshot.TableSize;
import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a logical snapshot of a MariaDB engine within one consistent read.
 *
 * <p>The read makes the rows of InnoDB tables consistent with the position. The schema and all other tables are
 * verified afterwards: if any of them has changed since before the read began, the snapshot restarts.
 *
 * <p>On a follower, DDL is blocked until the snapshot is complete, and so is an applier that reaches a DDL statement.
 * On a leader, nothing is blocked at first. Constant DDL would then prevent the snapshot from ever completing, so from
 * the third attempt on DDL is blocked on the leader too.
 */
final class MariaDbSnapshotSource implements SqlSnapshotSource {
    private static final Logger log = LoggerFactory.getLogger(MariaDbSnapshotSource.class);
    private static final int MAX_ATTEMPTS = 20;
    private static final int FREE_ATTEMPTS = 2; // These attempts do not block DDL on a leader.
    private static final int READERS = 4;
    static final List<String> SETUP = List.of(
            "SET SESSION sql_log_bin=0, sql_mode='', time_zone='+00:00', max_statement_time=0, net_write_timeout=3600,"
                    + " sql_quote_show_create=1, lock_wait_timeout=30, innodb_lock_wait_timeout=3600",
            "SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ");

    /**
     * Takes the global read lock with a short timeout, to avoid long stalls. Without the lock, fewer connections read
     * in parallel.
     */
    private static final String LOCK =
            "SET STATEMENT max_statement_time=2, lock_wait_timeout=2 FOR FLUSH TABLES WITH READ LOCK";

    /**
     * The error codes that indicate concurrent DDL: table definition changed since the read began; lock wait timeout;
     * unknown database, table or trigger; wrong object type; unknown sequence.
     */
    private static final Set<Integer> SCHEMA_MOVED = Set.of(1412, 1205, 1049, 1146, 1360, 1347, 4089);

    private final EngineAccess access;

    MariaDbSnapshotSource(EngineAccess access) {
        this.access = access;
    }

    @Override
    public EnginePosition copyTo(CopyTarget target) throws IOException {

        for (int attempt = 1; ; attempt++) {
            try (RowReaders readers = RowReaders.open(access, READERS, SETUP);
                    BulkConnection plain = RowReaders.connect(access, SETUP);
                    AdminSession side = AdminSession.open(access.administration());
                    DefinitionLock lock = new DefinitionLock(access)) {
                side.discardOnClose();
                SETUP.forEach(side::execute);
                boolean following = side.row("SHOW SLAVE STATUS")
                        .filter(row ->
                                AdminSession.text(row, "slave_sql_running").equals("Yes"))
                        .isPresent();
                if (following || attempt > FREE_ATTEMPTS) {
                    lock.take();
                }
                return new Copy(readers, plain, side, target).run(following);
            } catch (SchemaMovedException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw new EngineException(
                            "cannot copy the engine: its schema changed during each of " + attempt + " attempts, last: "
                                    + e.getMessage(),
                            e);
                }
                log.info("restarting the copy: attempt={} reason={}", attempt, e.getMessage());
                target.restart(String.valueOf(e.getMessage()));
            }
        }
    }

    /** Returns the position of the consistent read of {@code reader}. */
    static MariaDbPosition positionOf(BulkConnection reader) throws IOException {
        return Copy.position(reader);
    }

    private static final class SchemaMovedException extends Exception {
        private static final long serialVersionUID = 1;

        SchemaMovedException(String message) {
            super(message);
        }
    }

    /** One attempt to take the snapshot. */
    private static final class Copy {
        private final RowReaders readers; // The consistent read; InnoDB only, as savepoints require.
        private final BulkConnection plain; // Reads non-transactional tables.
        private final AdminSession side; // Reads everything else.
        private final CopyTarget copy;
        private final List<SnapshotFrame> afterRows = new ArrayList<>();
        private Map<String, TableSize> sizes = Map.of();

        Copy(RowReaders readers, BulkConnection plain, AdminSession side, CopyTarget copy) {
            this.readers = readers;
            this.plain = plain;
            this.side = side;
            this.copy = copy;
        }

        /**
         * Takes the snapshot. A listed object that is missing, or that has changed since the read began, is reported as
         * a schema change.
         */
        MariaDbPosition run(boolean following) throws IOException, SchemaMovedException {
            try {
                return tryOnce(following);
            } catch (EngineException e) {
                if (SCHEMA_MOVED.contains(EngineErrors.code(e))) {
                    throw new SchemaMovedException(String.valueOf(e.getMessage()));
                }
                throw e;
            }
        }

        private MariaDbPosition tryOnce(boolean following) throws IOException, SchemaMovedException {
            String before = Catalog.fingerprint(side);
            MariaDbPosition position = begin(following);
            List<TableName> tables = Content.tables(side);
            sizes = Content.sizes(side);
            List<SnapshotFrame> definitions = definitions(tables);
            copy.header(new SnapshotFrame.Header(
                    MariaDbPosition.FAMILY, side.value("SELECT VERSION()"), position.text(), Content.bytes(sizes)));
            copy.write(definitions);
            for (String name : Catalog.SYSTEM_TABLES) {
                TableName table = new TableName("mysql", name, "BASE TABLE", "Aria");
                copy.rows(plain, copyOf(table, " WHERE " + Catalog.condition(name)));
            }
            List<TableCopy> transactional = new ArrayList<>();
            for (TableName table : tables) {
                if (!hasRows(table)) {
                    continue;
                }
                if (table.transactional()) {
                    transactional.add(copyOf(table, ""));
                } else {
                    copy.rows(plain, copyOf(table, ""));
                }
            }
            if (!Catalog.fingerprint(side).equals(before)) {
                throw new SchemaMovedException("definitions changed while they were read");
            }
            readers.read(transactional, this::rows);
            copy.write(afterRows);
            copy.end();
            return position;
        }

        /**
         * Starts the consistent read on all connections. On a follower, the applier is blocked briefly so that all
         * connections see the same position. On a leader, nothing is blocked, and only connections that happen to see
         * the same last transaction are kept.
         */
        private MariaDbPosition begin(boolean following) throws IOException {
            boolean locked = following && lock();
            try {
                readers.execute("START TRANSACTION WITH CONSISTENT SNAPSHOT");
            } finally {
                if (locked) {
                    side.execute("UNLOCK TABLES");
                }
            }
            MariaDbPosition position = readers.agree(Copy::position);
            log.info("starting a copy: position={} readers={}", position.text(), readers.count());
            return position;
        }

        private boolean lock() {
            try {
                side.executeRaw(LOCK);
                return true;
            } catch (SQLException e) {
                log.info("the applier is busy, so the copy uses fewer connections: {}", e.getMessage());
                return false;
            }
        }

        private void rows(BulkConnection by, TableCopy table) throws IOException {
            by.execute("SAVEPOINT before_table");
            copy.rows(by, table);
            by.execute("ROLLBACK TO SAVEPOINT before_table"); // Releases the lock on the table.
        }

        /**
         * Returns the position of the read. A leader records its last transaction in the binlog and a follower in
         * {@code mysql.gtid_slave_pos}, so the position is the later of the two.
         */
        private static MariaDbPosition position(BulkConnection reader) throws IOException {
            Map<String, String> binlog = new HashMap<>();
            for (List<@Nullable String> row : reader.rows("SHOW STATUS LIKE 'binlog_snapshot%'")) {
                binlog.put(String.valueOf(row.get(0)).toLowerCase(Locale.ROOT), String.valueOf(row.get(1)));
            }
            MariaDbPosition own = MariaDbPosition.EMPTY;
            String file = binlog.getOrDefault("binlog_snapshot_file", "");
            if (!file.isEmpty()) {
                String known = reader.rows("SELECT IFNULL(BINLOG_GTID_POS(" + Quoting.string(file) + ","
                                + binlog.get("binlog_snapshot_position") + "),'')")
                        .get(0)
                        .get(0);
                own = MariaDbPosition.parse(String.valueOf(known));
            }
            MariaDbPosition applied = MariaDbPosition.EMPTY;
            for (List<@Nullable String> row : reader.rows(
                    "SELECT domain_id, server_id, seq_no FROM mysql.gtid_slave_pos ORDER BY sub_id DESC LIMIT 1")) {
                applied = MariaDbPosition.parse(row.get(0) + "-" + row.get(1) + "-" + row.get(2));
            }
            return own.last().isPresent() && !applied.contains(own.last().get()) ? own : applied;
        }

        private static boolean hasRows(TableName table) {
            return table.type().equals("BASE TABLE") || table.type().equals("SYSTEM VERSIONED");
        }

        private List<SnapshotFrame> definitions(List<TableName> tables) {
            List<SnapshotFrame> all = new ArrayList<>();
            for (String database : Content.databases(side)) {
                all.add(CopyWriter.database(side, database));
            }
            for (TableName table : tables) {
                if (table.type().equals("SEQUENCE")) {
                    addSequence(table, all);
                }
            }
            for (TableName table : tables) {
                if (hasRows(table)) {
                    all.add(CopyWriter.table(side, table));
                } else if (table.type().equals("VIEW")) {
                    afterRows.add(CopyWriter.view(side, table));
                }
            }
            afterRows.addAll(CopyWriter.triggers(side));
            return all;
        }

        private void addSequence(TableName sequence, List<SnapshotFrame> all) {
            String name = sequence.quoted();
            Map<String, @Nullable String> shown =
                    side.row("SHOW CREATE SEQUENCE " + name).orElse(Map.of());
            all.add(CopyWriter.plain(
                    Kind.SEQUENCE, name, sequence.database(), AdminSession.text(shown, "create table")));
            Map<String, @Nullable String> state = side.row("SELECT next_not_cached_value, cycle_count FROM " + name)
                    .orElse(Map.of());
            all.add(CopyWriter.plain(
                    Kind.OTHER,
                    "value of " + name,
                    sequence.database(),
                    "DO SETVAL(" + name + ", " + AdminSession.text(state, "next_not_cached_value") + ", 0, "
                            + AdminSession.text(state, "cycle_count") + ")"));
        }

        private TableCopy copyOf(TableName table, String condition) {
            String versions = table.type().equals("SYSTEM VERSIONED") ? " FOR SYSTEM_TIME ALL" : "";
            return new TableCopy(
                    table,
                    sizes.getOrDefault(table.quoted(), TableSize.UNKNOWN),
                    Columns.of(side, table),
                    versions + condition);
        }
    }
}
