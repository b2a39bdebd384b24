package io.shareddb.server.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.server.endtoend.Launcher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code shareddb account reset-password} on a follower's machine. */
@OnPostgresCluster
class PostgresPasswordResetIT {
    private static final String ROLE = "Reset \"role\"";

    private final TestCluster cluster;

    PostgresPasswordResetIT(TestCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void createsAMissingRoleAndUnlocksAnExistingOne(@TempDir Path directory) throws Exception {
        assertThat(reset(directory, ROLE, "first").output()).contains("Created the account");
        try (Connection connection = login(cluster.leader(), "first")) {
            assertThat(Sql.value(connection, "SHOW is_superuser")).isEqualTo("off");
            Sql.execute(connection, "CHECKPOINT", "CREATE ROLE reset_child", "DROP ROLE reset_child");
        }
        try (Connection engine = cluster.leader().connectSuperuser("")) {
            Sql.execute(engine, "ALTER ROLE " + Sql.quote(ROLE) + " NOLOGIN VALID UNTIL '2000-01-01'");

            String password = "it's \\ sëcret";
            assertThat(reset(directory, ROLE, password).output()).contains("Changed the password");
            cluster.awaitApplied();
            for (TestNode node : cluster.nodes()) {
                login(node, password).close();
            }
            assertThatThrownBy(() -> login(cluster.leader(), "first")).hasMessageContaining("password");
            Sql.execute(engine, "DROP ROLE " + Sql.quote(ROLE));
        }
    }

    @Test
    void refusesAnInternalRole(@TempDir Path directory) throws Exception {
        Launcher.Outcome outcome = reset(directory, "shareddb_operator", "secret");

        assertThat(outcome.exitCode()).isNotZero();
        assertThat(outcome.output()).contains("the role is internal");
    }

    private Launcher.Outcome reset(Path directory, String role, String password) throws Exception {
        Path file = Files.writeString(directory.resolve("password"), password);
        Path node = cluster.follower().directory();
        return Launcher.run(
                directory, "account", "reset-password", "--dir=" + node, "--user=" + role, "--password-file=" + file);
    }

    private static Connection login(TestNode node, String password) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://" + node.host() + ":" + node.clientPort() + "/postgres", ROLE, password);
    }
}
