package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.mysql.cj.jdbc.JdbcConnection;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.Credentials;
import io.shareddb.protocol.handshake.Greeting;
import io.shareddb.proxy.mysql.accounts.EngineAccounts;
import io.shareddb.testing.Tags;
import io.shareddb.testing.Threads;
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
@Tag(Tags.BOTH_PRODUCTS)
@Tag(Tags.CI)
class KillIT {
    private static final Credentials ALICE = new Credentials("alice", "alice's");

    /** An account with the privilege to kill the sessions of other accounts. */
    private static final Credentials ADMIN = new Credentials("boss", "boss's");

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
        accounts = engine.newAccounts();
        leader = startProxy();
        leader.cluster.becomeLeader(1);
        second = startProxy();
        third = startProxy();
        for (TestProxy follower : List.of(second, third)) {
            follower.cluster.becomeFollower(1, FakeCluster.B, leader);
        }
        leader.cluster.setPeers(second, third);
        second.cluster.setPeers(leader, third);
        third.cluster.setPeers(leader, second);
    }

    private static TestProxy startProxy() throws Exception {
        TestProxy proxy = new TestProxy(TestProxy.config(), accounts);
        proxy.cluster.engine(engine.localEngine());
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

    private static Connection connect(TestProxy proxy, Credentials account) throws SQLException {
        return TestProxy.connect(proxy.port(), account, "");
    }

    private static long connectionId(Connection connection) throws SQLException {
        return connection.unwrap(JdbcConnection.class).getSession().getThreadId();
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static int errorCode(Connection connection, String sql) {
        return catchThrowableOfType(SQLException.class, () -> execute(connection, sql))
                .getErrorCode();
    }

    /** Starts a statement that sleeps for a minute, and waits until the engine is executing it. */
    private static CompletableFuture<String> startSleep(Connection connection, boolean onLeader) {
        CompletableFuture<String> outcome = CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return ProxyEngine.queryValue(
                                connection, "SELECT SLEEP(60) + 0 FROM t" + (onLeader ? " FOR UPDATE" : ""));
                    } catch (SQLException e) {
                        return e.getMessage();
                    }
                },
                Threads.PER_TASK);
        TestProxy.eventually(() -> engine.queryValue(
                        "SELECT COUNT(*) FROM information_schema.processlist WHERE info LIKE 'SELECT SLEEP(60)%'")
                .equals("1"));
        return outcome;
    }

    @Test
    void sessionOnAnyNodeCanBeKilledFromAnyNode() throws Exception {
        for (TestProxy victimNode : List.of(leader, second)) {
            for (TestProxy node : List.of(leader, second, third)) {
                for (boolean onLeader : new boolean[] {false, true}) {
                    try (Connection victim = connect(victimNode, ALICE);
                            Connection killer = connect(node, ALICE)) {
                        CompletableFuture<String> interrupted = startSleep(victim, onLeader);
                        execute(killer, "KILL QUERY " + connectionId(victim));
                        assertThat(interrupted.get(10, TimeUnit.SECONDS)).matches("1|.*interrupted.*");
                        assertThat(ProxyEngine.queryValue(victim, "SELECT 2")).isEqualTo("2");
                        CompletableFuture<String> killed = startSleep(victim, onLeader);
                        execute(killer, "KILL " + connectionId(victim));
                        assertThat(killed.get(10, TimeUnit.SECONDS)).isNotEqualTo("0");
                        assertThatThrownBy(() -> ProxyEngine.queryValue(victim, "SELECT 3"))
                                .isInstanceOf(SQLException.class);
                        assertThat(ProxyEngine.queryValue(killer, "SELECT 4")).isEqualTo("4");
                    }
                }
            }
        }
    }

    @Test
    void driversSeeAKilledConnectionAsClosed() throws Exception {
        try (Connection holder = connect(leader, ALICE)) {
            execute(holder, "LOCK TABLES t WRITE");
            for (TestProxy victimNode : List.of(leader, second)) {
                try (Connection victim = connect(victimNode, ALICE);
                        Connection killer = connect(third, ALICE)) {
                    long id = connectionId(victim);
                    String sql = "DELETE FROM t WHERE id = " + id;
                    CompletableFuture<SQLException> killed = CompletableFuture.supplyAsync(
                            () -> catchThrowableOfType(SQLException.class, () -> execute(victim, sql)),
                            Threads.PER_TASK);
                    TestProxy.eventually(() -> engine.queryValue(
                                    "SELECT COUNT(*) FROM information_schema.processlist WHERE info = '" + sql + "'")
                            .equals("1"));
                    execute(killer, "KILL " + id);
                    assertThat(killed.get(1, TimeUnit.MINUTES).getSQLState()).isEqualTo("08S01");
                }
            }
            execute(holder, "UNLOCK TABLES");
        }
    }

    @Test
    void idleSessionsCanBeKilled() throws Exception {
        for (TestProxy node : List.of(leader, second, third)) {
            try (Connection victim = connect(second, ALICE);
                    Connection killer = connect(node, ALICE)) {
                assertThat(ProxyEngine.queryValue(victim, "SELECT 1")).isEqualTo("1");
                execute(killer, "KILL QUERY " + connectionId(victim));
                assertThat(ProxyEngine.queryValue(victim, "SELECT 2")).isEqualTo("2");
                execute(killer, "KILL " + connectionId(victim));
                assertThatThrownBy(() -> ProxyEngine.queryValue(victim, "SELECT 3"))
                        .isInstanceOf(SQLException.class);
            }
        }
    }

    @Test
    void killingAnotherAccountsSessionRequiresThePrivilege() throws Exception {
        for (TestProxy node : List.of(leader, second, third)) {
            try (Connection alice = connect(second, ALICE);
                    Connection admin = connect(second, ADMIN);
                    Connection aliceOnNode = connect(node, ALICE);
                    Connection adminOnNode = connect(node, ADMIN)) {
                assertThat(errorCode(aliceOnNode, "KILL QUERY " + connectionId(admin)))
                        .isEqualTo(1095);
                assertThat(errorCode(aliceOnNode, "KILL " + connectionId(admin)))
                        .isEqualTo(1095);
                assertThat(ProxyEngine.queryValue(admin, "SELECT 1")).isEqualTo("1");
                CompletableFuture<String> interrupted = startSleep(alice, true);
                execute(adminOnNode, "KILL QUERY " + connectionId(alice));
                assertThat(interrupted.get(10, TimeUnit.SECONDS)).matches("1|.*interrupted.*");
                execute(adminOnNode, "KILL " + connectionId(alice));
                assertThatThrownBy(() -> ProxyEngine.queryValue(alice, "SELECT 3"))
                        .isInstanceOf(SQLException.class);
            }
        }
    }

    @Test
    void killAcceptsTheIdsOfTheProcessList() throws Exception {
        for (TestProxy node : List.of(leader, second)) {
            try (Connection alice = connect(third, ALICE);
                    Connection adminOnNode = connect(node, ADMIN);
                    Connection aliceOnNode = connect(node, ALICE);
                    Connection root = node.connect()) {
                String aliceId = ProxyEngine.queryValue(alice, "SELECT CONNECTION_ID()");
                assertThat(ProxyEngine.queryValue(
                                root, "SELECT user FROM information_schema.processlist WHERE id = " + aliceId))
                        .isEqualTo("alice");
                String adminId = ProxyEngine.queryValue(adminOnNode, "SELECT CONNECTION_ID()");
                assertThat(errorCode(aliceOnNode, "KILL " + adminId)).isEqualTo(1095);
                CompletableFuture<String> interrupted = startSleep(alice, true);
                execute(adminOnNode, "KILL QUERY " + aliceId);
                assertThat(interrupted.get(10, TimeUnit.SECONDS)).matches("1|.*interrupted.*");
                execute(adminOnNode, "KILL " + aliceId);
                assertThatThrownBy(() -> ProxyEngine.queryValue(alice, "SELECT 3"))
                        .isInstanceOf(SQLException.class);
            }
        }
    }

    @Test
    void killWorksInAMultiStatement() throws Exception {
        for (TestProxy node : List.of(leader, second)) {
            try (Connection victim = connect(third, ALICE);
                    Connection killer = TestProxy.connect(node.port(), ALICE, "&allowMultiQueries=true");
                    Statement statement = killer.createStatement()) {
                assertThat(errorCode(killer, "KILL 999999999; SELECT 1")).isEqualTo(1094);
                assertThat(statement.execute("KILL " + connectionId(victim) + "; SELECT 5"))
                        .isFalse();
                assertThat(statement.getMoreResults()).isTrue();
                assertThatThrownBy(() -> ProxyEngine.queryValue(victim, "SELECT 3"))
                        .isInstanceOf(SQLException.class);
            }
        }
    }

    @Test
    void everyNodeListsAllSessionsWithTheSameIds() throws Exception {
        try (Connection alice = connect(third, ALICE);
                Connection admin = connect(second, ADMIN)) {
            CompletableFuture<String> sleepResult = startSleep(alice, false);
            for (TestProxy node : List.of(leader, second, third)) {
                try (Connection root = node.connect();
                        Statement statement = root.createStatement();
                        ResultSet list = statement.executeQuery("show processlist ;")) {
                    Map<Long, String> listed = new HashMap<>();
                    while (list.next()) {
                        listed.put(list.getLong("Id"), list.getString("User") + " " + list.getString("Info"));
                    }
                    assertThat(listed)
                            .containsEntry(connectionId(alice), "alice SELECT SLEEP(60) + 0 FROM t")
                            .containsEntry(connectionId(admin), "boss null")
                            .containsEntry(connectionId(root), "root show processlist");
                }
            }
            assertThat(ProxyEngine.queryValue(admin, "SELECT GROUP_CONCAT(user) FROM information_schema.processlist"))
                    .isEqualTo("boss");
            assertThat(ProxyEngine.queryValue(admin, "SELECT CONNECTION_ID()"))
                    .isEqualTo(Long.toString(connectionId(admin)));
            assertThat(connectionId(alice)).isLessThan(1L << 31);
            execute(admin, "KILL QUERY " + connectionId(alice));
            assertThat(sleepResult.get(10, TimeUnit.SECONDS)).matches("1|.*interrupted.*");
        }
    }

    @Test
    @Tag(Tags.MYSQL)
    void nestedRoleProtectsASystemUser() throws Exception {
        engine.execute(
                "SET sql_log_bin = 0",
                "CREATE ROLE protected, staff",
                "GRANT SYSTEM_USER ON *.* TO protected",
                "GRANT protected TO staff",
                "CREATE USER carol IDENTIFIED BY 'secret' DEFAULT ROLE staff",
                "GRANT ALL ON test.* TO carol");
        try (Connection carol = connect(leader, new Credentials("carol", "secret"));
                Connection admin = connect(second, ADMIN)) {
            assertThat(errorCode(admin, "KILL " + connectionId(carol))).isEqualTo(1095);
        }
    }

    @Test
    void killingASystemUserRequiresSystemUserOnMySql() throws Exception {
        try (Connection root = leader.connect();
                Connection admin = connect(second, ADMIN)) {
            if (engine.isMariaDb()) {
                execute(admin, "KILL QUERY " + connectionId(root));
            } else {
                assertThat(errorCode(admin, "KILL QUERY " + connectionId(root))).isEqualTo(1095);
            }
        }
    }

    @Test
    void killOfAnUnknownIdFails() throws Exception {
        try (Connection connection = connect(second, ALICE)) {
            assertThat(errorCode(connection, "KILL " + 0xfedc_ba98L)).isEqualTo(1094);
            assertThat(errorCode(connection, "KILL 99999999")).isEqualTo(1094);
        }
    }

    @Test
    void theIdMayBeComputedOrAParameter() throws Exception {
        try (Connection victim = connect(second, ALICE);
                Connection killer = connect(third, ALICE);
                var prepared = killer.unwrap(JdbcConnection.class).serverPrepareStatement("KILL QUERY ?")) {
            CompletableFuture<String> firstSleep = startSleep(victim, false);
            prepared.setLong(1, connectionId(victim));
            prepared.execute();
            assertThat(firstSleep).succeedsWithin(Duration.ofSeconds(30));

            CompletableFuture<String> secondSleep = startSleep(victim, false);
            execute(killer, "SET @id = " + connectionId(victim));
            execute(killer, "KILL QUERY @id");
            assertThat(secondSleep).succeedsWithin(Duration.ofSeconds(30));
        }
    }

    @Test
    void aPreparedProcessListIsReadAtEachExecution() throws Exception {
        for (String sql : List.of("SHOW FULL PROCESSLIST", "SELECT * FROM information_schema.PROCESSLIST")) {
            try (Connection observer = connect(third, ALICE);
                    var prepared = observer.unwrap(JdbcConnection.class).serverPrepareStatement(sql);
                    Connection later = connect(second, ALICE);
                    var rows = prepared.executeQuery()) {
                List<Long> ids = new ArrayList<>();
                while (rows.next()) {
                    ids.add(rows.getLong("id"));
                }
                assertThat(ids).contains(connectionId(observer), connectionId(later));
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
            CompletableFuture<Integer> error =
                    CompletableFuture.supplyAsync(() -> errorCode(victim, alter), Threads.PER_TASK);
            TestProxy.eventually(() -> engine.queryValue(
                            "SELECT COUNT(*) FROM information_schema.processlist WHERE info LIKE 'UPDATE slow%'")
                    .equals("1"));
            execute(killer, "KILL QUERY " + connectionId(victim));

            assertThat(error).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(1317);
            assertThat(engine.queryValue("SELECT GROUP_CONCAT(column_name) FROM information_schema.columns WHERE"
                            + " table_name = 'slow'"))
                    .isEqualTo("id");
            // DROP TABLE NOWAIT would also fail on the short locks of InnoDB's purge and statistics threads.
            execute(killer, "LOCK TABLES slow WRITE NOWAIT");
            execute(killer, "DROP TABLE slow");
        }
    }

    @Test
    void killOfTheOwnQueryEndsAMultiStatementQuery() throws Exception {
        try (Connection connection = TestProxy.connect(leader.port(), ALICE, "&allowMultiQueries=true")) {
            String sql = "SET @step = 1; KILL QUERY " + connectionId(connection) + "; SET @step = 2";

            assertThat(errorCode(connection, sql)).isEqualTo(1317);
            assertThat(ProxyEngine.queryValue(connection, "SELECT @step")).isEqualTo("1");
        }
    }

    @Test
    void accountCannotKillAClientThatHasNotLoggedIn() throws Exception {
        try (Connection alice = connect(leader, ALICE);
                RawClient anonymous = new RawClient(leader.port())) {
            Greeting greeting = Greeting.read(Unpooled.wrappedBuffer(anonymous.expectPacket()));

            assertThat(errorCode(alice, "KILL " + greeting.threadId())).isEqualTo(1095);
        }
    }
}
