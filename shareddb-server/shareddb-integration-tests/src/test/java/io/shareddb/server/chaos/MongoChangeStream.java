package io.shareddb.server.chaos;

import com.mongodb.MongoException;
import com.mongodb.client.MongoChangeStreamCursor;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.changestream.ChangeStreamDocument;
import io.shareddb.junit.internal.Poll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.bson.BsonDocument;
import org.bson.Document;

/**
 * A consumer of the changes of {@link MongoInserts}. It takes its resume token from node to node. The report lists the
 * errors from which the driver did not resume by itself. Not thread-safe.
 */
final class MongoChangeStream {
    private final History history;
    private final List<String> seen = new ArrayList<>();
    private BsonDocument resumeToken = new BsonDocument();

    MongoChangeStream(History history) {
        this.history = history;
    }

    /** Sets the position to the present. */
    void prepare(MongoDatabase database) {
        try (var cursor = database.getCollection(MongoInserts.COLLECTION)
                .watch()
                .maxAwaitTime(10, TimeUnit.MILLISECONDS)
                .cursor()) {
            readBatch(cursor);
        }
    }

    void follow(MongoDatabase database, int node, Clients.Visit visit) {
        History.Attempt attempt = history.begin("watch", node, "after " + seen.size() + " events");
        try (var cursor = resume(database)) {
            while (visit.isActive()) {
                readBatch(cursor);
                visit.think();
            }
        } catch (MongoException e) {
            attempt.failed(e, Outcome.UNKNOWN);
        }
    }

    private MongoChangeStreamCursor<ChangeStreamDocument<Document>> resume(MongoDatabase database) {
        return database.getCollection(MongoInserts.COLLECTION)
                .watch()
                .resumeAfter(resumeToken)
                .cursor();
    }

    private void readBatch(MongoChangeStreamCursor<ChangeStreamDocument<Document>> cursor) {
        do {
            ChangeStreamDocument<Document> event = cursor.tryNext();
            if (event != null) {
                seen.add(Objects.requireNonNull(event.getFullDocument()).getString("_id"));
            }
            resumeToken = Objects.requireNonNullElse(cursor.getResumeToken(), resumeToken);
        } while (cursor.available() > 0);
    }

    /** Reads to the end, and checks that the stream held each acknowledged insert once, and none that is not stored. */
    void check(MongoDatabase database, ReportedOutcomes inserts) {
        String marker = "end " + System.nanoTime();
        database.getCollection(MongoInserts.COLLECTION).insertOne(new Document("_id", marker));
        try (var cursor = resume(database)) {
            Poll.until("the change stream reaches its end", Duration.ofMinutes(1), () -> {
                readBatch(cursor);
                return seen.contains(marker);
            });
        }
        inserts.contradictions(seen).forEach(contradiction -> history.recordViolation("watch: " + contradiction));
        Set<String> phantoms = new HashSet<>(seen);
        MongoInserts.storedIds(database).forEach(phantoms::remove);
        if (!phantoms.isEmpty()) {
            history.recordViolation("watch: delivered but not stored: " + phantoms);
        }
    }
}
