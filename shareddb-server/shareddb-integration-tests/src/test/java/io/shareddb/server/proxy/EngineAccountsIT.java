package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.mysql.cj.jdbc.JdbcConnection;
import com.mysql.cj.jdbc.MysqlDataSource;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.mysql.admin.AccountReader;
import io.shareddb.engine.mysql.admin.OperatorAccountGuard;
import io.shareddb.engine.mysql.flavor.NetworkPath;
import io.shareddb.proxy.config.AddressAllowList;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.mysql.accounts.EngineAccounts;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests logins with engine accounts through the leader and through a follower. The engine's own behavior is the
 * reference.
 */
@Tag(Tags.CI)
class EngineAccountsIT {
    private static final Credentials ALICE = new Credentials("alice", "it's \\ àlice");
    private static final Credentials BOB = new Credentials("bob", "bob's");

    @TempDir
    static Path directory;

    @SuppressWarnings("NullAway.Init") // Initialized by startEngine().
    private static ProxyEngine engine;

    private TestProxy leader;
    private TestProxy follower;
    private EngineAccounts accounts;

    @BeforeAll
    static void startEngine() throws Exception {
        engine = ProxyEngine.started(directory);
        engine.execute("SET sql_log_bin = 0", "CREATE TABLE test.t (id INT AUTO_INCREMENT PRIMARY KEY, name TEXT)");
    }

    @AfterAll
    static void stopEngine() {
        engine.close();
    }

    @BeforeEach
    void start() throws Exception {
        createAccount("alice", "%", ALICE.password());
        engine.execute(
                "SET sql_log_bin = 0",
                "GRANT SELECT, INSERT ON test.* TO alice@'%'",
                "DELETE FROM test.t",
                "INSERT INTO test.t (name) VALUES ('first')");
        accounts = engine.newAccounts();
        ProxyConfig config = ProxyConfigs.withWaits(
                ProxyConfig.of("127.0.0.1", 0, AddressAllowList.parse("127.0.0.0/8")),
                Duration.ofSeconds(2),
                Duration.ofMillis(200));
        leader = TestProxy.startLeader(engine, config, accounts);
        follower = TestProxy.startFollower(leader, engine, config, accounts);
    }

    @AfterEach
    void stop() throws Exception {
        follower.close();
        leader.close();
        accounts.close();
        for (String host : List.of("%", "localhost", "127.0.0.2", "127.0.0.%", "127.0.0.0/255.255.255.0")) {
            engine.execute("SET sql_log_bin = 0", "DROP USER IF EXISTS alice@'" + host + "', bob@'" + host + "'");
        }
    }

    private static void createAccount(String user, String host, String password) throws SQLException {
        engine.execute(
                "SET sql_log_bin = 0",
                "CREATE USER " + user + "@'" + host + "' IDENTIFIED BY '"
                        + password.replace("\\", "\\\\").replace("'", "''") + "'",
                "GRANT SELECT ON test.* TO " + user + "@'" + host + "'");
    }

    private List<TestProxy> proxies() {
        return List.of(leader, follower);
    }

    private static String currentUser(Connection connection) throws SQLException {
        return ProxyEngine.queryValue(connection, "SELECT CURRENT_USER()");
    }

    @Test
    void namesThatDifferOnlyInCaseAreSeparateAccounts() throws SQLException {
        createAccount("Alice", "%", "other");
        try {
            for (Credentials account : List.of(ALICE, new Credentials("Alice", "other"))) {
                try (Connection connection = TestProxy.connect(follower.port(), account, "")) {
                    assertThat(currentUser(connection)).isEqualTo(account.user() + "@%");
                }
            }
        } finally {
            engine.execute("SET sql_log_bin = 0", "DROP USER Alice@'%'");
        }
    }

    @Test
    void engineThatLacksAnAccountChangeVerifiesNoLoginAndNoPrivilege() {
        EngineAccounts.Source current = engine.accountSource();
        EngineAccounts.Source lagging = new EngineAccounts.Source(
                current.administration(), current.dialect(), current.host(), current.path(), Optional.of("SELECT -1"));
        try (EngineAccounts stale = new EngineAccounts(
                user -> true,
                () -> Optional.of(lagging),
                user -> {
                    throw new IOException("no other node responds");
                },
                () -> 0)) {
            assertThat(stale.find("alice", InetAddress.getLoopbackAddress()))
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableThat()
                    .withMessageContaining("cannot check the login");
            Accounts.Account root = new Accounts.Account("root", Optional.of("root@%"), false);
            for (Accounts source : List.of(accounts, stale)) {
                boolean upToDate = source.equals(accounts);
                assertThat(source.mayKill(root, root).toCompletableFuture().join())
                        .isEqualTo(upToDate);
                assertThat(source.maySeeAllSessions(root).toCompletableFuture().join())
                        .isEqualTo(upToDate);
            }
            assertThat(stale.privileges(new Accounts.Account("alice", Optional.of("alice@%"), false)))
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableThat()
                    .withMessageContaining("has not applied the last account change");
        }
    }

    /** Returns the error number and message of a failed login. */
    private static String loginError(int port, Credentials account, String options) {
        SQLException refused = catchThrowableOfType(
                SQLException.class,
                () -> TestProxy.connect(port, account, options).close());
        return refused.getErrorCode() + " " + refused.getMessage();
    }

    @Test
    void everyAccountHasItsOwnPrivileges() throws Exception {
        for (TestProxy proxy : proxies()) {
            try (Connection connection = TestProxy.connect(proxy.port(), ALICE, "");
                    Statement statement = connection.createStatement()) {
                assertThat(currentUser(connection)).isEqualTo("alice@%");
                assertThat(ProxyEngine.queryValue(connection, "SELECT name FROM t LIMIT 1"))
                        .isEqualTo("first");
                statement.executeUpdate("INSERT INTO t (name) VALUES (CURRENT_USER())");
                assertThat(engine.queryValue("SELECT name FROM test.t ORDER BY id DESC LIMIT 1"))
                        .isEqualTo("alice@%");
                assertThat(catchThrowableOfType(SQLException.class, () -> statement.executeUpdate("DELETE FROM t"))
                                .getErrorCode())
                        .isEqualTo(1142);
            }
            try (Connection connection = proxy.connect()) {
                assertThat(currentUser(connection)).isEqualTo("root@%");
            }
        }
        assertThat(leader.proxy.metrics().count(ProxyCounter.LEADER_STATEMENTS)).isPositive();
        assertThat(follower.proxy.metrics().count(ProxyCounter.LOCAL_STATEMENTS))
                .isPositive();
    }

    @Test
    void loginErrorsEqualThoseOfTheEngine() throws Exception {
        engine.execute("SET sql_log_bin = 0", "CREATE USER bob@'%' IDENTIFIED BY 'bob''s' ACCOUNT LOCK");
        for (TestProxy proxy : proxies()) {
            for (Credentials rejected : List.of(
                    new Credentials("alice", "wrong"),
                    new Credentials("alice", ""),
                    new Credentials("nobody", "wrong"),
                    new Credentials("bob", "wrong"),
                    BOB)) {
                assertThat(loginError(proxy.port(), rejected, "")).isEqualTo(loginError(engine.port(), rejected, ""));
            }
        }
        assertThat(leader.proxy.metrics().count(ProxyCounter.DENIED_LOGINS)).isEqualTo(4);
    }

    @Test
    void expiredPasswordCanBeChangedOnMariaDbAndIsRejectedOnMySql() throws Exception {
        createAccount("bob", "%", BOB.password());
        for (TestProxy proxy : proxies()) {
            engine.execute("SET sql_log_bin = 0", "ALTER USER bob@'%' IDENTIFIED BY 'bob''s' PASSWORD EXPIRE");
            if (!engine.isMariaDb()) {
                assertThat(loginError(proxy.port(), BOB, "")).startsWith("1862 Your password has expired.");
                continue;
            }
            assertThat(loginError(proxy.port(), BOB, "")).isEqualTo(loginError(engine.port(), BOB, ""));
            try (Connection connection = TestProxy.connect(proxy.port(), BOB, "&disconnectOnExpiredPasswords=false");
                    Statement statement = connection.createStatement()) {
                assertThat(catchThrowableOfType(SQLException.class, () -> currentUser(connection))
                                .getErrorCode())
                        .isEqualTo(1820);
                statement.execute("SET PASSWORD = PASSWORD('another')");
                assertThat(currentUser(connection)).isEqualTo("bob@%");
            }
            TestProxy.connect(proxy.port(), new Credentials("bob", "another"), "")
                    .close();
        }
    }

    @Test
    void accountChangesApplyImmediately() throws Exception {
        for (TestProxy proxy : proxies()) {
            TestProxy.connect(proxy.port(), ALICE, "").close();
            engine.execute("SET sql_log_bin = 0", "ALTER USER alice@'%' IDENTIFIED BY 'new'");
            assertThat(loginError(proxy.port(), ALICE, "")).startsWith("1045 ");
            TestProxy.connect(proxy.port(), new Credentials("alice", "new"), "").close();
            engine.execute("SET sql_log_bin = 0", "ALTER USER alice@'%' IDENTIFIED BY 'it''s \\\\ àlice'");
        }
    }

    @Test
    void sessionsSurviveAFlushOfThePasswordCache() throws Exception {
        for (TestProxy proxy : proxies()) {
            try (Connection connection = TestProxy.connect(proxy.port(), ALICE, "")) {
                engine.execute("FLUSH PRIVILEGES"); // Also clears the password cache.
                connection.unwrap(JdbcConnection.class).resetServerState();
                assertThat(currentUser(connection)).isEqualTo("alice@%");
            }
        }
    }

    @Test
    void changingTheUserWorksForAllAccounts() throws Exception {
        createAccount("bob", "%", BOB.password());
        for (TestProxy proxy : proxies()) {
            try (Connection connection = TestProxy.connect(proxy.port(), ALICE, "")) {
                JdbcConnection jdbc = connection.unwrap(JdbcConnection.class);
                jdbc.changeUser("bob", BOB.password());
                assertThat(currentUser(connection)).isEqualTo("bob@%");
                jdbc.changeUser(ProxyEngine.CLIENT.user(), ProxyEngine.CLIENT.password());
                assertThat(currentUser(connection)).isEqualTo("root@%");
                SQLException refused =
                        catchThrowableOfType(SQLException.class, () -> jdbc.changeUser("alice", "wrong"));
                assertThat(refused.getErrorCode()).isEqualTo(1045);
            }
        }
    }

    @Test
    void accountIsChosenByClientAddressWhereTheEngineSupportsIt() throws Exception {
        createAccount("alice", "127.0.0.%", "block");
        createAccount("alice", "127.0.0.2", "two");
        createAccount("alice", "localhost", "local");
        for (TestProxy proxy : proxies()) {
            Credentials exactHostAccount = new Credentials("alice", "two");
            Credentials subnetAccount = new Credentials("alice", "block");
            Credentials localhostAccount = new Credentials("alice", "local");
            String fromExactHost = "&localSocketAddress=127.0.0.2";
            String fromSubnet = "&localSocketAddress=127.0.0.3";
            assertThat(loginError(proxy.port(), ALICE, fromExactHost)).startsWith("1045 ");
            try (Connection connection = TestProxy.connect(proxy.port(), subnetAccount, fromSubnet)) {
                assertThat(currentUser(connection)).isEqualTo("alice@127.0.0.%");
            }
            try (Connection connection = TestProxy.connect(proxy.port(), localhostAccount, "")) {
                assertThat(currentUser(connection)).isEqualTo("alice@localhost");
                connection.setAutoCommit(false);
                assertThat(currentUser(connection)).isEqualTo("alice@localhost");
                connection.commit();
            }
            if (engine.isMariaDb()) {
                try (Connection connection = TestProxy.connect(proxy.port(), exactHostAccount, fromExactHost)) {
                    assertThat(currentUser(connection)).isEqualTo("alice@127.0.0.2");
                    assertThat(ProxyEngine.queryValue(connection, "SELECT USER()"))
                            .isEqualTo("alice@127.0.0.2");
                }
            } else {
                assertThat(loginError(proxy.port(), exactHostAccount, fromExactHost))
                        .startsWith("1045 Access denied: alice@127.0.0.2 cannot be used through Shared DB");
            }
        }
    }

    @Test
    void witnessIgnoresALocalAccountThatTheOtherNodesCannotUse() throws Exception {
        createAccount("alice", "localhost", "other");
        EngineAccounts.Source local = engine.accountSource();
        EngineAccounts.Source container = new EngineAccounts.Source(
                local.administration(), local.dialect(), local.host(), NetworkPath.TRANSLATED, Optional.empty());
        List<AccountReader.Account> offered;
        try (Connection connection = engine.connectAsOperator()) {
            offered = EngineAccounts.read(connection, container, "alice");
        }
        try (EngineAccounts witness = new EngineAccounts(user -> true, Optional::empty, user -> offered, () -> 0)) {
            var entry = witness.find("alice", InetAddress.getLoopbackAddress())
                    .toCompletableFuture()
                    .get();

            assertThat(entry.orElseThrow().account().identity()).contains("alice@%");
        }
    }

    @Test
    void unsupportedAuthenticationPluginIsNamedInTheError() throws Exception {
        String method = engine.isMariaDb() ? "unix_socket" : "sha256_password";
        engine.execute("SET sql_log_bin = 0", "CREATE USER bob@'%' IDENTIFIED WITH " + method);
        assertThat(loginError(leader.port(), BOB, ""))
                .startsWith("1045 Access denied for user 'bob'@'127.0.0.1': its authentication plugin " + method);
        try (Connection connection = TestProxy.connect(leader.port(), ALICE, "")) {
            assertThatThrownBy(() -> connection.unwrap(JdbcConnection.class).changeUser("bob", ""))
                    .hasMessageContaining("its authentication plugin " + method);
        }
    }

    /** MySQL also asks for this method at random if the node's address matches no account. */
    @Test
    @Tag(Tags.MYSQL)
    void loginIsDeniedIfTheEngineAsksTheNodeForAnUnsupportedMethod() throws Exception {
        createAccount("bob", "127.0.0.2", BOB.password());
        engine.execute("SET sql_log_bin = 0", "CREATE USER bob@'%' IDENTIFIED WITH sha256_password BY 'other'");

        assertThat(loginError(leader.port(), BOB, "&localSocketAddress=127.0.0.2"))
                .startsWith("1045 Access denied: bob@127.0.0.2 cannot be used through Shared DB");
    }

    @Test
    void sessionsOfOtherAccountsCannotBeKilled() throws Exception {
        try (Connection root = leader.connect();
                Connection alice = TestProxy.connect(leader.port(), ALICE, "");
                Statement kill = alice.createStatement()) {
            long id = root.unwrap(com.mysql.cj.jdbc.JdbcConnection.class).getId();
            SQLException refused = catchThrowableOfType(SQLException.class, () -> kill.execute("KILL " + id));
            assertThat(refused.getErrorCode()).isEqualTo(1095);
            assertThat(currentUser(root)).isEqualTo("root@%");
        }
    }

    @Test
    void clientsCannotLogInAsTheOperator() {
        Credentials operator = new Credentials("shareddb_operator", "");
        assertThat(loginError(leader.port(), operator, "")).startsWith("1045 ");
    }

    @Test
    void clientsCannotUseTheStatementsOfPeers() throws SQLException {
        for (TestProxy proxy : proxies()) {
            try (Connection connection = TestProxy.connect(proxy.port(), ALICE, "")) {
                for (String subject : List.of("SESSIONS", "WRITERS", "BARRIER", "VARIABLES 0")) {
                    assertThatThrownBy(() -> ProxyEngine.queryValue(connection, "SHOW SHAREDDB " + subject))
                            .hasMessageContaining("only the nodes of the cluster");
                }
            }
        }
    }

    @Test
    void localhostAccountOfARemoteEngineYieldsOnlyToAnotherMatch() throws SQLException {
        createAccount("alice", "localhost", "other");
        createAccount("bob", "localhost", "other");
        createAccount("bob", "127.0.0.2", "other");
        EngineAccounts.Source local = engine.accountSource();
        EngineAccounts.Source remote = new EngineAccounts.Source(
                local.administration(), local.dialect(), local.host(), NetworkPath.DIRECT, Optional.empty());

        try (Connection connection = engine.connectAsOperator()) {
            assertThat(EngineAccounts.read(connection, remote, "alice"))
                    .extracting(AccountReader.Account::host)
                    .containsExactly("%");
            assertThat(EngineAccounts.read(connection, remote, "bob"))
                    .extracting(AccountReader.Account::host)
                    .containsExactlyInAnyOrder("localhost", "127.0.0.2");
        }
    }

    @Test
    @ExpectedLog("no longer accepts the operator's account")
    void guardReportsALockoutForADeniedLoginButNotForAnOutage() throws Exception {
        Connection first = engine.connectAsOperator(); // The guard closes it.
        String id = ProxyEngine.queryValue(first, "SELECT CONNECTION_ID()");
        AtomicInteger attempts = new AtomicInteger();
        MysqlDataSource source = new MysqlDataSource() {
            private static final long serialVersionUID = 1L;

            @Override
            public Connection getConnection() throws SQLException {
                return switch (attempts.incrementAndGet()) {
                    case 1 -> first;
                    case 3 -> throw new SQLException("Access denied", "28000", 1045);
                    default -> throw new SQLException("Too many connections", "08004", 1040);
                };
            }
        };
        CompletableFuture<Integer> lockedOutAt = new CompletableFuture<>();

        try (OperatorAccountGuard guard = new OperatorAccountGuard(
                "test", source, List.of("localhost"), session -> {}, () -> lockedOutAt.complete(attempts.get()))) {
            guard.setIdle(false);
            engine.execute("KILL " + id);

            assertThat(lockedOutAt).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(3);
        }
    }
}
