package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import com.mysql.cj.jdbc.exceptions.CommunicationsException;
import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.testing.Tags;
import io.shareddb.testing.Threads;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests engine crashes during a statement. The statement may have caused the crash, so it must not be retried on
 * another engine.
 */
@SuppressWarnings("NullAway.Init") // Initialized by JUnit lifecycle methods.
@Tag(Tags.CI)
class LostEngineIT {
    @TempDir
    static Path directory;

    private static ProxyEngine leaderEngine;
    private static ProxyEngine followerEngine;
    private TestProxy leader;
    private TestProxy follower;

    @BeforeAll
    static void startEngines() throws Exception {
        leaderEngine = ProxyEngine.started(directory.resolve("leader"));
        followerEngine = ProxyEngine.started(directory.resolve("follower"));
        for (ProxyEngine engine : new ProxyEngine[] {leaderEngine, followerEngine}) {
            engine.execute("SET sql_log_bin = 0", "CREATE TABLE test.t (id INT PRIMARY KEY AUTO_INCREMENT, a INT)");
        }
    }

    @AfterAll
    static void stopEngines() {
        leaderEngine.close();
        followerEngine.close();
    }

    @BeforeEach
    void startProxies() throws Exception {
        leader = TestProxy.startLeader(leaderEngine);
        follower = TestProxy.startFollower(leader, followerEngine);
    }

    @AfterEach
    void stopProxies() {
        follower.close();
        leader.close();
    }

    /** A long-running statement in its own session. */
    private record RunningStatement(
            String description, Connection connection, CompletableFuture<SQLException> failure) {}

    private interface ConnectionAction {
        void run(Connection connection) throws SQLException;
    }

    private static ConnectionAction executing(String... statements) {
        return connection -> {
            try (Statement statement = connection.createStatement()) {
                for (String sql : statements) {
                    statement.execute(sql);
                }
            }
        };
    }

    private static void executePreparedSleep(Connection connection) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement("SELECT SLEEP(?)")) {
            statement.setInt(1, 60);
            statement.execute();
        }
    }

    private static RunningStatement startStatement(TestProxy proxy, String description, ConnectionAction action)
            throws SQLException {
        Connection connection = proxy.connect("&useServerPrepStmts=true");
        Supplier<SQLException> statement = () -> {
            try {
                action.run(connection);
                return new SQLException("the statement finished without an error");
            } catch (SQLException e) {
                return e;
            }
        };
        // On some machines, the common pool has fewer threads than a test has statements.
        return new RunningStatement(
                description, connection, CompletableFuture.supplyAsync(statement, task -> new Thread(task).start()));
    }

    private static void awaitExecuting(ProxyEngine engine, int count) {
        await(engine, "command IN ('Query', 'Execute')", count);
    }

    /** Waits for the last statement of each session. The earlier ones, and the proxy's own, may be repeated. */
    private static void awaitSleeping(ProxyEngine engine, int count) {
        await(engine, "state = 'User sleep'", count);
    }

    private static void await(ProxyEngine engine, String condition, int count) {
        TestProxy.eventually(() -> engine.queryValue("SELECT COUNT(*) FROM information_schema.processlist"
                        + " WHERE user = '" + ProxyEngine.CLIENT.user() + "' AND " + condition)
                .equals(Integer.toString(count)));
    }

    private static SQLException awaitFailure(RunningStatement statementInFlight) throws Exception {
        SQLException failure = statementInFlight.failure().get(10, TimeUnit.SECONDS);
        statementInFlight.connection().close();
        return failure;
    }

    private static void assertConnectionLost(RunningStatement statementInFlight) throws Exception {
        SQLException error = awaitFailure(statementInFlight);
        assertThat((Throwable) error)
                .as(statementInFlight.description())
                // The client gets no error packet, as with a standalone server.
                .isInstanceOf(CommunicationsException.class);
        assertThat(error.getSQLState()).isEqualTo("08S01");
    }

    @Test
    void statementsOfACrashedFollowerEngineAreNotRetriedOnTheLeader() throws Exception {
        List<RunningStatement> running = new ArrayList<>();
        running.add(startStatement(follower, "a read", executing("SELECT SLEEP(60)")));
        running.add(startStatement(follower, "a prepared read", LostEngineIT::executePreparedSleep));
        awaitSleeping(followerEngine, running.size());
        followerEngine.kill();
        for (RunningStatement statementInFlight : running) {
            assertConnectionLost(statementInFlight);
        }
        assertThat(leader.proxy.metrics().count(ProxyCounter.LEADER_STATEMENTS)).isZero();
        followerEngine.start();
    }

    @Test
    void statementsOfACrashedLeaderEngineAreNotRetriedOnTheNextLeader() throws Exception {
        List<RunningStatement> lost = new ArrayList<>();
        for (TestProxy proxy : new TestProxy[] {leader, follower}) {
            lost.add(startStatement(proxy, "a read", executing("SELECT SLEEP(60) FROM DUAL FOR UPDATE")));
            lost.add(startStatement(proxy, "after a setting", executing("SET @a = 1", "SELECT SLEEP(60), @a")));
        }
        RunningStatement transaction = startStatement(
                follower, "a transaction", executing("BEGIN", "INSERT INTO t (a) VALUES (1)", "SELECT SLEEP(60)"));
        RunningStatement write = startStatement(follower, "a write", executing("INSERT INTO t (a) VALUES (SLEEP(60))"));
        awaitSleeping(leaderEngine, lost.size() + 2);
        leaderEngine.kill();
        leader.cluster.loseLeader(false);
        follower.cluster.becomeLeader(2);
        for (RunningStatement statementInFlight : lost) {
            assertConnectionLost(statementInFlight);
        }
        assertThat(awaitFailure(transaction).getSQLState()).isEqualTo("40001");
        assertThat(awaitFailure(write).getSQLState()).isEqualTo("08007");
        awaitExecuting(followerEngine, 0);
        assertThat(follower.proxy.metrics().count(ProxyCounter.RETRIED_STATEMENTS))
                .isZero();
        leaderEngine.start();
    }

    @Test
    void repeatedPrepareIsNotRetriedAfterAnEngineCrash() throws Exception {
        try (Connection connection = leader.connect("&useServerPrepStmts=true");
                PreparedStatement statement = connection.prepareStatement("SELECT COUNT(*) FROM t");
                Connection operator = leaderEngine.connectAsOperator();
                Statement locks = operator.createStatement()) {
            statement.execute();
            leader.cluster.becomeLeader(2); // The statement must be prepared again in the new epoch.
            locks.execute("LOCK TABLES test.t WRITE");
            RunningStatement reprepared = new RunningStatement(
                    "prepared again",
                    connection,
                    CompletableFuture.supplyAsync(
                            () -> {
                                try {
                                    statement.execute();
                                    return new SQLException("the statement was executed");
                                } catch (SQLException e) {
                                    return e;
                                }
                            },
                            Threads.PER_TASK));
            TestProxy.eventually(() -> leaderEngine
                    .queryValue("SELECT COUNT(*) FROM information_schema.processlist WHERE user = '"
                            + ProxyEngine.CLIENT.user() + "' AND state LIKE 'Waiting for table%'")
                    .equals("1"));
            leaderEngine.kill();
            leader.cluster.engine(followerEngine.localEngine());
            leader.cluster.becomeLeader(3);
            assertConnectionLost(reprepared);
            assertThat(followerEngine.clientCount()).isZero();
        } catch (SQLException e) {
            assertThat(e.getSQLState()).startsWith("08"); // Closing the lost connection may fail.
        }
        leaderEngine.start();
    }

    @Test
    void readCompletesOnAFormerLeaderWhoseEngineIsRunning() throws Exception {
        try (Connection connection = leader.connect()) {
            CompletableFuture<String> slow = CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return ProxyEngine.queryValue(connection, "SELECT @@pseudo_thread_id + SLEEP(1)");
                        } catch (SQLException e) {
                            return e.getMessage();
                        }
                    },
                    Threads.PER_TASK);
            awaitSleeping(leaderEngine, 1);
            String id = leaderEngine.queryValue(
                    "SELECT id FROM information_schema.processlist WHERE user = '" + ProxyEngine.CLIENT.user() + "'");
            leader.cluster.becomeLeader(2);
            assertThat(slow.get(10, TimeUnit.SECONDS)).isEqualTo(id);
            assertThat(ProxyEngine.queryValue(connection, "SELECT @@pseudo_thread_id"))
                    .isNotEqualTo(id);
        }
    }
}
