package io.shareddb.engine.mysql.flavor.mariadb;

import static io.shareddb.engine.mysql.TestEngine.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.DivergedException;
import io.shareddb.engine.RelayAddress;
import io.shareddb.engine.RelayEngine;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.engine.mysql.TestEngine;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.testing.Tags;
import io.shareddb.testing.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests role changes with engines that replicate directly from each other as native semi-sync replicas. */
@Tag(Tags.MARIADB)
@Tag(Tags.CI)
class MariaDbEngineIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    Path directory;

    @Test
    void leaderAndFollowerSwapRoles() throws Exception {
        try (TestEngine first = TestEngine.started(directory.resolve("a"));
                TestEngine second = TestEngine.started(directory.resolve("b"))) {
            RelayEngine firstAdmin = first.administration();
            RelayEngine secondAdmin = second.administration();
            assertThat(firstAdmin.info().product()).isEqualTo("MariaDB");
            assertDocumentedSkipListIsAccepted(first);
            assertThat(firstAdmin.info().version())
                    .startsWith(EngineUnderTest.binaries().version() + "-MariaDB");
            assertThat(firstAdmin.state().applied()).isEqualTo(MariaDbPosition.EMPTY);
            assertThat(firstAdmin.state().originated()).isEmpty();
            assertThat(firstAdmin.state().readOnly()).isTrue();
            assertThat(firstAdmin.state().following()).isFalse();

            firstAdmin.prepareToLead(5);
            firstAdmin.openForWrites();
            follow(secondAdmin, second, first, MariaDbPosition.EMPTY);
            assertThat(second.queryValue("SELECT @@slave_parallel_threads")).isEqualTo("0");
            secondAdmin.applyInParallel(true);
            assertThat(second.queryValue("SELECT @@slave_parallel_threads")).isEqualTo("8");
            write(
                    first,
                    "CREATE DATABASE d",
                    "CREATE TABLE d.t (id INT PRIMARY KEY, text VARCHAR(20))",
                    "INSERT INTO d.t VALUES (1, 'one')",
                    "CREATE DEFINER='nobody'@'%' EVENT d.e ON SCHEDULE EVERY 1 HOUR DO INSERT INTO d.t VALUES"
                            + " (2, 'two')",
                    "CREATE EVENT d.off ON SCHEDULE EVERY 1 HOUR DISABLE DO SELECT 1");
            assertThat(firstAdmin.state().originated()).contains(MariaDbTransactionId.parse("0-105-5"));
            assertThat(secondAdmin.awaitApplied(MariaDbPosition.parse("0-105-5"), TIMEOUT))
                    .isTrue();
            assertThat(secondAdmin.awaitApplied(MariaDbPosition.parse("0-105-6"), Duration.ofMillis(50)))
                    .isFalse();
            assertThat(secondAdmin.state().applied().text()).isEqualTo("0-105-5");
            assertThat(secondAdmin.state().originated()).isEmpty();
            assertThat(secondAdmin.state().following()).isTrue();
            assertThat(secondAdmin.state().followError()).isEmpty();
            assertThat(second.query("SELECT @@sync_binlog, @@innodb_flush_log_at_trx_commit, @@server_id"))
                    .containsExactly(List.of("0", "2", "1"));
            assertThat(first.query("SELECT @@sync_binlog, @@innodb_flush_log_at_trx_commit, @@server_id"))
                    .containsExactly(List.of("1", "1", "105"));
            assertThat(second.queryValue("SELECT status FROM information_schema.events WHERE event_name='e'"))
                    .isEqualTo("SLAVESIDE_DISABLED");

            secondAdmin.applyInParallel(false);
            assertThat(second.queryValue("SELECT @@slave_parallel_threads")).isEqualTo("0");
            assertThat(secondAdmin.state().following()).isTrue();

            firstAdmin.expectWriters(16);
            assertThat(first.queryValue("SELECT @@binlog_commit_wait_count")).isEqualTo("16");

            assertThat(firstAdmin.closeForWrites(TIMEOUT)).isTrue();
            secondAdmin.stopFollowing();
            secondAdmin.prepareToLead(6);
            secondAdmin.openForWrites();
            // Appliers lose the disabled state of an event, and this test did not make the first engine record it.
            assertThat(second.query("SELECT event_name, status, definer FROM information_schema.events ORDER BY 1"))
                    .containsExactly(List.of("e", "ENABLED", "nobody@%"), List.of("off", "ENABLED", "root@%"));
            follow(firstAdmin, first, second, MariaDbPosition.parse("0-105-5"));
            write(second, "INSERT INTO d.t VALUES (3, 'three')");
            assertThat(secondAdmin.state().originated()).contains(MariaDbTransactionId.parse("0-106-6"));
            assertThat(firstAdmin.awaitApplied(MariaDbPosition.parse("0-106-6"), TIMEOUT))
                    .isTrue();
            assertThat(first.query("SELECT * FROM d.t")).containsExactly(List.of("1", "one"), List.of("3", "three"));
            assertThat(first.queryValue("SELECT @@event_scheduler")).isEqualTo("OFF");
            assertThat(first.queryValue("SELECT @@binlog_commit_wait_count")).isEqualTo("0");

            // Every step is idempotent.
            secondAdmin.prepareToLead(6);
            secondAdmin.openForWrites();
            follow(firstAdmin, first, second, MariaDbPosition.parse("0-106-6"));
            assertThat(firstAdmin.state().following()).isTrue();
            firstAdmin.stopFollowing();
            firstAdmin.stopFollowing();
        }
    }

    @Test
    void restartDiscardsUnacknowledgedTransactions() throws Exception {
        try (TestEngine engine = TestEngine.started(directory)) {
            engine.execute("CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY)", "INSERT INTO d.t VALUES (1)");
            RelayEngine admin = engine.administration();
            admin.prepareToLead(7);
            admin.openForWrites();
            CompletableFuture<Void> insert = CompletableFuture.runAsync(
                    () -> {
                        try {
                            write(engine, "INSERT INTO d.t VALUES (2)");
                        } catch (SQLException e) {
                            throw new IllegalStateException(e);
                        }
                    },
                    Threads.PER_TASK);
            await("the engine", () -> admin.state().originated().isPresent());
            assertThat(admin.state().originated()).contains(MariaDbTransactionId.parse("0-107-1"));
            assertThat(admin.closeForWrites(Duration.ofMillis(200))).isFalse();
            assertThat(admin.state().readOnly()).isFalse();

            String connectionId = engine.queryValue(
                    "SELECT id FROM information_schema.processlist WHERE info LIKE 'INSERT%' AND user='root'");
            engine.execute(engine.process().flavor().sessions().killStatement(Long.parseLong(connectionId), true));
            assertThatThrownBy(() -> insert.get(200, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);

            engine.process().kill();
            assertThatThrownBy(() -> insert.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .hasRootCauseInstanceOf(IOException.class);
            assertThat(engine.process().start()).isFalse();
            RelayEngine restarted = engine.administration();
            restarted.prepare();
            assertThat(engine.query("SELECT id FROM d.t")).containsExactly(List.of("1"));
            assertThat(restarted.state().originated()).isEmpty();
            assertThat(restarted.state().readOnly()).isTrue();
        }
    }

    @Test
    void positionOlderThanItsOwnBinlogMeansDivergence() throws Exception {
        try (TestEngine engine = TestEngine.started(directory);
                TestEngine other = TestEngine.started(directory.resolve("other"))) {
            RelayEngine admin = engine.administration();
            admin.prepareToLead(1);
            admin.openForWrites();
            other.execute("SET GLOBAL rpl_semi_sync_slave_enabled=1");
            other.administration().follow(addressOf(engine), MariaDbPosition.EMPTY);
            write(engine, "CREATE DATABASE one", "CREATE DATABASE two");
            assertThatThrownBy(() -> admin.follow(addressOf(other), MariaDbPosition.parse("0-101-1")))
                    .isInstanceOf(DivergedException.class)
                    .hasMessageContaining("0-101-2, which is not at or before '0-101-1'");
        }
    }

    private static void follow(RelayEngine follower, TestEngine followerEngine, TestEngine leader, MariaDbPosition from)
            throws SQLException {
        followerEngine.execute("SET GLOBAL rpl_semi_sync_slave_enabled=1");
        follower.follow(addressOf(leader), from);
    }

    private static RelayAddress addressOf(TestEngine leader) {
        return new RelayAddress(
                "127.0.0.1", leader.port(), leader.process().access().account());
    }

    private static void write(TestEngine engine, String... statements) throws SQLException {
        try (Connection client = engine.connectAsClient();
                Statement statement = client.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /**
     * Asserts that the {@code slave_skip_errors} value of a managed engine is accepted. The documentation recommends
     * the same value for external engines.
     */
    private static void assertDocumentedSkipListIsAccepted(TestEngine engine) throws SQLException {
        assertThat(engine.queryValue("SELECT @@slave_skip_errors")).isEqualTo("1269");
        try (AdminSession session = AdminSession.open(engine.process().access().administration())) {
            assertThat(new MariaDbExternalDialect().problems(session))
                    .noneMatch(problem -> problem.text().contains("slave_skip_errors"));
        }
    }
}
