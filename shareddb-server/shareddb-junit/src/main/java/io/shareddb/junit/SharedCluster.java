package io.shareddb.junit;

import io.shareddb.junit.internal.Engines;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Holds the one cluster that test classes share, and resets it between them. One class uses it at a time. */
final class SharedCluster implements AutoCloseable {
    private static final int ER_NO_SUCH_THREAD = 1094;

    private @Nullable RunningCluster running;

    /** A running cluster, with the DROP statements that a reset skips, because their targets existed from the start. */
    private record RunningCluster(ClusterSpec spec, TestCluster cluster, List<String> initialDrops) {}

    /**
     * Returns the running cluster if it matches {@code spec} and {@code forceNew} is false. Otherwise replaces it with
     * a new cluster.
     */
    TestCluster acquire(ClusterSpec spec, boolean forceNew) throws IOException, SQLException {
        if (running != null && !forceNew && running.spec().equals(spec)) {
            return running.cluster();
        }
        close();
        TestCluster cluster = spec.start();
        try (Connection connection = cluster.leader().connect("");
                Statement statement = connection.createStatement()) {
            running = new RunningCluster(spec, cluster, dropStatements(statement));
        } catch (SQLException | RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    /** Drops the databases and accounts that tests have created. Discards the cluster if that fails. */
    void reset() throws SQLException {
        if (running == null) {
            return;
        }
        TestCluster cluster = running.cluster();
        try {
            cluster.awaitHealthy();
            try (Connection connection = cluster.leader().connect("");
                    Statement statement = connection.createStatement()) {
                List<String> drops = dropStatements(statement);
                drops.removeAll(running.initialDrops());
                killSessions(statement, "user = '" + cluster.user() + "' OR db <> 'shareddb'");
                for (String drop : drops) {
                    statement.execute(drop);
                }
            }
            cluster.forwardLogs();
        } catch (SQLException | RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    /** Kills the sessions that match {@code condition}, because a transaction left open would block a DROP. */
    static void killSessions(Statement statement, String condition) throws SQLException {
        for (String id : Engines.column(
                statement,
                "SELECT id FROM information_schema.processlist WHERE id <> CONNECTION_ID() AND (" + condition + ")")) {
            try {
                statement.execute("KILL " + id);
            } catch (SQLException e) {
                if (e.getErrorCode() != ER_NO_SUCH_THREAD) {
                    throw e;
                }
            }
        }
    }

    private static List<String> dropStatements(Statement statement) throws SQLException {
        statement.execute("SET foreign_key_checks = 0"); // Foreign keys may refer to other databases.
        List<String> drops = new ArrayList<>();
        for (String database : Engines.column(statement, "SHOW DATABASES")) {
            if (!database.equals("shareddb")) { // The cluster creates its own database on first use.
                drops.add("DROP DATABASE `" + database.replace("`", "``") + "`");
            }
        }
        Engines.accounts(statement).forEach(account -> drops.add("DROP USER " + account));
        // MariaDB's roles have no host. MySQL's roles are accounts, which are covered above.
        drops.addAll(Engines.column(
                statement,
                "SELECT CONCAT('DROP ROLE ', QUOTE(User)) FROM mysql.user WHERE Host = '' AND User <> 'PUBLIC'"));
        return drops;
    }

    @Override
    public void close() {
        RunningCluster previous = running;
        running = null;
        if (previous != null) {
            previous.cluster().close();
        }
    }
}
