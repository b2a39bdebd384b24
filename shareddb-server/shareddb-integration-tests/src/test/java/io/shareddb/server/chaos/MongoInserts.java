package io.shareddb.server.chaos;

import com.mongodb.ErrorCategory;
import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.bson.Document;

/** A workload that inserts each document once. A duplicate key means that a retry was executed as a new write. */
final class MongoInserts implements MongoWorkload {
    static final String COLLECTION = "inserts";

    private final History history;
    private final ReportedOutcomes outcomes = new ReportedOutcomes();
    private final AtomicInteger nextNumber = new AtomicInteger();

    MongoInserts(History history) {
        this.history = history;
    }

    @Override
    public String name() {
        return "insert";
    }

    @Override
    public void prepare(MongoDatabase database) {
        database.createCollection(COLLECTION);
    }

    @Override
    public boolean step(MongoClient driver, MongoDatabase database, int node) {
        String id = String.valueOf(nextNumber.incrementAndGet());
        History.Attempt attempt = history.begin(name(), node, id);
        try {
            database.getCollection(COLLECTION).insertOne(new Document("_id", id));
            attempt.committed();
            outcomes.recordCommit(id);
            return true;
        } catch (MongoException e) {
            if (ErrorCategory.fromErrorCode(e.getCode()) == ErrorCategory.DUPLICATE_KEY) {
                history.recordViolation("insert: " + id + " was executed twice");
            }
            attempt.failed(e, Outcome.UNKNOWN);
            return false;
        }
    }

    ReportedOutcomes outcomes() {
        return outcomes;
    }

    static List<String> storedIds(MongoDatabase database) {
        return database.getCollection(COLLECTION)
                .find()
                .map(document -> document.getString("_id"))
                .into(new ArrayList<>());
    }

    @Override
    public void check(MongoDatabase database) {
        outcomes.contradictions(storedIds(database))
                .forEach(contradiction -> history.recordViolation("insert: " + contradiction));
    }
}
