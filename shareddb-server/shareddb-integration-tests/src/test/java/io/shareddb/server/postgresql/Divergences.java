package io.shareddb.server.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.EngineVersion;
import io.shareddb.engine.postgresql.process.Postmaster;
import io.shareddb.engine.postgresql.process.Programs;
import io.shareddb.engine.postgresql.process.ServerHome;
import io.shareddb.engine.postgresql.process.ServerSettings;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import io.shareddb.junit.internal.Processes;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;

/**
 * Scenarios that leave a row in one engine that the history lacks. Each asserts that no node ever serves the row, and
 * returns the repairs of the diverged node.
 */
final class Divergences {
    private final Notes notes;
    private final TestCluster cluster;

    Divergences(Notes notes) {
        this.notes = notes;
        this.cluster = notes.cluster();
    }

    /** Kills a leader whose engine holds an unacknowledged commit, and starts it again after the failover. */
    Repairs killLeaderWithTail() throws Exception {
        return failOverWithTail(leader -> {
            leader.kill();
            leader.start();
        });
    }

    /** Lets a suspended leader, whose engine holds an unacknowledged commit, continue after the failover. */
    Repairs resumeLeaderWithTail() throws Exception {
        return failOverWithTail(leader -> Processes.resume(leader.operatorPid()));
    }

    private interface Revival {
        void revive(TestNode formerLeader) throws IOException;
    }

    private Repairs failOverWithTail(Revival revival) throws Exception {
        TestNode leader = cluster.leader();
        List<TestNode> followers =
                cluster.nodes().stream().filter(node -> node != leader).toList();
        Repairs before = Repairs.of(leader);
        notes.add(leader, "before");
        try (NoteReaders readers = new NoteReaders(notes);
                Connection engine = leader.connectSuperuser(notes.database())) {
            Processes.suspend(leader.operatorPid());
            Future<Integer> tail = notes.addUnacknowledged(leader, engine, "tail");
            TestNode successor = Poll.value(
                    () -> "a follower leads",
                    Notes.TIMEOUT,
                    () -> followers.stream().filter(TestNode::isLeader).findFirst());
            notes.add(successor, "after");

            revival.revive(leader);

            notes.assertEverywhere("before", "after");
            readers.assertSawOnly("before", "after");
            assertThatThrownBy(tail::get).hasCauseInstanceOf(SQLException.class);
        }
        return Repairs.of(leader).since(before);
    }

    /**
     * Promotes a stopped follower's engine by hand, and then lets the cluster choose the same timeline number. Neither
     * PostgreSQL nor {@code pg_rewind} can tell such timelines apart.
     */
    Repairs startFollowerOnTwinTimeline() throws Exception {
        notes.add(cluster.leader(), "before");
        cluster.awaitHealthy();
        TestNode twin = cluster.follower();
        Repairs before = Repairs.of(twin);
        String twinTimeline = stopAndPromoteByHand(twin);

        TestNode successor = cluster.switchover();
        notes.add(successor, "after");
        // The history must be longer than the twin's WAL, so that the twin appears to be merely behind.
        notes.execute(successor, "CREATE TABLE padding AS SELECT generate_series(1, 20000)");
        try (Connection connection = successor.connectSuperuser("");
                Statement statement = connection.createStatement()) {
            assertThat(timeline(statement)).isEqualTo(twinTimeline);
        }

        try (NoteReaders readers = new NoteReaders(notes)) {
            twin.start();
            notes.assertEverywhere("before", "after");
            readers.assertSawOnly("before", "after");
        }
        return Repairs.of(twin).since(before);
    }

    /** Stops a follower, promotes its data directory without the operator, adds a row, and returns the timeline. */
    private String stopAndPromoteByHand(TestNode node) throws IOException, SQLException {
        Path program = Path.of(ProcessHandle.of(node.enginePid())
                .flatMap(engine -> engine.info().command())
                .orElseThrow());
        EngineVersion version =
                EngineVersion.parse(node.status().at("/engine/version").asText());
        ServerHome home = new ServerHome(new Programs(program.resolveSibling(""), version), node.directory());
        node.stop();
        home.createSockets();
        Postmaster server =
                new Postmaster(home, home.data(), new ServerSettings(Map.of("port", "5432", "listen_addresses", "")));
        try {
            server.await(server::isReady);
            try (Connection connection = server.connect(notes.database());
                    Statement statement = connection.createStatement()) {
                statement.execute("SELECT pg_promote()");
                statement.execute(Notes.insert("twin"));
                return timeline(statement);
            }
        } finally {
            server.stop(Notes.TIMEOUT);
        }
    }

    private static String timeline(Statement statement) throws SQLException {
        return Engines.column(statement, "SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)")
                .get(0);
    }
}
