package io.shareddb.server.restart;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** Runs a rolling restart under connection pools that read and write on every node of a SQL cluster. */
final class SqlPools {
    private SqlPools() {}

    /**
     * Restarts the engines, and fails if a pool sees an error.
     *
     * @param slowRead a query that takes a fraction of a second
     * @param readOnlyOptions the URL options with which a session may read on its own node
     */
    static void restart(TestCluster cluster, String slowRead, String readOnlyOptions) throws Exception {
        List<HikariDataSource> pools = new ArrayList<>();
        try {
            run(open(cluster, cluster.leader(), "", pools), true, "CREATE TABLE visits (n INT)");
            cluster.awaitApplied();
            RestartLoad load = new RestartLoad();
            for (TestNode node : cluster.nodes()) {
                HikariDataSource writers = open(cluster, node, "", pools);
                HikariDataSource readers = open(cluster, node, readOnlyOptions, pools);
                String insert = "INSERT INTO visits VALUES (1)";
                String count = "SELECT COUNT(*) FROM visits";
                load.add("writer on " + node.name(), () -> run(writers, true, insert, slowRead));
                load.add("transaction on " + node.name(), () -> run(writers, false, insert, slowRead, insert));
                load.add("reader on " + node.name(), () -> run(readers, true, count, slowRead));
                load.add("report on " + node.name(), () -> run(readers, false, count, slowRead, count));
            }
            load.restart(cluster);
        } finally {
            pools.forEach(HikariDataSource::close);
        }
    }

    private static HikariDataSource open(
            TestCluster cluster, TestNode node, String options, List<HikariDataSource> pools) throws SQLException {
        HikariConfig config = new HikariConfig();
        try (Connection connection = node.connect("shop", options)) {
            config.setJdbcUrl(connection.getMetaData().getURL());
        }
        config.setUsername(cluster.user());
        config.setPassword(cluster.password());
        config.setMaximumPoolSize(2);
        pools.add(new HikariDataSource(config));
        return pools.getLast();
    }

    private static void run(HikariDataSource pool, boolean autoCommit, String... statements) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(autoCommit);
            for (String sql : statements) {
                statement.execute(sql);
            }
            if (!autoCommit) {
                connection.commit();
            }
        }
    }
}
