package io.shareddb.server.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.postgresql.process.DataSetup;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import io.shareddb.server.endtoend.Launcher;
import io.shareddb.server.endtoend.Layout;
import io.shareddb.testing.Tags;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests data directories that a server has written without an operator. */
@Tag(Tags.POSTGRESQL)
class PostgresAdoptionIT {
    private static final int MAJOR = PostgresPrograms.OLDEST;

    private static TestCluster.Builder builder() {
        return TestCluster.builder()
                .set(Setting.ENGINE_FAMILY, "postgresql")
                .set(
                        Setting.ENGINE_BINARY,
                        PostgresPrograms.find(MAJOR, "postgres").toString());
    }

    @Test
    void clusterAdoptsADataDirectoryAndRejectsLaterWritesByHand() throws Exception {
        try (TestCluster cluster = builder().nodes(3).build()) {
            try (PlainServer server = new PlainServer(MAJOR, cluster.node(1).directory());
                    Connection connection = server.connect("dba")) {
                Sql.execute(
                        connection,
                        "CREATE TABLE public.t AS SELECT 'adopted' AS v",
                        "CREATE TABLE public.padding (n int)",
                        "GRANT ALL ON public.t, public.padding TO PUBLIC",
                        "ALTER SYSTEM SET synchronous_commit = off",
                        "SELECT pg_create_physical_replication_slot('former_standby', true)");
            }
            cluster.startNodes();
            cluster.awaitHealthy();
            cluster.follower().execute("INSERT INTO t VALUES ('new')");
            assertEverywhere(cluster, "SELECT v FROM t ORDER BY v", "adopted", "new");
            assertEverywhere(cluster, "SHOW synchronous_commit", "on");
            cluster.follower().execute("CREATE DATABASE more");
            try (Connection more = cluster.follower().connect("more")) {
                Sql.execute(more, "CREATE EXTENSION pg_stat_statements", "TABLE pg_stat_statements");
                assertThat(Sql.value(more, "SELECT host(inet_client_addr())")).startsWith("127.");
            }

            for (String role : List.of("pg_execute_server_program", PostgresServer.METADATA_ROLE)) {
                try (Connection engine = cluster.leader().connectEngine("postgres")) {
                    assertThatThrownBy(() -> Sql.execute(engine, "GRANT " + role + " TO CURRENT_USER"))
                            .hasMessageContaining("must be superuser");
                }
            }

            // Without a promotion, the server stays on the cluster's timeline, and appears to be merely behind.
            TestNode follower = cluster.follower();
            follower.stop();
            Files.delete(Layout.of(follower).data().resolve("standby.signal"));
            try (PlainServer server = new PlainServer(MAJOR, follower.directory());
                    Connection connection = server.connect("dba")) {
                Sql.execute(connection, "INSERT INTO public.t VALUES ('by hand')");
            }
            cluster.leader().execute("INSERT INTO padding SELECT generate_series(1, 50000)");
            follower.start();
            cluster.awaitHealthy();
            assertEverywhere(cluster, "SELECT v FROM t ORDER BY v", "adopted", "new");
        }
    }

    @Test
    void adoptedSubscriptionWaitsForTheQuorum() throws Exception {
        try (ServerSocketChannel publisher = ServerSocketChannel.open();
                TestCluster cluster = builder().nodes(1).build()) {
            publisher
                    .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .configureBlocking(false);
            try (PlainServer server = new PlainServer(MAJOR, cluster.node(0).directory());
                    Connection connection = server.connect("dba")) {
                Sql.execute(
                        connection,
                        "CREATE SUBSCRIPTION s CONNECTION 'host=127.0.0.1 port="
                                + publisher.socket().getLocalPort() + "' PUBLICATION p WITH (connect = false)",
                        "ALTER SUBSCRIPTION s ENABLE");
            }
            cluster.startNodes();
            cluster.awaitHealthy();
            assertEverywhere(cluster, "SELECT subsynccommit FROM pg_subscription", "on");
            Poll.until("the subscription connects", Notes.TIMEOUT, () -> {
                try (SocketChannel subscriber = publisher.accept()) {
                    return subscriber != null;
                }
            });
        }
    }

    @Test
    void scratchServerRunsNoSubscriptionsEvenIfTheNodeDoes() throws Exception {
        String query = "SELECT 'workers=' || current_setting('max_logical_replication_workers')";
        try (TestCluster cluster = builder().nodes(1).start()) {

            assertEverywhere(cluster, query, "workers=4");
            TestNode node = cluster.leader();
            assertThat(Launcher.run(node, "backup", "create", "--wait").exitCode())
                    .isZero();
            String seq = Long.toString(node.committedSeq());
            assertThat(Launcher.run(node, "query", "--at", seq, query).output()).contains("workers=0");
        }
    }

    @Test
    void directoryWithUnloggedRowsIsRefused(@TempDir Path directory) throws Exception {
        try (PlainServer server = new PlainServer(MAJOR, directory);
                Connection connection = server.connect("dba")) {
            Sql.execute(connection, "CREATE UNLOGGED TABLE public.t AS SELECT 1");
        }
        assertThatThrownBy(() -> DataSetup.checkAdoptable(directory.resolve("data"), PlainServer.programs(MAJOR)))
                .hasMessageContaining("SET LOGGED");
    }

    @Test
    void directoryWithLinkedWalIsRefused(@TempDir Path directory) throws Exception {
        new PlainServer(MAJOR, directory).close();
        Path wal = directory.resolve("data/pg_wal");
        Files.createSymbolicLink(wal, Files.move(wal, directory.resolve("original-wal")));
        assertThatThrownBy(() -> DataSetup.checkAdoptable(directory.resolve("data"), PlainServer.programs(MAJOR)))
                .hasMessageContaining("pg_wal is a link");
    }

    /** A standby refuses connections while such a transaction is open, so its promotion cannot depend on SQL. */
    @Test
    void singleNodeRecoversWithAnOpenTransactionOfManySubtransactions() throws Exception {
        try (TestCluster cluster = builder().nodes(1).start()) {
            TestNode node = cluster.leader();
            node.execute("CREATE TABLE t AS SELECT 'committed' AS v");
            try (Connection connection = node.connectEngine("postgres")) {
                Sql.execute(
                        connection, "BEGIN;" + "SAVEPOINT s; INSERT INTO t VALUES ('open');".repeat(100), "CHECKPOINT");
                long pid = node.enginePid();
                node.killEngine();
                node.await(
                        "a new engine",
                        status -> status.at("/engine/pid").asLong() != pid
                                && status.at("/engine/pid").asLong() != 0);
            }
            cluster.awaitHealthy();
            assertEverywhere(cluster, "SELECT v FROM t", "committed");
        }
    }

    private static void assertEverywhere(TestCluster cluster, String query, String... expected) throws SQLException {
        cluster.assertEnginesEqual();
        for (TestNode node : cluster.nodes()) {
            try (Connection connection = node.connect("postgres")) {
                assertThat(Sql.column(connection, query)).containsExactly(expected);
            }
        }
    }
}
