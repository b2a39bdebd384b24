package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.shareddb.engine.Credentials;
import io.shareddb.proxy.config.Consistency;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that third-party programs and drivers produce the same output on an engine, through the leader and through a
 * follower. Both proxies use the same engine.
 */
@SuppressWarnings("NullAway.Init") // Initialized by start().
@Tag(Tags.CI)
class ClientProgramsIT {
    private static final Path SCRIPTS =
            Path.of("src", "test", "resources", "clients").toAbsolutePath();

    /** An account with an ASCII password, because programs disagree on how to encode other characters. */
    private static final Credentials ACCOUNT = new Credentials("programs", "it's a \"secret\"");

    @TempDir
    static Path directory;

    private static ProxyEngine engine;
    private static TestProxy leader;
    private static TestProxy follower;

    @BeforeAll
    static void start() throws Exception {
        engine = ProxyEngine.started(directory);
        engine.execute(
                "CREATE USER programs@'%' IDENTIFIED BY 'it''s a \"secret\"'",
                "GRANT ALL ON *.* TO programs@'%' WITH GRANT OPTION");
        engine.createSequenceTables(2_000, 3_000);
        leader = TestProxy.startLeader(engine, TestProxy.config(), Accounts.single(ACCOUNT));
        follower = TestProxy.startFollower(
                leader,
                engine,
                TestProxy.config().toBuilder().consistency(Consistency.EVENTUAL).build(),
                Accounts.single(ACCOUNT));
    }

    @AfterAll
    static void stop() {
        follower.close();
        leader.close();
        engine.close();
    }

    private static List<Integer> ports() {
        return List.of(engine.port(), leader.port(), follower.port());
    }

    private static String run(List<String> command) throws IOException, InterruptedException {
        Programs.Result result = Programs.execute(directory, "", command);
        assertThat(result.exitCode())
                .as("%s:\n%s", command.get(0), result.output())
                .isZero();
        return result.output();
    }

    /**
     * Runs a script against the engine and both proxies, and compares the output. Port, user and password are appended
     * to the script's arguments.
     */
    private static void assertSameOutputEverywhere(String... command) throws IOException, InterruptedException {
        List<String> outputs = new ArrayList<>();
        for (int port : ports()) {
            List<String> fullCommand = new ArrayList<>(List.of(command));
            fullCommand.addAll(List.of(String.valueOf(port), ACCOUNT.user(), ACCOUNT.password()));
            outputs.add(run(fullCommand));
        }
        assertThat(outputs.get(0)).endsWith("done\n");
        assertThat(outputs.get(1)).as("leader").isEqualTo(outputs.get(0));
        assertThat(outputs.get(2)).as("follower").isEqualTo(outputs.get(0));
    }

    private static List<String> commandLine(String program, int port, String... extraArguments) {
        List<String> command = new ArrayList<>(List.of(
                program,
                "--host=127.0.0.1",
                "--port=" + port,
                "--user=" + ACCOUNT.user(),
                "--password=" + ACCOUNT.password()));
        command.addAll(List.of(extraArguments));
        return command;
    }

    private static String checksum(String table, String column) throws SQLException {
        return engine.queryValue(
                "SELECT CONCAT(COUNT(*), ' ', SUM(CRC32(CONCAT(id, s, " + column + ")))) FROM " + table);
    }

    @Test
    @Tag(Tags.COMPAT)
    void pyMySqlOutputMatchesTheEngine() throws Exception {
        Programs.require("/usr/bin/python3", "-c", "import pymysql");
        assertSameOutputEverywhere(
                "/usr/bin/python3", SCRIPTS.resolve("session.py").toString());
    }

    @Test
    @Tag(Tags.COMPAT)
    void mysqliAndPdoOutputMatchesTheEngine() throws Exception {
        Programs.require("php", "-r", "exit(class_exists('mysqli') && extension_loaded('pdo_mysql') ? 0 : 1);");
        assertSameOutputEverywhere("php", SCRIPTS.resolve("session.php").toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"mysql", "MariaDB"})
    @Tag(Tags.COMPAT)
    void perlDbiOutputMatchesTheEngine(String driver) throws Exception {
        Programs.require("perl", "-MDBD::" + driver, "-e", "1");
        assertSameOutputEverywhere("perl", SCRIPTS.resolve("session.pl").toString(), driver);
    }

    @ParameterizedTest
    @ValueSource(strings = {"disable", "auto"})
    @Tag(Tags.COMPAT)
    void sysbenchRunsThroughEitherNode(String prepareMode) throws Exception {
        Programs.require("sysbench", "--version");
        for (TestProxy node : List.of(leader, follower)) {
            List<String> command = new ArrayList<>(List.of(
                    "sysbench",
                    "--db-driver=mysql",
                    "--mysql-host=127.0.0.1",
                    "--mysql-port=" + node.port(),
                    "--mysql-user=" + ACCOUNT.user(),
                    "--mysql-password=" + ACCOUNT.password(),
                    "--mysql-db=test",
                    "--db-ps-mode=" + prepareMode,
                    "--tables=2",
                    "--table-size=500",
                    "--threads=4",
                    "--time=0",
                    "--events=200",
                    "oltp_read_write"));
            for (String step : List.of("prepare", "run", "cleanup")) {
                List<String> fullCommand = new ArrayList<>(command);
                fullCommand.add(step);
                assertThat(run(fullCommand)).doesNotContain("FATAL");
            }
        }
    }

    @Test
    void dumpsThroughOneNodeAreLoadedThroughAnother() throws Exception {
        Programs.require("mariadb-dump", "--version");
        Programs.require("mariadb", "--version");
        engine.execute(
                "DROP TABLE IF EXISTS test.dumped",
                "DROP PROCEDURE IF EXISTS test.dumped_procedure",
                "CREATE TABLE test.dumped (id INT PRIMARY KEY, s VARCHAR(20), b BLOB)",
                "INSERT INTO test.dumped SELECT seq, CONCAT('grün ', seq), UNHEX(SHA2(seq, 256)) FROM"
                        + " test.seq_1_to_2000",
                "CREATE OR REPLACE DEFINER = programs@'%' VIEW test.dumped_view AS SELECT s FROM test.dumped",
                "CREATE DEFINER = programs@'%' TRIGGER test.dumped_trigger BEFORE INSERT ON test.dumped FOR"
                        + " EACH ROW SET NEW.s = CONCAT(NEW.s, '!')",
                "CREATE DEFINER = programs@'%' PROCEDURE test.dumped_procedure() SELECT 1");
        String before = checksum("test.dumped", "HEX(b)");
        List<String> dumps = new ArrayList<>();
        for (int port : ports()) {
            dumps.add(run(commandLine(
                    "mariadb-dump",
                    port,
                    "--routines",
                    "--triggers",
                    "--single-transaction",
                    "--skip-dump-date",
                    "--hex-blob",
                    "test",
                    "dumped",
                    "dumped_view")));
        }
        assertThat(dumps.get(1)).isEqualTo(dumps.get(0));
        assertThat(dumps.get(2)).isEqualTo(dumps.get(0));
        engine.execute("DROP TABLE test.dumped", "DROP VIEW test.dumped_view");
        Programs.Result loaded =
                Programs.execute(directory, dumps.get(2), commandLine("mariadb", follower.port(), "test"));
        assertThat(loaded.exitCode()).as(loaded.output()).isZero();
        assertThat(checksum("test.dumped", "HEX(b)")).isEqualTo(before);
        assertThat(engine.queryValue("SELECT COUNT(*) FROM test.dumped_view")).isEqualTo("2000");
    }

    @Test
    @Tag(Tags.COMPAT)
    void mydumperOutputIsRestoredByMyloader() throws Exception {
        Programs.require("mydumper", "--version");
        Programs.require("myloader", "--version");
        engine.execute(
                "CREATE DATABASE IF NOT EXISTS many",
                "DROP TABLE IF EXISTS many.t",
                "CREATE TABLE many.t (id INT PRIMARY KEY, s VARCHAR(20))",
                "INSERT INTO many.t SELECT seq, CONCAT('row ', seq) FROM test.seq_1_to_3000");
        String before = checksum("many.t", "s");
        for (TestProxy node : List.of(leader, follower)) {
            String dump = Files.createTempDirectory(directory, "mydumper").toString();
            run(commandLine(
                    "mydumper", node.port(), "--database=many", "--outputdir=" + dump, "--threads=2", "--rows=1000"));
            engine.execute("DROP TABLE many.t");
            run(commandLine("myloader", node.port(), "--database=many", "--directory=" + dump, "--threads=2"));
            assertThat(checksum("many.t", "s")).isEqualTo(before);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc:mysql", "jdbc:mariadb"})
    void hikariPoolWorksThroughEitherNode(String scheme) throws Exception {
        engine.execute(
                "DROP TABLE IF EXISTS test.pooled",
                "CREATE TABLE test.pooled (id INT PRIMARY KEY AUTO_INCREMENT, a INT)");
        for (TestProxy node : List.of(leader, follower)) {
            HikariConfig config = new HikariConfig();
            config.setJdbcUrl(scheme + "://127.0.0.1:" + node.port()
                    + (scheme.endsWith("mysql")
                            ? "/test?sslMode=DISABLED&allowPublicKeyRetrieval=true"
                            : "/test?sslMode=disable"));
            config.setUsername(ACCOUNT.user());
            config.setPassword(ACCOUNT.password());
            config.setMaximumPoolSize(2);
            config.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
            config.setCatalog("test");
            config.setConnectionInitSql("SET time_zone = '+01:00'");
            try (HikariDataSource pool = new HikariDataSource(config)) {
                for (int i = 0; i < 6; i++) {
                    try (Connection connection = pool.getConnection();
                            Statement statement = connection.createStatement()) {
                        assertThat(connection.isValid(1)).isTrue();
                        assertThat(connection.getTransactionIsolation())
                                .isEqualTo(Connection.TRANSACTION_READ_COMMITTED);
                        assertThat(ProxyEngine.queryValue(
                                        connection, "SELECT CONCAT(@@time_zone, DATABASE(), @@autocommit + 0)"))
                                .isEqualTo("+01:00test1");
                        connection.setReadOnly(i % 2 == 0);
                        connection.setCatalog(i % 3 == 0 ? "mysql" : "test");
                        connection.setAutoCommit(false);
                        connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
                        if (i % 2 == 1) {
                            statement.executeUpdate(
                                    "INSERT INTO test.pooled (a) VALUES (" + i + ")", Statement.RETURN_GENERATED_KEYS);
                            try (ResultSet keys = statement.getGeneratedKeys()) {
                                assertThat(keys.next()).isTrue();
                            }
                        } else {
                            ProxyEngine.queryValue(connection, "SELECT COUNT(*) FROM test.pooled");
                        }
                        if (i == 3) {
                            connection.rollback();
                        } else {
                            connection.commit();
                        }
                    }
                }
            }
        }
        assertThat(engine.queryValue("SELECT COUNT(*) FROM test.pooled")).isEqualTo("4");
    }
}
