package io.shareddb.server.copies;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import io.shareddb.junit.TestCluster;
import io.shareddb.server.mongodb.Mongo;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.bson.BsonDocument;
import org.bson.RawBsonDocument;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriterSettings;

/** The awkward database on the leader of a MongoDB cluster, as the driver sees it. */
record MongoCopyDatabase(TestCluster cluster) implements Database {
    private static final JsonWriterSettings EXACT =
            JsonWriterSettings.builder().outputMode(JsonMode.EXTENDED).build();

    /** A script that starts with this comment runs in a second database. */
    static final String IN_SECOND = "# second\n";

    @Override
    public void execute(String script) {
        try (MongoClient client = Mongo.connect(cluster.leader())) {
            Mongo.run(client.getDatabase(script.startsWith(IN_SECOND) ? "second" : "awkward"), script);
        }
    }

    @Override
    public Map<String, String> read() {
        Map<String, String> content = new TreeMap<>();
        try (MongoClient client = Mongo.connect(cluster.leader())) {
            for (String name : List.of("awkward", "second")) {
                MongoDatabase database = client.getDatabase(name);
                for (BsonDocument definition : database.listCollections(BsonDocument.class)) {
                    read(database, definition, content);
                }
            }
            for (String name : List.of("system.users", "system.roles")) {
                client.getDatabase("admin")
                        .getCollection(name, BsonDocument.class)
                        .find(Filters.eq("db", "awkward"))
                        .forEach(account -> content.put(name + " " + account.get("_id"), sorted(account)));
            }
        }
        return content;
    }

    private static void read(MongoDatabase database, BsonDocument definition, Map<String, String> content) {
        String name = definition.getString("name").getValue();
        MongoCollection<RawBsonDocument> collection = database.getCollection(name, RawBsonDocument.class);
        String key = collection.getNamespace().getFullName();
        BsonDocument options = definition.getDocument("options");
        content.put("options of " + key, sorted(options));
        if (options.containsKey("viewOn") || name.equals("system.views")) {
            return;
        }
        collection
                .listIndexes(BsonDocument.class)
                .forEach(index -> content.put("index " + index.get("name") + " of " + key, sorted(index)));
        List<String> documents = collection.find().map(MongoCopyDatabase::hex).into(new ArrayList<>());
        if (!options.containsKey("capped")) {
            Collections.sort(documents);
        }
        content.put("documents of " + key, documents.toString());
    }

    private static String hex(RawBsonDocument document) {
        byte[] bytes = new byte[document.getByteBuffer().remaining()];
        document.getByteBuffer().get(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private static String sorted(BsonDocument fields) {
        BsonDocument sorted = new BsonDocument();
        sorted.putAll(new TreeMap<>(fields));
        sorted.remove("originalSpec"); // A time series lists it as its own index.
        return sorted.toJson(EXACT);
    }
}
