package io.shareddb.server.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoDatabase;
import io.shareddb.junit.TestCluster;
import io.shareddb.testing.Tags;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares a Mongoose application on a follower's port with the same application on a plain replica set. */
@Tag(Tags.COMPAT)
@OnMongoCluster
class MongooseIT {
    @Test
    void followerAnswersLikeAPlainServer(TestCluster cluster, @TempDir Path directory) throws Exception {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        Process plain = new ProcessBuilder(
                        "mongod", "--dbpath=.", "--port=" + port, "--nounixsocket", "--replSet=plain")
                .directory(directory.toFile())
                .redirectOutput(directory.resolve("log").toFile())
                .start();
        String uri = "mongodb://127.0.0.1:" + port;
        try (MongoClient client = MongoClients.create(uri)) {
            MongoDatabase admin = client.getDatabase("admin");
            admin.runCommand(new Document("replSetInitiate", new Document()));

            assertThat(runApplication(cluster.follower().connectionString()))
                    .containsExactlyElementsOf(runApplication(uri + "/?replicaSet=plain"));
        } finally {
            plain.destroyForcibly().waitFor();
        }
    }

    private static List<String> runApplication(String uri) throws Exception {
        Path script = Path.of(Objects.requireNonNull(MongooseIT.class.getResource("/clients/mongoose-application.js"))
                .toURI());
        Process process = new ProcessBuilder("node-with-mongoose", script.toString(), uri)
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        assertThat(output).endsWith("finished\n");
        return output.lines().toList();
    }
}
