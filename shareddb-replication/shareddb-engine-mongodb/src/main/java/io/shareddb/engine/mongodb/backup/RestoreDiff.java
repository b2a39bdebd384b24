package io.shareddb.engine.mongodb.backup;

import static io.shareddb.engine.mongodb.process.Commands.document;

import com.mongodb.MongoCommandException;
import io.shareddb.engine.backup.RestoreEngine;
import io.shareddb.engine.backup.TableChange;
import io.shareddb.engine.backup.TableChecksum;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.mongodb.backup.RestoreJournal.Action;
import io.shareddb.engine.mongodb.backup.RestoreJournal.Step;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.RawBsonDocument;

/** The differences between the live data and an earlier state, at the time of construction. Not thread-safe. */
final class RestoreDiff {
    private static final int MAX_DEFINITION_BYTES = 16 << 20;

    /** The parameters of {@link RestoreEngine#planRestore}. */
    record Request(Storage source, Storage live, List<String> only, boolean exact, TaskContext task) {}

    /** A collection that the restore copies as a whole. */
    record Copy(Definition collection, Namespace staging, TableChange change) {}

    private final Request request;
    private final Map<Namespace, Definition> wanted;
    private final Map<Namespace, Definition> current;
    private final Set<Namespace> wantedNames = new HashSet<>();
    private final Set<String> matchedSelectors = new HashSet<>();
    private final Map<Namespace, Copy> copies = new LinkedHashMap<>();
    private final List<Step> steps = new ArrayList<>();
    private final List<TableChange> tables = new ArrayList<>();
    private final List<String> definitions = new ArrayList<>();
    private final Set<String> obstacles = new LinkedHashSet<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private long definitionBytes;

    /** Compares the servers. Reuses the copies of an earlier comparison whose staging collections still exist. */
    RestoreDiff(Request request, Map<Namespace, Copy> earlier) throws IOException {
        this.request = request;
        wanted = request.source().catalog();
        current = request.live().catalog();
        wanted.keySet().removeIf(Namespace::isMetadata);
        current.keySet().removeIf(Namespace::isMetadata);
        wanted.keySet().forEach(namespace -> wantedNames.add(namespace.visible()));
        for (Definition collection : wanted.values()) {
            Copy staged = earlier.get(collection.namespace());
            if (collection.namespace().holdsDefinitions()) {
                compareDefinitions(collection);
            } else if (select(collection.namespace())) {
                if (staged != null && current.containsKey(staged.staging())) {
                    add(staged);
                } else {
                    compareCollection(collection);
                }
            }
        }
        for (Definition collection : current.values()) {
            Namespace namespace = collection.namespace();
            if (!namespace.isStaging() && !namespace.holdsAccounts()) {
                findSurplus(collection);
            }
        }
        findObstacles();
    }

    /** Returns whether the request includes the object, and records the selectors that match it. */
    private boolean select(Namespace namespace) {
        List<String> matches = Stream.of(
                        namespace.database(), namespace.visible().toString())
                .filter(request.only()::contains)
                .toList();
        matchedSelectors.addAll(matches);
        return namespace.holdsAccounts()
                ? matches.contains(namespace.toString())
                : request.only().isEmpty() || !matches.isEmpty();
    }

    private void compareCollection(Definition collection) throws IOException {
        Namespace namespace = collection.namespace();
        Definition existing = current.get(namespace);
        TableChecksum after = request.source().checksum(collection, request.task());
        if (existing == null) {
            add(new Copy(collection, namespace.newStaging(), change(namespace, "create", after.rows(), 0)));
            return;
        }
        long count = request.live().estimateCount(namespace);
        if (!existing.matches(collection) || !hasContent(existing, after)) {
            add(new Copy(collection, namespace.newStaging(), change(namespace, "reload", after.rows(), count)));
        }
    }

    private boolean hasContent(Definition existing, TableChecksum content) throws IOException {
        try {
            return request.live().checksum(existing, request.task()).matches(content);
        } catch (MongoCommandException e) {
            if (Storage.isTransient(e)) {
                throw e;
            }
            return false; // For example, clients have overwritten the cursor's position in a capped collection.
        }
    }

    private void add(Copy copy) {
        Namespace namespace = copy.collection().namespace();
        copies.put(namespace, copy);
        tables.add(copy.change());
        steps.add(new Step(
                Action.RENAME, namespace, document("from", copy.staging().toString())));
        warnings.add("Cursors and change streams on the replaced collections end with an error.");
        if (copy.collection().expiresDocuments()) {
            warnings.add(
                    namespace.visible() + " has a TTL, so the engine will delete the documents that have expired.");
        }
        if (namespace.isSystem() && !namespace.isBuckets()) {
            obstacles.add("The system collection " + namespace + " cannot be restored.");
        }
    }

    private void compareDefinitions(Definition collection) throws IOException {
        Namespace namespace = collection.namespace();
        if (namespace.holdsViews()) {
            request.source().validateViews(namespace.database());
        }
        request.source().scan(collection, request.task(), "Checking", value -> {
            wantedNames.add(objectOf(namespace, value));
            boolean selected = select(objectOf(namespace, value));
            Optional<RawBsonDocument> existing = request.live().first(namespace, idOf(value));
            boolean differs = namespace.holdsAccounts()
                    ? existing.isEmpty() && !new BsonString(ScratchMongod.READER).equals(value.get("user"))
                    : !existing.map(RestoreDiff::bytesOf).equals(Optional.of(bytesOf(value)));
            if (differs && selected) {
                addDefinition(existing.isEmpty() ? "Create" : "Replace", Action.PUT, namespace, value);
            } else if (differs && request.only().isEmpty()) {
                warnings.add("The earlier state has users or roles that the cluster lacks. To add them, restore "
                        + Namespace.USERS + " and " + Namespace.ROLES + " by name.");
            }
        });
    }

    private void findSurplus(Definition collection) throws IOException {
        Namespace namespace = collection.namespace();
        if (namespace.holdsDefinitions()) {
            request.live().scan(collection, request.task(), "Checking", value -> {
                if (mayDrop(objectOf(namespace, value))
                        && request.source().first(namespace, idOf(value)).isEmpty()) {
                    addDefinition("Drop", Action.DELETE, namespace, value);
                }
            });
        } else if (!wanted.containsKey(namespace) && mayDrop(namespace)) {
            steps.add(new Step(Action.DROP, namespace, document()));
            tables.add(change(namespace, "drop", 0, request.live().estimateCount(namespace)));
        }
    }

    /** Even a restore that is not exact drops an object whose name it needs for another kind of object. */
    private boolean mayDrop(Namespace object) {
        return (request.exact() || wantedNames.contains(object.visible())) && select(object);
    }

    private void addDefinition(String verb, Action action, Namespace namespace, RawBsonDocument value)
            throws IOException {
        definitionBytes += bytesOf(value).remaining();
        if (definitionBytes > MAX_DEFINITION_BYTES) {
            throw new IOException("the changed views, functions and accounts exceed " + MAX_DEFINITION_BYTES
                    + " bytes; restore fewer databases at once");
        }
        byte[] copy = new byte[bytesOf(value).remaining()]; // The original would retain its whole batch.
        bytesOf(value).get(copy);
        RawBsonDocument own = new RawBsonDocument(copy);
        steps.add(new Step(action, namespace, action == Action.PUT ? own : idOf(own)));
        definitions.add(verb + " " + (own.isString("_id") ? own.getString("_id").getValue() : "a document") + " in "
                + namespace);
    }

    private void findObstacles() {
        request.only().stream()
                .filter(selector ->
                        !matchedSelectors.contains(selector) && !selector.equals(Namespace.ROLES.toString()))
                .forEach(
                        selector -> obstacles.add(selector + " is not a database or collection that can be restored."));
        Map<String, String> spellings = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        current.keySet().forEach(namespace -> spellings.put(namespace.database(), namespace.database()));
        for (Step step : steps) {
            String database = step.namespace().database();
            if (!spellings.getOrDefault(database, database).equals(database)) {
                obstacles.add("The database " + database + " cannot be created while " + spellings.get(database)
                        + " exists.");
            }
        }
    }

    /** Returns the name by which a request selects a definition. */
    private static Namespace objectOf(Namespace namespace, BsonDocument definition) {
        return namespace.holdsViews() ? Namespace.of(definition, "_id") : namespace;
    }

    private static BsonDocument idOf(BsonDocument value) {
        return document("_id", Objects.requireNonNull(value.get("_id")));
    }

    private static ByteBuffer bytesOf(RawBsonDocument value) {
        return value.getByteBuffer().asNIO();
    }

    private static TableChange change(Namespace namespace, String action, long inserted, long deleted) {
        return new TableChange(namespace.visible().toString(), action, inserted, 0, deleted, List.of(), List.of());
    }

    Map<Namespace, Copy> copies() {
        return copies;
    }

    List<Step> steps() {
        return steps;
    }

    RestoreEngine.RestorePreview preview() {
        return new RestoreEngine.RestorePreview(
                tables, definitions, false, List.copyOf(obstacles), List.copyOf(warnings), 0);
    }
}
