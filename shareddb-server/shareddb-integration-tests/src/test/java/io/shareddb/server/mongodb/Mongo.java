package io.shareddb.server.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoDatabase;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.MongoEngines;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.bson.BsonDocument;

/** Opens clients of the Java driver, which the caller closes, and runs scripts. */
public final class Mongo {
    private Mongo() {}

    /** Connects as {@code DB_USER} through the client ports of all founding nodes. */
    public static MongoClient connect(TestCluster cluster) {
        return MongoClients.create(cluster.connectionString());
    }

    /** Connects as {@code DB_USER} through the node's client port. */
    public static MongoClient connect(TestNode node) {
        return connect(node, "");
    }

    /** Connects like {@link #connect(TestNode)}, with URI options that each begin with {@code &}. */
    public static MongoClient connect(TestNode node, String options) {
        return MongoClients.create(node.connectionString() + options);
    }

    /** Connects directly to the node's engine, with the operator's privileges and the read concern {@code local}. */
    public static MongoClient connectEngine(TestNode node) {
        return MongoEngines.connect(node.directory(), node.enginePort());
    }

    /** Runs a command in JSON from each line. An indented line continues a command, and {@code #} starts a comment. */
    public static void run(MongoDatabase database, String script) {
        script.replace("\n ", " ")
                .lines()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .forEach(command -> assertThat(database.runCommand(BsonDocument.parse(command)))
                        .as(command)
                        .doesNotContainKey("writeErrors"));
    }

    /** Returns a script of the awkward database. */
    public static String script(String name) {
        return contentOf(Mongo.class.getResource("/copies/" + name), StandardCharsets.UTF_8);
    }

    /** Returns the path of a program on the {@code PATH}. */
    public static String path(String program) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(directory -> Path.of(directory, program))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new AssertionError("this test needs " + program))
                .toString();
    }
}
