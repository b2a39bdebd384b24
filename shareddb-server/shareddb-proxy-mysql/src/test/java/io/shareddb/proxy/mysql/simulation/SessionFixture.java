package io.shareddb.proxy.mysql.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * The base of the tests that script one order of events. Each method here returns when no event can run without the
 * passage of time. After each test, the fixture checks that the sessions have left nothing behind.
 */
@SuppressWarnings("NullAway.Init") // Initialized by a JUnit lifecycle method.
abstract class SessionFixture {
    static final String INSERT = "INSERT INTO t VALUES (1)";
    static final String SECOND_INSERT = "INSERT INTO t VALUES (2)";
    static final String READ = EngineSession.READ;
    static final Duration LEADER_WAIT = SimulatedCluster.CONFIG.timeouts().leaderWait();
    static final Duration MOMENT = Duration.ofMillis(200);

    SimulatedCluster cluster;
    SimulatedNode leader; // The first leader.
    SimulatedNode follower;
    SimulatedNode successor;
    private UnexpectedLogs logs;

    @BeforeEach
    void startCluster(@TempDir Path directory) {
        cluster = new SimulatedCluster(directory);
        leader = cluster.nodes().get(0);
        follower = cluster.nodes().get(1);
        successor = cluster.nodes().get(2);
        logs = new UnexpectedLogs(cluster.scheduler());
    }

    @AfterEach
    void checkLeftovers() {
        try {
            assertThat(cluster.finish()).isEmpty();
        } finally {
            logs.close();
        }
    }

    ScriptedClient connect(SimulatedNode node) {
        ScriptedClient client = cluster.connect(node);
        assertThat(settled(client.login())).isCompletedWithValue(Answer.OK);
        return client;
    }

    /** Sends a statement whose answer may take time or further events. */
    CompletableFuture<Answer> start(ScriptedClient client, String sql) {
        return settled(client.send(sql));
    }

    /** Runs a statement that must be answered without the passage of time. */
    Answer run(ScriptedClient client, String sql) {
        CompletableFuture<Answer> answer = start(client, sql);
        assertThat(cluster.scheduler().violations()).isEmpty();
        assertThat(answer).as(sql).isDone();
        return answer.join();
    }

    /** Runs statements that must succeed. */
    void runAll(ScriptedClient client, String... statements) {
        for (String sql : statements) {
            assertThat(run(client, sql)).as(sql).matches(Answer::isOk);
        }
    }

    <T> CompletableFuture<T> settled(CompletableFuture<T> result) {
        settle();
        return result;
    }

    void settle() {
        advance(Duration.ZERO);
    }

    void advance(Duration duration) {
        cluster.scheduler().advance(duration);
    }

    /** Elects {@code node}, and gives the sessions a moment to react. */
    void elect(SimulatedNode node) {
        cluster.elect(node);
        advance(MOMENT);
    }

    /** Crashes the leader, elects {@link #successor}, and gives the sessions a moment to react. */
    void failOver() {
        cluster.crashLeader(successor);
        advance(MOMENT);
    }

    /** Keeps the further commits of the first leader's engine out of the log. */
    void stallQuorum() {
        leader.scriptedEngine().capture().pause();
    }

    void resumeQuorum() {
        leader.scriptedEngine().capture().resume();
        settle();
    }

    /** Returns the rows that the log has. */
    List<Integer> committed() {
        return cluster.log().values();
    }
}
