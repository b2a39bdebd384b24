package io.shareddb.engine.mongodb.process;

import com.mongodb.MongoClientSettings;
import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.ServerAddress;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.connection.ClusterConnectionMode;
import com.mongodb.connection.ServerMonitoringMode;
import io.netty.util.NetUtil;
import io.shareddb.engine.BrokenEngineException;
import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.managed.ChildProcess;
import io.shareddb.engine.managed.EngineLog;
import io.shareddb.engine.managed.OrphanedProcesses;
import io.shareddb.engine.managed.StartWatch;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.Volumes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.bson.BsonDocument;
import org.bson.Document;
import org.bson.conversions.Bson;

/** One {@code mongod} process, and the operator's connections to it. Thread-safe. Methods may block. */
public final class Mongod {
    /** A smaller cache does not always have room for a write of the largest document. */
    public static final int DEFAULT_CACHE_MEGABYTES = 512;

    public static final int MIN_CACHE_MEGABYTES = 256;
    private static final int MAX_CONNECTIONS = 16;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Pattern RECOVERING_JOURNAL = Pattern.compile("Recovering log (\\d{1,9}) through (\\d{1,9})");

    /** The exit codes after a failed assertion. Wrong options, versions and permissions have other codes. */
    private static final Set<Integer> DAMAGE_EXIT_CODES = Set.of(14, 134);

    /**
     * The parameters that all servers need.
     *
     * @param directory an absolute path, which holds {@code data/}, {@code engine.key} and {@code engine.log}
     * @param port the TCP port on 127.0.0.1
     * @param cacheMegabytes the size of the cache; smaller values are raised to the engine's minimum of 256
     */
    public record Home(MongodProgram program, Path directory, int port, KeyFile keys, int cacheMegabytes) {
        public Home withKeys(KeyFile newKeys) {
            return new Home(program, directory, port, newKeys, cacheMegabytes);
        }

        public Path data() {
            return Volumes.resolve(directory, "data");
        }

        public Path log() {
            return directory.resolve("engine.log");
        }

        public Home withCache(int megabytes) {
            return new Home(program, directory, port, keys, megabytes);
        }
    }

    private final Home home;
    private final ChildProcess process;
    private final MongoClient client;
    private volatile String startProgress = "";

    /** Starts a server without waiting for it. No process may be using the data directory, which must exist. */
    public Mongod(Home home, Path workingDirectory, List<String> options) throws IOException {
        this.home = home;
        Path keyFile = home.directory().resolve("engine.key");
        home.keys().write(keyFile);
        List<String> command = new ArrayList<>(List.of(
                home.program().file().toString(),
                dataOption(home.data()),
                "--port=" + home.port(),
                "--nounixsocket",
                "--quiet",
                "--keyFile=" + keyFile,
                "--wiredTigerCacheSizeGB=" + Math.max(MIN_CACHE_MEGABYTES, home.cacheMegabytes()) / 1024.0,
                // Behind the proxy, every client comes from this machine.
                "--setParameter=enableLocalhostAuthBypass=false",
                "--setParameter=shutdownTimeoutMillisForSignaledShutdown=0"));
        command.addAll(options);
        this.process = ChildProcess.start(command, workingDirectory, ChildProcess.NO_INPUT, home.log());
        this.client = connect(home);
    }

    /**
     * Starts a server that listens on loopback and expires no documents, without waiting for it.
     *
     * @param ownOptions further options; without {@code --replSet}, the server ignores the replica set of its data
     */
    public static Mongod temporary(Home home, DataOptions liveOptions, List<String> ownOptions) throws IOException {
        List<String> options = new ArrayList<>(liveOptions.inherited());
        options.addAll(List.of("--bind_ip=127.0.0.1", "--setParameter=ttlMonitorEnabled=false"));
        options.addAll(ownOptions);
        return new Mongod(home, home.directory(), options);
    }

    private static MongoClient connect(Home home) {
        return MongoClients.create(MongoClientSettings.builder()
                .applicationName("shareddb-operator")
                .credential(home.keys().credential())
                .retryReads(false)
                .retryWrites(false)
                .applyToClusterSettings(cluster -> cluster.hosts(List.of(new ServerAddress("127.0.0.1", home.port())))
                        .mode(ClusterConnectionMode.SINGLE)
                        .serverSelectionTimeout(Engine.LEADER_READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS))
                .applyToServerSettings(server -> server.serverMonitoringMode(ServerMonitoringMode.POLL)
                        .minHeartbeatFrequency(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS))
                .applyToConnectionPoolSettings(pool -> pool.maxSize(MAX_CONNECTIONS))
                .build());
    }

    private static String dataOption(Path data) {
        return "--dbpath=" + data;
    }

    /** Kills the server that a killed operator has left on {@code data}. */
    public static void killOrphans(Path data) throws InterruptedException {
        OrphanedProcesses orphans = new OrphanedProcesses(data);
        orphans.kill(orphans.withArguments(dataOption(data), "--nounixsocket"));
    }

    public Home home() {
        return home;
    }

    public ChildProcess process() {
        return process;
    }

    /** Returns a client with all privileges and no read timeout. {@link #stop} and {@link #kill} close it. */
    public MongoClient client() {
        return client;
    }

    /**
     * Runs a command in the database {@code admin}.
     *
     * @throws EngineException if the command fails; see {@link #errorCode}
     */
    public BsonDocument admin(Bson command, Duration timeout) {
        return run("admin", command, timeout);
    }

    /** Runs a command like {@link #admin(Bson, Duration)}, in any database. */
    public BsonDocument run(String database, Bson command, Duration timeout) {
        try {
            return client.getDatabase(database)
                    .withTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .runCommand(command, BsonDocument.class);
        } catch (MongoException | IllegalStateException e) { // The latter comes from a closed client.
            String reason = e instanceof MongoCommandException refusal ? refusal.getErrorMessage() : e.getMessage();
            throw new EngineException(command.toBsonDocument().getFirstKey() + " failed: " + reason, e);
        }
    }

    /** Logs in on a new connection. */
    public void checkLogin() {
        try (MongoClient fresh = connect(home)) {
            fresh.getDatabase("admin")
                    .withTimeout(Engine.READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .runCommand(new Document("ping", 1));
        }
    }

    /** Runs a short command that has no arguments. */
    public BsonDocument admin(String command) {
        return admin(new Document(command, 1), Engine.LEADER_READ_TIMEOUT);
    }

    /** Returns the name of the error with which the server refused a command, or an empty string. */
    public static String errorCode(EngineException failure) {
        return failure.getCause() instanceof MongoCommandException refusal ? refusal.getErrorCodeName() : "";
    }

    /**
     * Waits until the server responds. There is no timeout, because the duration of a recovery has no bound.
     *
     * @throws EngineException if the server exits first
     */
    public void awaitReady() throws InterruptedException {
        StartWatch watch = new StartWatch(process.pid(), this::journalFilesToRecover);
        try {
            while (!process.waitFor(POLL_INTERVAL)) {
                if (responds()) {
                    return;
                }
                var _ = watch.poll();
                startProgress = watch.progress();
            }
        } finally {
            startProgress = "";
        }
        String message = "the engine stopped with " + process.describeExit();
        throw DAMAGE_EXIT_CODES.contains(process.exitCode())
                ? new BrokenEngineException(message)
                : new EngineException(message);
    }

    private OptionalLong journalFilesToRecover() {
        return EngineLog.findLast(home.log(), RECOVERING_JOURNAL).stream()
                .mapToLong(match -> Long.parseLong(match.group(2)) - Long.parseLong(match.group(1)) + 1)
                .findAny();
    }

    /** Describes the progress of {@link #awaitReady} or of an initial sync, or returns an empty string. */
    public String startProgress() {
        return startProgress;
    }

    /** Sets the description of an initial sync, which is empty if none is running. */
    public void setSyncProgress(String description) {
        startProgress = description;
    }

    private boolean responds() {
        try (Socket probe = new Socket()) {
            probe.connect(new InetSocketAddress(NetUtil.LOCALHOST4, home.port()));
            admin("ping");
            return true;
        } catch (IOException | EngineException e) {
            return false;
        }
    }

    /** Shuts the server down, and kills it if it exceeds {@code grace}. Returns whether the shutdown was clean. */
    public boolean stop(Duration grace) {
        boolean clean = process.stop(grace);
        kill();
        return clean;
    }

    /** Kills the server and waits for its end. Idempotent. */
    public void kill() {
        process.kill();
        // The driver tries to end its sessions on the server, which may take until its timeout.
        DaemonThreads.start("mongodb-client-close", client::close);
    }

    /** Waits for the server's exit, and returns whether it has exited. An interrupt ends the wait and stays set. */
    public boolean awaitExit(Duration timeout) {
        return process.awaitExit(timeout);
    }
}
