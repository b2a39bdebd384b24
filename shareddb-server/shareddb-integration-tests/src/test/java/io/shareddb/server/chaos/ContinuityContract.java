package io.shareddb.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.Tags;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Loses the leader at chosen points of a commit, while clients without retry code use a follower. The table has no
 * unique key, so a repeated write would show.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag(Tags.CI)
abstract class ContinuityContract {
    static final String DATABASE = "shop";

    static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final SqlChaos family;
    final ExecutorService clients = Executors.newCachedThreadPool();
    final List<Connection> connections = new ArrayList<>();
    Machines machines;
    TestCluster cluster;
    TestNode leader;
    TestNode entry;
    TestNode third;

    ContinuityContract(SqlChaos family) {
        this.family = family;
    }

    /** Completes the schema. */
    abstract void prepare(Statement statement) throws SQLException;

    /** Makes commits wait until the result is closed. */
    abstract Connection closeGate() throws SQLException;

    /** Returns a query for the number of sessions that wait at the gate. */
    abstract String countWaiting();

    /** Returns the driver's option for statements that the server prepares. */
    abstract String serverPrepared();

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        cluster = TestCluster.builder()
                .mode(NodeMode.PROCESS)
                .directory(directory)
                .set(Setting.ENGINE_FAMILY, family.name())
                .set(Setting.LEADER_WAIT, "50s")
                .set(Setting.LEADER_TIMEOUT, "2s")
                .build();
        machines = Machines.withNetworks(cluster);
        cluster.startNodes();
        cluster.awaitHealthy(TIMEOUT);
        cluster.leader().execute("CREATE DATABASE " + DATABASE);
        try (Connection connection = cluster.leader().connect(DATABASE);
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE entries (name VARCHAR(40))");
            statement.execute(
                    "CREATE TABLE orders (id " + family.dialect().generatedKey() + " PRIMARY KEY, name VARCHAR(40))");
            statement.execute("CREATE TABLE gate (id INT PRIMARY KEY)");
            statement.execute("INSERT INTO gate VALUES (1)");
            prepare(statement);
        }
    }

    @BeforeEach
    void chooseNodes() throws SQLException {
        cluster.awaitHealthy(TIMEOUT);
        leader = cluster.leader();
        entry = cluster.node((leader.index() + 1) % 3);
        third = cluster.node((leader.index() + 2) % 3);
        try (Statement statement = connect(leader, false).createStatement()) {
            statement.execute("DELETE FROM entries");
            statement.execute("DELETE FROM orders");
        }
    }

    @AfterEach
    void heal() throws Exception {
        machines.network().heal();
        for (Connection connection : connections) {
            connection.abort(Runnable::run);
        }
        connections.clear();
        for (TestNode node : cluster.nodes()) {
            if (node.httpStatus("/v1/status") <= 0) {
                node.kill();
                node.start();
            }
        }
    }

    @AfterAll
    void stop() {
        clients.shutdownNow();
        try (Machines closing = machines) {
            closing.cluster().awaitHealthy(TIMEOUT);
            cluster.assertEnginesEqual();
        }
    }

    @Test
    void commitThatReachedTheQuorumIsAcknowledged() throws Exception {
        Connection plain = transaction(false, "plain");
        Connection replaying = transaction(true, "replaying");
        Connection automatic = connect(entry, true);
        Connection gate = closeGate();
        List<Future<?>> commits = List.of(commit(plain), commit(replaying));
        Future<Long> order = clients.submit(() -> order(automatic));
        awaitWaiting(3);
        machines.network().cut(leader.index(), entry.index());
        gate.close();
        Poll.until(
                "a quorum has the commits",
                TIMEOUT,
                () -> stored(third, "name FROM entries").size() == 2
                        && stored(third, "id FROM orders").size() == 1);
        killLeaderAndItsAnswers();

        for (Future<?> commit : commits) {
            await(commit);
        }
        assertThat(read(automatic, "id FROM orders", order))
                .containsExactly(await(order).toString());
        assertThat(read(plain, "name FROM entries", order)).containsExactlyInAnyOrder("plain", "replaying");
        awaitEvent("Resolved commits: 3. Replayed transactions: 0. Errors: 0.");
    }

    @Test
    void workThatMissedTheLogIsRolledBackOrRepeatedOnce() throws Exception {
        Connection plain = transaction(false, "plain");
        Connection replaying = transaction(true, "replaying");
        Connection idle = transaction(true, "idle");
        Connection differing = transaction(true, "differing");
        Rows.column(differing.createStatement(), "SELECT CURRENT_TIMESTAMP(6)");
        Connection oversized = transaction(true, "oversized");
        for (int i = 0; i < 11; i++) {
            Rows.column(oversized.createStatement(), "SELECT 1 /* " + "x".repeat(100_000) + " */");
        }
        Connection automatic = connect(entry, true);

        connections.add(closeGate());
        Future<?> lost = commit(plain);
        Future<?> replayed = commit(replaying);
        Future<Long> order = clients.submit(() -> order(automatic));
        awaitWaiting(3);
        machines.network().cut(leader.index(), entry.index());
        leader.kill();

        assertRolledBack(lost);
        await(replayed);

        insert(idle, "after the failover");
        idle.commit();
        assertRolledBack(commit(differing));
        assertRolledBack(commit(oversized));
        insert(plain, "retried");
        plain.commit();
        assertThat(read(automatic, "id FROM orders", order))
                .containsExactly(await(order).toString());
        assertThat(read(plain, "name FROM entries", order))
                .containsExactlyInAnyOrder("replaying", "idle", "after the failover", "retried");
        assertThat(entry.send("GET", "/metrics", "").body())
                .containsPattern("shareddb_failover_errors_total.reason=.answer_differs.. 1")
                .containsPattern("shareddb_failover_errors_total.reason=.journal_full.. 1");
    }

    @Test
    void reelectedLeaderKeepsTheCommitThatOnlyItHad() throws Exception {
        Connection plain = transaction(false, "plain");
        Connection gate = closeGate();
        Future<?> commit = commit(plain);
        awaitWaiting(1);
        third.kill();
        machines.network().cut(leader.index(), entry.index());
        gate.close();
        Poll.until("the leader has lost its quorum", TIMEOUT, () -> leader.httpStatus("/primary") == 503);
        killLeaderAndItsAnswers();
        machines.network().heal();
        assertThat(stored(entry, "name FROM entries")).isEmpty();
        assertThat(commit).isNotDone();
        // Only the longer log can win the election. Its node then leads, or hands over if its engine is still starting.
        leader.start();

        await(commit);

        assertThat(read(plain, "name FROM entries", commit)).containsExactly("plain");
    }

    @Test
    void isolatedNodeFindsItsCommitAfterTwoChangesOfLeader() throws Exception {
        Connection plain = transaction(false, "plain");
        Connection gate = closeGate();
        Future<?> commit = commit(plain);
        awaitWaiting(1);
        machines.network().cut(leader.index(), entry.index());
        machines.network().cut(third.index(), entry.index());
        gate.close();
        Poll.until(
                "a quorum has the commit",
                TIMEOUT,
                () -> !stored(third, "name FROM entries").isEmpty());
        machines.network().reset(leader.index(), entry.index());
        for (TestNode next : List.of(third, leader)) {
            Poll.until(next + " leads", TIMEOUT, () -> {
                machines.runOperation(
                        next.index(),
                        "POST",
                        "/v1/cluster/switchover",
                        "{\"to\":\"" + next.name() + "\",\"force\":true}");
                return true;
            });
        }
        assertThat(commit).isNotDone();
        machines.network().heal();

        await(commit);
        assertThat(read(plain, "name FROM entries", commit)).containsExactly("plain");
    }

    @Test
    @Tag(Tags.SOAK)
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void pooledClientsWithPreparedStatementsSeeNoErrorInTwentyCrashes() throws Exception {
        Set<String> acknowledged = ConcurrentHashMap.newKeySet();
        for (int crash = 0; crash < 20; crash++) {
            cluster.awaitHealthy(TIMEOUT);
            TestNode victim = cluster.leader();
            AtomicBoolean stopped = new AtomicBoolean();
            try (HikariDataSource pool = pool(cluster.follower())) {
                List<Future<?>> writers = new ArrayList<>();
                for (boolean autocommit : List.of(true, true, true, true, false, false, false, false)) {
                    writers.add(clients.submit(() -> {
                        while (!stopped.get()) {
                            acknowledged.add(write(pool, autocommit));
                        }
                        return null;
                    }));
                }
                awaitMore(acknowledged);
                victim.kill();
                awaitMore(acknowledged);
                stopped.set(true);
                for (Future<?> writer : writers) {
                    await(writer);
                }
            }
            victim.start();
        }
        assertThat(stored(cluster.leader(), "name FROM entries"))
                .hasSize(acknowledged.size())
                .allMatch(acknowledged::contains)
                .doesNotHaveDuplicates();
    }

    private HikariDataSource pool(TestNode node) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl("jdbc:%s://%s:%d/%s?sslMode=REQUIRED%s"
                .formatted(family.name(), node.host(), node.clientPort(), DATABASE, serverPrepared()));
        pool.setUsername(cluster.user());
        pool.setPassword(cluster.password());
        pool.setConnectionInitSql(family.dialect().enableReplay());
        pool.setMaximumPoolSize(8);
        return pool;
    }

    private static String write(DataSource pool, boolean autocommit) throws SQLException {
        String name = UUID.randomUUID().toString();
        try (Connection connection = pool.getConnection()) {
            connection.setAutoCommit(autocommit);
            insert(connection, name);
            if (!autocommit) {
                connection.commit();
            }
        }
        return name;
    }

    private static void awaitMore(Set<String> acknowledged) {
        int target = acknowledged.size() + 200;
        Poll.until("the clients write", TIMEOUT, () -> acknowledged.size() >= target);
    }

    /** Drops the data behind the cut first, because the network delivers it when its sender dies. */
    void killLeaderAndItsAnswers() {
        machines.network().reset(leader.index(), entry.index());
        leader.kill();
    }

    Connection connect(TestNode node, boolean replay) throws SQLException {
        Connection connection = node.connect(DATABASE, replay ? serverPrepared() : "");
        connections.add(connection);
        if (replay) {
            connection.createStatement().execute(family.dialect().enableReplay());
        }
        return connection;
    }

    Connection transaction(boolean replay, String name) throws SQLException {
        Connection connection = connect(entry, replay);
        connection.setAutoCommit(false);
        insert(connection, name);
        assertThat(Rows.column(connection.createStatement(), "SELECT id FROM gate"))
                .containsExactly("1");
        return connection;
    }

    static void insert(Connection connection, String name) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO entries VALUES (?)")) {
            insert.setString(1, name);
            assertThat(insert.executeUpdate()).isOne();
        }
    }

    /** Inserts a row with autocommit, and returns its generated key. */
    private static long order(Connection connection) throws SQLException {
        try (PreparedStatement insert =
                connection.prepareStatement("INSERT INTO orders (name) VALUES (?)", new String[] {"id"})) {
            insert.setString(1, "order");
            assertThat(insert.executeUpdate()).isOne();
            ResultSet keys = insert.getGeneratedKeys();
            assertThat(keys.next()).isTrue();
            return keys.getLong(1);
        }
    }

    Future<?> commit(Connection connection) {
        return clients.submit(() -> {
            connection.commit();
            return null;
        });
    }

    void awaitWaiting(int sessions) throws SQLException {
        try (Connection engine = leader.connectEngine(DATABASE);
                Statement statement = engine.createStatement()) {
            Poll.until(sessions + " sessions wait", TIMEOUT, () -> Rows.number(statement, countWaiting()) == sessions);
        }
    }

    void awaitEvent(String text) {
        Poll.until(
                "an event says: " + text,
                TIMEOUT,
                () -> entry.send("GET", "/v1/events", "").body().contains(text));
    }

    static List<String> stored(TestNode node, String query) throws SQLException {
        try (Connection engine = node.connectEngine(DATABASE)) {
            return Rows.column(engine.createStatement(), "SELECT " + query);
        }
    }

    /** Runs a query on a client's connection after {@code earlier} has completed. */
    static List<String> read(Connection connection, String query, Future<?> earlier) throws Exception {
        await(earlier);
        return Rows.column(connection.createStatement(), "SELECT " + query);
    }

    static <T> T await(Future<T> answer) throws Exception {
        return answer.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    static void assertRolledBack(Future<?> commit) {
        assertThatThrownBy(() -> await(commit))
                .cause()
                .isInstanceOfSatisfying(
                        SQLException.class,
                        e -> assertThat(e.getSQLState()).as("%s", e).isEqualTo("40001"));
    }
}
