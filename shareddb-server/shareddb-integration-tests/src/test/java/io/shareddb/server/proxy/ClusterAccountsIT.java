package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.api.peer.ClusterService.PasswordRequest;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.SharedDbTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.layout.PasswordInbox;
import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.protocol.handshake.Greeting;
import io.shareddb.server.endtoend.Layout;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests common account administration on a cluster. Each test restores the root account if it changes that account. */
// Exclusive, because root is dropped and recreated.
@SharedDbTest(mode = NodeMode.PROCESS, settings = "DB_INIT_PASS=" + ProxyEngine.PASSWORD, exclusive = true)
@Tag(Tags.CI)
class ClusterAccountsIT {
    private static final Credentials ROOT = ProxyEngine.CLIENT;
    private static final Credentials ADMIN = new Credentials("admin", "a password");
    private static final long TIMEOUT_SECONDS = 20;

    private static TestCluster cluster;

    private final boolean mySql = EngineUnderTest.isMySql();

    @BeforeAll
    static void startCluster(TestCluster shared) throws Exception {

        cluster = shared;
        TestProxy.connect(cluster.leader().clientPort(), ROOT, "&createDatabaseIfNotExist=true")
                .close();
        execute(
                cluster.leader().clientPort(),
                ROOT,
                "CREATE USER admin@'%' IDENTIFIED BY 'a password'",
                "GRANT ALL ON *.* TO admin@'%' WITH GRANT OPTION");
    }

    private static void execute(int port, Credentials account, String... statements) throws SQLException {
        try (Connection connection = TestProxy.connect(port, account, "");
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    private static boolean canLogIn(int port, Credentials account) {
        try {
            execute(port, account, "SELECT 1");
            return true;
        } catch (SQLException e) {
            assertThat(e.getErrorCode()).as(e.getMessage()).isEqualTo(1045);
            return false;
        }
    }

    /**
     * Waits until logins on all nodes have the expected result. An account change takes effect on a follower once it is
     * replicated.
     */
    private static void awaitLogin(Credentials account, boolean expected) throws InterruptedException {
        for (int port : ports()) {
            long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
            while (canLogIn(port, account) != expected) {
                assertThat(System.nanoTime())
                        .as(account.user() + " at port " + port)
                        .isLessThan(deadlineNanos);
                TimeUnit.MILLISECONDS.sleep(20);
            }
        }
    }

    @Test
    void passwordChangeThroughAnyNodeAppliesToAllNodes() throws Exception {
        Credentials changed = new Credentials(ROOT.user(), "another password");
        for (int port :
                new int[] {cluster.leader().clientPort(), cluster.follower().clientPort()}) {
            execute(port, ROOT, "ALTER USER 'root'@'%' IDENTIFIED BY 'another password'");
            awaitLogin(changed, true);
            awaitLogin(ROOT, false);
            execute(port, changed, "ALTER USER 'root'@'%' IDENTIFIED BY 'it''s \\\\ sëcret'");
            awaitLogin(ROOT, true);
        }
    }

    @Test
    void droppingRemoteRootKeepsOtherAccountsAndAPasswordResetRestoresIt() throws Exception {
        String table = mySql ? "mysql.user" : "mysql.global_priv";
        execute(
                cluster.follower().clientPort(),
                ADMIN,
                "DELETE FROM " + table + " WHERE User = ''",
                "DELETE FROM " + table + " WHERE User = 'root' AND Host NOT IN ('localhost', '127.0.0.1', '::1')",
                "FLUSH PRIVILEGES",
                "DROP USER IF EXISTS 'root'@'%'");
        awaitLogin(ROOT, false);
        awaitLogin(ADMIN, true);

        assertThat(resetPassword("root@%", ROOT.password())).isEqualTo(new PasswordInbox.ResetResponse(null, true));
        awaitLogin(ROOT, true);
    }

    @Test
    void passwordResetUnlocksAnAccountButGrantsItNothing() throws Exception {
        execute(
                cluster.leader().clientPort(),
                ROOT,
                "CREATE USER forgetful IDENTIFIED BY 'old' ACCOUNT LOCK",
                "GRANT SELECT ON test.* TO forgetful");

        assertThat(resetPassword("forgetful", "new")).isEqualTo(new PasswordInbox.ResetResponse(null, false));

        Credentials account = new Credentials("forgetful", "new");
        awaitLogin(account, true);
        for (int port : ports()) {
            SQLException refused =
                    catchThrowableOfType(SQLException.class, () -> execute(port, account, "SHOW BINARY LOGS"));
            assertThat(refused.getErrorCode()).isEqualTo(1227);
        }
    }

    @Test
    void passwordResetRefusesTheAccountOfTheOperator() throws Exception {
        assertThat(resetPassword("shareddb_operator", "new").error()).contains("cannot reset the password");
    }

    private static PasswordInbox.ResetResponse resetPassword(String account, String password) throws Exception {
        PasswordInbox inbox = new PasswordInbox(Layout.of(cluster.node(0)));
        inbox.submit(new PasswordRequest(account, password));
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        Optional<PasswordInbox.ResetResponse> response = inbox.pollResponse();
        while (response.isEmpty()) {
            assertThat(System.nanoTime()).isLessThan(deadlineNanos);
            TimeUnit.MILLISECONDS.sleep(20);
            response = inbox.pollResponse();
        }
        return response.get();
    }

    /** Returns the error of a session that reads a table for which only a global privilege exists, or 0. */
    private static int errorOfRead(int port, Credentials account) {
        try {
            execute(port, account, "SELECT COUNT(*) FROM mysql.time_zone");
            return 0;
        } catch (SQLException e) {
            return e.getErrorCode();
        }
    }

    /** Creates an account, and leaves it in the cache and the pool of each node. */
    private static Credentials createReader(String user) throws SQLException {
        execute(
                cluster.follower().clientPort(),
                ROOT,
                "CREATE USER " + user + " IDENTIFIED BY 'reader'",
                "GRANT SELECT ON *.* TO " + user,
                "GRANT SELECT ON test.* TO " + user);
        Credentials account = new Credentials(user, "reader");
        for (int port : ports()) {
            assertThat(errorOfRead(port, account)).as("a new account").isZero();
        }
        cluster.awaitApplied();
        for (int port : ports()) {
            assertThat(errorOfRead(port, account)).isZero();
        }
        return account;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            renewed | 1045 | 1045 | ALTER USER renewed IDENTIFIED BY 'other'
            dropped | 1045 | 1045 | DROP USER dropped
            locked  | 4151 | 3118 | ALTER USER locked ACCOUNT LOCK
            expired | 1820 | 1862 | ALTER USER expired PASSWORD EXPIRE
            revoked | 1142 | 1142 | REVOKE SELECT ON *.* FROM revoked
            deleted | 1045 | 1045 | DELETE FROM mysql.user WHERE User = 'deleted'; FLUSH PRIVILEGES
            """)
    void changeAppliesToTheNextLoginOnEveryNodeDuringAFlood(
            String user, int mariaDbError, int mySqlError, String change) throws Exception {
        Credentials account = createReader(user);
        ExecutorService flood = Executors.newCachedThreadPool();
        CountDownLatch running = new CountDownLatch(ports().size());
        try {
            for (int port : ports()) {
                flood.execute(() -> {
                    running.countDown();
                    while (!flood.isShutdown() && errorOfRead(port, account) == 0) {
                        Thread.onSpinWait();
                    }
                });
            }
            running.await();

            execute(cluster.follower().clientPort(), ROOT, change.split("; ", -1));

            for (int port : ports()) {
                assertThat(errorOfRead(port, account)).isEqualTo(mySql ? mySqlError : mariaDbError);
            }
        } finally {
            flood.shutdown();
            assertThat(flood.awaitTermination(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                    .isTrue();
            execute(cluster.leader().clientPort(), ROOT, "DROP USER IF EXISTS " + user);
        }
    }

    @Test
    void changesBeforeAndAfterAFailoverApplyToEveryNode() throws Exception {
        Credentials early = createReader("early");
        Credentials late = createReader("late");
        TestNode former = cluster.leader();
        execute(former.clientPort(), ROOT, "ALTER USER early IDENTIFIED BY 'other'");

        former.kill();
        execute(cluster.leader().clientPort(), ROOT, "REVOKE SELECT ON *.* FROM late");
        former.start();
        cluster.awaitHealthy();

        for (int port : ports()) {
            assertThat(errorOfRead(port, early)).isEqualTo(1045);
            assertThat(errorOfRead(port, late)).isEqualTo(1142);
        }
        execute(cluster.leader().clientPort(), ROOT, "DROP USER early, late");
    }

    @Test
    void loginFailsOnceItsDatabaseIsDropped() throws Exception {
        execute(cluster.leader().clientPort(), ROOT, "CREATE DATABASE brief", "CREATE TABLE brief.t (id INT KEY)");
        cluster.awaitApplied();
        for (int port : ports()) {
            try (Connection connection = TestProxy.connectTo(port, "brief", ADMIN, "");
                    Statement statement = connection.createStatement()) {
                statement.execute("DELETE FROM t"); // A follower then pools a connection to the leader too.
            }
        }

        execute(cluster.leader().clientPort(), ROOT, "DROP DATABASE brief");
        cluster.awaitApplied();

        for (int port : ports()) {
            SQLException refused =
                    catchThrowableOfType(SQLException.class, () -> TestProxy.connectTo(port, "brief", ADMIN, ""));
            assertThat(refused.getErrorCode()).isEqualTo(1049);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"DEFAULT", "2"})
    void newTablesTakeTheAlteredCharacterSetOfTheirDatabase(String maxJoinSize) throws Exception {
        int port = cluster.leader().clientPort();
        execute(port, ROOT, "CREATE DATABASE legacy CHARACTER SET latin1");
        try (Connection old = TestProxy.connectTo(port, "legacy", ADMIN, "")) {
            TestProxy.connectTo(port, "legacy", ADMIN, "").close();

            execute(port, ROOT, "ALTER DATABASE legacy CHARACTER SET utf8mb4");

            try (Connection fresh = TestProxy.connectTo(port, "legacy", ADMIN, "");
                    Statement statement = old.createStatement()) {
                assertThat(ProxyEngine.queryValue(fresh, "SELECT @@character_set_database"))
                        .isEqualTo("utf8mb4");
                statement.execute("SET max_join_size = " + maxJoinSize);
                statement.execute("CREATE TABLE words (word VARCHAR(9) PRIMARY KEY)");
                statement.execute("INSERT INTO words VALUES ('日本')");
            }
            cluster.assertEnginesEqual();
        } finally {
            execute(port, ROOT, "DROP DATABASE legacy");
        }
    }

    /** Returns whether the status flags of the greeting have {@code flag}. */
    private static boolean announces(int port, StatusFlag flag) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            byte[] header = socket.getInputStream().readNBytes(4);
            ByteBuf payload = Unpooled.wrappedBuffer(socket.getInputStream().readNBytes(header[0] & 0xff));
            return Greeting.read(payload).status().has(flag);
        }
    }

    @Test
    void greetingTellsDriversHowToEscapeStrings() throws Exception {
        try (Connection connection = TestProxy.connect(cluster.leader().clientPort(), ADMIN, "");
                Statement statement = connection.createStatement()) {
            try {
                statement.execute("SET GLOBAL sql_mode = 'NO_BACKSLASH_ESCAPES'");
                for (int port : ports()) {
                    assertThat(announces(port, StatusFlag.NO_BACKSLASH_ESCAPES)).isTrue();
                }
            } finally {
                statement.execute("SET GLOBAL sql_mode = DEFAULT");
            }
        }
        for (int port : ports()) {
            assertThat(announces(port, StatusFlag.NO_BACKSLASH_ESCAPES)).isFalse();
        }
    }

    @Test
    void greetingFollowsAnAutocommitThatTheApiHasChanged() throws Exception {
        for (int port : ports()) {
            assertThat(announces(port, StatusFlag.AUTOCOMMIT)).isTrue();
        }
        try {
            cluster.leader().send("PATCH", "/v1/engine/settings", "{\"values\": {\"autocommit\": \"OFF\"}}");
            for (int port : ports()) {
                assertThat(announces(port, StatusFlag.AUTOCOMMIT)).isFalse();
            }
        } finally {
            cluster.leader().send("PATCH", "/v1/engine/settings", "{\"values\": {\"autocommit\": null}}");
        }
        for (int port : ports()) {
            assertThat(announces(port, StatusFlag.AUTOCOMMIT)).isTrue();
        }
    }

    @Test
    void sessionLeavesNeitherItsDatabaseNorItsLocksToTheNextOne() throws Exception {
        for (int port : ports()) {
            for (int login = 0; login < 4; login++) {
                try (Connection connection = TestProxy.connectTo(port, "", ADMIN, "");
                        Statement statement = connection.createStatement()) {
                    assertThat(ProxyEngine.queryValue(connection, "SELECT IFNULL(DATABASE(), 'none')"))
                            .isEqualTo("none");
                    assertThat(ProxyEngine.queryValue(connection, "SELECT RELEASE_ALL_LOCKS()"))
                            .isEqualTo("0");
                    statement.execute(login < 2 ? "USE test" : "DO 0");
                    assertThat(ProxyEngine.queryValue(connection, "SELECT GET_LOCK('kept', 20)"))
                            .isEqualTo("1");
                }
            }
        }
    }

    @Test
    void globalVariableAppliesToTheNextLoginOnEveryNode() throws Exception {
        for (int setterPort : ports()) {
            execute(setterPort, ROOT, "SET GLOBAL group_concat_max_len = " + setterPort);
            for (int port : ports()) {
                try (Connection connection = TestProxy.connect(port, ROOT, "")) {
                    assertThat(ProxyEngine.queryValue(connection, "SELECT @@group_concat_max_len"))
                            .isEqualTo(Integer.toString(setterPort));
                }
            }
        }
        execute(cluster.leader().clientPort(), ROOT, "SET GLOBAL group_concat_max_len = DEFAULT");
    }

    @Test
    void initConnectAppliesToEveryLogin() throws Exception {
        Credentials unprivileged = new Credentials("plain", "its password");
        execute(
                cluster.leader().clientPort(),
                ROOT,
                "CREATE USER plain IDENTIFIED BY 'its password'",
                "GRANT SELECT ON test.* TO plain",
                "SET GLOBAL init_connect = 'SET group_concat_max_len = 77'");
        try {
            awaitLogin(unprivileged, true);
            for (int port : ports()) {
                for (int login = 0; login < 6; login++) { // Later logins could get pooled connections.
                    try (Connection connection = TestProxy.connect(port, unprivileged, "")) {
                        assertThat(ProxyEngine.queryValue(connection, "SELECT @@group_concat_max_len"))
                                .isEqualTo("77");
                    }
                }
            }
        } finally {
            execute(cluster.leader().clientPort(), ROOT, "SET GLOBAL init_connect = DEFAULT", "DROP USER plain");
        }
    }

    @Test
    void followersShowTheLeadersStrictMode() throws Exception {
        try (Connection connection = TestProxy.connect(cluster.follower().clientPort(), ROOT, "");
                Statement statement = connection.createStatement()) {
            assertThat(ProxyEngine.queryValue(connection, "SELECT @@innodb_strict_mode"))
                    .isEqualTo("1");
            statement.execute("SET innodb_strict_mode = DEFAULT");
            assertThat(ProxyEngine.queryValue(connection, "SELECT @@innodb_strict_mode"))
                    .isEqualTo("1");
        }
    }

    @Test
    void globalWaitTimeoutClosesIdleSessionsOnEveryNode() throws Exception {
        try (Connection existingSession = TestProxy.connect(cluster.leader().clientPort(), ROOT, "");
                Statement statement = existingSession.createStatement()) {
            for (int port : ports()) {
                statement.execute("SET GLOBAL wait_timeout = 2");
                try (Connection idle = TestProxy.connect(port, ROOT, "")) {
                    String countQuery = "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE ID = "
                            + ProxyEngine.queryValue(idle, "SELECT CONNECTION_ID()");
                    statement.execute("SET GLOBAL wait_timeout = DEFAULT");
                    TestProxy.eventually(() ->
                            ProxyEngine.queryValue(existingSession, countQuery).equals("0"));
                }
            }
        }
    }

    @Test
    void sessionSurvivesWhenAnotherSessionDropsItsDatabase() throws Exception {
        for (int port : ports()) {
            execute(port, ROOT, "CREATE DATABASE IF NOT EXISTS passing");
            try (Connection connection = TestProxy.connect(port, ROOT, "");
                    Statement statement = connection.createStatement()) {
                statement.execute("USE passing");
                execute(port, ROOT, "DROP DATABASE passing");
                statement.execute("CREATE DATABASE passing");
                statement.execute("CREATE TABLE t (n INT)");
                statement.execute("DROP DATABASE passing");
            }
        }
    }

    @Test
    void noNodeLooksLikeAReplica() throws Exception {
        for (int port : ports()) {
            try (Connection connection = TestProxy.connect(port, ROOT, "");
                    Statement statement = connection.createStatement();
                    var rows = statement.executeQuery("SHOW REPLICA STATUS")) {
                assertThat(rows.next()).isFalse();
            }
        }
    }

    @Test
    void accountThatRequiresTlsLogsInOnlyWithTls() throws Exception {
        Credentials tlsAccount = new Credentials("careful", "careful");
        execute(
                cluster.leader().clientPort(),
                ROOT,
                "CREATE TABLE secured (port INT PRIMARY KEY)",
                "CREATE USER careful@'%' IDENTIFIED BY 'careful'",
                "GRANT ALL ON test.* TO careful@'%'");
        awaitLogin(tlsAccount, true);
        execute(cluster.leader().clientPort(), ROOT, "ALTER USER careful@'%' REQUIRE SSL");
        awaitLogin(tlsAccount, false);
        for (int port : ports()) {
            try (Connection connection = TestProxy.connect(port, tlsAccount, "&sslMode=REQUIRED");
                    Statement statement = connection.createStatement()) {
                statement.execute("INSERT INTO secured VALUES (" + port + ")");
                assertThat(ProxyEngine.queryValue(
                                connection, "SELECT CURRENT_USER() FROM secured WHERE port = " + port))
                        .isEqualTo("careful@%");
                assertThat(ProxyEngine.queryValue(connection, "SELECT REPEAT('x', 1000000)"))
                        .hasSize(1_000_000);
            }
            assertThat(canLogIn(port, tlsAccount))
                    .as("login while the pool has idle connections of the account")
                    .isFalse();
        }
        execute(cluster.leader().clientPort(), ROOT, "DROP USER careful@'%'");
    }

    @Test
    void threadsConnectedCountsTheClientsOfAllNodes() throws Exception {
        try (Connection onLeader = TestProxy.connect(cluster.leader().clientPort(), ROOT, "");
                Connection onFollower = TestProxy.connect(cluster.follower().clientPort(), ROOT, "")) {
            String countQuery = "SELECT COUNT(*) AS Value FROM information_schema.processlist";
            String likeQuery = "SHOW GLOBAL STATUS LIKE 'Threads_connected'";
            String whereQuery = "SHOW STATUS WHERE `variable_name` = 'Threads_connected'";
            TestProxy.eventually(() -> queryIntValue(onLeader, likeQuery) == queryIntValue(onLeader, countQuery));
            TestProxy.eventually(() -> queryIntValue(onFollower, whereQuery) == queryIntValue(onFollower, countQuery));
        }
    }

    private static int queryIntValue(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            rows.next();
            return rows.getInt("Value");
        }
    }

    /** Loads a dump in the format of {@code mariadb-dump --all-databases} and {@code mysqldump --all-databases}. */
    @Test
    void dumpOfAnotherServerImportsItsAccountsAndKeepsInternalAccounts() throws Exception {
        String replicationTable = mySql ? "slave_worker_info" : "gtid_slave_pos";
        String accountsTable = mySql ? "user" : "global_priv";
        String otherPassword = "the other server's";
        List<String> dump = new ArrayList<>(List.of("/*!40000 DROP DATABASE IF EXISTS `mysql`*/", "USE mysql"));
        execute(
                cluster.leader().clientPort(),
                ROOT,
                "CREATE USER other@'%' IDENTIFIED BY 'the other server''s'",
                "GRANT SELECT ON *.* TO other@'%'");
        try (Connection source = TestProxy.connect(cluster.leader().clientPort(), ROOT, "")) {
            dump.addAll(dumpTable(source, accountsTable, "User <> 'admin' AND User NOT LIKE 'shareddb%'"));
            dump.addAll(dumpTable(source, replicationTable, "FALSE"));
        }
        execute(cluster.leader().clientPort(), ROOT, "DROP USER other@'%'");
        dump.add("/*! FLUSH PRIVILEGES */");

        int warnings = 0;
        try (Connection target = TestProxy.connect(cluster.follower().clientPort(), ROOT, "");
                Statement statement = target.createStatement()) {
            for (String sql : dump) {
                statement.execute(sql);
                SQLWarning warning = statement.getWarnings();
                warnings += String.valueOf(warning).contains("Shared DB skipped") ? 1 : 0;
                statement.clearWarnings();
            }
        }
        assertThat(warnings).isEqualTo(5); // DROP DATABASE, DROP TABLE, CREATE TABLE, DISABLE KEYS and ENABLE KEYS.
        awaitLogin(new Credentials("other", otherPassword), true);
        awaitLogin(ADMIN, false);
        awaitLogin(ROOT, true);
        execute(
                cluster.follower().clientPort(),
                ROOT,
                "DROP USER other@'%'", // The engines and their operators still work.
                "CREATE USER admin@'%' IDENTIFIED BY 'a password'",
                "GRANT ALL ON *.* TO admin@'%' WITH GRANT OPTION");
        awaitLogin(ADMIN, true);
    }

    private static List<String> dumpTable(Connection source, String table, String condition) throws SQLException {
        List<String> dump = new ArrayList<>(List.of("DROP TABLE IF EXISTS `" + table + "`"));
        try (Statement query = source.createStatement()) {
            try (ResultSet rows = query.executeQuery("SHOW CREATE TABLE mysql." + table)) {
                rows.next();
                dump.add(rows.getString(2));
            }
            dump.add("LOCK TABLES `" + table + "` WRITE");
            dump.add("/*!40000 ALTER TABLE `" + table + "` DISABLE KEYS */");
            try (ResultSet rows = query.executeQuery("SELECT * FROM mysql." + table + " WHERE " + condition)) {
                while (rows.next()) {
                    List<String> values = new ArrayList<>();
                    for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                        String value = rows.getString(i);
                        values.add(
                                value == null
                                        ? "NULL"
                                        : "'" + value.replace("\\", "\\\\").replace("'", "''") + "'");
                    }
                    dump.add("INSERT INTO `" + table + "` VALUES (" + String.join(",", values) + ")");
                }
            }
        }
        dump.add("/*!40000 ALTER TABLE `" + table + "` ENABLE KEYS */");
        dump.add("UNLOCK TABLES");
        return dump;
    }

    /** Waits until {@code sql} returns {@code expected} on the engine of every node. */
    private static void awaitOnEngines(String sql, String expected) throws IOException {
        for (TestNode node : cluster.nodes()) {
            int port = node.enginePort();
            Poll.until(sql + " gives " + expected + " on " + node, Duration.ofMinutes(1), () -> {
                try (Connection connection = TestProxy.connect(port, ROOT, "");
                        Statement statement = connection.createStatement();
                        ResultSet rows = statement.executeQuery(sql)) {
                    return rows.next() && expected.equals(rows.getString(1));
                }
            });
        }
    }

    @Test
    void grantToCurrentUserTargetsTheSameAccountOnEveryEngine() throws Exception {
        String granteesQuery = mySql
                ? "SELECT IFNULL(GROUP_CONCAT(TO_USER), '-') FROM mysql.role_edges WHERE FROM_USER = 'importer'"
                : "SELECT IFNULL(GROUP_CONCAT(User), '-') FROM mysql.roles_mapping"
                        + " WHERE Role = 'importer' AND User <> 'admin'";
        execute(
                cluster.leader().clientPort(),
                ADMIN,
                "CREATE ROLE importer",
                "GRANT importer TO root@'%' WITH ADMIN OPTION");
        execute(
                cluster.follower().clientPort(),
                ROOT,
                "SET sql_mode = ''",
                "GRANT importer TO CURRENT_USER()",
                "CREATE ROLE marker");
        awaitOnEngines("SELECT GROUP_CONCAT(User) FROM mysql.user WHERE User IN ('', 'marker')", "marker");
        awaitOnEngines(granteesQuery, "root");

        execute(cluster.leader().clientPort(), ROOT, "REVOKE importer FROM CURRENT_USER");
        awaitOnEngines(granteesQuery, "-");
        execute(cluster.leader().clientPort(), ROOT, "DROP ROLE importer, marker");
    }

    /**
     * Overwrites the operator accounts, as loading a cluster's dump does. In such a dump, these accounts have the
     * password of only one node.
     */
    @Test
    void operatorsRestoreTheirOverwrittenAccounts() throws Exception {
        String table = mySql ? "mysql.user" : "mysql.global_priv";
        String assignment = mySql ? "max_questions = 999999" : "Priv = JSON_SET(Priv, '$.max_questions', 999999)";
        execute(
                cluster.leader().clientPort(),
                ROOT,
                "UPDATE " + table + " SET " + assignment + " WHERE User LIKE 'shareddb%'",
                "FLUSH PRIVILEGES",
                "CREATE DATABASE flushed");

        awaitOnEngines("SHOW DATABASES LIKE 'flushed'", "flushed");
        awaitOnEngines(
                "SELECT COUNT(*) FROM mysql.user WHERE User LIKE 'shareddb%' AND max_questions = 0"
                        + " AND Super_priv = 'Y'",
                "3");
    }

    private static List<Integer> ports() {
        return cluster.nodes().stream().map(TestNode::clientPort).toList();
    }
}
