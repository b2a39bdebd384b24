package io.shareddb.server.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.SharedDbTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.junit.internal.Processes;
import io.shareddb.log.io.Folders;
import io.shareddb.testing.Tags;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;
import org.postgresql.replication.PGReplicationStream;

/** Tests logical slots and subscriptions across changes of the leader. The embedded engine reseeds after each kill. */
@Tag(Tags.POSTGRESQL)
@SharedDbTest(
        mode = NodeMode.PROCESS,
        settings = {
            "ENGINE_FAMILY=postgresql",
            "LEADER_TIMEOUT=2s",
            "ENGINE_OPTIONS=--wal_keep_size=0 --max_slot_wal_keep_size=256MB"
        })
@Tag(Tags.FAULTS)
class PostgresLogicalIT {
    private static final String REPLICATION = "&replication=database&preferQueryMode=simple&assumeMinServerVersion=17";
    private static final String NOTES =
            "SELECT substring(data FROM '''(.*)''') FROM pg_logical_slot_get_changes('%s', NULL, NULL)"
                    + " WHERE data LIKE 'table%%'";
    private static final String LAGGING = "SELECT slot_name FROM pg_replication_slots WHERE slot_type = 'physical'"
            + " AND pg_current_wal_lsn() - restart_lsn > pg_size_bytes('48MB')";

    private final TestCluster cluster;
    private final Notes notes;

    PostgresLogicalIT(TestCluster cluster, TestDatabase database) throws SQLException {
        this.cluster = cluster;
        this.notes = Notes.create(cluster, database.name());
    }

    @Test
    void slotWithoutAConsumerSurvivesACrashAReseedAndASwitchover() throws Exception {
        TestNode first = cluster.leader();
        TestNode second = cluster.follower();
        notes.execute(
                second, "SELECT pg_create_logical_replication_slot('idle', 'test_decoding')", Notes.insert("before"));
        first.kill();
        notes.execute(
                second, "ALTER TABLE notes RENAME note TO text", "ALTER TABLE notes RENAME text TO note", "VACUUM");
        switchSegments(2);
        notes.add(second, "after");
        Folders.delete(first.directory().resolve("data"));
        first.start();
        cluster.awaitHealthy();
        switchTo(first);

        assertThat(column(second, NOTES.formatted("idle"))).containsExactly("before", "after");
        notes.add(first, "last");
        switchTo(second);
        assertThat(column(first, NOTES.formatted("idle"))).endsWith("last");
        notes.execute(first, "SELECT pg_drop_replication_slot('idle')");
        for (TestNode node : cluster.nodes()) {
            Poll.until(
                    node + " has dropped the slot",
                    Notes.TIMEOUT,
                    () -> !Files.exists(node.directory().resolve("data/pg_replslot/idle")));
        }
    }

    @Test
    void consumerReceivesNoCommitThatLacksAQuorum() throws Exception {
        TestNode leader = cluster.leader();
        List<TestNode> followers =
                cluster.nodes().stream().filter(node -> !node.equals(leader)).toList();
        try (Connection consumer = leader.connect(notes.database(), REPLICATION + "&ApplicationName=shareddb_quorum");
                Connection writer = leader.connect(notes.database())) {
            consumer.createStatement().execute("CREATE_REPLICATION_SLOT live TEMPORARY LOGICAL test_decoding");
            PGReplicationStream stream = consumer.unwrap(PGConnection.class)
                    .getReplicationAPI()
                    .replicationStream()
                    .logical()
                    .withSlotName("live")
                    .start();
            notes.add(leader, "acknowledged");
            readUntil(stream, "'acknowledged'");
            followers.forEach(node -> Processes.suspend(node.operatorPid()));
            try {
                var _ = notes.addUnacknowledged(leader, writer, "unacknowledged");
                assertThatThrownBy(() -> readUntil(stream, "'unacknowledged'")).isInstanceOf(SQLException.class);
            } finally {
                followers.forEach(node -> Processes.resume(node.operatorPid()));
                consumer.abort(Runnable::run);
            }
        }
    }

    @Test
    void slotThatExceedsItsBoundIsReportedAndStaysLost() throws Exception {
        notes.execute(cluster.follower(), "SELECT pg_create_logical_replication_slot('late', 'test_decoding')");
        switchSegments(10);
        awaitHealth("the replication slot late retains");
        switchSegments(9);
        awaitHealth("the replication slot late has lost changes");
        cluster.switchover();

        assertThatThrownBy(() -> column(cluster.follower(), NOTES.formatted("late")))
                .hasMessageContaining("can no longer");
        notes.execute(cluster.follower(), "SELECT pg_drop_replication_slot('late')");
    }

    @Test
    void subscriptionWaitsForTheQuorumAndContinuesOnTheNextLeader() throws Exception {
        TestNode leader = cluster.leader();
        TestNode follower = cluster.follower();
        notes.execute(
                follower,
                "CREATE DATABASE subscriber",
                "CREATE PUBLICATION p FOR TABLE notes",
                Notes.insert("copied"),
                "SELECT pg_create_logical_replication_slot('s', 'pgoutput')");
        Notes copy = Notes.create(cluster, "subscriber");
        String subscribe = "CREATE SUBSCRIPTION s CONNECTION 'host=%s port=%d dbname=%s user=%s password=%s'"
                        .formatted(
                                follower.host(),
                                follower.clientPort(),
                                notes.database(),
                                cluster.user(),
                                cluster.password())
                + " PUBLICATION p WITH (create_slot = false";
        assertThatThrownBy(() -> copy.execute(follower, subscribe + ", synchronous_commit = off)"))
                .hasMessageContaining("asynchronous");
        copy.execute(follower, subscribe + ")");
        assertThat(column(follower, "SELECT subsynccommit FROM pg_subscription"))
                .containsExactly("on");
        Poll.until(
                "the table is copied",
                Notes.TIMEOUT,
                () -> copy.read(follower, "strong").equals(List.of("copied")));
        notes.add(follower, "before");
        Poll.until(
                "the change is applied",
                Notes.TIMEOUT,
                () -> copy.read(follower, "strong").contains("before"));
        leader.kill();
        notes.add(follower, "after");
        leader.start();

        Poll.until(
                "the subscription resumes",
                Notes.TIMEOUT,
                () -> copy.read(follower, "strong").contains("after"));
        copy.assertEverywhere("copied", "before", "after");
        copy.execute(follower, "DROP SUBSCRIPTION s");
    }

    @Test
    void replicationConnectionCannotBypassTheQuorum() throws Exception {
        for (String command : List.of(
                "BASE_BACKUP",
                "START_REPLICATION 0/0",
                "CREATE_REPLICATION_SLOT logical PHYSICAL",
                "ALTER SYSTEM SET fsync = off",
                "SELECT pg_cancel_backend(1)",
                "SET application_name = shareddb_quorum")) {
            try (Connection connection = cluster.follower().connect(notes.database(), REPLICATION)) {
                assertThatThrownBy(() -> connection.createStatement().execute(command))
                        .hasMessageContaining("Shared DB refuses");
            }
        }
    }

    private static void readUntil(PGReplicationStream stream, String text) throws SQLException {
        String change = "";
        while (!change.contains(text)) {
            change = StandardCharsets.UTF_8.decode(stream.read()).toString();
        }
    }

    private void switchSegments(int count) throws SQLException {
        try (Connection engine = cluster.leader().connectSuperuser(notes.database())) {
            for (int i = 0; i < count; i++) {
                Sql.execute(engine, "SELECT pg_current_xact_id()", "SELECT pg_switch_wal()");
            }
            // The bound also applies to the capture's slot, which a checkpoint would invalidate if it lagged too far.
            Poll.until(
                    "the capture has caught up",
                    Notes.TIMEOUT,
                    () -> Sql.column(engine, LAGGING).isEmpty());
            Sql.execute(engine, "CHECKPOINT");
        }
    }

    private void switchTo(TestNode node) {
        Poll.until(node + " leads", Notes.TIMEOUT, () -> {
            node.send("POST", "/v1/cluster/switchover", "{\"to\":\"" + node.name() + "\"}");
            return node.isLeader();
        });
        cluster.awaitHealthy();
    }

    private void awaitHealth(String text) {
        Poll.until(
                "the status says: " + text,
                Notes.TIMEOUT,
                () -> cluster.follower().send("GET", "/v1/cluster", "").body().contains(text));
    }

    private List<String> column(TestNode node, String query) throws SQLException {
        try (Connection connection = node.connect(notes.database())) {
            return Sql.column(connection, query);
        }
    }
}
