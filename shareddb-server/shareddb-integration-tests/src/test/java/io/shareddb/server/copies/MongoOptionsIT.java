package io.shareddb.server.copies;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoDatabase;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.node.config.Setting;
import io.shareddb.server.mongodb.Mongo;
import io.shareddb.testing.Tags;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.Tag;

/** Runs the life cycle with another compressor, and with documents that are too deep for a default server. */
@Tag(Tags.MONGODB)
class MongoOptionsIT extends OptionsLifeCycle {
    private static final String DEPTH_OPTION = "--setParameter=maxBSONDepth=250";
    private static final String DEEP = "{a: ".repeat(210) + "1" + "}".repeat(210);
    private static final List<String> COLLECTIONS = List.of("before", "after");

    @Override
    TestCluster.Builder cluster() {
        return TestCluster.builder().set(Setting.ENGINE_FAMILY, "mongodb");
    }

    @Override
    void configure(TestNode node) {
        node.set(Setting.ENGINE_OPTIONS, DEPTH_OPTION + " --wiredTigerCollectionBlockCompressor=zstd --slowms=7");
    }

    @Override
    List<String> requiredOptions() {
        return List.of(DEPTH_OPTION);
    }

    @Override
    String backupSuffix() {
        return ".dump";
    }

    @Override
    void writeBeforeBackup(TestNode leader) {
        run(leader, "{insert: 'before', documents: [{_id: 1, deep: " + DEEP + "}]}");
    }

    @Override
    void writeAfterBackup(TestNode leader) {
        run(leader, "{insert: 'after', documents: [{_id: 1, deep: " + DEEP + "}]}");
    }

    @Override
    void damage(TestNode leader) {
        run(leader, "{drop: 'before'}\n{delete: 'after', deletes: [{q: {}, limit: 0}]}");
    }

    private static void run(TestNode leader, String script) {
        try (MongoClient client = Mongo.connect(leader)) {
            Mongo.run(client.getDatabase("shop"), script);
        }
    }

    @Override
    void assertData(Login engine) {
        try (MongoClient client = connect(engine)) {
            MongoDatabase shop = client.getDatabase("shop");
            for (String name : COLLECTIONS) {
                assertThat(shop.getCollection(name, BsonDocument.class).find().into(new ArrayList<>()))
                        .containsExactly(BsonDocument.parse("{_id: 1, deep: " + DEEP + "}"));
            }
        }
    }

    /** A collection keeps the compressor of the server that created it, which in a rebuild is a temporary one. */
    @Override
    void assertOptionsApply(TestNode node) {
        try (MongoClient client = Mongo.connectEngine(node)) {
            for (String name : COLLECTIONS) {
                Document statistics = client.getDatabase("shop").runCommand(new Document("collStats", name));
                assertThat(statistics.getEmbedded(List.of("wiredTiger", "creationString"), String.class))
                        .contains("block_compressor=zstd");
            }
        }
    }

    @Override
    void assertSeparate(Login branch, TestNode node) {
        try (MongoClient client = connect(branch)) {
            assertThat(client.getDatabase("shop").runCommand(new Document("profile", -1)))
                    .containsEntry("slowms", 100);
        }
    }

    private static MongoClient connect(Login login) {
        return MongoClients.create("mongodb://%s:%s@127.0.0.1:%s/?directConnection=true"
                .formatted(login.user(), login.password(), login.port()));
    }
}
