package io.shareddb.server.postgresql;

import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.PostgresContent;
import io.shareddb.junit.internal.PostgresSocket;
import io.shareddb.server.endtoend.Layout;
import io.shareddb.server.proxy.Programs;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** Runs {@code pg_amcheck}, which verifies tables and B-tree indexes, and that each row is in its indexes. */
public final class Amcheck {
    private Amcheck() {}

    /** Checks all databases on all nodes of a healthy cluster, and returns the output of each failed check. */
    public static List<String> findCorruption(TestCluster cluster)
            throws IOException, SQLException, InterruptedException {
        List<String> databases = prepare(cluster.leader());
        cluster.awaitApplied();
        List<String> findings = new ArrayList<>();
        for (TestNode node : cluster.nodes()) {
            PostgresSocket socket = PostgresSocket.of(Layout.of(node).data());
            List<String> command = new ArrayList<>(List.of(
                    PostgresPrograms.find(PostgresPrograms.EMBEDDED, "pg_amcheck")
                            .toString(),
                    "--host=" + socket.directory(),
                    "--port=" + socket.port(),
                    "--username=" + PostgresServer.OPERATOR_ROLE,
                    "--heapallindexed"));
            databases.forEach(database -> command.add("--database=" + database));
            Programs.Result result = Programs.execute(cluster.directory(), "", command);
            if (result.exitCode() != 0 || !result.output().isEmpty()) { // A skipped database is only a warning.
                findings.add("pg_amcheck on " + node + ": " + result);
            }
        }
        return findings;
    }

    private static List<String> prepare(TestNode leader) throws SQLException {
        List<String> databases;
        try (Connection connection = leader.connectSuperuser("");
                Statement statement = connection.createStatement()) {
            databases = Engines.column(statement, PostgresContent.DATABASES);
            // A crash leaves transactions without an abort record. A standby takes them for running, and reports their
            // row versions as broken update chains, until a checkpoint logs which transactions really run.
            statement.execute("CHECKPOINT");
            Sql.commitBarrier(connection);
        }
        for (String database : databases) {
            try (Connection connection = leader.connectSuperuser(database);
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE EXTENSION IF NOT EXISTS amcheck");
            }
        }
        return databases;
    }
}
