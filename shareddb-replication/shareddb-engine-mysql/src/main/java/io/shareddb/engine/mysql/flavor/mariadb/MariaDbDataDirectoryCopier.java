package io.shareddb.engine.mysql.flavor.mariadb;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.admin.GlobalVariables;
import io.shareddb.engine.mysql.admin.NamedLock;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.ReadOnlyVariable;
import io.shareddb.engine.mysql.flavor.DataDirectoryCopier;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.snapshot.SnapshotProgress;
import io.shareddb.log.io.FolderCopy;
import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Copies the data files while the engine writes, as {@code mariadb-backup} does. The copied pages have different ages,
 * and crash recovery brings them to one state with the redo log of the whole period.
 *
 * <p>DDL and writes outside InnoDB wait during the copy. Commits wait only at its end. A commit holds the backup lock
 * until it is acknowledged, so the copy has no commit that the Raft log lacks.
 *
 * @see <a href="https://mariadb.com/kb/en/backup-stage/">BACKUP STAGE</a>
 */
final class MariaDbDataDirectoryCopier implements DataDirectoryCopier {

    private static final int LOCK_TIMEOUT_SECONDS = 5; // If DDL runs longer, a logical snapshot can be used.
    private static final int COMMIT_TIMEOUT_SECONDS = 2;
    private static final int POLL_MILLIS = 100;

    private static final Pattern COPIED_LAST = Pattern.compile("aria_log[^/]*|mysql/[^/]*(?<!\\.ibd)");

    /** Finds a client that has waited too long for a kind of lock that the copy holds. */
    private static final String WAITING_CLIENT_QUERY = "SELECT 1 FROM information_schema.processlist WHERE time >= 5"
            + " AND user <> 'system user' AND state RLIKE '^Waiting for (backup|table metadata) lock'";

    /** A query that returns 1 unless the applier is idle or is already blocked on the next DDL statement. */
    private static final String APPLIER_BUSY_QUERY = """
            SELECT IFNULL(MAX(state NOT RLIKE '^(Waiting for work|Slave has read all)')
              AND NOT MAX(state RLIKE '^Waiting for (backup|table metadata) lock' AND info IS NOT NULL), 0)
            FROM information_schema.processlist WHERE command IN ('Slave_SQL', 'Slave_worker')""";

    /** Files that belong to this node only and are not copied. The binlog and the relay log are excluded as well. */
    private static final Set<String> LOCAL_FILES =
            Set.of("master.info", "multi-master.info", "relay-log.info", "tc.log", "engine.pid", "ibtmp1");

    @Override
    public void check(EngineAccess access) {
        try (AdminSession session = AdminSession.open(access.administration())) {
            boolean following = session.row("SHOW SLAVE STATUS")
                    .filter(row -> AdminSession.text(row, "slave_sql_running").equals("Yes"))
                    .isPresent();
            if (!following && ReadOnlyVariable.isOn(session)) {
                throw new EngineException("the engine neither leads nor follows");
            }
        }
    }

    @Override
    public boolean needsRecovery() {
        return true;
    }

    @Override
    public EnginePosition copy(
            EngineAccess access, Path dataDirectory, Path target, Consumer<SnapshotProgress> progress)
            throws IOException {
        check(access);
        try (AdminSession tables = AdminSession.open(access.administration());
                AdminSession session = AdminSession.open(access.administration())) {
            for (AdminSession holder : List.of(tables, session)) {
                holder.discardOnClose(); // Closing the connection releases its locks.
                holder.execute(NamedLock.PERSISTENT_COPY.markSql());
                holder.execute("SET SESSION lock_wait_timeout=" + LOCK_TIMEOUT_SECONDS);
            }
            List<String> locked = new ArrayList<>(MariaDbSnapshotSource.nonTransactionalNames(session));
            MariaDbSystemTables.NAMES.stream()
                    .filter(name -> !name.equals("event")) // The scheduler records each run there.
                    .filter(name -> !name.equals(GlobalVariables.TABLE_NAME)) // InnoDB
                    .forEach(name -> locked.add("mysql." + name));
            // No backup stage stops a running write to an Aria table. GRANT reaches the binlog before it commits.
            tables.execute("FLUSH TABLES " + String.join(", ", locked) + " WITH READ LOCK");
            session.execute("BACKUP STAGE START");
            session.execute("BACKUP STAGE BLOCK_DDL");
            if (!locked.containsAll(MariaDbSnapshotSource.nonTransactionalNames(session))) {
                throw new EngineException("a non-transactional table was created during the copy");
            }
            awaitDdlPosition(session, progress);
            EnginePosition position = copyFiles(session, dataDirectory, Files.createDirectory(target), update -> {
                progress.accept(update);
                if (session.row(WAITING_CLIENT_QUERY).isPresent()) {
                    throw new EngineException("the file copy gave way to a statement that waited for it");
                }
            });
            tables.execute("UNLOCK TABLES"); // Fails if the locks were lost.
            return position;
        }
    }

    private static EnginePosition copyFiles(
            AdminSession session, Path data, Path target, Consumer<SnapshotProgress> progress) throws IOException {
        FolderCopy.Filter filter = fileFilter(session);
        PageChecksums pages = new PageChecksums();
        try (RedoLogCopy redo = new RedoLogCopy(data.resolve(RedoLogCopy.FILE), target.resolve(RedoLogCopy.FILE))) {
            long[] nextPollNanos = {System.nanoTime()};
            FolderCopy.Progress poll = (bytes, totalBytes) -> {
                if (System.nanoTime() - nextPollNanos[0] >= 0) {
                    redo.copyUpTo(flushRedoLog(session));
                    nextPollNanos[0] = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS);
                    progress.accept(
                            new SnapshotProgress("copying files", Math.min(99, 100.0 * bytes / totalBytes), 0, bytes));
                }
            };
            long copied =
                    FolderCopy.copy(data, target, file -> filter.accept(file) && !isCopiedLast(file), pages, poll);
            LogTables.createEmpty(data, target);
            session.execute("SET SESSION lock_wait_timeout=" + COMMIT_TIMEOUT_SECONDS);
            session.execute("BACKUP STAGE BLOCK_COMMIT");
            FolderCopy.copyFiles(
                    data,
                    target,
                    listCopiedLast(data),
                    pages,
                    (bytes, totalBytes) -> poll.onProgress(copied + bytes, copied + totalBytes));
            long endLsn = flushRedoLog(session);
            // A follower's position is in the copy. A leader's position is only in its binlog.
            MariaDbPosition position = MariaDbPosition.parse(session.value("SELECT @@GLOBAL.gtid_binlog_pos"));
            session.execute("BACKUP STAGE END");
            redo.copyUpTo(endLsn);
            return position;
        }
    }

    /** Selects Aria's log and the system tables outside InnoDB, which can change until commits are blocked. */
    private static boolean isCopiedLast(Path file) {
        return COPIED_LAST.matcher(file.toString()).matches() && !LogTables.owns(file);
    }

    /** Reads no directory of a client's database, so that commits wait equally long for any number of tables. */
    private static List<Path> listCopiedLast(Path data) throws IOException {
        try (Stream<Path> top = Files.list(data);
                Stream<Path> system = Files.list(data.resolve("mysql"))) {
            return Stream.concat(top, system)
                    .map(data::relativize)
                    .filter(MariaDbDataDirectoryCopier::isCopiedLast)
                    .toList();
        }
    }

    /** Returns the current log sequence number, once the engine has written its redo log up to it. */
    private static long flushRedoLog(AdminSession session) {
        String lsn = session.values("SHOW GLOBAL STATUS LIKE 'Innodb_lsn_current'")
                .get(0)
                .get(1);
        session.execute("FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS");
        return Long.parseLong(lsn);
    }

    /**
     * Waits until the position covers the last DDL statement. MariaDB commits the position after the statement, and a
     * copy from between the two would execute the statement again. DDL is blocked, so at most the next transaction is
     * affected.
     */
    private static void awaitDdlPosition(AdminSession session, Consumer<SnapshotProgress> progress) {
        String position = session.value("SELECT @@GLOBAL.gtid_slave_pos");
        // A longer transaction is DML.
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(LOCK_TIMEOUT_SECONDS);
        while (System.nanoTime() - deadline < 0
                && session.value(APPLIER_BUSY_QUERY).equals("1")
                && session.value("SELECT @@GLOBAL.gtid_slave_pos").equals(position)) {
            progress.accept(new SnapshotProgress("waiting for the applier", 0, 0, 0));
            session.execute("DO SLEEP(" + POLL_MILLIS / 1000.0 + ")");
        }
    }

    private static FolderCopy.Filter fileFilter(AdminSession session) {
        List<String> logPrefixes = List.of(
                "ib_logfile",
                Path.of(session.value("SELECT @@GLOBAL.log_bin_basename")).getFileName() + ".",
                Path.of(session.value("SELECT @@GLOBAL.relay_log_basename")).getFileName() + ".");
        return file -> {
            String name = file.toString();
            if (name.endsWith(".isl")) {
                throw new IOException("the table of " + name + " is stored outside the data directory");
            }
            return !LOCAL_FILES.contains(name)
                    && !isQueryLog(file)
                    && !LogTables.holdsCsvRows(file)
                    && logPrefixes.stream().noneMatch(name::startsWith);
        };
    }

    /** Recognizes the files of the general log and the slow query log, which may contain passwords. */
    private static boolean isQueryLog(Path file) {
        String name = file.toString();
        return file.getNameCount() == 1 && name.endsWith(".log") && !name.startsWith("ddl");
    }

    /**
     * The tables of the general log and the slow query log. They describe only the donor and can be large, so the copy
     * gets them empty. A log table with another storage engine than CSV is copied before commits are blocked.
     */
    private static final class LogTables {
        private static final List<String> NAMES = List.of("mysql/general_log", "mysql/slow_log");

        /** The state of an empty, closed CSV table: a magic byte, a version, four 64-bit counters and a crash flag. */
        private static final byte[] EMPTY_STATE = Arrays.copyOf(new byte[] {(byte) 0xfe, 1}, 35);

        private LogTables() {}

        static boolean owns(Path file) {
            return NAMES.stream().anyMatch(name -> file.toString().startsWith(name + "."));
        }

        static boolean holdsCsvRows(Path file) {
            return owns(file) && file.toString().matches(".*\\.CS[VM]");
        }

        static void createEmpty(Path data, Path target) throws IOException {
            for (String name : NAMES) {
                if (Files.exists(data.resolve(name + ".CSV"))) {
                    Files.createFile(target.resolve(name + ".CSV"));
                    Files.write(target.resolve(name + ".CSM"), EMPTY_STATE);
                }
            }
        }
    }
}
