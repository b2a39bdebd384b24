package io.shareddb.engine.mysql.relay;

import static io.shareddb.engine.mysql.TestEngine.await;
import static io.shareddb.engine.mysql.relay.ReplicationFixture.checksums;
import static io.shareddb.engine.mysql.relay.ReplicationFixture.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.engine.mysql.TestEngine;
import io.shareddb.engine.snapshot.FileSnapshots;
import io.shareddb.engine.snapshot.SnapshotFormatException;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.testing.Depth;
import io.shareddb.testing.DiskUsage;
import io.shareddb.testing.Tags;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Tests file snapshots that are taken while clients write, and the catch-up from the log afterwards. */
@Tag(Tags.CI)
@Tag(Tags.COPIES)
class FileCopyIT {
    private static final List<String> COMPARISON_QUERIES = List.of(
            "SHOW CREATE TABLE shop.t",
            "SELECT id, v, j, f, b+0, e, g, HEX(bl) FROM shop.t ORDER BY id",
            "SELECT routine_name, routine_definition FROM information_schema.routines WHERE routine_schema='shop'",
            "SELECT trigger_name, action_statement, definer FROM information_schema.triggers WHERE"
                    + " trigger_schema='shop'",
            "SELECT event_name, event_definition, definer, starts FROM information_schema.events",
            "SELECT * FROM shop.w",
            "SHOW GRANTS FOR clerk@'%'",
            "SHOW DATABASES");

    @TempDir
    Path directory;

    @Test
    @Tag(Tags.NIGHTLY)
    void engineResumesExactlyAtTheSnapshotPosition() throws Exception {
        try (ReplicationFixture fixture = new ReplicationFixture(directory)) {
            TestEngine leader = fixture.leader();
            TestEngine follower = fixture.follower();
            TestEngine target = fixture.engine(directory.resolve("c"));
            createSchema(leader);
            target.execute(
                    EngineUnderTest.isMySql() ? "SET GLOBAL super_read_only=0" : "DO 1", "CREATE DATABASE leftover");
            for (int round = 0; round < Depth.rounds("shareddb.copy.rounds", 2, 10); round++) {
                TestEngine donor = round % 2 == 0 ? leader : follower;
                Path snapshot = snapshotWhileClientsWrite(leader, donor, directory.resolve("copy"));
                EnginePosition position = load(target, snapshot);
                assertThat(position).isNotEqualTo(fixture.history.committed().position());
                assertThat(target.administration().state().readOnly()).isTrue();
                fixture.follow(target, fixture.relay());
                fixture.awaitApplied(target);
                fixture.awaitApplied(follower);
                assertSameData(target, leader);
                assertSameData(follower, leader);
                target.administration().stopFollowing();
            }
        }
    }

    @Test
    void truncatedSnapshotLeavesTheEngineUnchanged() throws Exception {
        try (ReplicationFixture fixture = new ReplicationFixture(directory)) {
            TestEngine leader = fixture.leader();
            TestEngine follower = fixture.follower();
            run(leader, "CREATE DATABASE shop", "CREATE TABLE shop.t(id INT PRIMARY KEY)");
            fixture.awaitApplied(follower);

            Path snapshot = directory.resolve("copy");
            writeSnapshot(follower, snapshot);
            Path half = directory.resolve("half");
            Files.write(half, Arrays.copyOf(Files.readAllBytes(snapshot), (int) Files.size(snapshot) / 2));
            FileSnapshots files = follower.process().fileSnapshots().orElseThrow();
            assertThatThrownBy(() -> receive(files, half)).isInstanceOf(SnapshotFormatException.class);
            assertThatThrownBy(files::install).hasMessageContaining("no copy was received");
            assertThat(directory.resolve("b").resolve(".incoming.building")).doesNotExist();
            run(leader, "INSERT INTO shop.t VALUES (1)");
            fixture.awaitApplied(follower);
            assertThat(checksums(follower)).isEqualTo(checksums(leader));

            run(leader, "CREATE TABLE shop.old(id INT PRIMARY KEY) ENGINE=MyISAM", "INSERT INTO shop.old VALUES (1)");
            fixture.awaitApplied(follower);
            if (EngineUnderTest.isMySql()) {
                assertThatThrownBy(() -> writeSnapshot(follower, snapshot)).hasMessageContaining("not an InnoDB table");
            } else {
                writeSnapshot(follower, snapshot);
            }
        }
    }

    @Test
    @Tag(Tags.MARIADB)
    @Tag(Tags.NIGHTLY)
    void leaderKeepsCommittingWhileItsRedoLogWrapsAround() throws Exception {
        try (ReplicationFixture fixture = new ReplicationFixture(directory)) {
            TestEngine leader = fixture.leader();
            Connection open = leader.connectAsClient();
            fixture.resources.add(open);
            createSchema(leader);
            leader.execute("SET GLOBAL innodb_log_file_size = 16 << 20");
            run(leader, "CREATE TABLE shop.big (id SERIAL, b LONGBLOB)");
            run(open, "BEGIN", "INSERT INTO shop.big (b) VALUES ('uncommitted')");
            AtomicInteger writes = new AtomicInteger();
            Path snapshot = copyWhile(leader, () -> {
                if (writes.incrementAndGet() <= 10) {
                    run(leader, "INSERT INTO shop.big (b) VALUES (REPEAT(UUID(), 110000))", "DO SLEEP(0.1)");
                }
            });
            run(open, "COMMIT");
            assertThat(writes).hasValueGreaterThan(10);

            TestEngine target = fixture.engine(directory.resolve("c"));
            assertThat(load(target, snapshot))
                    .isEqualTo(target.administration().state().applied());
            assertThat(target.queryValue("SELECT COUNT(*) FROM shop.big")).isEqualTo("10");
            fixture.follow(target, fixture.relay());
            fixture.awaitApplied(target);
            assertThat(checksums(target)).isEqualTo(checksums(leader));

            assertThatThrownBy(() -> copyWhile(leader, () -> run(leader, "UPDATE shop.big SET b = REVERSE(b)")))
                    .hasMessageContaining("overwrote its redo log");
        }
    }

    @Test
    @Tag(Tags.MARIADB)
    @Tag(Tags.NIGHTLY)
    void copyOfALeaderGivesWayToWaitingDdl() throws Exception {
        try (ReplicationFixture fixture = new ReplicationFixture(directory)) {
            TestEngine leader = fixture.leader();
            FutureTask<Boolean> ddl = new FutureTask<>(() -> {
                run(leader, "CREATE DATABASE shop");
                return true;
            });
            assertThatThrownBy(() -> copyWhile(leader, () -> {
                        new Thread(ddl).start();
                        leader.execute("DO SLEEP(1)"); // A slow disk.
                    }))
                    .hasMessageContaining("gave way");
            assertThat(ddl.get()).isTrue();
        }
    }

    @Test
    @Tag(Tags.MARIADB)
    @Tag(Tags.NIGHTLY)
    void tornPageIsRepairedOrFailsTheCopy() throws Exception {
        try (ReplicationFixture fixture = new ReplicationFixture(directory)) {
            TestEngine leader = fixture.leader();
            run(leader, "CREATE DATABASE shop", "CREATE TABLE shop.t (id SERIAL)");
            run(leader, "FLUSH LOCAL TABLES shop.t FOR EXPORT");
            run(leader, "INSERT INTO shop.t VALUES (1)");
            Path staged = directory.resolve("a/outgoing/shop/t.ibd");
            AtomicBoolean torn = new AtomicBoolean();
            Throwable failure = catchThrowable(() -> copyWhile(leader, () -> {
                if (Files.exists(staged)) {
                    try (RandomAccessFile file = new RandomAccessFile(staged.toFile(), "rw")) {
                        file.seek(3 * 16384 + 8192);
                        file.writeLong(-1);
                        torn.set(true);
                    }
                } else {
                    leader.execute("DO SLEEP(0.1)"); // The copier then reports after each file.
                }
            }));
            assertThat(torn).isTrue();
            if (failure == null) {
                TestEngine target = fixture.engine(directory.resolve("c"));
                load(target, directory.resolve("copy"));
                assertThat(target.queryValue("SELECT id FROM shop.t")).isEqualTo("1");
            } else {
                assertThat(failure).hasMessageContaining("exited during startup");
            }
        }
    }

    @Test
    @Tag(Tags.MARIADB)
    @Tag(Tags.NIGHTLY)
    void damagedPageThatTheRecoveryDoesNotReadFailsTheCopy() throws Exception {
        try (ReplicationFixture fixture = new ReplicationFixture(directory)) {
            TestEngine leader = fixture.leader();
            run(leader, "CREATE DATABASE shop", "CREATE TABLE shop.t (id SERIAL) SELECT seq FROM shop.seq_1_to_5000");
            run(leader, "FLUSH LOCAL TABLES shop.t FOR EXPORT");
            try (var file =
                    new RandomAccessFile(directory.resolve("a/data/shop/t.ibd").toFile(), "rw")) {
                file.seek(5 * 16384 + 8192);
                file.writeLong(-1);
            }
            assertThatThrownBy(() -> copyWhile(leader, () -> {})).hasMessageContaining("t.ibd has a wrong checksum");
        }
    }

    @Test
    @Tag(Tags.MARIADB)
    @Tag(Tags.NIGHTLY)
    void copyWaitsForAChangeThatIsLoggedButNotAcknowledged() throws Exception {
        try (ReplicationFixture fixture = new ReplicationFixture(directory)) {
            TestEngine leader = fixture.leader();
            createSchema(leader);
            for (String sql : List.of("DELETE FROM shop.t", "REVOKE SELECT ON shop.* FROM clerk", "DROP USER clerk")) {
                String position = leader.queryValue("SELECT @@gtid_binlog_pos");
                CompletableFuture<Boolean> quorum = new CompletableFuture<>();
                FutureTask<Boolean> change = new FutureTask<>(() -> {
                    run(leader, sql);
                    return true;
                });
                fixture.logThread.execute(quorum::join);
                try {
                    new Thread(change).start();
                    await(
                            sql,
                            () -> !leader.queryValue("SELECT @@gtid_binlog_pos").equals(position));
                    assertThatThrownBy(() -> copyWhile(leader, () -> {}), sql)
                            .hasMessageContaining("Lock wait timeout");
                } finally {
                    quorum.complete(true);
                }
                assertThat(change.get()).isTrue();
            }
        }
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void pageCompressedTableStaysSparse() throws Exception {
        try (ReplicationFixture fixture = new ReplicationFixture(directory)) {
            TestEngine leader = fixture.leader();
            run(
                    leader,
                    "CREATE DATABASE shop",
                    "CREATE TABLE shop.t (id INT PRIMARY KEY AUTO_INCREMENT, line TEXT) "
                            + (EngineUnderTest.isMySql() ? "COMPRESSION='zlib'" : "PAGE_COMPRESSED=1"),
                    "INSERT INTO shop.t (line) VALUES (REPEAT('line', 250))");
            for (int i = 0; i < 13; i++) {
                run(leader, "INSERT INTO shop.t (line) SELECT line FROM shop.t");
            }
            run(leader, "FLUSH LOCAL TABLES shop.t FOR EXPORT");

            TestEngine target = fixture.engine(directory.resolve("c"));
            load(target, copyWhile(leader, () -> {}));

            long original = DiskUsage.bytes(directory.resolve("a/data/shop/t.ibd"));
            assertThat(DiskUsage.bytes(directory.resolve("c/data/shop/t.ibd")))
                    .isLessThan(original * 5 / 4)
                    .isLessThan(8192 * 1000 / 2);
            assertThat(checksums(target)).isEqualTo(checksums(leader));
        }
    }

    @Test
    @Tag(Tags.MARIADB)
    @Tag(Tags.NIGHTLY)
    void logTablesArriveEmptyAndUsable() throws Exception {
        try (ReplicationFixture fixture = new ReplicationFixture(directory)) {
            TestEngine leader = fixture.leader();
            String enableLogs =
                    "SET GLOBAL log_output='TABLE,FILE', general_log=1, slow_query_log=1, long_query_time=0";
            leader.execute(enableLogs);
            createSchema(leader);

            TestEngine target = fixture.engine(directory.resolve("c"));
            load(target, copyWhile(leader, () -> {}));

            for (String variable : List.of("general_log_file", "slow_query_log_file")) {
                String file = leader.queryValue("SELECT @@GLOBAL." + variable);
                assertThat(directory.resolve("a/data").resolve(file)).isNotEmptyFile();
                assertThat(directory.resolve("c/data").resolve(file)).doesNotExist();
            }
            List<String> tables = List.of("mysql.general_log", "mysql.slow_log");
            for (String table : tables) {
                assertThat(leader.queryValue("SELECT COUNT(*) FROM " + table)).isNotEqualTo("0");
                assertThat(target.query("SELECT * FROM " + table)).isEmpty();
                assertThat(target.query("CHECK TABLE " + table))
                        .containsExactly(List.of(table, "check", "status", "OK"));
            }
            target.execute(enableLogs, "SET SESSION long_query_time=0", "DO 1");
            for (String table : tables) {
                assertThat(target.query("SELECT * FROM " + table)).isNotEmpty();
            }
        }
    }

    /** Runs {@code step} whenever the copier reports its progress. */
    private Path copyWhile(TestEngine donor, Executable step) throws Exception {
        Path snapshot = directory.resolve("copy");
        try (OutputStream out = Files.newOutputStream(snapshot)) {
            donor.process().fileSnapshots().orElseThrow().source().writeTo(out, progress -> {
                if (progress.phase().equals("copying files")) {
                    Assertions.assertDoesNotThrow(step);
                }
            });
        }
        return snapshot;
    }

    private static void createSchema(TestEngine leader) throws SQLException {
        run(
                leader,
                "CREATE DATABASE shop",
                "CREATE TABLE shop.t(id INT PRIMARY KEY AUTO_INCREMENT, v VARCHAR(50), j JSON, f FLOAT, b BIT(9),"
                        + " e ENUM('x','y'), g INT AS (CHAR_LENGTH(v)) VIRTUAL, bl BLOB)",
                "INSERT INTO shop.t(v, j, f, b, e, bl) VALUES ('ünï 😀', '{\"a\": [1, null]}', 0.1, b'101010101', 'y',"
                        + " x'00ff275c'), (NULL,NULL,NULL,NULL,NULL,NULL)",
                "CREATE TABLE shop.loaded(id INT PRIMARY KEY AUTO_INCREMENT, v VARCHAR(300), FULLTEXT KEY words (v))",
                "CREATE FUNCTION shop.twice(n INT) RETURNS INT DETERMINISTIC RETURN n * 2",
                "CREATE VIEW shop.w AS SELECT id, shop.twice(id) AS two FROM shop.t WHERE id < 3",
                "CREATE TRIGGER shop.tr BEFORE INSERT ON shop.loaded FOR EACH ROW SET NEW.v = CONCAT(NEW.v, 'ü')",
                "CREATE EVENT shop.e ON SCHEDULE EVERY 1 DAY DO DELETE FROM shop.loaded",
                "CREATE USER clerk@'%' IDENTIFIED BY 'it''s'",
                "GRANT SELECT ON shop.* TO clerk@'%'");
    }

    private static Path snapshotWhileClientsWrite(TestEngine leader, TestEngine donor, Path snapshot) throws Exception {
        AtomicBoolean stop = new AtomicBoolean();
        AtomicInteger written = new AtomicInteger();
        CompletableFuture<Void> writer = CompletableFuture.runAsync(
                () -> runWorkload(leader, stop, written), command -> new Thread(command).start());
        try {
            await("writes", () -> written.get() > 20 || writer.isDone());
            writeSnapshot(donor, snapshot);
            int writtenAtSnapshot = written.get();
            await("more writes", () -> written.get() > writtenAtSnapshot + 20 || writer.isDone());
        } finally {
            stop.set(true);
        }
        writer.join();
        return snapshot;
    }

    private static void runWorkload(TestEngine leader, AtomicBoolean stop, AtomicInteger written) {
        try (Connection client = leader.connectAsClient()) {
            while (!stop.get()) {
                int n = written.incrementAndGet();
                run(
                        client,
                        "BEGIN",
                        "INSERT INTO shop.loaded(v) VALUES (REPEAT('r', " + n % 300 + "))",
                        "INSERT INTO shop.t(v) VALUES ('" + n + "')",
                        "COMMIT",
                        "CREATE OR REPLACE VIEW shop.newest AS SELECT " + n + " AS n",
                        "DROP TABLE IF EXISTS shop.made_" + n % 5,
                        "CREATE TABLE shop.made_" + n % 5 + " (id INT PRIMARY KEY)",
                        "ALTER TABLE shop.made_" + n % 5 + " ADD COLUMN c" + n + " INT");
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void writeSnapshot(TestEngine source, Path snapshot) throws Exception {
        try (OutputStream out = Files.newOutputStream(snapshot)) {
            source.process().fileSnapshots().orElseThrow().source().writeTo(out, progress -> {});
        }
    }

    private static EnginePosition receive(FileSnapshots files, Path snapshot) throws Exception {
        try (InputStream in = Files.newInputStream(snapshot)) {
            return files.receive(in, progress -> {});
        }
    }

    private static EnginePosition load(TestEngine target, Path snapshot) throws Exception {
        FileSnapshots files = target.process().fileSnapshots().orElseThrow();
        EnginePosition position = receive(files, snapshot);
        assertThatThrownBy(files::install).hasMessageContaining("its engine is running");
        target.process().kill();
        files.install();
        assertThat(target.process().start())
                .as("the data directory was initialized again")
                .isFalse();
        target.administration().prepare();
        return position;
    }

    private static void assertSameData(TestEngine one, TestEngine other) throws Exception {
        assertThat(checksums(one)).isEqualTo(checksums(other)).hasSizeGreaterThan(4);
        for (String sql : COMPARISON_QUERIES) {
            assertThat(one.query(sql)).as(sql).isEqualTo(other.query(sql)).isNotEmpty();
        }
    }
}
