package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.mysql.cj.jdbc.JdbcConnection;
import io.shareddb.engine.Credentials;
import io.shareddb.proxy.mysql.accounts.EngineAccounts;
import io.shareddb.testing.Tags;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code KILL} across three nodes, for sessions of the same account and of other accounts. All nodes use one
 * engine.
 */
@SuppressWarnings("NullAway.Init") // Initialized by start().
class KillIT {
    private static final Credentials ALICE = new Credentials("alice", "alice's");

    /** An account with the privilege to kill the sessions of other accounts. */
    private static final Credentials BOSS = new Credentials("boss", "boss's");

    @TempDir
    static Path directory;

    private static ProxyEngine engine;

    private static EngineAccounts accounts;
    private static TestProxy leader;
    private static TestProxy second;
    private static TestProxy third;

    @BeforeAll
    static void start() throws Exception {
        engine = ProxyEngine.started(directory);
        engine.execute(
                "SET sql_log_bin = 0",
                "CREATE TABLE test.t (id INT PRIMARY KEY)",
                "INSERT INTO test.t VALUES (1)",
                "CREATE USER alice@'%' IDENTIFIED BY 'alice''s'",
                "CREATE USER boss@'%' IDENTIFIED BY 'boss''s'",
                "GRANT ALL ON test.* TO alice@'%', boss@'%'",
                engine.isMariaDb()
                        ? "GRANT CONNECTION ADMIN ON *.* TO boss@'%'"
                        : "GRANT CONNECTION_ADMIN ON *.* TO boss@'%'");
        accounts = new EngineAccounts(user -> true, () -> Optional.of(engine.accounts()), user -> List.of());
        leader = proxy();
        leader.cluster.leading(1);
        second = proxy();
        third = proxy();
        for (TestProxy follower : List.of(second, third)) {
            follower.cluster.following(1, FakeCluster.B, leader.port());
        }
        leader.cluster.others(second.port(), third.port());
        second.cluster.others(leader.port(), third.port());
        third.cluster.others(leader.port(), second.port());
    }

    private static TestProxy proxy() throws Exception {
        TestProxy proxy = new TestProxy(TestProxy.config(), accounts);
        proxy.cluster.engine(engine.local());
        return proxy;
    }

    @AfterAll
    static void stop() {
        for (TestProxy proxy : List.of(third, second, leader)) {
            proxy.close();
        }
        accounts.close();
        engine.close();
    }

    private static Connection connect(TestProxy proxy, Credentials as) throws SQLException {
        return TestProxy.connect(proxy.port(), as, "");
    }

    private static long id(Connection connection) throws SQLException {
        return connection.unwrap(JdbcConnection.class).getSession().getThreadId();
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static int refusal(Connection connection, String sql) {
        return catchThrowableOfType(SQLException.class, () -> execute(connection, sql))
                .getErrorCode();
    }

    /** Starts a statement that sleeps for a minute, and waits until the engine is executing it. */
    private static CompletableFuture<String> sleeping(Connection connection, boolean atLeader) {
        CompletableFuture<String> outcome = CompletableFuture.supplyAsync(() -> {
            try {
                return ProxyEngine.value(connection, "SELECT SLEEP(60) + 0 FROM t" + (atLeader ? " FOR UPDATE" : ""));
            } catch (SQLException e) {
                return e.getMessage();
            }
        });
        TestProxy.eventually(() -> engine.value(
                        "SELECT COUNT(*) FROM information_schema.processlist WHERE info LIKE 'SELECT SLEEP(60)%'")
                .equals("1"));
        return outcome;
    }

    @Test
    void ofASessionOnAnyNodeFromAnyNode() throws Exception {
        for (TestProxy there : List.of(leader, second)) {
            for (TestProxy here : List.of(leader, second, third)) {
                for (boolean atLeader : new boolean[] {false, true}) {
                    try (Connection victim = connect(there, ALICE);
                            Connection killer = connect(here, ALICE)) {
                        CompletableFuture<String> interrupted = sleeping(victim, atLeader);
                        execute(killer, "KILL QUERY " + id(victim));
                        assertThat(interrupted.get(10, TimeUnit.SECONDS)).matches("1|.*interrupted.*");
                        assertThat(ProxyEngine.value(victim, "SELECT 2")).isEqualTo("2");
                        CompletableFuture<String> ended = sleeping(victim, atLeader);
                        execute(killer, "KILL " + id(victim));
                        assertThat(ended.get(10, TimeUnit.SECONDS)).isNotEqualTo("0");
                        assertThatThrownBy(() -> ProxyEngine.value(victim, "SELECT 3"))
                                .isInstanceOf(SQLException.class);
                        assertThat(ProxyEngine.value(killer, "SELECT 4")).isEqualTo("4");
                    }
                }
            }
        }
    }

    @Test
    void driversLearnThatTheConnectionOfAKilledStatementIsGone() throws Exception {
        try (Connection holder = connect(leader, ALICE)) {
            execute(holder, "LOCK TABLES t WRITE");
            for (TestProxy there : List.of(leader, second)) {
                try (Connection victim = connect(there, ALICE);
                        Connection killer = connect(third, ALICE)) {
                    long id = id(victim);
                    String sql = "DELETE FROM t WHERE id = " + id;
                    CompletableFuture<SQLException> ended = CompletableFuture.supplyAsync(
                            () -> catchThrowableOfType(SQLException.class, () -> execute(victim, sql)));
                    TestProxy.eventually(() -> engine.value(
                                    "SELECT COUNT(*) FROM information_schema.processlist WHERE info = '" + sql + "'")
                            .equals("1"));
                    execute(killer, "KILL " + id);
                    assertThat(ended.get(1, TimeUnit.MINUTES).getSQLState()).isEqualTo("08S01");
                }
            }
            execute(holder, "UNLOCK TABLES");
        }
    }

    @Test
    void ofIdleSessions() throws Exception {
        for (TestProxy here : List.of(leader, second, third)) {
            try (Connection victim = connect(second, ALICE);
                    Connection killer = connect(here, ALICE)) {
                assertThat(ProxyEngine.value(victim, "SELECT 1")).isEqualTo("1");
                execute(killer, "KILL QUERY " + id(victim));
                assertThat(ProxyEngine.value(victim, "SELECT 2")).isEqualTo("2");
                execute(killer, "KILL " + id(victim));
                assertThatThrownBy(() -> ProxyEngine.value(victim, "SELECT 3")).isInstanceOf(SQLException.class);
            }
        }
    }

    @Test
    void ofAnotherAccountWithTheEnginesPrivilegeAlone() throws Exception {
        for (TestProxy here : List.of(leader, second, third)) {
            try (Connection alice = connect(second, ALICE);
                    Connection boss = connect(second, BOSS);
                    Connection aliceHere = connect(here, ALICE);
                    Connection bossHere = connect(here, BOSS)) {
                assertThat(refusal(aliceHere, "KILL QUERY " + id(boss))).isEqualTo(1095);
                assertThat(refusal(aliceHere, "KILL " + id(boss))).isEqualTo(1095);
                assertThat(ProxyEngine.value(boss, "SELECT 1")).isEqualTo("1");
                CompletableFuture<String> interrupted = sleeping(alice, true);
                execute(bossHere, "KILL QUERY " + id(alice));
                assertThat(interrupted.get(10, TimeUnit.SECONDS)).matches("1|.*interrupted.*");
                execute(bossHere, "KILL " + id(alice));
                assertThatThrownBy(() -> ProxyEngine.value(alice, "SELECT 3")).isInstanceOf(SQLException.class);
            }
        }
    }

    @Test
    void byTheIdsThatTheProcessListShows() throws Exception {
        for (TestProxy here : List.of(leader, second)) {
            try (Connection alice = connect(third, ALICE);
                    Connection bossHere = connect(here, BOSS);
                    Connection aliceHere = connect(here, ALICE);
                    Connection root = here.connect()) {
                String shown = ProxyEngine.value(alice, "SELECT CONNECTION_ID()");
                assertThat(ProxyEngine.value(
                                root, "SELECT user FROM information_schema.processlist WHERE id = " + shown))
                        .isEqualTo("alice");
                String bossShown = ProxyEngine.value(bossHere, "SELECT CONNECTION_ID()");
                assertThat(refusal(aliceHere, "KILL " + bossShown)).isEqualTo(1095);
                CompletableFuture<String> interrupted = sleeping(alice, true);
                execute(bossHere, "KILL QUERY " + shown);
                assertThat(interrupted.get(10, TimeUnit.SECONDS)).matches("1|.*interrupted.*");
                execute(bossHere, "KILL " + shown);
                assertThatThrownBy(() -> ProxyEngine.value(alice, "SELECT 3")).isInstanceOf(SQLException.class);
            }
        }
    }

    @Test
    void amongOtherStatements() throws Exception {
        for (TestProxy here : List.of(leader, second)) {
            try (Connection victim = connect(third, ALICE);
                    Connection killer = TestProxy.connect(here.port(), ALICE, "&allowMultiQueries=true");
                    Statement statement = killer.createStatement()) {
                assertThat(refusal(killer, "KILL 999999999; SELECT 1")).isEqualTo(1094);
                assertThat(statement.execute("KILL " + id(victim) + "; SELECT 5"))
                        .isFalse();
                assertThat(statement.getMoreResults()).isTrue();
                assertThatThrownBy(() -> ProxyEngine.value(victim, "SELECT 3")).isInstanceOf(SQLException.class);
            }
        }
    }

    @Test
    void everyNodeListsTheSessionsOfAllByTheSameIds() throws Exception {
        try (Connection alice = connect(third, ALICE);
                Connection boss = connect(second, BOSS)) {
            CompletableFuture<String> asleep = sleeping(alice, false);
            for (TestProxy here : List.of(leader, second, third)) {
                try (Connection root = here.connect();
                        Statement statement = root.createStatement();
                        ResultSet list = statement.executeQuery("show processlist ;")) {
                    Map<Long, String> shown = new HashMap<>();
                    while (list.next()) {
                        shown.put(list.getLong("Id"), list.getString("User") + " " + list.getString("Info"));
                    }
                    assertThat(shown)
                            .containsEntry(id(alice), "alice SELECT SLEEP(60) + 0 FROM t")
                            .containsEntry(id(boss), "boss null")
                            .containsEntry(id(root), "root show processlist");
                }
            }
            assertThat(ProxyEngine.value(boss, "SELECT GROUP_CONCAT(user) FROM information_schema.processlist"))
                    .isEqualTo("boss");
            assertThat(ProxyEngine.value(boss, "SELECT CONNECTION_ID()")).isEqualTo(Long.toString(id(boss)));
            assertThat(id(alice)).isLessThan(1L << 31);
            execute(boss, "KILL QUERY " + id(alice));
            assertThat(asleep.get(10, TimeUnit.SECONDS)).matches("1|.*interrupted.*");
        }
    }

    @Test
    void ofSystemUsersOnlyBySuchWhereTheEngineHasThem() throws Exception {
        try (Connection root = leader.connect();
                Connection boss = connect(second, BOSS)) {
            if (engine.isMariaDb()) {
                execute(boss, "KILL QUERY " + id(root));
            } else {
                assertThat(refusal(boss, "KILL QUERY " + id(root))).isEqualTo(1095);
            }
        }
    }

    @Test
    void ofNobody() throws Exception {
        try (Connection connection = connect(second, ALICE)) {
            assertThat(refusal(connection, "KILL " + 0xfedc_ba98L)).isEqualTo(1094);
            assertThat(refusal(connection, "KILL 99999999")).isEqualTo(1094);
        }
    }

    @Test
    void theIdMayBeComputedOrAParameter() throws Exception {
        try (Connection victim = connect(second, ALICE);
                Connection killer = connect(third, ALICE);
                var prepared = killer.unwrap(JdbcConnection.class).serverPrepareStatement("KILL QUERY ?")) {
            CompletableFuture<String> first = sleeping(victim, false);
            prepared.setLong(1, id(victim));
            prepared.execute();
            assertThat(first).succeedsWithin(Duration.ofSeconds(30));

            CompletableFuture<String> again = sleeping(victim, false);
            execute(killer, "SET @id = " + id(victim));
            execute(killer, "KILL QUERY @id");
            assertThat(again).succeedsWithin(Duration.ofSeconds(30));
        }
    }

    @Test
    void aPreparedProcessListIsReadAtEachExecution() throws Exception {
        for (String sql : List.of("SHOW FULL PROCESSLIST", "SELECT * FROM information_schema.PROCESSLIST")) {
            try (Connection asker = connect(third, ALICE);
                    var prepared = asker.unwrap(JdbcConnection.class).serverPrepareStatement(sql);
                    Connection later = connect(second, ALICE);
                    var rows = prepared.executeQuery()) {
                List<Long> ids = new ArrayList<>();
                while (rows.next()) {
                    ids.add(rows.getLong("id"));
                }
                assertThat(ids).contains(id(asker), id(later));
            }
        }
    }

    @Test
    @Tag(Tags.MARIADB) // MySQL rejects such a default.
    void anAlterTableThatIsKilledLeavesNeitherAColumnNorALock() throws Exception {

        engine.execute("CREATE TABLE test.slow (id INT PRIMARY KEY) SELECT seq AS id FROM test.seq_1_to_9999");
        try (Connection victim = connect(second, ALICE);
                Connection killer = connect(third, ALICE)) {
            String alter = "ALTER TABLE slow ADD u CHAR(32) DEFAULT (MD5(REPEAT(UUID(), 100000)))";
            CompletableFuture<Integer> error = CompletableFuture.supplyAsync(() -> refusal(victim, alter));
            TestProxy.eventually(() -> engine.value(
                            "SELECT COUNT(*) FROM information_schema.processlist WHERE info LIKE 'UPDATE slow%'")
                    .equals("1"));
            execute(killer, "KILL QUERY " + id(victim));

            assertThat(error).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(1317);
            assertThat(
                            engine.value(
                                    "SELECT GROUP_CONCAT(column_name) FROM information_schema.columns WHERE table_name = 'slow'"))
                    .isEqualTo("id");
            execute(killer, "DROP TABLE slow NOWAIT");
        }
    }
}
