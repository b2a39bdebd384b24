package io.shareddb.engine.postgresql.managed;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.BrokenEngineException;
import io.shareddb.engine.CommitTimings;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.DataDirectory;
import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineFamily;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.RelayAddress;
import io.shareddb.engine.StartValues;
import io.shareddb.engine.managed.ChildProcess;
import io.shareddb.engine.managed.ConnectionProbe;
import io.shareddb.engine.managed.EngineFiles;
import io.shareddb.engine.managed.EngineResources;
import io.shareddb.engine.managed.LastGoodOptions;
import io.shareddb.engine.postgresql.process.AllowedExtensions;
import io.shareddb.engine.postgresql.process.DataSetup;
import io.shareddb.engine.postgresql.process.Postmaster;
import io.shareddb.engine.postgresql.process.Programs;
import io.shareddb.engine.postgresql.process.ServerHome;
import io.shareddb.engine.postgresql.process.ServerSettings;
import io.shareddb.engine.postgresql.replication.BaseBackup;
import io.shareddb.engine.postgresql.replication.CommitVisibility;
import io.shareddb.engine.postgresql.replication.WalCapture;
import io.shareddb.engine.postgresql.server.AlterSystem;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.server.PostgresSessions;
import io.shareddb.engine.postgresql.settings.AdoptedSettings;
import io.shareddb.engine.postgresql.settings.NodeConfiguration;
import io.shareddb.engine.postgresql.settings.PostgresConfigurator;
import io.shareddb.engine.postgresql.settings.SystemChanges;
import io.shareddb.engine.postgresql.wal.WalDirectory;
import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.engine.postgresql.wire.StartupPacket;
import io.shareddb.engine.role.CaptureSession;
import io.shareddb.engine.role.CaptureSessionFactory;
import io.shareddb.engine.settings.EngineConfigurator;
import io.shareddb.engine.snapshot.FileSnapshots;
import io.shareddb.engine.snapshot.PhysicalReplica;
import io.shareddb.engine.spi.EngineConfig;
import io.shareddb.engine.spi.EngineInstallation;
import io.shareddb.engine.spi.EngineReplication;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.FileIdentity;
import io.shareddb.log.io.Folders;
import io.shareddb.log.io.WorkerPools;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node's PostgreSQL server as a child process. All of its files are in the node's directory:
 *
 * <pre>
 * data/           the data directory; absent until the node has the cluster's database
 * incoming/       the next data directory, while it is being copied, extracted or rewound
 * run/            the sockets and configuration files; in the temporary directory if this path is unsuitable
 * engine.log      the server's log; engine.log.1 is the previous one
 * engine.pid      the ID of the postmaster, for administrators
 * engine.options  the options of the last successful start
 * engine.values   the cluster's settings at the last successful start
 * engine.adopted  the settings of an adopted server, until the cluster has stored them
 * </pre>
 *
 * <p>Thread-safe. {@link #kill} does not wait for a start, so it can abort one that hangs.
 */
public final class ManagedPostgres implements EngineProcess, DataDirectory, PostgresServer {
    private static final Logger log = LoggerFactory.getLogger(ManagedPostgres.class);
    private static final String TOO_MANY_CONNECTIONS = "53300";

    private volatile ServerHome home; // Only its programs change.
    private final ServerSettings settings;
    private final DataSetup setup;
    private final Path socket;
    private final boolean throttles;
    private final LastGoodOptions lastGoodOptions;
    private final StartValues startValues;
    private final AdoptedSettings adopted;
    private final PostgresConfigurator configurator;
    private final CommitTimings timings = new CommitTimings();
    private final Object dataLock = new Object(); // Excludes a start, a wipe and the creation of the first database.

    private final Executor visibilityThread = WorkerPools.create(1, WorkerPools.UNBOUNDED, "shareddb-visibility");
    private volatile EngineReplication.@Nullable Context context;
    private volatile Optional<PhysicalReplica> files = Optional.empty();
    private volatile @Nullable PostgresEngine engine;
    private volatile @Nullable WalCapture capture;
    private volatile FileIdentity dataIdentity;

    /** Creates an engine, which can start after {@link #attach}. */
    public ManagedPostgres(Programs programs, EngineConfig config, EngineInstallation.Resources resources) {
        this.home = new ServerHome(programs, resources.directory());
        ServerSettings configured = ServerSettings.of(config);
        // A consumer would recreate a slot that a failover has lost, and skip changes. The user must accept that risk.
        boolean decodes = SlotImage.VERSIONS.contains(programs.version().major())
                || config.options().stream().anyMatch(ServerSettings::isWalLevel);
        this.settings = configured.withPort(resources.port()).with("wal_level", decodes ? "logical" : "replica");
        this.setup = new DataSetup(home, configured, resources.account());
        this.socket = home.socket(resources.port());
        this.throttles = config.walThrottle() && ChildProcess.canDetach();
        this.lastGoodOptions = new LastGoodOptions(home.directory(), config.memoryMegabytes(), config.options());
        this.startValues = new StartValues(home.directory());
        this.adopted = new AdoptedSettings(home.directory(), ServerSettings.names(config.options()));
        this.configurator = new PostgresConfigurator(this::server, adopted, resources.memory());
        this.dataIdentity = newDataIdentity();
    }

    /** Connects this engine to the node's log. Call this method once. */
    public void attach(EngineReplication.Context replicationContext) {
        context = replicationContext;
        files = Optional.of(
                new ReplicaFiles(home, socket, new CommittedWal(replicationContext.history()), this::current));
    }

    @Override
    public boolean start() throws InterruptedException {
        synchronized (dataLock) {
            kill();
            Staging staging = new Staging(home);
            Postmaster.killOrphans(home.data());
            Postmaster.killOrphans(staging.path());
            dataIdentity = newDataIdentity();
            EngineReplication.Context attached = Objects.requireNonNull(context);
            AllowedExtensions extensions = AllowedExtensions.prepare(
                    home.programs(), settings, attached.config().cache());
            NodeConfiguration configuration = new NodeConfiguration(home, extensions.settings());
            PostgresEngine started = new PostgresEngine(
                    new ServerHome(extensions.programs(), home.directory()),
                    settings.port(),
                    new ServerLauncher(configuration, startValues, adopted),
                    attached);
            engine = started;
            try {
                staging.finishInstall();
                Folders.delete(staging.path());
                home.createSockets();
                boolean empty = !Files.exists(home.data());
                if (!empty) {
                    started.launch(examineData(configuration));
                }
                return empty;
            } catch (BrokenEngineException e) {
                throw lastGoodOptions.explain(e);
            } catch (IOException e) {
                throw new EngineException("cannot start on " + home.data() + ": " + FailureText.of(e), e);
            }
        }
    }

    @Override
    public String startProgress() {
        return server().map(RunningServer::startProgress).orElse("");
    }

    @Override
    public void locateProgram() {
        Programs found = Programs.locate(Objects.requireNonNull(context).config());
        found.kind().requireSeriesOf(home.programs().kind());
        home = new ServerHome(found, home.directory());
    }

    private WalPosition examineData(NodeConfiguration configuration) {
        try {
            DataSetup.checkVersion(home.data(), home.programs());
            if (!DataSetup.isDone(home.data())) {
                setup.adopt(home.data(), () -> adopted.record(configuration));
            }
            WalDirectory wal = new WalDirectory(home.data());
            WalPosition end = wal.findEnd();
            wal.eraseIncompleteRecord(end);
            return end;
        } catch (IOException | IllegalArgumentException e) {
            throw new BrokenEngineException("cannot use " + home.data() + ": " + FailureText.of(e), e);
        }
    }

    private FileIdentity newDataIdentity() {
        return new FileIdentity(home.data().resolve("PG_VERSION"));
    }

    private PostgresEngine current() {
        return Optional.ofNullable(engine).orElseThrow(() -> new EngineException("the engine was not started"));
    }

    private Optional<RunningServer> server() {
        return Optional.ofNullable(engine).flatMap(PostgresEngine::server);
    }

    /** Prepares the promotion for {@code epoch}, as {@link CaptureSessionFactory#connect} describes. */
    public CaptureSession lead(long epoch, Consumer<Throwable> onFailure) {
        PostgresEngine leading = current();
        EngineReplication.Context attached = Objects.requireNonNull(context);
        // A client's lock on a catalog cannot block the connection of the health poll.
        CommitVisibility visibility = new CommitVisibility(
                home.programs().version().major(),
                () -> leading.running().poll(CommitVisibility.SNAPSHOT_QUERY),
                visibilityThread,
                System::nanoTime);
        WalCapture started = new WalCapture(attached, timings, visibility);
        capture = started;
        started.whenEnded().whenComplete((result, failure) -> {
            if (failure != null && !leading.hasHandedOver()) {
                onFailure.accept(Objects.requireNonNullElse(failure.getCause(), failure));
            }
        });
        return new Leadership(epoch, leading, setup, attached, started, dataLock, throttles);
    }

    /** Returns the capture of the latest leadership, which may have ended. */
    public Optional<WalCapture> capture() {
        return Optional.ofNullable(capture);
    }

    public CommitTimings timings() {
        return timings;
    }

    public ServerHome home() {
        return home;
    }

    /** Returns the relay's address as libpq writes it. The directory's permissions replace a password. */
    public RelayAddress relayAddress() {
        return new RelayAddress(home.sockets().toString(), RunningServer.RELAY_PORT, new Credentials("relay", ""));
    }

    /** Writes a base backup that contains only committed changes, and returns its position. Blocks. */
    public WalPosition writeBackup(OutputStream out, BaseBackup.Progress progress) throws IOException {
        PostgresEngine source = current();
        source.awaitLoggedRelations(() -> progress.onProgress(0));
        try (BaseBackup backup = BaseBackup.start(socket, home.data(), progress)) {
            return backup.writeTar(out, source::requireCommitted);
        }
    }

    @Override
    public Path socket() {
        return socket;
    }

    @Override
    public void checkLogin() throws IOException {
        var source = PostgresSessions.operatorDataSource(socket, METADATA_DATABASE);
        source.setSocketTimeout((int) Engine.READ_TIMEOUT.toSeconds());
        try {
            source.getConnection().close();
        } catch (SQLException e) {
            if (!TOO_MANY_CONNECTIONS.equals(e.getSQLState())) {
                throw new IOException(e.getMessage(), e);
            }
        }
    }

    /** Asks for TLS, which the server declines before it reads any catalog. */
    @Override
    public void probeConnection(Runnable onReply) throws IOException {
        byte[] request = ByteBufUtil.getBytes(StartupPacket.EncryptionRequest.TLS.write(Unpooled.buffer()));
        ConnectionProbe.awaitReply(settings.port(), request);
    }

    @Override
    public boolean defaultsToSerializable() {
        return server().filter(running -> running.configurationFile().defaultsToSerializable())
                .isPresent();
    }

    @Override
    public int sessionLimit() {
        RunningServer running = server().orElse(null);
        return running == null
                ? settings.sessionLimit()
                : running.configurationFile().sessionLimit();
    }

    @Override
    public Optional<EngineConfigurator> configurator() {
        return Optional.of(configurator);
    }

    @Override
    public Optional<StartValues> startValues() {
        return Optional.of(startValues);
    }

    /** Returns {@code scratch} with those of the cluster's values that affect results. Does not block. */
    public ServerSettings withResultsOfCluster(ServerSettings scratch) {
        return configurator.withResultsOfCluster(scratch);
    }

    @Override
    public void alterSystem(AlterSystem statement, String role, String author) throws SQLException {
        new SystemChanges(configurator, this).execute(statement, role, author);
    }

    @Override
    public Connection operatorConnection() throws SQLException {
        return server().orElseThrow(() -> new SQLException("the engine is not running", "57P03"))
                .connection();
    }

    @Override
    public boolean isServing() {
        return server().filter(RunningServer::isServing).isPresent();
    }

    @Override
    public void retainRows(long reader, long xid) {
        capture().ifPresent(current -> current.retainRows(reader, xid));
    }

    @Override
    public CompletionStage<Void> whenVisible(WalPosition position) {
        return capture()
                .map(current -> current.visibility().whenVisible(position.lsn()))
                .orElseGet(() -> CompletableFuture.failedFuture(new EngineException("the engine does not lead")));
    }

    @Override
    public boolean hasReplayed(WalPosition position) {
        return server().filter(running -> running.relay().progress().hasReplayed(position))
                .isPresent();
    }

    @Override
    public CompletionStage<Void> whenReplayed(WalPosition position) {
        return server().map(running -> running.relay().progress().whenReplayed(position))
                .orElseGet(() -> CompletableFuture.failedFuture(new EngineException("the engine is not running")));
    }

    @Override
    public long catalogVersion() {
        return server().map(running -> running.relay().progress().catalogVersion())
                .orElse(0L);
    }

    @Override
    public CompletionStage<Boolean> confirmCommits() {
        return Optional.ofNullable(engine)
                .map(PostgresEngine::whenCommitsConfirmed)
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }

    @Override
    public CompletionStage<Boolean> confirmFlushed() {
        return Optional.ofNullable(engine)
                .map(PostgresEngine::whenFlushedConfirmed)
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }

    @Override
    public String warning() {
        return Optional.ofNullable(engine).map(PostgresEngine::warning).orElse("");
    }

    @Override
    public Optional<DataDirectory> data() {
        return Optional.of(this);
    }

    @Override
    public Optional<PhysicalReplica> physicalReplica() {
        return files;
    }

    @Override
    public Optional<FileSnapshots> fileSnapshots() {
        return files.map(FileSnapshots.class::cast);
    }

    @Override
    public void wipe() {
        synchronized (dataLock) {
            EngineFiles.run("cannot delete " + home.data(), () -> Folders.deleteAtomically(home.data()));
            adopted.discard();
        }
    }

    /** Does nothing, because the server syncs its WAL in every role. */
    @Override
    public void sync() {}

    @Override
    public void killIfDataIsLost() {
        server().map(RunningServer::postmaster)
                .filter(postmaster -> postmaster.isAlive() && dataIdentity.isLost())
                .ifPresent(Postmaster::kill);
    }

    @Override
    public boolean hasDiskSpace() {
        return EngineResources.hasDiskSpace(home.directory());
    }

    @Override
    public void kill() {
        Optional.ofNullable(engine).ifPresent(PostgresEngine::kill);
    }

    @Override
    public void stop(Duration grace) {
        Optional.ofNullable(engine).ifPresent(running -> running.stop(grace));
        kill();
    }

    @Override
    public CompletionStage<Integer> whenExited() {
        return current().whenExited();
    }

    @Override
    public boolean isAlive() {
        return Optional.ofNullable(engine).filter(PostgresEngine::isAlive).isPresent();
    }

    @Override
    public long pid() {
        return Optional.ofNullable(engine).map(PostgresEngine::pid).orElse(0L);
    }

    @Override
    public Engine administer() {
        return current();
    }

    @Override
    public EngineFamily family() {
        return PostgresFamily.INSTANCE;
    }

    /** Kills the engine if it is still running. Call {@link #stop} first for a graceful shutdown. */
    @Override
    public void close() {
        kill();
        synchronized (dataLock) {
            kill(); // A start may have been waiting for the lock.
            try {
                home.deleteSockets();
                Files.deleteIfExists(home.directory().resolve("engine.pid"));
            } catch (IOException e) { // A broken disk must not interrupt the shutdown.
                log.warn("cannot delete the engine's runtime files: {}", FailureText.of(e));
            }
        }
    }
}
