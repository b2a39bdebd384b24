package io.shareddb.server.drivers;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.server.endtoend.Launcher;
import io.shareddb.testing.Tags;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The behavior of one family's drivers across switchovers, a crash and a rolling restart. */
@Tag(Tags.COMPAT)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
abstract class DriversContract {
    private static final Logger log = LoggerFactory.getLogger(DriversContract.class);
    private static final String VALIDATION_WINDOW = "com.zaxxer.hikari.aliveBypassWindowMs";
    private static final int POOL_SIZE = 2;

    private final TestCluster cluster;
    private final TestDatabase database;
    private final Traffic traffic = new Traffic();

    DriversContract(TestCluster cluster, TestDatabase database) {
        this.cluster = cluster;
        this.database = database;
    }

    abstract String scheme();

    /** Returns the interpreter of each script. */
    abstract Map<String, String> scripts();

    /** Returns a URL for each JDBC driver. {@code location} has the form {@code host:port[,host:port]/database}. */
    abstract List<String> jdbcUrls(String location);

    @BeforeEach
    void createTable() throws SQLException {
        try (Connection connection = cluster.leader().connect(database.name());
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE visits (id BIGINT PRIMARY KEY)");
        }
        cluster.awaitHealthy();
    }

    @AfterEach
    void enginesHaveExactlyTheAcknowledgedRows() throws Exception {
        try (traffic;
                Connection connection = cluster.leader().connectEngine(database.name());
                Statement statement = connection.createStatement()) {
            Set<Long> acknowledged = traffic.stop();
            cluster.assertEnginesEqual();
            assertThat(Engines.column(statement, "SELECT id FROM visits ORDER BY id"))
                    .isEqualTo(
                            acknowledged.stream().sorted().map(Object::toString).toList());
        }
    }

    @Test
    void switchoversCauseNoErrorAndACrashOnlyRollbacks() throws Exception {
        TestNode entry = cluster.follower();
        String location = location(List.of(entry));
        for (String url : jdbcUrls(location)) {
            traffic.addIdle(pool("pool", url));
            traffic.addBusy(pool("pool", url));
        }
        String url = scheme() + "://" + database.user() + ":" + database.password() + "@" + location;
        for (var script : scripts().entrySet()) {
            traffic.addIdle(DriverClient.Script.start(script.getValue(), script.getKey(), url));
            traffic.addBusy(DriverClient.Script.start(script.getValue(), script.getKey(), url));
        }
        assertThat(traffic.advance()).isEmpty();

        for (int i = 0; i < cluster.nodes().size(); i++) { // The clients' node gains, loses and watches the leadership.
            Launcher.Outcome outcome = Launcher.run(
                    entry, "cluster", "switchover", cluster.follower().name());
            assertThat(outcome.exitCode()).as(outcome.output()).isZero();
            cluster.awaitReady();
            assertThat(traffic.advance()).isEmpty();
        }

        TestNode crashed = cluster.leader();
        crashed.kill();
        List<String> errors = traffic.advance();
        crashed.start();
        log.info("errors of the crash: {}", errors);
        // SET TRANSACTION is lost if the crash comes directly before its BEGIN.
        assertThat(errors).allMatch(error -> error.matches("(?s)busy.*(rolled back|next_transaction).*"));
    }

    @Test
    void rollingRestartFailsNoTransactionOfAValidatingPool() throws Exception {
        List<String> urls = jdbcUrls(location(cluster.nodes()));
        for (String url : urls) {
            traffic.addIdle(pool("default", url));
            traffic.addBusy(pool("default", url));
            System.setProperty(VALIDATION_WINDOW, "-1");
            try {
                traffic.addBusy(pool("validating", url));
            } finally {
                System.clearProperty(VALIDATION_WINDOW);
            }
        }
        for (TestNode node : cluster.nodes()) {
            traffic.advance();
            node.stop();
            node.start();
            cluster.awaitReady();
        }

        List<String> errors = traffic.advance();
        log.info("errors of the rolling restart: {}", errors);
        assertThat(errors)
                .hasSizeLessThanOrEqualTo(
                        POOL_SIZE * urls.size() * cluster.nodes().size())
                .allMatch(error -> error.matches("(?s)busy default \\w+: (08S01|25S03|57P01).*"));
    }

    private String location(List<TestNode> nodes) {
        return nodes.stream()
                .map(node -> node.host() + ":" + node.clientPort())
                .collect(Collectors.joining(",", "", "/" + database.name()));
    }

    private DriverClient pool(String name, String url) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(url);
        config.setUsername(database.user());
        config.setPassword(database.password());
        config.setMaximumPoolSize(POOL_SIZE);
        return new DriverClient.Pool(name + " " + url.split(":", -1)[1], new HikariDataSource(config));
    }
}
