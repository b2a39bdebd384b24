package io.shareddb.junit;

import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Holds the one cluster that test classes share, and resets it between them. One class uses it at a time. */
final class SharedCluster implements AutoCloseable {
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
        try {
            running = new RunningCluster(spec, cluster, cluster.family().dropStatements(cluster.leader()));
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
            TestNode leader = cluster.leader();
            List<String> drops = new ArrayList<>(cluster.family().dropStatements(leader));
            drops.removeAll(running.initialDrops());
            cluster.family().drop(leader, drops);
            cluster.forwardLogs();
        } catch (SQLException | RuntimeException | AssertionError e) {
            close();
            throw e;
        }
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
