package io.shareddb.server.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.server.endtoend.Launcher;
import java.time.Duration;
import java.util.List;
import org.bson.Document;

/** Writes notes through nodes, and inspects the replica set directly on the engines. */
record ReplicaSet(TestCluster cluster) {
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    void add(TestNode node, String note) {
        try (MongoClient client = Mongo.connect(node)) {
            notes(client).insertOne(new Document("_id", note));
        }
    }

    static MongoCollection<Document> notes(MongoClient client) {
        return client.getDatabase("members").getCollection("notes");
    }

    void assertEverywhere(String... expected) {
        cluster.assertEnginesEqual();
        try (MongoClient engine = Mongo.connectEngine(cluster.leader())) {
            assertThat(notes(engine).distinct("_id", String.class)).containsExactlyInAnyOrder(expected);
        }
    }

    static Document admin(TestNode node, String command) {
        try (MongoClient engine = Mongo.connectEngine(node)) {
            return engine.getDatabase("admin").runCommand(Document.parse(command));
        }
    }

    /** Returns the number of votes of each member, in the configuration of the node's engine. */
    static List<Integer> votes(TestNode node) {
        return admin(node, "{replSetGetConfig: 1}")
                .get("config", Document.class)
                .getList("members", Document.class)
                .stream()
                .map(member -> member.getInteger("votes"))
                .toList();
    }

    void awaitVotes(Integer... expected) {
        Poll.until(
                () -> "the votes are " + List.of(expected) + cluster.describe(),
                TIMEOUT,
                () -> votes(cluster.leader()).equals(List.of(expected)));
    }

    /** Runs a command of the launcher, which must succeed. */
    static void run(TestNode node, String... arguments) throws Exception {
        Launcher.Outcome outcome = Launcher.run(node, arguments);
        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
    }
}
