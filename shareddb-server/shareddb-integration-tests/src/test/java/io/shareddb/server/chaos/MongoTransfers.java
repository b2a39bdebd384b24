package io.shareddb.server.chaos;

import com.mongodb.MongoException;
import com.mongodb.ReadConcern;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.bson.Document;

/** A workload that transfers money between accounts in transactions, and checks the total balance in snapshots. */
final class MongoTransfers implements MongoWorkload {
    private static final String COLLECTION = "transfers";
    private static final int ACCOUNTS = 100;
    private static final int READ_EVERY = 3;

    private final History history;
    private final ReportedOutcomes outcomes = new ReportedOutcomes();
    private final AtomicInteger nextNumber = new AtomicInteger();

    MongoTransfers(History history) {
        this.history = history;
    }

    @Override
    public String name() {
        return "bank";
    }

    @Override
    public void prepare(MongoDatabase database) {
        database.createCollection(COLLECTION);
        accounts(database)
                .insertMany(IntStream.range(0, ACCOUNTS)
                        .mapToObj(id -> new Document("_id", id).append("balance", 0))
                        .toList());
    }

    private static MongoCollection<Document> accounts(MongoDatabase database) {
        return database.getCollection("accounts");
    }

    @Override
    public boolean step(MongoClient driver, MongoDatabase database, int node) {
        int number = nextNumber.incrementAndGet();
        return number % READ_EVERY == 0
                ? checkTotal(database, node)
                : transfer(driver, database, node, String.valueOf(number));
    }

    private boolean checkTotal(MongoDatabase database, int node) {
        try {
            List<Document> found = accounts(database)
                    .withReadConcern(ReadConcern.SNAPSHOT)
                    .find()
                    .into(new ArrayList<>());
            int sum = found.stream()
                    .mapToInt(account -> account.getInteger("balance"))
                    .sum();
            if (sum != 0 || found.size() != ACCOUNTS) {
                history.recordViolation("bank: node %d shows a sum of %d in %d accounts (expected: 0 in %d)"
                        .formatted(node, sum, found.size(), ACCOUNTS));
            }
            return true;
        } catch (MongoException e) {
            return false;
        }
    }

    private boolean transfer(MongoClient driver, MongoDatabase database, int node, String name) {
        int source = ThreadLocalRandom.current().nextInt(ACCOUNTS);
        int target = (source + ThreadLocalRandom.current().nextInt(1, ACCOUNTS)) % ACCOUNTS;
        int amount = ThreadLocalRandom.current().nextInt(1, 10);
        Document transfer = new Document(Map.of("name", name, "source", source, "target", target, "amount", amount));
        History.Attempt attempt = history.begin(name(), node, name);
        boolean commitRequested = false;
        try (ClientSession session = driver.startSession()) {
            session.startTransaction();
            accounts(database).updateOne(session, Filters.eq(source), Updates.inc("balance", -amount));
            accounts(database).updateOne(session, Filters.eq(target), Updates.inc("balance", amount));
            database.getCollection(COLLECTION).insertOne(session, transfer);
            commitRequested = true;
            session.commitTransaction();
            attempt.committed();
            outcomes.recordCommit(name);
            return true;
        } catch (MongoException e) {
            // This label tells an application to repeat the whole transaction.
            boolean rolledBack = !commitRequested || e.hasErrorLabel(MongoException.TRANSIENT_TRANSACTION_ERROR_LABEL);
            outcomes.recordOutcome(name, attempt.failed(e, rolledBack ? Outcome.ROLLED_BACK : Outcome.UNKNOWN));
            return false;
        }
    }

    @Override
    public void check(MongoDatabase database) {
        List<String> names = new ArrayList<>();
        int[] balances = new int[ACCOUNTS];
        for (Document transfer : database.getCollection(COLLECTION).find()) {
            names.add(transfer.getString("name"));
            balances[transfer.getInteger("source")] -= transfer.getInteger("amount");
            balances[transfer.getInteger("target")] += transfer.getInteger("amount");
        }
        outcomes.contradictions(names).forEach(contradiction -> history.recordViolation("bank: " + contradiction));
        for (Document account : accounts(database).find()) {
            int expected = balances[account.getInteger("_id")];
            if (account.getInteger("balance") != expected) {
                history.recordViolation(
                        "bank: " + account.toJson() + " (expected: " + expected + " from its transfers)");
            }
        }
    }
}
