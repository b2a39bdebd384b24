package io.shareddb.server.chaos;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.FindOneAndUpdateOptions;
import com.mongodb.client.model.UpdateOptions;
import com.mongodb.client.model.Updates;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.bson.Document;

/**
 * A workload of retryable {@code $inc} updates. Each update has its own counter, so an update with an unknown outcome
 * cannot hide another that was lost or applied twice.
 */
final class MongoIncrements implements MongoWorkload {
    private static final String COLLECTION = "counters";

    private final History history;
    private final ReportedOutcomes outcomes = new ReportedOutcomes();
    private final AtomicInteger nextNumber = new AtomicInteger();

    MongoIncrements(History history) {
        this.history = history;
    }

    @Override
    public String name() {
        return "count";
    }

    @Override
    public void prepare(MongoDatabase database) {
        database.createCollection(COLLECTION);
    }

    @Override
    public boolean step(MongoClient driver, MongoDatabase database, int node) {
        int number = nextNumber.incrementAndGet();
        String id = String.valueOf(number);
        MongoCollection<Document> counters = database.getCollection(COLLECTION);
        History.Attempt attempt = history.begin(name(), node, id);
        try {
            if (number % 2 == 0) {
                counters.updateOne(Filters.eq(id), Updates.inc("n", 1), new UpdateOptions().upsert(true));
            } else {
                counters.findOneAndUpdate(
                        Filters.eq(id), Updates.inc("n", 1), new FindOneAndUpdateOptions().upsert(true));
            }
            attempt.committed();
            outcomes.recordCommit(id);
            return true;
        } catch (MongoException e) {
            attempt.failed(e, Outcome.UNKNOWN);
            return false;
        }
    }

    @Override
    public void check(MongoDatabase database) {
        List<String> applied = new ArrayList<>();
        for (Document counter : database.getCollection(COLLECTION).find()) {
            applied.addAll(Collections.nCopies(counter.getInteger("n"), counter.getString("_id")));
        }
        outcomes.contradictions(applied).forEach(contradiction -> history.recordViolation("count: " + contradiction));
    }
}
