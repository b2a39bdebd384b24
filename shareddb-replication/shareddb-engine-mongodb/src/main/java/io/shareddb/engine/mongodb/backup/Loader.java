package io.shareddb.engine.mongodb.backup;

import static io.shareddb.engine.mongodb.process.Commands.document;

import com.mongodb.MongoCommandException;
import io.shareddb.engine.mongodb.process.Commands;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Creates and fills collections. Not thread-safe.
 *
 * <p>A capped collection has no limits until {@link #applyCaps}. The original may exceed its limits after an update or
 * a {@code collMod}, and the oplog contains its deletions, so the copy must not delete documents by itself.
 */
final class Loader {
    private static final BsonInt64 UNLIMITED_BYTES = new BsonInt64(1L << 49);
    private static final int UNKNOWN_FIELD = 40415;

    private final Storage target;
    private final Map<Namespace, BsonDocument> caps = new HashMap<>();
    private final List<RawBsonDocument> batch = new ArrayList<>();
    private int batchBytes;

    /** Supplies all documents of a collection. */
    interface Source {
        void sendTo(Storage.Sink sink) throws IOException;
    }

    Loader(Storage target) {
        this.target = target;
    }

    void load(Namespace namespace, Definition definition, Source source) throws IOException {
        create(namespace, definition.options());
        Optional<BsonValue> id = target.id(namespace);
        IndexBuilder indexes = new IndexBuilder(target);
        definition.similarIndexes().forEach(group -> indexes.createIfEquivalent(namespace, group));
        source.sendTo(next -> {
            int bytes = next.getByteBuffer().remaining();
            if (batchBytes + bytes > Storage.BATCH_BYTES || batch.size() == Storage.BATCH_DOCUMENTS) {
                flush(namespace);
            }
            batch.add(next);
            batchBytes += bytes;
        });
        flush(namespace);
        if (!definition.indexes().isEmpty()) {
            indexes.create(namespace, definition.indexes());
        }
        if (!target.id(namespace).equals(id)) { // An insert would have created the collection again.
            throw new IOException("a client dropped " + namespace + " while it was being loaded");
        }
    }

    private void flush(Namespace namespace) {
        if (namespace.holdsDefinitions()) {
            batch.forEach(value -> target.put(namespace, value));
        } else if (!batch.isEmpty()) {
            BsonDocument insert = document("insert", namespace.name(), "documents", batch);
            insert.put("bypassDocumentValidation", BsonBoolean.valueOf(!namespace.isBuckets()));
            try {
                target.write(namespace.database(), insert.append("bypassEmptyTsReplacement", BsonBoolean.TRUE));
            } catch (MongoCommandException e) {
                if (e.getErrorCode() != UNKNOWN_FIELD) { // Early releases of 7.0 lack the option.
                    throw e;
                }
                target.write(namespace.database(), Commands.without(insert, "bypassEmptyTsReplacement"));
            }
        }
        batch.clear();
        batchBytes = 0;
    }

    void create(Namespace namespace, BsonDocument options) {
        BsonDocument unlimited = Commands.without(options);
        if (options.containsKey("capped")) {
            deferCap(namespace, "cappedSize", unlimited.put("size", UNLIMITED_BYTES));
            deferCap(namespace, "cappedMax", unlimited.remove("max"));
        }
        target.create(namespace, unlimited);
    }

    /** Applies a {@code collMod} from the oplog. */
    void modify(Namespace namespace, BsonDocument command) {
        deferCap(namespace, "cappedSize", command.get("cappedSize"));
        deferCap(namespace, "cappedMax", command.get("cappedMax"));
        target.applyCommand(namespace.database(), Commands.without(command, "cappedSize", "cappedMax"));
    }

    private void deferCap(Namespace namespace, String name, @Nullable BsonValue limit) {
        if (limit != null) {
            caps.computeIfAbsent(namespace, _ -> document()).put(name, limit.asNumber());
        }
    }

    void rename(Namespace from, Namespace to, boolean stayTemporary) {
        target.rename(from, to, stayTemporary);
        caps.remove(to);
        Optional.ofNullable(caps.remove(from)).ifPresent(limits -> caps.put(to, limits));
    }

    void drop(Namespace namespace) {
        target.drop(namespace);
        caps.remove(namespace);
    }

    void applyCaps() {
        caps.forEach((namespace, limits) ->
                target.write(namespace.database(), Storage.command("collMod", namespace, limits)));
        caps.clear();
    }
}
