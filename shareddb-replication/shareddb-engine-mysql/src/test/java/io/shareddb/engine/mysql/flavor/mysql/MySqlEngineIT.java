package io.shareddb.engine.mysql.flavor.mysql;

import static io.shareddb.engine.mysql.TestEngine.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.DivergedException;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.RelayAddress;
import io.shareddb.engine.RelayEngine;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.engine.mysql.TestEngine;
import io.shareddb.engine.mysql.admin.NamedLock;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.testing.Tags;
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

/** Tests role changes on a real MySQL server. */
@Tag(Tags.MYSQL)
class MySqlEngineIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    Path directory;

    @Test
    void restartDiscardsUnacknowledgedTransactions() throws Exception {
        try (TestEngine engine = TestEngine.started(directory)) {
            engine.execute(
                    "SET GLOBAL super_read_only=0",
                    "CREATE DATABASE d",
                    "CREATE TABLE d.t (id INT PRIMARY KEY)",
                    "INSERT INTO d.t VALUES (1)");
            RelayEngine admin = engine.administration();
            String serverUuid = engine.queryValue("SELECT @@server_uuid");
            admin.prepareToLead(7);
            admin.openForWrites();
            CompletableFuture<Void> insert = executeAsync(engine, "INSERT INTO d.t VALUES (2)");
            CompletableFuture<Void> create = executeAsync(engine, "CREATE TABLE d.u (id INT PRIMARY KEY)");
            await("the engine", () -> countWaitingCommits(engine) > 0);
            assertThat(admin.closeForWrites(Duration.ofMillis(200))).isFalse();
            String id = engine.queryValue(
                    "SELECT id FROM information_schema.processlist WHERE info LIKE 'INSERT%' AND user='root'");
            engine.execute(EngineUnderTest.flavor().sessions().killStatement(Long.parseLong(id), true));
            assertThatThrownBy(() -> insert.get(200, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
            assertThat(engine.queryValue("SELECT COUNT(*) FROM d.t")).isEqualTo("1");

            engine.process().kill();
            assertThatThrownBy(() -> insert.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .hasRootCauseInstanceOf(IOException.class);
            assertThatThrownBy(create::join).hasRootCauseInstanceOf(IOException.class);
            assertThat(engine.process().start()).isFalse();
            RelayEngine restarted = engine.administration();
            restarted.prepare();
            assertThat(engine.query("SELECT id FROM d.t")).containsExactly(List.of("1"));
            assertThat(engine.query("SHOW TABLES IN d")).containsExactly(List.of("t"));
            assertThat(restarted.state().applied()).isEqualTo(MySqlPosition.EMPTY);
            assertThat(restarted.state().readOnly()).isTrue();
            assertThat(engine.queryValue("SELECT @@server_uuid")).isNotEqualTo(serverUuid);
        }
    }

    @Test
    void positionThatLacksItsOwnTransactionsMeansDivergence() throws Exception {
        try (TestEngine engine = TestEngine.started(directory)) {
            engine.execute("SET GLOBAL super_read_only=0", "SET sql_log_bin=1", "CREATE DATABASE one");
            RelayAddress unreachableRelay = new RelayAddress(
                    "127.0.0.1",
                    TestEngine.freePort(),
                    engine.process().access().account());
            assertThatThrownBy(() -> engine.administration().follow(unreachableRelay, MySqlPosition.EMPTY))
                    .isInstanceOf(DivergedException.class)
                    .hasMessageContaining(":1', which is not in ''");
        }
    }

    @Test
    void engineWithDefaultSettingsIsConfiguredAtRunTime() throws Exception {
        List<String> defaultOptions = List.of(
                "--plugin-load=",
                "--gtid-mode=OFF",
                "--enforce-gtid-consistency=OFF",
                "--binlog-row-metadata=MINIMAL",
                "--log-replica-updates=ON",
                "--relay-log-recovery=OFF",
                "--skip-replica-start=OFF");
        try (TestEngine engine = new TestEngine(TestEngine.config(directory).withOptions(defaultOptions))) {
            engine.process().start();
            assertThat(engine.queryValue("SELECT @@gtid_mode")).isEqualTo("OFF");
            engine.administration().prepare();
            assertThat(engine.query("SELECT @@gtid_mode, @@enforce_gtid_consistency, @@binlog_row_metadata,"
                            + " @@rpl_semi_sync_source_timeout, @@rpl_semi_sync_source_enabled, @@super_read_only,"
                            + " @@gtid_executed"))
                    .containsExactly(List.of("ON", "ON", "FULL", "18446744073709551615", "0", "1", ""));
            engine.administration().prepare();
            engine.administration().prepareToLead(1);
            assertThat(engine.query("SELECT @@rpl_semi_sync_source_enabled, @@sync_binlog, @@super_read_only"))
                    .containsExactly(List.of("1", "1", "1"));
        }
    }

    @Test
    void applierIsNotReconfiguredWhileSnapshotHoldsItsLock() throws Exception {
        try (TestEngine engine = TestEngine.started(directory)) {
            RelayEngine admin = engine.administration();
            RelayAddress unreachableRelay = new RelayAddress(
                    "127.0.0.1",
                    TestEngine.freePort(),
                    engine.process().access().account());
            admin.follow(unreachableRelay, MySqlPosition.EMPTY);
            assertThat(engine.queryValue("SELECT @@replica_parallel_workers")).isEqualTo("8");
            assertThat(admin.hasApplyModes()).isFalse();
            admin.applyInParallel(true);
            assertThat(engine.queryValue("SELECT @@replica_parallel_workers")).isEqualTo("8");
            assertThat(admin.state().following()).isTrue();
            try (AdminSession snapshotSession =
                    AdminSession.open(engine.process().access().administration())) {
                NamedLock.APPLIER.acquire(snapshotSession, Duration.ZERO);
                snapshotSession.execute("STOP REPLICA SQL_THREAD");
                assertThat(admin.state().following()).isTrue();
                assertThatThrownBy(() -> admin.applyInParallel(false))
                        .isInstanceOf(EngineException.class)
                        .hasMessageContaining("paused for a copy");
                NamedLock.APPLIER.release(snapshotSession);
            }
            assertThat(admin.state().following()).isFalse();
        }
    }

    @Test
    void readOnlyLockFailsWhileAnotherSessionHoldsIt() throws Exception {
        try (TestEngine engine = TestEngine.started(directory);
                AdminSession holder =
                        AdminSession.open(engine.process().access().administration());
                AdminSession waiter =
                        AdminSession.open(engine.process().access().administration())) {
            NamedLock.READ_ONLY.acquire(holder, Duration.ZERO);

            assertThatThrownBy(() -> NamedLock.READ_ONLY.acquire(waiter, Duration.ZERO))
                    .isInstanceOf(EngineException.class)
                    .hasMessageContaining("read-only mode");

            NamedLock.READ_ONLY.release(holder);
            NamedLock.READ_ONLY.acquire(waiter, Duration.ZERO);
            assertThat(holder.value("SELECT " + NamedLock.READ_ONLY.isHeldSql()))
                    .isEqualTo("1");
        }
    }

    private static CompletableFuture<Void> executeAsync(TestEngine engine, String sql) {
        return CompletableFuture.runAsync(
                () -> {
                    try (Connection client = engine.connectAsClient();
                            Statement statement = client.createStatement()) {
                        statement.execute(sql);
                    } catch (SQLException e) {
                        throw new IllegalStateException(e);
                    }
                },
                command -> new Thread(command).start());
    }

    private static int countWaitingCommits(TestEngine engine) {
        try {
            return Integer.parseInt(engine.queryValue(
                    "SELECT COUNT(*) FROM information_schema.processlist WHERE state LIKE '%semi-sync ACK%'"));
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
