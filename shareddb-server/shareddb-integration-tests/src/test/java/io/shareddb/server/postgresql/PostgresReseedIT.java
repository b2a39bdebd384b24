package io.shareddb.server.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.log.io.Folders;
import io.shareddb.server.endtoend.DamagedFiles;
import io.shareddb.server.endtoend.Launcher;
import io.shareddb.server.endtoend.Layout;
import io.shareddb.server.endtoend.RowWriters;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the cases in which a node copies another node's files. The embedded PostgreSQL has no {@code pg_rewind}. */
@OnPostgresFaultCluster
class PostgresReseedIT {
    /** Writes 2 MB of WAL that cannot be compressed, and that leaves no data for later reseeds to copy. */
    private static final String WRITE_WAL = "SELECT txid_current(), pg_logical_emit_message(true, 'padding',"
            + " string_agg(sha512(random()::text::bytea), '')) FROM generate_series(1, 32768)";

    private final TestCluster cluster;
    private final Notes notes;

    PostgresReseedIT(TestCluster cluster, TestDatabase database) throws SQLException {
        this.cluster = cluster;
        this.notes = Notes.create(cluster, database.name());
    }

    @Test
    void killedLeaderNeverServesItsUnacknowledgedCommit() throws Exception {
        assertThat(new Divergences(notes).killLeaderWithTail().reseeds()).isPositive();
    }

    @Test
    void deposedLeaderNeverServesItsUnacknowledgedCommit() throws Exception {
        assertThat(new Divergences(notes).resumeLeaderWithTail().reseeds()).isPositive();
    }

    @Test
    void runningFollowerThatIsPromotedByHandIsReseeded() throws Exception {
        TestNode follower = cluster.follower();
        Repairs before = Repairs.of(follower);
        try (Connection connection = follower.connectSuperuser("");
                Statement statement = connection.createStatement()) {
            statement.execute("SELECT pg_promote(wait => false)");
        }

        Poll.until(
                "the follower is reseeded",
                Notes.TIMEOUT,
                () -> Repairs.of(follower).since(before).reseeds() > 0);
        notes.add(cluster.leader(), "after");
        notes.assertEverywhere("after");
    }

    @Test
    void followerWithADeletedDataDirectoryIsReseeded() throws Exception {
        try (RowWriters writers = notes.startWriters()) {
            TestNode follower = cluster.follower();
            follower.kill();
            Folders.delete(Layout.of(follower).data());
            follower.start();
            cluster.awaitReady();
            writers.stopAndVerify();
        }
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void followerBehindTheLogRetentionIsReseeded() throws Exception {
        TestNode follower = cluster.follower();
        Repairs before = Repairs.of(follower);
        follower.stop();
        TestNode leader = cluster.leader();
        notes.add(leader, "missed");
        cluster.awaitApplied();
        List<Path> segments = new ArrayList<>();
        for (TestNode source : List.of(leader, cluster.follower())) { // A follower can fetch entries from any node.
            segments.addAll(DamagedFiles.segments(Layout.of(source)));
        }
        Poll.until("all nodes have deleted the segments that the follower needs", Notes.TIMEOUT, () -> {
            notes.execute(leader, WRITE_WAL);
            return segments.stream().noneMatch(Files::exists);
        });

        follower.start();

        notes.assertEverywhere("missed");
        assertThat(Repairs.of(follower).since(before).reseeds()).isPositive();
    }

    @Test
    @ExpectedLog("was removed from the cluster")
    @Tag(Tags.NIGHTLY)
    void nodeJoinsAndIsRemovedWhileClientsWrite() throws Exception {
        try (RowWriters writers = notes.startWriters()) {
            notes.add(cluster.leader(), "before");
            TestNode added = cluster.addNode().start();
            cluster.awaitReady();
            notes.add(added, "joined");
            cluster.awaitApplied();
            try (Connection engine = added.connectEngine(notes.database())) {
                assertThat(Notes.read(engine)).containsExactly("before", "joined");
            }

            Launcher.Outcome removal = Launcher.run(cluster.leader(), "node", "remove", "--yes", added.name());
            assertThat(removal.exitCode()).as(removal.output()).isZero();
            Poll.until("the removed node stops serving", Notes.TIMEOUT, () -> !added.isReady());
            added.stop();
            writers.awaitAcknowledged(100, Notes.TIMEOUT);
            writers.stopAndVerify();
        }
    }
}
