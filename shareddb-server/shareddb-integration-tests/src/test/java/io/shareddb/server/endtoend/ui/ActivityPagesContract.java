package io.shareddb.server.endtoend.ui;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.AriaRole;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.engine.sql.Jdbc;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.server.endtoend.Browser;
import io.shareddb.testing.Tags;
import io.shareddb.testing.Threads;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the pages Sessions and Statements on an SQL family. */
public abstract class ActivityPagesContract {
    protected static final Duration TIMEOUT = Duration.ofSeconds(30);
    protected static final String CLERK = "activity_clerk";
    protected static final String CLERK_PASSWORD = "secret";

    private TestCluster cluster;
    private TestDatabase database;

    /** Returns a statement that takes the given time. Its digest depends only on {@code alias}. */
    protected abstract String sleep(double seconds, String alias);

    /** Returns the statement that creates {@link #CLERK}. */
    protected abstract String createClerk();

    /** Returns the text with which the dialog describes the transaction of a cancelled statement. */
    protected abstract String fateOfTransaction();

    @BeforeEach
    void createTable(TestCluster shared, TestDatabase empty) throws SQLException {
        cluster = shared;
        database = empty;
        try (Connection connection = connect(cluster.leader())) {
            Jdbc.execute(connection, "CREATE TABLE stock (id INT PRIMARY KEY, amount INT)");
            Jdbc.execute(connection, "INSERT INTO stock VALUES (1, 10)");
        }
        cluster.awaitApplied();
    }

    protected final TestCluster cluster() {
        return cluster;
    }

    protected final String databaseName() {
        return database.name();
    }

    protected final Connection connect(TestNode node) throws SQLException {
        return node.connect(database.name());
    }

    /** Opens a transaction through a follower, and leaves it idle after {@code sql}. */
    protected final Connection hold(String sql) throws SQLException {
        Connection holder = connect(cluster.follower());
        holder.setAutoCommit(false);
        Jdbc.execute(holder, sql);
        return holder;
    }

    protected static CompletableFuture<Void> start(Connection connection, String sql) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        Jdbc.execute(connection, sql);
                    } catch (SQLException e) {
                        throw new CompletionException(e);
                    }
                },
                Threads.PER_TASK);
    }

    protected final JsonNode get(String path) throws IOException {
        HttpResponse<String> response = cluster.follower().send("GET", path, "");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return ClusterJson.mapper().readTree(response.body());
    }

    /** Waits until the session that runs {@code waiting} names the session that last ran {@code holding}. */
    protected final JsonNode awaitBlocker(String waiting, String holding) {
        JsonNode[] last = new JsonNode[1];
        return Poll.value(() -> waiting + " waits for " + holding + ": " + last[0], TIMEOUT, () -> {
            JsonNode sessions = get("/v1/sessions").path("items");
            last[0] = sessions;
            List<JsonNode> holders = sessions.valueStream()
                    .filter(session -> session.path("statement").asText().equals(holding))
                    .map(session -> session.path("id"))
                    .toList();
            return sessions.valueStream()
                    .filter(session -> session.path("statement").asText().equals(waiting))
                    .filter(session -> holders.contains(session.path("blockedBy")))
                    .findFirst()
                    .map(session -> session.path("lock"));
        });
    }

    private void open(Browser browser, String view) {
        String base = Browser.baseUrl(cluster.follower());
        browser.logIn(base, cluster.user(), cluster.password());
        browser.open(base + view);
    }

    private static Locator row(Browser browser, String text) {
        return browser.page().locator("tbody tr").filter(new Locator.FilterOptions().setHasText(text));
    }

    private static void awaitFirstRow(Browser browser, String text) {
        browser.page()
                .locator("tbody tr:first-child")
                .filter(new Locator.FilterOptions().setHasText(text))
                .waitFor();
    }

    private static void openKillDialog(Browser browser, String rowText) {
        row(browser, rowText).locator(".row-actions button").click();
    }

    private void confirmKill(Browser browser, String action) {
        browser.field("Type " + cluster.user() + " to confirm").fill(cluster.user());
        browser.confirm(action);
    }

    private List<Integer> amounts() throws SQLException {
        try (Connection connection = connect(cluster.leader())) {
            return Jdbc.query(connection, row -> row.getInt(1), "SELECT amount FROM stock");
        }
    }

    @Test
    void idleBlockerOnAFollowerIsNamedAndKilled(Browser browser) throws Exception {
        open(browser, "sessions?show=blocked");
        try (Connection waiter = connect(cluster.leader());
                Connection holder = hold("UPDATE stock SET amount = 500")) {
            CompletableFuture<Void> update = start(waiter, "UPDATE stock SET amount = amount + 1");
            JsonNode lock = awaitBlocker("UPDATE stock SET amount = amount + 1", "UPDATE stock SET amount = 500");
            browser.page().reload();

            browser.awaitText("Waits for " + lock.at("/blockers/0").asText() + " (" + cluster.user() + ")");
            assertThat(row(browser, "amount + 1").innerText()).contains("Row lock");
            openKillDialog(browser, "Blocks 1 session");
            browser.awaitText("will be rolled back");
            confirmKill(browser, "Kill session");

            assertThat(update).succeedsWithin(TIMEOUT);
            assertThatThrownBy(holder::commit).isInstanceOf(SQLException.class);
        }
        assertThat(amounts()).containsExactly(11);
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void defaultKillOfABusyBlockerFreesTheLockAlsoIfItsResponseIsLost(Browser browser) throws Exception {
        open(browser, "sessions");
        try (Connection waiter = connect(cluster.follower());
                Connection holder = hold("UPDATE stock SET amount = 500")) {
            CompletableFuture<Void> busy = start(holder, sleep(120, "busy"));
            CompletableFuture<Void> update = start(waiter, "UPDATE stock SET amount = amount + 1");
            String id = awaitBlocker("UPDATE stock SET amount = amount + 1", sleep(120, "busy"))
                    .at("/blockers/0")
                    .asText();
            browser.page().reload();
            browser.awaitText("Blocks 1 session");
            browser.checkAppearance("sessions");

            openKillDialog(browser, "Blocks 1 session");
            browser.awaitText("Its locks will be released");
            Locator dialog = browser.page().getByRole(AriaRole.DIALOG);
            dialog.getByLabel("Current statement").check();
            browser.awaitText(fateOfTransaction());
            assertThat(dialog.innerText()).doesNotContain("will be rolled back");
            browser.checkAppearance("kill");
            dialog.getByLabel("Whole session").check();
            browser.loseNextResponse("DELETE", "**/v1/sessions/" + id);
            confirmKill(browser, "Kill session");

            dialog.getByRole(AriaRole.ALERT).waitFor();
            assertThat(update).succeedsWithin(TIMEOUT);
            assertThat(busy).failsWithin(TIMEOUT);
        }
        assertThat(amounts()).containsExactly(11);
    }

    @Test
    void statementsAreSortedAndFilteredBeforeTheListIsCut(Browser browser) throws Exception {
        try (Connection connection = connect(cluster.leader())) {
            Jdbc.execute(connection, sleep(1, "long_pause"));
            Jdbc.execute(connection, sleep(0.1, "short_pause"));
        }
        for (TestNode node : cluster.nodes()) {
            try (Connection connection = connect(node)) {
                for (int i = 0; i < 20; i++) {
                    Jdbc.execute(connection, "SELECT " + i + " AS frequent");
                }
            }
        }

        open(browser, "statements?database=" + database.name());
        awaitWithRareStatements(browser, browser.page().getByText("Showing the first 200 of"));
        browser.field("Sort by").selectOption("count");
        awaitFirstRow(browser, "SELECT ? AS frequent");
        browser.page().reload();
        awaitFirstRow(browser, "SELECT ? AS frequent");
        assertThat(row(browser, "AS frequent").locator("td").nth(2).innerText())
                .isEqualTo(String.valueOf(20 * cluster.nodes().size()));
        awaitWithRareStatements(browser, browser.button("Show more"));
        browser.button("Show more").click();
        awaitWithRareStatements(browser, browser.page().locator("tbody tr").nth(210));

        browser.page().getByRole(AriaRole.TAB).getByText("Slow").click();
        browser.field("Text").fill("_pause");
        awaitFirstRow(browser, "AS short_pause");
        browser.field("Sort by").selectOption("time");
        awaitFirstRow(browser, "AS long_pause");
        browser.field("Account").fill("no_such_account");
        browser.awaitText("No statement matches the filters");
    }

    /** Repeats 210 statements until the page shows {@code expected}, because a node drops them every five minutes. */
    private void awaitWithRareStatements(Browser browser, Locator expected) {
        Poll.until("the page shows " + expected, TIMEOUT, () -> {
            try (Connection connection = connect(cluster.leader())) {
                for (int i = 0; i < 210; i++) {
                    Jdbc.execute(connection, "SELECT amount AS rare" + i + " FROM stock");
                }
            }
            browser.page().reload();
            browser.page().locator("tbody tr").first().waitFor();
            return expected.isVisible();
        });
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void ownStatementsAreHiddenButThoseOfTheQueryApiAreNot(Browser browser) throws Exception {
        String query = ClusterJson.mapper()
                .createObjectNode()
                .put("sql", sleep(0.1, "typed"))
                .put("database", database.name())
                .toString();
        String path = "/v1/statements?database=" + database.name();
        List<String> before = get(path).findValuesAsText("text");
        assertThat(cluster.leader().send("POST", "/v1/query", query).statusCode())
                .isEqualTo(200);

        assertThat(get(path).findValuesAsText("text"))
                .filteredOn(text -> !before.contains(text))
                .singleElement()
                .asString()
                .contains("AS typed");
        open(browser, "statements");
        browser.field("Min. count").fill("1");
        browser.awaitLoaded();
        assertThat(row(browser, "sent by Shared DB").count()).isZero();
        browser.field("Include Shared DB's own statements").check();
        browser.awaitText("sent by Shared DB");
        browser.checkAppearance("statements");
        browser.page().getByRole(AriaRole.TAB).getByText("Slow").click();
        browser.awaitText("AS typed");
        browser.checkAppearance("slow");
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void ordinaryAccountLearnsOnlyThatAnotherAccountBlocksIt(Browser browser) throws Exception {
        try (Connection admin = connect(cluster.leader())) {
            Jdbc.execute(admin, createClerk());
            try {
                Jdbc.execute(admin, "GRANT SELECT, UPDATE ON stock TO " + CLERK);
                Jdbc.execute(admin, sleep(0.1, "confidential"));
                cluster.awaitApplied();
                checkPagesOfClerk(browser);
            } finally {
                Jdbc.execute(admin, "DROP TABLE stock");
                Jdbc.execute(admin, "DROP USER " + CLERK);
            }
        }
    }

    private void checkPagesOfClerk(Browser browser) throws SQLException {
        String base = Browser.baseUrl(cluster.follower());
        browser.submitLogin(base, CLERK, CLERK_PASSWORD);
        browser.page().locator("nav[aria-label=Pages]").waitFor();
        try (Connection clerk = DriverManager.getConnection(database.jdbcUrl(), CLERK, CLERK_PASSWORD);
                Connection holder = hold("UPDATE stock SET amount = 500")) {
            Jdbc.execute(clerk, sleep(0.1, "own"));
            CompletableFuture<Void> update = start(clerk, "UPDATE stock SET amount = 12");

            browser.open(base + "sessions");
            browser.awaitText("Waits for a session of another account");
            assertThat(row(browser, "amount = 500").count()).isZero();
            holder.rollback();
            assertThat(update).succeedsWithin(TIMEOUT);
        }
        browser.open(base + "statements");
        browser.awaitText("AS own");
        assertThat(row(browser, "confidential").count()).isZero();
        browser.field("Account").fill(cluster.user());
        browser.awaitText("No statement matches the filters");
    }
}
