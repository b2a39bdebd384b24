package io.shareddb.engine.mysql.managed;

import io.shareddb.engine.BrokenEngineException;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.DataDirectory;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.MachineBoot;
import io.shareddb.engine.StartValues;
import io.shareddb.engine.managed.ChildProcess;
import io.shareddb.engine.managed.EngineFiles;
import io.shareddb.engine.managed.EngineLog;
import io.shareddb.engine.managed.EngineResources;
import io.shareddb.engine.managed.LastGoodOptions;
import io.shareddb.engine.managed.MemoryBudget;
import io.shareddb.engine.managed.OrphanedProcesses;
import io.shareddb.engine.managed.StartWatch;
import io.shareddb.engine.mysql.admin.EmptiedTables;
import io.shareddb.engine.mysql.admin.MySqlConfigurator;
import io.shareddb.engine.mysql.admin.OperatorAccountGuard;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.flavor.DataSourceFactory;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.MySqlAdministration;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.mysql.flavor.NetworkPath;
import io.shareddb.engine.settings.EngineConfigurator;
import io.shareddb.engine.snapshot.FileSnapshots;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.FileIdentity;
import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a MariaDB or MySQL server as a child process that listens on 127.0.0.1. All its files are in one directory:
 *
 * <pre>
 * data/           the data directory
 * engine.log      the error log; engine.log.1 is the previous one
 * engine.pid      the process id, for administrators
 * engine.sock     the Unix socket
 * incoming/       a snapshot that is being received
 * outgoing/       a snapshot that is being sent
 * tmp/            temporary tables
 * engine.boot     the id of the boot in which the engine runs
 * engine.options  the options of the last successful start
 * engine.lock     locked while an operator manages this directory
 * </pre>
 * The process survives a crash of its operator. The next operator kills it before starting a new one.
 *
 * <p>Thread-safe. Starting, stopping and wiping are mutually exclusive. {@link #kill} does not wait for a start, so it
 * can abort one that hangs. Methods that only read state never block.
 */
public final class ManagedEngine implements MySqlProcess, DataDirectory {
    private static final Logger log = LoggerFactory.getLogger(ManagedEngine.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
    private static final Pattern PAGES_TO_RECOVER = Pattern.compile("To recover: (?:LSN \\S+ )?(\\d{1,18}) pages");

    private volatile ManagedEngineConfig config; // Only its binaries change.
    private volatile Optional<Supplier<EngineBinaries>> locator = Optional.empty();
    private final boolean expendable;
    private final ManagedData data;
    private final EngineProgram program;
    private final MySqlFlavor flavor;
    private final ManagedFileSnapshots snapshots;
    private final ManagedStart settings;
    private final MySqlConfigurator configurator;
    private final AtomicInteger killCount = new AtomicInteger();
    private final PowerLossCheck powerLoss; // guarded by this
    private volatile Optional<String> distrustReason = Optional.empty();
    private volatile @Nullable StartedProcess lastStarted; // the last process that completed its start
    private volatile Supplier<EnginePosition> committedPosition;

    private volatile @Nullable ChildProcess process;
    private volatile @Nullable StartWatch starting;
    private volatile String upgradeProgress = "";
    private volatile @Nullable EngineAccess access;
    private DataSourceFactory.@Nullable Connections connections; // guarded by this
    private volatile @Nullable OperatorAccountGuard guard; // written under this
    private @Nullable FileChannel lock; // guarded by this

    /** A process and the data directory on which it started. */
    private record StartedProcess(ChildProcess process, FileIdentity data) {}

    /** Creates a temporary engine, which the kernel kills first when the memory runs out. */
    public ManagedEngine(ManagedEngineConfig config) {
        this(config, new MemoryBudget(config.bufferPoolMegabytes()), /* expendable= */ true);
    }

    /** Creates an engine whose file copies take their memory from {@code memory}. */
    public ManagedEngine(ManagedEngineConfig config, MemoryBudget memory, boolean expendable) {
        this.expendable = expendable;
        this.config = config;
        this.program = EngineProgram.of(config.binaries().product());
        this.flavor = program.flavor();
        this.committedPosition = () -> flavor.parsePosition("");
        this.data = new ManagedData(config.data(), config.cache(), config.binaries());
        this.powerLoss =
                new PowerLossCheck(config.directory().resolve("engine.boot"), data.path(), MachineBoot.marker());
        this.snapshots = new ManagedFileSnapshots(config, memory, data.path(), flavor, this::access, this::replaceData);
        this.settings = new ManagedStart(
                config.directory(), memory, config.binaries().scratchDemand().overhead(), config.bufferPoolMegabytes());
        this.configurator = new MySqlConfigurator(flavor, this::access, settings);
    }

    /** Returns the flavors of all products that can run as a managed engine. */
    public static List<MySqlFlavor> flavors() {
        return Stream.of(EngineBinaries.Product.values())
                .map(product -> EngineProgram.of(product).flavor())
                .toList();
    }

    @Override
    public void setCommittedPositionSource(Supplier<EnginePosition> position) {
        committedPosition = position;
    }

    @Override
    public synchronized boolean start() throws InterruptedException {
        if (isAlive()) {
            return false;
        }
        long startNanos = System.nanoTime();
        acquireDirectory();
        EngineResources.requireFreePort(config.port());
        List<String> fixedOptions = new DataOptions(EngineOptions.localOptions(config)).fixed();
        boolean initialized = EngineFiles.call(
                "cannot initialize the engine's data in " + data.path(), () -> data.createIfMissing(fixedOptions));
        boolean needsAccounts = !data.hasAccounts();
        boolean crashed = powerLoss.wasInterrupted();
        distrustReason = EngineFiles.call("cannot examine " + data.path(), powerLoss::beforeStart);
        EngineFiles.run("cannot delete the relay log in " + data.path(), data::deleteReplicaFiles);
        if (!initialized) {
            EngineFiles.run(
                    "cannot truncate the binlog in " + data.path(),
                    () -> program.truncateUncommitted(data.path(), committedPosition));
        }
        boolean upgrades = EngineFiles.call("cannot write to " + data.path(), data::beginUpgrade);
        int killsBefore = killCount.get();
        try {
            settings.run(
                    options -> launchAndAwait(options, needsAccounts, upgrades), () -> killCount.get() != killsBefore);
            if (crashed && config.binaries().product() == EngineBinaries.Product.MARIADB && hasPreparedTransactions()) {
                distrustReason = Optional.of("a crash has left an XA transaction that may contradict the log");
            }
            if (config.binaries().product() == EngineBinaries.Product.MYSQL) {
                EmptiedTables.recreateOnMySql(access());
            }
            EngineFiles.run("cannot write to " + data.path(), data::markStarted);
            if (needsAccounts) {
                EngineFiles.run("cannot write to " + data.path(), data::markAccountsCreated);
            }
            EngineFiles.run("cannot write to " + config.directory(), lastGoodOptions()::record);
            startOperatorGuard();
            lastStarted = new StartedProcess(Objects.requireNonNull(process), data.identity());
        } catch (BrokenEngineException e) {
            kill();
            throw lastGoodOptions().explain(e);
        } catch (EngineException | InterruptedException e) {
            kill();
            throw e;
        }
        log.info(
                "engine started: product={} version={} pid={} port={} initialized={} millis={}",
                config.binaries().product().displayName(),
                config.binaries().version(),
                pid(),
                config.port(),
                initialized,
                (System.nanoTime() - startNanos) / 1_000_000);
        return initialized;
    }

    private void launchAndAwait(List<String> clusterOptions, boolean needsAccounts, boolean upgrades)
            throws InterruptedException {
        launch(clusterOptions, needsAccounts);
        try {
            if (upgrades) {
                upgrade(clusterOptions, needsAccounts);
            }
            awaitReady();
        } catch (EngineException e) {
            Objects.requireNonNull(process).kill();
            throw e;
        }
    }

    /** MariaDB's recovery leaves an XA transaction prepared, whether or not the binlog commits it (MDEV-21469). */
    private boolean hasPreparedTransactions() {
        try (AdminSession session = AdminSession.open(access().administration(), config.stallTimeout())) {
            return !session.rows("XA RECOVER").isEmpty();
        }
    }

    /** Upgrades the data of the launched engine. A failure is no sign of damage, and must not lead to a reseed. */
    private void upgrade(List<String> clusterOptions, boolean needsAccounts) throws InterruptedException {
        upgradeProgress = "upgrading the data to " + config.binaries().describe();
        log.info("{}", upgradeProgress);
        try {
            awaitReady();
            if (!program.upgradesItself()) {
                program.upgrade(config.binaries(), access(), config.directory());
                stopCleanly();
                distrustReason = powerLoss.beforeStart();
                launch(clusterOptions, needsAccounts);
            }
        } catch (IOException | EngineException e) {
            throw new EngineException("failed while " + upgradeProgress + ": " + FailureText.of(e), e);
        } finally {
            upgradeProgress = "";
        }
    }

    /** Sets the search that {@link #locateProgram} repeats. */
    public void locateWith(Supplier<EngineBinaries> search) {
        locator = Optional.of(search);
    }

    @Override
    public void locateProgram() {
        locator.map(Supplier::get).ifPresent(found -> {
            found.kind().requireSeriesOf(config.binaries().kind());
            config = config.withBinaries(found);
        });
    }

    @Override
    public void setIdle(boolean idle) {
        OperatorAccountGuard current = guard;
        if (current != null) {
            current.setIdle(idle);
        }
    }

    private void startOperatorGuard() {
        EngineAccess running = access();
        guard = new OperatorAccountGuard(
                String.valueOf(config.port()),
                running.administration(),
                InitFile.OPERATOR_HOSTS,
                session -> program.restoreOperator(session, running.account()),
                this::kill); // the next start recreates the account
    }

    private void launch(List<String> clusterOptions, boolean createAccounts) {
        Path directory = config.directory();
        Path initFile = directory.resolve("engine-init.sql");
        Credentials operator = EngineAccess.newOperator();
        closeConnections();
        int operatorPort = EngineFiles.call("cannot find a free port for the engine", EngineResources::freePort);
        List<String> options = program.options(config.binaries(), operatorPort);
        process = EngineFiles.call("cannot start " + config.binaries().server(), () -> {
            InitFile.writeOwnerOnly(initFile, program.initFileSql(operator, config.clients(), createAccounts));
            List<String> command = new ArrayList<>(EngineOptions.of(config, options, data.path(), initFile));
            command.addAll(clusterOptions);
            ChildProcess started = ChildProcess.start(command, directory, ChildProcess.NO_INPUT, logFile());
            if (expendable) {
                ChildProcess.makeExpendable(started.pid());
            }
            Files.writeString(directory.resolve("engine.pid"), started.pid() + "\n");
            return started;
        });
        DataSourceFactory.Connections opened = config.connections().open("127.0.0.1", operatorPort, operator);
        connections = opened;
        access = new EngineAccess(
                "127.0.0.1",
                config.port(),
                operatorPort,
                Optional.of(EngineOptions.socketPath(directory)),
                NetworkPath.LOCAL,
                operator,
                opened.dataSource(),
                /* managed= */ true,
                /* encrypted= */ false);
    }

    /**
     * Waits for a greeting first and then for a successful query. Connection attempts are cheap while the server is
     * starting, but logins are not.
     */
    private void awaitReady() throws InterruptedException {
        ChildProcess started = Objects.requireNonNull(process);
        StartWatch watch = new StartWatch(started.pid(), this::pagesToRecover);
        starting = watch;
        try {
            while (!sendsGreeting() || !acceptsLogin()) {
                if (started.waitFor(POLL_INTERVAL)) {
                    throw new BrokenEngineException("the engine exited during startup, " + started.describeExit());
                }
                if (watch.poll().compareTo(config.stallTimeout()) > 0) {
                    throw new BrokenEngineException("the engine does not answer on port " + config.port()
                            + ", and has done no work for "
                            + config.stallTimeout().toSeconds() + "s; "
                            + EngineLog.tail(logFile()));
                }
            }
        } finally {
            starting = null;
        }
    }

    private OptionalLong pagesToRecover() {
        return EngineLog.findLast(logFile(), PAGES_TO_RECOVER).stream()
                .mapToLong(match -> Long.parseLong(match.group(1)))
                .findAny();
    }

    @Override
    public String startProgress() {
        String upgrade = upgradeProgress;
        return upgrade.isEmpty()
                ? Optional.ofNullable(starting).map(StartWatch::progress).orElse("")
                : upgrade;
    }

    /** Returns false if the login timed out, which indicates a busy machine and says nothing about the data. */
    private boolean acceptsLogin() {
        try (Connection connection = access().administration().getConnection();
                var statement = connection.createStatement()) {
            statement.execute("SELECT 1");
            Files.deleteIfExists(config.directory().resolve("engine-init.sql"));
            return true;
        } catch (SQLException | IOException e) {
            if (e instanceof SQLException failure && isConnectionFailure(failure)) {
                return false;
            }
            throw new BrokenEngineException(
                    "the engine on port " + config.port() + " refuses the operator's login: " + e.getMessage() + "; "
                            + EngineLog.tail(logFile()),
                    e);
        }
    }

    /**
     * Returns whether the connection itself failed. A pool reports a timeout without an SQLSTATE, or with the SQLSTATE
     * of its last attempt.
     */
    private static boolean isConnectionFailure(SQLException failure) {
        return failure.getSQLState() == null || failure.getSQLState().startsWith("08");
    }

    private boolean sendsGreeting() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), config.port()), 1000);
            socket.setSoTimeout(1000);
            return socket.getInputStream().read() >= 0;
        } catch (IOException e) {
            return false;
        }
    }

    private void acquireDirectory() throws InterruptedException {
        Path directory = config.directory();
        boolean firstStart = lock == null;
        EngineFiles.run("cannot use " + directory + " for an engine", () -> {
            ManagedData.createDirectory(directory);
            ManagedData.createDirectory(EngineOptions.tempDirectory(directory));
            if (firstStart) {
                lockDirectory();
            }
        });
        killOrphans(data.path());
        if (firstStart) {
            try {
                snapshots.deleteLeftovers();
            } catch (IOException e) {
                throw new EngineException("cannot use " + directory + " for an engine: " + FailureText.of(e), e);
            }
        }
    }

    private LastGoodOptions lastGoodOptions() {
        return new LastGoodOptions(
                config.directory(), config.bufferPoolMegabytes(), EngineOptions.localOptions(config));
    }

    /** Kills the engines that a killed operator has left on {@code data}, and returns their number. */
    public static int killOrphans(Path data) throws InterruptedException {
        OrphanedProcesses orphans = new OrphanedProcesses(data);
        return orphans.kill(orphans.withArguments(EngineOptions.dataOption(data), "--relay-log=relay"));
    }

    private void lockDirectory() throws IOException {
        FileChannel channel = FileChannel.open(
                config.directory().resolve("engine.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        boolean held = false;
        try {
            held = channel.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            throw new EngineException(config.directory() + " is in use by another operator of this process", e);
        } finally {
            if (!held) {
                channel.close();
            }
        }
        if (!held) {
            throw new EngineException(config.directory() + " is in use by another operator");
        }
        lock = channel;
    }

    @Override
    public Optional<DataDirectory> data() {
        return Optional.of(this);
    }

    @Override
    public void kill() {
        killCount.incrementAndGet();
        ChildProcess running = process;
        if (running != null) {
            running.kill();
        }
    }

    @Override
    public synchronized void stop(Duration grace) {
        ChildProcess running = process;
        closeConnections();
        if (running == null) {
            return;
        }
        if (running.isAlive()) { // a system shutdown may have stopped it already
            running.stop(grace);
            deletePidFile();
        }
        if (distrustReason.isEmpty()) {
            try {
                powerLoss.afterStop();
            } catch (IOException e) {
                log.warn(
                        "the engine's files are not synced and will be checked after the next boot: {}",
                        FailureText.of(e));
            }
        }
    }

    /** Stops a temporary engine whose files will be used elsewhere, and fails unless it has written all its data. */
    public synchronized void stopCleanly() {
        stop(ChildProcess.UNLIMITED);
        if (whenExited().toCompletableFuture().join() != 0) {
            throw new EngineException("the engine did not shut down cleanly; " + EngineLog.tail(logFile()));
        }
    }

    @Override
    public Optional<String> distrustReason() {
        return distrustReason;
    }

    @Override
    public synchronized void trustData() {
        sync();
        EngineFiles.run("cannot write to " + config.directory(), powerLoss::trust);
        distrustReason = Optional.empty();
    }

    @Override
    public void killIfDataIsLost() {
        StartedProcess started = lastStarted;
        if (started != null && started.data().isLost() && started.process().isAlive()) {
            log.warn(
                    "{} was deleted or replaced; killing its engine: pid={}",
                    data.path(),
                    started.process().pid());
            started.process().kill();
        }
    }

    private void deletePidFile() {
        try {
            Files.deleteIfExists(config.directory().resolve("engine.pid"));
        } catch (IOException e) { // A broken disk must not interrupt the shutdown.
            log.warn("cannot delete engine.pid: {}", FailureText.of(e));
        }
    }

    @Override
    public CompletionStage<Integer> whenExited() {
        ChildProcess running = process;
        return running == null ? CompletableFuture.completedStage(0) : running.whenExited();
    }

    @Override
    public boolean isAlive() {
        ChildProcess running = process;
        return running != null && running.isAlive();
    }

    @Override
    public void checkLogin() throws IOException {
        BulkConnection.checkLogin(access());
    }

    @Override
    public void probeConnection(Runnable onReply) throws IOException {
        BulkConnection.probe(access(), onReply);
    }

    @Override
    public long pid() {
        ChildProcess running = process;
        return running != null && running.isAlive() ? running.pid() : 0;
    }

    @Override
    public EngineAccess access() {
        EngineAccess current = access;
        if (current == null) {
            throw new EngineException("the engine was not started");
        }
        return current;
    }

    @Override
    public MySqlFlavor flavor() {
        return flavor;
    }

    @Override
    public MySqlAdministration administer() {
        return configurator.administer();
    }

    @Override
    public Optional<EngineConfigurator> configurator() {
        return Optional.of(configurator);
    }

    @Override
    public void attributeVariableChanges(String account) {
        configurator.attributeChanges(account);
    }

    @Override
    public Optional<StartValues> startValues() {
        return Optional.of(settings.values());
    }

    @Override
    public synchronized void wipe() {
        if (isAlive()) {
            throw new EngineException("cannot delete " + data.path() + ": its engine is running, pid " + pid());
        }
        EngineFiles.run("cannot delete " + data.path(), data::wipe);
    }

    @Override
    public Optional<FileSnapshots> fileSnapshots() {
        return Optional.of(snapshots);
    }

    /** Returns a source of file snapshots that reports their exact position, at the cost of a temporary engine. */
    public SnapshotSource exactFileSnapshots() {
        return snapshots.exactSource();
    }

    /** Replaces the data of the stopped engine with a directory of the same file system. */
    public synchronized void replaceData(Path replacement) {
        if (isAlive()) {
            throw new EngineException("cannot replace " + data.path() + ": its engine is running, pid " + pid());
        }
        EngineFiles.run("cannot replace " + data.path(), () -> data.replaceWith(replacement));
    }

    @Override
    public void sync() {
        EngineFiles.run("cannot sync " + data.path(), data::sync);
    }

    @Override
    public void beforeDdl() {
        EngineFiles.run("cannot write to " + config.directory(), powerLoss::beforeDdl);
    }

    @Override
    public boolean hasUnsyncedDdl() {
        return powerLoss.hasUnsyncedDdl();
    }

    @Override
    public void syncDdl() {
        EngineFiles.run("cannot sync " + data.path(), powerLoss::syncDdl);
    }

    @Override
    public boolean hasDiskSpace() {
        return EngineResources.hasDiskSpace(config.directory());
    }

    private Path logFile() {
        return config.directory().resolve("engine.log");
    }

    private synchronized void closeConnections() {
        access = null;
        if (guard != null) {
            guard.close();
            guard = null;
        }
        if (connections != null) {
            connections.close();
            connections = null;
        }
    }

    /** Kills the engine if it is still running. Call {@link #stop} first for a graceful shutdown. */
    @Override
    public synchronized void close() {
        kill();
        closeConnections();
        if (lock != null) {
            deletePidFile();
            FileChannel held = lock;
            lock = null;
            EngineFiles.run("cannot release " + config.directory(), held::close);
        }
    }
}
