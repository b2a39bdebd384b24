package io.shareddb.engine.mysql.relay;

import static io.shareddb.engine.mysql.TestEngine.await;
import static io.shareddb.engine.mysql.relay.ReplicationFixture.checksums;
import static io.shareddb.engine.mysql.relay.ReplicationFixture.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.IncompleteSnapshotException;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.engine.mysql.TestConnections;
import io.shareddb.engine.mysql.TestEngine;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.testing.Tags;
import io.shareddb.testing.Threads;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests snapshots of a follower and of a leader that are taken while clients write, and the catch-up from the log
 * afterwards.
 */
@Tag(Tags.CI)
@Tag(Tags.COPIES)
class SnapshotIT {
    private static final int TABLE_COUNT = 30;

    @TempDir
    Path directory;

    @Test
    void engineResumesExactlyAtTheSnapshotPosition() throws Exception {
        try (ReplicationFixture fixture = new ReplicationFixture(directory)) {
            TestEngine leader = fixture.leader();
            TestEngine follower = fixture.follower();
            TestEngine target = fixture.engine(directory.resolve("c"));
            run(
                    leader,
                    "CREATE DATABASE shop",
                    "INSERT INTO mysql.time_zone_name VALUES ('Nowhere/Else', 1)",
                    "CREATE TABLE shop.t(id INT PRIMARY KEY AUTO_INCREMENT, v VARCHAR(50), j JSON, f FLOAT, b BIT(9),"
                            + " e ENUM('x','y'), d DATETIME(6), g INT AS (CHAR_LENGTH(v)) VIRTUAL, bl BLOB)",
                    "INSERT INTO shop.t(v, j, f, b, e, d, bl) VALUES ('ünï 😀', '{\"a\": [1, null]}', 0.1, b'101010101',"
                            + " 'y', '2026-03-29 01:30:00.123456', x'00ff275c'), (NULL,NULL,NULL,NULL,NULL,NULL,NULL)",
                    "CREATE TABLE shop.old(id INT PRIMARY KEY, v TEXT) ENGINE=MyISAM",
                    "INSERT INTO shop.old VALUES (1, 'one')",
                    "CREATE TABLE shop.appended(n INT) ENGINE=" + (EngineUnderTest.isMySql() ? "MyISAM" : "Aria"),
                    "CREATE TABLE shop.moods(e ENUM('a''?)', '😀', '😁') NOT NULL DEFAULT '😁',"
                            + " s SET('a', '😀') CHARSET utf16 DEFAULT 'a,😀',"
                            + " v VARCHAR(9) NOT NULL DEFAULT 'it''s 😀?',"
                            + " c CHAR(1) CHARSET cp1250 DEFAULT X'81', f FLOAT NOT NULL DEFAULT 1.2345678,"
                            + " g FLOAT UNSIGNED DEFAULT 16777215, n CHAR(1) COMMENT ' DEFAULT ''?'' ')"
                            + " COLLATE utf8mb4_bin",
                    "INSERT INTO shop.moods(e) VALUES (1), (2), (3)",
                    "CREATE FUNCTION shop.twice(n INT) RETURNS INT DETERMINISTIC RETURN n * 2",
                    "CREATE VIEW shop.z AS SELECT id, shop.twice(id) AS two FROM shop.old",
                    "CREATE VIEW shop.w AS SELECT COUNT(*) AS n, 'ü' AS u FROM shop.z",
                    "CREATE TABLE shop.loaded(id INT PRIMARY KEY AUTO_INCREMENT, v VARCHAR(300))",
                    "CREATE TRIGGER shop.tr BEFORE INSERT ON shop.old FOR EACH ROW SET NEW.v = CONCAT(NEW.v, 'ü')",
                    "CREATE EVENT shop.e ON SCHEDULE EVERY 1 DAY DO DELETE FROM shop.old",
                    "CREATE USER clerk@'%' IDENTIFIED BY 'it''s'",
                    "CREATE ROLE reader",
                    "GRANT SELECT ON shop.* TO reader",
                    "GRANT reader TO clerk@'%'",
                    "SET DEFAULT ROLE reader " + (EngineUnderTest.isMySql() ? "TO" : "FOR") + " clerk@'%'");
            if (EngineUnderTest.isMySql()) {
                follower.execute("SET GLOBAL partial_revokes=ON");
                run(leader, MySqlAccountSample.STATEMENTS);
            }
            for (TestEngine source : List.of(follower, leader)) {
                byte[] snapshot = snapshotDuring(leader, source, SnapshotIT::writeRows);
                target.execute(
                        EngineUnderTest.isMySql() ? "SET GLOBAL super_read_only=0" : "DO 1",
                        "CREATE DATABASE IF NOT EXISTS leftover",
                        "CREATE USER leftover@'%'");
                EnginePosition position = load(target, snapshot);
                assertThat(target.administration().state().applied()).isEqualTo(position);
                assertThat(target.administration().state().readOnly()).isTrue();
                assertThat(position).isNotEqualTo(fixture.history.committed().position());
                fixture.follow(target, fixture.relay());
                fixture.awaitApplied(target);
                fixture.awaitApplied(follower);
                assertSameData(target, leader);
                assertThat(target.queryValue("SELECT COUNT(*) FROM mysql.time_zone_name WHERE name='Nowhere/Else'"))
                        .isEqualTo("1");
                assertSameData(follower, leader);
                if (EngineUnderTest.isMySql()) {
                    assertThat(MySqlAccountSample.content(target)).isEqualTo(MySqlAccountSample.content(leader));
                    assertThat(MySqlAccountSample.content(follower)).isEqualTo(MySqlAccountSample.content(leader));
                    MySqlAccountSample.assertLogins(target);
                }
                target.administration().stopFollowing();
            }
            assertPartialSnapshotIsNeverServed(target, snapshotDuring(leader, follower, SnapshotIT::writeRows));
        }
    }

    @Test
    @Tag(Tags.MYSQL)
    void jsonValuesThatTextCannotExpressStopARowCopy() throws Exception {
        try (TestEngine engine = TestEngine.started(directory)) {
            engine.administration().openForWrites();
            engine.execute("CREATE DATABASE shop", "CREATE TABLE shop.t (j JSON)");
            SnapshotSource source = engine.administration().snapshotSource();
            for (String value : List.of("NOW()", "1.50", "X'00'")) {
                engine.execute("INSERT INTO shop.t VALUES (JSON_OBJECT('a', JSON_ARRAY(" + value + ")))");
                ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
                assertThatThrownBy(() -> source.writeTo(snapshot, progress -> {}))
                        .hasMessageContaining("JSON column `shop`.`t`.`j`");
                engine.execute("UPDATE shop.t SET j = JSON_ARRAY(1.5, '1.50', 1e300, 'é😀', NULL)");
                source.writeTo(snapshot, progress -> {});
            }
            engine.execute(
                    "INSERT INTO shop.t VALUES (JSON_ARRAY(NOW()))",
                    "ALTER TABLE shop.t MODIFY j JSON COMMENT 'copy as text'");
            source.writeTo(new ByteArrayOutputStream(), progress -> {});
        }
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void onlyStoredColumnsThatWouldChangeStopARowCopy() throws Exception {
        try (TestEngine engine = TestEngine.started(directory)) {
            engine.administration().openForWrites();
            engine.execute("CREATE DATABASE shop CHARSET utf8mb4", """
                    CREATE TABLE shop.t (n INT, at TIMESTAMP NULL, f FLOAT AS (n / 7.0) STORED,
                      d DECIMAL(5,2) AS (n / 3) STORED, c CHAR(9) AS (CONCAT(n, 'é''; ')) STORED,
                      cut VARCHAR(2) AS (REPEAT(n, 9)) STORED, e ENUM('x', 'Y') AS (IF(n, 'y', 'x')) STORED,
                      j JSON AS (JSON_OBJECT('a.b', n / 2)) STORED, day DATE AS (DATE(at)) STORED)""");
            engine.execute("INSERT IGNORE INTO shop.t (n) VALUES (5), (NULL)");
            SnapshotSource source = engine.administration().snapshotSource();
            source.writeTo(new ByteArrayOutputStream(), progress -> {});

            String day = "ALTER TABLE shop.t MODIFY day DATE AS (DATE(at)) STORED COMMENT 'recompute in copies'";
            engine.execute("SET time_zone = '+09:00'", "INSERT INTO shop.t (at) VALUES ('2024-05-02 03:00')");
            assertThatThrownBy(() -> source.writeTo(new ByteArrayOutputStream(), progress -> {}))
                    .hasMessageContaining("generated column `shop`.`t`.`day`");
            engine.execute("SET time_zone = '+09:00', sql_mode = ''", day);
            source.writeTo(new ByteArrayOutputStream(), progress -> {});
        }
    }

    @Test
    @Tag(Tags.MARIADB)
    @Tag(Tags.NIGHTLY)
    void aRowCopyCallsNoFunctionThatALiteralHides() throws Exception {
        try (TestEngine engine = TestEngine.started(directory)) {
            engine.administration().openForWrites();
            engine.execute(
                    "CREATE DATABASE shop",
                    "CREATE TABLE shop.calls (account TEXT) ENGINE=MyISAM",
                    "CREATE FUNCTION shop.f() RETURNS TEXT READS SQL DATA SQL SECURITY INVOKER"
                            + " BEGIN INSERT INTO shop.calls VALUES (CURRENT_USER()); RETURN ''; END",
                    "CREATE TABLE shop.t (s BLOB, g BLOB AS (CONCAT(s, _binary'a'''',shop.f(),''''b')) STORED)",
                    "INSERT INTO shop.t (s) VALUES ('')");
            SnapshotSource source = engine.administration().snapshotSource();
            Throwable failure = catchThrowable(() -> source.writeTo(new ByteArrayOutputStream(), progress -> {}));
            assertThat(engine.query("SELECT * FROM shop.calls")).isEmpty();
            assertThat(failure).hasMessageContaining("ambiguously");
        }
    }

    /** One iteration of a client's workload. */
    private interface WorkloadStep {
        void run(Statement statement, int number) throws SQLException;
    }

    private static byte[] snapshotDuring(TestEngine leader, TestEngine source, WorkloadStep step) throws Exception {
        AtomicBoolean stop = new AtomicBoolean();
        AtomicInteger written = new AtomicInteger();
        CompletableFuture<Void> writer = CompletableFuture.runAsync(
                () -> runWorkload(leader, stop, written, step), command -> new Thread(command).start());
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        try {
            await("writes", () -> written.get() > 20 || writer.isDone());
            source.administration().snapshotSource().writeTo(snapshot, progress -> {});
            int writtenAtSnapshot = written.get();
            await("more writes", () -> written.get() > writtenAtSnapshot + 20 || writer.isDone());
        } finally {
            stop.set(true);
        }
        writer.join();
        return snapshot.toByteArray();
    }

    private static void runWorkload(TestEngine leader, AtomicBoolean stop, AtomicInteger written, WorkloadStep step) {
        try (Connection client = leader.connectAsClient();
                Statement statement = client.createStatement()) {
            while (!stop.get()) {
                try {
                    step.run(statement, written.incrementAndGet());
                } catch (SQLTransactionRollbackException e) { // 10.11 occasionally rolls back a DROP TABLE
                    statement.execute("ROLLBACK");
                }
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void writeRows(Statement statement, int number) throws SQLException {
        statement.execute("BEGIN");
        statement.execute("INSERT INTO shop.loaded(v) VALUES (REPEAT('r', " + number % 300 + "))");
        statement.execute("INSERT INTO shop.t(v) VALUES ('" + number + "')");
        statement.execute("COMMIT");
        statement.execute("INSERT INTO shop.appended VALUES (" + number + ")"); // A repeated row would remain.
        statement.execute("REPLACE INTO shop.old VALUES (" + number % 7 + ", '" + number + "')");
    }

    private static void runDdl(Statement statement, int number) throws SQLException {
        statement.execute("CREATE OR REPLACE VIEW shop.newest AS SELECT " + number + " AS n");
        statement.execute("DROP TABLE IF EXISTS shop.made_" + number % TABLE_COUNT);
        statement.execute(
                "CREATE TABLE shop.made_" + number % TABLE_COUNT + " (id INT PRIMARY KEY, c" + number + " INT)");
        statement.execute("INSERT INTO shop.made_" + number % TABLE_COUNT + " VALUES (1, " + number + ")");
    }

    /** A snapshot that restarted on every DDL statement would never complete in this test. */
    @Test
    void snapshotCompletesDuringContinuousDdl() throws Exception {
        try (ReplicationFixture fixture = new ReplicationFixture(directory)) {
            TestEngine leader = fixture.leader();
            TestEngine follower = fixture.follower();
            TestEngine target = fixture.engine(directory.resolve("c"));
            run(leader, "CREATE DATABASE shop");
            for (TestEngine source : List.of(follower, leader)) {
                target.execute(EngineUnderTest.isMySql() ? "SET GLOBAL super_read_only=0" : "DO 1");
                load(target, snapshotDuring(leader, source, SnapshotIT::runDdl));
                fixture.follow(target, fixture.relay());
                fixture.awaitApplied(target);
                fixture.awaitApplied(follower);
                Map<String, String> tables = checksums(leader);
                assertThat(tables).hasSizeGreaterThan(TABLE_COUNT / 2);
                assertThat(checksums(target)).isEqualTo(tables);
                assertThat(checksums(follower)).isEqualTo(tables);
                assertThat(target.query("SELECT n FROM shop.newest"))
                        .isEqualTo(leader.query("SELECT n FROM shop.newest"));
                target.administration().stopFollowing();
            }
        }
    }

    /**
     * ALTER TABLE holds its table lock while it waits for the snapshot, so the snapshot must not start before it has
     * completed.
     */
    @Test
    void snapshotDoesNotDeadlockWithAlterTable() throws Exception {
        try (ReplicationFixture fixture = new ReplicationFixture(directory)) {
            TestEngine leader = fixture.leader();
            TestEngine follower = fixture.follower();
            run(
                    leader,
                    "CREATE DATABASE shop",
                    "CREATE TABLE shop.large(id INT PRIMARY KEY AUTO_INCREMENT, v VARCHAR(200))",
                    "INSERT INTO shop.large(v) VALUES (REPEAT('x', 200))");
            for (int doubled = 0; doubled < 17; doubled++) {
                run(leader, "INSERT INTO shop.large(v) SELECT v FROM shop.large");
            }
            fixture.awaitApplied(follower);
            run(leader, "ALTER TABLE shop.large ADD COLUMN w INT, ALGORITHM=COPY");
            await(
                    "the change to arrive",
                    () -> !follower.query(
                                    "SELECT 1 FROM information_schema.processlist WHERE info LIKE 'ALTER TABLE shop.large%'")
                            .isEmpty());
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            assertTimeoutPreemptively(
                    ReplicationFixture.TIMEOUT.dividedBy(2), // shorter than the lock wait timeout
                    () -> follower.administration().snapshotSource().writeTo(snapshot, progress -> {}));
            fixture.awaitApplied(follower);
            assertThat(checksums(follower)).isEqualTo(checksums(leader));
        }
    }

    /** Any client of an external engine may read the tables while they are being loaded. */
    @Test
    void readersDoNotBlockSnapshotLoading() throws Exception {
        try (ReplicationFixture fixture = new ReplicationFixture(directory)) {
            TestEngine leader = fixture.leader();
            TestEngine target = fixture.engine(directory.resolve("c"));
            run(
                    leader,
                    "CREATE DATABASE shop",
                    "CREATE TABLE shop.read_meanwhile(id INT PRIMARY KEY AUTO_INCREMENT, v INT)",
                    "INSERT INTO shop.read_meanwhile(v) VALUES (1)");
            for (int doubled = 0; doubled < 11; doubled++) {
                run(leader, "INSERT INTO shop.read_meanwhile(v) SELECT v FROM shop.read_meanwhile");
            }
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            leader.administration().snapshotSource().writeTo(snapshot, progress -> {});
            target.execute(EngineUnderTest.isMySql() ? "SET GLOBAL super_read_only=0" : "DO 1");
            AtomicBoolean stop = new AtomicBoolean();
            AtomicInteger reads = new AtomicInteger();
            CompletableFuture<Void> reading =
                    CompletableFuture.runAsync(() -> read(target, stop, reads), Threads.PER_TASK);
            try {
                for (int round = 0; round < 3; round++) {
                    assertTimeoutPreemptively(ReplicationFixture.TIMEOUT, () -> load(target, snapshot.toByteArray()));
                }
            } finally {
                stop.set(true);
            }
            reading.get(ReplicationFixture.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(reads.get()).isPositive();
            assertThat(checksums(target)).isEqualTo(checksums(leader));
        }
    }

    private static void read(TestEngine target, AtomicBoolean stop, AtomicInteger reads) {
        while (!stop.get()) {
            try {
                target.query("SELECT COUNT(v) FROM shop.read_meanwhile");
                reads.incrementAndGet();
            } catch (SQLException e) {
                assertThat(e.getMessage()).isNotNull(); // the table is missing, or was just created
            }
        }
    }

    private static void assertPartialSnapshotIsNeverServed(TestEngine target, byte[] snapshot) throws Exception {
        assertThatThrownBy(() -> load(target, Arrays.copyOf(snapshot, snapshot.length / 2)))
                .hasMessageContaining("truncated");
        assertThatThrownBy(target.administration()::prepare).isInstanceOf(IncompleteSnapshotException.class);
        target.process().kill();
        target.process().start();
        assertThatThrownBy(target.administration()::prepare).isInstanceOf(IncompleteSnapshotException.class);
        load(target, snapshot);
        target.administration().prepare();
    }

    private static EnginePosition load(TestEngine target, byte[] snapshot) throws Exception {
        return target.administration().snapshotLoader().load(new ByteArrayInputStream(snapshot), progress -> {});
    }

    private static void assertSameData(TestEngine one, TestEngine other) throws Exception {
        assertThat(checksums(one)).isEqualTo(checksums(other)).hasSize(5);
        for (String sql : List.of(
                "SHOW CREATE TABLE shop.t",
                "SELECT id, v, j, f, b+0, e, d, g, HEX(bl) FROM shop.t ORDER BY id",
                "SELECT routine_name, routine_definition FROM information_schema.routines WHERE routine_schema='shop'",
                "SELECT trigger_name, action_statement, definer FROM information_schema.triggers"
                        + " WHERE trigger_schema='shop'",
                "SELECT event_name, event_definition, definer, starts FROM information_schema.events",
                "SELECT HEX(e), HEX(s), HEX(DEFAULT(e)), HEX(DEFAULT(s)), HEX(DEFAULT(v)), HEX(DEFAULT(c)),"
                        + " CAST(DEFAULT(f) AS DOUBLE), CAST(DEFAULT(g) AS DOUBLE) FROM shop.moods",
                "SELECT column_type, column_default, column_comment FROM information_schema.columns"
                        + " WHERE table_name='moods' ORDER BY ordinal_position",
                "SELECT * FROM shop.w",
                "SHOW GRANTS FOR clerk@'%'",
                "SHOW DATABASES")) {
            assertThat(one.query(sql)).as(sql).isEqualTo(other.query(sql)).isNotEmpty();
        }
        Credentials clerk = new Credentials("clerk", "it's");
        try (Connection connection =
                TestConnections.of("127.0.0.1", one.port(), clerk).getConnection()) {
            assertThat(TestEngine.query(connection, "SELECT COUNT(*) > 20 FROM shop.loaded"))
                    .containsExactly(List.of("1"));
        }
    }
}
