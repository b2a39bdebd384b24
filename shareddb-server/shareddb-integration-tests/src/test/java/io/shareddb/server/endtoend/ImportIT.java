package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.shareddb.engine.mysql.managed.EngineBinaries;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports a running server with the launcher's commands. {@code .ci/install-tools} installs the sources. */
@Tag(Tags.MARIADB) // One run covers both products.
@ExpectedLog(".") // The kill causes errors.
@Tag(Tags.COPIES)
class ImportIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final List<String> OPTIONS = List.of(
            "--log-bin=binlog", "--binlog-format=ROW", "--default-time-zone=+00:00", "--loose-auto-generate-certs=ON");
    private static final String CREATE_IMPORTER =
            "CREATE USER importer IDENTIFIED BY '" + TestCluster.DEFAULT_PASSWORD + "'";
    private static final String GRANT_IMPORTER =
            "GRANT SELECT, SHOW VIEW, TRIGGER, EVENT, /*!80000 EXECUTE, */ PROCESS,"
                    + " LOCK TABLES, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO importer";

    private final List<Process> commands = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stopCommands() {
        commands.forEach(Process::destroy);
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    @Tag(Tags.CI)
    void importOfMariaDbSurvivesCrashesOfBothSidesAndFindsADifference() throws Exception {
        assertImportSurvivesCrashes("mariadbd-10.11");
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void importOfMySqlSurvivesCrashesOfBothSidesAndFindsADifference() throws Exception {
        assertImportSurvivesCrashes("mysqld");
    }

    private void assertImportSurvivesCrashes(String program) throws Exception {
        EngineBinaries binaries = EngineBinaries.find(program);

        String engine = binaries.product() == EngineBinaries.Product.MYSQL
                ? binaries.server().toString()
                : "";
        Path template = ExternalServer.createTemplate(binaries, directory.resolve("template"));
        try (ExternalServer source = new ExternalServer(
                        binaries, template, directory.resolve("source"), FreePorts.allocate(1), OPTIONS);
                TestCluster cluster = TestCluster.builder()
                        .mode(NodeMode.PROCESS)
                        .set(Setting.ENGINE_BINARY, engine)
                        .start()) {
            source.start();
            execute(
                    source,
                    CREATE_IMPORTER,
                    GRANT_IMPORTER,
                    "CREATE DATABASE shop",
                    "USE shop",
                    "CREATE TABLE orders (id INT AUTO_INCREMENT PRIMARY KEY, item VARCHAR(20),"
                            + " photo BLOB, weight FLOAT)",
                    "CREATE TABLE journal (entry TEXT)",
                    "CREATE TABLE customers (id BINARY(16) PRIMARY KEY)",
                    "INSERT INTO customers VALUES (x'ff00c3285c27a0a1f0288cbc80fe0000')",
                    "CREATE TABLE lines_of (order_id INT, n INT, FOREIGN KEY (order_id) REFERENCES orders (id))",
                    "CREATE TRIGGER audit AFTER INSERT ON orders FOR EACH ROW INSERT INTO journal VALUES (NEW.item)",
                    "CREATE USER owner IDENTIFIED BY 'secret'",
                    "GRANT SELECT ON shop.* TO owner",
                    "CREATE DEFINER=owner VIEW items AS SELECT item FROM orders",
                    "CREATE DEFINER=owner VIEW nested AS SELECT item FROM items",
                    "SET sql_mode=ANSI_QUOTES",
                    "CREATE PROCEDURE dumped() SELECT 1 AS \"a\\\" -- \";; CREATE DATABASE gained;; DO 1\n, 2",
                    "INSERT INTO orders VALUES (NULL, 'th\u00e9', x'00ff27', 1.2345678)",
                    "CREATE TABLE tags (name INT UNIQUE, n INT, KEY (n))",
                    "CREATE USER leaving",
                    "CREATE DATABASE shareddb",
                    "CREATE USER named@'app.example.org'",
                    "CREATE PROCEDURE unlogged() SET sql_log_bin=0",
                    "SET GLOBAL div_precision_increment=6",
                    "ALTER TABLE journal ENGINE=MyISAM");
            TestNode entry = cluster.follower();
            long zones = count(entry, "mysql.time_zone_name");
            assertThat(awaitExit(start("start", source, entry), 1))
                    .contains(
                            "shop.journal must be an InnoDB table",
                            "`named`@",
                            "the database shareddb",
                            "shop.unlogged",
                            "now has the source's div_precision_increment=6")
                    .matches(output -> output.contains("wrong row of `shop`.`tags`") == program.startsWith("mariadbd"))
                    .doesNotContain("Dumping");
            execute(
                    source,
                    "ALTER TABLE shop.journal ENGINE=InnoDB",
                    "DROP USER named@'app.example.org'",
                    "DROP PROCEDURE shop.unlogged",
                    "INSERT INTO shop.tags VALUES (1, 1), (NULL, 2)",
                    "DROP DATABASE shareddb",
                    "SET GLOBAL div_precision_increment=DEFAULT");
            entry.execute("CREATE USER app ACCOUNT LOCK", "GRANT INSERT ON *.* TO app");
            Path following = start("start", source, entry);
            awaitOutput(following, "The copy is complete");
            TestNode leader = cluster.leader();
            leader.kill();
            execute(
                    source,
                    "USE shop",
                    "INSERT INTO orders (item) VALUES ('during the failover')",
                    "FLUSH BINARY LOGS",
                    "DROP USER leaving",
                    "TRUNCATE mysql.time_zone_name",
                    "CREATE USER app IDENTIFIED BY 'secret'",
                    "CREATE USER 'jos\u00e9' IDENTIFIED BY 'secret'",
                    "CREATE USER Root IDENTIFIED BY 'other'",
                    "CREATE ROLE reader",
                    "GRANT SELECT ON shop.* TO reader, app",
                    "GRANT reader TO app",
                    "CREATE EVENT daily ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' DO DELETE FROM journal");
            leader.start();
            cluster.awaitHealthy(TIMEOUT);
            source.kill();
            source.start();
            execute(
                    source,
                    "USE shop",
                    "CREATE PROCEDURE logged() DO '/*!*/;\nCREATE DATABASE gained\n/*!*/;\n# at 4\nFLUSH '",
                    "CREATE EVENT e ON SCHEDULE EVERY 1 DAY DISABLE"
                            + " DO DO '/*!*/;\nCREATE DATABASE gained/*!*/;\nFLUSH '",
                    "ALTER /* not skipped? */ EVENT e COMMENT ';;'",
                    "CREATE INDEX wider ON lines_of (order_id, n)",
                    "ALTER TABLE orders ADD at TIMESTAMP(6) DEFAULT CURRENT_TIMESTAMP(6) COMMENT 'caf\u00e9'",
                    "CREATE TABLE copy AS SELECT id FROM orders",
                    "BEGIN",
                    "DELETE FROM copy LIMIT 1",
                    "SET sql_mode=ANSI_QUOTES",
                    "SAVEPOINT s",
                    "DELETE FROM copy",
                    "ROLLBACK TO s",
                    "INSERT INTO orders (item, photo) VALUES ('large', REPEAT('x', 60000))",
                    "COMMIT",
                    "BEGIN",
                    "CREATE TEMPORARY TABLE scratch (id INT)",
                    "DELETE FROM journal",
                    "ROLLBACK",
                    "SET foreign_key_checks=0",
                    "ALTER TABLE copy ADD number INT AUTO_INCREMENT PRIMARY KEY",
                    "CREATE TABLE big (value LONGBLOB)",
                    (engine.isEmpty() ? "SET STATEMENT lock_wait_timeout=5 FOR " : "")
                            + "ALTER TABLE orders ADD UNIQUE (item)",
                    "REPAIR TABLE journal",
                    "INSERT INTO big SELECT REPEAT('y', 3000000) FROM orders");
            Poll.until(
                    () -> "the import has all rows: " + read(following),
                    TIMEOUT,
                    () -> count(entry, "shop.big") == 3 || !commands.get(1).isAlive());
            assertThat(count(entry, "shop.big")).as(read(following)).isEqualTo(3);

            execute(source, "SET GLOBAL event_scheduler=OFF");
            assertThat(awaitExit(start("finish", source, entry), 1)).contains("would start to run");
            execute(source, "SET GLOBAL event_scheduler=ON");
            // Both weights print alike.
            entry.execute(
                    "UPDATE shop.orders SET weight = 1.23457 WHERE id = 1",
                    "ALTER PROCEDURE shop.logged SQL SECURITY INVOKER");
            assertThat(awaitExit(start("finish", source, entry), 1))
                    .contains("the data differs", "`shop`.`orders`", "procedure shop.logged");
            awaitOutput(following, "Another command has taken the import over");
            entry.execute(
                    "UPDATE shop.orders SET weight = 1.2345678 WHERE id = 1",
                    "ALTER PROCEDURE shop.logged SQL SECURITY DEFINER");
            execute(source, "SET GLOBAL read_only=1");
            assertThat(awaitExit(start("finish", source, entry), 1)).contains("already read-only");
            execute(source, "SET GLOBAL read_only=0");
            Path finishing = start("finish", source, entry);
            awaitOutput(finishing, "run SET GLOBAL read_only=1, event_scheduler=OFF");
            Connection privileged = source.connect();
            privileged.setAutoCommit(false);
            privileged.createStatement().execute("INSERT INTO shop.lines_of VALUES (1, 1)");
            execute(
                    source,
                    "INSERT INTO shop.orders (item) VALUES ('last')",
                    "ALTER TABLE shop.journal ADD late INT",
                    "DELETE FROM shop.tags WHERE n = 1",
                    "SET GLOBAL read_only=1, event_scheduler=OFF");
            awaitOutput(finishing, "The source still receives writes");
            privileged.commit();
            privileged.close();
            assertThat(awaitExit(finishing, 0))
                    .containsSubsequence("are equal", "Stop the application", "are equal", "The import is complete")
                    .matches(output -> output.matches("(?s)(.*?are equal){3}.*") == program.startsWith("mariadbd"))
                    .doesNotContain("Warning");

            cluster.assertEnginesEqual();
            try (Connection original = source.connect();
                    Connection app = DriverManager.getConnection(
                            "jdbc:mysql://127.0.0.1:" + entry.clientPort(), "app", "secret")) {
                assertThat(Engines.column(app.createStatement(), "SHOW GRANTS"))
                        .noneMatch(grant -> grant.contains("INSERT"));
                for (String query : List.of(
                        "SELECT CONCAT_WS('/', id, item, HEX(photo), weight + 0e0, UNIX_TIMESTAMP(at))"
                                + " FROM shop.orders",
                        "SELECT * FROM shop.journal",
                        "SELECT HEX(id) FROM shop.customers",
                        "SELECT index_name FROM information_schema.statistics WHERE table_name = 'orders' ORDER BY 1",
                        "SELECT * FROM shop.copy",
                        "SELECT n FROM shop.tags",
                        "SELECT * FROM shop.nested ORDER BY 1",
                        "SELECT * FROM shop.lines_of",
                        "SELECT column_comment FROM information_schema.columns WHERE column_name = 'at'")) {
                    assertThat(Engines.column(app.createStatement(), query))
                            .isEqualTo(Engines.column(original.createStatement(), query));
                }
            }
            entry.execute("CREATE DATABASE gained", "CALL shop.dumped()", "CALL shop.logged()");
            entry.execute("DROP EVENT shop.daily", "CREATE USER leaving");
            assertThat(count(entry, "mysql.time_zone_name")).isEqualTo(zones);
            String url = "jdbc:mysql://127.0.0.1:" + entry.clientPort();
            DriverManager.getConnection(url, "jos\u00e9", "secret").close();
            try (Connection owner = DriverManager.getConnection(url, "owner", "secret")) {
                assertThatThrownBy(() -> owner.createStatement().execute("SELECT * FROM mysql.user"))
                        .hasMessageContaining("denied");
            }
            assertThatThrownBy(() -> DriverManager.getConnection(url, "jos\u00e9", ""))
                    .hasMessageContaining("Access denied");
        }
    }

    @Test
    void busyMySqlMovesOverTlsAndNoAccountGainsARight() throws Exception {
        EngineBinaries binaries = EngineBinaries.find("mysqld");
        Path template = ExternalServer.createTemplate(binaries, directory.resolve("template"));
        try (ExternalServer source = new ExternalServer(
                        binaries, template, directory.resolve("source"), FreePorts.allocate(1), OPTIONS);
                TestCluster cluster = TestCluster.builder()
                        .nodes(1)
                        .set(Setting.ENGINE_BINARY, binaries.server().toString())
                        .start()) {
            source.start();
            execute(
                    source,
                    CREATE_IMPORTER + " REQUIRE SSL",
                    GRANT_IMPORTER,
                    "CREATE DATABASE shop",
                    "CREATE TABLE shop.orders (id SERIAL)",
                    "SET GLOBAL partial_revokes=ON",
                    "CREATE USER analyst",
                    "GRANT SELECT ON *.* TO analyst",
                    "REVOKE SELECT ON shop.* FROM analyst",
                    "SET GLOBAL binlog_group_commit_sync_delay=50000"); // Commits then overlap.
            TestNode node = cluster.leader();
            String authority = directory.resolve("source/data/ca.pem").toString(); // It certifies no host name.
            assertThat(awaitExit(start("start", source, node, "--source-ca", authority), 1))
                    .contains("subject alternative name");
            assertThat(awaitExit(start("start", source, node, "--target-ca", authority), 1))
                    .contains("certification path");

            AtomicBoolean stopped = new AtomicBoolean();
            List<FutureTask<Long>> writers = Stream.generate(() -> new FutureTask<>(() -> insertUntil(stopped, source)))
                    .limit(4)
                    .toList();
            writers.forEach(writer -> new Thread(writer).start());
            String trust = "--target-ca=" + saveCertificate(node);
            Path copying = start("start", source, node, trust);
            awaitOutput(copying, "The copy is complete");
            assertThat(read(copying)).contains("now has the source's partial_revokes='ON'");
            Path finishing = start("finish", source, node, trust);
            awaitOutput(finishing, "Stop the application");
            stopped.set(true);
            long written = 0;
            for (FutureTask<Long> writer : writers) {
                written += writer.get();
            }
            execute(source, "SET GLOBAL read_only=1");
            awaitExit(finishing, 0);

            assertThat(count(node, "shop.orders")).isEqualTo(written);
            try (Connection original = source.connect();
                    Connection copy = node.connect("shop")) {
                assertThat(Engines.column(copy.createStatement(), "SHOW GRANTS FOR analyst"))
                        .isEqualTo(Engines.column(original.createStatement(), "SHOW GRANTS FOR analyst"));
            }
        }
    }

    @Test
    void accountsOfTheSourceGainNoRights() throws Exception {
        EngineBinaries binaries = EngineBinaries.find("mariadbd-10.11");
        Path template = ExternalServer.createTemplate(binaries, directory.resolve("template"));
        try (ExternalServer source = new ExternalServer(
                        binaries, template, directory.resolve("source"), FreePorts.allocate(1), OPTIONS);
                TestCluster cluster = TestCluster.builder().nodes(1).start()) {
            source.start();
            TestNode node = cluster.leader();
            String function = "CREATE FUNCTION shop.f() RETURNS INT DETERMINISTIC SQL SECURITY INVOKER RETURN 1";
            execute(source, CREATE_IMPORTER, GRANT_IMPORTER, "CREATE DATABASE shop", function);
            execute(source, "CREATE USER twin", "CREATE DEFINER=twin PROCEDURE shop.p() DO 1");
            node.execute("CREATE USER twin");
            assertThat(awaitExit(start("start", source, node, "--skip-user=twin"), 1))
                    .contains("shop.p would get the rights");
            execute(source, "DROP PROCEDURE shop.p");
            execute(source, "GRANT INSERT ON shop.* TO PUBLIC");
            Path following = start("start", source, node);
            awaitOutput(following, "The copy is complete");

            execute(
                    source,
                    "USE shop",
                    "CREATE USER gone",
                    "GRANT SELECT ON shop.* TO gone",
                    "CREATE TABLE base (a INT)",
                    "CREATE DEFINER=gone VIEW v AS SELECT a FROM base",
                    "CREATE VIEW nested AS SELECT a FROM v",
                    "DROP USER gone",
                    "REVOKE INSERT ON shop.* FROM PUBLIC");
            Poll.until(
                    () -> "PUBLIC has lost its right: " + read(following),
                    TIMEOUT,
                    () -> count(node, "mysql.db WHERE db = 'shop'") == 0);
            assertThat(count(node, "mysql.user WHERE user = 'gone'")).isZero();

            execute(
                    source,
                    "PREPARE p FROM \"SET STATEMENT max_statement_time=LENGTH('\\\\') FOR DROP DATABASE shop -- ')"
                            + " FOR CREATE TABLE shop.t (a INT)\"",
                    "SET sql_mode=NO_BACKSLASH_ESCAPES",
                    "EXECUTE p");
            String refusal = awaitExit(following, 1).strip();
            assertThat(refusal).contains("may have read this statement differently");
            node.execute("CREATE TABLE shop.t (a INT)", "CREATE TABLE shop.taken (a INT)");
            execute(source, "CREATE TABLE shop.taken (a INT)");
            String position = refusal.substring(refusal.lastIndexOf(' ') + 1);
            assertThat(awaitExit(start("start", source, node, "--ddl-applied", position), 1))
                    .contains("'taken' already exists");
            assertThat(count(node, "mysql.proc WHERE db = 'shop'")).isOne();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mariadbd-10.11", "mysqld"})
    void ambiguousSchemaChangeStaysInItsDatabase(String program) throws Exception {
        EngineBinaries binaries = EngineBinaries.find(program);
        Path template = ExternalServer.createTemplate(binaries, directory.resolve("template"));
        try (ExternalServer source = new ExternalServer(
                        binaries, template, directory.resolve("source"), FreePorts.allocate(1), OPTIONS);
                TestCluster cluster = TestCluster.builder()
                        .nodes(2)
                        .set(
                                Setting.ENGINE_BINARY,
                                program.equals("mysqld") ? binaries.server().toString() : "")
                        .start()) {
            source.start();
            TestNode node = cluster.leader();
            execute(
                    source,
                    CREATE_IMPORTER,
                    GRANT_IMPORTER,
                    "CREATE DATABASE other",
                    "CREATE TABLE other.t (n SERIAL)");
            Path following = start("start", source, node);
            awaitOutput(following, "The copy is complete");

            execute(
                    source,
                    "SET NAMES utf8mb4 COLLATE utf8mb4_unicode_ci",
                    "CREATE DATABASE caf\u00e9",
                    "DROP DATABASE caf\u00e9",
                    "CREATE DATABASE shop",
                    "CREATE TABLE shop.\u00e9 (n BIGINT UNSIGNED, FOREIGN KEY (n) REFERENCES other.t (n))",
                    "USE shop",
                    "ALTER DATABASE /* \u00e9 */ CHARACTER SET latin1",
                    "CREATE VIEW v\u00e9 AS SELECT n FROM other.t",
                    "ALTER VIEW v\u00e9 AS SELECT n + 1 AS m FROM other.t",
                    "CREATE PROCEDURE p\u00e9() DO 1",
                    "CREATE TABLE t SELECT 1 AS n",
                    "PREPARE s FROM \"ALTER TABLE t COMMENT 'x\\\\', RENAME other.planted -- '\"",
                    "SET sql_mode=NO_BACKSLASH_ESCAPES",
                    "EXECUTE s");

            assertThat(awaitExit(following, 1)).contains("RENAME other.planted", "denied", "--ddl-applied");
            assertThat(count(node, "information_schema.tables WHERE table_schema = 'other'"))
                    .isOne();
            assertThat(count(node, "information_schema.tables WHERE table_schema = 'shop'"))
                    .isEqualTo(3);
            assertThat(count(node, "information_schema.routines WHERE routine_schema LIKE 'sh%'"))
                    .isOne();
            assertThat(count(node, "mysql.user WHERE user = 'shareddb_import'")).isZero();
            cluster.assertEnginesEqual();
        }
    }

    /** Returns the number of inserted rows, and fails if a lock blocks an insert for a second. */
    private static long insertUntil(AtomicBoolean stopped, ExternalServer source) throws SQLException {
        try (Connection connection = source.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("SET lock_wait_timeout=1");
            long rows = 0;
            while (!stopped.get()) {
                rows += statement.executeUpdate("INSERT INTO shop.orders VALUES ()");
            }
            return rows;
        }
    }

    private Path saveCertificate(TestNode node) throws IOException, GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", node.adminPort())) {
            String encoded = Base64.getMimeEncoder()
                    .encodeToString(socket.getSession().getPeerCertificates()[0].getEncoded());
            return Files.writeString(
                    directory.resolve("node.crt"),
                    "-----BEGIN CERTIFICATE-----\n" + encoded + "\n-----END CERTIFICATE-----\n");
        }
    }

    private static long count(TestNode node, String table) {
        try (Connection connection = node.connect("mysql")) {
            return Engines.column(connection.createStatement(), "SELECT 1 FROM " + table)
                    .size();
        } catch (SQLException e) {
            return 0;
        }
    }

    private static void execute(ExternalServer source, String... statements) throws SQLException {
        try (Connection connection = source.connect()) {
            for (String sql : statements) {
                connection.createStatement().execute(sql);
            }
        }
    }

    /** Starts a command, and returns the file of its output. */
    private Path start(String command, ExternalServer source, TestNode node, String... options) throws IOException {
        Path output = directory.resolve(String.valueOf(commands.size()));
        commands.add(Launcher.start(
                output,
                Map.of(
                        "SOURCE_PASSWORD",
                        TestCluster.DEFAULT_PASSWORD,
                        "TARGET_PASSWORD",
                        TestCluster.DEFAULT_PASSWORD),
                Stream.concat(
                                Stream.of(
                                        "import",
                                        command,
                                        "--source",
                                        "importer@127.0.0.1:" + source.port(),
                                        "--target",
                                        "root@127.0.0.1:" + node.clientPort(),
                                        "--dir",
                                        directory.resolve("work").toString()),
                                Stream.of(options))
                        .toList()));
        return output;
    }

    private String awaitExit(Path output, int code) throws InterruptedException {
        Process process = commands.get(Integer.parseInt(output.getFileName().toString()));
        assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as(() -> read(output))
                .isTrue();
        assertThat(process.exitValue()).as(() -> read(output)).isEqualTo(code);
        return read(output);
    }

    private void awaitOutput(Path output, String text) {
        Process process = commands.get(Integer.parseInt(output.getFileName().toString()));
        Poll.until(
                () -> text + " in: " + read(output),
                TIMEOUT,
                () -> !process.isAlive() || read(output).contains(text));
        assertThat(read(output)).contains(text);
    }

    private static String read(Path output) {
        try {
            return Files.readString(output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
