package io.shareddb.server.postgresql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.api.peer.ClusterService.PasswordRequest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.layout.PasswordInbox;
import io.shareddb.server.endtoend.Layout;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the default sessions, refusals, COPY, cancel requests and logins through a follower's node. */
@OnPostgresCluster
class PostgresProxyIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String NO_LEADER = " /* shareddb: min_seq=999999999999 */"; // Waits as if there were none.

    private final TestCluster cluster;
    private final TestDatabase database;
    private final TestNode follower;
    private final WireClient client;

    PostgresProxyIT(TestCluster cluster, TestDatabase database) throws IOException {
        this.cluster = cluster;
        this.database = database;
        this.follower = cluster.follower();
        this.client = WireClient.open(follower, database);
        client.succeed("CREATE TABLE t (n int)");
    }

    @AfterEach
    void disconnect() throws IOException {
        client.close();
    }

    private void assertOnLeader(String sql, String row) throws IOException {
        assertThat(client.query(sql)).as(sql).contains(row);
        assertThat(client.servedBy()).as(sql).isEqualTo("leader");
    }

    @Test
    void sessionIsOneProcessOfTheLeaderFromItsLoginOn() throws IOException {
        try (WireClient unused = WireClient.open(follower, database)) {
            assertOnLeader("SELECT pg_backend_pid()", "[" + client.processId() + "]");
            assertOnLeader("SELECT state FROM pg_stat_activity WHERE pid = " + unused.processId(), "[idle]");
        }
    }

    @Test
    void functionWithTheNameOfABuiltInStoresItsRow() throws IOException {
        client.succeed("""
                CREATE FUNCTION log(text) RETURNS void LANGUAGE plpgsql
                AS 'BEGIN INSERT INTO t VALUES (1); EXCEPTION WHEN OTHERS THEN NULL; END'""", "SELECT log('a'::text)");

        assertOnLeader("SELECT count(*) FROM t", "[1]");
    }

    @Test
    void connectionLimitOfARoleCountsTheSessionsOfAllNodes() throws IOException {
        client.succeed("CREATE USER limited CONNECTION LIMIT 1 PASSWORD '" + database.password() + "'");
        try (WireClient first = WireClient.open(cluster.leader().clientPort(), database, Map.of("user", "limited"))) {
            assertThat(logIn(Map.of("user", "limited", "database", database.name()), database.password()))
                    .endsWith("FATAL 53300");
            first.succeed("SELECT 1");
        }
        client.succeed("DROP USER limited");
    }

    @Test
    void asynchronousWriteThatLooksLikeAReadIsConfirmed() throws IOException {
        client.succeed(
                "CREATE FUNCTION log(text) RETURNS int LANGUAGE sql AS 'INSERT INTO t VALUES (1) RETURNING n'",
                "SELECT set_config('synchronous_commit', lower('OFF'), false)");
        try (WireClient reader = WireClient.openReadOnly(follower, database)) {
            for (int n = 1; n <= 10; n++) {
                client.succeed("SELECT log('a'::text)");
                assertThat(reader.query("SELECT count(*) FROM t")).contains("[" + n + "]");
            }
        }
    }

    @Test
    void statementsAfterAFailedBeginDoNotCommit() throws IOException {
        for (TestNode node : List.of(follower, cluster.leader())) {
            try (WireClient session = WireClient.open(node, database)) {
                session.send("BEGIN" + NO_LEADER);
                session.send("INSERT INTO t VALUES (1)");
                session.cancelThrough(node);
                assertThat(session.responses()).containsAnyOf("ERROR 57014", "ERROR 57P03");
                assertThat(session.responses()).containsExactly("ERROR 25P02", "ready E");
                assertThat(session.query("COMMIT")).containsExactly("ROLLBACK", "ready I");
            }
        }
    }

    @Test
    void idleTransactionEndsAtItsTimeout() throws IOException {
        client.succeed("SET idle_in_transaction_session_timeout = 50", "BEGIN");
        assertThat(client.responses()).containsExactly("FATAL 25P03");
    }

    @Test
    void refusedTextThatBeginsATransactionLeavesItAborted() throws IOException {
        String refused = "BEGIN; SELECT pg_promote()";
        for (String sql : List.of(refused, "SET work_mem = 4096; " + refused, refused + "; END WORK AND CHAIN")) {
            assertThat(client.query(sql)).as(sql).containsExactly("ERROR 42501", "ready E");
            assertThat(client.query("INSERT INTO t VALUES (1)")).containsExactly("ERROR 25P02", "ready E");
            client.succeed("ROLLBACK");
        }
        assertThat(client.query(refused + "; COMMIT AND NO CHAIN")).containsExactly("ERROR 42501", "ready I");
    }

    @Test
    void refusalLeavesAnAbortedTransactionWhereverTheBeginIs() throws IOException {
        String refused = "SELECT pg_promote()";
        String padding = " ".repeat(15 << 20);
        assertAborted(client.query("BEGIN; " + refused + "; CREATE PROCEDURE p() BEGIN ATOMIC SELECT 1; END"));
        assertAborted(client.query("SELECT 1;" + padding + "BEGIN"));
        assertAborted(client.parse("", padding + "BEGIN").run("").sync());
        client.parse("begin", "BEGIN").sync();
        client.parse("", refused).message('H').end();
        assertThat((char) client.next().type()).isEqualTo('E');
        assertAborted(client.run("begin").parse("unused", "COMMIT").sync());
    }

    private void assertAborted(List<String> responses) throws IOException {
        assertThat(responses).endsWith("ready E");
        assertThat(client.query("INSERT INTO t VALUES (1)")).containsExactly("ERROR 25P02", "ready E");
        assertThat(client.query("COMMIT")).containsExactly("ROLLBACK", "ready I");
    }

    @Test
    void failedParseDestroysTheUnnamedStatement() throws IOException {
        TestNode leader = cluster.leader();
        for (String sql : List.of("SELECT pg_promote()", "SELECT 1" + " ".repeat(15 << 20))) {
            client.parse("", "INSERT INTO t VALUES (1)").sync();
            assertThat(client.parse("", sql).sync()).hasSize(2).endsWith("ready I");
            assertThat(client.run("").sync()).containsExactly("ERROR 26000", "ready I");
        }
        try (WireClient session = WireClient.open(leader, database)) {
            session.parse("", "INSERT INTO t VALUES (1)").sync();
            session.parse("", "TABLE t" + NO_LEADER).message('S').end();
            session.flush();
            session.cancelThrough(leader);
            assertThat(session.responses()).containsAnyOf("ERROR 57014", "ERROR 57P03");
            assertThat(session.run("").sync()).containsExactly("ERROR 26000", "ready I");
        }
    }

    @Test
    void failedQueryAfterACloseDoesNotWaitForASync() throws IOException {
        for (TestNode node : List.of(follower, cluster.leader())) {
            try (WireClient session = WireClient.open(node, database)) {
                session.succeed("INSERT INTO t VALUES (1)");
                session.message('C').int8('S').string("used").end();
                session.send("BEGIN" + NO_LEADER);
                session.cancelThrough(node);
                assertThat(session.responses()).containsAnyOf("FATAL 57014", "FATAL 57P03");
            }
        }
    }

    @Test
    void pinnedSessionCanChangeTheSettingsOfTheProxy() throws IOException {
        for (String pin : List.of("SELECT pg_advisory_lock(7)", "SELECT setseed(0)")) {
            try (WireClient pinned =
                    WireClient.open(follower.clientPort(), database, Map.of("shareddb.report_origin", "off"))) {
                pinned.succeed(pin, "SET shareddb.report_origin = on", "SELECT pg_advisory_unlock_all()");
                assertThat(pinned.servedBy()).isEqualTo("leader");
            }
        }
    }

    @Test
    void consistencyLevelCanBeShownBeforeItIsSet() throws IOException {
        assertThat(client.query("SHOW shareddb.consistency")).contains("[default]");
        client.succeed("SET shareddb.consistency = strong");
        assertThat(client.query("SHOW shareddb.consistency")).contains("[strong]");
    }

    @Test
    void terminatedBackendEndsItsSession() throws Exception {
        for (TestNode node : List.of(follower, cluster.leader())) {
            try (WireClient idle = WireClient.open(node, database);
                    WireClient busy = WireClient.open(node, database);
                    Connection connection = node.connect("postgres");
                    Statement statement = connection.createStatement()) {
                busy.send("SELECT pg_sleep(100)");
                Poll.until("the statement runs", TIMEOUT, () -> isSleeping(cluster.leader()));
                for (WireClient victim : List.of(idle, busy)) {
                    statement.execute("SELECT pg_terminate_backend(" + victim.processId() + ", 10000)");
                    assertThat(victim.responses()).endsWith("FATAL 57P01");
                }
            }
        }
    }

    @Test
    void refusalAbortsTheTransaction() throws IOException {
        client.succeed("BEGIN");
        assertThat(client.query("SELECT pg_promote()")).containsExactly("ERROR 42501", "ready E");
        assertThat(client.query("COMMIT")).containsExactly("ROLLBACK", "ready I");
        client.parse("", "INSERT INTO t VALUES (1)").run("");
        assertThat(client.parse("", "DROP ROLE shareddb_cluster").run("").sync())
                .endsWith("ERROR 42501", "ready I");
        assertOnLeader("SELECT count(*) FROM t", "[0]");
    }

    @Test
    void extendedCopyIgnoresItsFirstSyncUnlessItFailsToStart() throws IOException {
        assertThat(client.parse("", "COPY missing FROM STDIN").run("").sync()).endsWith("ERROR 42P01", "ready I");
        for (String row : List.of("1\n", "x\n")) {
            assertThat(client.parse("", "COPY t FROM STDIN").run("").sync()).endsWith("G");
            client.message('d').bytes(row.repeat(100_000).getBytes(UTF_8)).end();
            client.message('c').end();
            assertThat(client.sync()).containsExactly(row.equals("1\n") ? "COPY 100000" : "ERROR 22P02", "ready I");
        }
        assertOnLeader("SELECT count(*) FROM t", "[100000]");
    }

    @Test
    void extendedCopyKeepsDataThatArrivesBeforeItStarts() throws IOException {
        client.parse("", "COPY t FROM STDIN").run("");
        client.message('d').bytes("1\n".getBytes(UTF_8)).end();
        client.message('H').end();
        assertThat(client.responses()).endsWith("G");
        client.message('d').bytes("2\n".getBytes(UTF_8)).end();
        client.message('c').end();
        assertThat(client.sync()).containsExactly("COPY 2", "ready I");

        // The larger pipeline is routed before its Sync has arrived.
        for (int rows : List.of(1, 600_000)) {
            client.parse("", "COPY t FROM STDIN").run("");
            client.message('d').bytes("3\n".repeat(rows).getBytes(UTF_8)).end();
            client.message('c').end();
            assertThat(client.sync()).endsWith("G");
            assertThat(client.responses()).containsExactly("COPY " + rows, "ready I");
        }
    }

    /** The filter slows the engine down, so that its error often arrives while a message is partly sent. */
    @Test
    void sessionContinuesAfterACopyFailsUnderBackPressure() throws IOException {
        byte[] rows = "1\n".repeat(22_000).getBytes(UTF_8);
        byte[] badRow = "x\n".getBytes(UTF_8);
        String copy = "COPY t FROM STDIN WHERE md5(n::text) = ''";
        try (WireClient onLeader = WireClient.open(cluster.leader(), database)) {
            for (int round = 0; round < 30; round++) {
                WireClient loader = round % 3 == 0 ? client : onLeader;
                assertThat(loader.query(copy)).containsExactly("G");
                for (int i = 0; i < 50; i++) {
                    byte[] data = i == 3 + round % 10 ? badRow : rows;
                    loader.message('d').bytes(data).end();
                }
                loader.message('c').end();
                assertThat(loader.responses()).containsExactly("ERROR 22P02", "ready I");
                assertThat(loader.query("DELETE FROM t")).containsExactly("DELETE 0", "ready I");
            }
        }
    }

    @Test
    void valuesLargerThanTheBudgetsAreStreamed() throws IOException {
        byte[] value = "x".repeat(30 << 20).getBytes(UTF_8);
        client.parse("", "SELECT $1::text")
                .message('B')
                .string("")
                .string("")
                .int16(0)
                .int16(1)
                .int32(value.length)
                .bytes(value)
                .int16(0)
                .end();
        assertThat(client.execute("", 0).sync().get(2).length()).isEqualTo(value.length + 2);
        assertThat(client.query("SELECT length('" + "x".repeat(5 << 20) + "')")).contains("[5242880]");
        assertThat(client.query("SELECT '" + "x".repeat(15 << 20) + "'")).containsExactly("ERROR 54000", "ready E");
        client.succeed("ROLLBACK");
        assertThat(client.query("SELECT repeat('x', 100000)::int")).endsWith("ERROR 22P02", "ready I");
    }

    @Test
    void everyNodeCancelsLocalAndForwardedStatements() throws Exception {
        try (WireClient local = WireClient.openReadOnly(follower, database)) {
            for (TestNode node : cluster.nodes()) {
                for (WireClient session : List.of(local, client)) {
                    session.send("SELECT pg_sleep(100)");
                    Poll.until("it runs", TIMEOUT, () -> isSleeping(follower) || isSleeping(cluster.leader()));
                    session.cancelThrough(node);
                    assertThat(session.responses()).endsWith("ERROR 57014", "ready I");
                }
            }
        }
    }

    private static boolean isSleeping(TestNode node) throws SQLException {
        try (Connection connection = node.connectSuperuser("postgres");
                Statement statement = connection.createStatement()) {
            return !Engines.column(statement, "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'")
                    .isEmpty();
        }
    }

    @Test
    void cancelAtAnyMomentLeavesTheReportedOutcome() throws IOException {
        int committed = 0;
        for (int i = 0; i < 60; i++) {
            client.send("INSERT INTO t SELECT max(n) FROM generate_series(0, " + i * 500 + ") n");
            client.cancelThrough(follower);
            List<String> responses = client.responses();
            assertThat(responses.get(0)).isIn("INSERT 0 1", "ERROR 57014");
            committed += responses.contains("INSERT 0 1") ? 1 : 0;
            assertThat(client.query("SELECT count(*) FROM t")).contains("[" + committed + "]");
        }
    }

    @Test
    void changesOfARoleApplyAtOnceOnOtherNodes() throws Exception {
        TestNode leader = cluster.leader();
        Map<String, String> alice = Map.of("user", "alice", "database", "postgres");
        assertThat(logIn(alice, "one")).containsExactly("FATAL 28P01");
        leader.execute("CREATE USER alice PASSWORD 'one'");
        assertThat(logIn(alice, "one")).contains("in_hot_standby=off", "ready I");
        leader.execute("ALTER USER alice NOLOGIN PASSWORD 'two'");
        assertThat(logIn(alice, "one")).containsExactly("FATAL 28P01");
        assertThat(logIn(alice, "two")).endsWith("FATAL 28000");
        leader.execute("ALTER USER alice LOGIN VALID UNTIL '2000-01-01'");
        assertThat(logIn(alice, "two")).containsExactly("FATAL 28P01");
        leader.execute("SET password_encryption = md5", "ALTER USER alice PASSWORD 'old' VALID UNTIL 'infinity'");
        DriverManager.getConnection(
                        "jdbc:postgresql://" + follower.host() + ":" + follower.clientPort() + "/postgres",
                        "alice",
                        "old")
                .close();
        leader.execute("DROP USER alice");
    }

    @Test
    void passwordResetFindsARoleWithAnAtSign() throws IOException {
        client.succeed("CREATE USER \"ada@example.org\"");
        PasswordInbox inbox = new PasswordInbox(Layout.of(follower));
        inbox.submit(new PasswordRequest("ada@example.org", "new"));
        Poll.until("the node responds", TIMEOUT, () -> inbox.pollResponse().isPresent());
        assertThat(logIn(Map.of("user", "ada@example.org", "database", "postgres"), "new"))
                .endsWith("ready I");
        client.succeed("DROP USER \"ada@example.org\"");
    }

    @Test
    void startupParametersCannotBypassTheRules() throws IOException {
        assertThat(logIn(Map.of("user", "shareddb_operator"), "x")).endsWith("FATAL 28P01");
        assertThat(logIn(Map.of("user", "shareddb_cluster", "shareddb_api_key", ""), "x"))
                .endsWith("FATAL 28P01");
        assertThat(logInWith("database", "shareddb")).endsWith("FATAL 42501");
        assertThat(logInWith("database", "missing")).endsWith("FATAL 3D000");
        assertThat(logInWith("replication", "true")).endsWith("FATAL 42501");
        assertThat(logInWith("options", "--Synchronous-Commit=OFF")).endsWith("ready I");
        assertThat(logInWith("options", "-c user=shareddb_operator")).endsWith("FATAL 42601");
        assertThat(logInWith("shareddb_role", "shareddb_operator")).contains("is_superuser=off");
    }

    private List<String> logInWith(String name, String value) throws IOException {
        return logIn(Map.of("user", database.user(), name, value), database.password());
    }

    private List<String> logIn(Map<String, String> parameters, String password) throws IOException {
        try (WireClient other = new WireClient(follower.clientPort())) {
            return other.logIn(parameters, password);
        }
    }
}
