package io.shareddb.server.restart;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.SharedDbTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.server.endtoend.Launcher;
import io.shareddb.server.mongodb.Mongo;
import io.shareddb.testing.Tags;
import java.util.ArrayList;
import java.util.List;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the rolling restart of MongoDB. */
@Tag(Tags.MONGODB)
@Tag(Tags.NIGHTLY)
@SharedDbTest(mode = NodeMode.PROCESS, settings = "ENGINE_FAMILY=mongodb")
class MongoRestartIT {
    @Test
    void poolsWithoutRetriesSeeNoError(TestCluster cluster) throws Exception {
        List<MongoClient> clients = new ArrayList<>();
        try {
            RestartLoad load = new RestartLoad();
            for (TestNode node : cluster.nodes()) {
                clients.add(Mongo.connect(node, "&retryWrites=false&retryReads=false"));
                MongoCollection<Document> visits =
                        clients.getLast().getDatabase("shop").getCollection("visits");
                load.add("writer on " + node.name(), () -> visits.insertOne(new Document()));
                load.add(
                        "reader on " + node.name(),
                        () -> visits.find().limit(20).batchSize(2).into(new ArrayList<>()));
            }
            Launcher.Outcome change = Launcher.run(cluster.leader(), "engine-setting", "set", "maxSessions=20000");
            assertThat(change.exitCode()).as(change.output()).isZero();
            load.restart(cluster, "--pending");
        } finally {
            clients.forEach(MongoClient::close);
        }
    }
}
