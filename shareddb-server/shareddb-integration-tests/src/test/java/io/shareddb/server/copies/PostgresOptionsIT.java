package io.shareddb.server.copies;

import static io.shareddb.junit.internal.Engines.column;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import io.shareddb.server.endtoend.BackupClient;
import io.shareddb.server.postgresql.PostgresPrograms;
import io.shareddb.testing.Tags;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** Runs the life cycle with preloaded extensions, and with a limit that the recovery of the WAL needs. */
@Tag(Tags.POSTGRESQL)
class PostgresOptionsIT extends OptionsLifeCycle {
    private static final String SCHEDULERS = "SELECT pid FROM pg_stat_activity WHERE application_name ~ 'pg_cron'";

    /** The packaged engine has no pg_cron. */
    @Override
    TestCluster.Builder cluster() {
        return TestCluster.builder()
                .set(Setting.ENGINE_FAMILY, "postgresql")
                .set(Setting.SUPERUSER_ACCESS, "true")
                .set(
                        Setting.ENGINE_BINARY,
                        PostgresPrograms.find(PostgresPrograms.OLDEST, "postgres")
                                .toString());
    }

    @Override
    void configure(TestNode node) {
        node.set(
                Setting.ENGINE_OPTIONS,
                "--shared_preload_libraries=auto_explain,pg_cron --max_prepared_transactions=5"
                        + " --track_commit_timestamp=on --maintenance_work_mem=1GB");
    }

    @Override
    List<String> requiredOptions() {
        return List.of("--shared_preload_libraries=pg_cron");
    }

    @Override
    String backupSuffix() {
        return ".tar";
    }

    @Override
    void writeBeforeBackup(TestNode leader) throws SQLException {
        leader.execute(
                "CREATE EXTENSION pg_cron",
                "CREATE EXTENSION pg_stat_statements",
                "CREATE TABLE orders AS SELECT 1 AS id",
                "SELECT cron.schedule('yearly', '0 0 1 1 *', 'SELECT 1')");
    }

    @Override
    void writeAfterBackup(TestNode leader) throws SQLException {
        leader.execute("BEGIN", "INSERT INTO orders VALUES (2)", "PREPARE TRANSACTION 'two'", "COMMIT PREPARED 'two'");
    }

    @Override
    void damage(TestNode leader) throws SQLException {
        leader.execute("DROP TABLE orders", "SELECT cron.unschedule('yearly')");
    }

    @Override
    void assertData(Login engine) throws SQLException {
        try (Connection connection = connect(engine);
                Statement statement = connection.createStatement()) {
            assertThat(column(statement, "SELECT id FROM orders WHERE pg_xact_commit_timestamp(xmin) IS NOT NULL"))
                    .containsExactly("1", "2");
            assertThat(column(statement, "SELECT jobname FROM cron.job")).containsExactly("yearly");
            assertThat(column(statement, "SELECT calls FROM pg_stat_statements"))
                    .isNotEmpty();
        }
    }

    /** A restore installs the files of a server that had no background workers. */
    @Override
    void assertOptionsApply(TestNode node) throws SQLException {
        try (Connection connection = node.connectEngine();
                Statement statement = connection.createStatement()) {
            assertThat(column(statement, "SHOW max_worker_processes")).containsExactly("8");
            if (node.isLeader()) {
                Poll.until(
                        "pg_cron runs",
                        BackupClient.TIMEOUT,
                        () -> !column(statement, SCHEDULERS).isEmpty());
            }
        }
    }

    @Override
    void assertSeparate(Login branch, TestNode node) throws SQLException {
        try (Connection connection = connect(branch);
                Statement statement = connection.createStatement()) {
            assertThat(column(statement, SCHEDULERS)).isEmpty();
            assertThat(column(statement, "SHOW maintenance_work_mem")).containsExactly("64MB");
        }
    }

    private static Connection connect(Login login) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + login.port() + "/postgres", login.user(), login.password());
    }
}
