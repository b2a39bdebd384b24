package io.shareddb.engine.mongodb.backup;

import static io.shareddb.engine.mongodb.process.Commands.document;

import io.shareddb.engine.mongodb.process.Commands;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/**
 * The definition of a stored collection.
 *
 * @param indexes the completed indexes, except the one on {@code _id}
 */
record Definition(Namespace namespace, BsonDocument options, List<BsonDocument> indexes) {
    /** Reads the field {@code md} of a result of {@code $listCatalog}. */
    static Definition ofCatalog(BsonDocument metadata) {
        return new Definition(
                Namespace.of(metadata, "ns"),
                Commands.without(metadata.getDocument("options"), "uuid"),
                metadata.getArray("indexes").stream()
                        .map(BsonValue::asDocument)
                        .filter(index -> index.getBoolean("ready").getValue())
                        .map(index -> index.getDocument("spec"))
                        .filter(spec -> !spec.getString("name").getValue().equals("_id_"))
                        .toList());
    }

    static Definition read(BsonDocument stored) {
        return new Definition(
                Namespace.of(stored, "ns"),
                stored.getDocument("options"),
                stored.getArray("indexes").stream().map(BsonValue::asDocument).toList());
    }

    BsonDocument write() {
        return document("ns", namespace.toString(), "options", options, "indexes", indexes);
    }

    boolean isCapped() {
        return options.containsKey("capped");
    }

    /** Returns whether the collection is the unfinished output of a command such as {@code $out}. */
    boolean isTemporary() {
        return options.containsKey("temp");
    }

    boolean expiresDocuments() {
        return Stream.concat(Stream.of(options), indexes.stream())
                .anyMatch(spec -> spec.containsKey("expireAfterSeconds"));
    }

    /** Returns the groups of several indexes on the same fields. */
    List<List<BsonDocument>> similarIndexes() {
        return indexes.stream()
                .collect(Collectors.groupingBy(
                        index -> List.copyOf(index.getDocument("key").keySet())))
                .values()
                .stream()
                .filter(group -> group.size() > 1)
                .toList();
    }

    /** Compares the definitions as text, because equal documents may differ in the order of an index's keys. */
    boolean matches(Definition other) {
        return describe().equals(other.describe());
    }

    private Set<String> describe() {
        return Stream.concat(Stream.of(options), indexes.stream())
                .map(spec -> new TreeMap<>(spec).toString())
                .collect(Collectors.toSet());
    }
}
