package io.shareddb.engine.mongodb.backup;

import static io.shareddb.engine.mongodb.process.Commands.document;

import io.shareddb.engine.backup.ScratchInstance;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.mongodb.oplog.OplogPosition;
import io.shareddb.engine.mongodb.process.Commands;
import io.shareddb.log.history.PositionResolution;
import io.shareddb.log.history.ReadableHistory;
import io.shareddb.log.history.TransactionCursor;
import io.shareddb.log.history.TransactionRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;

/**
 * Applies captured oplog entries to a scratch server. The server starts from the exact state before the first entry, so
 * every operation must succeed. Single-use. Reads the log's files, so its thread must not be interrupted.
 */
final class OplogReplay {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    private final Storage target;
    private final Loader loader;
    private final IndexBuilder indexes;
    private final TaskContext task;
    private final List<BsonDocument> batch = new ArrayList<>();
    private int batchBytes;

    OplogReplay(Storage target, Loader loader, TaskContext task) {
        this.target = target;
        this.loader = loader;
        this.indexes = new IndexBuilder(target);
        this.task = task;
    }

    void run(ScratchInstance.HistoryRange range, LongConsumer progress) throws IOException, InterruptedException {
        ReadableHistory history = range.history();
        OplogPosition from = OplogPosition.parse(range.from());
        PositionResolution start = history.resolve(from);
        if (start.diverged() || start.dropped() || !from.leadsTo(range.to())) {
            throw new IOException("the captured oplog has a gap before transaction " + range.toSeq());
        }
        long firstSeq = start.nextSeq() <= range.toSeq() && mayContinueTransaction(history, start.nextSeq())
                ? lastComplete(history, start.nextSeq() - 1) + 1
                : start.nextSeq();
        long lastSeq = lastComplete(history, range.toSeq());
        try (TransactionCursor cursor = history.read(firstSeq)) {
            for (long seq = firstSeq; seq <= lastSeq; seq++) {
                apply(next(cursor));
                progress.accept(seq);
            }
        }
        flush();
    }

    /** Avoids a needless read before the backup's position, where the history may have been deleted. */
    private static boolean mayContinueTransaction(ReadableHistory history, long seq)
            throws IOException, InterruptedException {
        try (TransactionCursor cursor = history.read(seq)) {
            BsonDocument entry = next(cursor);
            return entry.containsKey("prevOpTime")
                    && entry.getDocument("prevOpTime").getTimestamp("ts").getValue() != 0;
        }
    }

    /**
     * Moves a point within a large transaction to the entry before that transaction. The engine reserves the timestamps
     * of a transaction's entries together, so no other entry lies between them.
     */
    private static long lastComplete(ReadableHistory history, long seq) throws IOException, InterruptedException {
        for (long candidate = seq; candidate > 0; candidate--) {
            try (TransactionCursor cursor = history.read(candidate)) {
                BsonDocument entry = next(cursor);
                if (!entry.getString("op").getValue().equals("c")
                        || !entry.getDocument("o").containsKey("partialTxn")) {
                    return candidate;
                }
            }
        }
        return 0;
    }

    private static RawBsonDocument next(TransactionCursor cursor) throws IOException, InterruptedException {
        TransactionRecord entry = cursor.next(READ_TIMEOUT);
        if (entry == null) {
            throw new IOException("cannot read the transaction history");
        }
        Storage.requireHeap(entry.eventBytes());
        ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(entry.eventBytes()));
        entry.events().forEachRemaining(part -> bytes.put(part.duplicate()));
        return new RawBsonDocument(bytes.array());
    }

    private void apply(RawBsonDocument entry) throws IOException {
        String type = entry.getString("op").getValue();
        if (type.equals("c")) {
            applyCommand(Namespace.of(entry, "ns").database(), commandOf(entry));
        } else if (!type.equals("n") && Namespace.of(entry, "ns").isBackedUp()) {
            int bytes = entry.getByteBuffer().remaining();
            if (batchBytes + bytes > Storage.BATCH_BYTES) {
                flush();
            }
            BsonDocument operation = document("op", type, "ns", entry.getString("ns"), "o", entry.getDocument("o"));
            batch.add(type.equals("u") ? operation.append("o2", entry.getDocument("o2")) : operation);
            batchBytes += bytes;
        }
    }

    /** The engine logs the newer parameters of a {@code collMod} separately, where older versions ignore them. */
    private static BsonDocument commandOf(RawBsonDocument entry) {
        if (entry.get("o2") instanceof BsonDocument details
                && details.get("backwardsIncompatibleCollModParameters") instanceof BsonDocument parameters) {
            BsonDocument command = Commands.without(entry.getDocument("o"));
            command.putAll(parameters);
            return command;
        }
        return entry.getDocument("o");
    }

    private void applyCommand(String database, BsonDocument command) throws IOException {
        String name = command.getFirstKey();
        switch (name) {
            case "applyOps" -> {
                if (command.containsKey("prepare")) {
                    throw new IOException("the oplog contains a prepared transaction, which cannot be replayed");
                }
                for (BsonValue operation : command.getArray(name)) {
                    apply((RawBsonDocument) operation);
                }
            }
            // An index exists from its commit on. The collections of a dropped database have their own entries.
            case "startIndexBuild", "abortIndexBuild", "dropDatabase", "dbCheck" -> {}
            case "renameCollection" -> applyDdl(Namespace.of(command, name), command);
            default ->
                applyDdl(
                        new Namespace(
                                database,
                                command.isString(name) ? command.getString(name).getValue() : ""),
                        command);
        }
    }

    private void applyDdl(Namespace namespace, BsonDocument command) throws IOException {
        if (!namespace.isBackedUp()) {
            return;
        }
        flush();
        String name = command.getFirstKey();
        switch (name) {
            case "create" -> loader.create(namespace, Commands.without(command, name, "idIndex"));
            case "drop" -> {
                loader.drop(namespace);
                dropIfEmpty(namespace.database());
            }
            case "collMod" -> loader.modify(namespace, command);
            case "renameCollection" ->
                loader.rename(namespace, Namespace.of(command, "to"), BsonBoolean.TRUE.equals(command.get("stayTemp")));
            case "createIndexes" ->
                indexes.create(namespace, List.of(command.getDocument("spec", Commands.without(command, name))));
            case "commitIndexBuild" ->
                indexes.create(
                        namespace,
                        command.getArray("indexes").stream()
                                .map(BsonValue::asDocument)
                                .toList());
            default -> target.applyCommand(namespace.database(), command);
        }
    }

    /**
     * Frees the name of an empty database for another spelling. The primary did so with {@code dropDatabase},
     * or with a restart, which has no entry.
     */
    private void dropIfEmpty(String database) {
        if (target.client().getDatabase(database).listCollectionNames().first() == null) {
            target.write(database, document("dropDatabase", 1));
        }
    }

    private void flush() throws IOException {
        task.report("Replaying the oplog");
        if (!batch.isEmpty()) {
            target.apply(batch);
        }
        batch.clear();
        batchBytes = 0;
    }
}
