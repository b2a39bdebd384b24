package io.shareddb.engine.mongodb.backup;

import static io.shareddb.engine.mongodb.process.Commands.document;

import com.mongodb.MongoCommandException;
import io.shareddb.engine.mongodb.process.Commands;
import java.util.List;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;

/** Recreates indexes from their stored specifications, which the engine does not always accept. Thread-safe. */
record IndexBuilder(Storage target) {
    private static final int INDEX_OPTIONS_CONFLICT = 85;

    /**
     * Creates the indexes in an empty collection if {@code createIndexes} refuses them as equivalent. A change of
     * uniqueness has made them so, and this method repeats such changes.
     */
    void createIfEquivalent(Namespace namespace, List<BsonDocument> group) {
        if (tryCreate(
                namespace,
                group.stream()
                        .map(spec -> Commands.without(spec, "prepareUnique"))
                        .toList())) {
            // Unlike a later build, an insert must fit all index keys of its document into the cache.
            group.forEach(spec -> target.write("dropIndexes", namespace, "index", spec.getString("name")));
            return;
        }
        for (BsonDocument spec : group) {
            BsonDocument plain = Commands.without(spec, "unique", "prepareUnique");
            if (!tryCreate(namespace, List.of(plain))) {
                create(namespace, List.of(plain.append("unique", BsonBoolean.TRUE)));
                setFlag(namespace, spec, "forceNonUnique");
            }
        }
        for (BsonDocument spec : group) {
            if (hasFlag(spec, "unique")) {
                setFlag(namespace, spec, "prepareUnique");
                setFlag(namespace, spec, "unique");
            }
        }
    }

    /** Returns false if the engine regards an index as a duplicate. */
    private boolean tryCreate(Namespace namespace, List<BsonDocument> specs) {
        try {
            create(namespace, specs);
            return true;
        } catch (MongoCommandException e) {
            if (e.getErrorCode() != INDEX_OPTIONS_CONFLICT) {
                throw e;
            }
            return false;
        }
    }

    private void setFlag(Namespace namespace, BsonDocument index, String flag) {
        target.write("collMod", namespace, "index", document("name", index.getString("name"), flag, true));
    }

    void create(Namespace namespace, List<BsonDocument> stored) {
        List<BsonDocument> specs = stored.stream().map(IndexBuilder::toRequest).toList();
        // The default quorum would wait for a node that is down.
        target.write("createIndexes", namespace, "indexes", specs, "commitQuorum", "majority");
        for (BsonDocument spec : stored) {
            if (BsonBoolean.TRUE.equals(spec.get("prepareUnique"))) { // Such an index may still contain duplicates.
                setFlag(namespace, spec, "prepareUnique");
            }
        }
    }

    /** Returns the specification from which {@code createIndexes} derives the stored one. */
    private static BsonDocument toRequest(BsonDocument stored) {
        BsonDocument spec = Commands.without(stored, "prepareUnique");
        // An index would otherwise inherit the collation of its collection. Version 1 has no collations.
        if (spec.getNumber("v").intValue() > 1) {
            spec.putIfAbsent("collation", document("locale", "simple"));
        }
        // A TTL requires a key of one field, but the stored key of a text index has two.
        if (spec.containsKey("expireAfterSeconds")
                && spec.isDocument("weights")
                && spec.getDocument("key").containsKey("_fts")) {
            spec.put("key", document(spec.getDocument("weights").getFirstKey(), "text"));
        }
        return spec;
    }

    private static boolean hasFlag(BsonDocument index, String name) {
        return index.isNumber(name)
                ? index.getNumber(name).doubleValue() != 0
                : BsonBoolean.TRUE.equals(index.get(name));
    }
}
