package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.BackupInfo;
import io.shareddb.node.ClusterStatus;
import io.shareddb.node.OperationFailedException;
import io.shareddb.node.SharedDbNode;
import io.shareddb.node.config.Setting;
import io.shareddb.server.examples.EmbeddedNode;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests embedded nodes: two nodes run in one JVM, and leave no threads or processes behind. */
@Tag(Tags.SMOKE)
@Tag(Tags.CI)
class EmbeddedIT {
    private static final String PASSWORD = "embedded";

    /**
     * Name prefixes of JDK and library threads that live as long as the JVM, or until their client is
     * garbage-collected.
     */
    private static final List<String> LONG_LIVED_THREADS = List.of(
            "mysql-cj-abandoned-connection-cleanup",
            "globalEventExecutor",
            "process reaper",
            "Keep-Alive-Timer",
            "Cleaner-",
            "CompletableFutureDelayScheduler",
            "ForkJoinPool.commonPool-",
            "HttpClient-");

    @TempDir
    Path directory;

    @Test
    @Tag(Tags.SLOW)
    void twoNodesRunInOneJvmAndLeaveNothingBehind() throws Exception {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        int port = FreePorts.allocate(8);
        List<SharedDbNode.Role> roles = new CopyOnWriteArrayList<>();
        try (SharedDbNode one = startNode("one", port, port);
                SharedDbNode two = startNode("two", port + 4, port)) {
            one.onRoleChange(roles::add);
            one.awaitReady(Duration.ofMinutes(3));
            two.awaitReady(Duration.ofMinutes(3));
            Poll.until(
                    "one node leads and one follows",
                    Duration.ofMinutes(1),
                    () -> EnumSet.of(one.role(), two.role())
                            .equals(EnumSet.of(SharedDbNode.Role.LEADER, SharedDbNode.Role.FOLLOWER)));
            Poll.until("the initial database is on both nodes", Duration.ofMinutes(1), () -> {
                try (Connection first = connect(one);
                        Connection second = connect(two)) {
                    return first.isValid(1) && second.isValid(1);
                }
            });
            try (Connection connection = connect(one);
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE TABLE t (v INT PRIMARY KEY)");
                statement.execute("INSERT INTO t VALUES (42)");
                if (!EngineUnderTest.isMySql()) { // MySQL has no such variable.
                    assertThat(Engines.column(statement, "SELECT @@have_ssl")).containsExactly("YES");
                }
            }
            Poll.until("the other node reads the data", Duration.ofMinutes(1), () -> {
                try (Connection connection = connect(two);
                        Statement statement = connection.createStatement()) {
                    return Engines.column(statement, "SELECT v FROM t").equals(List.of("42"));
                }
            });
            awaitLeasedRead(one);
            awaitLeasedRead(two);
        }
        Poll.until(
                () -> "the threads have ended: " + leakedThreads(before),
                Duration.ofSeconds(30),
                () -> leakedThreads(before).isEmpty());
        assertThat(roles)
                .containsAnyOf(SharedDbNode.Role.LEADER, SharedDbNode.Role.FOLLOWER)
                .endsWith(SharedDbNode.Role.NONE);
        assertThat(ProcessHandle.current()
                        .children()
                        .map(child -> child.info().commandLine().orElse("")))
                .noneMatch(command -> command.contains(directory.toString()));
    }

    @Test
    @Tag(Tags.MARIADB)
    void embeddingExampleWorks() throws Exception {
        assertThat(EmbeddedNode.greet(directory, FreePorts.allocate(4))).isEqualTo("hello from a node");
        assertThat(DriverManager.getLoginTimeout())
                .as("the JVM-wide login timeout")
                .isZero();
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void programAdministersItsCluster() throws Exception {
        int port = FreePorts.allocate(8);
        Duration timeout = Duration.ofMinutes(1);
        try (SharedDbNode one = startNode("one", port, port);
                SharedDbNode two = startNode("two", port + 4, port)) {
            one.awaitReady(Duration.ofMinutes(3));
            two.awaitReady(Duration.ofMinutes(3));
            Poll.until(
                    "a follower could take over",
                    timeout,
                    () -> one.status().nodes().stream().allMatch(ClusterStatus.Node::healthy));
            try (Connection connection = two.dataSource().getConnection();
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE TABLE t (v INT PRIMARY KEY)");
            }
            assertThatThrownBy(() -> one.dataSource("root", "wrong").getConnection())
                    .hasMessageContaining("Access denied");

            String follower = one.status().leader().orElseThrow().equals("one") ? "two" : "one";
            assertThat(one.switchover(follower, timeout)).isEqualTo(follower);
            assertThat(one.status().leader()).contains(follower);
            assertThatThrownBy(() -> one.switchover("three", timeout))
                    .isInstanceOfSatisfying(
                            OperationFailedException.class,
                            refusal -> assertThat(refusal.code()).isEqualTo("no-such-node"));

            for (SharedDbNode node : List.of(one, two)) { // The leader delegates the work.
                BackupInfo backup = node.backUp("nightly", timeout);
                assertThat(backup.seq()).isPositive();
                assertThat(backup.locations()).hasSize(1);
            }
        }
    }

    private static void awaitLeasedRead(SharedDbNode node) throws SQLException {
        try (Connection connection = connect(node);
                Statement statement = connection.createStatement()) {
            Poll.until("the node reads without asking the leader", Duration.ofMinutes(1), () -> {
                long unleased = StatusCounters.value(connection, "unleased_reads");
                assertThat(Engines.column(statement, "SELECT v FROM t")).containsExactly("42");
                return StatusCounters.value(connection, "unleased_reads") == unleased;
            });
        }
    }

    private SharedDbNode startNode(String name, int port, int firstNodePort) throws IOException {
        SharedDbNode.Builder builder = SharedDbNode.builder()
                .dataDirectory(directory.resolve(name))
                .password(PASSWORD)
                .set(Setting.CLUSTER_SECRET, "known to nodes alone")
                .peers("127.0.0.1:" + (firstNodePort + 2), "127.0.0.1:" + (firstNodePort + 6))
                .ports(port, port + 1, port + 2)
                .set(Setting.INIT_DB_NAME, "first");
        return builder.set(
                        Setting.ENGINE_BINARY,
                        EngineUnderTest.binaries().server().toString())
                .set(Setting.NODE_NAME, name)
                .start();
    }

    private static Connection connect(SharedDbNode node) throws SQLException {
        String url = node.jdbcUrl() + "?sslMode=DISABLED&allowPublicKeyRetrieval=true&socketTimeout=30000";
        return DriverManager.getConnection(url, "root", PASSWORD);
    }

    private static Set<String> leakedThreads(Set<Thread> before) {
        // If a pool aborts a connection during a query, Connector/J's timer ends only once that connection is garbage.
        System.gc();
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !before.contains(thread))
                .map(Thread::getName)
                .filter(name -> LONG_LIVED_THREADS.stream().noneMatch(name::startsWith))
                .collect(Collectors.toSet());
    }
}
