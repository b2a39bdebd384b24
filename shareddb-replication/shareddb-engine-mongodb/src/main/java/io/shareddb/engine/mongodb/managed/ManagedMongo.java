package io.shareddb.engine.mongodb.managed;

import io.shareddb.engine.BrokenEngineException;
import io.shareddb.engine.DataDirectory;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineFamily;
import io.shareddb.engine.EngineVersion;
import io.shareddb.engine.ReplicaSetEngine;
import io.shareddb.engine.ReplicaSetProcess;
import io.shareddb.engine.StartValues;
import io.shareddb.engine.managed.ChildProcess;
import io.shareddb.engine.managed.ConnectionProbe;
import io.shareddb.engine.managed.EngineFiles;
import io.shareddb.engine.managed.EngineLog;
import io.shareddb.engine.managed.EngineResources;
import io.shareddb.engine.managed.LastGoodOptions;
import io.shareddb.engine.managed.ServerOption;
import io.shareddb.engine.managed.SocketDirectory;
import io.shareddb.engine.mongodb.oplog.MongoFamily;
import io.shareddb.engine.mongodb.process.DataOptions;
import io.shareddb.engine.mongodb.process.KeyFile;
import io.shareddb.engine.mongodb.process.Mongod;
import io.shareddb.engine.mongodb.process.MongodProgram;
import io.shareddb.engine.mongodb.settings.MongoConfigurator;
import io.shareddb.engine.mongodb.settings.StartOptions;
import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.engine.settings.EngineConfigurator;
import io.shareddb.engine.spi.EngineConfig;
import io.shareddb.engine.spi.EngineInstallation;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.DurableFiles;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.FileIdentity;
import io.shareddb.log.io.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.bson.Document;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@code mongod} of a node, across its restarts. Thread-safe. */
public final class ManagedMongo implements ReplicaSetProcess, DataDirectory {
    private static final Logger log = LoggerFactory.getLogger(ManagedMongo.class);
    private static final int MAX_SOCKET_NAME_BYTES = 45;
    private static final EngineVersion FIRST_WITH_PROXY_SOCKET = new EngineVersion(8, 3, 0);

    /** The engine allocates journal files of 100 MB in advance. */
    private static final long MIN_FREE_BYTES = 300L << 20;

    /**
     * A secondary leaves its source when that one is this far behind another member. Until then, a former primary with
     * a frozen disk holds up all majority commits. The engine's default is 30.
     */
    private static final int MAX_SYNC_SOURCE_LAG_SECONDS = 3;

    private static final Pattern RESERVED_OPTIONS =
            Pattern.compile("dbpath|port|bind-ip.*|replset|keyfile|config.*|fork|noauth"
                    + "|transitiontoauth|clusterauthmode|tls.*|ssl.*"
                    + "|shardsvr|repair|proxy.*"
                    + "|logpath|syslog|pidfilepath|quiet|nounixsocket|wiredtigercachesize.*|storageengine"
                    + "|directoryperdb|wiredtigerdirectoryforindexes|networkmessagecompressors");

    private static final Pattern UNKNOWN_PARAMETER = Pattern.compile("Unknown --setParameter '(\\w+)'");

    private final EngineInstallation.Resources resources;
    private final List<String> configuredOptions;
    private final Supplier<MongodProgram> locator;
    private volatile Mongod.Home home; // Only its program changes.
    private final Path sockets;
    private final LastGoodOptions lastGoodOptions;
    private final FeatureVersion featureVersion;
    private final StartValues startValues;
    private final StartOptions startOptions;
    private final MongoConfigurator settings;
    private volatile @Nullable Mongod server; // Written while holding this.
    private volatile @Nullable FileIdentity lockFile;
    private boolean closed; // Guarded by this.

    /** Creates the directory of the sockets, without starting the engine. */
    public ManagedMongo(MongodProgram program, EngineConfig config, EngineInstallation.Resources resources) {
        Path directory = resources.directory().toAbsolutePath().normalize();
        this.resources = resources;
        this.locator = () -> MongodProgram.locate(config);
        this.configuredOptions = config.options();
        this.home =
                new Mongod.Home(program, directory, resources.port(), new KeyFile(List.of()), config.memoryMegabytes());
        this.sockets = SocketDirectory.choose(directory, MAX_SOCKET_NAME_BYTES);
        this.lastGoodOptions = new LastGoodOptions(directory, config.memoryMegabytes(), config.options());
        this.featureVersion = new FeatureVersion(home.data(), program.version());
        this.startValues = new StartValues(directory);
        this.startOptions = new StartOptions(home, configuredOptions);
        this.settings = new MongoConfigurator(home, startOptions, resources.memory());
        EngineFiles.run("cannot create " + sockets, () -> SocketDirectory.create(sockets));
    }

    /** Implements {@link io.shareddb.engine.spi.EngineProvider#parseOptions}. */
    public static List<String> parseOptions(String text) {
        return ServerOption.parse(text, RESERVED_OPTIONS.asMatchPredicate()).stream()
                .map(ServerOption::argument)
                .toList();
    }

    public DataOptions dataOptions() {
        return new DataOptions(configuredOptions);
    }

    /** Returns the engine's parameters without the keys, which each start reads anew. */
    public Mongod.Home home() {
        return home;
    }

    /** Returns the size of the cache that the cluster's settings or {@code ENGINE_MEMORY} give this engine. */
    public int cacheMegabytes() {
        return startOptions.cacheMegabytes(startOptions.admitted(startValues.wanted()));
    }

    public MongoConfigurator settings() {
        return settings;
    }

    @Override
    public Optional<EngineConfigurator> configurator() {
        return Optional.of(settings);
    }

    @Override
    public Optional<StartValues> startValues() {
        return Optional.of(startValues);
    }

    /**
     * Returns the process that was started last, which may have exited since.
     *
     * @throws EngineException before the first start
     */
    public Mongod server() {
        return started().orElseThrow(() -> new EngineException("the engine has not started"));
    }

    @Override
    public void checkLogin() {
        server().checkLogin();
    }

    @Override
    public void probeConnection(Runnable onReply) throws IOException {
        Document ping = new Document("ping", 1).append("$db", "admin");
        ConnectionProbe.awaitReply(
                home.port(), Message.request(ping.toBsonDocument()).bytes());
    }

    private Optional<Mongod> started() {
        return Optional.ofNullable(server);
    }

    /** Returns the Unix domain socket on which this engine listens. */
    public Path socket() {
        return socketOf(new NodeId(resources.owner().node()));
    }

    /** Returns the socket on which a PROXY header names each client's address; empty before version 8.3. */
    public Optional<Path> proxySocket() {
        return Optional.of(sockets.resolve("proxy-mongodb-" + home.port() + ".sock"))
                .filter(_ -> home.program().version().compareTo(FIRST_WITH_PROXY_SOCKET) >= 0);
    }

    @Override
    public Path socketOf(NodeId node) {
        return sockets.resolve(ReplicaSetConfig.host(node)).normalize();
    }

    @Override
    public boolean start() throws InterruptedException {
        kill();
        Mongod.killOrphans(home.data());
        settings.deleteLeftovers();
        boolean empty = isEmpty();
        EngineFiles.run("cannot read " + home.data(), featureVersion::check);
        try {
            startWithClusterValues();
        } catch (BrokenEngineException e) {
            throw lastGoodOptions.explain(e);
        }
        lockFile = new FileIdentity(home.data().resolve("mongod.lock"));
        killIfDataIsLost();
        EngineFiles.run("cannot record the engine's options", lastGoodOptions::record);
        return empty;
    }

    /** Reports damaged data only after a start without any of the cluster's values, because a reseed may follow. */
    private void startWithClusterValues() throws InterruptedException {
        AtomicBoolean hadValues = new AtomicBoolean();
        try {
            var _ = startValues.start(values -> {
                hadValues.set(!values.isEmpty());
                return startWith(startOptions.admitted(values));
            });
        } catch (BrokenEngineException e) {
            if (!hadValues.get()) {
                throw e;
            }
            var _ = startWith(Map.of());
            log.warn("the engine started only without the cluster's settings: {}", e.getMessage());
        }
    }

    /** Leaves out the parameters that this version lacks, so that an upgrade of the engine needs no preparation. */
    private Mongod startWith(Map<String, String> values) throws InterruptedException {
        Mongod launched = EngineFiles.call("cannot start the engine", () -> launch(values));
        try {
            launched.awaitReady();
            return launched;
        } catch (EngineException e) {
            launched.kill();
            Map<String, String> known = new TreeMap<>(values);
            EngineLog.findLast(home.log(), UNKNOWN_PARAMETER).ifPresent(match -> known.remove(match.group(1)));
            if (known.size() == values.size()) {
                throw e;
            }
            return startWith(known);
        }
    }

    @Override
    public String startProgress() {
        return started().map(Mongod::startProgress).orElse("");
    }

    private synchronized Mongod launch(Map<String, String> values) throws IOException {
        if (closed) {
            throw new EngineException("the node is stopping");
        }
        Files.setPosixFilePermissions(
                DurableFiles.createDirectories(home.data()), PosixFilePermissions.fromString("rwx------"));
        List<String> options = new ArrayList<>(List.of(
                "--replSet=" + ReplicaSetConfig.SET_NAME,
                "--bind_ip=127.0.0.1," + socket(),
                "--config=" + writeConfigFile(),
                // The leader of the log chooses the successor of a primary that steps down.
                "--setParameter=enableElectionHandoff=false"));
        if (proxySocket().isPresent()) {
            options.add("--proxyUnixSocketPrefix=" + sockets);
            options.add("--setParameter=clientSourceAuthenticationRestrictionMode=origin");
        }
        options.addAll(startOptions.arguments(values));
        Mongod.Home current = home.withKeys(KeyFile.derive(resources.peerKeys().get()))
                .withCache(startOptions.cacheMegabytes(values));
        Mongod launched = new Mongod(current, sockets, options);
        settings.onStart(launched, values);
        server = launched;
        Files.writeString(pidFile(), launched.process().pid() + "\n");
        return launched;
    }

    /**
     * Writes the settings that cannot be options, and returns the file. No option exempts the operator and the other
     * members from the connection limit. The members' socket is exempt only if the clients have their own. The default
     * of a parameter belongs here too, because the engine refuses a parameter that its options name twice.
     */
    private Path writeConfigFile() throws IOException {
        List<String> exempt = new ArrayList<>(List.of("127.0.0.1/32"));
        proxySocket().ifPresent(_ -> exempt.add(socket().toString()));
        Document config = new Document("net", new Document("maxIncomingConnectionsOverride", exempt))
                .append("setParameter", new Document("maxSyncSourceLagSecs", MAX_SYNC_SOURCE_LAG_SECONDS));
        return Files.writeString(home.directory().resolve("engine.conf"), config.toJson());
    }

    @Override
    public boolean isEmpty() {
        return isEmpty(home.data());
    }

    /** Returns whether an engine would start without data in this directory, whatever other files remain there. */
    public static boolean isEmpty(Path data) {
        return Files.notExists(data.resolve("WiredTiger"));
    }

    @Override
    public void locateProgram() {
        MongodProgram found = locator.get();
        found.kind().requireSeriesOf(home.program().kind());
        home = new Mongod.Home(found, home.directory(), home.port(), home.keys(), home.cacheMegabytes());
    }

    private Path pidFile() {
        return home.directory().resolve("engine.pid");
    }

    @Override
    public Optional<DataDirectory> data() {
        return Optional.of(this);
    }

    @Override
    public synchronized void kill() {
        lockFile = null;
        started().ifPresent(Mongod::kill);
    }

    @Override
    public void stop(Duration grace) {
        lockFile = null;
        started().ifPresent(running -> running.stop(grace));
    }

    @Override
    public CompletionStage<Integer> whenExited() {
        return server().process().whenExited();
    }

    @Override
    public boolean isAlive() {
        return pid() != 0;
    }

    @Override
    public long pid() {
        return started()
                .map(Mongod::process)
                .filter(ChildProcess::isAlive)
                .map(ChildProcess::pid)
                .orElse(0L);
    }

    @Override
    public ReplicaSetEngine administer() {
        return new MongoEngine(server(), resources.owner().cluster(), resources.account(), featureVersion);
    }

    @Override
    public String warning() {
        return featureVersion.warning();
    }

    @Override
    public EngineFamily family() {
        return MongoFamily.INSTANCE;
    }

    @Override
    public void wipe() {
        EngineFiles.run("cannot delete " + home.data(), () -> Folders.deleteAtomically(home.data()));
    }

    /** Does nothing, because the engine syncs its journal before it acknowledges a majority write. */
    @Override
    public void sync() {}

    @Override
    public void killIfDataIsLost() {
        FileIdentity lock = lockFile;
        if (lock != null && lock.isLost()) {
            log.warn("{} was deleted or replaced; killing the engine", home.data());
            kill();
        }
    }

    @Override
    public boolean hasDiskSpace() {
        return EngineResources.freeBytes(home.directory()) >= MIN_FREE_BYTES;
    }

    @Override
    public synchronized void close() {
        closed = true;
        kill();
        try {
            Folders.delete(sockets);
            Files.deleteIfExists(pidFile());
        } catch (IOException e) {
            log.warn("cannot delete the engine's runtime files: {}", FailureText.of(e));
        }
    }
}
