package io.shareddb.server.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.MongoEngines;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.net.InetAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a node with strict rules for clients, none of which may lock out its management API. */
@Tag(Tags.MONGODB)
class MongoAdmissionIT {
    @Test
    void nodeEnforcesTlsTimeoutsAndLimits() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .nodes(1)
                        .set(Setting.ENGINE_FAMILY, "mongodb")
                        .set(Setting.CLIENT_TLS, "require")
                        .set(Setting.HANDSHAKE_TIMEOUT, "4s")
                        .set(Setting.MAX_CONNECTIONS_PER_ADDRESS, "1")
                        .set(Setting.INIT_DB_NAME, "ignored")
                        .start();
                WireClient silent = new WireClient(cluster.leader());
                MongoClient first = connectWithTls(cluster.leader());
                MongoClient second = connectWithTls(cluster.leader())) {
            try (WireClient plain = new WireClient(cluster.leader())) {
                assertThat(plain.call("hello: 1").toJson()).contains("TLS is required");
            }

            MongoCollection<Document> items = first.getDatabase("admission").getCollection("items");
            Document item = new Document("text", "abc".repeat(100_000));
            items.insertOne(item);
            assertThat(items.find().first()).isEqualTo(item);

            assertThatThrownBy(() -> second.listDatabaseNames().first())
                    .hasStackTraceContaining("too many connections");
            assertThat(cluster.leader().send("GET", "/v1/tokens", "").statusCode())
                    .isEqualTo(200);
            assertThat(silent.isClosedByNode()).isTrue();
        }
    }

    @Test
    void operatorIsExemptFromTheConnectionLimitOfTheEngine() throws Exception {
        List<Socket> clients = new ArrayList<>();
        try (TestCluster cluster = TestCluster.builder()
                .nodes(1)
                .set(Setting.ENGINE_FAMILY, "mongodb")
                .set(Setting.ENGINE_OPTIONS, "--maxConns=20")
                .start()) {
            TestNode node = cluster.leader();
            for (int i = 0; i <= 20; i++) {
                clients.add(new Socket("127.0.0.1", node.enginePort(), InetAddress.getByName("127.0.0.2"), 0));
            }
            clients.get(20).setSoTimeout(30_000);
            assertThat(clients.get(20).getInputStream().read()).isNegative();

            try (MongoClient operator = MongoEngines.connect(node.directory(), node.enginePort())) {
                assertThat(operator.listDatabaseNames()).contains("admin");
            }
        } finally {
            for (Socket client : clients) {
                client.close();
            }
        }
    }

    @Test
    @ExpectedLog("is nearly full")
    void nearlyFullDiskRefusesWritesForNowAndAllowsDrops() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .nodes(1)
                .set(Setting.ENGINE_FAMILY, "mongodb")
                .start()) {
            TestNode node = cluster.leader();
            try (MongoClient client = Mongo.connect(node)) {
                client.getDatabase("disk").getCollection("items").createIndex(new Document("a", 1));
            }
            node.stop();
            node.set(Setting.DISK_REFUSE, "1000000GB").start();
            try (MongoClient client = Mongo.connect(node)) {
                MongoDatabase database = client.getDatabase("disk");
                MongoCollection<Document> items = database.getCollection("items");
                assertThatThrownBy(() -> items.insertOne(new Document()))
                        .hasMessageContaining("nearly full")
                        .hasMessageContaining("RetryableWriteError");

                items.dropIndexes();
                items.drop();
                assertThat(database.listCollectionNames()).isEmpty();
                database.drop();
            }
        }
    }

    private static MongoClient connectWithTls(TestNode node) throws GeneralSecurityException {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        return MongoClients.create(MongoClientSettings.builder()
                .applyConnectionString(new ConnectionString(node.connectionString()))
                .applyToSslSettings(
                        ssl -> ssl.enabled(true).invalidHostNameAllowed(true).context(tls))
                .build());
    }
}
