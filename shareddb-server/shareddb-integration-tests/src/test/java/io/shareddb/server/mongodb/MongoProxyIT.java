package io.shareddb.server.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.WriteConcern;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoCursor;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the client port of a follower, whose requests pass through two proxies. */
@OnMongoCluster
class MongoProxyIT {
    private final TestCluster cluster;
    private final TestNode entry;
    private final MongoClient client;
    private final MongoDatabase admin;
    private final MongoCollection<Document> items;

    MongoProxyIT(TestCluster cluster) {
        this.cluster = cluster;
        this.entry = cluster.follower();
        this.client = Mongo.connect(entry);
        this.admin = client.getDatabase("admin");
        this.items = client.getDatabase("proxy").getCollection("items");
    }

    @AfterEach
    void close() {
        try (client) {
            items.drop();
        }
    }

    @Test
    void driversAndApplicationsSeeAMongosWithoutASetName() throws Exception {
        try (WireClient wire = new WireClient(entry)) {
            assertThat(wire.call("hello: 1, compression: ['zlib']"))
                    .containsEntry("msg", new BsonString("isdbgrid"))
                    .doesNotContainKeys("setName", "hosts", "topologyVersion", "compression");
        }
        assertThat(admin.runCommand(new Document("hello", 1)))
                .containsEntry("msg", "isdbgrid")
                .containsEntry("hosts", List.of())
                .doesNotContainKeys("setName", "primary", "me");
    }

    @Test
    void largeBatchPassesThroughASmallHeap() {
        List<Document> batch = List.of(
                new Document("text", "0123456789abcde".repeat(1 << 20)), new Document("text", "xyz".repeat(1 << 20)));
        items.insertMany(batch);
        assertThat(items.find().map(batch::indexOf).into(new ArrayList<>())).containsExactly(0, 1);
    }

    @Test
    void unacknowledgedWritesArriveAndAreCounted() throws Exception {
        items.withWriteConcern(WriteConcern.UNACKNOWLEDGED).insertOne(new Document());
        assertThat(items.countDocuments()).isOne();
        assertThat(entry.send("GET", "/metrics", "").body()).containsPattern("weak_writes_total\\S* [1-9]");
    }

    @Test
    void clientWithAWeakWriteConcernReadsItsOwnWrites() {
        for (int i = 0; i < 100; i++) {
            items.withWriteConcern(WriteConcern.W1).insertOne(new Document("_id", i));
            assertThat(items.find(new Document("_id", i))).hasSize(1);
        }
    }

    @Test
    void unacknowledgedWritesOutliveTheirConnection() throws Exception {
        try (WireClient wire = new WireClient(cluster.leader())) {
            wire.finishLogin(wire.startLogin(cluster.user(), cluster.password()));
            String text = "x".repeat(4_000);
            for (int i = 0; i < 300; i++) {
                wire.send("insert: 'items', documents: [{text: '" + text + "'}], writeConcern: {w: 0}, $db: 'proxy'");
            }
        }
        Poll.until("all documents have arrived", ReplicaSet.TIMEOUT, () -> items.countDocuments() == 300);
    }

    /** The amounts vary, because the writes are only at risk if some of them remain in a buffer of the proxy. */
    @Test
    void unacknowledgedWritesWaitBehindASlowCommandAfterTheirConnectionHasEnded() throws Exception {
        items.insertOne(new Document("_id", "slow"));
        String options = ", writeConcern: {w: 0}, $db: 'proxy'";
        String insert = "insert: 'items', documents: [{text: '" + "x".repeat(20_000) + "'}]" + options;
        long expected = 1;
        for (TestNode node : List.of(cluster.leader(), cluster.follower())) {
            for (int count = 10; count <= 16; count++) {
                try (WireClient wire = new WireClient(node)) {
                    wire.finishLogin(wire.startLogin(cluster.user(), cluster.password()));
                    wire.send("delete: 'items', deletes: [{q: {_id: 'slow', $where: 'sleep(4000) || false'}, limit: 1}]"
                            + options);
                    for (int i = 0; i < count; i++) {
                        wire.send(insert);
                    }
                }
                expected += count;
            }
        }
        long total = expected;
        Poll.until(
                () -> total + " documents (found: " + items.countDocuments() + ")",
                ReplicaSet.TIMEOUT,
                () -> items.countDocuments() == total);
    }

    @Test
    void fullDumpReplacesTheData(@TempDir Path directory) throws Exception {
        items.insertOne(new Document("_id", "dumped"));
        runTool(directory, "mongodump", "--oplog");
        items.insertOne(new Document("_id", "later"));

        runTool(directory, "mongorestore", "--drop");

        assertThat(items.distinct("_id", String.class)).containsExactly("dumped");
        assertThat(client.getDatabase("config").getCollection("settings").countDocuments())
                .isOne();
    }

    private void runTool(Path directory, String tool, String option) throws Exception {
        Process process = new ProcessBuilder(tool, "--uri=" + entry.connectionString(), option)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    @Test
    void connectionLogsInAgainOnlyAsTheSameUserOrAfterALogout() throws Exception {
        admin.runCommand(Document.parse("{createUser: 'second', pwd: 'p', roles: []}"));
        try (WireClient wire = new WireClient(entry)) {
            wire.finishLogin(wire.startLogin(cluster.user(), cluster.password()));
            wire.finishLogin(wire.startLogin(cluster.user(), cluster.password()));
            assertThat(wire.code("saslStart: 1, mechanism: 'SCRAM-SHA-256', " + WireClient.payload("n,,n=second,r=x")))
                    .isEqualTo(18);
            assertThat(wire.code("logout: 1, $db: 'proxy'")).isZero();
            assertThat(wire.code("find: 'system.users'")).isZero();

            assertThat(wire.code("logout: 1")).isZero();
            assertThat(wire.code("find: 'system.users'")).isEqualTo(13);
            wire.finishLogin(wire.startLogin("second", "p"));
            assertThat(wire.call("connectionStatus: 1").toJson())
                    .contains("second")
                    .doesNotContain("root");
        } finally {
            admin.runCommand(new Document("dropUser", "second"));
        }
    }

    @Test
    void requestForHelpIsNoLogin() throws Exception {
        try (WireClient wire = new WireClient(entry)) {
            wire.call(wire.startLogin("root", "wrong").command() + ", help: true");
            assertThat(wire.call("ping: 1, comment: '" + "x".repeat(17_000) + "'")
                            .toJson())
                    .contains("ProtocolError");
        }
    }

    @Test
    void transactionWithARefusedStatementCannotCommit() {
        try (ClientSession session = client.startSession()) {
            session.startTransaction();
            items.insertOne(session, new Document());
            assertThatThrownBy(() ->
                            client.getDatabase("config").getCollection("x").insertOne(session, new Document()))
                    .hasMessageContaining("read-only");
            assertThatThrownBy(session::commitTransaction).hasMessageContaining("was refused");
            assertThat(items.countDocuments()).isZero();
            admin.runCommand(new Document(
                    "killSessions", List.of(session.getServerSession().getIdentifier())));
        }
    }

    @Test
    void refusalsNameTheirReason() throws Exception {
        assertThatThrownBy(() -> admin.runCommand(new Document("replSetStepDown", 60)))
                .hasMessageContaining("the operators manage the replica set");
        assertThatThrownBy(() -> client.getDatabase("config")
                        .getCollection("shareddb_tokens")
                        .drop())
                .hasMessageContaining("read-only");
        String start = "saslStart: 1, mechanism: 'SCRAM-SHA-256', " + WireClient.payload("n,,n=__system,r=x");
        try (WireClient wire = new WireClient(entry)) {
            assertThat(wire.call(start + ", $db: 'local'").toJson()).contains("does not admit");
            assertThat(wire.call("hello: 1, speculativeAuthenticate: {" + start + ", db: 'local'}")
                            .toJson())
                    .contains("does not admit");
            assertThat(wire.code(wire.startLogin(cluster.user(), "wrong").command()))
                    .isEqualTo(18);
            assertThat(wire.code("find: 'system.users'")).isEqualTo(13);
        }
    }

    @Test
    void restrictionsApplyToTheAddressOfTheClient() throws Exception {
        String restrict = "{%s: 'near', pwd: 'p', roles: [], authenticationRestrictions: [{clientSource: ['%s']}]}";
        admin.runCommand(Document.parse(restrict.formatted("createUser", "127.0.0.1")));
        try (WireClient admitted = new WireClient(entry);
                WireClient denied = new WireClient(entry)) {
            admitted.finishLogin(admitted.startLogin("near", "p"));
            assertThat(admitted.call("whatsmyuri: 1").getString("you").getValue())
                    .isEqualTo(admitted.address());

            admin.runCommand(Document.parse(restrict.formatted("updateUser", "10.0.0.0/8")));
            assertThat(denied.code(denied.startLogin("near", "p").command())).isEqualTo(18);
        } finally {
            admin.runCommand(new Document("dropUser", "near"));
        }
    }

    @Test
    void malformedFramesGetAnError() throws Exception {
        // The offsets of the message's length, its sign, the operation, the flags, the section and the body's length.
        for (int offset : List.of(2, 3, 12, 16, 20, 21)) {
            byte[] request = Message.request(BsonDocument.parse("{ping: 1, $db: 'admin'}"))
                    .bytes();
            request[offset] = (byte) 0x80;
            try (WireClient wire = new WireClient(entry)) {
                assertThat(wire.call(request).toJson()).contains("ProtocolError");
            }
        }
    }

    @Test
    void refusedSwitchoverNamesAForwardedTransaction() throws Exception {
        items.insertOne(new Document("_id", 1));
        cluster.awaitHealthy();
        try (ClientSession session = client.startSession()) {
            session.startTransaction();
            items.insertOne(session, new Document("_id", 2));

            entry.send("POST", "/v1/cluster/switchover", "{}");

            Poll.until(
                    "the refusal names the session",
                    ReplicaSet.TIMEOUT,
                    () -> entry.send("GET", "/v1/operations", "")
                            .body()
                            .matches("(?s).*a session of root from \\S+ has had an open transaction.*"));
            session.commitTransaction();
        }
    }

    @Test
    void cursorsAndRunningReadsSurviveASwitchover() throws Exception {
        items.insertMany(IntStream.range(0, 6)
                .mapToObj(id -> new Document("_id", id).append("text", "x".repeat(id * 5_000)))
                .toList());
        TestNode former = cluster.leader();
        try (MongoClient other = Mongo.connect(former);
                MongoClient engine = Mongo.connectEngine(former);
                MongoCursor<Document> local = other.getDatabase("proxy")
                        .getCollection("items")
                        .find()
                        .batchSize(1)
                        .cursor();
                MongoCursor<Document> remote = items.find().batchSize(1).cursor()) {
            MongoCursor<Document> abandoned =
                    items.find().batchSize(1).comment("abandoned").cursor();
            CompletableFuture<Document> report = CompletableFuture.supplyAsync(
                    () -> items.find(Filters.where("sleep(5000) || true"))
                            .comment("report")
                            .first(),
                    task -> new Thread(task).start());
            Poll.until("the report runs", ReplicaSet.TIMEOUT, () -> hasOperation(engine, "command.comment", "report"));

            cluster.switchover();

            assertThat(report.join()).isNotNull();
            for (MongoCursor<Document> cursor : List.of(local, remote)) {
                assertThat(cursor).toIterable().extracting("_id").containsExactly(0, 1, 2, 3, 4, 5);
            }
            assertThat(hasOperation(engine, "cursor.originatingCommand.comment", "abandoned"))
                    .isTrue();
            abandoned.close();
            assertThat(hasOperation(engine, "cursor.originatingCommand.comment", "abandoned"))
                    .isFalse();
            assertThatThrownBy(() -> admin.runCommand(new Document("getMore", 7L).append("collection", "c")))
                    .hasMessageContaining("CursorNotFound");
        }
    }

    private static boolean hasOperation(MongoClient engine, String field, String value) {
        List<Document> pipeline = List.of(
                Document.parse("{$currentOp: {allUsers: true, idleCursors: true}}"),
                new Document("$match", new Document(field, value)));
        return engine.getDatabase("admin").aggregate(pipeline).first() != null;
    }

    @Test
    void loginsSurviveASwitchoverOnlyWithTheCurrentPassword() throws Exception {
        admin.runCommand(Document.parse("{createUser: 'changed', pwd: 'old', roles: []}"));
        MongoDatabase home = client.getDatabase("proxy");
        home.runCommand(Document.parse("{createUser: 'é,=', pwd: 'p', roles: ['read'], mechanisms: ['SCRAM-SHA-1']}"));
        String uri = "mongodb://%C3%A9%2C%3D:p@" + entry.host() + ":" + entry.clientPort() + "/proxy?appName=reader";
        try (WireClient halfway = new WireClient(cluster.leader());
                WireClient guessing = new WireClient(entry);
                WireClient replaying = new WireClient(entry);
                WireClient outdated = new WireClient(entry);
                WireClient legacy = new WireClient(entry);
                MongoClient reader = MongoClients.create(uri)) {
            Document status = new Document("connectionStatus", 1);
            Object rights = reader.getDatabase("proxy").runCommand(status).get("authInfo");
            home.runCommand(Document.parse("{createUser: 'legacy', pwd: 'p', roles: ['read']}"));
            legacy.setLegacyDatabase("proxy");
            legacy.finishLogin(legacy.startLogin("legacy", "p"));
            assertThat(legacy.call("buildinfo: 1")).containsKey("version");
            legacy.setLegacyDatabase("");
            outdated.finishLogin(outdated.startLogin("changed", "old"));
            admin.runCommand(Document.parse("{updateUser: 'changed', pwd: 'new'}"));
            WireClient.Proof right = halfway.startLogin(cluster.user(), cluster.password());
            WireClient.Proof wrong = guessing.startLogin(cluster.user(), "wrong");
            replaying.startLogin(cluster.user(), "unknown");

            cluster.switchover();

            halfway.finishLogin(right);
            assertThat(halfway.code("find: 'system.users'")).isZero();
            assertThat(legacy.code("find: 'items', $db: 'proxy'")).isZero();
            assertThat(guessing.code(wrong.command())).isEqualTo(18);
            assertThat(guessing.code("find: 'system.users'")).isEqualTo(13);
            assertThat(replaying.code(right.command())).isEqualTo(18);
            assertThat(outdated.call("insert: 'c', documents: [{}], txnNumber: NumberLong(1)")
                            .toJson())
                    .contains("ShutdownInProgress", "RetryableWriteError", "NoWritesPerformed");
            assertThat(outdated.isClosedByNode()).isTrue();
            assertThat(reader.getDatabase("proxy").runCommand(status)).containsEntry("authInfo", rights);
            assertThat(halfway.call("currentOp: 1, $all: true, appName: 'reader'")
                            .getArray("inprog"))
                    .isNotEmpty();
        } finally {
            admin.runCommand(new Document("dropUser", "changed"));
            home.runCommand(new Document("dropAllUsersFromDatabase", 1));
        }
    }
}
