package io.shareddb.server.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.MongoSecurityException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoChangeStreamCursor;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.UpdateOptions;
import com.mongodb.client.model.Updates;
import com.mongodb.client.model.changestream.ChangeStreamDocument;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.Document;

/**
 * A program that writes with the Java driver until the file {@code stop} exists, and watches its own inserts. Each
 * cycle adds one event, one increment and two ledger entries. The program fails if any error reaches it.
 */
final class DriverWriters {
    private static final int WRITERS = 4;

    private DriverWriters() {}

    /** Takes the URI as its argument, and prints the number of acknowledged cycles. */
    public static void main(String[] arguments) throws Exception {
        try (MongoClient intruder = MongoClients.create(arguments[0].replace("@", "wrong@"))) {
            assertThatThrownBy(() -> intruder.listDatabaseNames().first()).isInstanceOf(MongoSecurityException.class);
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        try (MongoClient client = MongoClients.create(arguments[0])) {
            MongoDatabase database = client.getDatabase("java");
            var stream = database.getCollection("events").watch().cursor();
            Future<List<String>> seen = threads.submit(() -> watch(stream));
            List<Future<List<String>>> writers = IntStream.range(0, WRITERS)
                    .mapToObj(writer -> threads.submit(() -> write(client, database, writer)))
                    .toList();
            List<String> written = new ArrayList<>();
            for (Future<List<String>> writer : writers) {
                written.addAll(writer.get());
            }
            database.getCollection("events").insertOne(new Document("_id", "end"));
            assertThat(seen.get()).containsExactlyInAnyOrderElementsOf(written);
            System.out.println("acknowledged " + written.size());
        } finally {
            threads.shutdownNow();
        }
    }

    private static List<String> write(MongoClient client, MongoDatabase database, int writer)
            throws InterruptedException {
        MongoCollection<Document> ledger = database.getCollection("ledger");
        List<String> ids = new ArrayList<>();
        while (!Files.exists(Path.of("stop"))) {
            String id = writer + "." + ids.size();
            database.getCollection("events").insertOne(new Document("_id", id));
            database.getCollection("counters")
                    .updateOne(Filters.eq(writer), Updates.inc("n", 1), new UpdateOptions().upsert(true));
            try (ClientSession session = client.startSession()) {
                session.withTransaction(() -> {
                    ledger.insertOne(session, new Document("id", id).append("amount", 1));
                    return ledger.insertOne(session, new Document("id", id).append("amount", -1));
                });
            }
            ids.add(id);
            TimeUnit.MILLISECONDS.sleep(100); // Paces the workload.
        }
        return ids;
    }

    private static List<String> watch(MongoChangeStreamCursor<ChangeStreamDocument<Document>> stream) {
        try (stream) {
            return Stream.generate(stream::next)
                    .map(event ->
                            Objects.requireNonNull(event.getFullDocument()).getString("_id"))
                    .takeWhile(id -> !id.equals("end"))
                    .toList();
        }
    }
}
