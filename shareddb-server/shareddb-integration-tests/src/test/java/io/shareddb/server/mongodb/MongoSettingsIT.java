package io.shareddb.server.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoCursorNotFoundException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCursor;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Changes the engines' settings with MongoDB's commands through a follower, and with the API. */
@Tag(Tags.MONGODB)
@Tag(Tags.NIGHTLY)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MongoSettingsIT {
    private static final String SETTINGS = "/v1/engine/settings";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private TestCluster cluster;

    @BeforeAll
    void start() throws IOException {
        cluster = TestCluster.builder()
                .mode(NodeMode.PROCESS)
                .set(Setting.ENGINE_FAMILY, "mongodb")
                .set(Setting.LEADER_TIMEOUT, "5s")
                .set(Setting.CLIENT_TLS, "off")
                .set(Setting.ENGINE_OPTIONS, "--setParameter=cursorTimeoutMillis=500000 --oplogSize=990")
                .start();
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void commandsChangeEveryEngineAndAreAudited() throws IOException {
        assertThat(run("{setParameter: 1, transactionLifetimeLimitSeconds: 90.0, notablescan: 0}"))
                .containsEntry("was", false)
                .containsEntry("ok", 1.0)
                .doesNotContainKeys("errmsg", "code");
        assertThat(run("{profile: 0, slowms: 20}")).containsEntry("slowms", 100);
        run("{replSetResizeOplog: 1, size: 1000, minRetentionHours: 1.5}");
        run("{setParameter: 1, wiredTigerEngineRuntimeConfig: 'cache_size=300M'}");

        for (TestNode node : cluster.nodes()) {
            assertThat(parameter(node, "transactionLifetimeLimitSeconds")).isEqualTo("90");
            assertThat(ReplicaSet.admin(node, "{profile: -1}")).containsEntry("slowms", 20);
            assertThat(status(node, "oplogTruncation", "oplogMinRetentionHours"))
                    .isEqualTo(1.5);
            assertThat(cacheMebibytes(node)).isEqualTo(300);
        }
        assertThat(cluster.leader().send("GET", SETTINGS, "").body())
                .contains("\"name\":\"oplogSize\",\"value\":\"1000\",\"configured\":\"1000\"");
        Poll.until(
                "the change is in the audit log",
                TIMEOUT,
                () -> cluster.leader().send("GET", "/v1/audit", "").body().contains("transactionLifetimeLimitSeconds"));
    }

    @Test
    void invalidCommandChangesNothing() {
        assertError("{setParameter: 1, maxLogSizeKB: 20, ttlMonitorSleepSecs: -1}", 2, "ttlMonitorSleepSecs");
        assertError("{setParameter: 1, maxLogSizeKB: '20'}", 2, "Invalid value");
        assertError("{setParameter: 1, maxLogSizeKB: 20, unknown: 1}", 72, "unrecognized parameter [unknown]");
        assertError("{setParameter: 1, maxSessions: 20000}", 20, "at runtime");
        assertError("{setParameter: 1, enableElectionHandoff: true}", 115, "failover");
        assertError("{setParameter: 1, ingressAdmissionControllerTicketPoolSize: 0}", 2, "insert failed");
        assertError("{replSetResizeOplog: 1, size: 5}", 2, "from 990");

        assertThat(parameter(cluster.leader(), "maxLogSizeKB")).isEqualTo("10");
    }

    @Test
    void accountNeedsThePrivilegeThatTheEngineDemands() {
        run("{createUser: 'reader', pwd: 'secret', roles: ['readAnyDatabase']}");
        run("{createUser: 'manager', pwd: 'secret', roles: ['hostManager']}");
        try (MongoClient reader = connect("reader");
                MongoClient manager = connect("manager")) {
            for (String command : List.of(
                    "{setParameter: 1, maxLogSizeKB: 20}",
                    "{replSetResizeOplog: 1, size: 2000}",
                    "{profile: -1, slowms: 1}")) {
                assertThatExceptionOfType(MongoCommandException.class)
                        .isThrownBy(() -> run(reader, command))
                        .matches(error -> error.getErrorCode() == 13);
            }
            assertThat(run(reader, "{replSetResizeOplog: 1, size: 2000, help: true}"))
                    .containsKey("help");
            assertThat(run(manager, "{setParameter: 1, maxValidateMBperSec: 20}"))
                    .containsEntry("was", 0);
        }
    }

    @Test
    void restartKeepsTheValuesAndAResetNeedsNone() throws IOException {
        TestNode node = cluster.follower();
        run("{setParameter: 1, logComponentVerbosity: {geo: {verbosity: 1}}}");
        change("", "'cursorTimeoutMillis': '400000', 'maxSessions': '20000'");
        change(node.name(), "'wiredTigerCacheSizeGB': '0.75'");
        assertThat(node.status().toString()).containsIgnoringCase("pending restart: maxSessions");

        node.stop();
        node.start();
        cluster.awaitHealthy();
        assertThat(parameter(node, "maxSessions")).isEqualTo("20000");
        assertThat(parameter(node, "cursorTimeoutMillis")).isEqualTo("400000");
        assertThat(cacheMebibytes(node)).isEqualTo(768);
        assertThat(cacheMebibytes(cluster.leader())).isLessThan(768);

        change("", "'cursorTimeoutMillis': null, 'maxSessions': null, 'logComponentVerbosity': null");
        change(node.name(), "'wiredTigerCacheSizeGB': null");
        for (TestNode each : cluster.nodes()) {
            assertThat(parameter(each, "cursorTimeoutMillis")).isEqualTo("500000");
            assertThat(parameter(each, "logComponentVerbosity")).contains("geo=Document{{verbosity=-1}}");
        }
        assertThat(cacheMebibytes(node)).isLessThan(768);
        assertThat(node.status().toString()).containsIgnoringCase("pending restart: maxSessions");
    }

    @Test
    void backupKeepsTheConfiguredHistoryWindow() throws Exception {
        run("{setParameter: 1, minSnapshotHistoryWindowInSeconds: 30}");
        ReplicaSet.run(cluster.leader(), "backup", "create", "--wait");

        for (TestNode node : cluster.nodes()) {
            assertThat(parameter(node, "minSnapshotHistoryWindowInSeconds")).isEqualTo("30");
        }
    }

    /** The primary answers all other reads. */
    @Test
    void formerLeaderThatDiffersServesNoCursor() throws IOException {
        TestNode former = cluster.leader();
        try (MongoClient local = Mongo.connect(former);
                MongoClient remote = Mongo.connect(cluster.follower())) {
            ReplicaSet.notes(local)
                    .insertMany(Stream.generate(Document::new).limit(4).toList());
            List<MongoCursor<Document>> cursors = Stream.of(local, remote)
                    .map(client -> ReplicaSet.notes(client).find().batchSize(1).cursor())
                    .toList();
            cursors.forEach(MongoCursor::next);
            cluster.switchover();
            cursors.forEach(MongoCursor::next);

            ReplicaSet.admin(former, "{setParameter: 1, allowDiskUseByDefault: false}");
            former.await(
                    "the status names the setting", status -> status.toString().contains("allowDiskUseByDefault"));
            for (MongoCursor<Document> cursor : cursors) {
                assertThatThrownBy(cursor::next).isInstanceOf(MongoCursorNotFoundException.class);
            }
            assertThat(ReplicaSet.notes(local).countDocuments()).isEqualTo(4);
        }
        run("{setParameter: 1, allowDiskUseByDefault: true}");
        cluster.awaitHealthy();
    }

    private MongoClient connect(String user) {
        TestNode node = cluster.follower();
        return MongoClients.create(
                "mongodb://%s:secret@%s:%d/?directConnection=true".formatted(user, node.host(), node.clientPort()));
    }

    private Document run(String command) {
        try (MongoClient client = Mongo.connect(cluster.follower())) {
            return run(client, command);
        }
    }

    private static Document run(MongoClient client, String command) {
        return client.getDatabase("admin").runCommand(Document.parse(command));
    }

    private void assertError(String command, int code, String message) {
        assertThatExceptionOfType(MongoCommandException.class)
                .isThrownBy(() -> run(command))
                .withMessageContaining(message)
                .satisfies(error -> assertThat(error.getErrorCode()).isEqualTo(code));
    }

    private void change(String node, String values) throws IOException {
        String target = node.isEmpty() ? "" : "'node': '" + node + "', ";
        String body = ("{" + target + "'values': {" + values + "}}").replace('\'', '"');
        HttpResponse<String> response = cluster.leader().send("PATCH", SETTINGS, body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    private static String parameter(TestNode node, String name) {
        return String.valueOf(
                ReplicaSet.admin(node, "{getParameter: 1, " + name + ": 1}").get(name));
    }

    private static long cacheMebibytes(TestNode node) {
        return status(node, "wiredTiger", "cache", "maximum bytes configured").longValue() >> 20;
    }

    private static Number status(TestNode node, String... path) {
        return ReplicaSet.admin(node, "{serverStatus: 1}").getEmbedded(List.of(path), Number.class);
    }
}
