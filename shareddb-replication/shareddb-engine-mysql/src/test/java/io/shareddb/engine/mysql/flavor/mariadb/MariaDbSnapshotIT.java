package io.shareddb.engine.mysql.flavor.mariadb;

import static io.shareddb.engine.mysql.TestEngine.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.IncompleteSnapshotException;
import io.shareddb.engine.RelayAddress;
import io.shareddb.engine.RelayEngine;
import io.shareddb.engine.mysql.ContentCorpus;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.engine.mysql.TestConnections;
import io.shareddb.engine.mysql.TestEngine;
import io.shareddb.engine.snapshot.SnapshotFormatException;
import io.shareddb.engine.snapshot.SnapshotFrame;
import io.shareddb.engine.snapshot.SnapshotProgress;
import io.shareddb.engine.snapshot.SnapshotWriter;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.testing.Tags;
import io.shareddb.testing.Threads;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests snapshots with a leader, a follower that replicates directly from it, and a target engine that loads the
 * snapshots.
 */
@Tag(Tags.MARIADB)
@Tag(Tags.CI)
class MariaDbSnapshotIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    static Path directory;

    @SuppressWarnings("NullAway.Init") // Set by start().
    private static TestEngine leader;

    @SuppressWarnings("NullAway.Init") // Set by start().
    private static TestEngine follower;

    @SuppressWarnings("NullAway.Init") // Set by start().
    private static TestEngine target;

    @BeforeAll
    static void start() throws Exception {
        Path baseDirectory =
                directory.resolve(EngineUnderTest.binaries().version().toString());
        leader = TestEngine.started(baseDirectory.resolve("leader"));
        follower = TestEngine.started(baseDirectory.resolve("follower"));
        target = TestEngine.started(baseDirectory.resolve("target"));
        leader.administration().prepareToLead(3);
        leader.administration().openForWrites();
        follow(follower, MariaDbPosition.EMPTY);
        try (Connection client = leader.connectAsClient()) {
            ContentCorpus.create(client);
        }
        assertThat(follower.administration().awaitApplied(leaderPosition(), TIMEOUT))
                .isTrue();
    }

    @AfterAll
    static void stop() {
        leader.close();
        follower.close();
        target.close();
    }

    @Test
    void snapshotContainsAllData() throws Exception {
        assertThat(ContentCorpus.differences(follower, leader)).isEmpty();
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        List<SnapshotProgress> progress = new ArrayList<>();
        EnginePosition position = follower.administration().snapshotSource().writeTo(snapshot, progress::add);
        assertThat(position).isEqualTo(leaderPosition());
        assertThat(progress).isNotEmpty();
        target.execute("CREATE DATABASE IF NOT EXISTS leftover", "CREATE USER IF NOT EXISTS leftover");
        assertRefused("comes from mysql", new SnapshotFrame.Header("mysql", "8.4.3", "", 0));
        assertRefused("the same series", new SnapshotFrame.Header("mariadb", "5.5.68", "", 0));
        assertRefused("no header", new SnapshotFrame.Restart("DDL"), new SnapshotFrame.End(0));
        assertThat(target.query("SHOW DATABASES")).contains(List.of("leftover"));
        assertThat(load(snapshot.toByteArray())).isEqualTo(position);

        assertThat(ContentCorpus.differences(target, leader)).isEmpty();
        assertThat(target.query("SELECT name, status FROM mysql.event ORDER BY name"))
                .containsExactly(
                        List.of("nightly", "SLAVESIDE_DISABLED"),
                        List.of("once", "SLAVESIDE_DISABLED"),
                        List.of("sleeping", "SLAVESIDE_DISABLED"));
        assertThat(target.administration().state().originated()).isEmpty();
        assertThat(target.administration().state().applied()).isEqualTo(position);
        try (Connection clerk = TestConnections.of(
                        "127.0.0.1", target.port(), new Credentials("clerk", "clerk's password"))
                .getConnection()) {
            assertThat(TestEngine.query(clerk, "SELECT CURRENT_ROLE(), (SELECT COUNT(*) FROM shop.no_key)"))
                    .containsExactly(List.of("reader", "3000"));
        }
        try (Connection client = target.connectAsClient()) {
            assertThat(TestEngine.query(client, "SELECT shop.twice(4)")).containsExactly(List.of("8"));
        }
    }

    @Test
    void replicationResumesExactlyAtSnapshotTakenUnderLoad() throws Exception {
        for (TestEngine source : List.of(follower, leader)) {
            AtomicBoolean stop = new AtomicBoolean();
            AtomicInteger written = new AtomicInteger();
            CompletableFuture<Void> writer =
                    CompletableFuture.runAsync(() -> writeUntilStopped(stop, written), Threads.PER_TASK);
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            EnginePosition position;
            try {
                await("the engine", () -> written.get() > 20 || writer.isDone());
                position = source.administration().snapshotSource().writeTo(snapshot, ignored -> {});
                int writtenAtSnapshot = written.get();
                await("the engine", () -> written.get() > writtenAtSnapshot + 20 || writer.isDone());
            } finally {
                stop.set(true);
            }
            writer.join();
            assertThat(load(snapshot.toByteArray())).isEqualTo(position);
            assertThat(target.administration()
                            .state()
                            .applied()
                            .contains(new MariaDbTransactionId(
                                    ((MariaDbPosition) leaderPosition()).last().orElseThrow())))
                    .isFalse();
            follow(target, position);
            assertThat(target.administration().awaitApplied(leaderPosition(), TIMEOUT))
                    .as(() -> String.valueOf(target.administration().state()))
                    .isTrue();
            assertThat(ContentCorpus.differences(target, leader)).isEmpty();
            target.administration().stopFollowing();
        }
    }

    @Test
    void partialSnapshotIsNeverServed() throws Exception {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        follower.administration().snapshotSource().writeTo(snapshot, ignored -> {});
        byte[] truncated = Arrays.copyOf(snapshot.toByteArray(), snapshot.size() / 2);
        assertThatThrownBy(() -> load(truncated))
                .isInstanceOf(SnapshotFormatException.class)
                .hasMessageContaining("truncated");
        RelayEngine administration = target.administration();
        assertThatThrownBy(administration::prepare).isInstanceOf(IncompleteSnapshotException.class);
        assertThatThrownBy(() -> administration.prepareToLead(9)).isInstanceOf(IncompleteSnapshotException.class);
        target.process().kill();
        target.process().start();
        assertThatThrownBy(target.administration()::prepare).isInstanceOf(IncompleteSnapshotException.class);
        load(snapshot.toByteArray());
        target.administration().prepare();

        byte[] damaged = snapshot.toByteArray();
        damaged[damaged.length / 2] ^= 1;
        assertThatThrownBy(() -> load(damaged)).isInstanceOf(SnapshotFormatException.class);
        assertRefused(
                "has 0 rows (expected: 1)",
                new SnapshotFrame.Header("mariadb", target.queryValue("SELECT VERSION()"), "", 0),
                new SnapshotFrame.End(1));
        load(snapshot.toByteArray());
    }

    /** Writes rows until stopped, and occasionally changes the schema, a grant and a routine. */
    private static void writeUntilStopped(AtomicBoolean stop, AtomicInteger written) {
        try (Connection client = leader.connectAsClient();
                Statement statement = client.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS shop.load_a (id INT AUTO_INCREMENT PRIMARY KEY, v INT)");
            statement.execute("CREATE TABLE IF NOT EXISTS shop.load_b (id INT AUTO_INCREMENT PRIMARY KEY, v INT)");
            while (!stop.get()) {
                int i = written.incrementAndGet();
                statement.execute("BEGIN");
                statement.execute("INSERT INTO shop.load_a (v) VALUES (" + i + ")");
                statement.execute("INSERT INTO shop.load_b (v) VALUES (" + i + ")");
                statement.execute("UPDATE shop.no_key SET b=CONCAT('v', " + i + ") WHERE a=" + (i % 50));
                statement.execute("COMMIT");
                if (i % 40 == 0) {
                    statement.execute("CREATE OR REPLACE TABLE shop.moving_" + i + " (id INT) SELECT 1 AS id");
                    statement.execute("GRANT INSERT ON shop.moving_" + i + " TO clerk@'%'");
                    statement.execute("CREATE OR REPLACE FUNCTION shop.changing() RETURNS INT RETURN " + i);
                }
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void assertRefused(String reason, SnapshotFrame... frames) throws IOException {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        SnapshotWriter writer = new SnapshotWriter(snapshot);
        for (SnapshotFrame frame : frames) {
            writer.write(frame);
        }
        writer.flush();
        assertThatThrownBy(() -> load(snapshot.toByteArray())).hasMessageContaining(reason);
    }

    private static EnginePosition load(byte[] snapshot) throws Exception {
        return target.administration().snapshotLoader().load(new ByteArrayInputStream(snapshot), ignored -> {});
    }

    private static EnginePosition leaderPosition() {
        return new MariaDbPosition(
                leader.administration().state().originated().map(gtid -> ((MariaDbTransactionId) gtid).gtid()));
    }

    private static void follow(TestEngine engine, EnginePosition from) throws Exception {
        engine.execute("SET GLOBAL rpl_semi_sync_slave_enabled=1");
        engine.administration()
                .follow(
                        new RelayAddress(
                                "127.0.0.1",
                                leader.port(),
                                leader.process().access().account()),
                        from);
        // Replicas of one source need distinct server IDs. In a cluster, each replica has its own operator as its
        // source.
        engine.execute("STOP SLAVE", "SET GLOBAL server_id=" + engine.port(), "START SLAVE");
    }
}
