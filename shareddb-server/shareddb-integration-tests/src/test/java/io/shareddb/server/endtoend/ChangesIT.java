package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.engine.mysql.relay.BinlogFile;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.SharedDbTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.Poll;
import io.shareddb.testing.Tags;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the change stream and binlog readers. Each step builds on the history of the previous steps. */
@SharedDbTest(mode = NodeMode.PROCESS, exclusive = true) // Readers start at the first transaction.
@Tag(Tags.CI)
class ChangesIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    @Test
    void readersGetEachChangeOnceFromAnyNode(TestCluster cluster) throws Exception {
        Path template = ExternalServer.createTemplate(EngineUnderTest.binaries(), directory.resolve("template"));
        List<String> options = EngineUnderTest.isMySql()
                ? List.of("--server-id=7", "--gtid-mode=ON", "--enforce-gtid-consistency=ON")
                : List.of("--server-id=7");
        try (ExternalServer replica = new ExternalServer(
                EngineUnderTest.binaries(), template, directory.resolve("replica"), FreePorts.allocate(1), options)) {
            replica.start();

            Steps steps = new Steps(cluster, replica, EngineUnderTest.isMySql());
            steps.prepare();
            steps.rowsIncludeColumnNamesTypesAndSchemaChanges();
            steps.signednessAndCharacterSetsMatchTheirColumns();
            steps.onlyXaPrepareIsMarkedAsPrepared();
            steps.rolledBackRowsAreOmitted();
            steps.secretsStayInTheCluster();
            steps.positionsSurviveAChangeOfLeaderAndNode();
            steps.logSlaveUpdatesIsReportedAsOn();
            steps.everyNodeListsOnlyTheExternalReplica();
            steps.listedEventsHaveThePositionsOfReaders();
            steps.portIsTheClientPort();
            steps.globalStatusCountsTheWorkOfTheNode();
            steps.invalidRequestsAreRefused();
            steps.hugeRowsReachReplicasAndAreReportedOverHttp();
            steps.readerThatLosesItsPrivilegeIsDisconnected();
        }
    }

    private record Steps(TestCluster cluster, ExternalServer replica, boolean mySql) {
        void prepare() throws Exception {
            execute(
                    "CREATE USER cdc IDENTIFIED BY '" + TestCluster.DEFAULT_PASSWORD + "'",
                    "GRANT REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO cdc",
                    "CREATE USER app IDENTIFIED BY '" + TestCluster.DEFAULT_PASSWORD + "'",
                    "CREATE DATABASE shop",
                    "GRANT ALL ON shop.* TO app",
                    "CREATE TABLE shop.t (id INT PRIMARY KEY, price DECIMAL(9,2))",
                    "CREATE TABLE shop.other (id INT PRIMARY KEY)");
            replicateFrom(cluster.follower().index());
        }

        void rowsIncludeColumnNamesTypesAndSchemaChanges() throws Exception {
            long from = nextSeq();
            execute(
                    "BEGIN",
                    "INSERT INTO shop.t VALUES (1, 2.5)",
                    "UPDATE shop.t SET price = NULL",
                    "COMMIT",
                    "INSERT INTO shop.other VALUES (1)",
                    "ALTER TABLE shop.t ADD raw VARBINARY(4) DEFAULT 'a'",
                    "DELETE FROM shop.t");
            List<JsonNode> records = changes("tables=shop.t&from=" + from);
            assertThat(records)
                    .extracting(record -> record.path("type").asText())
                    .containsExactly(
                            "begin schema insert update commit begin statement commit begin schema delete commit end"
                                    .split(" "));
            assertThat(records.get(3).path("before")).hasToString("{\"id\":1,\"price\":\"2.50\"}");
            assertThat(records.get(9).path("columns").findValuesAsText("type"))
                    .containsExactly("int", "decimal(9,2)", "varbinary");
            assertThat(records.get(10).path("before"))
                    .hasToString("{\"id\":1,\"price\":null,\"raw\":{\"base64\":\"YQ==\"}}");
        }

        void signednessAndCharacterSetsMatchTheirColumns() throws Exception {
            execute("CREATE TABLE shop.kinds (y YEAR, u INT UNSIGNED, i INT, g POINT, /*!90000 v VECTOR(1), */"
                    + " l TEXT CHARSET latin1, w VARCHAR(1) CHARSET utf16, e ENUM('é') CHARSET latin1)");
            long from = nextSeq();
            execute("INSERT INTO shop.kinds (y, u, i, l, w, e) VALUES (2026, 4000000000, -1, 'ä', 'ö', 'é')");
            assertThat(changes("from=" + from).get(2).path("after"))
                    .filteredOn(value -> !value.isNull())
                    .extracting(JsonNode::asText)
                    .containsExactly("2026", "4000000000", "-1", "ä", "ö", "é");
        }

        void onlyXaPrepareIsMarkedAsPrepared() throws Exception {
            long from = nextSeq();
            String insert = "INSERT INTO shop.kinds (i) VALUES (1)";
            execute("XA START 'a'", insert, "XA END 'a'", "XA COMMIT 'a' ONE PHASE");
            if (EngineUnderTest.isMySql()) {
                assertThatThrownBy(() -> execute("XA PREPARE 'b'")).hasMessageContaining("ONE PHASE");
                assertThat(changes("tables=shop.kinds&from=" + from))
                        .isNotEmpty()
                        .noneMatch(record -> record.path("prepared").asBoolean());
                return;
            }
            execute("XA START 'b'", insert, "XA END 'b'", "XA PREPARE 'b'", "XA COMMIT 'b'");
            assertThat(changes("tables=shop.kinds&from=" + from))
                    .filteredOn(record -> record.path("type").asText().equals("commit"))
                    .extracting(record -> record.path("prepared").asBoolean())
                    .containsExactly(false, true, false);
        }

        void rolledBackRowsAreOmitted() throws Exception {
            execute("CREATE TABLE shop.plain (i INT) ENGINE=MyISAM");
            long from = nextSeq();
            String insert = "INSERT INTO shop.kinds (i) VALUES ";
            String temporary = "CREATE TEMPORARY TABLE shop.scratch (i INT)"; // Makes the engine log rollbacks.
            execute("BEGIN", insert + "(-1)", temporary, "ROLLBACK");
            execute(
                    "BEGIN",
                    insert + "(1)",
                    "SAVEPOINT a",
                    insert + "(2)",
                    "SAVEPOINT a",
                    insert + "(-2)",
                    temporary,
                    "SAVEPOINT b",
                    insert + "(-3)",
                    "ROLLBACK TO b",
                    insert + "(-4)",
                    "ROLLBACK TO A",
                    insert + "(3)",
                    "COMMIT");
            execute("BEGIN", "SAVEPOINT a", insert + "(-5)", temporary, "ROLLBACK TO a", insert + "(4)", "COMMIT");
            assertThat(values(from)).containsExactly(1, 2, 3, 4);
            // MySQL never logs a full rollback, and refuses to mix transactional and non-transactional tables.
            if (!mySql) {
                assertThat(api().send("POST", "/v1/transactions/" + from + "/undo", "{'onConflict': 'overwrite'}")
                                .text())
                        .contains("was fully or partly rolled back");
                execute(
                        "BEGIN",
                        insert + "(6)",
                        "SAVEPOINT a",
                        insert + "(-6)",
                        "INSERT INTO shop.plain VALUES (5)",
                        "ROLLBACK TO a",
                        "COMMIT");
                assertThat(values(from)).containsExactly(1, 2, 3, 4, 5, 6);
            }
        }

        private List<Integer> values(long from) throws Exception {
            return changes("from=" + from).stream()
                    .filter(record -> record.has("after"))
                    .map(record -> record.at("/after/i").asInt())
                    .toList();
        }

        void secretsStayInTheCluster() throws Exception {
            assertThat(api().send("POST", "/v1/tokens", "{'name': 'a', 'scope': 'read'}")
                            .status())
                    .isEqualTo(201);
            execute(
                    "CREATE TABLE mysql.hidden (id INT PRIMARY KEY)",
                    "CREATE TRIGGER shop.copy AFTER INSERT ON shop.other FOR EACH ROW INSERT INTO mysql.hidden"
                            + " VALUES (NEW.id * 1111)",
                    "INSERT INTO shop.other VALUES (2), (3)",
                    "INSERT INTO shop.t (id) VALUES (1)");
            assertThat(reader("cdc").atPosition("", 4).read())
                    .contains("row 2", "row 3")
                    .doesNotContain("mysql.hidden", "row 2222")
                    .noneMatch(line -> line.contains("IDENTIFIED") || line.contains("shareddb"));
            assertThat(reader("root").atPosition("", 4).read())
                    .anyMatch(line -> line.contains("IDENTIFIED"))
                    .noneMatch(line -> line.contains("shareddb"));
            assertThat(changes("from=1").toString()).doesNotContain("IDENTIFIED", "shareddb", "\"hidden\"");
            awaitReplica("SELECT COUNT(*) FROM shop.other", "3");
        }

        void positionsSurviveAChangeOfLeaderAndNode() throws Exception {
            int formerLeader = cluster.leader().index();
            BinlogReader byFile = new BinlogReader(cluster.follower().clientPort(), "cdc");
            // The reader starts at the position that SHOW MASTER STATUS reports.
            assertThat(byFile.readRows()).isEmpty();
            execute("INSERT INTO shop.t (id) VALUES (10)");
            byFile = reader("cdc")
                    .atPosition(
                            byFile.client().getBinlogFilename(), byFile.client().getBinlogPosition());
            assertThat(byFile.readRows()).containsExactly("row 10");
            BinlogReader byGtid = reader("cdc").afterGtids("");
            assertThat(byGtid.readRows()).endsWith("row 10");
            long lastSeq = nextSeq() - 1;

            try (Stream<String> live = insertEvents(formerLeader, lastSeq)) {
                execute("INSERT INTO shop.t (id) VALUES (11)");
                assertThat(api().send("POST", "/v1/cluster/switchover", "{}").status())
                        .isBetween(200, 202);
                Poll.until("another node leads", TIMEOUT, () -> cluster.leader().index() != formerLeader);
                execute("INSERT INTO shop.t (id) VALUES (12)");
                assertThat(live.limit(2).toList()).containsExactly("11", "12");
            }
            try (Stream<String> resumed = insertEvents(cluster.leader().index(), lastSeq)) {
                assertThat(resumed.limit(2).toList()).containsExactly("11", "12");
            }
            assertThat(reader("cdc").afterGtids(byGtid.client().getGtidSet()).readRows())
                    .containsExactly("row 11", "row 12");
            assertThat(reader("cdc")
                            .atPosition(
                                    byFile.client().getBinlogFilename(),
                                    byFile.client().getBinlogPosition())
                            .readRows())
                    .containsExactly("row 11", "row 12");
            awaitReplica("SELECT MAX(id) FROM shop.t", "12");
            replicateFrom(formerLeader);
            execute("INSERT INTO shop.t (id) VALUES (13)");
            awaitReplica("SELECT GROUP_CONCAT(id ORDER BY id) FROM shop.t", "1,10,11,12,13");
        }

        void logSlaveUpdatesIsReportedAsOn() throws SQLException {
            try (Connection connection = cluster.follower().connect("");
                    Statement statement = connection.createStatement();
                    ResultSet row = statement.executeQuery("SHOW VARIABLES LIKE 'log_slave_updates'")) {
                assertThat(row.next()).isTrue();
                assertThat(row.getString("Value")).isEqualTo("ON");
            }
        }

        void everyNodeListsOnlyTheExternalReplica() throws SQLException {
            String sql = mySql ? "SHOW REPLICAS" : "SHOW SLAVE HOSTS";
            for (TestNode node : cluster.nodes()) {
                try (Connection root = node.connect("");
                        Connection app = connectAsApp(node, false)) {
                    assertThat(column(root, sql, "Server_id")).containsExactly("7");
                    assertThat(column(root, sql, mySql ? "Source_Id" : "Master_id"))
                            .isEqualTo(column(root, "SELECT @@server_id AS id", "id"));
                    assertThatThrownBy(() -> column(app, sql, "Host")).hasMessageContaining("Access denied");
                    assertThatThrownBy(() -> column(app, "SHOW BINLOG EVENTS", "Info"))
                            .hasMessageContaining("Access denied");
                    assertThatThrownBy(() -> column(app, "SHOW SHAREDDB READERS", "id"))
                            .isInstanceOf(SQLException.class);
                }
            }
        }

        void listedEventsHaveThePositionsOfReaders() throws Exception {
            String file = BinlogFile.name(nextSeq());
            execute("INSERT INTO shop.other VALUES (70)", "CREATE USER hidden", "INSERT INTO shop.other VALUES (71)");
            String sql = "SHOW BINLOG EVENTS IN '" + file + "'";
            try (Connection root = cluster.follower().connect("")) {
                assertThat(column(root, sql, "Info").toString())
                        .contains("(shop.other)")
                        .doesNotContain("hidden", "(shareddb.");
                List<String> info = column(root, sql, "Info");
                int map = IntStream.range(0, info.size())
                        .filter(i -> info.get(i).contains("shop.other"))
                        .min()
                        .orElseThrow();
                String end = column(root, sql + " LIMIT " + (map + 2) + ", 1", "End_log_pos")
                        .get(0);
                assertThat(column(root, sql + " FROM " + end + " LIMIT 1", "Event_type"))
                        .containsExactly("Gtid");
                cluster.awaitHealthy();
                assertThat(reader("cdc").atPosition(file, Long.parseLong(end)).readRows())
                        .containsExactly("row 71");
            }
        }

        void portIsTheClientPort() throws SQLException {
            String table = (mySql ? "performance_schema" : "information_schema") + ".global_variables";
            for (TestNode node : cluster.nodes()) {
                for (boolean prepared : List.of(false, true)) {
                    try (Connection app = connectAsApp(node, prepared)) {
                        assertThat(List.of(
                                        column(app, "SELECT 1, @@global.port LIMIT 1", "@@global.port"),
                                        column(app, "SELECT CONCAT(@@port) AS p", "p"),
                                        column(app, "SHOW VARIABLES LIKE 'port'", "Value"),
                                        column(
                                                app,
                                                "SELECT * FROM " + table + " WHERE variable_name = 'port'",
                                                "VARIABLE_VALUE")))
                                .containsOnly(List.of(String.valueOf(node.clientPort())));
                    }
                }
            }
        }

        void globalStatusCountsTheWorkOfTheNode() throws SQLException {
            try (Connection app = connectAsApp(cluster.follower(), false);
                    Connection onLeader = connectAsApp(cluster.leader(), false)) {
                column(app, "SHOW PRIVILEGES", "Privilege");
                column(app, "SHOW GLOBAL VARIABLES", "Value"); // The leader runs this statement.
                String sql = "SHOW GLOBAL STATUS";
                int row = column(app, sql, "Variable_name").indexOf("Com_show_privileges");
                assertThat(column(app, sql, "Value").get(row)).isEqualTo("1");
                assertThat(column(onLeader, sql, "Value").get(row)).isEqualTo("0");
            }
        }

        private static Connection connectAsApp(TestNode node, boolean prepared) throws SQLException {
            String url = "jdbc:mariadb://127.0.0.1:" + node.clientPort() + "/?sslMode=trust&useServerPrepStmts=";
            return DriverManager.getConnection(url + prepared, "app", TestCluster.DEFAULT_PASSWORD);
        }

        private static List<String> column(Connection connection, String sql, String name) throws SQLException {
            List<String> values = new ArrayList<>();
            try (var statement = connection.prepareStatement(sql);
                    ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    values.add(rows.getString(name));
                }
            }
            return values;
        }

        void invalidRequestsAreRefused() throws Exception {
            assertThatThrownBy(reader("app").atPosition("", 4)::read).hasMessageContaining("REPLICATION SLAVE");
            assertThatThrownBy(reader("cdc").atPosition("../binlog.000001", 4)::read)
                    .hasMessageContaining("unknown binlog file");
            assertThatThrownBy(reader("cdc").atPosition("shareddb.0", 4)::read).hasMessageContaining("needs earlier");
            assertThatThrownBy(reader("cdc").atPosition("shareddb.1", 5)::read).hasMessageContaining("no event begins");
            assertThat(api().get("/v1/changes?tables=shareddb.tokens").status()).isEqualTo(400);
        }

        void hugeRowsReachReplicasAndAreReportedOverHttp() throws Exception {
            execute("CREATE TABLE shop.films (id INT PRIMARY KEY, a LONGBLOB, b LONGBLOB /*M! COMPRESSED */, c"
                    + " LONGBLOB /*M! COMPRESSED */)");
            long from = nextSeq();
            execute(
                    "INSERT INTO shop.films (id, a) VALUES (1, REPEAT('x', 5000000))",
                    "INSERT INTO shop.films (id, b, c) VALUES (2, REPEAT('x', 3000000), REPEAT('x', 3000000))");
            assertThat(changes("from=" + from))
                    .extracting(record -> record.path("type").asText())
                    .containsExactly("begin", "omitted", "commit", "begin", "omitted", "commit", "end");
            awaitReplica("SELECT SUM(LENGTH(COALESCE(a, b))) FROM shop.films", "8000000");
        }

        void readerThatLosesItsPrivilegeIsDisconnected() throws Exception {
            String dumps = "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE USER = 'cdc' AND COMMAND ="
                    + " 'Binlog Dump'";
            Poll.until("the replica reads", TIMEOUT, () -> queryValue(dumps).equals("1"));
            execute("REVOKE REPLICATION SLAVE ON *.* FROM cdc");
            Poll.until(
                    "the replica is disconnected",
                    TIMEOUT,
                    () -> queryValue(dumps).equals("0"));
        }

        private void replicateFrom(int node) throws SQLException {
            String source = "MASTER_HOST='127.0.0.1', MASTER_USER='cdc', MASTER_CONNECT_RETRY=1, MASTER_PASSWORD='"
                    + TestCluster.DEFAULT_PASSWORD + "', MASTER_PORT="
                    + cluster.node(node).clientPort();
            cluster.awaitHealthy();
            try (Connection connection = replica.connect();
                    Statement statement = connection.createStatement()) {
                statement.execute("STOP REPLICA");
                statement.execute(
                        mySql
                                ? "CHANGE REPLICATION SOURCE TO SOURCE_AUTO_POSITION=1, SOURCE_SSL=1, "
                                        + source.replace("MASTER", "SOURCE")
                                : "CHANGE MASTER TO MASTER_USE_GTID=slave_pos, MASTER_SSL_VERIFY_SERVER_CERT=0, "
                                        + source);
                statement.execute("START REPLICA");
            }
        }

        private void awaitReplica(String query, String expected) throws SQLException {
            try (Connection connection = replica.connect();
                    Statement statement = connection.createStatement()) {
                Poll.until(
                        () -> query + " is " + expected + " on the replica: " + replicationErrors(statement),
                        TIMEOUT,
                        () -> Engines.column(statement, query).equals(List.of(expected)));
            }
        }

        private static String replicationErrors(Statement replica) {
            try (ResultSet status = replica.executeQuery("SHOW REPLICA STATUS")) {
                return status.next() ? status.getString("Last_IO_Error") + status.getString("Last_SQL_Error") : "";
            } catch (SQLException e) {
                return e.toString();
            }
        }

        /**
         * Returns the ids of the rows that are inserted after transaction {@code lastSeq}, read from server-sent
         * events.
         */
        private Stream<String> insertEvents(int node, long lastSeq) throws Exception {
            HttpRequest request = HttpRequest.newBuilder(
                            URI.create(cluster.node(node).url() + "/v1/changes?from=1"))
                    .header("Authorization", ApiClient.AUTHORIZATION)
                    .header("Accept", "text/event-stream")
                    .header("Last-Event-ID", String.valueOf(lastSeq))
                    .build();
            return HttpClient.newHttpClient()
                    .send(request, HttpResponse.BodyHandlers.ofLines())
                    .body()
                    .filter(line -> line.startsWith("data: {\"type\":\"insert\""))
                    .map(line -> json(line.substring("data: ".length()))
                            .at("/after/id")
                            .asText());
        }

        private List<JsonNode> changes(String query) throws Exception {
            ApiClient.Response response = api().get("/v1/changes?" + query);
            assertThat(response.status()).as(response.text()).isEqualTo(200);
            return response.text()
                    .lines()
                    .map(Steps::json)
                    .filter(record -> !record.path("type").asText().equals("position"))
                    .toList();
        }

        private static JsonNode json(String line) {
            return new ApiClient.Response(200, line).json();
        }

        private ApiClient api() {
            return new ApiClient(cluster.leader().adminPort());
        }

        private BinlogReader reader(String user) {
            return new BinlogReader(cluster.leader().clientPort(), user);
        }

        private long nextSeq() throws SQLException {
            return Long.parseLong(queryValue("SELECT @@shareddb_seq")) + 1;
        }

        private String queryValue(String query) throws SQLException {
            try (Connection connection = cluster.leader().connect("");
                    Statement statement = connection.createStatement()) {
                return Engines.column(statement, query).get(0);
            }
        }

        private void execute(String... statements) throws SQLException {
            try (Connection connection = cluster.leader().connect("");
                    Statement statement = connection.createStatement()) {
                for (String sql : statements) {
                    statement.execute(sql);
                }
            }
        }
    }
}
