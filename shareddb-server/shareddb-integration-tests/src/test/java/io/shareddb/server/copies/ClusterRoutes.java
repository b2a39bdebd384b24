package io.shareddb.server.copies;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.log.io.Folders;
import io.shareddb.node.config.Setting;
import io.shareddb.server.endtoend.ApiClient;
import io.shareddb.server.endtoend.BackupClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs the routes that are the same for all families, on a cluster of three nodes. Not thread-safe. */
final class ClusterRoutes implements AutoCloseable {
    private static final Duration TIMEOUT = BackupClient.TIMEOUT;

    private final CopyFamily family;
    private final Path target;
    private TestCluster cluster;
    private Database database;
    private boolean canReplay;

    ClusterRoutes(CopyFamily family) throws IOException {
        this.family = family;
        target = Files.createTempDirectory("shareddb-target");
        cluster = builder().build();
        database = family.database(cluster);
        canReplay = family.routes().contains(Route.RESEED_BY_REPLAY);
    }

    private TestCluster.Builder builder() {
        return family.cluster()
                .mode(NodeMode.PROCESS)
                .set(Setting.BACKUP_TARGET, target.toString())
                .set(Setting.BACKUP_VERIFY, "false")
                .set(Setting.BACKUP_ARCHIVE_DELAY, "1s");
    }

    void start() throws Exception {
        cluster.startNodes();
        cluster.awaitHealthy();
        awaitArchived(); // The first backup would otherwise compete with that of a cell.
        database.execute(family.awkwardScript());
    }

    /** Continues with a rebuilt cluster. Its log lacks the start of the history, so a reseed needs a copy. */
    private void dropHistory(Cell cell) throws Exception {
        Map<String, String> expected = database.read();
        awaitArchived();
        cluster.close();
        cluster = builder().set(Setting.REBUILD_FROM, target.toString()).start();
        database = family.database(cluster);
        canReplay = false;
        awaitArchived();
        cell.compare(expected, database);
    }

    void run(Cell cell) throws Exception {
        if (canReplay
                && List.of(Route.RESEED, Route.RESEED_FROM_LEADER, Route.RESEED_BY_ROWS)
                        .contains(cell.route())) {
            dropHistory(cell);
        }
        cell.begin(database);
        cluster.awaitHealthy();
        switch (cell.route()) {
            case SWITCHOVER -> compareAsLeader(cell, cluster.follower());
            case FAILOVER -> failOver(cell);
            case RESEED_BY_REPLAY, RESEED, RESEED_FROM_LEADER -> reseed(cell);
            case RESTORE, RESTORE_OF_SQL, UPLOAD, ROLLBACK -> restore(cell);
            case REBUILD -> rebuild(cell, cluster.follower());
            case REBUILD_FROM_LEADER -> rebuild(cell, cluster.leader());
            case RESEED_BY_ROWS -> {
                Path link = MySqlCopies.preventFileCopies(cluster.leader());
                reseed(cell);
                Files.deleteIfExists(link);
            }
            case REBUILD_FROM_ROWS -> {
                Path link = MySqlCopies.preventFileCopies(cluster.leader());
                rebuild(cell, cluster.leader());
                Files.delete(link);
            }
            case IMPORT, UPGRADE -> throw new IllegalArgumentException("the family runs " + cell.route());
        }
        cell.end(database);
        cluster.awaitHealthy();
    }

    /** Compares a node after a switchover to it, because some state is only visible on a leader. */
    private void compareAsLeader(Cell cell, TestNode node) throws Exception {
        cluster.awaitHealthy();
        Map<String, String> expected = database.read();
        String request = "{'to':'" + node.name() + "'}";
        BackupClient client = client();
        Poll.until(
                "a switchover to " + node + " is allowed",
                TIMEOUT,
                () -> client.preview("/v1/cluster/switchover", request)
                        .path("allowed")
                        .asBoolean());
        client.run("/v1/cluster/switchover", request);
        Poll.until(node + " is the leader", TIMEOUT, node::isLeader);
        cell.compare(expected, database);
    }

    private void failOver(Cell cell) throws Exception {
        Map<String, String> expected = database.read();
        TestNode killed = cluster.leader();
        killed.kill();
        cell.compare(expected, database);
        killed.start();
        compareAsLeader(cell, killed);
    }

    private void reseed(Cell cell) throws Exception {
        TestNode node = cluster.follower();
        if (cell.route() == Route.RESEED_FROM_LEADER || cell.route() == Route.RESEED_BY_ROWS) {
            cluster.nodes().stream()
                    .filter(other -> !other.equals(node) && !other.isLeader())
                    .forEach(TestNode::stop);
        }
        cell.overcome(database, () -> tryReseed(cell, node));
        cluster.startNodes();
        compareAsLeader(cell, node);
    }

    private Optional<String> tryReseed(Cell cell, TestNode node) throws Exception {
        cluster.awaitApplied();
        BackupClient client = client();
        ApiClient.Response started = client.api().send("POST", "/v1/nodes/" + node.name() + "/reseed", "");
        assertThat(started.status()).as(started.text()).isEqualTo(202);
        String operation =
                "/v1/operations/" + started.json().at("/operation/id").asText();
        // The node retries by itself, and gives a refusal as the reason of its state. Progress also names tables.
        cell.overcome(
                database,
                () -> Poll.value(() -> "the reseed ends or is refused: " + node.reason(), TIMEOUT, () -> {
                    Optional<String> refusal = Optional.of(node.reason())
                            .filter(reason -> !reason.matches("copy from \\S+: \\d+ %.*"))
                            .map(reason -> reason.replaceAll("files of [^;]*; ", "")) // Rows can replace files.
                            .filter(reason -> !cell.namedIn(reason).isEmpty());
                    return refusal.isPresent()
                                    || client.api().get(operation).json().hasNonNull("endedAt")
                            ? Optional.of(refusal)
                            : Optional.empty();
                }));
        return refusalOf(client.awaitCompletion(started));
    }

    private void restore(Cell cell) throws Exception {
        Route route = cell.route();
        boolean sql = route != Route.RESTORE && family.routes().contains(Route.RESTORE_OF_SQL);
        String request = sql ? "{'verify':true,'format':'sql'}" : "{}";
        JsonNode backup = backUp(cell, request);
        if (cell.expectsRefusal()) { // The backup has accepted an obstacle that its restore refuses.
            overcome(cell, BackupClient.path(backup) + "/restore", "{}");
            backup = backUp(cell, request);
        }
        BackupClient client = client();
        if (route == Route.UPLOAD) {
            backup = client.awaitSuccess(client.upload(client.download(BackupClient.path(backup) + "/file", 0)));
        } else if (route == Route.ROLLBACK) {
            cell.settle(database);
            awaitArchived(); // The log numbers MongoDB's writes only after the engines have acknowledged them.
        }
        Map<String, String> expected = database.read();
        cluster.awaitHealthy();
        long seq = cluster.leader().committedSeq();
        database.execute(family.damageScript());
        assertThat(database.read().equals(expected))
                .as("the damage is invisible")
                .isFalse();
        if (route == Route.ROLLBACK) {
            client.run("/v1/restore", "{'toSeq':'" + seq + "'}");
        } else {
            client.run(BackupClient.path(backup) + "/restore", "{}");
        }
        cell.compare(expected, database);
    }

    /** Rebuilds two states: that of the backup with its obstacles, and that after their remedies in the log. */
    private void rebuild(Cell cell, TestNode source) throws Exception {
        String id = backUp(cell, "{'node':'" + source.name() + "'}").path("id").asText();
        Poll.until("the target has the backup " + id, TIMEOUT, () -> {
            try (Stream<Path> files = Files.walk(target)) {
                return files.anyMatch(file -> file.endsWith(id + ".json"));
            }
        });
        compareRebuilt(cell, id);
        if (!cell.isSettled()) {
            cell.settle(database);
            compareRebuilt(cell, "latest");
        }
    }

    private void compareRebuilt(Cell cell, String at) throws Exception {
        awaitArchived();
        try (TestCluster rebuilt = family.cluster()
                .nodes(1)
                .set(Setting.REBUILD_FROM, target.toString())
                .set(Setting.REBUILD_AT, at)
                .start()) {
            cell.compare(database.read(), family.database(rebuilt));
        }
    }

    private JsonNode backUp(Cell cell, String request) throws Exception {
        return overcome(cell, "/v1/backups", request);
    }

    /** Repeats an operation until it is neither refused nor inexact, and returns its result. */
    private JsonNode overcome(Cell cell, String path, String request) throws Exception {
        BackupClient client = client();
        List<JsonNode> attempts = new ArrayList<>();
        cell.overcome(database, () -> {
            cluster.awaitApplied();
            JsonNode operation = client.awaitCompletion(client.api().send("POST", path, request));
            attempts.add(operation);
            return refusalOf(operation)
                    .or(() -> operation
                            .at("/result/source/differences")
                            .valueStream()
                            .map(JsonNode::asText)
                            .filter(cell::needsRemedy)
                            .reduce(String::concat));
        });
        return attempts.get(attempts.size() - 1).path("result");
    }

    private static Optional<String> refusalOf(JsonNode operation) {
        return operation.path("state").asText().equals("done")
                ? Optional.empty()
                : Optional.of(operation.at("/problem/detail").asText());
    }

    private void awaitArchived() {
        client().awaitArchived();
    }

    private BackupClient client() {
        return new BackupClient(
                new ApiClient(cluster.leader().adminPort(), ApiClient.basic(cluster.user(), cluster.password())));
    }

    @Override
    public void close() throws IOException {
        cluster.close();
        Folders.delete(target);
    }
}
