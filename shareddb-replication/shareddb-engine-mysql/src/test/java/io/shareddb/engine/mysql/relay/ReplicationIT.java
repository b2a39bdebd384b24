package io.shareddb.engine.mysql.relay;

import static io.shareddb.engine.mysql.TestEngine.await;
import static io.shareddb.engine.mysql.relay.ReplicationFixture.checksums;
import static io.shareddb.engine.mysql.relay.ReplicationFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.history.changes.CommitMarker;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.engine.mysql.TestEngine;
import io.shareddb.engine.mysql.capture.Capture;
import io.shareddb.engine.mysql.history.MarkerSavepoint;
import io.shareddb.log.history.TransactionCursor;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.testing.Tags;
import io.shareddb.testing.Threads;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests capture, history and relay together, with real engines and an in-memory log. */
@Tag(Tags.CI)
class ReplicationIT {
    private static final String ROW_OF_20_MB = "INSERT INTO shop.large VALUES (1, REPEAT('x', 20000000))";

    /** Syntax that MySQL does not support. */
    private static final List<String> MARIADB_ONLY = List.of("SEQUENCE", "VALUE FOR");

    private static final int CLIENTS = 12;
    private static final int ROUNDS = 250;

    @TempDir
    Path directory;

    @Test
    void replicatesEveryKindOfTransaction() throws Exception {
        try (ReplicationFixture fixture = new ReplicationFixture(directory)) {
            TestEngine leader = fixture.engine(directory.resolve("a"));
            TestEngine follower = fixture.engine(directory.resolve("b"));
            Capture capture = fixture.promote(leader, 1);
            BinlogServer relay =
                    fixture.relay(new RelayConfig("127.0.0.1", 0, 20_000, 1 << 20, Duration.ofSeconds(10), false));
            fixture.follow(follower, relay);
            writeEverything(leader);
            fixture.awaitApplied(follower);
            assertSameData(leader, follower);
            assertThat(checksums(leader)).hasSizeGreaterThan(5);
            assertThat(relay.lastSentSeq())
                    .isEqualTo(fixture.history.committed().seq());
            assertThat(fixture.captureFailure.get()).isNull();
            assertThat(capture.timings().log().getTotalCount())
                    .isEqualTo(fixture.history.committed().seq());

            // An engine that joins late receives the same transactions from the history.
            TestEngine late = fixture.engine(directory.resolve("c"));
            fixture.follow(late, fixture.relay());
            fixture.awaitApplied(late);
            assertSameData(leader, late);
        }
    }

    /**
     * A backlog reaches MariaDB as merged transactions, whose parts depend on each other and conflict across groups.
     */
    @Test
    void backlogOfDependentTransactionsIsAppliedSeriallyAndInParallel() throws Exception {
        try (ReplicationFixture fixture = new ReplicationFixture(directory)) {
            TestEngine leader = fixture.leader();
            run(
                    leader,
                    "CREATE DATABASE shop",
                    "CREATE TABLE shop.parents(id INT PRIMARY KEY, name VARCHAR(20) UNIQUE, note TEXT, FULLTEXT(note))",
                    "CREATE TABLE shop.children(id INT PRIMARY KEY, parent INT,"
                            + " FOREIGN KEY (parent) REFERENCES shop.parents(id) ON DELETE CASCADE)");
            leader.administration().expectWriters(4); // Concurrent commits then share a commit id.
            ExecutorService clients = Executors.newFixedThreadPool(4);
            List<Future<?>> writers = new ArrayList<>();
            for (int client = 0; client < 4; client++) {
                int firstId = client * 1_000;
                writers.add(clients.submit(() -> writeDependentRows(leader, firstId)));
            }
            clients.shutdown();
            for (Future<?> writer : writers) {
                writer.get(2, TimeUnit.MINUTES);
            }

            TestEngine serial = fixture.follower();
            TestEngine parallel = fixture.engine(directory.resolve("c"));
            RelayGate gate = new RelayGate(System::nanoTime);
            gate.hold(Duration.ofHours(1));
            fixture.follow(parallel, fixture.gatedRelay(RelayConfig.onLoopback(), gate));
            parallel.administration().applyInParallel(true);
            gate.open();

            for (TestEngine follower : List.of(serial, parallel)) {
                fixture.awaitApplied(follower);
                assertThat(checksums(follower)).isEqualTo(checksums(leader)).hasSize(2);
                try (Connection connection = follower.connectAsClient();
                        Statement query = connection.createStatement()) {
                    assertThat(value(query, "SELECT COUNT(*) FROM shop.parents WHERE MATCH(note) AGAINST('changed')"))
                            .isEqualTo("80");
                    assertThat(value(query, "SELECT COUNT(*) FROM shop.parents WHERE MATCH(note) AGAINST('original')"))
                            .isEqualTo("0");
                }
            }
        }
    }

    private static int writeDependentRows(TestEngine leader, int firstId) throws SQLException {
        String marker = MarkerSavepoint.sql(new CommitMarker("a".repeat(32)));
        try (Connection connection = leader.connectAsClient()) {
            run(
                    connection,
                    "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED"); // Gap locks would cause deadlocks.
            for (int id = firstId; id < firstId + 40; id++) {
                run(
                        connection,
                        "INSERT INTO shop.parents VALUES (" + id + ", 'of " + firstId + "', 'original')",
                        "BEGIN",
                        "INSERT INTO shop.children VALUES (" + id + ", " + id + ")",
                        marker,
                        "UPDATE shop.parents SET name = id, note = 'changed' WHERE id = " + id,
                        marker,
                        "COMMIT",
                        "DELETE FROM shop.parents WHERE id % 2 = 0 AND id = " + id);
            }
        }
        return firstId;
    }

    /** DDL must not count as applied before the transactions that committed earlier. Rows must be visible once their
     * position is reported as applied.
     */
    @Test
    void rowsAreVisibleOnceTheirPositionIsApplied() throws Exception {
        try (ReplicationFixture fixture = new ReplicationFixture(directory)) {
            TestEngine leader = fixture.leader();
            TestEngine follower = fixture.follower();
            run(leader, "CREATE DATABASE shop", "CREATE TABLE shop.rows_of(client INT PRIMARY KEY, n INT)");
            ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
            List<Future<List<String>>> staleReads = new ArrayList<>();
            for (int client = 0; client < CLIENTS; client++) {
                int clientId = client;
                staleReads.add(clients.submit(() -> writeAndReadBack(fixture, leader, follower, clientId)));
            }
            clients.shutdown();
            for (Future<List<String>> future : staleReads) {
                assertThat(future.get(2, TimeUnit.MINUTES)).isEmpty();
            }
        }
    }

    private static List<String> writeAndReadBack(
            ReplicationFixture fixture, TestEngine leader, TestEngine follower, int client) throws SQLException {
        List<String> staleReads = new ArrayList<>();
        try (Connection writer = leader.connectAsClient();
                Connection reader = follower.connectAsClient();
                Statement query = reader.createStatement()) {
            run(writer, "INSERT INTO shop.rows_of VALUES (" + client + ", 0)");
            for (int n = 1; n <= ROUNDS; n++) {
                run(writer, "UPDATE shop.rows_of SET n = " + n + " WHERE client = " + client);
                if (client % 4 == 0) {
                    run(writer, "DROP TABLE IF EXISTS shop.never");
                }
                EnginePosition position = fixture.history.committed().position();
                assertThat(value(
                                query,
                                fixture.flavor.sessions().awaitAppliedQuery(position, ReplicationFixture.TIMEOUT)))
                        .isEqualTo("0");
                String found = value(query, "SELECT n FROM shop.rows_of WHERE client = " + client);
                if (!found.equals(String.valueOf(n))) {
                    staleReads.add(
                            "client " + client + " wrote " + n + " and found " + found + " at " + position.text());
                }
            }
        }
        return staleReads;
    }

    private static String value(Statement statement, String query) throws SQLException {
        try (ResultSet result = statement.executeQuery(query)) {
            assertThat(result.next()).isTrue();
            return result.getString(1);
        }
    }

    private void writeEverything(TestEngine leader) throws Exception {
        List<String> statements = new ArrayList<>(List.of(
                "CREATE DATABASE shop",
                "CREATE TABLE shop.t(id INT PRIMARY KEY AUTO_INCREMENT, v TEXT, at DATETIME(6), u CHAR(36), r DOUBLE)",
                "CREATE TABLE shop.large(id INT PRIMARY KEY, v LONGTEXT)",
                "CREATE TABLE shop.my(id INT PRIMARY KEY, v TEXT) ENGINE=MyISAM",
                "CREATE TABLE shop.child(id INT PRIMARY KEY, t INT, FOREIGN KEY (t) REFERENCES shop.t(id) ON"
                        + " DELETE CASCADE)",
                "INSERT INTO shop.t(v, at, u, r) VALUES ('one', NOW(6), UUID(), RAND()), ('two', NOW(6),"
                        + " UUID(), RAND())",
                "INSERT INTO shop.child VALUES (1, 1), (2, 2)",
                "DELETE FROM shop.t WHERE id = 1",
                "SET timestamp = 1000000000",
                "INSERT INTO shop.t(v, at) VALUES ('old', NOW())",
                "SET timestamp = DEFAULT",
                "INSERT INTO shop.my VALUES (1, 'a'), (2, 'b')",
                "UPDATE shop.my SET v = CONCAT(v, v)",
                "CREATE SEQUENCE shop.s",
                "SELECT NEXT VALUE FOR shop.s",
                "SELECT NEXT VALUE FOR shop.s",
                "START TRANSACTION",
                "INSERT INTO shop.t(v) VALUES ('kept')",
                "SAVEPOINT one",
                "INSERT INTO shop.t(v) VALUES ('gone')",
                "ROLLBACK TO SAVEPOINT one",
                "SAVEPOINT two",
                "INSERT INTO shop.t(v) VALUES ('kept too')",
                "COMMIT",
                "CREATE TABLE shop.copy AS SELECT * FROM shop.t",
                "CREATE TABLE shop.alike LIKE shop.t",
                "XA START 'x1'",
                "INSERT INTO shop.t(v) VALUES ('in two phases')",
                "XA END 'x1'",
                "XA PREPARE 'x1'",
                "XA COMMIT 'x1'",
                "XA START 'x2'",
                "INSERT INTO shop.t(v) VALUES ('never')",
                "XA END 'x2'",
                "XA PREPARE 'x2'",
                "XA ROLLBACK 'x2'",
                "XA START 'x3'",
                "INSERT INTO shop.t(v) VALUES ('in one phase')",
                "XA END 'x3'",
                "XA COMMIT 'x3' ONE PHASE",
                "CREATE TRIGGER shop.tr BEFORE INSERT ON shop.t FOR EACH ROW SET NEW.u = UUID()",
                "INSERT INTO shop.t(v) VALUES ('triggered')",
                "CREATE VIEW shop.w AS SELECT id, v FROM shop.t",
                "CREATE PROCEDURE shop.p(n INT) INSERT INTO shop.t(v) SELECT CONCAT('p', n, RAND())",
                "CALL shop.p(7)",
                "CREATE FUNCTION shop.f(n INT) RETURNS INT DETERMINISTIC RETURN n + 1",
                "CREATE EVENT shop.e ON SCHEDULE EVERY 1 DAY DO INSERT INTO shop.t(v) VALUES ('event')",
                "CREATE TEMPORARY TABLE shop.temporary(id INT)",
                "INSERT INTO shop.temporary VALUES (1)",
                "INSERT INTO shop.t(v) SELECT 'from temporary' FROM shop.temporary",
                "DROP TEMPORARY TABLE shop.temporary",
                "CREATE USER someone@'%' IDENTIFIED BY 'secret'",
                "GRANT SELECT ON shop.* TO someone@'%'",
                "CREATE ROLE readers",
                "GRANT readers TO someone@'%'",
                "ALTER TABLE shop.t ADD COLUMN extra INT DEFAULT 5, ADD INDEX (at)",
                "UPDATE shop.t SET extra = id",
                "ANALYZE TABLE shop.t",
                "FLUSH TABLES",
                "RENAME TABLE shop.alike TO shop.renamed",
                "TRUNCATE TABLE shop.renamed",
                "INSERT INTO shop.renamed(v) VALUES ('COMMIT'), ('ROLLBACK')",
                "DROP TABLE shop.copy",
                ROW_OF_20_MB,
                "INSERT INTO shop.large VALUES (2, REPEAT('y', 16777150)), (3, REPEAT('z', 1048576))",
                "DELETE FROM shop.large WHERE id = 2"));
        if (EngineUnderTest.isMySql()) {
            statements.removeIf(sql -> MARIADB_ONLY.stream().anyMatch(sql::contains));
            statements.addAll(List.of(
                    "SET gtid_next='AUTOMATIC:mine'",
                    "INSERT INTO shop.t(v) VALUES ('tagged')",
                    "SET gtid_next='AUTOMATIC'",
                    "SET SESSION binlog_transaction_compression=ON",
                    "INSERT INTO shop.t(v) VALUES (REPEAT('compressed', 1000))",
                    "INSERT INTO shop.large VALUES (4, REPEAT('compressed', 2000000))"));
        }
        run(leader, statements.toArray(String[]::new));
        loadData(leader);
        insertManyRows(leader);
    }

    private void loadData(TestEngine leader) throws Exception {
        Path file = Files.writeString(directory.resolve("rows.txt"), "100\tl\u00f6aded\n101\tas well\n");
        run(
                leader,
                "CREATE TABLE shop.loaded(id INT PRIMARY KEY, v VARCHAR(20)) CHARACTER SET utf8mb4",
                "LOAD DATA INFILE '" + file + "' INTO TABLE shop.loaded CHARACTER SET utf8mb4");
    }

    /** Commits one transaction of several megabytes that consists of many events. */
    private static void insertManyRows(TestEngine leader) throws SQLException {
        try (Connection connection = leader.connectAsClient()) {
            connection.setAutoCommit(false);
            try (PreparedStatement insert =
                    connection.prepareStatement("INSERT INTO shop.large VALUES (?, REPEAT('m', 50000))")) {
                for (int i = 100; i < 200; i++) {
                    insert.setInt(1, i);
                    insert.executeUpdate();
                }
            }
            connection.commit();
        }
    }

    private static void assertSameData(TestEngine one, TestEngine other) throws Exception {
        assertThat(checksums(other)).isEqualTo(checksums(one));
        String accounts = EngineUnderTest.isMySql()
                ? "SELECT user, host, plugin, authentication_string FROM mysql.user WHERE user IN ('someone',"
                        + " 'readers')"
                : "SELECT user, host, priv FROM mysql.global_priv WHERE user IN ('someone', 'readers')";
        for (String sql : List.of(
                "SELECT table_schema, table_name, view_definition FROM information_schema.views"
                        + " WHERE table_schema = 'shop'",
                "SELECT routine_name, routine_type, routine_definition FROM information_schema.routines"
                        + " WHERE routine_schema = 'shop' ORDER BY 1",
                "SELECT trigger_name, action_statement FROM information_schema.triggers WHERE trigger_schema = 'shop'",
                "SELECT event_name, event_definition FROM information_schema.events",
                accounts,
                EngineUnderTest.isMySql() ? "SELECT 1" : "SELECT next_not_cached_value FROM shop.s",
                "SHOW GRANTS FOR someone@'%'")) {
            assertThat(other.query(sql)).as(sql).isEqualTo(one.query(sql)).isNotEmpty();
        }
    }

    @Test
    void rowIsInvisibleUntilTheLogHasIt() throws Exception { // DESIGN, promise 2
        try (ReplicationFixture fixture = new ReplicationFixture(directory)) {
            TestEngine leader = fixture.engine(directory.resolve("a"));
            fixture.promote(leader, 1);
            run(leader, "CREATE DATABASE shop", "CREATE TABLE shop.t(id INT PRIMARY KEY)");
            fixture.log.autoCommit(false);
            CompletableFuture<Void> commit = runAsync(leader, "INSERT INTO shop.t VALUES (1)");
            await("append", () -> fixture.log.pendingCount() > 0);
            await("commit to wait", () -> waitsForAcknowledgement(leader));
            assertThat(leader.queryValue("SELECT COUNT(*) FROM shop.t")).isEqualTo("0");
            assertThat(commit).isNotDone();
            fixture.log.commit(1);
            commit.get(10, TimeUnit.SECONDS);
            assertThat(leader.queryValue("SELECT COUNT(*) FROM shop.t")).isEqualTo("1");

            // The capture loses its connection before the commit, and the commit succeeds after it reconnects.
            CompletableFuture<Void> second = runAsync(leader, "INSERT INTO shop.t VALUES (2)");
            await("append", () -> fixture.log.pendingCount() > 0);
            killCaptureConnection(leader);
            await("new connection", () -> !dumpThreadIds(leader).isEmpty());
            assertThat(leader.queryValue("SELECT COUNT(*) FROM shop.t")).isEqualTo("1");
            assertThat(second).isNotDone();
            fixture.log.commit(1);
            second.get(10, TimeUnit.SECONDS);
            assertThat(leader.queryValue("SELECT COUNT(*) FROM shop.t")).isEqualTo("2");
            assertThat(fixture.captureFailure.get()).isNull();
        }
    }

    private static CompletableFuture<Void> runAsync(TestEngine engine, String... statements) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        run(engine, statements);
                    } catch (SQLException e) {
                        throw new IllegalStateException(e);
                    }
                },
                Threads.PER_TASK);
    }

    private static boolean waitsForAcknowledgement(TestEngine engine) throws SQLException {
        return engine.query("SELECT state FROM information_schema.processlist")
                .toString()
                .contains("semi-sync ACK");
    }

    private static List<String> dumpThreadIds(TestEngine engine) throws SQLException {
        return engine.query("SELECT id FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'").stream()
                .map(row -> String.valueOf(row.get(0)))
                .toList();
    }

    private static void killCaptureConnection(TestEngine leader) throws Exception {
        for (String id : dumpThreadIds(leader)) {
            leader.execute("KILL " + id);
            await("connection " + id + " to end", () -> !dumpThreadIds(leader).contains(id));
        }
    }

    @Test
    void lostConnectionsUnderLoadLoseAndRepeatNothing() throws Exception {
        try (ReplicationFixture fixture = new ReplicationFixture(directory)) {
            TestEngine leader = fixture.engine(directory.resolve("a"));
            TestEngine follower = fixture.engine(directory.resolve("b"));
            fixture.promote(leader, 1);
            BinlogServer relay = fixture.relay();
            fixture.follow(follower, relay);
            InsertLoad load = new InsertLoad(leader, 4);
            for (int round = 1; round <= 3; round++) {
                load.awaitMore(50);
                killCaptureConnection(leader); // the capture reconnects
                load.awaitMore(50);
                follower.process().kill();
                load.awaitMore(50);
                follower.process().start();
                follower.administration().prepare();
                fixture.follow(follower, relay);
            }
            load.stop();
            fixture.awaitApplied(follower);
            assertThat(follower.queryValue("SELECT COUNT(*) FROM load_test.t"))
                    .isEqualTo(Long.toString(load.written()));
            assertThat(checksums(follower)).isEqualTo(checksums(leader)).isNotEmpty();
            assertThat(fixture.captureFailure.get()).isNull();
            assertNoGaps(fixture);
        }
    }

    private static void assertNoGaps(ReplicationFixture fixture) throws Exception {
        long expected = 1;
        try (TransactionCursor cursor = fixture.history.read(1)) {
            TransactionRecord next = cursor.next(Duration.ZERO);
            while (next != null) {
                assertThat(next.seq()).isEqualTo(expected);
                assertThat(next.transactionId().text()).matches(".*[-:]" + expected);
                expected++;
                next = cursor.next(Duration.ZERO);
            }
        }
        assertThat(expected).isEqualTo(fixture.history.committed().seq() + 1);
    }

    @Test
    void thirdEngineStaysConnectedAcrossLeaderChanges() throws Exception {
        try (ReplicationFixture fixture = new ReplicationFixture(directory)) {
            TestEngine a = fixture.engine(directory.resolve("a"));
            TestEngine b = fixture.engine(directory.resolve("b"));
            TestEngine c = fixture.engine(directory.resolve("c"));
            BinlogServer relayOfA = fixture.relay();
            BinlogServer relayOfB = fixture.relay();
            BinlogServer relayOfC = fixture.relay();
            fixture.promote(a, 1);
            fixture.follow(b, relayOfB);
            fixture.follow(c, relayOfC);
            run(a, "CREATE DATABASE shop", "CREATE TABLE shop.t(id INT PRIMARY KEY AUTO_INCREMENT, v TEXT)");
            fixture.awaitApplied(c); // ensures that c is connected
            String connection = connectionOf(c);
            TestEngine leader = a;
            for (int term = 2; term <= 5; term++) {
                run(leader, "INSERT INTO shop.t(v) VALUES ('term " + term + "')");
                TestEngine next = leader == a ? b : a;
                fixture.awaitApplied(next);
                assertThat(leader.administration().closeForWrites(Duration.ofSeconds(5)))
                        .isTrue();
                TestEngine former = leader;
                fixture.promote(next, term);
                fixture.follow(former, former == a ? relayOfA : relayOfB);
                leader = next;
                run(leader, "INSERT INTO shop.t(v) VALUES ('after')");
                fixture.awaitApplied(c);
                if (!EngineUnderTest.isMySql()) { // MySQL counts heartbeats only with performance_schema
                    int heartbeats = heartbeats(c);
                    await("a heartbeat with a valid binlog position", () -> heartbeats(c) > heartbeats);
                }
            }
            fixture.awaitApplied(a == leader ? b : a);
            fixture.awaitApplied(c);
            assertThat(connectionOf(c)).isEqualTo(connection);
            assertThat(checksums(b)).isEqualTo(checksums(a)).isNotEmpty();
            assertThat(checksums(c)).isEqualTo(checksums(a));
            assertThat(c.queryValue("SELECT COUNT(*) FROM shop.t")).isEqualTo("8");
        }
    }

    private static int heartbeats(TestEngine engine) throws SQLException {
        return Integer.parseInt(engine.queryValue("SELECT variable_value FROM information_schema.global_status"
                + " WHERE variable_name = 'SLAVE_RECEIVED_HEARTBEATS'"));
    }

    /**
     * Returns the id of the thread that is connected to the relay and, on MariaDB, the number of its connections so
     * far.
     */
    private static String connectionOf(TestEngine engine) throws SQLException {
        if (EngineUnderTest.isMySql()) {
            return engine.query(
                            "SELECT id FROM information_schema.processlist WHERE state LIKE '%source to send event%'")
                    .toString();
        }
        return engine.query("SELECT id FROM information_schema.processlist WHERE command = 'Slave_IO'")
                        .toString()
                + engine.queryValue("SELECT variable_value FROM information_schema.global_status"
                        + " WHERE variable_name = 'SLAVE_CONNECTIONS'");
    }

    @Test
    void divergedEngineIsRejected() throws Exception {
        try (ReplicationFixture fixture = new ReplicationFixture(directory)) {
            TestEngine leader = fixture.engine(directory.resolve("a"));
            TestEngine follower = fixture.engine(directory.resolve("b"));
            fixture.promote(leader, 1);
            run(leader, "CREATE DATABASE shop", "CREATE DATABASE shop2", "CREATE DATABASE shop3");
            BinlogServer relay =
                    fixture.relay(new RelayConfig("127.0.0.1", 0, 1 << 20, 1 << 20, Duration.ofMillis(300), false));
            if (EngineUnderTest.isMySql()) { // MySQL needs a real errant transaction
                follower.execute("SET GLOBAL super_read_only=0", "SET sql_log_bin=1", "CREATE DATABASE errant");
            }
            for (String position : EngineUnderTest.isMySql()
                    ? List.of(follower.administration().state().applied().text())
                    : List.of("0-9-2", "0-9-3", "0-9-70")) {
                follower.administration().stopFollowing();
                follower.administration().follow(relay.address(), fixture.flavor.parsePosition(position));
                await(
                        "refusal of " + position,
                        () -> follower.administration()
                                .state()
                                .followError()
                                .filter(error -> error.contains("1236") && error.contains("must be reseeded"))
                                .isPresent());
            }
        }
    }

    /** Runs sessions that insert rows continuously. */
    private static final class InsertLoad {
        private final CompletableFuture<?>[] writers;
        private final AtomicLong written = new AtomicLong();
        private volatile boolean stopped;

        InsertLoad(TestEngine leader, int count) throws SQLException {
            run(
                    leader,
                    "CREATE DATABASE load_test",
                    "CREATE TABLE load_test.t(id BIGINT PRIMARY KEY AUTO_INCREMENT, v VARBINARY(300), KEY (v(8)))");
            writers = new CompletableFuture<?>[count];
            for (int i = 0; i < count; i++) {
                writers[i] = CompletableFuture.runAsync(() -> write(leader), command -> new Thread(command).start());
            }
        }

        private void write(TestEngine leader) {
            try (Connection connection = leader.connectAsClient();
                    PreparedStatement insert = connection.prepareStatement("INSERT INTO load_test.t(v) VALUES (?)")) {
                while (!stopped) {
                    insert.setBytes(1, ("row " + written.get()).repeat(5).getBytes(StandardCharsets.UTF_8));
                    insert.executeUpdate();
                    written.incrementAndGet();
                }
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }

        void awaitMore(int rows) {
            long target = written.get() + rows;
            await(rows + " more rows", () -> {
                for (CompletableFuture<?> writer : writers) {
                    assertThat(writer).isNotCompletedExceptionally();
                }
                return written.get() >= target;
            });
        }

        void stop() {
            stopped = true;
            CompletableFuture.allOf(writers).join();
        }

        long written() {
            return written.get();
        }
    }
}
