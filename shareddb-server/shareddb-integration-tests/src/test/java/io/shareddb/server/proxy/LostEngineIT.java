package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import com.mysql.cj.jdbc.exceptions.CommunicationsException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests engine crashes during a statement. The statement may have caused the crash, so it must not be retried on
 * another engine.
 */
@SuppressWarnings("NullAway.Init") // Initialized by JUnit lifecycle methods.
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
        leader = TestProxy.leading(leaderEngine);
        follower = TestProxy.following(leader, followerEngine);
    }

    @AfterEach
    void stopProxies() {
        follower.close();
        leader.close();
    }

    /** A long-running statement in its own session. */
    private record UnderWay(String what, Connection connection, CompletableFuture<SQLException> failure) {}

    private interface Use {
        void of(Connection connection) throws SQLException;
    }

    private static Use executing(String... sql) {
        return connection -> {
            try (Statement statement = connection.createStatement()) {
                for (String one : sql) {
                    statement.execute(one);
                }
            }
        };
    }

    private static void prepared(Connection connection) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement("SELECT SLEEP(?)")) {
            statement.setInt(1, 60);
            statement.execute();
        }
    }

    private static UnderWay begin(TestProxy proxy, String what, Use use) throws SQLException {
        Connection connection = proxy.connect("&useServerPrepStmts=true");
        return new UnderWay(what, connection, CompletableFuture.supplyAsync(() -> {
            try {
                use.of(connection);
                return new SQLException("it ended by itself");
            } catch (SQLException e) {
                return e;
            }
        }));
    }

    private static void awaitExecuting(ProxyEngine engine, int count) {
        TestProxy.eventually(() -> engine.value("SELECT COUNT(*) FROM information_schema.processlist"
                        + " WHERE user = '" + ProxyEngine.CLIENT.user() + "' AND command IN ('Query', 'Execute')")
                .equals(Integer.toString(count)));
    }

    private static SQLException failure(UnderWay one) throws Exception {
        SQLException failure = one.failure().get(10, TimeUnit.SECONDS);
        one.connection().close();
        return failure;
    }

    private static void assertLost(UnderWay one) throws Exception {
        SQLException told = failure(one);
        assertThat((Throwable) told)
                .as(one.what())
                // The client gets no error packet, as with a standalone server.
                .isInstanceOf(CommunicationsException.class);
        assertThat(told.getSQLState()).isEqualTo("08S01");
    }

    @Test
    void whatAFollowersEngineExecutedWhenItEndedIsNotGivenToTheLeader() throws Exception {
        List<UnderWay> all = new ArrayList<>();
        all.add(begin(follower, "a read", executing("SELECT SLEEP(60)")));
        all.add(begin(follower, "a prepared read", LostEngineIT::prepared));
        awaitExecuting(followerEngine, all.size());
        followerEngine.kill();
        for (UnderWay one : all) {
            assertLost(one);
        }
        assertThat(leader.proxy.metrics().counters().leaderStatements()).isZero();
        followerEngine.start();
    }

    @Test
    void whatTheLeadersEngineExecutedWhenItEndedIsNotGivenToTheNextLeader() throws Exception {
        List<UnderWay> lost = new ArrayList<>();
        for (TestProxy proxy : new TestProxy[] {leader, follower}) {
            lost.add(begin(proxy, "a read", executing("SELECT SLEEP(60) FROM DUAL FOR UPDATE")));
            lost.add(begin(proxy, "after a setting", executing("SET @a = 1", "SELECT SLEEP(60), @a")));
        }
        UnderWay transaction = begin(
                follower, "a transaction", executing("BEGIN", "INSERT INTO t (a) VALUES (1)", "SELECT SLEEP(60)"));
        UnderWay write = begin(follower, "a write", executing("INSERT INTO t (a) VALUES (SLEEP(60))"));
        awaitExecuting(leaderEngine, lost.size() + 2);
        leaderEngine.kill();
        leader.cluster.leaderless(false);
        follower.cluster.leading(2);
        for (UnderWay one : lost) {
            assertLost(one);
        }
        assertThat(failure(transaction).getSQLState()).isEqualTo("40001");
        assertThat(failure(write).getSQLState()).isEqualTo("08007");
        awaitExecuting(followerEngine, 0);
        assertThat(follower.proxy.metrics().counters().retried()).isZero();
        leaderEngine.start();
    }

    @Test
    void whatASessionPreparedBeforeIsNotPreparedOnAThirdEngineWhenTheSecondEndsOverIt() throws Exception {
        try (Connection connection = leader.connect("&useServerPrepStmts=true");
                PreparedStatement statement = connection.prepareStatement("SELECT COUNT(*) FROM t");
                Connection operator = leaderEngine.operator();
                Statement locks = operator.createStatement()) {
            statement.execute();
            leader.cluster.leading(2); // The statement must be prepared again in the new epoch.
            locks.execute("LOCK TABLES test.t WRITE");
            UnderWay again = new UnderWay("prepared again", connection, CompletableFuture.supplyAsync(() -> {
                try {
                    statement.execute();
                    return new SQLException("it was executed");
                } catch (SQLException e) {
                    return e;
                }
            }));
            TestProxy.eventually(() -> leaderEngine
                    .value("SELECT COUNT(*) FROM information_schema.processlist WHERE user = '"
                            + ProxyEngine.CLIENT.user() + "' AND state LIKE 'Waiting for table%'")
                    .equals("1"));
            leaderEngine.kill();
            leader.cluster.engine(followerEngine.local());
            leader.cluster.leading(3);
            assertLost(again);
            assertThat(followerEngine.clients()).isZero();
        } catch (SQLException e) {
            assertThat(e.getSQLState()).startsWith("08"); // Closing the lost connection may fail.
        }
        leaderEngine.start();
    }

    @Test
    void aReadGoesOnAtAFormerLeaderWhoseEngineLives() throws Exception {
        try (Connection connection = leader.connect()) {
            CompletableFuture<String> slow = CompletableFuture.supplyAsync(() -> {
                try {
                    return ProxyEngine.value(connection, "SELECT @@pseudo_thread_id + SLEEP(1)");
                } catch (SQLException e) {
                    return e.getMessage();
                }
            });
            awaitExecuting(leaderEngine, 1);
            String id = leaderEngine.value(
                    "SELECT id FROM information_schema.processlist WHERE user = '" + ProxyEngine.CLIENT.user() + "'");
            leader.cluster.leading(2);
            assertThat(slow.get(10, TimeUnit.SECONDS)).isEqualTo(id);
            assertThat(ProxyEngine.value(connection, "SELECT @@pseudo_thread_id"))
                    .isNotEqualTo(id);
        }
    }
}
