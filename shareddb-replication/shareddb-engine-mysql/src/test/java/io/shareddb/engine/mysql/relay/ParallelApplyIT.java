package io.shareddb.engine.mysql.relay;

import static io.shareddb.engine.mysql.relay.ReplicationFixture.checksums;
import static io.shareddb.engine.mysql.relay.ReplicationFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.history.changes.CommitMarker;
import io.shareddb.engine.mysql.TestEngine;
import io.shareddb.engine.mysql.history.MarkerSavepoint;
import io.shareddb.testing.Tags;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that MySQL's workers apply a backlog without deadlocks. */
@Tag(Tags.MYSQL)
class ParallelApplyIT {
    private static final int CLIENTS = 4;
    private static final int ROUNDS = 100;
    private static final String MARKER = MarkerSavepoint.sql(new CommitMarker("a".repeat(32)));

    private final RelayGate gate = new RelayGate(System::nanoTime);
    private ReplicationFixture fixture;
    private TestEngine leader;
    private TestEngine follower;

    @BeforeEach
    void startEnginesAndHoldTheRelay(@TempDir Path directory) throws Exception {
        fixture = new ReplicationFixture(directory);
        leader = fixture.leader();
        follower = fixture.engine(directory.resolve("b"));
        gate.hold(Duration.ofHours(1));
        fixture.follow(follower, fixture.gatedRelay(RelayConfig.onLoopback(), gate));
        leader.administration().expectWriters(CLIENTS); // The leader then logs concurrent commits as independent.
        run(leader, "CREATE DATABASE shop");
    }

    @AfterEach
    void stopEngines() {
        fixture.close();
    }

    @Test
    void reusedUniqueValuesCauseNoDeadlock() throws Exception {
        run(leader, "CREATE TABLE shop.t(id INT PRIMARY KEY, name VARCHAR(20) UNIQUE)");
        writeConcurrently(
                "INSERT INTO shop.t VALUES (@id, CONCAT('of ', @client))",
                "UPDATE shop.t SET name = id WHERE id = @id");

        assertAppliedWithoutRetries();
    }

    /** The logical clock restarts in each of the leader's files. The applier of MySQL 8.4 then stops. */
    @Test
    void applierContinuesAfterTheLeaderHasBegunANewFile() throws Exception {
        run(
                leader,
                "CREATE TABLE shop.t(id INT PRIMARY KEY)",
                "INSERT INTO shop.t VALUES (1)",
                "FLUSH BINARY LOGS",
                "INSERT INTO shop.t VALUES (2)");

        assertAppliedWithoutRetries();
    }

    /** Such transactions overlap, because the workers check foreign keys without gap locks. */
    @Test
    void cascadesCauseNoDeadlock() throws Exception {
        run(
                leader,
                "CREATE TABLE shop.a(id INT PRIMARY KEY)",
                "CREATE TABLE shop.b(id INT PRIMARY KEY, a INT, FOREIGN KEY (a) REFERENCES a(id) ON DELETE CASCADE)");
        writeConcurrently(
                "INSERT INTO shop.a VALUES (@id)",
                "INSERT INTO shop.b VALUES (@id, @id)",
                "DELETE FROM shop.a WHERE id = @id AND @client % 2 = 0");

        assertAppliedWithoutRetries();
    }

    @Test
    void searchesWithoutAKeyCauseNoDeadlock() throws Exception {
        run(leader, "CREATE TABLE shop.t(id INT, n INT)");
        writeConcurrently("INSERT INTO shop.t VALUES (@id, 0)", "UPDATE shop.t SET n = 1 WHERE id = @id");

        assertAppliedWithoutRetries();
    }

    /** The relay must know the unique key of the new table, or the applier shifts the values in the wrong order. */
    @Test
    void changesWaitForATableThatAQueryFills() throws Exception {
        run(
                leader,
                "CREATE TABLE shop.t(n INT, UNIQUE (n)) WITH RECURSIVE s(n) AS"
                        + " (SELECT 1 UNION ALL SELECT n + 1 FROM s WHERE n < 1000) SELECT n FROM s",
                "UPDATE shop.t SET n = n + 1 ORDER BY n DESC");

        assertAppliedWithoutRetries();
    }

    /** Lets each client repeat the statements, with its number in {@code @client} and a new value in {@code @id}. */
    private void writeConcurrently(String... statements) throws Exception {
        List<Callable<Integer>> clients = new ArrayList<>();
        for (int client = 0; client < CLIENTS; client++) {
            int number = client;
            clients.add(() -> write(number, statements));
        }
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        try {
            for (Future<Integer> client : threads.invokeAll(clients)) {
                client.get();
            }
        } finally {
            threads.shutdown();
        }
    }

    private int write(int client, String... statements) throws SQLException {
        try (Connection connection = leader.connectAsClient()) {
            run(connection, "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED", "SET @client = " + client);
            for (int round = 0; round < ROUNDS; round++) {
                run(connection, "SET @id = " + (round * CLIENTS + client));
                for (String statement : statements) {
                    run(connection, "BEGIN", statement, MARKER, "COMMIT");
                }
            }
        }
        return client;
    }

    private void assertAppliedWithoutRetries() throws SQLException {
        gate.open();
        fixture.awaitApplied(follower);
        assertThat(checksums(follower)).isEqualTo(checksums(leader));
        assertThat(follower.queryValue(
                        "SELECT count_transactions_retries FROM performance_schema.replication_applier_status"))
                .isEqualTo("0");
    }
}
