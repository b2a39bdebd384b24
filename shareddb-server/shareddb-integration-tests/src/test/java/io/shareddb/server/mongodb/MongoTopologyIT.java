package io.shareddb.server.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.ReadPreference;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.log.io.Folders;
import io.shareddb.node.config.Setting;
import io.shareddb.server.endtoend.ApiClient;
import io.shareddb.server.endtoend.Launcher;
import io.shareddb.server.endtoend.Layout;
import io.shareddb.server.endtoend.LeaderlessAccess;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests losses and changes that need a cluster of their own. */
@Tag(Tags.MONGODB)
@Tag(Tags.FAULTS)
class MongoTopologyIT {
    private static TestCluster.Builder builder() {
        return TestCluster.builder()
                .mode(NodeMode.PROCESS)
                .set(Setting.ENGINE_FAMILY, "mongodb")
                .set(Setting.LEADER_TIMEOUT, "3s")
                .set(Setting.CLIENT_TLS, "off");
    }

    @Test
    @ExpectedLog("was removed from the cluster")
    void onlyARecoveryForcesTheConfigurationAndTheSetThenGrowsAndShrinks() throws Exception {
        try (TestCluster cluster = builder().start()) {
            ReplicaSet set = new ReplicaSet(cluster);
            TestNode survivor = cluster.node(0);
            set.add(survivor, "before");
            set.assertEverywhere("before");
            for (TestNode lost : LeaderlessAccess.othersInKillOrder(cluster, survivor)) {
                lost.kill();
                Folders.delete(lost.directory());
            }
            survivor.await(
                    "reports the lost quorum",
                    status -> status.path("reason").asText().contains("no leader"));
            assertThat(ReplicaSet.votes(survivor)).containsExactly(1, 1, 1);
            LeaderlessAccess.assertOnlyTheLocalTokenAdministers(survivor, "root");

            survivor.kill();
            Launcher.Outcome recovery = recover(cluster, survivor);
            assertThat(recovery.exitCode()).as(recovery.output()).isZero();
            survivor.start();
            cluster.awaitHealthy();
            set.add(survivor, "alone");

            TestNode added = cluster.node(1).start();
            set.awaitVotes(1, 1);
            cluster.awaitHealthy();
            // Both votes are needed for this change, so the removed engine must outlive it.
            ReplicaSet.run(added, "node", "remove", survivor.name(), "--yes", "--wait");
            survivor.kill();
            set.add(added, "moved");
            set.assertEverywhere("before", "alone", "moved");
        }
    }

    @Test
    void indexBuildEndsWhenItsMissingVoterHasBeenRemoved() throws Exception {
        try (TestCluster cluster = builder().start();
                MongoClient client = Mongo.connect(cluster.leader());
                MongoClient engine = Mongo.connectEngine(cluster.leader())) {
            ReplicaSet.notes(client).insertOne(new Document());
            TestNode lost = cluster.follower();
            lost.killEngine();
            lost.kill();
            CompletableFuture<String> build = CompletableFuture.supplyAsync(
                    () -> ReplicaSet.notes(client).createIndex(new Document("city", 1)),
                    task -> new Thread(task).start());
            Poll.until(
                    "both remaining voters have built the index",
                    ReplicaSet.TIMEOUT,
                    () -> engine.getDatabase("config")
                                    .getCollection("system.indexBuilds")
                                    .countDocuments(Document.parse("{commitReadyMembers: {$size: 2}}"))
                            == 1);

            ReplicaSet.run(cluster.leader(), "node", "remove", lost.name(), "--yes", "--wait");

            assertThat(build).succeedsWithin(ReplicaSet.TIMEOUT).isEqualTo("city_1");
        }
    }

    @Test
    void recoveryComparesTheArchiveWithTheEngineInsteadOfTheLog(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = builder()
                .nodes(2)
                .set(Setting.BACKUP_KEY, "k".repeat(32))
                .set(
                        Setting.BACKUP_TARGET,
                        Files.createDirectory(directory.resolve("target")).toString())
                .set(Setting.BACKUP_VERIFY, "false")
                .set(Setting.BACKUP_ARCHIVE_DELAY, "1s")
                .start()) {
            ReplicaSet set = new ReplicaSet(cluster);
            TestNode survivor = cluster.follower();
            Path data = Layout.of(survivor).data();
            survivor.kill();
            Folders.copy(data, directory.resolve("lagging"));
            survivor.start();
            cluster.awaitHealthy();
            set.add(survivor, "archived");
            awaitArchiveOfNewBackup(cluster.leader());
            set.assertEverywhere("archived");
            LeaderlessAccess.othersInKillOrder(cluster, survivor).forEach(TestNode::kill);
            survivor.kill();

            Files.move(data, directory.resolve("current"));
            Files.move(directory.resolve("lagging"), data);
            assertThat(recover(cluster, survivor).output()).contains("has newer commits", "Nothing was changed");

            Folders.delete(data);
            Files.move(directory.resolve("current"), data);
            Launcher.Outcome recovery = recover(cluster, survivor);
            assertThat(recovery.exitCode()).as(recovery.output()).isZero();
            survivor.start();
            cluster.awaitHealthy();
            set.assertEverywhere("archived");
        }
    }

    /** A backup waits until the log has every earlier write. */
    private static void awaitArchiveOfNewBackup(TestNode leader) throws Exception {
        ReplicaSet.run(leader, "backup", "create", "--wait");
        long seq = leader.committedSeq();
        ApiClient api = ApiClient.withToken(leader, "read");
        Poll.until(
                "the archive has transaction " + seq,
                ReplicaSet.TIMEOUT,
                () -> api.get("/v1/cluster").json().at("/archive/toSeq").asLong(-1) >= seq);
    }

    private static Launcher.Outcome recover(TestCluster cluster, TestNode survivor) throws Exception {
        return Launcher.run(cluster.directory(), survivor.environment(), "cluster", "recover", "--yes");
    }

    @Test
    void uriThatNamesTheReplicaSetFollowsSwitchoversInQuickSuccession() throws Exception {
        try (TestCluster cluster = builder()
                        .nodes(2)
                        .set(Setting.REPLICA_SET_NAME, "")
                        .start(); // The empty text selects the default.
                MongoClient client =
                        Mongo.connect(cluster.follower(), "&replicaSet=shareddb&heartbeatFrequencyMS=500")) {
            Document hello = client.getDatabase("admin").runCommand(new Document("hello", 1));
            assertThat(hello).containsEntry("setName", "shareddb");
            assertThat(hello.getList("hosts", String.class))
                    .containsExactlyInAnyOrderElementsOf(cluster.nodes().stream()
                            .map(node -> node.host() + ":" + node.clientPort())
                            .toList());
            ReplicaSet.notes(client).insertOne(new Document());
            for (int i = 0; i < 3; i++) { // Each step-down needs the previous primary to be electable.
                cluster.switchover();
            }

            int port = cluster.leader().clientPort();
            Poll.until(
                    "the driver knows the new primary",
                    ReplicaSet.TIMEOUT,
                    () -> client.getClusterDescription().getServerDescriptions().stream()
                            .allMatch(server ->
                                    server.isPrimary() == (server.getAddress().getPort() == port)));
            ReplicaSet.notes(client).insertOne(new Document());
            assertThat(ReplicaSet.notes(client)
                            .withReadPreference(ReadPreference.secondary())
                            .countDocuments())
                    .isEqualTo(2);
        }
    }

    @Test
    @Tag(Tags.COMPAT)
    void oldestVersionReplacesLostFilesAndAStaleEngine() throws Exception {
        try (TestCluster cluster = builder()
                .set(Setting.ENGINE_BINARY, oldestServer())
                .set(Setting.ENGINE_OPTIONS, "--oplogSize=1 --syncdelay=1")
                .start()) {
            ReplicaSet set = new ReplicaSet(cluster);
            set.add(cluster.leader(), "kept");
            TestNode founder = cluster.node(0);
            for (Path lost : List.of(Layout.of(founder).data(), founder.directory())) {
                founder.kill();
                Folders.delete(lost);
                founder.start();
                set.assertEverywhere("kept");
                set.awaitVotes(1, 1, 1);
            }

            founder.kill();
            overwriteOplog(cluster);
            Path marker = Files.createFile(Layout.of(founder).data().resolve("marker"));
            founder.start();
            set.assertEverywhere("kept");
            assertThat(marker).doesNotExist();
        }
    }

    /** The empty engine would vote for the lagging one, which would then roll the write back on the former leader. */
    @Test
    @Tag(Tags.COMPAT)
    void engineThatLostItsFilesDoesNotElectALaggingOne() throws Exception {
        try (TestCluster cluster = builder().start()) {
            ReplicaSet set = new ReplicaSet(cluster);
            TestNode leader = cluster.leader();
            TestNode lagging = cluster.follower();
            lagging.kill();
            TestNode emptied = cluster.follower();
            set.add(leader, "acknowledged");
            leader.kill();
            emptied.kill();
            Folders.delete(Layout.of(emptied).data());
            Path leftover = Files.writeString(
                    Files.createDirectory(Layout.of(emptied).data()).resolve("mongod.lock"), "1");

            assertThat(Launcher.run(cluster.directory(), emptied.environment(), "cluster", "recover")
                            .output())
                    .contains("holds no database");
            emptied.start();
            lagging.start();
            lagging.await(
                    "loses its election",
                    status -> status.path("reason").asText().contains("did not become"));
            assertThat(emptied.state()).isEqualTo("RESEEDING");
            assertThat(Layout.of(emptied).data()).isDirectoryNotContaining(file -> !file.equals(leftover));

            leader.start();
            set.assertEverywhere("acknowledged");
        }
    }

    @Test
    @Tag(Tags.COMPAT)
    void backupOfTheOldestVersionDoesNotBlockWritesBehindATransaction() throws Exception {
        try (TestCluster cluster = builder()
                        .nodes(1)
                        .set(Setting.ENGINE_BINARY, oldestServer())
                        .start();
                MongoClient client = Mongo.connect(cluster);
                ClientSession idle = client.startSession()) {
            TestNode node = cluster.leader();
            client.getDatabase("members").runCommand(Document.parse("{create: 'capped', capped: true, size: 4096}"));
            ReplicaSet.notes(client).insertOne(new Document());
            idle.startTransaction();
            ReplicaSet.notes(client).insertOne(idle, new Document());

            ReplicaSet.run(node, "backup", "create");
            Poll.until(
                    "the backup waits",
                    ReplicaSet.TIMEOUT,
                    () -> node.send("GET", "/v1/operations", "").body().contains("long transactions"));
            ReplicaSet.notes(client).insertOne(new Document());
            idle.commitTransaction();

            Poll.until(
                    "the backup exists",
                    ReplicaSet.TIMEOUT,
                    () -> node.send("GET", "/v1/events", "").body().contains("was created"));
        }
    }

    private static String oldestServer() {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
                .map(directory -> Path.of(directory, "mongod-7"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new AssertionError("mongod-7 is not on the PATH"))
                .toString();
    }

    private static void overwriteOplog(TestCluster cluster) {
        try (MongoClient client = Mongo.connect(cluster.leader());
                MongoClient leader = Mongo.connectEngine(cluster.leader());
                MongoClient follower = Mongo.connectEngine(cluster.follower())) {
            MongoCollection<Document> filler = client.getDatabase("members").getCollection("filler");
            filler.insertOne(new Document("_id", "first"));
            Poll.until("both oplogs have dropped the first filler", ReplicaSet.TIMEOUT, () -> {
                filler.insertOne(new Document("text", "x".repeat(200_000)));
                return Stream.of(leader, follower)
                        .allMatch(engine -> engine.getDatabase("local")
                                        .getCollection("oplog.rs")
                                        .countDocuments(new Document("o._id", "first"))
                                == 0);
            });
        }
    }

    @Test
    @Tag(Tags.COMPAT)
    void clusterSecretRotatesWithRollingRestarts() throws Exception {
        String former = "key:" + "a".repeat(64);
        String next = "key:" + "b".repeat(64);
        try (TestCluster cluster =
                builder().nodes(2).set(Setting.CLUSTER_SECRET, former).start()) {
            ReplicaSet set = new ReplicaSet(cluster);
            List<String> notes = new ArrayList<>();
            for (List<String> secrets : List.of(List.of(former, next), List.of(next, former), List.of(next, ""))) {
                for (TestNode node : cluster.nodes()) {
                    node.stop();
                    node.set(Setting.CLUSTER_SECRET, secrets.get(0))
                            .set(Setting.CLUSTER_SECRET_PREVIOUS, secrets.get(1))
                            .start();
                    cluster.awaitHealthy();
                    String note = "restart " + notes.size();
                    set.add(node, note);
                    notes.add(note);
                }
            }
            set.assertEverywhere(notes.toArray(String[]::new));
        }
    }
}
