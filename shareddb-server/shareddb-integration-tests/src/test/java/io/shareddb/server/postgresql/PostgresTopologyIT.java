package io.shareddb.server.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import io.shareddb.junit.internal.Processes;
import io.shareddb.log.io.Folders;
import io.shareddb.node.config.Setting;
import io.shareddb.server.endtoend.Launcher;
import io.shareddb.server.endtoend.Layout;
import io.shareddb.server.endtoend.LeaderlessAccess;
import io.shareddb.server.endtoend.RowWriters;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests clusters that need their own nodes: an installed engine, a single node, a witness and a lost quorum. */
@Tag(Tags.POSTGRESQL)
class PostgresTopologyIT {
    private static final String DATABASE = "postgres";

    private static TestCluster.Builder builder() {
        return TestCluster.builder()
                .mode(NodeMode.PROCESS)
                .set(Setting.ENGINE_FAMILY, "postgresql")
                .set(Setting.LEADER_TIMEOUT, "3s")
                .set(Setting.CLIENT_TLS, "off");
    }

    /** A single node needs no failure detection, so its timeout tolerates a busy machine. */
    private static TestCluster.Builder singleNode() {
        return builder().nodes(1).set(Setting.LEADER_TIMEOUT, "10s");
    }

    @Test
    @Tag(Tags.FAULTS)
    void installedEngineRewindsAFormerLeaderButReseedsATwinTimeline() throws Exception {
        Path server = PostgresPrograms.find(PostgresPrograms.OLDEST, "postgres");
        try (TestCluster cluster =
                builder().set(Setting.ENGINE_BINARY, server.toString()).start()) {
            Notes notes = Notes.create(cluster, DATABASE);
            // These pages would keep a spread checkpoint busy for minutes after the promotion.
            notes.execute(
                    cluster.leader(), "CREATE TABLE wide WITH (fillfactor = 10) AS SELECT generate_series(1, 50000)");
            awaitCheckpointOnOwnTimeline(cluster.switchover());
            assertThat(new Divergences(notes).killLeaderWithTail()).isEqualTo(new Repairs(1, 0));

            notes.execute(cluster.leader(), "DELETE FROM notes");
            assertThat(new Divergences(notes).startFollowerOnTwinTimeline()).isEqualTo(new Repairs(0, 1));
            assertThat(Amcheck.findCorruption(cluster)).isEmpty();
        }
    }

    @Test
    @Tag(Tags.FAULTS)
    void electedNodeEndsTheReadsThatBlockItsReplay() throws Exception {
        String patient = "--max_standby_streaming_delay=-1 --max_standby_archive_delay=-1";
        try (TestCluster cluster =
                builder().set(Setting.ENGINE_OPTIONS, patient).start()) {
            Notes notes = Notes.create(cluster, DATABASE);
            TestNode leader = cluster.leader();
            String readOnly = "&options=--default_transaction_read_only=on";
            try (Connection first = cluster.node((leader.index() + 1) % 3).connect(DATABASE, readOnly);
                    Connection second = cluster.node((leader.index() + 2) % 3).connect(DATABASE, readOnly)) {
                for (Connection reader : List.of(first, second)) {
                    reader.setAutoCommit(false);
                    assertThat(Notes.read(reader)).isEmpty();
                }
                notes.execute(leader, "ALTER TABLE notes ADD added INT");
                leader.kill();
                notes.add(cluster.leader(), "after");
            }
        }
    }

    private static void awaitCheckpointOnOwnTimeline(TestNode leader) throws SQLException {
        String query = "SELECT 1 FROM pg_control_checkpoint()"
                + " WHERE timeline_id = ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int";
        try (Connection connection = leader.connectSuperuser(DATABASE);
                Statement statement = connection.createStatement()) {
            Poll.until(
                    "the first checkpoint has finished",
                    Notes.TIMEOUT,
                    () -> !Engines.column(statement, query).isEmpty());
        }
    }

    /** The node has no donor, so it must resolve the WAL beyond its log by itself. */
    @Test
    void singleNodeLosesNoWriteWhenKilled() throws Exception {
        try (TestCluster cluster = singleNode().start();
                RowWriters writers = Notes.create(cluster, DATABASE).startWriters()) {
            TestNode node = cluster.node(0);
            node.killEngine();
            writers.awaitAcknowledged(100, Notes.TIMEOUT);

            try (Connection engine = node.connectSuperuser(DATABASE)) {
                Processes.suspend(node.operatorPid());
                var _ = new Notes(cluster, DATABASE).addUnacknowledged(node, engine, "tail");
                node.kill();
            }
            node.start();
            writers.awaitAcknowledged(100, Notes.TIMEOUT);
            writers.stopAndVerify();
        }
    }

    /** A standby pauses its replay at the record that raises a limit. One follower finds it in its own WAL. */
    @Test
    @ExpectedLog("has higher limits")
    @Tag(Tags.FAULTS)
    void followersAdoptTheHigherLimitsOfANewLeader() throws Exception {
        try (TestCluster cluster = builder().start()) {
            Notes notes = Notes.create(cluster, DATABASE);
            int leader = cluster.leader().index();
            TestNode raised = cluster.node((leader + 1) % 3);
            TestNode stopped = cluster.node((leader + 2) % 3);
            raised.stop();
            raised.set(Setting.ENGINE_OPTIONS, "--max_connections=310").start();
            cluster.awaitHealthy();
            stopped.stop();
            assertThat(cluster.switchover()).isSameAs(raised);
            notes.add(raised, "raised");
            Path wal = Layout.of(stopped).data().resolve("pg_wal");
            Folders.delete(wal);
            Folders.copy(Layout.of(raised).data().resolve("pg_wal"), wal);
            Repairs before = Repairs.of(stopped);
            stopped.start();

            notes.assertEverywhere("raised");
            assertThat(Repairs.of(stopped).since(before)).isEqualTo(Repairs.NONE);
        }
    }

    @Test
    void singleNodeRestoresADatabaseThatExceedsTheLogRetention() throws Exception {
        try (TestCluster cluster =
                singleNode().set(Setting.HISTORY_RETENTION_SIZE, "16MB").start()) {
            Notes notes = Notes.create(cluster, DATABASE);
            TestNode node = cluster.node(0);
            notes.execute(
                    node,
                    "CREATE TABLE noise AS SELECT string_agg(sha512(n::text::bytea), '')"
                            + " FROM generate_series(1, 400000) n",
                    Notes.insert("kept"));
            Launcher.run(node, "backup", "create", "--name", "large", "--wait");
            notes.add(node, "undone");
            Launcher.Outcome restore = Launcher.run(node, "cluster", "restore", "--at", "large", "--yes", "--wait");

            assertThat(restore.exitCode()).as(restore.output()).isZero();
            notes.assertEverywhere("kept");
        }
    }

    @Test
    @Tag(Tags.FAULTS)
    void witnessSuppliesTheCommitsOfALostLeader() throws Exception {
        try (TestCluster cluster = builder().build()) {
            TestNode witness = cluster.node(2).set(Setting.NODE_KIND, "witness");
            cluster.startNodes();
            cluster.awaitHealthy();
            Notes notes = Notes.create(cluster, DATABASE);
            TestNode leader = cluster.leader();
            TestNode follower = cluster.node(1 - leader.index());

            follower.kill();
            notes.add(witness, "missed by the follower");
            leader.kill();
            follower.start();
            cluster.awaitReady();
            notes.add(witness, "missed by the leader");
            leader.start();

            notes.assertEverywhere("missed by the follower", "missed by the leader");
            assertThat(Layout.of(witness).data()).doesNotExist();
        }
    }

    @Test
    @Tag(Tags.FAULTS)
    void survivorRecoversFromQuorumLossAndSeedsNewNodes() throws Exception {
        try (TestCluster cluster = builder().start()) {
            Notes notes = Notes.create(cluster, DATABASE);
            TestNode survivor = cluster.follower();
            notes.add(survivor, "before");
            cluster.awaitApplied();
            for (TestNode node : LeaderlessAccess.othersInKillOrder(cluster, survivor)) {
                node.kill();
                Folders.delete(node.directory());
            }
            LeaderlessAccess.assertOnlyTheLocalTokenAdministers(survivor, "postgres");
            survivor.kill();

            Launcher.Outcome recovery =
                    Launcher.run(cluster.directory(), survivor.environment(), "cluster", "recover", "--yes");
            assertThat(recovery.exitCode()).as(recovery.output()).isZero();
            survivor.start();
            cluster.awaitHealthy();
            notes.add(survivor, "alone");
            cluster.startNodes();

            notes.assertEverywhere("before", "alone");
        }
    }
}
