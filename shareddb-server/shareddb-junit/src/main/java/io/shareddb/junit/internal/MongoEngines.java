package io.shareddb.junit.internal;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoDatabase;
import io.shareddb.engine.mongodb.process.KeyFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.bson.BsonTimestamp;
import org.bson.Document;

/** Connects directly to the MongoDB engines on this machine, and reads their state. Stateless. */
public final class MongoEngines {
    private MongoEngines() {}

    /** Opens a client with the operator's privileges, which the caller closes. Its reads see all applied writes. */
    public static MongoClient connect(Path nodeDirectory, int port) {
        try {
            String key = Files.readString(nodeDirectory.resolve("engine.key")).split("'", -1)[1];
            return MongoClients.create(settings(port)
                    .credential(new KeyFile(List.of(key)).credential())
                    .build());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static MongoClientSettings.Builder settings(int port) {
        return MongoClientSettings.builder()
                .applyConnectionString(new ConnectionString("mongodb://127.0.0.1:" + port
                        + "/?directConnection=true&readConcernLevel=local&serverMonitoringMode=poll"
                        + "&serverSelectionTimeoutMS=10000&socketTimeoutMS=60000"));
    }

    /** Returns the timestamp of the last oplog entry that the engine has applied. */
    public static long position(int port) {
        try (MongoClient client = MongoClients.create(settings(port).build())) {
            return client.getDatabase("admin")
                    .runCommand(new Document("hello", 1))
                    .getEmbedded(List.of("lastWrite", "opTime", "ts"), new BsonTimestamp())
                    .getValue();
        }
    }

    /** Returns the checksum, options and indexes of each replicated collection, including those of the accounts. */
    public static Map<String, String> content(MongoClient client) {
        Map<String, String> content = new TreeMap<>();
        for (String name : client.listDatabaseNames()) {
            if (!name.equals("local")) {
                read(client.getDatabase(name), content);
            }
        }
        return content;
    }

    private static void read(MongoDatabase database, Map<String, String> content) {
        Document hashes = database.runCommand(new Document("dbHash", 1)).get("collections", Document.class);
        for (Document collection : database.listCollections()) {
            String name = collection.getString("name");
            if (database.getName().equals("config") && !name.startsWith("shareddb_")) {
                continue; // Each member maintains some of these collections by itself.
            }
            String namespace = database.getName() + "." + name;
            content.put("documents of " + namespace, hashes.get(name, ""));
            content.put("options of " + namespace, sorted(collection.get("options", new Document())));
            if (!collection.getString("type").equals("view")) {
                for (Document index : database.getCollection(name).listIndexes()) {
                    content.put("index " + index.get("name") + " of " + namespace, sorted(index));
                }
            }
        }
    }

    private static String sorted(Document fields) {
        return new Document(new TreeMap<>(fields)).toJson();
    }
}
