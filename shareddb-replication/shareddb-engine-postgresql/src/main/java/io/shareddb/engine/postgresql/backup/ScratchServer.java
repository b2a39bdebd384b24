package io.shareddb.engine.postgresql.backup;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.backup.DumpException;
import io.shareddb.engine.backup.ScratchInstance;
import io.shareddb.engine.backup.TableChecksum;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.managed.ChildProcess;
import io.shareddb.engine.managed.EngineFiles;
import io.shareddb.engine.managed.EngineLog;
import io.shareddb.engine.managed.EngineResources;
import io.shareddb.engine.managed.Tasks;
import io.shareddb.engine.postgresql.process.DataSetup;
import io.shareddb.engine.postgresql.process.Postmaster;
import io.shareddb.engine.postgresql.process.Programs;
import io.shareddb.engine.postgresql.process.ServerHome;
import io.shareddb.engine.postgresql.process.ServerSettings;
import io.shareddb.engine.postgresql.replication.BaseBackup;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.engine.postgresql.server.SuperuserAccess;
import io.shareddb.engine.postgresql.wal.ControlFile;
import io.shareddb.engine.postgresql.wal.DataImage;
import io.shareddb.engine.postgresql.wal.Timeline;
import io.shareddb.engine.postgresql.wal.TimelineHistory;
import io.shareddb.engine.postgresql.wal.WalDirectory;
import io.shareddb.engine.postgresql.wal.WalPiece;
import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.engine.snapshot.ProgressInput;
import io.shareddb.engine.spi.EngineInstallation;
import io.shareddb.log.history.TransactionCursor;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.Folders;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A temporary server that recovers a base backup, and WAL from the log, to an earlier state. It collects all files
 * first, and starts when that state is first used. Thread-safe as far as {@link ScratchInstance} demands.
 *
 * @see <a href="https://www.postgresql.org/docs/current/continuous-archiving.html">Point-in-time recovery</a>
 */
public final class ScratchServer implements ScratchInstance {

    private static final Logger log = LoggerFactory.getLogger(ScratchServer.class);
    private static final String READER_ROLE = "shareddb_reader";
    private static final String BRANCH_ROLE = "shareddb_branch";
    private static final String READER_GRANTS = """
            SELECT format('GRANT CONNECT ON DATABASE %I TO %I', datname, ?::text) FROM pg_database
            WHERE datallowconn AND datname <> 'shareddb'""";

    /** A branch's account inherits from every role that cannot become a superuser. */
    private static final String BRANCH_GRANTS = """
            SELECT format('GRANT %I TO %I', rolname, ?::text) FROM pg_roles r WHERE rolname !~ '^(pg|shareddb)_'
            AND NOT EXISTS (SELECT FROM pg_roles s WHERE s.rolsuper AND pg_has_role(r.oid, s.oid, 'member'))""";

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration REPORT_INTERVAL = Duration.ofMillis(50);

    private final ServerHome home;
    private final ServerSettings settings;
    private final WalDirectory wal;
    private volatile WalPosition position = WalPosition.EMPTY;
    private volatile @Nullable Postmaster process; // Written under this.
    private volatile int port; // 0 until the server has recovered.
    private volatile boolean closed; // Written under this.

    ScratchServer(Programs programs, ServerSettings configured, Path parent) throws IOException {
        this.home = new ServerHome(programs, Files.createTempDirectory(parent, "engine-"));
        this.wal = new WalDirectory(home.data());
        this.settings = configured.forScratchServer();
        home.createSockets();
    }

    /**
     * Creates {@code data} in the empty {@code directory}, with the WAL up to the end of {@code seed}. No server runs
     * here, so that all nodes stay on one timeline. Each node's own engine replays the WAL as a standby.
     */
    public static void rebuild(Programs programs, ServerSettings settings, Path directory, EngineInstallation.Seed seed)
            throws IOException, InterruptedException {
        try (ScratchServer files = new ScratchServer(programs, settings, directory)) {
            files.extract(seed.backup(), true, seed.taskContext());
            if (seed.replay().isPresent()) {
                var _ = files.copyFromLog(seed.replay().get(), seed.replayProgress());
            }
            Files.move(files.data(), directory.resolve("data"));
        }
    }

    /** Extracts a backup, and verifies it by letting the engine recover it to a consistent state. */
    @Override
    public Optional<String> load(InputStream dump, boolean trusted, String database, TaskContext taskContext)
            throws IOException {
        extract(dump, trusted, taskContext);
        // A standby writes no WAL, so a later replay can continue from the end of the backup.
        Postmaster trial = launch("standby.signal", settings);
        trial.await(() -> {
            taskContext.report("Recovering the backup");
            return !Files.exists(data().resolve("backup_label"))
                    && !ControlFile.read(data()).recoversBackup();
        });
        trial.stop();
        return Optional.empty();
    }

    private void extract(InputStream dump, boolean trusted, TaskContext taskContext) throws IOException {
        ProgressInput in = new ProgressInput(dump, bytes -> taskContext.report("Extracting the backup"));
        try {
            position = BaseBackup.extract(in, home.data());
            DataSetup.checkVersion(home.data(), home.programs());
        } catch (IOException | IllegalArgumentException | EngineException e) {
            in.rethrowFailure();
            if (!EngineResources.hasDiskSpace(home.directory())) { // The backup is not at fault.
                throw e;
            }
            throw new DumpException(
                    FailureText.of(e) + (trusted ? "" : " (expected: a backup of Shared DB; load SQL dumps with psql)"),
                    e);
        }
    }

    /** Returns no checksums. The engine verifies each page during the backup, and the manifest covers the archive. */
    @Override
    public List<TableChecksum> checksums(TaskContext taskContext) {
        return List.of();
    }

    @Override
    public void replay(HistoryRange range, TaskContext taskContext, LongConsumer progress) throws IOException {
        FutureTask<WalPosition> copy = new FutureTask<>(() -> copyFromLog(range, progress));
        DaemonThreads.start("scratch-wal", copy);
        position = Tasks.await(
                copy, REPORT_INTERVAL, () -> taskContext.report("Reading the WAL from the transaction history"));
        recover(position.timeline().number(), taskContext);
    }

    private WalPosition copyFromLog(HistoryRange range, LongConsumer progress)
            throws IOException, InterruptedException {
        WalPosition end = position;
        long firstSeq = range.history().resolve(end).nextSeq();
        try (TransactionCursor cursor = range.history().read(firstSeq)) {
            for (long seq = firstSeq; seq <= range.toSeq(); seq++) {
                TransactionRecord transaction = cursor.next(READ_TIMEOUT);
                if (transaction == null) {
                    throw new IOException("cannot read transaction " + seq);
                }
                apply(transaction, end);
                end = (WalPosition) transaction.transactionId();
                progress.accept(seq);
            }
        }
        return end;
    }

    private synchronized void apply(TransactionRecord transaction, WalPosition end) throws IOException {
        requireOpen();
        Optional<WalPiece> piece = WalPiece.open(transaction);
        if (piece.isPresent()) {
            wal.append(piece.get(), end);
        } else {
            Folders.delete(home.data());
            DataImage.extract(transaction, home.data());
        }
    }

    /** Replays all WAL, and opens the server on the timeline after {@code lastUsedTimeline}. */
    private void recover(int lastUsedTimeline, TaskContext taskContext) throws IOException {
        int timeline = position.timeline().number();
        for (int used = timeline + 1; used <= lastUsedTimeline; used++) {
            wal.store(new TimelineHistory(used, "")); // A server takes the first number that has no history file.
        }
        int freePort = EngineResources.freePort();
        Postmaster server = launch(
                "recovery.signal",
                settings.withPort(freePort).with("recovery_target_timeline", String.valueOf(timeline)));
        server.await(() -> {
            taskContext.report("Replaying the WAL");
            return server.isReady();
        });
        WalPosition reached = wal.tag(lastUsedTimeline + 1).fork();
        if (!reached.equals(position)) {
            throw new IOException("the scratch engine recovered to " + reached + " (expected: " + position + ")");
        }
        port = freePort;
    }

    private synchronized Postmaster launch(String signalFile, ServerSettings serverSettings) throws IOException {
        requireOpen();
        Files.deleteIfExists(home.data().resolve("standby.signal"));
        Files.deleteIfExists(home.data().resolve("postgresql.auto.conf"));
        Files.write(home.data().resolve(signalFile), new byte[0]);
        Postmaster started = new Postmaster(home, home.data(), serverSettings);
        ChildProcess.makeExpendable(started.pid());
        process = started;
        return started;
    }

    private void requireOpen() throws IOException {
        if (closed) {
            throw new InterruptedIOException("the scratch engine was closed");
        }
    }

    /** Returns the server, and first recovers it if only a backup was loaded. */
    Postmaster server() {
        if (port == 0) {
            EngineFiles.run(
                    "cannot start the scratch engine",
                    () -> recover(position.timeline().number(), new TaskContext(home.directory(), phase -> {})));
        }
        return Objects.requireNonNull(process);
    }

    /** Starts a copy of this server on a timeline that is newer than {@code timeline}. The caller closes the copy. */
    ScratchServer copyAfter(Timeline timeline, TaskContext taskContext) throws IOException {
        ScratchServer copy = new ScratchServer(home.programs(), settings, taskContext.directory());
        try (BaseBackup backup = BaseBackup.start(
                server().socket(),
                home.data(),
                percent -> taskContext.report("Copying the data files", (long) percent, 100))) {
            copy.position = backup.copyTo(copy.data());
            copy.recover(Math.max(timeline.number(), copy.position.timeline().number()), taskContext);
            copy.dropReader();
            return copy;
        } catch (IOException | RuntimeException e) {
            copy.close();
            throw e;
        }
    }

    private void dropReader() throws IOException {
        // DROP OWNED fires event triggers, and clients cannot create any in this database.
        try (Connection connection = server().connect(PostgresServer.METADATA_DATABASE)) {
            if (!Sql.column(connection, "SELECT 1 FROM pg_roles WHERE rolname = ?", READER_ROLE)
                    .isEmpty()) {
                Sql.execute(connection, "DROP OWNED BY " + READER_ROLE, "DROP ROLE " + READER_ROLE);
            }
        } catch (SQLException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    Path data() {
        return home.data();
    }

    /** Shuts the server down, and returns the end of its WAL. Only {@link #data} is usable afterwards. */
    WalPosition shutDown() throws IOException {
        if (!server().stop()) {
            throw new IOException("the scratch engine did not shut down cleanly; " + EngineLog.tail(home.log()));
        }
        WalPosition end = wal.findEnd();
        wal.truncate(end); // Deletes the recycled segments.
        return end;
    }

    @Override
    public Credentials openForReading() {
        return createLogin(
                READER_ROLE, READER_GRANTS, "ALTER ROLE " + READER_ROLE + " SET default_transaction_read_only = on");
    }

    @Override
    public Credentials openAsBranch() {
        try (Connection connection = server().connect(PostgresServer.METADATA_DATABASE)) {
            SuperuserAccess.revoke(connection); // The branch's account could not alter a superuser's tables.
        } catch (SQLException e) {
            throw new EngineException("cannot demote the superusers of the branch: " + e.getMessage(), e);
        }
        return createLogin(
                BRANCH_ROLE,
                BRANCH_GRANTS,
                "ALTER ROLE " + BRANCH_ROLE + " CREATEDB",
                "GRANT pg_write_all_data TO " + BRANCH_ROLE,
                "DROP DATABASE " + PostgresServer.METADATA_DATABASE);
    }

    /** Creates a role that can read all data. {@code grantsQuery} generates further statements for that role. */
    private Credentials createLogin(String role, String grantsQuery, String... statements) {
        String password = UUID.randomUUID().toString();
        try (Connection connection = server().connect("template1")) {
            Sql.execute(
                    connection,
                    "CREATE ROLE " + role + " LOGIN BYPASSRLS IN ROLE pg_read_all_data PASSWORD '" + password + "'");
            Sql.execute(connection, Sql.column(connection, grantsQuery, role).toArray(String[]::new));
            Sql.execute(connection, statements);
            return new Credentials(role, password);
        } catch (SQLException e) {
            throw new EngineException("cannot create an account on the scratch engine: " + e.getMessage(), e);
        }
    }

    @Override
    public InetSocketAddress address() {
        var _ = server();
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    @Override
    public boolean isAlive() {
        return !closed && (port == 0 || Objects.requireNonNull(process).isAlive());
    }

    @Override
    public synchronized void close() {
        closed = true;
        boolean interrupted = Thread.interrupted(); // A cancelled job must still wait for the server's end.
        try {
            Optional.ofNullable(process).ifPresent(Postmaster::kill);
            home.deleteSockets();
            Folders.delete(home.directory());
        } catch (IOException e) {
            log.warn("cannot delete {}: {}", home.directory(), FailureText.of(e));
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
