package io.shareddb.server.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.mongodb.MongoException;
import com.mongodb.MongoNamespace;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.changestream.ChangeStreamDocument;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import io.shareddb.server.endtoend.BackupClient;
import io.shareddb.testing.Tags;
import io.shareddb.testing.Threads;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;
import org.bson.Document;
import org.bson.conversions.Bson;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests backups, branches and restores through the API, and compares the results with {@code dbHash}. */
@OnMongoFaultCluster
@SuppressWarnings("NullAway.Init") // Initialized by connect().
class MongoBackupIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private TestCluster cluster;
    private BackupClient api;
    private MongoClient client;
    private MongoDatabase database;
    private String name;

    @BeforeEach
    void connect(TestCluster shared, TestDatabase created) {
        cluster = shared;
        api = new BackupClient(cluster.follower().adminPort());
        client = Mongo.connect(cluster);
        name = created.name();
        database = client.getDatabase(name);
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void replayWithoutABackupIncludesARestoreAndItsUndo() throws Exception {
        run(Mongo.script("mongodb-objects.txt"));
        JsonNode backup = api.run("/v1/backups", "{'verify':false}");
        run(Mongo.script("mongodb-changes.txt"));
        Map<String, String> changed = content(cluster);

        JsonNode restored = api.run(BackupClient.path(backup) + "/restore", "{}");
        run("{insert: 'series', documents: [{t: {$date: 1700000003000}, m: 1, v: 5}]}");
        assertThat(database.getCollection("series").distinct("v", Integer.class))
                .containsExactlyInAnyOrder(1, 2, 5);

        database.drop();
        api.run("/v1/restore", "{'toSeq':'" + restored.path("undoSeq").asText() + "'}");
        assertThat(content(cluster)).isEqualTo(changed);

        // Without the backup, the replay starts from the empty cluster and includes both restores.
        api.api().send("DELETE", BackupClient.path(backup), "");
        JsonNode preview =
                api.preview("/v1/restore", "{'toTime':'" + Instant.now() + "','only':['" + name + "','missing']}");
        assertThat(preview.path("tables")).isEmpty();
        assertThat(preview.path("definitions")).isEmpty();
        assertThat(preview.path("checks").toString()).contains("missing is not a database");
    }

    @Test
    void backupUnderLoadHasAnExactPosition() throws Exception {
        run("{create: 'capped', capped: true, size: 4096, max: 5}");
        AtomicBoolean writing = new AtomicBoolean(true);
        CompletableFuture<Void> writer = CompletableFuture.runAsync(
                () -> {
                    for (int i = 0; writing.get(); i++) {
                        run("""
                        {insert: 'capped', documents: [{}]}
                        {insert: 'growing', documents: [{}]}
                        {insert: 'c%d', documents: [{}]}
                        {drop: 'c%d'}""".formatted(i, i - 1));
                    }
                },
                Threads.PER_TASK);
        JsonNode backup;
        try {
            backup = api.run("/v1/backups", "{'verify':false}");
        } finally {
            writing.set(false);
            writer.join();
        }
        api.run(BackupClient.path(backup) + "/restore", "{}");
        api.api().send("DELETE", BackupClient.path(backup), "");
        assertThat(api.preview("/v1/restore", "{'toSeq':'" + backup.path("seq").asText() + "'}")
                        .get("tables"))
                .isEmpty();
    }

    @Test
    void changeStreamsOnRestoredCollectionsFailAndOthersContinue() throws Exception {
        run("{insert: 'replaced', documents: [{_id: 1}]}");
        String request = "{'toTime':'%s','only':['%s.replaced','%<s.dropped']}".formatted(Instant.now(), name);
        run("{insert: 'dropped', documents: [{_id: 1}]}\n{create: 'spared'}");
        MongoCollection<Document> replaced = database.getCollection("replaced");
        List<Bson> inserts = List.of(Document.parse("{$match: {operationType: 'insert', 'ns.coll': 'replaced'}}"));
        try (var unfiltered = replaced.watch().cursor();
                var filtered = replaced.watch(inserts).cursor();
                var ofDatabase = database.watch(inserts).cursor();
                var dropped = database.getCollection("dropped").watch().cursor();
                var spared = database.getCollection("spared").watch().cursor()) {
            replaced.insertOne(new Document("_id", 2));
            BsonDocument token = unfiltered.next().getResumeToken();
            filtered.next();
            ofDatabase.next();

            api.run("/v1/restore", request);

            List<ThrowingCallable> reads = List.of(
                    unfiltered::next,
                    filtered::next,
                    ofDatabase::next,
                    dropped::next,
                    () -> replaced.watch().resumeAfter(token).cursor().next());
            assertThat(reads)
                    .allSatisfy(read -> assertThatThrownBy(read)
                            .hasMessageContainingAll("ChangeStreamHistoryLost", "a restore has replaced or dropped"));
            assertThat(database.listCollectionNames()).containsExactlyInAnyOrder("replaced", "spared");
            database.getCollection("spared").renameCollection(new MongoNamespace(name, "renamed"));
            assertThat(List.of(spared.next(), spared.next()))
                    .as("a client's own rename ends a stream as on a plain server")
                    .extracting(ChangeStreamDocument::getOperationTypeString)
                    .containsExactly("rename", "invalidate");
        }
        try (var reopened = replaced.watch().cursor()) {
            replaced.insertOne(new Document("_id", 3));
            assertThat(reopened.next().getFullDocument()).containsEntry("_id", 3);
        }
    }

    @Test
    void branchOnAFollowerHasTheLatestWrite() throws Exception {
        run("{insert: 'c', documents: [{_id: 1}]}");
        inBranch(api, branch -> {
            MongoCollection<Document> copy = branch.getDatabase(name).getCollection("c");
            try (ClientSession session = branch.startSession()) {
                assertThat(session.withTransaction(() -> copy.deleteMany(session, new Document()))
                                .getDeletedCount())
                        .isOne();
            }
        });
        assertThat(database.getCollection("c").countDocuments()).isOne();
    }

    @Test
    void replayAcceptsARespelledDatabaseAndMixedBuckets() throws Exception {
        database.drop();
        MongoDatabase capitalized = client.getDatabase(name.toUpperCase(Locale.ROOT));
        capitalized.createCollection("c");
        capitalized.drop();
        run("""
                {create: 'mixed', timeseries: {timeField: 't'}}
                {collMod: 'mixed', timeseriesBucketsMayHaveMixedSchemaData: true}
                {insert: 'system.buckets.mixed', documents: [{_id: ObjectId('000000000000000000000001'), \
                control: {version: 1, min: {t: {$date: 0}, v: 1}, max: {t: {$date: 0}, v: 'a'}}, \
                data: {t: {'0': {$date: 0}, '1': {$date: 0}}, v: {'0': 1, '1': 'a'}}}]}""");

        inBranch(
                api,
                branch -> assertThat(
                                branch.getDatabase(name).getCollection("mixed").countDocuments())
                        .isEqualTo(2));
    }

    @Test
    void partialRestoreSparesOtherCollectionsAndANewLeaderCompletesIt() throws Exception {
        run("{insert: 'a', documents: [{_id: 1}]}\n{insert: 'b', documents: [{_id: 1}]}");
        run("{create: 'z', timeseries: {timeField: 't'}}");
        String request = "{'toTime':'%s','only':['%s.a','%<s.b','%<s.z']}".formatted(Instant.now(), name);
        run("{insert: 'unselected', documents: [{_id: 1}]}\n{insert: 'slow', documents: [{_id: 1}]}");
        Map<String, String> expected = content(cluster);
        run("{insert: 'unselected', documents: [{_id: 2}, {_id: 3}]}");
        run("{insert: 'a', documents: [{_id: 2}]}\n{insert: 'b', documents: [{_id: 2}]}");
        run("{drop: 'z'}");
        Map<String, String> changed = content(cluster);
        assertThat(api.awaitFailure(api.api().send("POST", "/v1/restore", request.replace(".z'", ".typo'"))))
                .contains(".typo is not a database or collection", "Nothing was changed");
        awaitRecovery();
        assertThat(content(cluster)).isEqualTo(changed);
        TestNode leader = cluster.leader();
        try (MongoClient engine = Mongo.connectEngine(leader);
                ClientSession aborted = client.startSession();
                ClientSession unaffected = client.startSession();
                ClientSession blocking = engine.startSession()) {
            // The restore aborts only clients' work on the selection. The operator's transaction blocks a rename.
            aborted.startTransaction();
            database.getCollection("a").insertOne(aborted, new Document());
            MongoCollection<Document> unselected = database.getCollection("unselected");
            unaffected.startTransaction();
            unselected.deleteOne(unaffected, new Document("_id", 2));
            Bson untilKilled = Filters.where("while (true) { sleep(50); }");
            CompletableFuture<?> running = CompletableFuture.runAsync(
                    () -> database.getCollection("slow").deleteMany(untilKilled), task -> new Thread(task).start());
            blocking.startTransaction();
            engine.getDatabase(name).getCollection("b").insertOne(blocking, new Document());
            api.api().send("POST", "/v1/restore", request);
            Poll.until(
                    "the first collection is replaced",
                    TIMEOUT,
                    () -> database.getCollection("a").countDocuments() == 1);
            unaffected.commitTransaction();
            unselected.deleteOne(new Document("_id", 3));
            assertThat(running).isNotDone();
            unaffected.startTransaction();
            unselected.find(unaffected).first();
            assertThatThrownBy(() -> database.getCollection("a").insertOne(unaffected, new Document()))
                    .hasMessageContaining("a restore is in progress")
                    .hasMessageContaining("TransientTransactionError");
            assertThat(database.getCollection("b").countDocuments()).isEqualTo(2);
            leader.killEngine();
            leader.kill();
            awaitRecovery();
            leader.start();
            cluster.awaitHealthy();
        }
        assertThat(content(cluster)).isEqualTo(expected);
    }

    @Test
    void newLeaderUndoesAnUncommittedRestore() throws Exception {
        run("{insert: 'a', documents: [{_id: 1}]}");
        Map<String, String> expected = content(cluster);
        try (MongoClient engine = Mongo.connectEngine(cluster.leader())) {
            engine.getDatabase(name).createCollection("shareddb_restore." + UUID.randomUUID());
            journal(engine).insertOne(new Document("_id", 0));
            journal(engine).insertOne(Document.parse("{_id: 1, action: 'DROP', ns: '" + name + ".a', argument: {}}"));
        }
        cluster.switchover();
        assertThat(database.getCollection("a").deleteOne(new Document("_id", 2)).wasAcknowledged())
                .as("a write waits for the recovery")
                .isTrue();
        awaitRecovery();
        assertThat(content(cluster)).isEqualTo(expected);
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void uploadRestoresAnotherCluster() throws Exception {
        run("{insert: 'c', documents: [{_id: 'original'}]}\n{createUser: 'app', pwd: 'app', roles: ['read']}");
        byte[] file = api.download(BackupClient.path(api.run("/v1/backups", "{'verify':false}")) + "/file", 0);
        try (TestCluster other = singleNode()
                .set(Setting.CLUSTER_SECRET, UUID.randomUUID().toString())
                .start()) {
            BackupClient otherApi = new BackupClient(other.leader().adminPort());
            String path = BackupClient.path(otherApi.awaitSuccess(otherApi.upload(file)));
            otherApi.run(path + "/restore", "{'only':['" + name + "','admin.system.users']}");
            assertThat(content(other)).isEqualTo(content(cluster));
            try (MongoClient app = MongoClients.create(
                    "mongodb://app:app@127.0.0.1:" + other.leader().clientPort() + "/" + name)) {
                assertThat(app.getDatabase(name).getCollection("c").countDocuments())
                        .isOne();
            }
        }
    }

    @Test
    @Tag(Tags.SOAK)
    void damagedUploadsAreRefused() throws Exception {
        run("{insert: 'c', documents: [{_id: 'original'}]}");
        byte[] file = api.download(BackupClient.path(api.run("/v1/backups", "{'verify':true}")) + "/file", 0);
        String text = new String(
                new GZIPInputStream(new ByteArrayInputStream(file)).readAllBytes(), StandardCharsets.ISO_8859_1);
        assertThat(refusalOf("CREATE TABLE t (n int);")).contains("mongorestore");
        assertThat(refusalOf(text.substring(0, text.length() - 4))).contains("incomplete");
        assertThat(refusalOf(text.replace("original", "tampered"))).contains("checksum");
        assertThat(refusalOf(text.replace("admin.system.users", "local.system.users")))
                .contains("internal");
        assertThat(refusalOf(text.replace("\3options\0\5\0\0\0", "\5options\0\5\0\0\177")))
                .isNotEmpty(); // 2 GB
    }

    @Test
    @Tag(Tags.SOAK)
    void pointWithinALargeTransactionLacksAllOfIt() throws Exception {
        try (TestCluster single =
                        singleNode().set(Setting.ENGINE_MEMORY, "1GiB").start();
                MongoClient engine = Mongo.connectEngine(single.leader());
                ClientSession session = engine.startSession()) {
            MongoCollection<Document> large = engine.getDatabase(name).getCollection("c");
            large.insertOne(new Document());
            String value = "x".repeat((16 << 20) - 100);
            session.withTransaction(
                    () -> large.insertMany(session, List.of(new Document("v", value), new Document("v", value))));
            MongoCollection<Document> oplog = engine.getDatabase("local").getCollection("oplog.rs");
            BsonTimestamp partial = oplog.distinct("ts", Filters.exists("o.partialTxn"), BsonTimestamp.class)
                    .first();
            long seq = oplog.countDocuments(Filters.lte("ts", partial));
            BackupClient singleApi = new BackupClient(single.leader().adminPort());
            assertThat(singleApi.awaitFailure(singleApi.api().send("POST", "/v1/backups", "{'verify':true}")))
                    .contains("heap is too small");
            single.node(0).stop();
            single.node(0).setEnvironment("_JAVA_OPTIONS", "-Xmx256m").start();
            single.awaitHealthy();
            singleApi.run("/v1/backups", "{'verify':true}");
            singleApi.rollBack(String.valueOf(seq), name);
            assertThat(large.countDocuments()).isOne();
            singleApi.rollBack(String.valueOf(seq + 1), name);
            assertThat(large.countDocuments()).isEqualTo(3);
        }
    }

    @Test
    @Tag(Tags.SOAK)
    void gapInTheHistoryNeedsANewBackup() throws Exception {
        try (TestCluster single = singleNode()
                        .set(Setting.ENGINE_OPTIONS, "--oplogSize=1 --syncdelay=1")
                        .start();
                MongoClient engine = Mongo.connectEngine(single.leader())) {
            BackupClient singleApi = new BackupClient(single.leader().adminPort());
            singleApi.run("/v1/backups", "{'verify':false}");
            MongoCollection<Document> written = engine.getDatabase(name).getCollection("c");
            MongoCollection<Document> oplog = engine.getDatabase("local").getCollection("oplog.rs");
            Instant missedAt;
            signal("-STOP", single.node(0));
            try {
                written.insertOne(new Document("_id", "missed"));
                missedAt = Instant.now();
                Poll.until("the oplog has wrapped", TIMEOUT, () -> {
                    written.insertOne(new Document("v", "x".repeat(500_000)));
                    engine.getDatabase("admin").runCommand(new Document("fsync", 1));
                    return oplog.countDocuments(Filters.eq("o._id", "missed")) == 0;
                });
            } finally {
                signal("-CONT", single.node(0));
            }
            Poll.until(
                    "the coverage has ended",
                    TIMEOUT,
                    () -> !singleApi.api().get("/v1/backups").json().hasNonNull("coverage"));
            assertThat(singleApi.awaitFailure(singleApi.api().send("POST", "/v1/branches", "{}")))
                    .contains("no backup");
            assertThat(singleApi
                            .api()
                            .send("POST", "/v1/restore", "{'toTime':'" + missedAt + "'}")
                            .json()
                            .toString())
                    .contains("gap");

            JsonNode backup = singleApi.run("/v1/backups", "{'verify':false}");
            assertThat(singleApi.api().get("/v1/backups").json().at("/coverage/fromSeq"))
                    .isEqualTo(backup.path("seq"));
            written.insertOne(new Document());
            inBranch(
                    singleApi,
                    branch -> assertThat(
                                    branch.getDatabase(name).getCollection("c").countDocuments())
                            .isEqualTo(written.countDocuments()));
        }
    }

    @Test
    @Tag(Tags.COMPAT)
    void documentWithMoreIndexKeysThanTheDefaultCacheHoldsIsRestored() throws Exception {
        try (TestCluster single =
                        singleNode().set(Setting.ENGINE_MEMORY, "2GiB").start();
                MongoClient writer = Mongo.connect(single)) {
            BackupClient singleApi = new BackupClient(single.leader().adminPort());
            MongoCollection<Document> written = writer.getDatabase(name).getCollection("c");
            written.createIndex(new Document("a", 1));
            written.createIndex(new Document("a", -1));
            written.insertOne(
                    new Document("a", IntStream.range(0, 600_000).boxed().toList()));
            Consumer<MongoClient> hasDocument = branch -> assertThat(
                            branch.getDatabase(name).getCollection("c").countDocuments(new Document("a", 599_999)))
                    .isOne();

            inBranch(singleApi, hasDocument);
            singleApi.run("/v1/backups", "{'verify':false}");
            inBranch(singleApi, hasDocument);
        }
    }

    private static void signal(String signal, TestNode node) throws Exception {
        assertThat(new ProcessBuilder("sh", "-c", "kill " + signal + " " + node.operatorPid())
                        .start()
                        .waitFor())
                .isZero();
    }

    private String refusalOf(String file) throws Exception {
        return api.awaitFailure(api.upload(file.getBytes(StandardCharsets.ISO_8859_1)));
    }

    private static TestCluster.Builder singleNode() {
        return TestCluster.builder().nodes(1).mode(NodeMode.PROCESS).set(Setting.ENGINE_FAMILY, "mongodb");
    }

    private static void inBranch(BackupClient node, Consumer<MongoClient> check) throws Exception {
        String id = node.run("/v1/branches", "{}").path("id").asText();
        JsonNode branch = node.api().get("/v1/branches").json().at("/items/0");
        try (MongoClient connected = MongoClients.create("mongodb://%s:%s@127.0.0.1:%s"
                .formatted(branch.path("user").asText(), branch.path("password").asText(), branch.path("port")))) {
            check.accept(connected);
        } finally {
            node.api().send("DELETE", "/v1/branches/" + id, "");
        }
    }

    private static MongoCollection<Document> journal(MongoClient engine) {
        return engine.getDatabase("config").getCollection("shareddb_restore");
    }

    /** Waits until clients can write again, which must not happen before the journal is gone. */
    private void awaitRecovery() {
        Poll.until("the fence opens", TIMEOUT, () -> {
            try {
                return database.getCollection("missing")
                        .deleteMany(new Document())
                        .wasAcknowledged();
            } catch (MongoException e) {
                return false;
            }
        });
        try (MongoClient engine = Mongo.connectEngine(cluster.leader())) {
            assertThat(journal(engine).countDocuments()).isZero();
        }
    }

    private void run(String commands) {
        Mongo.run(database, commands);
    }

    /** Returns the hashes, options and indexes of the test's database, which must be equal on all nodes. */
    private Map<String, String> content(TestCluster source) throws SQLException {
        source.assertEnginesEqual();
        Map<String, String> content = new TreeMap<>(source.leader().engineContent());
        content.keySet().removeIf(key -> !key.contains(" " + name + "."));
        assertThat(content).isNotEmpty();
        return content;
    }
}
