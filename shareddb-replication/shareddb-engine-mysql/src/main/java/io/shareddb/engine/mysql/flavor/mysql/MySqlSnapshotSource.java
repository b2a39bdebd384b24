package io.shareddb.engine.mysql.flavor.mysql;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.admin.AdminSession;
import io.shareddb.engine.mysql.admin.ApplierLock;
import io.shareddb.engine.mysql.admin.Columns;
import io.shareddb.engine.mysql.admin.Content;
import io.shareddb.engine.mysql.admin.GlobalVariables;
import io.shareddb.engine.mysql.admin.Quoting;
import io.shareddb.engine.mysql.admin.TableName;
import io.shareddb.engine.mysql.client.BulkConnection;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Takes a logical snapshot of a MySQL engine within one consistent read. A backup lock blocks DDL and account changes
 * until the snapshot is complete, while DML continues.
 *
 * <p>MySQL does not report the position of a consistent read, so commits are blocked while the read starts. On a
 * follower the applier is stopped, and on a leader a global read lock is taken. Commits stay blocked until all
 * non-transactional tables are copied.
 */
final class MySqlSnapshotSource implements SqlSnapshotSource {
    private static final String SETUP = "SET SESSION sql_log_bin=0, sql_mode='', time_zone='+00:00',"
            + " max_execution_time=0, net_write_timeout=3600, sql_quote_show_create=1,"
            + " information_schema_stats_expiry=0, innodb_lock_wait_timeout=3600";
    static final List<String> READER_SETUP = List.of(SETUP, "SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ");
    private static final int LOCK_SECONDS = 30;
    private static final Duration APPLIER_LOCK = Duration.ofSeconds(LOCK_SECONDS);
    private static final int READERS = 4;

    private final EngineAccess access;

    MySqlSnapshotSource(EngineAccess access) {
        this.access = access;
    }

    @Override
    public EnginePosition copyTo(CopyTarget target) throws IOException {
        try (RowReaders readers = RowReaders.open(access, READERS, READER_SETUP);
                BulkConnection plain = RowReaders.connect(access, READER_SETUP);
                AdminSession side = AdminSession.open(access.administration())) {
            side.discardOnClose(); // Closing the connection releases the locks.
            return new Copy(readers, plain, side, target).run();
        }
    }

    /** The state of one snapshot while it is taken. */
    private static final class Copy {
        private final RowReaders readers; // The connections of the consistent read.
        private final BulkConnection plain; // Reads tables outside the consistent read.
        private final AdminSession side; // Holds the locks and reads the schema.
        private final CopyTarget copy;
        private Map<String, TableSize> sizes = Map.of();

        Copy(RowReaders readers, BulkConnection plain, AdminSession side, CopyTarget copy) {
            this.readers = readers;
            this.plain = plain;
            this.side = side;
            this.copy = copy;
        }

        MySqlPosition run() throws IOException {
            side.execute(SETUP + ", lock_wait_timeout=" + LOCK_SECONDS);
            ApplierLock.take(side, APPLIER_LOCK);
            boolean following = side.row("SHOW REPLICA STATUS")
                    .filter(row -> AdminSession.text(row, "replica_sql_running").equals("Yes"))
                    .isPresent();
            MySqlPosition position;
            List<TableName> tables;
            if (following) {
                stopApplier(); // Stop it first: it could otherwise block on the backup lock.
            }
            try {
                side.execute("LOCK INSTANCE FOR BACKUP");
                if (!following) {
                    side.execute("FLUSH TABLES WITH READ LOCK");
                }
                readers.execute("START TRANSACTION WITH CONSISTENT SNAPSHOT");
                position = MySqlPosition.executed(side);
                tables = Content.tables(side);
                sizes = Content.sizes(side);
                copy.header(new SnapshotFrame.Header(
                        MySqlPosition.FAMILY, side.value("SELECT VERSION()"), position.text(), Content.bytes(sizes)));
                writeDefinitions(tables);
                for (TableName table : tables) {
                    if (hasRows(table) && !table.transactional()) {
                        copy.rows(plain, copyOf(table, ""));
                    }
                }
            } finally {
                if (following) {
                    resume();
                } else {
                    side.execute("UNLOCK TABLES");
                }
                ApplierLock.release(side);
            }
            copy.write(MySqlAccounts.accounts(side));
            TableName history = new TableName("mysql", MySqlLoadDialect.PASSWORD_HISTORY, "BASE TABLE", "InnoDB");
            copy.rows(plain, copyOf(history, " WHERE " + MySqlAccounts.CLIENTS));
            copy.rows(plain, copyOf(new TableName("mysql", GlobalVariables.NAME, "BASE TABLE", "InnoDB"), ""));
            for (String zones : MySqlLoadDialect.TIME_ZONES) {
                copy.rows(plain, copyOf(new TableName("mysql", zones, "BASE TABLE", "InnoDB"), ""));
            }
            writeServers();
            readers.read(
                    tables.stream()
                            .filter(table -> hasRows(table) && table.transactional())
                            .map(table -> copyOf(table, ""))
                            .toList(),
                    copy::rows);
            writeRoutines();
            GrantedTables dropped = GrantedTables.of(side);
            copy.write(dropped.make());
            copy.write(MySqlAccounts.grants(side));
            for (TableName table : tables) {
                if (table.type().equals("VIEW")) {
                    copy.write(List.of(CopyWriter.view(side, table)));
                }
            }
            copy.write(dropped.drop());
            copy.write(CopyWriter.triggers(side));
            writeEvents();
            side.execute("UNLOCK INSTANCE");
            copy.end();
            return position;
        }

        /**
         * Stops the applier. If non-transactional tables exist, the applier first applies everything that it has
         * received. Such a table is changed before the transaction's turn to commit, so an earlier stop could leave a
         * change that the position does not include.
         */
        private void stopApplier() {
            boolean drain = Content.tables(side).stream().anyMatch(table -> hasRows(table) && !table.transactional());
            if (!drain) {
                side.execute("STOP REPLICA SQL_THREAD");
                return;
            }
            side.execute("STOP REPLICA IO_THREAD");
            try {
                String received = side.row("SHOW REPLICA STATUS")
                        .map(row -> AdminSession.text(row, "retrieved_gtid_set"))
                        .orElse("");
                if (!side.value("SELECT WAIT_FOR_EXECUTED_GTID_SET(" + Quoting.string(received) + ", " + LOCK_SECONDS
                                + ")")
                        .equals("0")) {
                    throw new EngineException(
                            "cannot copy the engine: it did not apply its received transactions within " + LOCK_SECONDS
                                    + "s (expected: a follower that keeps up)");
                }
                side.execute("STOP REPLICA SQL_THREAD");
            } finally {
                side.execute("START REPLICA IO_THREAD");
            }
        }

        /** Restarts the applier, unless replication as a whole was deliberately stopped in the meantime. */
        private void resume() {
            boolean receives = side.row("SHOW REPLICA STATUS")
                    .filter(row -> !AdminSession.text(row, "replica_io_running").equals("No"))
                    .isPresent();
            if (receives) {
                side.execute("START REPLICA SQL_THREAD");
            }
        }

        private TableCopy copyOf(TableName table, String condition) {
            return new TableCopy(
                    table, sizes.getOrDefault(table.quoted(), TableSize.UNKNOWN), Columns.of(side, table), condition);
        }

        private static boolean hasRows(TableName table) {
            return table.type().equals("BASE TABLE");
        }

        private void writeDefinitions(List<TableName> tables) throws IOException {
            List<SnapshotFrame> all = new ArrayList<>();
            for (String database : Content.databases(side)) {
                all.add(CopyWriter.database(side, database));
            }
            for (TableName table : tables) {
                if (hasRows(table)) {
                    all.add(CopyWriter.table(side, table));
                }
            }
            copy.write(all);
        }

        /**
         * Writes the server definitions of the FEDERATED storage engine, for which there is no {@code SHOW CREATE}
         * statement.
         */
        private void writeServers() throws IOException {
            for (Map<String, @Nullable String> row : side.rows("SELECT Server_name AS name, Wrapper AS wrapper,"
                    + " Host AS host, Db AS `database`, Username AS user, Password AS password, Socket AS socket,"
                    + " Owner AS owner, Port AS port FROM mysql.servers")) {
                List<String> options = new ArrayList<>();
                for (String option : List.of("host", "database", "user", "password", "socket", "owner")) {
                    options.add(option + " " + Quoting.string(AdminSession.text(row, option)));
                }
                options.add("port " + AdminSession.text(row, "port"));
                String name = Quoting.name(AdminSession.text(row, "name"));
                copy.write(List.of(CopyWriter.plain(
                        Kind.OTHER,
                        "server " + name,
                        "",
                        "CREATE SERVER " + name + " FOREIGN DATA WRAPPER "
                                + Quoting.name(AdminSession.text(row, "wrapper")) + " OPTIONS ("
                                + String.join(", ", options) + ")")));
            }
        }

        /** Writes the stored routines. They must precede the views, which may call them. */
        private void writeRoutines() throws IOException {
            for (Map<String, @Nullable String> row :
                    side.rows("SELECT routine_schema AS rs, routine_name AS rn, routine_type AS rt FROM"
                            + " information_schema.routines WHERE routine_schema NOT IN " + Content.SYSTEM
                            + " ORDER BY 1, 3, 2")) {
                String type = AdminSession.text(row, "rt");
                String database = AdminSession.text(row, "rs");
                String name = Quoting.name(database) + "." + Quoting.name(AdminSession.text(row, "rn"));
                Map<String, @Nullable String> shown =
                        side.row("SHOW CREATE " + type + " " + name).orElse(Map.of());
                copy.write(List.of(CopyWriter.inContext(
                        Kind.OTHER, name, database, shown, "create " + type.toLowerCase(java.util.Locale.ROOT))));
            }
        }

        /** Writes the scheduled events. The times of an event are in the time zone of the session that created it. */
        private void writeEvents() throws IOException {
            for (Map<String, @Nullable String> row :
                    side.rows("SELECT event_schema AS es, event_name AS en FROM information_schema.events"
                            + " WHERE event_schema NOT IN " + Content.SYSTEM + " ORDER BY 1, 2")) {
                String database = AdminSession.text(row, "es");
                String name = Quoting.name(database) + "." + Quoting.name(AdminSession.text(row, "en"));
                Map<String, @Nullable String> shown =
                        side.row("SHOW CREATE EVENT " + name).orElse(Map.of());
                copy.write(List.of(
                        zone(Quoting.string(AdminSession.text(shown, "time_zone"))),
                        CopyWriter.inContext(Kind.OTHER, name, database, shown, "create event")));
            }
            copy.write(List.of(zone("'+00:00'")));
        }

        private static SnapshotFrame zone(String quoted) {
            return CopyWriter.plain(Kind.OTHER, "time zone of events", "", "SET SESSION time_zone=" + quoted);
        }
    }
}
