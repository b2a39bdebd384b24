package io.shareddb.engine.mongodb.backup;

import static io.shareddb.engine.mongodb.process.Commands.document;

import com.mongodb.MongoCommandException;
import io.shareddb.engine.EngineException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicated record of a running restore, from which any leader can complete or undo it. Not thread-safe.
 *
 * <p>Document 0 exists from the start, and its field {@code committed} is the commit point. The other documents are
 * the remaining steps. A step is deleted once it is done, so only the first one can run twice.
 */
final class RestoreJournal {
    private static final Logger log = LoggerFactory.getLogger(RestoreJournal.class);
    private static final int INDEX_BUILD_IN_PROGRESS = 12587;

    /** The kinds of steps, in the order in which they must run to avoid conflicts between names. */
    enum Action {
        /** Deletes a definition. The argument holds its {@code _id}. */
        DELETE,
        DROP,
        /** Replaces a collection. The argument's fields {@code from} and {@code uuid} identify the staged copy. */
        RENAME,
        /** Stores the argument as a definition. */
        PUT
    }

    record Step(Action action, Namespace namespace, BsonDocument argument) {}

    private final Storage storage;

    RestoreJournal(Storage storage) {
        this.storage = storage;
    }

    boolean exists() {
        return storage.first(Namespace.JOURNAL, document()).isPresent();
    }

    void begin() {
        insert(document("_id", 0));
    }

    void prepare(List<Step> steps) {
        int number = 0;
        for (Step step :
                steps.stream().sorted(Comparator.comparing(Step::action)).toList()) {
            if (step.action() == Action.RENAME) {
                Namespace staged = Namespace.of(step.argument(), "from");
                step.argument()
                        .put(
                                "uuid",
                                storage.id(staged)
                                        .orElseThrow(() -> new EngineException("a client dropped " + staged)));
            }
            insert(document(
                    "_id",
                    ++number,
                    "action",
                    step.action().name(),
                    "ns",
                    step.namespace().toString(),
                    "argument",
                    step.argument()));
        }
    }

    private void insert(BsonDocument entry) {
        storage.write("insert", Namespace.JOURNAL, "documents", List.of(entry));
    }

    void commit() throws IOException {
        BsonDocument update = document("q", document("_id", 0), "u", document("committed", true));
        if (storage.write("update", Namespace.JOURNAL, "updates", List.of(update))
                        .getNumber("n")
                        .intValue()
                != 1) {
            throw new IOException("another leader has undone the restore");
        }
    }

    /** Runs the steps if they are committed, and deletes the rest. Returns the errors of the rejected steps. */
    List<String> finish() {
        List<String> failures = new ArrayList<>();
        boolean committed =
                storage.first(Namespace.JOURNAL, document("committed", true)).isPresent();
        for (Optional<RawBsonDocument> next = nextStep(); committed && next.isPresent(); next = nextStep()) {
            BsonDocument step = next.get();
            Namespace namespace = Namespace.of(step, "ns");
            try {
                run(Action.valueOf(step.getString("action").getValue()), namespace, step.getDocument("argument"));
            } catch (MongoCommandException e) {
                if (Storage.isTransient(e)) {
                    throw e;
                }
                failures.add("cannot restore " + namespace.visible() + ": " + e.getErrorMessage());
            }
            BsonDocument delete = document("q", document("_id", step.getInt32("_id")), "limit", 1);
            storage.write("delete", Namespace.JOURNAL, "deletes", List.of(delete));
        }
        storage.dropStaging();
        storage.drop(Namespace.JOURNAL);
        return failures;
    }

    /** Finishes a journal in a scratch server, whose collections have other UUIDs than the journal has recorded. */
    List<String> finishCopy() {
        BsonDocument update = document(
                "q",
                document("action", Action.RENAME.name()),
                "u",
                document("$unset", document("argument.uuid", 1)),
                "multi",
                true);
        storage.write("update", Namespace.JOURNAL, "updates", List.of(update));
        return finish();
    }

    private Optional<RawBsonDocument> nextStep() {
        return storage.first(Namespace.JOURNAL, document("_id", document("$gt", 0)));
    }

    private void run(Action action, Namespace namespace, BsonDocument argument) {
        if (!namespace.isBackedUp() || namespace.isMetadata()) { // The journal may come from an upload.
            throw new EngineException("the journal of the restore names the internal collection " + namespace);
        }
        switch (action) {
            case DELETE -> storage.apply(List.of(document("op", "d", "ns", namespace.toString(), "o", argument)));
            case DROP -> drop(namespace);
            case RENAME -> replace(Namespace.of(argument, "from"), argument.get("uuid"), namespace);
            case PUT -> {
                if (!storage.exists(namespace)) {
                    storage.create(namespace, document());
                }
                storage.put(namespace, argument);
            }
        }
    }

    private void replace(Namespace staged, @Nullable BsonValue id, Namespace namespace) {
        if (id == null ? !storage.exists(staged) : storage.id(namespace).equals(Optional.of(id))) {
            return; // The previous leader has renamed the collection.
        }
        rename(staged, namespace, namespace);
    }

    /** Gives a collection a staging name first, by which change streams tell a restore from a client's drop. */
    private void drop(Namespace namespace) {
        try {
            if (!namespace.isSystem() && storage.exists(namespace)) {
                rename(namespace, namespace.newStaging(), namespace);
            }
        } catch (MongoCommandException e) {
            if (Storage.isTransient(e)) {
                throw e;
            }
            log.warn("cannot notify the change streams on {}: {}", namespace, e.getErrorMessage());
        }
        storage.drop(namespace);
    }

    /** Renames a collection. {@code live} is the name that clients use, whose index builds would prevent that. */
    private void rename(Namespace from, Namespace to, Namespace live) {
        try {
            storage.rename(from, to, false);
        } catch (MongoCommandException e) {
            if (e.getErrorCode() != INDEX_BUILD_IN_PROGRESS) {
                throw e;
            }
            storage.write("dropIndexes", live, "index", "*"); // This command also aborts the builds.
            storage.rename(from, to, false);
        }
    }
}
