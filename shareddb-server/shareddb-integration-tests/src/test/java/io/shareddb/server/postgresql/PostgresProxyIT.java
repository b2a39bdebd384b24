package io.shareddb.server.postgresql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.peer.AccountClient.PasswordRequest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.layout.PasswordInbox;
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

/** Tests routing, session state, COPY, cancel requests and logins through a follower's node. */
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

    /** Repeats a read until it runs locally, because the leader serves it while the follower is slow. */
    private void assertLocal(String sql, String row) {
        Poll.until("the follower serves " + sql, TIMEOUT, () -> {
            assertThat(client.query(sql)).contains(row);
            return client.servedBy().equals("follower");
        });
    }

    private void assertOnLeader(String sql, String row) throws IOException {
        assertThat(client.query(sql)).as(sql).contains(row);
        assertThat(client.servedBy()).as(sql).isEqualTo("leader");
    }

    @Test
    void localReadsSeeTheWritesThatTheirLevelPromises() throws IOException {
        try (WireClient sameNode = WireClient.open(follower, database);
                WireClient otherNode = WireClient.open(cluster.leader(), database)) {
            for (int n = 1; n <= 40; n++) {
                (n <= 20 ? sameNode : otherNode).succeed("INSERT INTO t VALUES (" + n + ")");
                assertLocal("SELECT max(n) FROM t", "[" + n + "]");
                if (n == 20) {
                    client.succeed("SET shareddb.consistency = strong");
                }
            }
        }
    }

    @Test
    void stateInRoutinesViewsAndTriggersPinsTheSessionUntilItIsReleased() throws IOException {
        client.succeed(
                "CREATE VIEW locking AS SELECT pg_try_advisory_lock(7)",
                "CREATE SEQUENCE counter; SELECT nextval('counter')",
                "CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql"
                        + " AS 'BEGIN EXECUTE $$SET app.$$ || $$n = 5$$; RETURN NULL; END'",
                "CREATE TRIGGER noted AFTER INSERT ON t EXECUTE FUNCTION note()",
                "DISCARD ALL");
        assertOnLeader("SELECT last_value FROM counter", "[1]");
        assertLocal("SELECT count(*) FROM t", "[0]");
        assertOnLeader("TABLE locking", "[t]");
        assertOnLeader("SELECT 1", "[1]");
        assertOnLeader("SELECT pg_advisory_unlock(7)", "[t]");
        assertLocal("SELECT 1", "[1]");
        client.succeed("INSERT INTO t VALUES (1)");
        assertOnLeader("SELECT current_setting('app.n')", "[5]");
        client.succeed("DISCARD ALL");
        assertLocal("SELECT count(*) FROM t", "[1]");
        client.succeed("SET default_transaction_isolation = serializable");
        assertOnLeader("SELECT count(*) FROM t", "[1]");
    }

    @Test
    void preparedStatementKeepsItsResultTypeOnAnotherEngine() throws IOException {
        client.parse("all", "SELECT * FROM t").sync();
        client.succeed("ALTER TABLE t ADD m int", "BEGIN");
        assertThat(client.run("all").sync()).containsExactly("ERROR 0A000", "ready E");
    }

    @Test
    void preparedStatementKeepsItsParameterTypesOnAnotherEngine() throws IOException {
        client.parse("find", "SELECT 1 FROM t WHERE n = $1").sync();
        client.succeed("ALTER TABLE t ALTER n TYPE real", "BEGIN", "INSERT INTO t VALUES (7)");
        client.message('B')
                .string("")
                .string("find")
                .int16(1)
                .int16(1)
                .int16(1)
                .int32(4)
                .int32(7)
                .int16(0)
                .end();
        assertThat(client.execute("", 0).sync()).contains("[1]");
    }

    @Test
    void stateFromConstraintsAndPipelinesIsNoticed() throws IOException {
        client.succeed(
                "CREATE FUNCTION tag() RETURNS text RETURN set_config('app.n', '1', false)",
                "ALTER TABLE t ADD CHECK (tag() <> '')",
                "DISCARD ALL",
                "INSERT INTO t VALUES (1)");
        assertOnLeader("SELECT current_setting('app.n')", "[1]");
        client.parse("", "DISCARD ALL")
                .run("")
                .parse("", "SELECT tag()")
                .run("")
                .sync();
        assertOnLeader("SELECT current_setting('app.n')", "[1]");
    }

    @Test
    void asynchronousWriteThatLooksLikeAReadIsConfirmed() throws IOException {
        client.succeed(
                "CREATE FUNCTION log(text) RETURNS int LANGUAGE sql AS 'INSERT INTO t VALUES (1) RETURNING n'",
                "SELECT set_config('synchronous_commit', lower('OFF'), false)");
        for (int n = 1; n <= 10; n++) {
            assertOnLeader("SELECT log('a'::text)", "[1]");
            assertLocal("SELECT count(*) FROM t", "[" + n + "]");
        }
    }

    @Test
    void routineIsNoticedInADoBlock() throws IOException {
        client.succeed(
                "CREATE FUNCTION set_tenant() RETURNS text LANGUAGE sql"
                        + " AS $$SELECT set_config('app.' || 'n', '5', false)$$",
                "DISCARD ALL");
        assertLocal("SELECT count(*) FROM t", "[0]");
        client.succeed("DO $$BEGIN PERFORM set_tenant(); END$$");
        assertOnLeader("SELECT current_setting('app.n')", "[5]");
    }

    @Test
    void triggerIsNoticedThroughAnAtomicBody() throws IOException {
        client.succeed(
                "CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql"
                        + " AS $$BEGIN PERFORM set_config('app.' || 'n', '5', false); RETURN NULL; END$$",
                "CREATE TRIGGER noted AFTER INSERT ON t EXECUTE FUNCTION note()",
                "CREATE FUNCTION add_row() RETURNS void BEGIN ATOMIC INSERT INTO t VALUES (1); END",
                "DISCARD ALL");
        assertLocal("SELECT count(*) FROM t", "[0]");
        client.succeed("SELECT add_row()");
        assertOnLeader("SELECT current_setting('app.n')", "[5]");
    }

    @Test
    void resetSettingOfAnExtensionReachesTheEngineThatHasLoadedIt() throws IOException {
        client.succeed("CREATE EXTENSION pg_trgm", "SET app.n = ''");
        assertLocal("SET pg_trgm.similarity_threshold = 0.5; SELECT 1", "[1]");
        assertOnLeader("SELECT show_limit()", "[0.5]");
        assertLocal("RESET pg_trgm.similarity_threshold; SELECT 1", "[1]");
        assertOnLeader("SELECT show_limit()", "[0.3]");
        assertOnLeader("SELECT current_setting('app.n') = '' FROM show_limit()", "[t]");
    }

    @Test
    void snapshotUsesNoOperatorFromTheSearchPath() throws IOException {
        client.succeed(
                "CREATE FUNCTION trap(oid, regclass) RETURNS boolean RETURN 1 / 0 = 1",
                "CREATE OPERATOR = (FUNCTION = trap, LEFTARG = oid, RIGHTARG = regclass)",
                "SET work_mem = 5000");
        assertLocal("SELECT count(*) FROM t", "[0]");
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
    void refusedTextThatBeginsATransactionLeavesItAborted() throws IOException {
        String refused = "BEGIN; SET LOCAL synchronous_commit = off";
        for (String sql : List.of(refused, "SET work_mem = 4096; " + refused, refused + "; END WORK AND CHAIN")) {
            assertThat(client.query(sql)).as(sql).containsExactly("ERROR 42501", "ready E");
            assertThat(client.query("INSERT INTO t VALUES (1)")).containsExactly("ERROR 25P02", "ready E");
            client.succeed("ROLLBACK");
        }
        assertThat(client.query(refused + "; COMMIT AND NO CHAIN")).containsExactly("ERROR 42501", "ready I");
    }

    @Test
    void refusalLeavesAnAbortedTransactionWhereverTheBeginIs() throws IOException {
        String refused = "SET synchronous_commit = off";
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
    void consistencyLevelAppliesToTheRestOfItsBatch() throws IOException {
        try (WireClient otherNode = WireClient.open(cluster.leader(), database)) {
            for (int n = 1; n <= 40; n++) {
                client.succeed("SET shareddb.consistency = eventual");
                otherNode.succeed("INSERT INTO t VALUES (" + n + ")");
                assertThat(client.query("SET shareddb.consistency = strong; SELECT max(n) FROM t"))
                        .contains("[" + n + "]");
            }
        }
    }

    @Test
    void resetOfTheConsistencyLevelAppliesToTheRestOfItsBatch() throws IOException {
        for (int n = 1; n <= 40; n++) {
            client.succeed("SET shareddb.consistency = eventual", "INSERT INTO t VALUES (" + n + ")");
            assertThat(client.query("RESET shareddb.consistency; SELECT max(n) FROM t"))
                    .contains("[" + n + "]");
        }
    }

    @Test
    void pinnedSessionCanChangeTheSettingsOfTheProxy() throws IOException {
        for (String pin : List.of("SELECT pg_advisory_lock(7)", "SELECT setseed(0)")) {
            assertLocal("SELECT 1", "[1]");
            client.succeed("SET shareddb.report_origin = off", pin, "SET shareddb.report_origin = on");
            assertOnLeader("SELECT 1", "[1]");
            client.succeed("DISCARD ALL");
        }
    }

    @Test
    void consistencyLevelCanBeShownBeforeItIsSet() throws IOException {
        assertThat(client.query("SHOW shareddb.consistency")).contains("[default]");
        client.succeed("SET shareddb.consistency = strong");
        assertThat(client.query("SHOW shareddb.consistency")).contains("[strong]");
    }

    @Test
    void stateFromOperatorsAndForgottenPortalsIsNoticed() throws IOException {
        client.succeed("BEGIN");
        client.parse("", "SELECT set_config('app.n', '1', false)").bind("first", "");
        client.parse("", "SELECT 1");
        for (int i = 0; i < 20; i++) {
            client.bind("other" + i, "");
        }
        client.execute("first", 0).sync();
        client.succeed("COMMIT");
        assertLocal("SELECT current_setting('app.n')", "[1]");
        client.succeed(
                "CREATE FUNCTION tag(n text) RETURNS text RETURN set_config('app.n', n, false)",
                "CREATE OPERATOR ### (FUNCTION = tag, RIGHTARG = text)",
                "DISCARD ALL",
                "SELECT ### '2'::text");
        assertOnLeader("SHOW app.n", "[2]");
    }

    @Test
    void sessionDoesNotContinueAsAnotherRoleOfTheSameName() throws IOException {
        client.succeed("CREATE USER bob PASSWORD 'one'");
        assertLocal("SELECT count(*) FROM t", "[0]");
        try (WireClient bob = new WireClient(follower.clientPort())) {
            assertThat(bob.logIn(Map.of("user", "bob", "database", "postgres"), "one"))
                    .endsWith("ready I");
            client.succeed("ALTER USER bob RENAME TO former_bob", "CREATE USER bob PASSWORD 'two'");
            assertThat(bob.query("BEGIN")).containsExactly("FATAL 28000");
        }
        client.succeed("DROP USER bob, former_bob");
    }

    @Test
    void readThatIsLostOnTheLeaderIsNotRepeated() throws Exception {
        client.send("SELECT pg_sleep(100) FROM pg_stat_database");
        Poll.until("the statement runs", TIMEOUT, () -> isSleeping(cluster.leader()));
        try (Connection connection = cluster.leader().connectSuperuser("postgres");
                Statement statement = connection.createStatement()) {
            statement.execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep'");
        }
        assertThat(client.responses()).endsWith("FATAL 08006");
    }

    @Test
    void refusalAbortsTheTransaction() throws IOException {
        client.succeed("SET synchronous_commit = on", "BEGIN");
        assertThat(client.query("SET LOCAL synchronous_commit = off")).containsExactly("ERROR 42501", "ready E");
        assertThat(client.query("COMMIT")).containsExactly("ROLLBACK", "ready I");
        client.parse("", "INSERT INTO t VALUES (1)").run("");
        assertThat(client.parse("", "DROP ROLE shareddb_cluster").run("").sync())
                .endsWith("ERROR 42501", "ready I");
        assertLocal("SELECT count(*) FROM t", "[0]");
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
        assertLocal("SELECT count(*) FROM t", "[100000]");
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
        for (TestNode node : cluster.nodes()) {
            for (String sql : List.of("SELECT pg_sleep(100)", "INSERT INTO t SELECT 1 FROM pg_sleep(100)")) {
                client.send(sql);
                Poll.until("the statement runs", TIMEOUT, () -> isSleeping(follower) || isSleeping(cluster.leader()));
                client.cancelThrough(node);
                assertThat(client.responses()).endsWith("ERROR 57014", "ready I");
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
        PasswordInbox inbox = new PasswordInbox(follower.layout());
        inbox.submit(new PasswordRequest("ada", "example.org", "new"));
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
        assertThat(logInWith("replication", "database")).endsWith("FATAL 42501");
        assertThat(logInWith("options", "--Synchronous-Commit=OFF")).endsWith("FATAL 42501");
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
