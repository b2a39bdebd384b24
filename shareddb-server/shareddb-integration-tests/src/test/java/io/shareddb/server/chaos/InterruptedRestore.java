package io.shareddb.server.chaos;

import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.internal.Poll;
import io.shareddb.server.endtoend.DatabaseState;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A restore that rolls back rows and DDL in a separate database, and that other faults may interrupt. */
record InterruptedRestore(
        TestCluster cluster, int leader, String operation, List<String> targetState, List<String> originalState) {
    private static final Logger log = LoggerFactory.getLogger(InterruptedRestore.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String DATABASE = "restored";
    private static final String SHOW_STAGING_DATABASES = "SHOW DATABASES LIKE 'shareddb_restore%'";

    /** Starts a restore, and returns at a random moment soon after the restore has begun to write. */
    static InterruptedRestore start(TestCluster cluster, Random random)
            throws IOException, SQLException, InterruptedException {
        int leader = cluster.findLeader()
                .orElseThrow(() -> new IOException("the cluster has no leader"))
                .index();
        try (Connection connection = cluster.node(leader).connect("", "&allowMultiQueries=true");
                Statement statement = connection.createStatement()) {
            statement.execute("""
                DROP DATABASE IF EXISTS restored; CREATE DATABASE restored; USE restored;
                CREATE TABLE parents (id INT PRIMARY KEY); INSERT INTO parents VALUES (1), (2);
                CREATE TABLE children (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES parents (id));
                INSERT INTO children VALUES (1); CREATE VIEW seen AS SELECT id FROM children;
                CREATE TRIGGER shift BEFORE INSERT ON parents FOR EACH ROW SET NEW.id = NEW.id + 100""");
            String seq = Rows.column(statement, "SELECT @@shareddb_seq").get(0);
            List<String> targetState = DatabaseState.of(connection, DATABASE);
            statement.execute("DELETE FROM parents WHERE id = 2; ALTER TABLE children ADD n INT; DROP VIEW seen");
            List<String> originalState = DatabaseState.of(connection, DATABASE);
            String response = cluster.node(leader)
                    .send("POST", "/v1/restore", "{\"toSeq\":\"" + seq + "\",\"only\":[\"restored\"]}")
                    .body();
            String operation =
                    ClusterJson.mapper().readTree(response).at("/operation/id").asText();
            if (operation.isEmpty()) {
                throw new IOException(response);
            }
            InterruptedRestore restore = new InterruptedRestore(cluster, leader, operation, targetState, originalState);
            Poll.until(
                    "the restore starts writing",
                    TIMEOUT,
                    () -> !restore.state().equals("running")
                            || !Rows.column(statement, SHOW_STAGING_DATABASES).isEmpty());
            TimeUnit.MILLISECONDS.sleep(random.nextInt(800));
            return restore;
        }
    }

    /** Returns the state of the operation, or an empty string if the node that ran it no longer has a record of it. */
    private String state() throws IOException, InterruptedException {
        String response = cluster.node(leader)
                .send("GET", "/v1/operations/" + operation + "?here=true", "")
                .body();
        return ClusterJson.mapper().readTree(response).path("state").asText();
    }

    void assertAtomic() {
        String reportedState = Poll.value(
                () -> "the restore finishes",
                TIMEOUT,
                () -> Optional.of(state()).filter(state -> !state.equals("running")));
        List<String> found = Poll.value(() -> "clients write again", TIMEOUT, () -> {
            try (Connection connection = cluster.node(
                                    cluster.findLeader().orElseThrow().index())
                            .connect(DATABASE, "");
                    Statement statement = connection.createStatement()) {
                statement.execute("DELETE FROM parents WHERE id = 0");
                List<String> all = new ArrayList<>(DatabaseState.of(connection, DATABASE));
                all.addAll(Rows.column(statement, SHOW_STAGING_DATABASES));
                return Optional.of(all);
            }
        });
        log.info("restore: reported='{}' applied={}", reportedState, found.equals(targetState));
        if (!found.equals(targetState) && (reportedState.equals("done") || !found.equals(originalState))) {
            throw new AssertionError("a restore in state '" + reportedState + "' left " + found);
        }
    }
}
