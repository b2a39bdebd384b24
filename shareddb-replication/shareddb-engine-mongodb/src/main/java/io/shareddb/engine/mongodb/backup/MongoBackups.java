package io.shareddb.engine.mongodb.backup;

import static io.shareddb.engine.mongodb.process.Commands.document;

import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.backup.BackupEngine;
import io.shareddb.engine.backup.TableChecksum;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.managed.MemoryBudget;
import io.shareddb.engine.mongodb.managed.ManagedMongo;
import io.shareddb.engine.mongodb.oplog.CaptureBarrier;
import io.shareddb.engine.mongodb.oplog.OplogPosition;
import io.shareddb.engine.mongodb.process.Mongod;
import io.shareddb.engine.mongodb.process.RawCursor;
import io.shareddb.log.history.ReadableHistory;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleConsumer;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonValue;

/**
 * Writes backups by reading a majority-committed snapshot, which blocks no client. A copy of the data files would need
 * a write lock for its whole duration. Thread-safe, but the caller runs only one dump at a time.
 *
 * @see <a href="https://www.mongodb.com/docs/manual/reference/read-concern-snapshot/">Read concern "snapshot"</a>
 */
public record MongoBackups(ManagedMongo engine, ReadableHistory history) implements BackupEngine {
    private static final String HISTORY_WINDOW = "minSnapshotHistoryWindowInSeconds";
    private static final int MAX_DUMP_SECONDS = 7 * 24 * 3600;
    private static final int FIRST_MAJOR_WITH_CAPPED_SNAPSHOTS = 8;
    private static final int BUFFER_BYTES = 64 << 10;
    private static final Duration LONG_TRANSACTION = Duration.ofMillis(200);
    private static final Duration TRANSACTION_TIMEOUT = Duration.ofMinutes(2);

    @Override
    public String fileSuffix() {
        return ".dump";
    }

    @Override
    public void awaitCaptured() {
        new CaptureBarrier(engine.server(), history).await();
    }

    /** The caller checks that the position is in the history, and so detects a rollback. */
    @Override
    public Dump dump(Destination destination, TaskContext task, DoubleConsumer progress) throws IOException {
        engine.settings().suspend(HISTORY_WINDOW);
        try {
            return dumpWithLongHistory(destination, task, progress);
        } finally {
            engine.settings().resume(HISTORY_WINDOW);
        }
    }

    private Dump dumpWithLongHistory(Destination destination, TaskContext task, DoubleConsumer progress)
            throws IOException {
        Mongod server = engine.server();
        // The parameter does not outlive a killed operator, because the next operator restarts the engine.
        BsonValue window = server.admin(
                        document("setParameter", 1, HISTORY_WINDOW, MAX_DUMP_SECONDS), Engine.READ_TIMEOUT)
                .getNumber("was");
        try {
            return Storage.call(
                    () -> write(server, new BufferedOutputStream(destination.begin(), BUFFER_BYTES), task, progress));
        } finally {
            cleanUp(server, document("setParameter", 1, HISTORY_WINDOW, window));
        }
    }

    private Dump write(Mongod server, OutputStream out, TaskContext task, DoubleConsumer progress) throws IOException {
        Storage storage = new Storage(server.client());
        CaptureBarrier barrier = new CaptureBarrier(server, history);
        OplogPosition position = barrier.await();
        while (!engine.administer().awaitApplied(position, Duration.ofSeconds(1))) {
            task.report("Waiting for the engine to catch up");
        }
        DumpFile.writeHeader(out);
        List<TableChecksum> tables = new ArrayList<>();
        Collection<Definition> remaining =
                storage.at(position.timestamp()).catalog().values();
        if (server.home().program().version().major() < FIRST_MAJOR_WITH_CAPPED_SNAPSHOTS
                && remaining.stream().anyMatch(Definition::isCapped)) {
            awaitLongTransactions(server, task);
            Path spool = Files.createTempFile(task.directory(), "capped-", "");
            try {
                position = barrier.await(spoolCapped(server, spool, tables, task));
                Files.copy(spool, out);
            } finally {
                Files.delete(spool);
            }
            remaining = storage.at(position.timestamp()).catalog().values();
            remaining.removeIf(Definition::isCapped);
        }
        Storage snapshot = storage.at(position.timestamp());
        tables.addAll(task.withMeter(progress)
                .mapInParts(
                        remaining,
                        collection -> storage.estimateCount(collection.namespace()),
                        (collection, part) -> DumpFile.writeCollection(snapshot, collection, out, part)));
        DumpFile.writeEnd(out);
        out.flush();
        return new Dump(position, tables, List.of());
    }

    /**
     * Copies the capped collections under a write lock, and returns the optime of that state. The local file keeps a
     * slow destination from extending the lock. A progress report fails if this node is about to become the leader.
     */
    private static BsonDocument spoolCapped(Mongod server, Path spool, List<TableChecksum> tables, TaskContext task)
            throws IOException {
        Storage storage = new Storage(server.client());
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(spool), BUFFER_BYTES)) {
            // A timeout would abandon a request that may still acquire the lock.
            server.client().getDatabase("admin").runCommand(document("fsync", 1, "lock", true));
            BsonDocument optime = lastWrite(server);
            for (Definition collection : storage.catalog().values()) {
                if (collection.isCapped()) {
                    tables.add(DumpFile.writeCollection(storage, collection, out, task));
                }
            }
            if (!lastWrite(server).equals(optime)) {
                throw new IOException("the engine accepted writes while the backup copied the capped collections");
            }
            return optime;
        } finally {
            cleanUp(server, document("fsyncUnlock", 1));
        }
    }

    /** The write lock would queue behind an open transaction, and all other writes would queue behind the lock. */
    private static void awaitLongTransactions(Mongod server, TaskContext task) throws IOException {
        long deadlineNanos = System.nanoTime() + TRANSACTION_TIMEOUT.toNanos();
        while (hasLongTransaction(new Storage(server.client()))) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IOException("long transactions prevent the copy of capped collections; back up a follower");
            }
            task.report("Waiting for long transactions to end");
            server.awaitExit(LONG_TRANSACTION);
        }
    }

    private static boolean hasLongTransaction(Storage storage) {
        BsonDocument minimum = document("$gt", new BsonInt64(TimeUnit.MICROSECONDS.convert(LONG_TRANSACTION)));
        try (RawCursor cursor = storage.aggregate(
                document("$currentOp", document("allUsers", true, "idleSessions", true)),
                document("$match", document("transaction.timeOpenMicros", minimum)))) {
            return cursor.next() != null;
        }
    }

    private static BsonDocument lastWrite(Mongod server) {
        return server.admin("hello").getDocument("lastWrite").getDocument("opTime");
    }

    /** Runs a command even if the job was cancelled. */
    private static void cleanUp(Mongod server, BsonDocument command) {
        boolean interrupted = Thread.interrupted();
        try {
            if (server.process().isAlive()) {
                server.admin(command, Engine.READ_TIMEOUT);
            }
        } catch (EngineException e) {
            if (command.containsKey("fsyncUnlock") && Mongod.errorCode(e).isEmpty()) {
                server.kill(); // The engine may still be locked, and its restart releases the lock.
            }
            throw e;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public ScratchProgram scratchProgram(EngineKind kind) {
        // A replayed write can need as much cache as it had in the live engine.
        int preferred = Math.max(Mongod.DEFAULT_CACHE_MEGABYTES, engine.cacheMegabytes());
        return new ScratchProgram(
                new MemoryBudget.Demand(320, Mongod.MIN_CACHE_MEGABYTES, preferred),
                (parent, megabytes) ->
                        ScratchMongod.start(engine.home().program(), engine.dataOptions(), parent, megabytes));
    }
}
