package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import io.shareddb.launcher.terminal.ExitCodes;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;

/**
 * Changes engines directly, bypassing their operators, and asserts that the self-check finds and repairs the
 * differences while clients write.
 */
record SelfCheckScenario(TestCluster cluster) {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    void run() throws Exception {
        createTables();
        int leader = cluster.leader().index();
        try (RowWriters writers = RowWriters.start(cluster, "checked", 2)) {
            writers.awaitAcknowledged(20, TIMEOUT);
            JsonNode clean = check(false);
            assertThat(clean.path("outcome").asText()).as("%s", clean).isEqualTo("equal");
            differenceWithoutAMajorityIsNotRepaired();
            differencesAreShownDownToTheRow(leader);
            writers.stop();
        }
        repairSparesBothCopiesIfTheLeaderIsInTheMinority();
        String source = cluster.follower().name();
        JsonNode repaired = check("{'source':'" + source + "'}");
        assertThat(repaired.path("outcome").asText()).as("%s", repaired).isEqualTo("repaired");
        assertThat(repaired.path("repaired")).extracting(JsonNode::asText).containsExactly("node" + (leader + 1));
        assertThat(cluster.leader().name()).isEqualTo(source);
        assertAllNodesAnswer("SELECT COUNT(*) FROM checked.goods", "6400");
        followersThatAgreeOnAWrongValueGetTheLeaders();
        Poll.until("the warning is gone", TIMEOUT, () -> !health().contains("self-check"));
        assertThat(api().send("POST", "/v1/check/steps", "{}").status()).isEqualTo(404);
        schemaChangeInARoutineIsChecked();
        scheduleStartsACheck();
    }

    private void createTables() throws SQLException {
        try (Connection connection = cluster.leader().connect("");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE checked");
            statement.execute("USE checked");
            statement.execute("CREATE TABLE goods (name VARCHAR(9), id INT PRIMARY KEY, weight FLOAT, photo BLOB)");
            statement.execute("INSERT INTO goods WITH RECURSIVE n AS (SELECT 0 i UNION ALL SELECT i + 1 FROM n"
                    + " WHERE i < 79) SELECT '', a.i * 80 + b.i, 1, X'00FF' FROM n a, n b");
            statement.execute("CREATE TABLE `no key` (v INT)");
            statement.execute("INSERT INTO `no key` VALUES (1)");
            statement.execute("CREATE TABLE plain (id INT PRIMARY KEY, v INT) ENGINE=MyISAM");
            statement.execute("INSERT INTO plain VALUES (1, 0)");
            statement.execute("CREATE TABLE shape (id INT PRIMARY KEY, v INT)");
            statement.execute("CREATE TABLE tally (id INT PRIMARY KEY AUTO_INCREMENT)");
            statement.execute("CREATE TABLE tied (id INT PRIMARY KEY,"
                    + " CONSTRAINT tie FOREIGN KEY (id) REFERENCES shape (id) ON DELETE CASCADE)");
        }
        cluster.awaitHealthy();
    }

    private void differenceWithoutAMajorityIsNotRepaired() throws Exception {
        for (TestNode node : cluster.nodes()) {
            tamper(node.index(), "UPDATE plain SET v = " + node.index());
        }
        JsonNode report = check(true);
        assertThat(report.path("summary").asText()).contains("Not repaired");
        assertThat(report.path("repaired")).isEmpty();
        assertAllNodesAnswer(
                "SELECT v FROM checked.plain", String.valueOf(cluster.leader().index()));
        for (TestNode node : cluster.nodes()) {
            tamper(node.index(), "UPDATE plain SET v = 0");
        }
        assertThat(check(false).path("outcome").asText()).isEqualTo("equal");
        cluster.awaitHealthy(TIMEOUT);
    }

    private void differencesAreShownDownToTheRow(int node) throws Exception {
        tamper(
                node,
                "UPDATE goods SET name = NULL WHERE id = 1",
                "DELETE FROM goods WHERE id = 2",
                "UPDATE goods SET weight = 1.0000001 WHERE id = 3",
                "INSERT INTO `no key` VALUES (1), (1)",
                "CREATE INDEX extra ON shape (v)",
                "ALTER TABLE tally MODIFY id INT NOT NULL",
                "ALTER TABLE tied DROP FOREIGN KEY tie",
                "ALTER TABLE tied ADD CONSTRAINT tie FOREIGN KEY (id) REFERENCES shape (id)",
                "CREATE TABLE stray (id INT PRIMARY KEY)");
        Launcher.Outcome cliOutcome = Launcher.run(cluster.follower(), "cluster", "check", "--wait");
        assertThat(cliOutcome.exitCode()).as(cliOutcome.output()).isEqualTo(ExitCodes.CHECK_FAILED);
        assertThat(cliOutcome.output()).contains("Differences in 6 objects on node" + (node + 1) + ".", "name=null");

        JsonNode differences = api().get("/v1/check").json().path("differences");
        assertThat(differences)
                .extracting(difference -> difference.path("name").asText() + ": "
                        + difference.path("aspect").asText())
                .containsExactly(
                        "checked.goods: rows",
                        "checked.no key: rows",
                        "checked.shape: definition",
                        "checked.stray: existence",
                        "checked.tally: definition",
                        "checked.tied: definition");
        assertThat(differences.at("/0/rows"))
                .extracting(row -> row.at("/key/id").asInt())
                .containsExactly(1, 2, 3);
        assertThat(differences.at("/0/rows/0/versions/" + node + "/values")).hasToString("{\"name\":null}");
        assertThat(differences.at("/0/rows/1/versions/" + node + "/count")).hasToString("0");
        assertThat(differences.at("/1/rows/0/versions/" + node + "/count")).hasToString("3");
        Poll.until("the cluster's health reports the difference", TIMEOUT, () -> health().contains("self-check"));
    }

    private void repairSparesBothCopiesIfTheLeaderIsInTheMinority() throws Exception {
        JsonNode report = check(true);
        assertThat(report.path("summary").asText()).contains("Not repaired", "--source");
        assertThat(report.path("repaired")).isEmpty();
        assertAllNodesAnswer("SELECT COUNT(*) FROM checked.goods", "6399");
        assertThat(api().send("POST", "/v1/check", "{'source':'node9'}").text()).contains("The source must be one of");
    }

    private void followersThatAgreeOnAWrongValueGetTheLeaders() throws Exception {
        TestNode leader = cluster.leader();
        for (TestNode node : cluster.nodes()) {
            if (node != leader) {
                tamper(node.index(), "UPDATE goods SET name = 'wrong' WHERE id = 5");
            }
        }
        assertThat(check("{}").path("summary").asText()).contains("Not repaired");
        assertAllNodesAnswer("SELECT name FROM checked.goods WHERE id = 5", "");

        Launcher.Outcome repair =
                Launcher.run(leader, "cluster", "check", "--source", leader.name(), "--wait", "--yes");
        assertThat(repair.exitCode()).as(repair.output()).isEqualTo(ExitCodes.OK);
        assertThat(repair.output()).contains("name=\"wrong\"");
        cluster.awaitHealthy(TIMEOUT);
        assertThat(cluster.leader()).isSameAs(leader);
        assertAllNodesAnswer("SELECT name FROM checked.goods WHERE id = 5", "");
    }

    void assertAllNodesAnswer(String query, String expected) throws SQLException {
        for (TestNode node : cluster.nodes()) {
            try (Connection connection = node.connect("");
                    Statement statement = connection.createStatement()) {
                assertThat(Engines.column(statement, query)).as(node.name()).containsExactly(expected);
            }
        }
    }

    private void scheduleStartsACheck() throws Exception {
        assertThat(api().send("PATCH", "/v1/settings", "{'CHECK_INTERVAL':'soon'}")
                        .status())
                .isEqualTo(400);
        assertThat(api().send("PATCH", "/v1/settings", "{'CHECK_INTERVAL':'1s'}")
                        .status())
                .isEqualTo(200);
        Poll.until(
                "a scheduled check has run",
                TIMEOUT,
                () -> api().get("/v1/check").json().path("outcome").asText().equals("equal"));
        assertThat(api().send("PATCH", "/v1/settings", "{'CHECK_INTERVAL':null,'CHECK_DDL_DELAY':null}")
                        .status())
                .isEqualTo(200);
    }

    /**
     * The leader divides with a higher precision than the followers, and no proxy sees the DDL. The followers must get
     * the leader's values. After a switchover, the new leader must still compare the altered tables.
     */
    private void schemaChangeInARoutineIsChecked() throws Exception {
        awaitAllHealthy();
        TestNode formerLeader = cluster.leader();
        assertThat(api().send("PATCH", "/v1/settings", "{'CHECK_DDL_DELAY':'off'}")
                        .status())
                .isEqualTo(200);
        execute(
                "CREATE TABLE a (id INT PRIMARY KEY)",
                "CREATE TABLE b LIKE a",
                "INSERT INTO a VALUES (1)",
                "INSERT INTO b VALUES (1)");
        // As in an adopted database, no proxy rewrites the routine.
        try (Connection direct = formerLeader.connectEngine();
                Statement statement = direct.createStatement()) {
            statement.execute("USE checked");
            statement.execute("""
                    CREATE PROCEDURE migrate() BEGIN
                      SET div_precision_increment = 12;
                      ALTER TABLE a ADD third VARCHAR(40) DEFAULT (id / 3);
                      ALTER TABLE b ADD third VARCHAR(40) AS (id / 3) STORED;
                      RENAME TABLE b TO c;
                    END""");
        }
        execute("CALL migrate()");
        if (EngineUnderTest.isMySql()) {
            applyTheRemedyOfTheFailedReseed();
        }
        cluster.awaitHealthy(TIMEOUT);
        cluster.assertEnginesEqual();

        tamper(formerLeader.index(), "DELETE FROM a", "DELETE FROM c");
        cluster.switchover();
        awaitAllHealthy();
        assertThat(api().send("PATCH", "/v1/settings", "{'CHECK_DDL_DELAY':'1s'}")
                        .status())
                .isEqualTo(200);
        JsonNode report = Poll.value(
                () -> "a repair follows the check",
                TIMEOUT,
                () -> Optional.of(api().get("/v1/check").json())
                        .filter(last -> last.path("outcome").asText().equals("repaired")
                                && last.path("differences").toString().contains("checked.a")));
        assertThat(report.path("differences"))
                .extracting(difference -> difference.path("name").asText())
                .containsExactly("checked.a", "checked.c");
        assertThat(report.path("summary").asText()).contains(formerLeader.name());
        execute("DROP TABLE a, c");
    }

    /** MySQL cannot clone a MyISAM table, and a copy of rows would compute the generated column differently. */
    private void applyTheRemedyOfTheFailedReseed() throws SQLException {
        Poll.until("the status names the obstacles to both kinds of copy", TIMEOUT, () -> {
            String status = api().get("/v1/cluster").text();
            return status.contains("is not an InnoDB table") && status.contains("Make it an ordinary column");
        });
        execute("ALTER TABLE c MODIFY third VARCHAR(40)");
    }

    private void execute(String... statements) throws SQLException {
        try (Connection connection = cluster.leader().connect("checked");
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** Executes statements in the database {@code checked} of one engine, without writing them to the binlog. */
    void tamper(int node, String... statements) throws Exception {
        try (Connection connection = cluster.node(node).connectEngine();
                Statement statement = connection.createStatement()) {
            boolean superReadOnly = EngineUnderTest.isMySql()
                    && Engines.column(statement, "SELECT @@super_read_only").contains("1");
            if (superReadOnly) {
                statement.execute("SET GLOBAL super_read_only = 0");
            }
            statement.execute("SET sql_log_bin = 0");
            statement.execute("USE checked");
            for (String sql : statements) {
                statement.execute(sql);
            }
            if (superReadOnly) {
                statement.execute("SET GLOBAL super_read_only = 1");
            }
        }
    }

    private void awaitAllHealthy() {
        Poll.until(
                "the leader knows that all nodes are healthy",
                TIMEOUT,
                () -> api().send("POST", "/v1/check?dryRun=true", "{}").text().contains("3 nodes"));
    }

    /** Runs a self-check and returns its report. */
    JsonNode check(boolean repair) throws Exception {
        return check("{'repair':" + repair + "}");
    }

    JsonNode check(String request) throws Exception {
        awaitAllHealthy();
        ApiClient.Response started = api().send("POST", "/v1/check", request);
        assertThat(started.status()).as(started.text()).isEqualTo(202);
        String path = "/v1/operations/" + started.json().at("/operation/id").asText();
        JsonNode finished = Poll.value(
                () -> "the check finishes; " + cluster.describe(),
                TIMEOUT,
                () -> Optional.of(api().get(path).json()).filter(operation -> operation.hasNonNull("endedAt")));
        assertThat(finished.path("state").asText()).as("%s", finished).isEqualTo("done");
        return api().get("/v1/check").json();
    }

    private String health() throws Exception {
        return api().get("/v1/cluster").json().at("/health/sentence").asText();
    }

    private ApiClient api() {
        return new ApiClient(cluster.node(0).adminPort());
    }
}
