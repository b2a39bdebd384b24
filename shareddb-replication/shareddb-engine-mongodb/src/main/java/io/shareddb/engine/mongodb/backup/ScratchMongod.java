package io.shareddb.engine.mongodb.backup;

import static io.shareddb.engine.mongodb.process.Commands.document;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import io.netty.util.NetUtil;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.backup.DumpException;
import io.shareddb.engine.backup.ScratchInstance;
import io.shareddb.engine.backup.TableChecksum;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.managed.ChildProcess;
import io.shareddb.engine.managed.EngineLog;
import io.shareddb.engine.managed.EngineResources;
import io.shareddb.engine.mongodb.process.DataOptions;
import io.shareddb.engine.mongodb.process.KeyFile;
import io.shareddb.engine.mongodb.process.Mongod;
import io.shareddb.engine.mongodb.process.MongodProgram;
import io.shareddb.engine.spi.EngineInstallation;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.Folders;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.LongConsumer;
import org.bson.BSONException;
import org.bson.BsonDocument;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A temporary server with an earlier state of the data. It forms a replica set of its own, so that a branch supports
 * transactions and change streams. Thread-safe as far as {@link ScratchInstance} demands.
 */
public final class ScratchMongod implements ScratchInstance {
    static final String READER = "shareddb_reader";

    private static final Logger log = LoggerFactory.getLogger(ScratchMongod.class);
    private static final int TOO_LARGE_FOR_CACHE = 388;
    private static final Duration ELECTION_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final List<String> OPTIONS = List.of(
            "--replSet=scratch",
            "--oplogSize=100",
            "--setParameter=maxIndexBuildMemoryUsageMegabytes=50",
            "--setParameter=minSnapshotHistoryWindowInSeconds=5",
            "--setParameter=diagnosticDataCollectionEnabled=false");

    private final Mongod server;
    private final Storage storage;
    private final Loader loader;

    private ScratchMongod(Mongod server) {
        this.server = server;
        this.storage = new Storage(server.client());
        this.loader = new Loader(storage);
    }

    static ScratchMongod start(MongodProgram program, DataOptions options, Path parent, int cacheMegabytes)
            throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory(parent.toAbsolutePath().normalize(), "engine-");
        return startIn(program, options, directory, cacheMegabytes);
    }

    private static ScratchMongod startIn(MongodProgram program, DataOptions options, Path directory, int cacheMegabytes)
            throws IOException, InterruptedException {
        KeyFile keys = KeyFile.derive(List.of(UUID.randomUUID().toString()));
        Mongod.Home home = new Mongod.Home(program, directory, EngineResources.freePort(), keys, cacheMegabytes);
        Files.createDirectory(home.data());
        ScratchMongod scratch = new ScratchMongod(Mongod.temporary(home, options, OPTIONS));
        try {
            scratch.initiate();
            return scratch;
        } catch (InterruptedException | RuntimeException e) {
            scratch.close();
            throw e;
        }
    }

    /**
     * Creates {@code data} in the empty {@code directory}, as that of a server which belongs to no replica set.
     *
     * @see <a href="https://www.mongodb.com/docs/manual/tutorial/restore-replica-set-from-backup/">Restore a set</a>
     */
    public static void rebuild(
            MongodProgram program,
            DataOptions options,
            int cacheMegabytes,
            Path directory,
            EngineInstallation.Seed seed)
            throws IOException, InterruptedException {
        ScratchMongod scratch = startIn(program, options, directory, cacheMegabytes);
        Mongod.Home home = scratch.server.home();
        try {
            var _ = scratch.load(seed.backup(), true, "", seed.taskContext());
            if (seed.replay().isPresent()) {
                scratch.replay(seed.replay().get(), seed.taskContext(), seed.replayProgress());
            }
            // The first command for users creates the schema version and the indexes that an initial sync requires.
            Credentials temporary = scratch.openForReading();
            scratch.server.admin(document("dropUser", temporary.user()), Engine.READ_TIMEOUT);
            stopCleanly(scratch.server);
        } finally {
            scratch.server.kill();
        }
        Mongod standalone = Mongod.temporary(home, options, List.of());
        try {
            standalone.awaitReady();
            var _ = Storage.call(
                    () -> standalone.client().getDatabase("local").runCommand(document("dropDatabase", 1)));
            stopCleanly(standalone);
        } finally {
            standalone.kill();
        }
    }

    private static void stopCleanly(Mongod server) throws IOException {
        if (!server.stop(ChildProcess.UNLIMITED)) {
            throw new IOException("the engine did not shut down cleanly; "
                    + EngineLog.tail(server.home().log()));
        }
    }

    private void initiate() throws InterruptedException {
        ChildProcess.makeExpendable(server.process().pid());
        server.awaitReady();
        BsonDocument member =
                document("_id", 0, "host", "127.0.0.1:" + server.home().port());
        BsonDocument config =
                document("_id", "scratch", "members", List.of(member), "writeConcernMajorityJournalDefault", false);
        server.admin(document("replSetInitiate", config), Engine.READ_TIMEOUT);
        long deadline = System.nanoTime() + ELECTION_TIMEOUT.toNanos();
        while (!server.admin(document("hello", 1), Engine.READ_TIMEOUT)
                .getBoolean("isWritablePrimary")
                .getValue()) {
            if (System.nanoTime() - deadline > 0) {
                throw new EngineException(
                        "the scratch engine did not become writable within " + ELECTION_TIMEOUT.toSeconds() + "s");
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    @Override
    public Optional<String> load(InputStream dump, boolean trusted, String database, TaskContext task)
            throws IOException {
        return Storage.call(() -> {
            try {
                DumpFile.load(new BufferedInputStream(dump), trusted, storage, loader, task);
                return Optional.empty();
            } catch (MongoCommandException e) {
                if (Storage.isTransient(e) || e.getErrorCode() == TOO_LARGE_FOR_CACHE) {
                    throw e;
                }
                throw new DumpException(Storage.reason(e), e);
            } catch (BSONException | IllegalArgumentException e) {
                throw new DumpException(Storage.reason(e), e);
            }
        });
    }

    @Override
    public List<TableChecksum> checksums(TaskContext task) throws IOException {
        return Storage.call(() -> task.mapInParts(
                storage.catalog().values(),
                collection -> storage.estimateCount(collection.namespace()),
                storage::checksum));
    }

    @Override
    public void replay(HistoryRange range, TaskContext task, LongConsumer progress) throws IOException {
        FutureTask<Boolean> replay = new FutureTask<>(() -> {
            new OplogReplay(storage, loader, task).run(range, progress);
            return true;
        });
        DaemonThreads.start("scratch-oplog", replay);
        try {
            replay.get();
        } catch (ExecutionException e) {
            throw new IOException(
                    "cannot replay the oplog: " + Storage.reason(Objects.requireNonNull(e.getCause())), e);
        } catch (InterruptedException e) { // The replay fails once the caller has closed this server.
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the operation was cancelled");
        }
    }

    /** Returns the final state. Completes or undoes a restore that was running at that point. Idempotent. */
    Storage settle() {
        synchronized (loader) {
            loader.applyCaps();
            List<String> failures = new RestoreJournal(storage).finishCopy();
            if (!failures.isEmpty()) {
                throw new EngineException("the state lies within a restore that failed: " + failures);
            }
            storage.catalog().values().stream()
                    .filter(Definition::isTemporary)
                    .map(Definition::namespace)
                    .forEach(storage::drop);
            return storage;
        }
    }

    @Override
    public Credentials openForReading() {
        return open(READER, List.of("readAnyDatabase"), document("user", READER));
    }

    /** Also deletes all earlier users, whose passwords may have been revoked since. */
    @Override
    public Credentials openAsBranch() {
        return open("shareddb_branch", List.of("readWriteAnyDatabase", "dbAdminAnyDatabase"), document());
    }

    private Credentials open(String user, List<String> roles, BsonDocument replacedUsers) {
        String password = UUID.randomUUID().toString();
        try {
            settle().write("delete", Namespace.USERS, "deletes", List.of(document("q", replacedUsers, "limit", 0)));
            storage.write("admin", document("createUser", user, "pwd", password, "roles", roles));
            return new Credentials(user, password);
        } catch (MongoException | BSONException | IllegalStateException | IllegalArgumentException e) {
            throw new EngineException("cannot open the scratch engine: " + Storage.reason(e), e);
        }
    }

    @Override
    public InetSocketAddress address() {
        return new InetSocketAddress(NetUtil.LOCALHOST4, server.home().port());
    }

    @Override
    public boolean isAlive() {
        return server.process().isAlive();
    }

    @Override
    public synchronized void close() {
        boolean interrupted = Thread.interrupted(); // A cancelled job must still wait for the server's end.
        try {
            server.kill();
            Folders.delete(server.home().directory());
        } catch (IOException e) {
            log.warn("cannot delete {}: {}", server.home().directory(), FailureText.of(e));
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
