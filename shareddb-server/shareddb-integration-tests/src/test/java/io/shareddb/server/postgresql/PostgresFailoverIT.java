package io.shareddb.server.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import io.shareddb.junit.internal.Processes;
import io.shareddb.server.endtoend.Layout;
import io.shareddb.server.endtoend.RowWriters;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;

/** Tests that commits keep their reported outcome when processes are killed. */
@OnPostgresFaultCluster
class PostgresFailoverIT {
    private final TestCluster cluster;
    private final Notes notes;

    PostgresFailoverIT(TestCluster cluster, TestDatabase database) throws SQLException {
        this.cluster = cluster;
        this.notes = Notes.create(cluster, database.name());
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void killOfAFollowerAndThenOfTheLeaderLosesNoWrite() throws Exception {
        try (RowWriters writers = notes.startWriters()) {
            for (TestNode node : List.of(cluster.follower(), cluster.leader())) {
                node.kill();
                writers.awaitAcknowledged(100, Notes.TIMEOUT);
                node.start();
                cluster.awaitReady();
                writers.awaitAcknowledged(100, Notes.TIMEOUT);
            }
            writers.stopAndVerify();
        }
    }

    @Test
    void bulkLoadIsRolledBackWhenTheLeaderIsKilled() throws Exception {
        TestNode leader = cluster.leader();
        TestNode follower = cluster.follower();
        long invalidRecordsBefore = countInvalidRecords(follower);
        byte[] rows = ("x".repeat(500) + "\n").repeat(200).getBytes(StandardCharsets.US_ASCII);
        try (Connection connection = follower.connect(notes.database());
                Connection engine = follower.connectEngine(notes.database());
                Statement statement = engine.createStatement()) {
            CopyIn copy = connection.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY notes (note) FROM STDIN");
            while (Engines.column(statement, "SELECT 1 WHERE pg_relation_size('notes') > 8e6")
                    .isEmpty()) {
                copy.writeToCopy(rows, 0, rows.length); // Continues until the follower has replayed a part of the load.
            }
            assertThat(countInvalidRecords(follower)).isEqualTo(invalidRecordsBefore);
            leader.kill();
            assertThatThrownBy(copy::endCopy).isInstanceOf(SQLException.class);
            connection.abort(Runnable::run); // The driver cannot close a connection that it lost during a COPY.
        }
        notes.add(cluster.leader(), "after");
        leader.start();

        notes.assertEverywhere("after");
        assertThat(Amcheck.findCorruption(cluster)).isEmpty();
    }

    @Test
    void leaderWhosePostmasterHangsIsReplacedAndRestarted() throws Exception {
        TestNode leader = cluster.leader();
        long postmaster = leader.enginePid();

        Processes.suspend(postmaster);
        Poll.until("the engine is killed", Notes.TIMEOUT, () -> !Processes.isAlive(postmaster));
        cluster.awaitHealthy();

        assertThat(cluster.leader()).isNotSameAs(leader);
        notes.add(leader, "after");
        notes.assertEverywhere("after");
    }

    @Test
    void lockThatBlocksAllLoginsCausesNoRestart() throws Exception {
        TestNode leader = cluster.leader();
        long postmaster = leader.enginePid();
        try (Connection locker = leader.connectSuperuser(notes.database())) {
            Sql.execute(locker, "BEGIN", "LOCK pg_authid, pg_database");
            // The role lookups of these logins occupy the operator's pool for longer than the failover timeout.
            for (int i = 0; i < 3; i++) {
                assertThatThrownBy(() -> leader.connect(notes.database(), "&loginTimeout=4"))
                        .isInstanceOf(SQLException.class);
            }
            Sql.execute(locker, "COMMIT");
        }

        assertThat(cluster.leader()).isSameAs(leader);
        assertThat(leader.enginePid()).isEqualTo(postmaster);
    }

    @Test
    void preparedTransactionsAreResolvedOnTheNextLeader() throws Exception {
        TestNode leader = cluster.leader();
        TestNode follower = cluster.follower();
        notes.execute(follower, "BEGIN", Notes.insert("kept"), "PREPARE TRANSACTION 'kept'");
        notes.execute(follower, "BEGIN", Notes.insert("dropped"), "PREPARE TRANSACTION 'dropped'");

        leader.kill();
        cluster.awaitReady();
        leader.start();
        notes.assertEverywhere();

        notes.execute(leader, "COMMIT PREPARED 'kept'", "ROLLBACK PREPARED 'dropped'");
        notes.assertEverywhere("kept");
    }

    /** A standby logs this message if its relay has split a record within a page. */
    private static long countInvalidRecords(TestNode node) throws IOException {
        return Files.readAllLines(Layout.of(node).engineLog(), StandardCharsets.ISO_8859_1).stream()
                .filter(line -> line.contains("incorrect resource manager data checksum"))
                .count();
    }
}
