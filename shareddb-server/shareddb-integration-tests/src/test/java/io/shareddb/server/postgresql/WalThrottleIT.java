package io.shareddb.server.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import io.shareddb.junit.internal.Processes;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a bulk load pauses while the log lags, and that no fault in a pause leaves its process suspended. */
@OnPostgresFaultCluster
class WalThrottleIT {
    private static final Duration RESUME_TIMEOUT = Duration.ofSeconds(10);
    private static final int STATE = 0;
    private static final int PROCESS_GROUP = 2;

    private final TestCluster cluster;
    private final Notes notes;

    WalThrottleIT(TestCluster cluster, TestDatabase database) throws SQLException {
        this.cluster = cluster;
        this.notes = Notes.create(cluster, database.name());
    }

    @Test
    void operatorResumesTheLoadWhenTheShellIsKilled() throws Exception {
        TestNode leader = cluster.leader();
        try (Load load = new Load(notes)) {
            Processes.kill(load.freezePause());
            load.awaitResumed();
            load.statement.cancel();
            assertThatThrownBy(load.result::get).hasMessageContaining("canceling statement");
        }
        notes.add(leader, "after");
        notes.assertEverywhere("after");
    }

    @Test
    void shellResumesTheLoadWhenTheOperatorIsKilled() throws Exception {
        TestNode leader = cluster.leader();
        try (Load load = new Load(notes)) {
            long shell = load.freezePause();
            // A signal to the operator's process group would also reach this JVM.
            assertThat(stat(shell, PROCESS_GROUP)).isNotEqualTo(stat(leader.operatorPid(), PROCESS_GROUP));
            Processes.kill(leader.operatorPid());
            Processes.terminate(shell);
            Processes.resume(shell);
            load.awaitResumed();
        } finally {
            leader.kill();
            leader.start();
        }
        cluster.awaitReady();
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void shellResumesTheLoadWhileTheOperatorIsSuspended() throws Exception {
        TestNode leader = cluster.leader();
        try (Load load = new Load(notes)) {
            long shell = load.freezePause();
            Processes.suspend(leader.operatorPid());
            Processes.resume(shell);
            load.awaitResumed();
        } finally {
            leader.kill();
            leader.start();
        }
        cluster.awaitReady();
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void settingTurnsTheThrottleOff() throws Exception {
        try (TestCluster unthrottled = TestCluster.builder()
                .set(Setting.ENGINE_FAMILY, "postgresql")
                .set(Setting.LEADER_TIMEOUT, "10s")
                .set(Setting.WAL_THROTTLE, "false")
                .start()) {
            Notes table = Notes.create(unthrottled, "postgres");
            try (Load load = new Load(table);
                    Connection engine = unthrottled.leader().connectEngine("postgres")) {
                Poll.until("the load has written 100 MB", Notes.TIMEOUT, () -> {
                    assertThat(isSuspended(load.backend)).isFalse();
                    return !Engines.column(engine.createStatement(), "SELECT 1 WHERE pg_table_size('notes') > 1e8")
                            .isEmpty();
                });
                load.statement.cancel();
            }
        }
    }

    /** Returns a field of a process's status, counted from the one after its name, or "" if it has exited. */
    private static String stat(long pid, int field) {
        try {
            String stat = Files.readString(Path.of("/proc", String.valueOf(pid), "stat"));
            return stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[field];
        } catch (IOException e) {
            return "";
        }
    }

    private static boolean isSuspended(long pid) {
        return stat(pid, STATE).equals("T");
    }

    /** An endless statement that writes WAL faster than the cluster replicates it. */
    private static final class Load implements AutoCloseable {
        private final long operator;
        private final Connection connection;
        private final Statement statement;
        private final long backend;
        private final CompletableFuture<Boolean> result = new CompletableFuture<>();
        private long shell;

        Load(Notes notes) throws SQLException {
            TestNode leader = notes.cluster().leader();
            operator = leader.operatorPid();
            connection = leader.connect(notes.database());
            statement = connection.createStatement();
            backend = Long.parseLong(
                    Engines.column(statement, "SELECT pg_backend_pid()").get(0));
            new Thread(this::run).start();
        }

        private void run() {
            try {
                result.complete(statement.execute(
                        "INSERT INTO notes (note) SELECT repeat(generate_series(1, 1e9::int)::text, 200)"));
            } catch (SQLException e) {
                result.completeExceptionally(e);
            }
        }

        /** Suspends the throttle's shell within a pause, so that a fault cannot miss it. Returns the shell's ID. */
        long freezePause() {
            Poll.until("the writing process is suspended", Notes.TIMEOUT, () -> {
                Optional<ProcessHandle> found = ProcessHandle.of(operator)
                        .orElseThrow()
                        .children()
                        .filter(child -> child.info().commandLine().orElse("").contains("wal-throttle"))
                        .findAny();
                if (found.isEmpty() || !isSuspended(backend)) {
                    return false;
                }
                shell = found.get().pid();
                Processes.tryRun("kill", "-STOP", String.valueOf(shell));
                if (isSuspended(shell) && isSuspended(backend)) {
                    return true;
                }
                Processes.tryRun("kill", "-CONT", String.valueOf(shell));
                return false;
            });
            return shell;
        }

        void awaitResumed() {
            Poll.until(
                    "the writing process runs again",
                    RESUME_TIMEOUT,
                    () -> stat(backend, STATE).matches("[RSD]"));
        }

        @Override
        public void close() throws SQLException {
            connection.abort(Runnable::run);
        }
    }
}
