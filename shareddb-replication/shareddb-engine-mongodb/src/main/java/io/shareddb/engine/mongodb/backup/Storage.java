package io.shareddb.engine.mongodb.backup;

import static io.shareddb.engine.mongodb.process.Commands.document;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.ReadConcern;
import com.mongodb.ServerAddress;
import com.mongodb.client.MongoClient;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.backup.TableChecksum;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.managed.EngineFiles;
import io.shareddb.engine.mongodb.process.RawCursor;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;

/**
 * Reads and changes the stored collections of one server. Writes wait for a majority. Thread-safe. Methods block, and
 * throw the driver's exceptions.
 */
record Storage(MongoClient client, BsonDocument readConcern) {
    static final int BATCH_BYTES = 1 << 20;
    static final int BATCH_DOCUMENTS = 10_000;
    private static final long MAX_CATALOG_BYTES =
            Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 16);
    private static final long HEAP_PER_DOCUMENT_BYTE = 12;
    private static final Pattern TRANSIENT_ERRORS = Pattern.compile(
            "Interrupted|Primary|Shutdown|Lock|WriteConflict|ConflictingOperation|Unavailable|DiskSpace");

    /** Receives documents that are not decoded. */
    interface Sink {
        void accept(RawBsonDocument document) throws IOException;
    }

    Storage(MongoClient client) {
        this(client, document("level", "local"));
    }

    /** Returns a view that reads the majority-committed state at {@code timestamp}. */
    Storage at(BsonTimestamp timestamp) {
        return new Storage(client, document("level", "snapshot", "atClusterTime", timestamp));
    }

    /** Runs {@code action}, and converts the driver's exceptions. A closed client throws the second kind. */
    static <T> T call(EngineFiles.IoSupplier<T> action) throws IOException {
        try {
            return action.run();
        } catch (MongoException | IllegalStateException e) {
            throw new IOException(reason(e), e);
        }
    }

    /** Returns whether the server's condition caused a refusal, so that the same command may succeed later. */
    static boolean isTransient(MongoCommandException refusal) {
        return TRANSIENT_ERRORS.matcher(refusal.getErrorCodeName()).find();
    }

    /** Fails if a document could exhaust the heap, because the driver copies it several times to send it. */
    static void requireHeap(long documentBytes) throws IOException {
        if (documentBytes * HEAP_PER_DOCUMENT_BYTE > Runtime.getRuntime().maxMemory()) {
            throw new IOException(
                    "the heap is too small to load a document of " + documentBytes + " bytes (expected: -Xmx256m)");
        }
    }

    static String reason(Throwable failure) {
        return failure instanceof MongoCommandException refusal ? refusal.getErrorMessage() : FailureText.of(failure);
    }

    /** Returns the collections that belong in a backup. Unlike {@code listCollections}, this can read a snapshot. */
    Map<Namespace, Definition> catalog() {
        Map<Namespace, Definition> catalog = new TreeMap<>(Comparator.comparing(Namespace::toString));
        long bytes = 0;
        try (RawCursor cursor = aggregate(document("$listCatalog", document()))) {
            for (RawBsonDocument entry = cursor.next(); entry != null; entry = cursor.next()) {
                bytes += entry.getByteBuffer().remaining();
                if (bytes > MAX_CATALOG_BYTES) {
                    throw new EngineException(
                            "the definitions of all collections exceed " + MAX_CATALOG_BYTES + " bytes");
                }
                if (entry.containsKey("md") && Namespace.of(entry, "ns").isBackedUp()) {
                    catalog.put(Namespace.of(entry, "ns"), Definition.ofCatalog(entry.getDocument("md")));
                }
            }
        }
        return catalog;
    }

    /** Drops the copies of a restore. Unlike {@link #catalog}, this works for any number of collections. */
    void dropStaging() {
        try (RawCursor cursor =
                aggregate(document("$listCatalog", document()), document("$project", document("ns", 1)))) {
            for (RawBsonDocument entry = cursor.next(); entry != null; entry = cursor.next()) {
                if (entry.containsKey("ns") && Namespace.of(entry, "ns").isStaging()) {
                    drop(Namespace.of(entry, "ns"));
                }
            }
        }
    }

    RawCursor aggregate(BsonDocument... stages) {
        return new RawCursor(
                client, "admin", document("aggregate", 1, "pipeline", List.of(stages), "readConcern", readConcern));
    }

    /** Passes all documents to {@code sink} in their stored order, and returns their checksum. */
    TableChecksum scan(Definition collection, TaskContext task, String verb, Sink sink) throws IOException {
        Namespace namespace = collection.namespace();
        Tally tally = new Tally(collection, estimateCount(namespace), task, verb);
        BsonDocument find =
                document("find", namespace.name(), "hint", document("$natural", 1), "readConcern", readConcern);
        try (RawCursor cursor = new RawCursor(client, namespace.database(), find)) {
            for (RawBsonDocument next = cursor.next(); next != null; next = cursor.next()) {
                tally.add(next);
                sink.accept(next);
            }
        }
        return tally.result();
    }

    TableChecksum checksum(Definition collection, TaskContext task) throws IOException {
        return scan(collection, task, "Checking", _ -> {});
    }

    /** Returns the current document with the lowest {@code _id} that matches {@code filter}. */
    Optional<RawBsonDocument> first(Namespace namespace, BsonDocument filter) {
        return Optional.ofNullable(client.getDatabase(namespace.database())
                .getCollection(namespace.name(), RawBsonDocument.class)
                .withReadConcern(ReadConcern.LOCAL)
                .find(filter)
                .sort(document("_id", 1))
                .first());
    }

    long estimateCount(Namespace namespace) {
        return client.getDatabase(namespace.database())
                .getCollection(namespace.name())
                .estimatedDocumentCount();
    }

    boolean exists(Namespace namespace) {
        return id(namespace).isPresent();
    }

    /** Returns the UUID of a collection, which changes if the collection is dropped and created again. */
    Optional<BsonValue> id(Namespace namespace) {
        return Optional.ofNullable(client.getDatabase(namespace.database())
                        .listCollections(BsonDocument.class)
                        .filter(document("name", namespace.name()))
                        .first())
                .map(found -> found.getDocument("info").get("uuid"));
    }

    /** Fails if a view is invalid. Such a view would make most commands in its database fail. */
    void validateViews(String database) {
        client.getDatabase(database).listCollections(RawBsonDocument.class).forEach(_ -> {});
    }

    /** Runs {@code command} on a collection. {@code arguments} are alternating names and values. */
    BsonDocument write(String command, Namespace namespace, Object... arguments) {
        return write(namespace.database(), command(command, namespace, document(arguments)));
    }

    BsonDocument write(String database, BsonDocument command) {
        BsonDocument reply = client.getDatabase(database)
                .runCommand(command.append("writeConcern", document("w", "majority")), BsonDocument.class);
        if (reply.containsKey("writeConcernError")) {
            throw new MongoException("no majority has confirmed the write: " + reply.get("writeConcernError"));
        } else if (reply.containsKey("writeErrors")) {
            throw new MongoCommandException(reply.getArray("writeErrors").get(0).asDocument(), new ServerAddress());
        }
        return reply;
    }

    static BsonDocument command(String command, Namespace namespace, BsonDocument arguments) {
        BsonDocument result = document(command, namespace.name());
        arguments.forEach(result::putIfAbsent);
        return result;
    }

    /**
     * Applies operations in the format of the oplog, which can also change system collections. This locks the whole
     * server and waits for open transactions, so a restore avoids it until it has closed the fence.
     */
    void apply(List<BsonDocument> operations) {
        write("admin", document("applyOps", operations, "bypassDocumentValidation", true));
    }

    void applyCommand(String database, BsonDocument command) {
        apply(List.of(document("op", "c", "ns", database + ".$cmd", "o", command)));
    }

    /** Inserts or replaces a document in an existing collection. */
    void put(Namespace namespace, BsonDocument value) {
        apply(List.of(document("op", "i", "ns", namespace.toString(), "o", value)));
    }

    void create(Namespace namespace, BsonDocument options) {
        // The command "create" refuses this combination, although convertToCapped produces it.
        boolean clusteredAndCapped = options.containsKey("clusteredIndex") && options.containsKey("capped");
        if ((namespace.isSystem() && !namespace.isStaging()) || options.containsKey("temp") || clusteredAndCapped) {
            BsonDocument create = command("create", namespace, options);
            if (!options.containsKey("clusteredIndex")) { // The default would be an index of version 1.
                BsonDocument index = document("v", 2, "key", document("_id", 1), "name", "_id_");
                Optional.ofNullable(options.get("collation")).ifPresent(collation -> index.put("collation", collation));
                create.put("idIndex", index);
            }
            applyCommand(namespace.database(), create);
        } else {
            write(namespace.database(), command("create", namespace, options));
            if (namespace.isBuckets()) { // Version 8 adds a default index, which the original may lack.
                write("dropIndexes", namespace, "index", "*");
            }
        }
    }

    /** Drops a collection if it exists. */
    void drop(Namespace namespace) {
        if (!namespace.isSystem() || namespace.isStaging()) {
            write("drop", namespace);
        } else if (exists(namespace)) {
            applyCommand(namespace.database(), document("drop", namespace.name()));
        }
    }

    /** Renames a collection, and replaces the target. */
    void rename(Namespace from, Namespace to, boolean stayTemporary) {
        write(
                "admin",
                document(
                        "renameCollection",
                        from.toString(),
                        "to",
                        to.toString(),
                        "dropTarget",
                        true,
                        "stayTemp",
                        stayTemporary));
    }
}
