package io.shareddb.engine.mysql.managed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.shareddb.engine.BrokenEngineException;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.engine.mysql.TestConnections;
import io.shareddb.engine.mysql.TestEngine;
import io.shareddb.engine.mysql.admin.TableNameCase;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.flavor.ApiAccount;
import io.shareddb.engine.mysql.flavor.DataSourceFactory;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

@Tag(Tags.CI)
class ManagedEngineIT {
    private static final Logger log = LoggerFactory.getLogger(ManagedEngineIT.class);

    @TempDir
    Path directory;

    @Test
    void operatorAccountThatIsDroppedRightAfterTheStartIsRestored() throws Exception {
        try (TestEngine engine = TestEngine.started(directory)) {
            engine.execute(
                    EngineUnderTest.isMySql() ? "SET GLOBAL super_read_only=0" : "DO 1",
                    "SET sql_log_bin=0",
                    "DROP USER shareddb_operator@'127.0.0.1', shareddb_operator@'localhost'");
            try (Connection client = engine.connectAsClient()) {
                String accounts = "SELECT host FROM mysql.user WHERE user='shareddb_operator'";
                TestEngine.await(
                        "the account is restored",
                        () -> TestEngine.query(client, accounts).size() == 2);
            }
            assertThat(engine.process().isAlive()).isTrue();
        }
    }

    @Test
    void operatorConnectsWhileRootHoldsAllConnections() throws Exception {
        List<Connection> clients = new ArrayList<>();
        try (TestEngine engine = TestEngine.started(directory)) {
            engine.execute("SET GLOBAL max_connections = 10");
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 20; i++) {
                            clients.add(engine.connectAsClient());
                        }
                    })
                    .hasMessageContaining("Too many connections");

            try (BulkConnection bulk = BulkConnection.open(engine.process().access());
                    Connection first = engine.connectAsOperator();
                    Connection second = engine.connectAsOperator();
                    Connection third = engine.connectAsOperator()) {
                assertThat(bulk.rows("SELECT 1")).hasSize(1);
                for (Connection pooled : List.of(first, second, third)) {
                    assertThat(TestEngine.query(pooled, "SELECT 1")).hasSize(1);
                }
            }
            AtomicBoolean replied = new AtomicBoolean();
            assertThatThrownBy(() -> engine.process().probeConnection(() -> replied.set(true)))
                    .hasMessageContaining("Too many connections");
            assertThat(replied).isTrue();
        } finally {
            for (Connection client : clients) {
                client.close();
            }
        }
    }

    @Test
    void sessionCanChooseTheLanguageOfDates() throws Exception {
        try (TestEngine engine = TestEngine.started(directory);
                Connection client = engine.connectAsClient();
                Statement statement = client.createStatement()) {
            statement.execute("SET lc_time_names = 'de_DE'");
            assertThat(TestEngine.query(client, "SELECT MONTHNAME('2024-05-06')"))
                    .containsExactly(List.of("Mai"));
        }
    }

    @Test
    void tokenAccountsReachNeitherSystemTablesNorRoutines() throws Exception {
        try (TestEngine engine = TestEngine.started(directory)) {
            engine.execute(
                    "SET GLOBAL read_only=0",
                    "CREATE DATABASE shop",
                    "CREATE TABLE shop.t (id INT PRIMARY KEY)",
                    "CREATE FUNCTION shop.f() RETURNS INT DETERMINISTIC RETURN 1",
                    "CREATE DATABASE shareddb",
                    "CREATE TABLE shareddb.tokens LIKE shop.t");
            String url = "jdbc:mysql://127.0.0.1:" + engine.port() + "/?allowPublicKeyRetrieval=true";
            for (ApiAccount account : List.of(ApiAccount.READ, ApiAccount.WRITE, ApiAccount.OPERATE)) {
                try (Connection token = DriverManager.getConnection(
                                url,
                                account.user(),
                                engine.process().access().account().password());
                        Statement statement = token.createStatement()) {
                    statement.execute(account == ApiAccount.READ ? "SELECT * FROM shop.t" : "DELETE FROM shop.t");
                    for (String sql : List.of(
                            "SELECT * FROM mysql.user",
                            "SELECT * FROM shareddb.tokens",
                            "DELETE FROM shareddb.tokens",
                            "SELECT * FROM performance_schema.threads",
                            "SELECT shop.f()",
                            account == ApiAccount.READ ? "DELETE FROM shop.t" : "DROP TABLE shop.t")) {
                        assertThatThrownBy(() -> statement.execute(sql), "%s: %s", account, sql)
                                .hasMessageContaining("denied");
                    }
                }
            }
        }
    }

    @Test
    @Tag(Tags.MARIADB)
    void preparedXaTransactionIsDoubtfulOnlyAfterACrash() throws Exception {
        try (TestEngine engine = TestEngine.started(directory)) {
            engine.execute(
                    "SET GLOBAL read_only=0",
                    "SET sql_log_bin=0",
                    "CREATE DATABASE shop",
                    "CREATE TABLE shop.t (id INT PRIMARY KEY)",
                    "XA START 'x'",
                    "INSERT INTO shop.t VALUES (1)",
                    "XA END 'x'",
                    "XA PREPARE 'x'");
            engine.process().stop(Duration.ofMinutes(1));
            engine.process().start();
            assertThat(engine.process().distrustReason()).isEmpty();

            engine.process().kill();
            engine.process().start();
            assertThat(engine.process().distrustReason()).get().asString().contains("XA transaction");
        }
    }

    @Test
    void keepsDataAcrossRestartsUntilWiped() throws Exception {
        try (TestEngine engine = new TestEngine(TestEngine.config(directory))) {
            long coldStartNanos = System.nanoTime();
            assertThat(engine.process().start()).isTrue();
            long coldReadyNanos = System.nanoTime();
            assertThat(engine.query("SELECT user, host FROM mysql.user WHERE user NOT LIKE 'm%' ORDER BY user, host"))
                    .containsExactly(
                            List.of("root", "%"),
                            List.of("shareddb_api_admin", "127.0.0.1"),
                            List.of("shareddb_api_operate", "127.0.0.1"),
                            List.of("shareddb_api_read", "127.0.0.1"),
                            List.of("shareddb_api_rows", "127.0.0.1"),
                            List.of("shareddb_api_write", "127.0.0.1"),
                            List.of("shareddb_operator", "127.0.0.1"),
                            List.of("shareddb_operator", "localhost"));
            assertThat(engine.administration().state().applied().text()).isEmpty();
            engine.execute(EngineUnderTest.isMySql() ? "SET GLOBAL super_read_only=0" : "DO 1", "CREATE DATABASE kept");
            assertThatThrownBy(engine.process()::wipe).hasMessageContaining("its engine is running");
            try (Connection client = engine.connectAsClient()) {
                assertThat(TestEngine.query(client, "SELECT CURRENT_USER()")).containsExactly(List.of("root@%"));
                assertThat(TestEngine.query(client, "SHOW DATABASES"))
                        .contains(List.of("kept"), List.of("sys"))
                        .doesNotContain(List.of("test"));
            }
            assertThat(engine.process().isAlive()).isTrue();
            assertThat(Files.readString(directory.resolve("engine.pid")).strip())
                    .isEqualTo(Long.toString(engine.process().pid()));
            engine.process().stop(Duration.ofSeconds(10));
            assertThat(engine.process().whenExited().toCompletableFuture().get(5, TimeUnit.SECONDS))
                    .isZero();
            assertThat(directory.resolve("engine-init.sql")).doesNotExist();

            long warmStartNanos = System.nanoTime();
            assertThat(engine.process().start()).isFalse();
            long warmReadyNanos = System.nanoTime();
            assertThat(engine.query("SHOW DATABASES")).contains(List.of("kept"));
            log.info(
                    "start: first={}ms restart={}ms",
                    (coldReadyNanos - coldStartNanos) / 1_000_000,
                    (warmReadyNanos - warmStartNanos) / 1_000_000);
            engine.process().kill();
            assertThat(engine.process().pid()).isZero();
            engine.process().wipe();
            assertThat(engine.process().start()).isTrue();
            assertThat(engine.query("SHOW DATABASES")).doesNotContain(List.of("kept"));
        }
        assertThat(directory.resolve("engine.pid")).doesNotExist();
    }

    /** Crash recovery completes interrupted DDL and writes it to the binlog before any replica can connect. */
    @Test
    void semiSyncIsDisabledDuringCrashRecovery() throws Exception {
        try (TestEngine engine = new TestEngine(TestEngine.config(directory))) {
            engine.process().start();
            String enabled =
                    EngineUnderTest.isMySql() ? "rpl_semi_sync_source_enabled" : "rpl_semi_sync_master_enabled";
            assertThat(engine.query("SELECT @@GLOBAL." + enabled)).containsExactly(List.of("0"));
            engine.administration().prepare();
            engine.administration().prepareToLead(1);
            assertThat(engine.query("SELECT @@GLOBAL." + enabled)).containsExactly(List.of("1"));
        }
    }

    @Test
    void retriesALoginThatTimedOutDuringStartup() throws Exception {
        ManagedEngineConfig defaults = TestEngine.config(directory);
        AtomicInteger logins = new AtomicInteger();
        DataSourceFactory busy = (host, port, account) -> new DataSourceFactory.Connections() {
            @Override
            public DataSource dataSource() {
                DataSource real = TestConnections.of(host, port, account);
                return new MysqlDataSource() {
                    private static final long serialVersionUID = 1;

                    @Override
                    public Connection getConnection() throws SQLException {
                        if (logins.incrementAndGet() == 1) {
                            throw new SQLTransientConnectionException("request timed out");
                        }
                        return real.getConnection();
                    }
                };
            }

            @Override
            public void close() {}
        };
        ManagedEngineConfig config = ManagedEngineConfig.of(
                        directory, defaults.cache(), defaults.binaries(), defaults.port(), defaults.clients(), busy)
                .withOptions(defaults.options());
        try (ManagedEngine engine = new ManagedEngine(config)) {
            engine.start();
            assertThat(engine.isAlive()).isTrue();
        }
    }

    /** The statements of an init file stand in for crash recovery, because the engine accepts no client meanwhile. */
    @Test
    @Tag(Tags.NIGHTLY)
    void startContinuesWhileTheEngineWorksAndFailsOnceItStalls() throws Exception {
        TestEngine.started(directory).close();
        String work = "SET @end = SYSDATE() + INTERVAL 9 SECOND;\n"
                + "DO IF(SYSDATE() < @end, BENCHMARK(100000, MD5(RAND())), 0);\n".repeat(5000);
        try (ManagedEngine engine = engineThatFirstRuns(work)) {
            engine.start();
        }
        try (ManagedEngine engine = engineThatFirstRuns("DO SLEEP(1);\n".repeat(600))) {
            assertThatThrownBy(engine::start).hasMessageContaining("has done no work for 6s");
        }
    }

    private ManagedEngine engineThatFirstRuns(String statements) throws IOException {
        ManagedEngineConfig config = TestEngine.config(directory);
        EngineBinaries real = config.binaries();
        Files.writeString(directory.resolve("slow.sql"), "\n" + statements);
        Path script = Files.writeString(
                directory.resolve("slow-engine"),
                "#!/bin/sh\ncat slow.sql >>engine-init.sql\nexec '" + real.server() + "' \"$@\"\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        EngineBinaries slow = new EngineBinaries(real.product(), script, real.version(), real.base(), real.share());
        return new ManagedEngine(new ManagedEngineConfig(
                directory,
                config.cache(),
                slow,
                config.port(),
                config.clients(),
                config.connections(),
                config.bufferPoolMegabytes(),
                Duration.ofSeconds(6),
                config.options()));
    }

    @Test
    void supportsNamedTimeZonesAndKeepsTheDefaultForLocalFiles() throws Exception {
        try (TestEngine engine = TestEngine.started(directory)) {
            assertThat(engine.query(
                            "SELECT CONVERT_TZ('2026-07-01 12:00','UTC','Europe/Berlin'), CONVERT_TZ('2026-01-01"
                                    + " 12:00','UTC','Europe/Berlin'), CONVERT_TZ('2037-07-01"
                                    + " 12:00','UTC','America/New_York'),"
                                    + " CONVERT_TZ('1980-07-01 12:00','UTC','Asia/Kolkata')"))
                    .containsExactly(List.of(
                            "2026-07-01 14:00:00",
                            "2026-01-01 13:00:00",
                            "2037-07-01 08:00:00",
                            "1980-07-01 17:30:00"));
            assertThat(engine.query("SELECT @@local_infile = (VERSION() LIKE '%MariaDB%')"))
                    .containsExactly(List.of("1"));
        }
    }

    @Test
    void caseOfTableNamesIsPredictedAndSupportedOnThisFileSystem() throws Exception {
        try (TestEngine engine = TestEngine.started(directory)) {
            assertThat(engine.process().administer().info().variant())
                    .isEqualTo(TableNameCase.predict(List.of(), directory))
                    .isNotEqualTo(TableNameCase.UNSUPPORTED);
        }
    }

    @Test
    void killsOrphanedEngine() throws Exception {
        TestEngine first = TestEngine.started(directory);
        // The running engine stands in for an orphan. The unrelated process must survive.
        Process unrelated = new ProcessBuilder("sleep", "60").start();
        try {
            long pid = first.process().pid();
            int killed = ManagedEngine.killOrphans(directory.resolve("data"));
            assertThat(killed).isEqualTo(1);
            assertThat(ProcessHandle.of(pid).map(ProcessHandle::isAlive).orElse(false))
                    .isFalse();
            assertThat(unrelated.isAlive()).isTrue();
            assertThat(first.process().start()).isFalse();
        } finally {
            unrelated.destroyForcibly();
            first.close();
        }
    }

    @Test
    void reportsWhyItCannotStart() throws Exception {
        ManagedEngineConfig config = TestEngine.config(directory);
        try (ServerSocket occupied = new ServerSocket(config.port(), 1, InetAddress.getLoopbackAddress());
                ManagedEngine engine = new ManagedEngine(config)) {
            assertThatThrownBy(engine::start)
                    .isInstanceOf(EngineException.class)
                    .hasMessageContaining("port " + occupied.getLocalPort() + " of the engine is in use");
        }
        try (ManagedEngine engine = new ManagedEngine(config)) {
            engine.start();
            try (ManagedEngine second = new ManagedEngine(TestEngine.config(directory))) {
                assertThatThrownBy(second::start).hasMessageContaining(directory + " is in use by another operator");
            }
        }
        boolean isMySql = EngineUnderTest.isMySql();
        String product = isMySql ? "MySQL" : "MariaDB";
        Path version = directory.resolve(isMySql ? "data/shareddb-version" : "data/mariadb_upgrade_info");
        Files.writeString(version, isMySql ? "12.3.1" : "12.3.1-MariaDB");
        try (ManagedEngine engine = new ManagedEngine(config)) {
            assertThatThrownBy(engine::start)
                    .hasMessageContaining("data of " + product + " 12.3.1 in")
                    .hasMessageContaining("cannot be downgraded");
        }
        try (ManagedEngine engine =
                new ManagedEngine(TestEngine.config(directory.resolve("x")).withOptions(List.of("--no-such-option")))) {
            assertThatThrownBy(engine::start)
                    .hasMessageContaining("engine exited during startup")
                    .hasMessageContaining("no-such-option");
        }
        Path file = Files.writeString(directory.resolve("file"), "");
        try (ManagedEngine engine = new ManagedEngine(TestEngine.config(file))) {
            assertThatThrownBy(engine::start).hasMessageContaining("cannot use " + file);
        }
        Path foreign = Files.createDirectories(directory.resolve("y/data"));
        Files.writeString(foreign.resolve("letter"), "");
        try (ManagedEngine engine = new ManagedEngine(TestEngine.config(directory.resolve("y")))) {
            assertThatThrownBy(engine::start)
                    .hasMessageContaining(foreign + " is neither empty nor a " + product + " data directory");
        }
    }

    @Test
    void findsAnInstalledEngine() throws Exception {
        EngineBinaries packaged = EngineBinaries.ofClassPath(EngineUnderTest.CACHE);
        EngineBinaries installed = EngineBinaries.installed(packaged.server());
        assertThat(installed).isEqualTo(packaged);
        assertThatThrownBy(() -> EngineBinaries.installed(directory.resolve("mariadbd")))
                .hasMessageContaining("is not an executable file");
    }

    /** A node reseeds after repeated {@link BrokenEngineException}s, and deletes its data to do so. */
    @Test
    void failureUnderNewOptionsDoesNotBlameTheData() throws Exception {
        ManagedEngineConfig config = TestEngine.config(directory).withOptions(List.of("--long-query-time=7"));
        try (ManagedEngine engine = new ManagedEngine(config)) {
            engine.start();
        }
        try (ManagedEngine engine = new ManagedEngine(config.withOptions(List.of("--long-query-tmie=7")))) {
            assertThatThrownBy(engine::start)
                    .isNotInstanceOf(BrokenEngineException.class)
                    .hasMessageContainingAll("ENGINE_OPTIONS", "long-query-tmie");
        }
        Files.writeString(directory.resolve("data/ibdata1"), "damaged");
        try (ManagedEngine engine = new ManagedEngine(config)) {
            assertThatThrownBy(engine::start).isInstanceOf(BrokenEngineException.class);
        }
    }

    @Test
    void engineIsKilledWhenItsDataIsReplaced() throws Exception {
        try (ManagedEngine engine = new ManagedEngine(TestEngine.config(directory))) {
            engine.start();
            engine.killIfDataIsLost();
            assertThat(engine.isAlive()).isTrue();

            Path data = directory.resolve("data");
            Path moved = Files.move(data, directory.resolve("moved"));
            Files.createDirectory(data);
            Files.copy(moved.resolve("shareddb-accounts-made"), data.resolve("shareddb-accounts-made"));
            engine.killIfDataIsLost();
            assertThat(engine.whenExited().toCompletableFuture().get(1, TimeUnit.MINUTES))
                    .isNotZero();
        }
    }
}
