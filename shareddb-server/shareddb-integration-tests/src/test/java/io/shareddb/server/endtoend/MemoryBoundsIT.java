package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.testing.Tags;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that large but valid requests crash no operator, although each operator has a heap of only 96 MB. */
@OnFeatureCluster
class MemoryBoundsIT {
    private final TestCluster cluster;
    private final String database;
    private final List<Long> operatorPids;

    MemoryBoundsIT(TestCluster cluster, TestDatabase database) {
        this.cluster = cluster;
        this.database = database.name();
        this.operatorPids = operatorPids();
    }

    private List<Long> operatorPids() {
        return cluster.nodes().stream().map(TestNode::operatorPid).toList();
    }

    @AfterEach
    void noOperatorHasRestarted() {
        assertThat(operatorPids()).isEqualTo(operatorPids);
    }

    @Test
    void insertOfManyShortRowsSucceeds() throws SQLException {
        try (Connection connection = cluster.follower().connect(database);
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE t (a INT)");
            assertThat(statement.executeUpdate("INSERT INTO t VALUES (1)" + ",(1)".repeat(249_999)))
                    .isEqualTo(250_000);
        }
    }

    @Test
    void manyConcurrentLargeStatementsSucceed() throws Exception {
        String sql = "SELECT LENGTH('" + "x".repeat(900_000) + "')";
        TestNode follower = cluster.follower();
        inParallel(120, () -> {
            try (Connection connection = follower.connect(database);
                    Statement statement = connection.createStatement()) {
                return assertThat(Engines.column(statement, sql)).containsExactly("900000");
            }
        });
    }

    @Test
    void preparedStatementsBeyondTheLimitAreRefused() throws SQLException {
        String options = "&useServerPrepStmts=true&emulateUnsupportedPstmts=false";
        List<PreparedStatement> prepared = new ArrayList<>();
        try (Connection connection = cluster.follower().connect(database, options)) {
            String padding = "x".repeat(900_000);
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 150; i++) {
                            prepared.add(connection.prepareStatement("SELECT '" + i + padding + "' AS a"));
                        }
                    })
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            e -> assertThat(e.getErrorCode()).isEqualTo(1461));
            prepared.get(0).close();
            prepared.get(1).close();
            try (PreparedStatement next = connection.prepareStatement("SELECT '" + padding + "' AS a")) {
                assertThat(next.execute()).isTrue();
            }
        }
    }

    @Test
    @Tag(Tags.FAULTS) // The scans occupy two processors for many seconds, so this test must run alone.
    @Tag(Tags.NIGHTLY)
    void concurrentCompressedHugeStatementsSucceed() throws Exception {
        String sql = "SELECT LENGTH('" + "x".repeat(4_000_000) + "')";
        TestNode follower = cluster.follower();
        inParallel(12, () -> {
            try (Connection connection = follower.connect(database, "&useCompression=true");
                    Statement statement = connection.createStatement()) {
                return assertThat(Engines.column(statement, sql)).containsExactly("4000000");
            }
        });
    }

    @Test
    void statementBeyondTheLimitGetsAnErrorThatNamesIt() throws SQLException {
        try (Connection connection = cluster.follower().connect(database);
                Statement statement = connection.createStatement()) {
            assertThatThrownBy(() -> statement.execute("DO '" + "x".repeat(40 << 20) + "'"))
                    .hasMessageContaining("a third of the operator's heap");
            assertThat(Engines.column(statement, "SELECT 1")).containsExactly("1");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "RESET MASTER",
                "SET sql_log_bin = 0",
                "SET session_track_system_variables = ''",
                "CREATE OR REPLACE TABLE m (a INT) ENGINE=HEAP"
            })
    void refusedStatementIsDetectedAfterMegabytesOfText(String refused) throws SQLException {
        try (Connection connection = cluster.follower().connect(database, "&allowMultiQueries=true");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE t (a INT)");
            assertThatThrownBy(() ->
                            statement.execute("INSERT INTO t VALUES (1)" + ",(1)".repeat(400_000) + "; " + refused))
                    .hasMessageContaining("Shared DB refuses");
            assertThat(Engines.column(statement, "SELECT COUNT(*) FROM t")).containsExactly("0");
        }
    }

    private static void inParallel(int clients, Callable<Object> client) throws Exception {
        ExecutorService executor = Executors.newCachedThreadPool();
        try {
            for (Future<Object> result : executor.invokeAll(Collections.nCopies(clients, client))) {
                result.get();
            }
        } finally {
            executor.shutdownNow();
        }
    }
}
