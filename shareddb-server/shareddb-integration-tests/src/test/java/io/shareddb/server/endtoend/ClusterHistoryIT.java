package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import io.shareddb.server.endtoend.ApiClient.Response;
import io.shareddb.testing.Depth;
import io.shareddb.testing.Seed;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests transaction origins and undo on three nodes. */
@OnFeatureCluster
class ClusterHistoryIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static TestCluster cluster;
    private final Random random = new Random(Seed.of(1));
    private ApiClient api;

    @BeforeAll
    static void start(TestCluster shared) throws IOException, SQLException {
        cluster = shared;

        try (Connection connection = cluster.node(0).connect("");
                Statement statement = connection.createStatement()) {
            executeAll(
                    statement,
                    "CREATE DATABASE shop",
                    "CREATE TABLE shop.payments (id INT PRIMARY KEY)",
                    "CREATE USER clerk IDENTIFIED BY 'secret'",
                    "GRANT SELECT, INSERT, UPDATE ON shop.* TO clerk");
        }
        cluster.awaitHealthy();
    }

    @BeforeEach
    void chooseFollower() {
        api = new ApiClient(cluster.follower().adminPort());
    }

    @Test
    void rowHistoryShowsTheAccountOfEachChangeAcrossAlterTable() throws Exception {
        try (Connection first = cluster.leader().connect("shop");
                Statement root = first.createStatement();
                Connection second =
                        connectAsClerk(cluster.follower().index(), "&connectionAttributes=program_name:till");
                Statement clerk = second.createStatement()) {
            executeAll(
                    root,
                    "CREATE TABLE stock (shelf CHAR(2), id INT, amount INT, PRIMARY KEY (shelf, id))",
                    "INSERT INTO stock VALUES ('a', 1, 10), ('a', 2, 20)",
                    "ALTER TABLE stock ADD password TEXT FIRST");
            executeAll(clerk, "BEGIN", "UPDATE stock SET amount = 0", "ROLLBACK");
            String seq = commit(clerk, List.of("UPDATE stock SET amount = 11, password = 'hidden' WHERE id = 1"));
            awaitTransaction(commit(root, List.of("DELETE FROM stock WHERE id = 2")));

            List<JsonNode> row = listTransactions("table=shop.stock&key=a,1");
            assertThat(row)
                    .map(item -> item.at("/origin/account").asText() + item.findValues("after"))
                    .containsExactly("clerk[[\"hidden\",\"a\",1,11]]", "root[[\"a\",1,10]]");
            assertThat(listTransactions("table=shop.stock&account=clerk"))
                    .map(item -> item.path("seq").asText())
                    .containsExactly(seq);
            assertThat(listTransactions("account=nobody")).isEmpty();
            JsonNode details = awaitTransaction(seq);
            assertThat(details.path("statement").isNull())
                    .as("the commit marker is hidden")
                    .isTrue();
            JsonNode origin = details.path("origin");
            assertThat(origin.path("address").asText()).isEqualTo("127.0.0.1");
            assertThat(origin.path("program").asText()).isEqualTo("till");
            assertThat(origin.path("statements"))
                    .map(JsonNode::asText)
                    .containsExactly("UPDATE stock SET amount = 11, password …");
        }
    }

    @Test
    @Tag(Tags.RANDOM)
    void undoOfARandomTransactionEqualsTheStateWithoutIt() throws Exception {
        try (Connection first = cluster.leader().connect("");
                Statement actual = first.createStatement();
                Connection second = cluster.leader().connect("");
                Statement expected = second.createStatement()) {
            executeAll(actual, "CREATE DATABASE actual", "USE actual");
            executeAll(expected, "CREATE DATABASE expected", "USE expected");
            RandomTransactions.createTables(actual);
            RandomTransactions.createTables(expected);
            RandomTransactions transactions = new RandomTransactions(random);
            for (int round = 0; round < Depth.rounds("shareddb.undos", 10, 200); round++) {
                int undone = random.nextInt(3);
                String seq = "";
                boolean mayCascade = false;
                for (int owner = 0; owner < 3; owner++) {
                    List<String> statements = transactions.next(owner);
                    if (owner == undone) {
                        seq = commit(actual, statements);
                        mayCascade = statements.stream().anyMatch(sql -> sql.startsWith("DELETE FROM parent"));
                    } else {
                        commit(actual, statements);
                        commit(expected, statements);
                    }
                }
                undo(seq, mayCascade ? "keep" : "refuse", 200);
                assertThat(RandomTransactions.state(actual))
                        .as("round %d", round)
                        .containsExactlyElementsOf(RandomTransactions.state(expected));
            }
        }
        cluster.awaitHealthy();
        cluster.assertEnginesEqual();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void undoLosesNoLaterChangeUnlessForced(boolean triggers) throws Exception {
        try (Connection connection = cluster.leader().connect("");
                Statement statement = connection.createStatement()) {
            executeAll(
                    statement,
                    "CREATE DATABASE later_" + triggers,
                    "USE later_" + triggers,
                    "CREATE TABLE a (id INT PRIMARY KEY, name CHAR(1))",
                    "CREATE TABLE b (id INT, FOREIGN KEY (id) REFERENCES a (id) ON DELETE CASCADE)");
            if (triggers) {
                executeAll(statement, "CREATE TRIGGER t BEFORE UPDATE ON a FOR EACH ROW SET NEW.id = OLD.id");
            }
            executeAll(statement, "INSERT INTO a VALUES (1, 'x'), (2, 'x'), (3, 'x')");
            String mistake = commit(statement, List.of("DELETE FROM a WHERE id = 3", "UPDATE a SET name = 'y'"));
            executeAll(statement, "UPDATE a SET name = 'Y' WHERE id = 1", "DELETE FROM a WHERE id = 2");
            String insert = commit(statement, List.of("INSERT INTO a VALUES (3, 'z')"));
            executeAll(statement, "INSERT INTO b VALUES (3)");

            assertThat(undo(insert, "refuse", 409)).contains(".a 3");
            assertThat(undo(mistake, "refuse", 409)).contains(".a 1", ".a 2", ".a 3");
            undo(mistake, "overwrite", 200);
            assertThat(RandomTransactions.state(statement)).containsExactly("a|1|x", "a|2|x", "a|3|x", "b|3");

            String cascading = commit(statement, List.of("DELETE FROM a WHERE id = 3"));
            assertThat(undo(cascading, "refuse", 409)).contains(".b that a foreign key deleted");
            assertThat(RandomTransactions.state(statement)).containsExactly("a|1|x", "a|2|x");
            undo(cascading, "keep", 200);
            assertThat(RandomTransactions.state(statement)).containsExactly("a|1|x", "a|2|x", "a|3|x");
        }
    }

    @Test
    void undoThatCannotBeExactChangesNothing() throws Exception {
        try (Connection connection = cluster.leader().connect("");
                Statement statement = connection.createStatement()) {
            executeAll(
                    statement,
                    "CREATE DATABASE inexact",
                    "USE inexact",
                    "CREATE TABLE a (id INT PRIMARY KEY)",
                    "CREATE TABLE b (id INT PRIMARY KEY, flags SET('', 'x'))");
            String altered = commit(statement, List.of("INSERT INTO a VALUES (1)"));
            executeAll(statement, "ALTER TABLE a ADD n INT DEFAULT 2");
            String ambiguous = commit(statement, List.of("INSERT INTO b VALUES (1, 'x')"));
            awaitTransaction(ambiguous);

            assertThat(undo(altered, "overwrite", 409)).contains("its columns have changed");
            assertThat(undo(ambiguous, "overwrite", 409)).contains("an empty label");

            assertThat(RandomTransactions.state(statement)).containsExactly("a|1|2", "b|1|x");
            executeAll(statement, "DROP DATABASE inexact");
        }
    }

    @Test
    void undoOfAFormerLeadersRowEventsGetsAGtidOfTheCurrentLeader() throws Exception {
        TestNode formerLeader = cluster.leader();
        String mistake;
        try (Connection connection = formerLeader.connect("shop");
                Statement statement = connection.createStatement()) {
            executeAll(
                    statement,
                    "CREATE TABLE notes (id INT PRIMARY KEY, text LONGTEXT)",
                    "CREATE TRIGGER shift BEFORE INSERT ON notes FOR EACH ROW SET NEW.id = NEW.id + 1");
            mistake = commit(statement, List.of("INSERT INTO notes VALUES (1, REPEAT('x', 1000000))"));
        }
        cluster.awaitHealthy();
        Response switchover = api.send("POST", "/v1/cluster/switchover", "{}");
        Poll.until("another leader after " + switchover, TIMEOUT, () -> cluster.leader() != formerLeader);
        cluster.awaitHealthy();

        undo(mistake, "refuse", 200);
        try (Connection connection = cluster.leader().connect("shop");
                Statement statement = connection.createStatement()) {
            awaitTransaction(commit(statement, List.of("INSERT INTO notes VALUES (1, '')")));
        }
        List<JsonNode> row = listTransactions("table=shop.notes&key=2");
        List<String> sources = row.stream()
                .map(item -> item.path("transactionId").asText().replaceFirst("[0-9]+$", ""))
                .toList();
        assertThat(sources.get(1)).isEqualTo(sources.get(0)).isNotEqualTo(sources.get(2));
        assertThat(row.get(2).at("/origin/node").asText()).isEqualTo(formerLeader.name());
    }

    @Test
    void clientsCannotSendRowEventsAsUndoDoes() throws Exception {
        try (Connection connection = cluster.follower().connect("", "&connectionAttributes=shareddb_api_replay:1");
                Statement statement = connection.createStatement()) {
            assertThatThrownBy(() -> statement.execute("BINLOG 'AA=='")).hasMessageContaining("Shared DB refuses");
        }
        assertThat(api.query("{'sql': 'BINLOG \"AA==\"', 'write': true}").text())
                .contains("Shared DB refuses");
    }

    private String undo(String seq, String onConflict, int status) throws Exception {
        awaitTransaction(seq);
        Response response =
                api.send("POST", "/v1/transactions/" + seq + "/undo", "{'onConflict': '" + onConflict + "'}");
        assertThat(response.status()).as(response.text()).isEqualTo(status);
        return response.text();
    }

    /** Waits until the follower has the transaction, and returns it. */
    private JsonNode awaitTransaction(String seq) {
        return Poll.value(
                        () -> "transaction " + seq,
                        TIMEOUT,
                        () -> Optional.of(api.get("/v1/transactions/" + seq))
                                .filter(response -> response.status() != 404))
                .json();
    }

    private List<JsonNode> listTransactions(String query) throws Exception {
        List<JsonNode> items = new ArrayList<>();
        for (String before = String.valueOf(Long.MAX_VALUE); !before.isEmpty(); ) {
            Response page = api.get("/v1/transactions?" + query + "&before=" + before);
            assertThat(page.status()).as(page.text()).isEqualTo(200);
            page.json().path("items").forEach(items::add);
            before = page.json().path("before").asText("");
        }
        return items;
    }

    /** Commits {@code statements} as one transaction, and returns its sequence number. */
    private String commit(Statement statement, List<String> statements) throws SQLException {
        long before = currentSeq(statement);
        executeAll(statement, "BEGIN");
        executeAll(statement, statements.toArray(String[]::new));
        executeAll(statement, "COMMIT");
        for (long seq = currentSeq(statement); seq > before; seq--) {
            JsonNode tables = awaitTransaction(Long.toString(seq)).path("tables");
            if (!tables.isEmpty() && !tables.toString().contains("shareddb.")) { // The nodes commit audit records.
                return Long.toString(seq);
            }
        }
        throw new AssertionError("the history lacks " + statements);
    }

    private static long currentSeq(Statement statement) throws SQLException {
        return Long.parseLong(Engines.column(statement, "SELECT @@shareddb_seq").get(0));
    }

    private static Connection connectAsClerk(int node, String options) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:mysql://127.0.0.1:" + cluster.node(node).clientPort()
                        + "/shop?sslMode=DISABLED&allowPublicKeyRetrieval=true" + options,
                "clerk",
                "secret");
    }

    private static void executeAll(Statement statement, String... statements) throws SQLException {
        for (String sql : statements) {
            statement.execute(sql);
        }
    }
}
